package edge_test

import (
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// Shortening a chain does not lead visitors past a link that a rule keeps them from.
func TestChainRespectsRules(t *testing.T) {
	server := newSite(t)
	closed := compile(t, "closed", `  - { when: 'visit.path == "/members"', then: deny }`)
	putChain(t, server, &feedpb.Chain{Bindings: []*feedpb.Binding{binding("closed", 1, closed)}}, closed)
	for slug, want := range map[string]string{"members": "/members", "guests": destination} {
		putLink(t, server, slug, func(*link.RecordFields) {})
		putLink(t, server, "to-"+slug, func(f *link.RecordFields) { f.Destination = "/" + slug })
		v := newVisitor(t, server, "/to-"+slug, agent(t, "chrome-android"))
		v.visit()
		if got := string(v.ctx.Response.Header.Peek("Location")); got != want {
			t.Errorf("the way through %s leads to %q, want %q", slug, got, want)
		}
	}
}
