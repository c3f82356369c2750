package edge_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// Routes match by the visit's number. Uncounted visits are routed like the next
// counted one, and take nothing.
func TestRoutesByNumber(t *testing.T) {
	t.Parallel()
	const first, later = "https://first.example/", "https://later.example/"
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	putLink(t, server, "gift", func(f *link.RecordFields) {
		f.Routes = []link.RouteFields{{FirstVisit: 1, LastVisit: 2, To: first}, {FirstVisit: 3, To: later}}
	})
	key := link.Key{Domain: siteDomain, Slug: "gift"}.Bytes()
	explains := func(what string, assumed *feedpb.ExplainVisit, number uint64, from, want string) {
		t.Helper()
		assumed.Slug = "gift"
		if e := explained(t, server, assumed); e.Location != want || e.Number == nil || *e.Number != (feed.ExplainedNumber{Number: number, From: from}) {
			t.Errorf("%s: explained as %s for %+v", what, e.Location, e.Number)
		}
	}
	look := func(what, want string) {
		t.Helper()
		for who, r := range map[string]request{
			"HEAD": {method: http.MethodHead}, "a crawler": {agent: agent(t, "googlebot")},
			"a prefetch": {header: map[string]string{"Sec-Purpose": "prefetch;prerender"}},
		} {
			fetch(t, server, "/gift", r).want(t, what+", "+who, http.StatusFound, want)
		}
		fetch(t, server, "/gift+", request{}).want(t, what+", a preview", http.StatusOK, "")
	}

	// The number is unknown: routes by number do not match.
	look("without a lease", destination)
	fetch(t, server, "/gift", request{}).want(t, "without a lease", http.StatusFound, destination)
	explains("without a lease", &feedpb.ExplainVisit{}, 0, feed.NumberUnknown, destination)
	explains("told by the control plane", &feedpb.ExplainVisit{NextVisit: 3}, 3, feed.NumberNext, later)

	server.GiveLease(key, &feedpb.Lease{Id: 1, To: 2, ExpiresAt: time.Now().Add(time.Hour).UnixNano()})
	for number := range uint64(2) {
		look("the first", first)
		explains("the first", &feedpb.ExplainVisit{NextVisit: 3}, number+1, feed.NumberNext, first)
		explains("another", &feedpb.ExplainVisit{Visit: 9}, 9, feed.NumberAssumed, later)
		fetch(t, server, "/gift", request{}).want(t, "the first", http.StatusFound, first)
	}
	fetch(t, server, "/gift", request{}).want(t, "at the end of the lease", http.StatusFound, destination)
	server.GiveLease(key, &feedpb.Lease{UsedUp: true, Ended: true, To: 2})
	look("the others", later)
	fetch(t, server, "/gift", request{}).want(t, "the others", http.StatusFound, later)
	explains("the others", &feedpb.ExplainVisit{}, 3, feed.NumberNext, later)
}

// A link with a quota numbers each visit of the quota once.
func TestRoutesByNumberWithQuota(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	for slug, serve := range map[string]bool{"strict": false, "lax": true} {
		putLink(t, server, slug, func(f *link.RecordFields) {
			f.Quota, f.QuotaServe, f.Routes = 3, serve, []link.RouteFields{{FirstVisit: 2, LastVisit: 2, To: elsewhere}}
		})
	}
	fetch(t, server, "/strict", request{}).want(t, "strict, without a lease", http.StatusGone, "")
	fetch(t, server, "/lax", request{}).want(t, "lax, without a lease", http.StatusFound, destination)
	key := link.Key{Domain: siteDomain, Slug: "strict"}.Bytes()
	server.GiveLease(key, &feedpb.Lease{Id: 1, To: 3, ExpiresAt: time.Now().Add(time.Hour).UnixNano()})
	for i, want := range []string{destination, elsewhere, destination} {
		fetch(t, server, "/strict", request{}).want(t, string(rune('1'+i)), http.StatusFound, want)
	}
	server.GiveLease(key, &feedpb.Lease{UsedUp: true, To: 3})
	for _, method := range []string{http.MethodGet, http.MethodHead} {
		fetch(t, server, "/strict", request{method: method}).want(t, "used up", http.StatusGone, "")
	}
}

// A preview shows only what a visit would get: nothing if the quota is used up
// or unknown, or the link has a password. It takes no visit.
func TestPreviewOfQuota(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	numbered := []link.RouteFields{{FirstVisit: 2, To: elsewhere}}
	for slug, with := range map[string]func(*link.RecordFields){
		"quota": func(*link.RecordFields) {}, "numbered": func(f *link.RecordFields) { f.Routes = numbered },
		"locked": func(f *link.RecordFields) { withPassword("a")(f); f.Card = link.Card{Title: "A secret title"} },
		"both":   func(f *link.RecordFields) { withPassword("a")(f); f.Routes = numbered },
	} {
		putLink(t, server, slug, func(f *link.RecordFields) { f.Quota = 1; with(f) })
		key, locked := link.Key{Domain: siteDomain, Slug: link.Slug(slug)}.Bytes(), slug == "locked" || slug == "both"
		preview := func(when string, want int) {
			t.Helper()
			if locked {
				want = http.StatusOK
			}
			got := fetch(t, server, "/"+slug+"+", request{})
			got.want(t, slug+", "+when, want, "")
			if shows := strings.Contains(got.body, "example.org"); shows != (want == http.StatusOK && !locked) || strings.Contains(got.body, "secret title") {
				t.Errorf("%s, %s: shows where it leads: %t", slug, when, shows)
			}
		}
		preview("without a lease", http.StatusGone)
		server.GiveLease(key, &feedpb.Lease{Id: 1, To: 1, ExpiresAt: time.Now().Add(time.Hour).UnixNano()})
		preview("with a visit left", http.StatusOK)
		preview("with a visit left, again", http.StatusOK)
		server.GiveLease(key, &feedpb.Lease{UsedUp: true, To: 1})
		if !locked {
			fetch(t, server, "/"+slug, request{}).want(t, slug+", the last visit", http.StatusFound, destination)
		}
		preview("used up", http.StatusGone)
	}
}
