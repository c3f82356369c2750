package edge_test

import (
	"hash/crc32"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// putLive creates or changes the site's live code.
func putLive(t *testing.T, server *edge.Server, slots ...link.SlotFields) {
	t.Helper()
	putLink(t, server, "live", func(f *link.RecordFields) {
		f.Kind, f.Live = link.KindLive, &link.LiveFields{Title: "Members", Notice: "Wednesdays", Keep: 7, Slots: slots}
	})
}

func liveKey() []byte { return link.Key{Domain: siteDomain, Slug: "live"}.Bytes() }

// givePlaces leases places of a group to the edge; 0: the group is full.
func givePlaces(server *edge.Server, s link.SlotFields, n uint64) {
	lease := &feedpb.Lease{Id: 1, To: n, ExpiresAt: time.Now().Add(time.Hour).UnixNano()}
	if n == 0 {
		lease = &feedpb.Lease{UsedUp: true, Ended: true, To: uint64(s.Size)}
	}
	server.GiveLease(link.AppendPlaces(liveKey(), s.ID, s.Counted), lease)
}

// shownGroup requests a page's picture with a browser's cookies, which it updates, and
// returns the group's id in the cookie that is set: "" for none.
func shownGroup(t *testing.T, server *edge.Server, query string, jar map[string]string, r request) string {
	t.Helper()
	var kept []string
	for name, value := range jar {
		kept = append(kept, name+"="+value)
	}
	if r.header == nil {
		r.header = map[string]string{}
	}
	r.header["Cookie"] = strings.Join(kept, "; ")
	got := fetch(t, server, "/live"+query, r)
	if strings.HasPrefix(query, "?_g=code") && (got.status != http.StatusOK || !strings.HasPrefix(got.body, "\x89PNG")) && r.method != http.MethodHead {
		t.Errorf("%s: %d, %d bytes of %s", query, got.status, len(got.body), got.header.Get("Content-Type"))
	}
	id := ""
	for _, c := range (&http.Response{Header: got.header}).Cookies() {
		if jar[c.Name] = c.Value; c.MaxAge <= 0 {
			delete(jar, c.Name)
		}
		if strings.HasPrefix(c.Name, "suodi-group-") {
			id, _, _ = strings.Cut(c.Value, ".")
		}
	}
	return id
}

// A visitor keeps the group that was shown, places are assigned in order and to people
// only, and visitors who cannot join get the next group.
func TestLiveCode(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	one := link.SlotFields{ID: 1, Size: 2, Counted: 9, Since: 5, URL: "https://weixin.qq.com/g/one"}
	two := link.SlotFields{ID: 2, Size: 5, Counted: 9, Since: 5, URL: "https://weixin.qq.com/g/two"}
	over := link.SlotFields{ID: 7, Ends: 1, URL: "https://weixin.qq.com/g/over"}
	putLive(t, server, over, one, two)
	givePlaces(server, one, 2)
	givePlaces(server, two, 5)

	page := fetch(t, server, "/live", request{})
	for _, want := range []string{"Members", "Wednesdays", `src="?_g=code"`, `href="?_g=next"`} {
		if !strings.Contains(page.body, want) {
			t.Errorf("%s is missing from the page", want)
		}
	}
	for who, r := range map[string]request{"a crawler": {agent: agent(t, "googlebot")}, "a prefetch": {header: map[string]string{"Sec-Purpose": "prefetch"}}, "HEAD": {method: http.MethodHead}} {
		if got := fetch(t, server, "/live", r); got.status != page.status || r.method == "" && got.body != page.body {
			t.Errorf("%s sees another page", who)
		}
		if id := shownGroup(t, server, "?_g=code", map[string]string{}, r); id != "" {
			t.Errorf("%s takes a place of group %s", who, id)
		}
	}
	first := map[string]string{}
	for i, want := range []string{"1", "1", "2"} { // two places, then the next group
		jar := map[string]string{}
		if i == 0 {
			jar = first
		}
		if id := shownGroup(t, server, "?_g=code", jar, request{}); id != want {
			t.Errorf("visitor %d is shown group %q, want %s", i, id, want)
		}
	}
	if id := shownGroup(t, server, "?_g=code", first, request{}); id != "1" {
		t.Errorf("a returning visitor is shown group %q", id)
	}
	shownGroup(t, server, "?_g=next", first, request{})
	if id := shownGroup(t, server, "?_g=code", first, request{}); id != "2" {
		t.Errorf("a visitor who cannot join is shown group %q", id)
	}

	givePlaces(server, two, 0)
	for range 5 { // use up the remaining places
		shownGroup(t, server, "?_g=code", map[string]string{}, request{})
	}
	if id := shownGroup(t, server, "?_g=code", map[string]string{}, request{}); id != "" {
		t.Errorf("one place too many, in group %s", id)
	}
	putLive(t, server, over)
	fetch(t, server, "/live", request{}).want(t, "no group open", http.StatusFound, destination)
}

// If groups have topics, the visitor chooses first; links that a browser can open get a
// button.
func TestLiveTopics(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	putLive(
		t, server,
		link.SlotFields{ID: 1, Counted: 9, Since: 5, Topic: "North", URL: "https://chat.example/north"}, link.SlotFields{ID: 2, Counted: 9, Since: 5, Topic: "South <b>", URL: "https://chat.example/south"},
		link.SlotFields{ID: 3, Counted: 9, Since: 5, Topic: "North", URL: "https://chat.example/north2"},
	)
	north, south := topicName("North"), topicName("South <b>")
	page := fetch(t, server, "/live", request{}).body
	if strings.Contains(page, "_g=code") || strings.Count(page, "North") != 1 || !strings.Contains(page, "South &lt;b&gt;") || !strings.Contains(page, `href="?_g=`+south+`"`) {
		t.Errorf("the visitor cannot choose:\n%s", page)
	}
	if page = fetch(t, server, "/live?_g="+south, request{}).body; !strings.Contains(page, `src="?_g=code.`+south+`"`) || !strings.Contains(page, `href="?_g=open.`+south+`"`) {
		t.Errorf("the page of a topic:\n%s", page)
	}
	if page = fetch(t, server, "/live?_s=South%20%3Cb%3E", request{}).body; !strings.Contains(page, `src="?_g=code.`+south+`&amp;_s=South`) || strings.Contains(page, "_g=choose") {
		t.Errorf("the poster of a topic:\n%s", page)
	}
	jar := map[string]string{}
	if id := shownGroup(t, server, "?_g=code."+south, jar, request{}); id != "2" {
		t.Errorf("chose 2, shown %q", id)
	}
	if id := shownGroup(t, server, "?_g=code."+north, jar, request{}); id != "1" {
		t.Errorf("chose again, shown %q", id)
	}
	fetch(t, server, "/live?_g=open."+south, request{}).want(t, "opened", http.StatusFound, "https://chat.example/south")
	fetch(t, server, "/live?_g=code.99999999999&_g=x", request{}).want(t, "nonsense", http.StatusOK, "")

	// The poster of a topic whose group is closed offers no others.
	putLive(t, server, link.SlotFields{ID: 1, Topic: "North", URL: "https://chat.example/north"}, link.SlotFields{ID: 2, Ends: 1, Topic: "South <b>", URL: "https://none.invalid/"})
	if page = fetch(t, server, "/live?_s=South%20%3Cb%3E", request{}).body; !strings.Contains(page, "You cannot join this group") || strings.Contains(page, "North") {
		t.Errorf("the poster of a topic that is closed:\n%s", page)
	}
	if page = fetch(t, server, "/live", request{}).body; !strings.Contains(page, "North") || strings.Contains(page, "South") {
		t.Errorf("the choice beside a topic that is closed:\n%s", page)
	}
	putLink(t, server, "live", func(f *link.RecordFields) {
		f.Kind, f.UTM, f.Live = link.KindLive, "utm_source=club&sclid=", &link.LiveFields{Keep: 7, Slots: []link.SlotFields{{ID: 2, Ends: 1, Topic: "South", URL: "https://none.invalid/"}}}
	})
	if page = fetch(t, server, "/live?_s=South", request{}).body; !strings.Contains(page, "You cannot join this group") || !strings.Contains(page, "&amp;utm_source=club&amp;sclid=") {
		t.Errorf("the way on from a topic that is closed:\n%s", page)
	}

	// Without a destination of its own, nobody is sent on.
	putLink(t, server, "live", func(f *link.RecordFields) {
		f.Destination, f.Kind, f.Live = "https://"+siteDomain+"/", link.KindLive, &link.LiveFields{Keep: 7, Slots: []link.SlotFields{{ID: 2, Ends: 1, URL: "https://none.invalid/"}}}
	})
	if page = fetch(t, server, "/live", request{}).body; !strings.Contains(page, "You cannot join this group") || strings.Contains(page, "ontinue") {
		t.Errorf("no group is open, and there is nowhere to go:\n%s", page)
	}
	putDomain(t, server, func(d *feedpb.Domain) { d.BaseUrl = "http://127.0.0.1:7410" })
	for to, status := range map[string]int{"http://127.0.0.1:7399/": http.StatusFound, "http://127.0.0.1:7410/": http.StatusOK} {
		putLink(t, server, "live", func(f *link.RecordFields) {
			f.Destination, f.Kind, f.Live = to, link.KindLive, &link.LiveFields{Keep: 7, Slots: []link.SlotFields{{ID: 2, Ends: 1, URL: "https://none.invalid/"}}}
		})
		fetch(t, server, "/live", request{}).want(t, "no group is open, and the destination is "+to, status, "")
	}
	putDomain(t, server, func(*feedpb.Domain) {})
	putLink(t, server, "live", func(f *link.RecordFields) {
		f.Destination, f.Kind, f.Live = "https://"+siteDomain+"/", link.KindLive, &link.LiveFields{PassKey: "key", Keep: 7, Slots: []link.SlotFields{{ID: 2, URL: "https://chat.example/vip"}}}
	})
	if page = fetch(t, server, "/live", request{}).body; !strings.Contains(page, "You need an invitation") {
		t.Errorf("without a pass:\n%s", page)
	}

	// When the first group of a topic is deleted, the topic's URL shows the next one. When
	// none is left, the visitor chooses again.
	putLive(t, server, link.SlotFields{ID: 3, Topic: "North", URL: "https://chat.example/north2"})
	if id := shownGroup(t, server, "?_g=code."+north, map[string]string{}, request{}); id != "3" {
		t.Errorf("without the topic's first group, %q is shown", id)
	}
	if page = fetch(t, server, "/live?_g="+south, request{}).body; !strings.Contains(page, `href="?_g=`+north+`"`) {
		t.Errorf("a deleted topic:\n%s", page)
	}
}

// Nothing that visitors add to a link's path leads them to another host: links are found despite
// slashes before them and text after them.
func TestPathIsNoHost(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	putLive(t, server, link.SlotFields{ID: 1, URL: "https://weixin.qq.com/g/one"})
	putLink(t, server, "secret", withPassword("a"))
	for _, path := range []string{"//live%E3%80%82evil.example?_g=next", "//live?_g=next", "/live/?_g=next", "//secret%E3%80%82evil.example"} {
		base, err := url.Parse("https://" + siteDomain + path)
		check(t, err)
		got := ask(t, connect(t, server), path, "X-Forwarded-Proto: http")
		to, err := base.Parse(got.Header.Get("Location"))
		check(t, err)
		if got.StatusCode/100 != 3 || to.Host != siteDomain || to.EscapedPath() != base.EscapedPath() {
			t.Errorf("%s: %d %q, which leads to %s", path, got.StatusCode, got.Header.Get("Location"), to)
		}
	}
}

// topicName returns a topic's identifier in URLs.
func topicName(text string) string {
	return strconv.FormatUint(uint64(crc32.ChecksumIEEE([]byte(text))), 10)
}

// A visitor who cannot join is shown the same code again if no other group is open, with a
// note.
func TestLiveOnlyGroup(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	one, two := link.SlotFields{ID: 1, URL: "https://work.weixin.qq.com/gm/one"}, link.SlotFields{ID: 2, URL: "https://work.weixin.qq.com/gm/two"}
	putLive(t, server, one)
	const note = "could not join. No other"
	english := request{header: map[string]string{"Accept-Language": "en"}}
	jar := map[string]string{}
	expect := func(when, want string, again bool) {
		t.Helper()
		var kept []string
		for name, value := range jar {
			kept = append(kept, name+"="+value)
		}
		english.header["Cookie"] = strings.Join(kept, "; ")
		if page := fetch(t, server, "/live", english); page.status != http.StatusOK || strings.Contains(page.body, note) != again {
			t.Errorf("%s: %d, told %v", when, page.status, !again)
		}
		if id := shownGroup(t, server, "?_g=code", jar, request{}); id != want {
			t.Errorf("%s: shown %q", when, id)
		}
	}
	expect("at first", "1", false)
	shownGroup(t, server, "?_g=next", jar, request{})
	expect("passed on", "1", true)
	expect("once more", "1", true)
	putLive(t, server, one, two)
	shownGroup(t, server, "?_g=next", jar, request{})
	expect("another group", "2", false)
	shownGroup(t, server, "?_g=next", jar, request{})
	expect("both passed", "1", true)
}

// A new count of a group's members, or another slug, takes nobody's group away; another
// group in its place does.
func TestLiveKeeps(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	one := link.SlotFields{ID: 1, Size: 200, Counted: 9, Since: 5, URL: "https://weixin.qq.com/g/one"}
	two := link.SlotFields{ID: 2, URL: "https://weixin.qq.com/g/two"}
	putLive(t, server, one, two)
	givePlaces(server, one, 5)
	jar := map[string]string{}
	if id := shownGroup(t, server, "?_g=code", jar, request{}); id != "1" {
		t.Fatalf("shown %q", id)
	}
	one.Members, one.Counted = 200, 10
	putLive(t, server, one, two)
	if id := shownGroup(t, server, "?_g=code", jar, request{}); id != "1" {
		t.Errorf("after a new count, a member is shown %q", id)
	}
	if id := shownGroup(t, server, "?_g=code", map[string]string{}, request{}); id != "2" {
		t.Errorf("of a full group, somebody new is shown %q", id)
	}
	one.Since = 10
	putLive(t, server, one, two)
	if id := shownGroup(t, server, "?_g=code", jar, request{}); id != "2" {
		t.Errorf("after another group took its place, shown %q", id)
	}
}
