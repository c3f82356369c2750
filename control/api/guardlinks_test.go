package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

// withVisitedLink returns a node with the link that all visits went to, another one, a filter that refuses everybody
// where it is bound, and one that refuses visits to links with a tag.
func withVisitedLink(t *testing.T) *node {
	t.Helper()
	n := visited(t)
	n.do("POST", "/v1/links", `{"slug":"quiet","url":"https://example.org/"}`).want(201)
	n.push("x?promote=all&chain=no&confirm=x", oneRule(`when: "true", then: deny`)).want(201)
	byTag := strings.Replace(oneRule(`when: '"closed" in link.tags', then: deny`), "name: x", "name: y", 1)
	n.push("y?promote=all", byTag).want(201)
	return n
}

func announced(slug, fields string) string {
	return fmt.Sprintf(`{"links":[{"domain":"go.example.com","slug":%q,%s}]}`, slug, fields)
}

func TestBudgetGuardJudgesAnnouncedLinks(t *testing.T) {
	t.Parallel()
	n := withVisitedLink(t)
	const refusesAll = "refuse 200 of 200 visits by people; the cause is "
	for fields, says := range map[string]string{
		`"filters":[{"name":"x"}]`:  "of the filter x",
		`"allow":["android"]`:       "of the filter platform",
		`"tags":["closed"]`:         "of the filter y",
		`"state":"paused"`:          refusesAll + "that links are paused",
		`"not_before":"2099-01-01"`: refusesAll + "that links open only later",
		`"deleted":true`:            refusesAll + "that links are deleted",

		`"state":"archived","fallback_url":"https://example.org/over"`: "divert 200 of 200",
	} {
		n.do("POST", "/v1/guard/links?strict=true", announced("a", fields)).
			problem(409, unconfirmed, "200 of 200", says, "must be links")
		n.do("POST", "/v1/guard/links?strict=true&confirm=links", announced("a", fields)).want(200)
		n.do("POST", "/v1/guard/links?strict=true", announced("quiet", fields)).want(200)
	}
	n.do("GET", "/v1/links/go.example.com/a", "").want(200).is("active", "state")
}

func TestBudgetHarmlessAnnouncementsPass(t *testing.T) {
	t.Parallel()
	n := withVisitedLink(t)
	n.do("PUT", "/v1/guard", `{"strict":true}`).want(200)
	for _, fields := range []string{
		`"tags":["spring"]`, `"allow":["ios"]`, `"allow":null`, `"guard":["wechat"]`, `"not_after":"2099-01-01"`,
		`"allow":["androd"]`, // The change itself is refused.
	} {
		n.do("POST", "/v1/guard/links", announced("a", fields)).want(200).is(nil, "warnings")
	}
	// Visits that a link has turned away since they were recorded are not held against a later change.
	for _, earlier := range []string{
		`{"allow":["android"]}`, `{"allow":null,"state":"paused"}`, `{"state":"active","not_before":"2099-01-01"}`,
	} {
		n.do("PATCH", "/v1/links/go.example.com/a", earlier).want(200)
		n.do("POST", "/v1/guard/links", announced("a", `"deleted":true`)).want(200)
	}
}

func TestAnnouncementsWarnScripts(t *testing.T) {
	t.Parallel()
	n := withVisitedLink(t)
	deletion := announced("a", `"deleted":true`)
	n.do("POST", "/v1/guard/links", deletion, "Suodi-Dry-Run", "true").problem(412, "dry-run")
	if events := n.riskEvents(); len(events) > 0 {
		t.Fatalf("events after a dry run: %q", events)
	}
	warned := n.do("POST", "/v1/guard/links", deletion).want(200)
	if warnings := fmt.Sprint(warned.get("warnings")); !strings.Contains(warnings, "refuse 200 of 200") {
		t.Errorf("warnings: %s", warned.unescaped())
	}
	if events := n.riskEvents(); len(events) != 1 || !strings.HasPrefix(events[0], "links: this change would refuse") {
		t.Errorf("events: %q", events)
	}
}

// A domain can lose all its visitors while they are less than a fifth of everybody's.
func TestGuardJudgesAnnouncedLinksByDomain(t *testing.T) {
	t.Parallel()
	asTheyAre := func(int, *abi.Visit) {}
	n := withVisits(t, slices.Concat(
		visitsTo(t, link.Key{Domain: "go.example.com", Slug: "a"}, 500, asTheyAre),
		visitsTo(t, link.Key{Domain: "quiet.example", Slug: "a"}, 100, asTheyAre),
	))
	n.do("PUT", "/v1/domains/quiet.example", `{}`).want(200)
	n.do("POST", "/v1/links", `{"domain":"quiet.example","slug":"a","url":"https://example.org/"}`).want(201)
	n.do("POST", "/v1/guard/links?strict=true", `{"links":[{"domain":"quiet.example","slug":"a","deleted":true}]}`).
		problem(409, "refuse 100 of 100", "the domain quiet.example")
}

// askingFor returns a node whose visits to the link go.example.com/a have asked for a slug.
func askingFor(t *testing.T, slug string) *node {
	t.Helper()
	return visitedBy(t, 200, func(_ int, v *abi.Visit) { v.Slug = []byte(slug) })
}

func TestBudgetGuardKnowsHowVisitsFindTheirLinks(t *testing.T) {
	t.Parallel()
	const promo = `{"aliases":["poster"],"forward":{"path":true}}`
	const noAliases, noPaths = `"aliases":[]`, `"forward":{"path":false}`
	for slug, harmful := range map[string][]string{
		"a": nil, "poster": {noAliases}, "a/tea": {noPaths}, "poster/tea": {noAliases, noPaths},
	} {
		n := askingFor(t, slug)
		n.do("PATCH", "/v1/links/go.example.com/a", promo).want(200)
		for _, fields := range []string{noAliases, noPaths} {
			answer := n.do("POST", "/v1/guard/links?strict=true", announced("a", fields))
			if slices.Contains(harmful, fields) {
				answer.problem(409, "refuse 200 of 200", "lose an alias or stop forwarding paths")
			} else {
				answer.want(200)
			}
		}
	}
}
