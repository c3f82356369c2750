package link_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/link"
)

var liveRecord = link.RecordFields{
	Kind: link.KindLive, State: link.StateActive, Status: 302, Revision: link.Revision{Epoch: 1, Index: 8}, Destination: "https://example.com/full",
	Live: &link.LiveFields{Title: "福利群", Notice: "Wednesdays", Next: "vip", Farewell: "See you there", PassKey: "key", Keep: 7, Slots: []link.SlotFields{
		{ID: 1, Size: 200, Members: 86, Counted: 0x65432200, Since: 0x65432100, Daily: 30, Ends: 0x65532100, Topic: "朝阳店", URL: "https://weixin.qq.com/g/AwYAAone"},
		{ID: 4, URL: "https://work.weixin.qq.com/gm/two"},
	}},
}

func TestLiveRecord(t *testing.T) {
	t.Parallel()
	b := encode(t, liveRecord)
	r, err := link.CheckRecord(b)
	if err != nil {
		t.Fatal(err)
	}
	if got := r.Fields(); !reflect.DeepEqual(got, liveRecord) {
		t.Errorf("got  %+v\nwant %+v", got.Live, liveRecord.Live)
	}
	if r.IsPlain() {
		t.Error("a live code is taken for a plain redirect")
	}
	for name, change := range map[string]func(*link.RecordFields){
		"no live code": func(f *link.RecordFields) { f.Live = nil },
		"a redirect":   func(f *link.RecordFields) { f.Kind = link.KindRedirect },
		"no days":      func(f *link.RecordFields) { f.Live.Keep = 0 },
		"no id":        func(f *link.RecordFields) { f.Live.Slots = []link.SlotFields{{URL: "https://a.example/"}} },
		"no code":      func(f *link.RecordFields) { f.Live.Slots = []link.SlotFields{{ID: 1}} },
		"a script":     func(f *link.RecordFields) { f.Live.Slots = []link.SlotFields{{ID: 1, URL: "javascript:alert(1)"}} },
		"too many":     func(f *link.RecordFields) { f.Live.Slots = make([]link.SlotFields, link.MaxSlots+1) },
	} {
		f := liveRecord
		live := *liveRecord.Live
		f.Live = &live
		change(&f)
		if _, err := link.EncodeRecord(f); err == nil {
			t.Errorf("%s: encoded", name)
		}
	}
	for cut := 1; cut < len(b)-28; cut++ { // truncated records must not cause reads beyond the end
		short := append([]byte(nil), b[:len(b)-cut]...)
		short[6], short[7] = byte(len(short)), byte(len(short)>>8)
		if r, err := link.CheckRecord(short); err == nil {
			t.Fatalf("a record without its last %d bytes is accepted: %+v", cut, r.Fields())
		}
	}
}

func TestNormalizeLive(t *testing.T) {
	t.Parallel()
	own := link.DestinationPolicy{OwnDomains: func(d link.Domain, _ string) bool { return d == "go.example.com" }}
	for _, test := range []struct {
		name, field string
		change      func(*link.Link)
	}{
		{"as it is", "", func(*link.Link) {}},
		{"our own domain", "live.slots[0].url", func(l *link.Link) { l.Live.Slots[0].URL = "https://go.example.com/a" }},
		{"the same code twice", "live.slots[1].url", func(l *link.Link) { l.Live.Slots[1].URL = l.Live.Slots[0].URL }},
		{"the same name twice", "live.slots[1].name", func(l *link.Link) { l.Live.Slots[1].Name = "One" }},
		{"the same id twice", "live.slots[1].id", func(l *link.Link) { l.Live.Slots[1].ID = 1 }},
		{"too long for a code", "live.slots[0].url", func(l *link.Link) { l.Live.Slots[0].URL = "https://a.example/" + strings.Repeat("a", 300) }},
		{"kept for a year", "live.keep", func(l *link.Link) { l.Live.Keep = 365 }},
		{"with a quota", "live", func(l *link.Link) { l.Quota = &link.Quota{Visits: 1} }},
		{"below a slug", "live", func(l *link.Link) { l.Slug = "a/*" }},
		{"too many groups", "live.slots", func(l *link.Link) { l.Live.Slots = make([]link.Slot, link.MaxSlots+1) }},
	} {
		l := &link.Link{Domain: "go.example.com", Slug: "a", URL: "https://example.com/", Live: &link.Live{Slots: []link.Slot{
			{ID: 1, Name: " One ", URL: "HTTPS://weixin.qq.com/g/one"}, {ID: 2, Name: "Two"},
		}}}
		test.change(l)
		problems := l.Normalize(own)
		switch {
		case test.field == "" && len(problems) > 0, test.field != "" && (len(problems) != 1 || problems[0].Field != test.field):
			t.Errorf("%s: %v", test.name, problems)
		case test.field == "" && (l.Kind != link.KindLive || l.Live.Keep != 7 || l.Live.Slots[0].Name != "One" || l.Live.Slots[0].URL != "https://weixin.qq.com/g/one"):
			t.Errorf("%s: %v %+v", test.name, l.Kind, l.Live)
		}
	}
}

// What a change leaves out is kept: applying a file again, or a patch that only names
// groups, does not restart a count.
func TestInheritLive(t *testing.T) {
	t.Parallel()
	then, now := time.Unix(1_700_000_000, 0).UTC(), time.Unix(1_800_000_000, 5).UTC()
	group := func(id uint32, name string) link.Slot {
		return link.Slot{ID: id, Name: name, Size: 200, Members: 86, Counted: &then, Since: &then}
	}
	old := &link.Link{LastSlot: 9, Live: &link.Live{Slots: []link.Slot{group(3, "a"), group(5, "b"), group(6, "c"), group(7, "d")}}}
	l := &link.Link{Live: &link.Live{Slots: []link.Slot{
		{Name: "new", Size: 200}, {Name: "b", Size: 200}, {ID: 3, Name: "renamed"}, {Name: "c", Members: 90}, {Name: "d", Since: &now},
	}}}
	l.InheritLive(old, now)
	for i, want := range []struct {
		id, members    uint32
		counted, since time.Time
	}{{10, 0, now, now}, {5, 86, then, then}, {3, 86, then, then}, {6, 90, now, then}, {7, 0, now, now}} {
		s := l.Live.Slots[i]
		if s.ID != want.id || s.Members != want.members || s.Counted.Unix() != want.counted.Unix() || s.Since.Unix() != want.since.Unix() {
			t.Errorf("%s has ID %d, %d members counted at %v, since %v", s.Name, s.ID, s.Members, s.Counted, s.Since)
		}
	}
	if l.LastSlot != 10 {
		t.Errorf("the last ID is %d: one may be reused", l.LastSlot)
	}
}

// A live code with a limited duration ends after it, and one without it never ends.
func TestLasts(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_800_000_000, 0).UTC()
	l := &link.Link{Live: &link.Live{Lasts: 72}}
	l.InheritLive(&link.Link{}, now)
	if l.NotAfter == nil || !l.NotAfter.Equal(now.Add(72*time.Hour)) {
		t.Fatalf("it ends at %v", l.NotAfter)
	}
	endless := &link.Link{NotAfter: l.NotAfter, Live: &link.Live{}}
	if endless.InheritLive(l, now); endless.NotAfter != nil {
		t.Errorf("without hours it ends at %v", endless.NotAfter)
	}
	other := now.Add(time.Hour)
	given := &link.Link{NotAfter: &other, Live: &link.Live{}}
	if given.InheritLive(l, now); given.NotAfter != &other {
		t.Errorf("an explicit end became %v", given.NotAfter)
	}
}

// The record has the topics of groups that are not open, because these may be on posters.
func TestClosedTopics(t *testing.T) {
	t.Parallel()
	l := &link.Link{Domain: "go.example.com", Slug: "a", URL: "https://example.com/", Live: &link.Live{Slots: []link.Slot{
		{ID: 1, Name: "One", URL: "https://a.example/", Paused: true}, {ID: 2, Name: "Two", URL: "https://b.example/", Paused: true, Topic: "North"}, {ID: 3, Name: "Three", Topic: "South"},
	}}}
	if problems := l.Normalize(link.DestinationPolicy{}); len(problems) > 0 {
		t.Fatal(problems)
	}
	b, err := l.AppendRecord(nil, func([]string) (set link.Platforms, err error) { return set, nil })
	if err != nil {
		t.Fatal(err)
	}
	if slots := link.Record(b).Fields().Live.Slots; len(slots) != 2 || slots[0].Topic != "North" || slots[0].Ends != 1 || slots[1].Topic != "South" || slots[1].Ends != 1 {
		t.Errorf("the record has %+v", slots)
	}
}

func TestSlotNames(t *testing.T) {
	t.Parallel()
	key := link.Key{Domain: "go.example.com", Slug: "a"}.Bytes()
	for _, name := range [][]byte{link.AppendPlaces(key, 3, 9), link.AppendReports(key, 3, []byte("https://a.example/"))} {
		if of, slot := link.CutSlot(name); string(of) != string(key) || len(slot) == 0 {
			t.Errorf("%q is cut into %q and %q", name, of, slot)
		}
	}
	for _, name := range []string{string(key), "", "\x00", "a"} {
		if of, slot := link.CutSlot([]byte(name)); string(of) != name || slot != nil {
			t.Errorf("%q is cut into %q and %q", name, of, slot)
		}
	}
}
