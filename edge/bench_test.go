package edge_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// paths are visits that must not allocate, and their status.
var paths = []struct {
	name, path, agent string
	status            int
}{
	{"plain", "/plain", "chrome-android", 302},
	{"permanent", "/permanent", "chrome-android", 308},
	{"platform-filter", "/both", "chrome-iphone", 302},
	{"platform-filter-wechat", "/ios", "wechat-ios", 302},
	{"unicode-slug", "/%E6%B4%BB%E5%8A%A8/%E6%98%A5%E8%8A%82?from=wechat", "chrome-android", 302},
	{"guide", "/guarded", "wechat-android", 200},
	{"guide-long", "/guarded?from=singlemessage&isappinstalled=0&scene=1&clicktime=1700000000&enterid=1700000000", "wechat-ios", 200},
	{"refuse", "/ios", "chrome-android", 403},
	{"not-found", "/nowhere", "chrome-android", 404},
	{"paused", "/paused", "chrome-android", 404},
	{"expired", "/expired", "chrome-android", 410},
	{"fallback", "/fallback", "chrome-android", 302},
	{"root", "/", "chrome-android", 404},
	{"route", "/routes", "chrome-android", 302},
	{"bound", "/bound", "chrome-android", 302},
	{"bound-deny", "/denies", "chrome-android", 403},
	{"canary", "/tries", "chrome-android", 302},
	{"domain-filter", boundDomain + "/plain", "chrome-android", 302},
	{"routes-20", "/twenty", "chrome-android", 302},
	{"routes-20-numbered", "/numbered", "chrome-android", 302},
	{"split", "/split", "chrome-android", 302},
	{"forward", "/forward?a=2&c=3&_s=poster-3", "chrome-android", 302},
	{"prefix", belowDomain + "/docs/a/b", "chrome-android", 302},
	{"beside-old-addresses", movedDomain + "/plain?utm_source=poster", "chrome-android", 302},
	{"old-address", movedDomain + "/%E8%8C%B6.php?lang=de&utm_source=poster&id=5", "chrome-android", 302},
	{"path", movedDomain + "/old/", "chrome-android", 302},
	{"chain", movedDomain + "/older", "chrome-android", 302},
	{"app", "/app", "chrome-android", 302},
	{"app-offered", "/app", "wechat-android", 200},
	{"card", "/card", "chrome-android", 200},
	{"countdown", "/soon", "chrome-android", 200},
	{"password-form", "/locked", "chrome-android", 200},
	{"banned", "/banned", "chrome-android", 451},
}

// belowDomain is a domain with a prefix link.
const belowDomain = "below.example"

// twentyRoutes returns routes of every kind; a visit matches the last one.
func twentyRoutes() (routes []link.RouteFields) {
	for i := range 4 {
		to := fmt.Sprintf("https://route-%d.example/", i)
		routes = append(routes,
			link.RouteFields{OS: numbers("ios"), Countries: "CNDEUS", To: to},
			link.RouteFields{Platforms: numbers("wechat", "qq"), To: to},
			link.RouteFields{Languages: []string{"en", "de", "fr"}, To: to},
			link.RouteFields{Weekdays: 0x7f, FromMinute: 0, ToMinute: 1, Zone: "Asia/Shanghai", From: 1 << 40, To: to},
			link.RouteFields{Countries: "ATBECHDEDKESFRGBITNLPTSE", To: to},
		)
	}
	routes[19] = link.RouteFields{Devices: numbers("mobile"), To: "https://route.example/last"}
	return routes
}

// numberedRoutes returns twentyRoutes that also match the visit's number.
func numberedRoutes() []link.RouteFields {
	routes := twentyRoutes()
	for i := range routes {
		routes[i].FirstVisit, routes[i].LastVisit = 1, link.MaxQuota
	}
	return routes
}

// newRichLinks adds links with optional fields.
func newRichLinks(tb testing.TB, server *edge.Server) {
	tb.Helper()
	for slug, with := range map[string]func(*link.RecordFields){
		"twenty":   func(f *link.RecordFields) { f.Routes = twentyRoutes() },
		"numbered": func(f *link.RecordFields) { f.Routes = numberedRoutes() },
		"split":    shares(false),
		"forward": func(f *link.RecordFields) {
			f.Destination, f.Query, f.UTM = "https://t.example/p?a=1&b=2#frag", link.QueryVisitorWins, "utm_source=news&utm_medium=qr"
		},
		"app": func(f *link.RecordFields) { f.Android = link.AndroidLink{Package: "com.example.app"} },
		"card": func(f *link.RecordFields) {
			f.Card = link.Card{Title: "Spring", Text: "A text", Image: "https://img.example/a.png"}
		},
		"soon":   func(f *link.RecordFields) { f.NotBefore = 1 << 40 },
		"locked": withPassword("a"),
		"banned": func(f *link.RecordFields) { f.State, f.Reason = link.StateBanned, "fraud" },
	} {
		putLink(tb, server, slug, with)
	}
	server.GiveLease(link.Key{Domain: siteDomain, Slug: "numbered"}.Bytes(), &feedpb.Lease{
		Id: 1, To: link.MaxQuota, ExpiresAt: time.Now().Add(time.Hour).UnixNano(),
	})
	change(tb, server, &feedpb.Entry{Bucket: feed.BucketDomains, Key: []byte(belowDomain), Value: marshal(tb, &feedpb.Domain{
		Name: belowDomain, Prefixes: true,
	})})
	bindLinkOn(tb, server, belowDomain, "docs/*")
	newMovedLinks(tb, server)
}

// movedDomain is a domain with old addresses, and links that lead to paths.
const movedDomain = "moved.example"

func newMovedLinks(tb testing.TB, server *edge.Server) {
	tb.Helper()
	domain := marshal(tb, &feedpb.Domain{Name: movedDomain, AddressForms: []string{"/", "?", "?id&lang"}})
	change(tb, server, &feedpb.Entry{Bucket: feed.BucketDomains, Key: []byte(movedDomain), Value: domain})
	for slug, to := range map[link.Slug]string{
		"plain": destination, "茶.php?id=5&lang=de": destination, "old/": "/new", "older": "/old/",
	} {
		record, err := link.EncodeRecord(link.RecordFields{
			Kind: link.KindRedirect, State: link.StateActive, Status: 302, Destination: to,
		})
		check(tb, err)
		key := link.Key{Domain: movedDomain, Slug: slug}.Bytes()
		change(tb, server, &feedpb.Entry{Bucket: uint32(link.Bucket(key)), Key: key, Value: record})
	}
}

// boundDomain is a domain that binds filters.
const boundDomain = "bound.example"

// newFilterSite is newSite with filters, some of which are bound by links and a
// domain.
func newFilterSite(tb testing.TB) *edge.Server {
	tb.Helper()
	server := newSite(tb)
	deny, route, pass := compile(tb, "no", denyAll), compile(tb, "go", routeAll), compile(tb, "let", passAll)
	try := binding("try", 1, pass)
	try.Canary = canary(2, pass, 5000)
	putChain(tb, server, &feedpb.Chain{
		Named: []*feedpb.Binding{binding("no", 1, deny), binding("go", 1, route), binding("let", 1, pass), try},
	}, deny, route, pass)
	bindLink(tb, server, "denies", link.Binding{Filter: "no"})
	bindLink(tb, server, "routes", link.Binding{Filter: "go"})
	bindLink(tb, server, "bound", link.Binding{Filter: "let"})
	bindLink(tb, server, "tries", link.Binding{Filter: "try"})
	change(tb, server, &feedpb.Entry{Bucket: feed.BucketDomains, Key: []byte(boundDomain), Value: marshal(tb, &feedpb.Domain{
		Name: boundDomain, Filters: []*feedpb.FilterBinding{{Name: "let"}},
	})})
	bindLinkOn(tb, server, boundDomain, "plain")
	newRichLinks(tb, server)
	return server
}

// newPathVisitor is newVisitor for an entry of paths, whose path may begin with
// a domain.
func newPathVisitor(tb testing.TB, server *edge.Server, path, userAgent string) *visitor {
	tb.Helper()
	domain, rest, _ := strings.Cut(path, "/")
	v := newVisitor(tb, server, "/"+rest, userAgent)
	if domain != "" {
		v.ctx.Request.Header.SetHost(domain)
	}
	return v
}

// TestBudgetServeAllocs checks that no visit allocates, whatever its outcome,
// once its user agent is in the cache.
func TestBudgetServeAllocs(t *testing.T) {
	server := newFilterSite(t)
	deadline := time.Now().Add(patience)
	for _, p := range paths {
		v := newPathVisitor(t, server, p.path, agent(t, p.agent))
		n := testing.AllocsPerRun(100, v.visit)
		// The first visit to a named filter creates spare instances in the
		// background.
		for n != 0 && time.Now().Before(deadline) {
			n = testing.AllocsPerRun(100, v.visit)
		}
		if n != 0 {
			t.Errorf("%s: %v allocations, want none", p.name, n)
		}
		if got := v.ctx.Response.StatusCode(); got != p.status {
			t.Errorf("%s: status %d, want %d", p.name, got, p.status)
		}
	}
}

// BenchmarkServe times a visit from the parsed request to the finished answer.
// unknown-agent never sees the same user agent twice.
func BenchmarkServe(b *testing.B) {
	server := newFilterSite(b)
	for _, p := range paths {
		b.Run(p.name, func(b *testing.B) {
			v := newPathVisitor(b, server, p.path, agent(b, p.agent))
			b.ReportAllocs()
			for b.Loop() {
				v.visit()
			}
			if got := v.ctx.Response.StatusCode(); got != p.status {
				b.Fatalf("status %d, want %d", got, p.status)
			}
		})
	}
	b.Run("own-link", func(b *testing.B) { // to be compared with forward
		v := newVisitor(b, server, "/forward?a=2&c="+ownKey(b).Seal(7)+"&_s=poster-3", agent(b, "chrome-android"))
		b.ReportAllocs()
		for b.Loop() {
			v.visit()
		}
	})
	b.Run("unknown-agent", func(b *testing.B) {
		v := newVisitor(b, server, "/both", agent(b, "chrome-iphone"))
		prefix := agent(b, "chrome-iphone") + " "
		b.ReportAllocs()
		for i := 0; b.Loop(); i++ {
			v.ctx.Request.Header.SetUserAgentBytes(fmt.Appendf(nil, "%s%x", prefix, i))
			v.visit()
		}
	})
}

// newLoopVisit returns a function that answers a browser's request as a loop of io_uring does, from the received bytes
// to those that are sent. It reports whether the loop has answered.
func newLoopVisit(tb testing.TB, server *edge.Server, path string) (visit func() bool) {
	tb.Helper()
	received := newVisitor(tb, server, path, agent(tb, "chrome-android")).ctx.Request.Header.Header()
	loop := server.Loop()
	var out []byte
	return func() bool {
		var answered int
		out, answered, _ = loop.Answer(stubConn{}, received, out[:0])
		return answered == len(received)
	}
}

// loopPaths are visits that loops answer: a plain redirect, another one, and a page.
var loopPaths = []string{"plain", "fallback", "nowhere"}

func TestBudgetLoopAllocs(t *testing.T) {
	server := newSite(t)
	for _, path := range loopPaths {
		visit := newLoopVisit(t, server, "/"+path)
		answered := true
		if n := testing.AllocsPerRun(100, func() { answered = visit() && answered }); n != 0 || !answered {
			t.Errorf("%s: %v allocations, want none; answered on the loop: %t", path, n, answered)
		}
	}
}

// BenchmarkLoop times a visit on a loop of io_uring, with reading the request and writing the response.
func BenchmarkLoop(b *testing.B) {
	server := newSite(b)
	for _, path := range loopPaths {
		b.Run(path, func(b *testing.B) {
			visit := newLoopVisit(b, server, "/"+path)
			b.ReportAllocs()
			for b.Loop() {
				if !visit() {
					b.Fatal("the loop leaves the visit to the HTTP server")
				}
			}
		})
	}
}
