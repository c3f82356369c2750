package answer_test

import (
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/wasm"
	"suodi/wasm/rules"
)

func TestDefaultFilesMoveWithTheirDomain(t *testing.T) {
	t.Parallel()
	set, err := rules.Parse([]byte(`
name: moved
paths: all
rules:
  - {when: 'visit.query == "closed"', then: deny, status: 503}
  - {when: 'visit.query == ""', then: route, to: "https://www.example.net/{path}", status: 301}
`))
	check(t, err)
	module, err := rules.Compile(set, shippedPlatforms{})
	check(t, err)
	s := newSite(t)
	plan := wasm.Plan{Named: []wasm.Binding{{Name: "moved", Module: module.Wasm, Own: true}}}
	check(t, s.filters.Install(t.Context(), plan))
	bind := func(robots string) {
		s.frontOrigin(t, func(d *feedpb.Domain) {
			d.Origin, d.RobotsTxt, d.Filters = nil, robots, []*feedpb.FilterBinding{{Name: "moved"}}
		})
	}

	bind("")
	s.wantStatuses(t, map[string]int{
		"GET /robots.txt": 301, "GET /robots.txt?closed": 200, "GET /robots.txt?other": 200,
		"GET /favicon.ico": 301, "GET /favicon.ico?closed": 404, "GET /page?closed": 503,
	})
	bind("# our own")
	s.wantStatuses(t, map[string]int{"GET /robots.txt": 200})
}
