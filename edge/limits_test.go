package edge_test

import (
	"fmt"
	"net/http"
	"strconv"
	"testing"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
	"suodi/edge/lease/leasetest"
	"suodi/wasm/filters"
)

// However often a visit is served again, a limit of a rule counts it once, and so do the filters' figures. Visitors are told when
// the limit begins anew.
func TestLimitsCountVisitsOnce(t *testing.T) {
	t.Parallel()
	server := newSiteWith(t, func(c *edge.Config) { c.LeaseWait = patience })
	defer server.LendFrom(&leasetest.Lender{Leaser: leasetest.Leaser{Places: 1}})()
	rules := compile(t, "tea", `
  - {when: 'visit.slug == "shared"', then: deny, limit: 3/day}
  - {when: 'visit.slug == "shared"', then: deny, limit: 100/day, exact: true}
  - {when: 'visit.slug == "quota"', then: deny, limit: 3/day}
  - {when: 'visit.slug == "secret"', then: deny, limit: 3/day}
  - {when: 'visit.slug == "phones"', then: deny, limit: 3/day}
  - {when: 'visit.slug != "plain"', then: log, limit: 5/day}
  - {when: 'visit.slug == "quota"', then: log}
`)
	putChain(t, server, &feedpb.Chain{Bindings: []*feedpb.Binding{binding("tea", 1, rules), binding("platform", 1, filters.Platform)}}, rules, filters.Platform)
	for slug, test := range map[string]struct {
		again string // why it is served again
		link  func(*link.RecordFields)
		request
	}{
		"shared": {"a limit that edges share", func(*link.RecordFields) {}, request{}},
		"quota":  {"a quota", func(f *link.RecordFields) { f.Quota = 100 }, request{}},
		"secret": {"a password", withPassword("tea"), request{method: http.MethodPost, form: "password=tea"}},
		"phones": {"an iPad", func(f *link.RecordFields) { f.Allow = numbers("ios") }, request{agent: macSafari, header: map[string]string{"Cookie": "ipad=1"}}},
	} {
		putLink(t, server, slug, test.link)
		began := time.Now().Unix()
		for visit := range 4 {
			got := fetch(t, server, "/"+slug, test.request)
			if (got.status == http.StatusTooManyRequests) != (visit == 3) || got.status == http.StatusForbidden {
				t.Errorf("%s: of a limit of 3, visit %d gets %d", test.again, visit+1, got.status)
			}
			wait, _ := strconv.ParseInt(got.header.Get("Retry-After"), 10, 64)
			if now := time.Now().Unix(); visit == 3 && (wait+now)%86400 > now-began {
				t.Errorf("%s: the visitor may try again in %d s", test.again, wait)
			}
		}
		wantExplained(t, server, slug, http.StatusTooManyRequests)
	}
	counts := ""
	for _, tally := range server.Replica().(feed.Reporter).Tallies() {
		counts += fmt.Sprintln(tally.GetName(), tally.GetPassed(), tally.GetAllowed(), tally.GetDenied(), tally.GetNoted())
	}
	// Of the rules, each has the visits that its limit let through, or that it only noted, and those beyond.
	if want := "tea 12 0 4 [3 1 3 0 3 1 3 1 3 1 5 7 3 0]\nplatform 12 0 0 []\n"; counts != want {
		t.Errorf("16 visits, 4 of them refused, are counted as\n%s", counts)
	}
}

// wantExplained checks the status with which a visit is explained, which no limit counts.
func wantExplained(t *testing.T, server *edge.Server, slug string, status int) {
	t.Helper()
	e, err := server.Replica().(feed.Answerer).Explain(t.Context(), &feedpb.ExplainVisit{Domain: siteDomain, Slug: slug, UserAgent: agent(t, "chrome-android")})
	if err != nil || e.Status != status {
		t.Errorf("a visit of %s is explained with %+v, %v; want %d", slug, e, err, status)
	}
}

// An explanation also shows a limit that edges have reached together.
func TestSharedLimitIsExplained(t *testing.T) {
	t.Parallel()
	server := newSiteWith(t, func(c *edge.Config) { c.LeaseWait = patience })
	defer server.LendFrom(&leasetest.Lender{Leaser: leasetest.Leaser{Places: 1}})()
	rules := compile(t, "tea", "  - {when: 'visit.slug == \"plain\"', then: deny, limit: 3/day, exact: true}\n")
	putChain(t, server, &feedpb.Chain{Bindings: []*feedpb.Binding{binding("tea", 1, rules)}}, rules)
	for _, want := range []int{http.StatusFound, http.StatusFound, http.StatusFound, http.StatusTooManyRequests} {
		wantExplained(t, server, "plain", want)
		if got := fetch(t, server, "/plain", request{}); got.status != want {
			t.Errorf("a visit gets %d, want %d", got.status, want)
		}
	}
}
