package edge_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// explained requests an explanation as the control plane does.
func explained(t *testing.T, server *edge.Server, visit *feedpb.ExplainVisit) *feed.Explanation {
	t.Helper()
	visit.Domain = siteDomain
	got, err := server.Replica().(feed.Answerer).Explain(t.Context(), visit)
	check(t, err)
	return got
}

func TestRoutes(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	putDomain(t, server, func(d *feedpb.Domain) { d.TimeZone = "Asia/Shanghai" })
	putLink(t, server, "routes", func(f *link.RecordFields) {
		f.Routes = []link.RouteFields{
			{OS: numbers("ios"), Countries: "CN", To: "https://cn-ios.example/"},
			{Countries: "CNTW", To: "https://cn.example/"},
			{Languages: []string{"zh"}, To: "https://zh.example/"},
			{Weekdays: 0b0100000, FromMinute: 8 * 60, ToMinute: 10 * 60, To: "https://saturday.example/"},
			{Devices: numbers("desktop"), To: "https://desktop.example/"},
		}
	})
	android, iphone, desktop := agent(t, "chrome-android"), agent(t, "chrome-iphone"), agent(t, "chrome-windows")
	const saturday = 1_795_827_600 // 2026-11-28 09:00 in Shanghai
	for _, test := range []struct {
		what  string
		visit *feedpb.ExplainVisit
		route int
		want  string
	}{
		{"system and country", &feedpb.ExplainVisit{UserAgent: iphone, Country: "cn", Time: 1}, 1, "https://cn-ios.example/"},
		{"country", &feedpb.ExplainVisit{UserAgent: android, Country: "TW", Time: 1}, 2, "https://cn.example/"},
		{"language", &feedpb.ExplainVisit{UserAgent: android, Language: "zh-CN,en;q=0.5", Time: 1}, 3, "https://zh.example/"},
		{"time in the domain's zone", &feedpb.ExplainVisit{UserAgent: android, Time: saturday}, 4, "https://saturday.example/"},
		{"an hour later", &feedpb.ExplainVisit{UserAgent: android, Time: saturday + 3600}, 0, destination},
		{"device", &feedpb.ExplainVisit{UserAgent: desktop, Time: 1}, 5, "https://desktop.example/"},
		{"none", &feedpb.ExplainVisit{UserAgent: android, Time: 1}, 0, destination},
	} {
		test.visit.Slug = "routes"
		got := explained(t, server, test.visit)
		if got.Target == nil || got.Location != test.want || got.Target.Route != test.route || got.Target.URL != test.want {
			t.Errorf("%s: %q, %+v; want route %d", test.what, got.Location, got.Target, test.route)
		}
	}
	fetch(t, server, "/routes", request{header: map[string]string{"Accept-Language": "zh-TW"}}).want(t, "a visitor", 302, "https://zh.example/")
}

func shares(byCookie bool) func(*link.RecordFields) {
	return func(f *link.RecordFields) {
		f.Split = []link.ShareFields{{Weight: 3, To: "https://a.example/"}, {Weight: 1, To: "https://b.example/"}, {To: "https://c.example/"}}
		f.SplitByCookie = byCookie
	}
}

// Visitors are split by weight, and keep their share.
func TestSplit(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	putLink(t, server, "split", shares(false))
	const visitors = 2000
	got := map[string]int{}
	for i := range visitors {
		e := explained(t, server, &feedpb.ExplainVisit{Slug: "split", UserAgent: agent(t, "chrome-android"), Ip: fmt.Sprintf("10.%d.%d.1", i/250, i%250)})
		got[e.Location]++
		if e.Target.From != feed.TargetSplit || e.Target.Weights != 4 || e.Target.Share == 1 && e.Target.Weight != 3 {
			t.Fatalf("explained as %+v", e.Target)
		}
	}
	if a := got["https://a.example/"]; a < visitors*70/100 || a > visitors*80/100 || got["https://c.example/"] != 0 {
		t.Errorf("shares of %d: %v", visitors, got)
	}
	first := fetch(t, server, "/split", request{})
	for range 5 {
		fetch(t, server, "/split", request{}).want(t, "again", http.StatusFound, first.location)
	}
	if first.header.Get("Set-Cookie") != "" {
		t.Error("a split by hash sets a cookie")
	}
}

func TestSplitByCookie(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "split", shares(true))
	first := fetch(t, server, "/split", request{})
	name, _, _ := strings.Cut(first.header.Get("Set-Cookie"), "=")
	if !strings.HasPrefix(name, "suodi-share-") {
		t.Fatalf("Set-Cookie: %q", first.header.Get("Set-Cookie"))
	}
	for value, want := range map[string]string{
		"a": "https://a.example/", "b": "https://b.example/", "c": first.location, "z": first.location, "": first.location, "ab": first.location,
	} {
		fetch(t, server, "/split", request{header: map[string]string{"Cookie": name + "=" + value}}).want(t, "cookie "+value, 302, want)
	}
}

// What a visitor's query becomes in each mode.
func TestForwarding(t *testing.T) {
	t.Parallel()
	const to, utm = "https://t.example/p?a=1&b=%20&utm_source=old#frag", "utm_source=news&utm_medium=qr"
	server := newSite(t)
	for slug, mode := range map[string]link.QueryMode{
		"off": link.QueryOff, "append": link.QueryAppend, "visitor": link.QueryVisitorWins, "link": link.QueryLinkWins,
	} {
		putLink(t, server, slug, func(f *link.RecordFields) { f.Destination, f.Query = to, mode })
		putLink(t, server, slug+"-utm", func(f *link.RecordFields) { f.Destination, f.Query, f.UTM = to, mode, utm })
	}
	putLink(t, server, "bare", func(f *link.RecordFields) { f.Destination, f.Query = "https://t.example/", link.QueryAppend })
	putLink(t, server, "empty", func(f *link.RecordFields) { f.Destination, f.Query = "https://t.example/?#x", link.QueryLinkWins })
	for _, test := range []struct{ path, want string }{
		{"/off?c=3", to},
		{"/off-utm?c=3", "https://t.example/p?a=1&b=%20&utm_source=news&utm_medium=qr#frag"},
		{"/append?a=2&c=3", "https://t.example/p?a=1&b=%20&utm_source=old&a=2&c=3#frag"},
		{"/visitor?a=2&c=3", "https://t.example/p?b=%20&utm_source=old&a=2&c=3#frag"},
		{"/visitor", to},
		{"/visitor?%61=2", "https://t.example/p?b=%20&utm_source=old&%61=2#frag"},
		{"/link?a=2&c=3", "https://t.example/p?a=1&b=%20&utm_source=old&c=3#frag"},
		{"/link?%61=2&&c", "https://t.example/p?a=1&b=%20&utm_source=old&c#frag"},
		{"/visitor-utm?utm_source=mine", "https://t.example/p?a=1&b=%20&utm_medium=qr&utm_source=mine#frag"},
		{"/link-utm?utm_source=mine&x=1", "https://t.example/p?a=1&b=%20&utm_source=news&utm_medium=qr&x=1#frag"},
		{"/bare?x=1&y=2", "https://t.example/?x=1&y=2"},
		{"/bare", "https://t.example/"},
		{"/empty?x=1", "https://t.example/?x=1#x"},
		{"/empty", "https://t.example/?#x"},
		// The link's source is not forwarded.
		{"/bare?_s=poster-3", "https://t.example/"},
		{"/bare?x=1&_s=poster-3&%5fs=other&y=2", "https://t.example/?x=1&y=2"},
		// Invalid bytes are encoded, so they cannot change the target.
		{`/bare?x="<>\|#@//evil.example`, "https://t.example/?x=%22%3C%3E%5C|%23@//evil.example"},
		{"/bare?x=\xff\xc3\xa9", "https://t.example/?x=%FF%C3%A9"},
		{"/bare?//evil.example/%0d%0aSet-Cookie:x", "https://t.example/?//evil.example/%0d%0aSet-Cookie:x"},
	} {
		fetch(t, server, test.path, request{}).want(t, test.path, http.StatusFound, test.want)
	}
}

// Prefix links answer paths that begin with their slug, the longest first, and
// only lead to paths below their destination.
func TestPrefixLinks(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "docs/*", func(f *link.RecordFields) { f.Destination = "https://docs.example/base?v=1#top" })
	putLink(t, server, "docs/api/*", func(f *link.RecordFields) { f.Destination, f.Query = "https://api.example/", link.QueryAppend })
	putLink(t, server, "docs/about", func(*link.RecordFields) {})
	putLink(t, server, "team", func(f *link.RecordFields) { f.Destination, f.ForwardPath = "https://team.example/x/", true })
	putLink(t, server, "moved", func(f *link.RecordFields) { f.Destination, f.ForwardPath = "https://new.example/dir", true })
	putLink(t, server, "one/*", func(f *link.RecordFields) { f.Destination, f.Placeholders = "https://new.example/page", true })
	putLink(t, server, "locked/*", withPassword("a"))
	fetch(t, server, "/docs/a", request{}).want(t, "in a domain without prefix links", http.StatusNotFound, "")
	putDomain(t, server, func(d *feedpb.Domain) { d.Prefixes = true })
	long := strings.Repeat("long-path/", 60) + "end"
	for _, test := range []struct{ path, want string }{
		{"/moved", "https://new.example/dir"},
		{"/moved/", "https://new.example/dir/"},
		{"/one/a/b", "https://new.example/page"},
		{"/docs", "https://docs.example/base?v=1#top"},
		{"/docs/", "https://docs.example/base?v=1#top"},
		{"/docs/a", "https://docs.example/base/a?v=1#top"},
		{"/docs/a/b/", "https://docs.example/base/a/b/?v=1#top"},
		{"/docs/about", destination},
		{"/docs/about/us", "https://docs.example/base/about/us?v=1#top"},
		{"/docs/api/v1/links?x=1", "https://api.example/v1/links?x=1"},
		{"/docs/api", "https://api.example/"},
		{"/docs/%E6%B4%BB%E5%8A%A8/a%20b%3Fc%23d%25e", "https://docs.example/base/%E6%B4%BB%E5%8A%A8/a%20b%3Fc%23d%25e?v=1#top"},
		{"/docs/" + long, "https://docs.example/base/" + long + "?v=1#top"},
		{"/docs///evil.example/x", "https://docs.example/base/evil.example/x?v=1#top"},
		{"/docs/a//b", "https://docs.example/base/a//b?v=1#top"},
		{"/docs/@evil.example", "https://docs.example/base/@evil.example?v=1#top"},
		{"/docs/%252e%252e/x", "https://docs.example/base/%252e%252e/x?v=1#top"},
		{"/docs/...", "https://docs.example/base/...?v=1#top"},
		{"/docs/C++", "https://docs.example/base/C++?v=1#top"},
		{"/docs/C%2B%2b/", "https://docs.example/base/C%2B%2b/?v=1#top"},
		{"/docs/a%2Fb%2fc", "https://docs.example/base/a%2Fb%2fc?v=1#top"},
		{"/docs%2Fa%2Fb", "https://docs.example/base/a%2Fb?v=1#top"},
		{"/docs/%e6%b4%bb/%7Eme", "https://docs.example/base/%e6%b4%bb/%7Eme?v=1#top"},
		{"/docs/a|b[1]", "https://docs.example/base/a|b[1]?v=1#top"},
		{`/docs/"活"`, "https://docs.example/base/%22%E6%B4%BB%22?v=1#top"},
		{"/team/b+", "https://team.example/x/b+"},
		{"/team/b", "https://team.example/x/b"},
		{"/team", "https://team.example/x/"},
		{"/plain", destination},
	} {
		fetch(t, server, test.path, request{}).want(t, test.path, http.StatusFound, test.want)
	}
	for _, path := range []string{
		"/docs/../x", "/docs/a/..", "/docs/%2e%2e/x", "/docs/.%2E/x", "/docs/./x", "/docs/..;a=b/x", `/docs/..\x`, "/docs/a%5C..%5Cb", "/docs/..%2fx", "/docs/a%2F%2e%2E", "/docs/..+",
	} {
		fetch(t, server, path, request{}).want(t, path, http.StatusBadRequest, "")
	}
	for _, path := range []string{"/docs+", "/docs/+", "/docs/about+", "/team+"} { // previews of the link itself
		fetch(t, server, path, request{}).want(t, path, http.StatusOK, "")
	}
	for _, path := range []string{"/doc", "/docsx", "/teams/b", "/plain/below"} {
		fetch(t, server, path, request{}).want(t, path, http.StatusNotFound, "")
	}
	pass := fetch(t, server, "/locked/a/b", request{method: "POST", form: "password=a"}).header.Get("Set-Cookie")
	if !strings.Contains(pass, "; Path=/locked;") {
		t.Errorf("the cookie of a prefix link is for one path below it: %q", pass)
	}
	e := explained(t, server, &feedpb.ExplainVisit{Slug: "docs/a", UserAgent: agent(t, "chrome-android")})
	if e.Target == nil || e.Target.Rest != "a" {
		t.Errorf("explained as %+v", e.Target)
	}
}
