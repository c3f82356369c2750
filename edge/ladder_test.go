package edge_test

import (
	"fmt"
	"hash/crc32"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// A closed live code shows its farewell message and leads to the next one, if there
// is one.
func TestClosedGroup(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	put := func(next string) {
		putLink(t, server, "flash", func(f *link.RecordFields) {
			f.Kind, f.NotAfter, f.Fallback = link.KindLive, 1, "https://example.org/fallback"
			f.Live = &link.LiveFields{Next: next, Farewell: "See you <there>", Keep: 7}
		})
	}
	put("live")
	fetch(t, server, "/flash", request{}).want(t, "the next group does not exist", http.StatusFound, "https://example.org/fallback")
	putLive(t, server)
	got := fetch(t, server, "/flash", request{})
	if got.status != http.StatusOK || !strings.Contains(got.body, "See you &lt;there&gt;") || !strings.Contains(got.body, `/live">Join <bdi>Members</bdi></a>`) {
		t.Errorf("%d\n%s", got.status, got.body)
	}
	put("")
	fetch(t, server, "/flash", request{}).want(t, "no next group", http.StatusFound, "https://example.org/fallback")
}

// A closed live code without a next one leads to the link's destination.
func TestLastGroupCloses(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	for name, close := range map[string]func(*link.RecordFields){
		"closed": func(f *link.RecordFields) { f.State = link.StateArchived }, "ended": func(f *link.RecordFields) { f.NotAfter = 1 },
	} {
		put := func(farewell string) {
			putLink(t, server, "flash", func(f *link.RecordFields) {
				f.Kind = link.KindLive
				f.Live = &link.LiveFields{Farewell: farewell, Keep: 7, Slots: []link.SlotFields{{ID: 1, URL: "https://weixin.qq.com/g/one"}}}
				close(f)
			})
		}
		put("")
		fetch(t, server, "/flash", request{}).want(t, name, http.StatusFound, destination)
		put("See you")
		if got := fetch(t, server, "/flash", request{}); got.status != http.StatusOK || !strings.Contains(got.body, "See you") || !strings.Contains(got.body, `href="`+strings.ReplaceAll(destination, "&", "&amp;")+`"`) {
			t.Errorf("%s: %d\n%s", name, got.status, got.body)
		}
	}
}

// Visitors without a pass are redirected to where they get one; a pass is needed only
// once.
func TestPassForGroup(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	putLink(t, server, "live", func(f *link.RecordFields) {
		f.Kind = link.KindLive
		f.Live = &link.LiveFields{PassKey: "key", Keep: 7, Slots: []link.SlotFields{{ID: 1, Since: 5, Counted: 5, URL: "https://weixin.qq.com/g/one"}}}
	})
	good := link.SignPass("key", "order-17", time.Now().Add(time.Hour))
	for name, query := range map[string]string{
		"none": "", "an expired one": "?pass=" + link.SignPass("key", "a", time.Now().Add(-time.Hour)), "another key": "?pass=" + link.SignPass("other", "a", time.Now().Add(time.Hour)),
		"the picture alone": "?_g=code", "a customer's link": "?c=" + ownKey(t).Seal(7), "theirs to another code": "?c=" + ownKey(t).SealPass(7, 40_000, "other"), "an old one": "?c=" + ownKey(t).SealPass(7, 20_000, "key"),
	} {
		fetch(t, server, "/live"+query, request{}).want(t, name, http.StatusFound, destination)
	}
	own := ownKey(t).SealPass(7, 40_000, "key")
	if page := fetch(t, server, "/live?c="+own, request{}); page.status != http.StatusOK || !strings.Contains(page.body, "&amp;c="+own) {
		t.Errorf("a customer's link: %d\n%s", page.status, page.body)
	}
	page := fetch(t, server, "/live?pass="+good, request{})
	cookies := (&http.Response{Header: page.header}).Cookies()
	if page.status != http.StatusOK || len(cookies) != 1 || cookies[0].Value != good || cookies[0].MaxAge > 3600 {
		t.Fatalf("%d, cookies %v", page.status, cookies)
	}
	if !strings.Contains(page.body, `src="?_g=code&amp;pass=`+good+`"`) || !strings.Contains(page.body, `href="?_g=next&amp;pass=`+good+`"`) {
		t.Errorf("the page's links lack the pass:\n%s", page.body)
	}
	if id := shownGroup(t, server, "?_g=code&pass="+good, map[string]string{}, request{}); id != "1" {
		t.Errorf("without cookies group %q is shown", id)
	}
	fetch(t, server, "/live?_g=next&pass="+good, request{}).want(t, "the next code", http.StatusSeeOther, "?_g=&pass="+good)
	if id := shownGroup(t, server, "?_g=code", map[string]string{cookies[0].Name: good}, request{}); id != "1" {
		t.Errorf("with the cookie group %q is shown", id)
	}
}

// A live code may need both a password and a pass: the browser keeps both. A pass that an older edge
// has stored in the password's cookie stays valid.
func TestPassBesidePassword(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	put := func(password string) {
		putLink(t, server, "live", func(f *link.RecordFields) {
			f.Kind, f.Password = link.KindLive, password
			f.Live = &link.LiveFields{PassKey: "key", Keep: 7, Slots: []link.SlotFields{{ID: 1, Since: 5, Counted: 5, URL: "https://weixin.qq.com/g/one"}}}
		})
	}
	pass := link.SignPass("key", "order-17", time.Now().Add(time.Hour))
	put(hashOf("a"))
	jar := map[string]string{}
	shownGroup(t, server, "?pass="+pass, jar, request{method: http.MethodPost, form: "password=a"})
	if id := shownGroup(t, server, "?_g=code", jar, request{}); id != "1" {
		t.Errorf("after password and pass group %q is shown", id)
	}

	put("")
	jar = map[string]string{fmt.Sprintf("suodi-pass-%08x", crc32.ChecksumIEEE([]byte("/live"))): pass}
	if id := shownGroup(t, server, "?_g=code", jar, request{}); id != "1" {
		t.Errorf("with an older edge's cookie group %q is shown", id)
	}
	put(hashOf("a"))
	shownGroup(t, server, "", jar, request{method: http.MethodPost, form: "password=a"})
	if id := shownGroup(t, server, "?_g=code", jar, request{}); id != "1" {
		t.Errorf("after a password was added, group %q is shown", id)
	}
}

// The code of a staff member is shown to a limited number of visitors a day, then the
// next one.
func TestDailyPlaces(t *testing.T) {
	t.Parallel()
	synctest.Test(t, dailyPlaces) // midnight must not pass
}

func dailyPlaces(t *testing.T) {
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	anna := link.SlotFields{ID: 1, Daily: 2, Since: 5, Counted: 5, URL: "https://u.wechat.com/anna"}
	putLive(t, server, anna, link.SlotFields{ID: 2, Since: 5, Counted: 5, URL: "https://u.wechat.com/ben"})
	today := link.AppendDaily(liveKey(), anna.ID, uint32(link.DayOf(time.Now().UTC())))
	server.GiveLease(today, &feedpb.Lease{Id: 1, To: 2, ExpiresAt: time.Now().Add(time.Hour).UnixNano()})
	for i, want := range []string{"1", "1", "2"} {
		if id := shownGroup(t, server, "?_g=code", map[string]string{}, request{}); id != want {
			t.Errorf("visitor %d is shown group %q, want %s", i, id, want)
		}
	}
}
