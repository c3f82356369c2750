package model_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/wasm"
	"suodi/wasm/visit"
)

// Two things say what a visit gets without asking the model, and are held against it here. A rule set's tests state
// facts, not requests. The state follows chains of links while it applies entries, which must not change with the edge.

func TestRuleSetsOwnTestsAgree(t *testing.T) {
	t.Parallel()
	// A test states the hash of its visit, which an edge works out.
	stated := slices.DeleteFunc(slices.Clone(conditions), func(c string) bool { return strings.Contains(c, "hash") })
	actions := map[string]int{}
	for seed := range uint64(12) {
		random := rand.New(rand.NewPCG(seed, 61))
		source := "name: x\n" + someRules(random, stated) + strings.TrimPrefix(someRules(random, stated), "rules:\n")
		set, err := vetting.Compile([]byte(source), visit.Shipped())
		check(t, err)
		setup := model.Local(visit.Shipped(), nil, model.Domain{Name: domains[0]}, model.Domain{Name: domains[1]})
		edge := open(t, setup.WithOnly(wasm.Binding{Name: "x", Module: set.Module.Wasm}))
		source += "tests:\n"
		for i := range 40 {
			test := someTest(t, random, edge)
			test["name"] = fmt.Sprint("visit ", i)
			actions[test["expect"].(string)]++
			encoded, err := json.Marshal(test)
			check(t, err)
			source += "  - " + string(encoded) + "\n"
		}
		set, err = vetting.Compile([]byte(source), visit.Shipped())
		check(t, err)
		failures, err := set.Test(t.Context())
		if err != nil || len(failures) > 0 {
			t.Errorf("seed %d: %v %v in\n%s", seed, err, failures, source)
		}
	}
	if len(actions) != 5 {
		t.Errorf("the tests expect only %v", actions)
	}
}

// someTest returns a rule set's test that describes some request, and expects what the model says.
func someTest(t *testing.T, random *rand.Rand, edge *model.Edge) map[string]any {
	t.Helper()
	host, slug := oneOf(random, domains[:2]...), oneOf(random, "a", "b", "docs/new")
	query, variant := oneOf(random, "x=1", "from=mail"), oneOf(random, "a", "a", "b")
	tag, campaign := oneOf(random, "spring", "autumn", "winter"), oneOf(random, "tea", "cups", "pots")
	request := someRequest(random)
	request.Method, request.Host, request.Target = nil, []byte(host), []byte("/"+slug+"?"+query)
	request.SetHeader("Cookie", "variant="+variant)
	request.SetHeader("Accept-Language", oneOf(random, "de", "en-US", "zh-CN"))
	var err error
	request.Link, err = model.AssumedLink(link.RecordFields{Tags: []string{tag}, Campaign: campaign})
	check(t, err)

	verdict := answer(t, edge, request).Verdict
	test := map[string]any{
		"expect": verdict.Action.String(),
		"link":   map[string]any{"tags": []string{tag}, "campaign": campaign},
		"visit": map[string]any{
			"host": host, "slug": slug, "path": "/" + slug, "query": query, "ip": request.Address.String(),
			"user_agent": string(request.Header("User-Agent")), "language": string(request.Header("Accept-Language")),
			"headers": map[string]string{"X-Plan": string(request.Header("X-Plan"))},
			"cookies": map[string]string{"variant": variant},
		},
	}
	if verdict.URL != "" {
		test["to"] = verdict.URL
	}
	return test
}

func TestChainsOfTheStateAgree(t *testing.T) {
	t.Parallel()
	chains := 0
	for seed := range uint64(30) {
		c := newCluster(t, seed)
		c.putDomain(&statepb.Domain{Name: domains[1], FoldCase: true})
		c.putDomain(&statepb.Domain{Name: domains[2], Origin: &feedpb.Origin{Url: "https://origin.example"}})
		links := c.addChainedLinks(domains[:3])
		edge, known := c.model(), state.NewLinkChains(c.view(), nil)
		for _, l := range links {
			chain, err := known.Of(l)
			check(t, err)
			// Where the state knows no chain, the destination is the end.
			want := l.URL
			if chain != nil {
				want = chain.Addresses[len(chain.Addresses)-1]
				chains++
			}
			if got := arrival(t, edge, l); got != want {
				t.Errorf("seed %d: %s/%s leads to %s; the state says %+v", seed, l.Domain, l.Slug, got, chain)
			}
		}
	}
	if chains < 100 {
		t.Errorf("only %d links begin a chain", chains)
	}
}

// addChainedLinks adds links that lead to each other's paths, and returns those that are active and have one address.
func (c *cluster) addChainedLinks(domains []string) (links []*link.Link) {
	slugs := []string{"a", "b", "c", "d", "e", "tea", "docs/*", "docs/old", "p.php?id=1"}
	for _, domain := range domains {
		for _, slug := range slugs {
			path := "/" + strings.ReplaceAll(oneOf(c.random, slugs...), "*", "new")
			other := oneOf(c.random, "/also-a", "/b/", "/tea/green", "https://example.org/end")
			l := &link.Link{Domain: link.Domain(domain), Slug: link.Slug(slug)}
			l.URL = oneOf(c.random, path, path, path, strings.ToUpper(path), other, other, other)
			l.Forward.Path = slug == "tea"
			if slug == "a" {
				l.Aliases = []string{"also-a"}
			}
			if c.random.IntN(8) == 0 {
				l.State = link.StatePaused
			}
			if c.tryLink(l) && l.State == link.StateActive && !l.Slug.IsPrefix() {
				links = append(links, l)
			}
		}
	}
	return links
}

// arrival returns where the redirects of the model lead a visitor of a link.
func arrival(t *testing.T, edge *model.Edge, l *link.Link) string {
	t.Helper()
	at := "/" + string(l.Slug)
	for range 50 {
		result := answer(t, edge, &model.Request{Host: []byte(l.Domain), Target: []byte(at), Time: time.Now()})
		if result.Location == "" {
			return at
		}
		at = result.Location
		if !link.IsPath(at) {
			return at
		}
	}
	return "a loop"
}
