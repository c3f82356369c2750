package groupcode_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/groups/groupcode"
	"suodi/control/lib/qr"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

const (
	day     = 24 * time.Hour
	wechat  = "https://weixin.qq.com/g/"
	expired = wechat + "expired"
)

var now = time.Date(2030, 5, 6, 12, 0, 0, 0, time.UTC)

// withLiveCode calls test with a live code whose first group had the code expired until yesterday.
func withLiveCode(t *testing.T, test func(raftstore.Reader, *catalog.View, *link.Link)) {
	t.Helper()
	cluster := statetest.New(t)
	cluster.AddLink("join", "https://shop.example/")
	read := func(use func(raftstore.Reader, *catalog.View, *link.Link)) {
		err := cluster.ReadLatest(t.Context(), func(r raftstore.Reader) error {
			view, viewErr := catalog.NewCache().Read(r)
			l, err := state.GetLink(r, link.Key{Domain: statetest.Domain, Slug: "join"})
			if err := errors.Join(viewErr, err); err != nil {
				return err
			}
			use(r, view, l)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	versions := []groupcode.Code{{URL: expired, Ends: new(now.Add(-day))}, {URL: wechat + "1", Ends: new(now.Add(day))}}
	for _, code := range versions {
		update := &statepb.UpdateLink{}
		read(func(_ raftstore.Reader, _ *catalog.View, l *link.Link) {
			l.Kind = link.KindLive
			l.Live = &link.Live{Keep: 7, Slots: []link.Slot{
				{ID: 1, Name: "Tea 1", URL: code.URL, Ends: code.Ends, Size: 200, Members: 195},
				{ID: 2, Name: "Tea 2", URL: wechat + "2"},
				{ID: 3, Name: "Cups", Topic: "cups"},
				{ID: 4, Name: "Spare"},
			}}
			update.Link = state.FromLink(l)
		})
		cluster.Do(&statepb.Operation{Operation: &statepb.Operation_UpdateLink{UpdateLink: update}})
	}
	read(test)
}

func TestInspect(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name, url string
		age       time.Duration // of the picture
		fault     groupcode.Fault
		lasts     time.Duration // 0: for ever
	}{
		{name: "a new WeChat code", url: wechat + "new", lasts: 156 * time.Hour},
		{name: "a picture from the future", url: wechat + "new", age: -day, lasts: 156 * time.Hour},
		{name: "its last hour", url: wechat + "new", age: 155 * time.Hour, lasts: time.Hour},
		{name: "an hour later", url: wechat + "new", age: 156 * time.Hour, fault: groupcode.Ended},
		{name: "an old picture of another app", url: "https://chat.example/new", age: 30 * day},
		{name: "the same code is not extended", url: wechat + "1", lasts: day},
		{name: "the next group's code", url: wechat + "2", fault: groupcode.OtherGroup},
		{name: "a code that has expired here", url: expired, fault: groupcode.Ended},
		{name: "the poster's code", url: "https://" + statetest.Domain + "/join", fault: groupcode.OwnDomain},
		{name: "not a destination", url: "javascript:alert(1)", fault: groupcode.NotPossible},
	}
	withLiveCode(t, func(r raftstore.Reader, view *catalog.View, l *link.Link) {
		for _, test := range tests {
			code := qr.Result{Kind: qr.URL, Address: test.url}
			upload := groupcode.Upload{Link: l, Slot: &l.Live.Slots[0], Code: code, Saved: now.Add(-test.age)}
			candidate, err := groupcode.Inspect(r, view, upload, now)
			var lasts time.Duration
			if candidate.Ends != nil {
				lasts = candidate.Ends.Sub(now)
			}
			if faultOf(err) != test.fault || lasts != test.lasts {
				t.Errorf("%s: lasts %v, %v; want %v, %q", test.name, lasts, err, test.lasts, test.fault)
			}
		}
	})
}

func faultOf(err error) groupcode.Fault {
	if refused, ok := errors.AsType[*groupcode.PictureError](err); ok {
		return refused.Fault
	}
	if err != nil {
		return "unexpected"
	}
	return ""
}

func TestReplaceRefuses(t *testing.T) {
	t.Parallel()
	fresh := []groupcode.Code{{URL: wechat + "new"}}
	stale := []groupcode.Code{fresh[0], {URL: wechat + "old", Ends: &now}}
	tests := []struct {
		name        string
		replacement groupcode.Replacement
		field       string // empty: it is accepted
	}{
		{"few places, and no count", groupcode.Replacement{Codes: fresh}, "members"},
		{"no places", groupcode.Replacement{Codes: fresh, Members: new(uint32(200))}, "members"},
		{"one place", groupcode.Replacement{Codes: fresh, Members: new(uint32(199))}, ""},
		{"another group", groupcode.Replacement{Codes: fresh, Another: true}, ""},
		{"a code that ends this instant", groupcode.Replacement{Codes: stale, Another: true}, "codes[1].ends"},
	}
	withLiveCode(t, func(r raftstore.Reader, _ *catalog.View, l *link.Link) {
		for _, test := range tests {
			err := groupcode.Replace(r, new(*l), 1, test.replacement, now)
			refused, isRefused := errors.AsType[*groupcode.ReplacementError](err)
			if test.field == "" && err != nil || test.field != "" && (!isRefused || refused.Field != test.field) {
				t.Errorf("%s: %v; want a refusal of %q", test.name, err, test.field)
			}
		}
		if got := l.Live.Slots[0]; got.URL != wechat+"1" || got.Members != 195 {
			t.Errorf("replacing the code of a copy has changed the original: %+v", got)
		}
	})
}

func TestFurtherCodesGoToWaitingAndNewGroups(t *testing.T) {
	t.Parallel()
	withLiveCode(t, func(r raftstore.Reader, _ *catalog.View, l *link.Link) {
		codes := []groupcode.Code{{URL: wechat + "a"}, {URL: wechat + "b"}, {URL: wechat + "c"}}
		if err := groupcode.Replace(r, l, 1, groupcode.Replacement{Codes: codes, Another: true}, now); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, slot := range l.Live.Slots {
			got = append(got, slot.Name+"="+strings.TrimPrefix(slot.URL, wechat))
		}
		if want := []string{"Tea 1=a", "Tea 2=2", "Cups=", "Spare=b", "Tea 3=c"}; !slices.Equal(got, want) {
			t.Fatalf("got %q, want %q", got, want)
		}
		if added := l.Live.Slots[4]; added.Size != 200 || !added.Ends.Equal(now.Add(156*time.Hour)) {
			t.Errorf("the new group is %+v", added)
		}
	})
}
