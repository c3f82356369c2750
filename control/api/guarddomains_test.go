package api_test

import (
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

func TestBudgetGuardKnowsUnregisteredHosts(t *testing.T) {
	t.Parallel()
	visits := visitsTo(t, link.Key{Domain: "go.example.com", Slug: "a"}, 200, func(int, *abi.Visit) {})
	for i := range 150 {
		visits[i].Host = []byte("www.example.com")
	}
	n := withVisits(t, visits)
	const says = "refuse 150 of 200 visits by people; the cause is that visitors come by a host that is not registered"
	n.do("PUT", "/v1/domains/www.example.com?strict=true", `{}`).problem(409, says, "must be www.example.com")
	n.do("PUT", "/v1/domains/new.example?strict=true", `{"default":true}`).problem(409, says)
	n.do("PUT", "/v1/domains/new.example?strict=true", `{}`).want(200)
	n.do("PATCH", "/v1/domains/new.example?strict=true", `{"default":true}`).problem(409, says)

	// With the link in place, the visitors find it there.
	n.do("POST", "/v1/links", `{"domain":"new.example","slug":"a","url":"https://example.org/"}`).want(201)
	n.do("PATCH", "/v1/domains/new.example?strict=true", `{"default":true}`).want(200)

	n.do("PUT", "/v1/domains/www.example.com", `{}`).want(200)
	if events := n.riskEvents(); len(events) != 1 || !strings.Contains(events[0], says) {
		t.Errorf("events: %q", events)
	}
	// The host has its own domain now, whatever the recent visits say.
	n.do("PUT", "/v1/domains/third.example?strict=true", `{"default":true}`).want(200)
}

func TestGuardLooksForTheAliasThatVisitorsUse(t *testing.T) {
	t.Parallel()
	byAlias := func(_ int, v *abi.Visit) { v.Slug = []byte("poster") }
	visits := visitsTo(t, link.Key{Domain: "go.example.com", Slug: "a"}, 200, byAlias)
	for i := range visits {
		visits[i].Host = []byte("www.example.com")
	}
	n := withVisits(t, visits)
	n.do("PATCH", "/v1/links/go.example.com/a", `{"aliases":["poster"]}`).want(200)
	n.do("PUT", "/v1/domains/new.example", `{}`).want(200)
	n.do("POST", "/v1/links", `{"domain":"new.example","slug":"a","url":"https://example.org/"}`).want(201)
	n.do("PATCH", "/v1/domains/new.example?strict=true", `{"default":true}`).problem(409, "refuse 200 of 200")
	n.do("PATCH", "/v1/links/new.example/a", `{"aliases":["poster"]}`).want(200)
	n.do("PATCH", "/v1/domains/new.example?strict=true", `{"default":true}`).want(200)
}

func TestGuardKnowsCapitalsOnQuietDomains(t *testing.T) {
	t.Parallel()
	inCapitals := func(_ int, v *abi.Visit) { v.Slug = []byte("A") }
	n := withVisits(t, slices.Concat(
		visitsTo(t, link.Key{Domain: "go.example.com", Slug: "a"}, 500, inCapitals),
		visitsTo(t, link.Key{Domain: "quiet.example", Slug: "a"}, 100, inCapitals),
	))
	n.do("PUT", "/v1/domains/quiet.example", `{"fold_case":true}`).want(200)
	n.do("POST", "/v1/links", `{"domain":"quiet.example","slug":"a","url":"https://example.org/"}`).want(201)
	n.do("PATCH", "/v1/domains/quiet.example?strict=true", `{"fold_case":false}`).
		problem(409, "refuse 100 of 100", "the domain quiet.example")
}

func TestDefaultDomainMayChangeUnderRegisteredHosts(t *testing.T) {
	t.Parallel()
	visited(t).do("PUT", "/v1/domains/new.example?strict=true", `{"default":true}`).want(200)
}

func TestBudgetGuardKnowsWhoNeedsFoldedCase(t *testing.T) {
	t.Parallel()
	for slug, status := range map[string]int{"A": 409, "a": 200, "a/Tea": 200} {
		n := askingFor(t, slug)
		n.do("PATCH", "/v1/links/go.example.com/a", `{"forward":{"path":true}}`).want(200)
		n.do("PATCH", "/v1/domains/go.example.com?strict=true", `{"fold_case":true}`).want(200)
		n.do("PATCH", "/v1/domains/go.example.com?strict=true", `{"fold_case":false}`).want(status)
	}
}
