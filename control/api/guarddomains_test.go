package api_test

import (
	"strings"
	"testing"

	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

func TestGuardKnowsUnregisteredHosts(t *testing.T) {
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
}

func TestDefaultDomainMayChangeUnderRegisteredHosts(t *testing.T) {
	t.Parallel()
	visited(t).do("PUT", "/v1/domains/new.example?strict=true", `{"default":true}`).want(200)
}

func TestGuardKnowsWhoNeedsFoldedCase(t *testing.T) {
	t.Parallel()
	for slug, status := range map[string]int{"A": 409, "a": 200, "a/Tea": 200} {
		n := askingFor(t, slug)
		n.do("PATCH", "/v1/domains/go.example.com?strict=true", `{"fold_case":true}`).want(200)
		n.do("PATCH", "/v1/domains/go.example.com?strict=true", `{"fold_case":false}`).want(status)
	}
}
