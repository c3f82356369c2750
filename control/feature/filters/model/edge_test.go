package model_test

import (
	"fmt"
	"testing"
	"time"

	"suodi/control/feature/filters/model"
	"suodi/control/protocol/link"
	"suodi/control/state/statetest"
	"suodi/wasm/abi"
)

func visitTo(target string) *model.Request {
	return &model.Request{Host: []byte(statetest.Domain), Target: []byte(target), Time: time.Now()}
}

func TestBoundFiltersAreLoadedWhenAVisitNeedsThem(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 0)
	c.push("closed", "rules: [{name: everybody, when: 'true', then: deny}]", false, nil)
	c.tryLink(&link.Link{
		Domain: statetest.Domain, Slug: "a", URL: "https://example.org/", Filters: []link.Binding{{Filter: "closed"}},
	})
	edge := c.model()
	if running := edge.Running(); len(running) != 1 {
		t.Errorf("before a visit, %+v run", running)
	}
	result := answer(t, edge, visitTo("/a"))
	got := fmt.Sprintln(result.Outcome, result.Verdict.Filter, result.Verdict.RuleName)
	if got != "refused closed everybody\n" {
		t.Errorf("the first visit: %s", got)
	}
}

// A filter that fails open changes no answer, but is named. Its broken instance is not held against the next visit.
func TestRejectedRouteBreaksItsFilter(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 0)
	c.AddLink("a", "https://example.org/")
	c.push("circle", `rules: [{when: 'visit.query == "x"', then: route, to: "https://go.example.com/b"}]`, true, nil)
	c.push("later", `rules: [{when: visit.slug == "b", then: deny}]`, true, nil)
	edge := c.model()
	for range 100 {
		for target, want := range map[string]string{"/a?x": "circle", "/a": ""} {
			result := answer(t, edge, visitTo(target))
			if result.Broken != want || result.Location != "https://example.org/" {
				t.Fatalf("%s: %+v", target, result)
			}
		}
	}
}

func TestAssumedTrafficReachesLimits(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 0)
	c.AddLink("a", "https://example.org/")
	c.push("limit", "rules: [{when: 'true', then: deny, limit: 10/second}]", true, nil)
	edge := c.model()
	for traffic, want := range map[float64]abi.Action{0: abi.Pass, 9: abi.Pass, 10: abi.Deny} {
		edge.AssumeTraffic(traffic, false)
		if got := answer(t, edge, visitTo("/a")).Verdict.Action; got != want {
			t.Errorf("at %v visits a second: %s", traffic, got)
		}
	}
}

func TestLinksMayKeepAnotherTimeThanRules(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 0)
	now := time.Now()
	c.tryLink(&link.Link{
		Domain: statetest.Domain, Slug: "a", URL: "https://example.org/", NotAfter: new(now.Add(time.Hour)),
	})
	edge, request := c.model(), visitTo("/a")
	request.Time = now.Add(2 * time.Hour)
	if result := answer(t, edge, request); result.Outcome != model.Expired {
		t.Errorf("later: %+v", result)
	}
	request.OpenAt = now
	if result := answer(t, edge, request); result.Status != 302 {
		t.Errorf("later, with the links of now: %+v", result)
	}
}
