package rules_test

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"suodi/wasm/abi"
	"suodi/wasm/rules"
)

// siteRule is a rule of a site, and what package regexp makes of its condition.
type siteRule struct {
	when  string
	holds func(path, query string) bool
}

type siteMaker struct{ *rand.Rand }

func (m siteMaker) of(choices ...string) string { return choices[m.IntN(len(choices))] }

func (m siteMaker) words() string {
	var path strings.Builder
	for range m.IntN(4) {
		path.WriteString(m.of("/a", "/ab", "/B", "/b", "/é", "/É", "/1", "-", "/"))
	}
	return path.String()
}

func (m siteMaker) test() siteRule {
	expression := m.of("^", "^", "^", "(?i)^", "") + m.of("", "", "(?:)") + m.words() +
		m.of("", "$", "/?$", "/(.*)$", `(\d+)`, `\b`, "(?i:/b)$", "|/ab$", "[^/]*/a", `$.`)
	compiled := regexp.MustCompile(expression)
	switch m.IntN(8) {
	case 0:
		holds := func(_, query string) bool { return compiled.MatchString(query) }
		return siteRule{fmt.Sprintf("visit.query.matches(%q)", expression), holds}
	case 1:
		holds := func(path, _ string) bool { return !compiled.MatchString(path) }
		return siteRule{fmt.Sprintf("!visit.path.matches(%q)", expression), holds}
	case 2:
		return siteRule{`visit.path != "/a"`, func(path, _ string) bool { return path != "/a" }}
	case 3: // This one stays code.
		return siteRule{`size(visit.path) == 5`, func(path, _ string) bool { return len(path) == 5 }}
	case 4:
		holds := func(path, _ string) bool { return compiled.MatchString(path) }
		return siteRule{fmt.Sprintf("visit.path.matches(%q)", expression), holds}
	}
	return siteRule{fmt.Sprintf("visit.path.decoded().matches(%q)", expression), func(path, _ string) bool {
		plain, _ := url.PathUnescape(path) // The test has escaped it.
		return compiled.MatchString(plain)
	}}
}

func (m siteMaker) rule() siteRule {
	first := m.test()
	second := m.test()
	return siteRule{first.when + " && " + second.when, func(path, query string) bool {
		return first.holds(path, query) && second.holds(path, query)
	}}
}

func checkIndex(t *testing.T, host *metered, seed uint64) {
	t.Helper()
	m := siteMaker{rand.New(rand.NewPCG(seed, 0))}
	source := "name: site\npaths: all\nrules:\n"
	site := make([]siteRule, 16+m.IntN(20))
	for i := range site {
		site[i] = m.rule()
		source += fmt.Sprintf("  - {when: '%s', then: route, to: /%d}\n", site[i].when, i)
	}
	_, module := compile(t, source)
	host.install(module)
	for range 300 {
		path := (&url.URL{Path: "/" + strings.TrimPrefix(m.words(), "/")}).EscapedPath()
		query := m.words()
		want := ""
		for i := len(site) - 1; i >= 0; i-- {
			if site[i].holds(path, query) {
				want = fmt.Sprint("/", i)
			}
		}
		got := host.run(&abi.Visit{Facts: abi.AllFacts, Path: []byte(path), Query: []byte(query)}, nil)
		if string(got.URL) != want || got.Err != nil || got.Fuel > module.Fuel {
			t.Fatalf("%s?%s leads to %q (%v) for %d of %d units; want %q\n%s",
				path, query, got.URL, got.Err, got.Fuel, module.Fuel, want, source)
		}
	}
	long := []byte(m.words() + strings.Repeat(m.of("a", "/a", "1"), 3500))
	got := host.run(&abi.Visit{Facts: abi.AllFacts, Path: long}, nil)
	if got.Err != nil || got.Fuel > module.Fuel {
		t.Fatalf("a long path takes %d of %d units: %v\n%s", got.Fuel, module.Fuel, got.Err, source)
	}
}

func TestBudgetIndexFindsTheFirstRuleThatHolds(t *testing.T) {
	host := newMetered(t)
	for seed := range uint64(150) {
		checkIndex(t, host, seed)
	}
}

func FuzzIndex(f *testing.F) {
	f.Add(uint64(1000))
	f.Fuzz(func(t *testing.T, seed uint64) { checkIndex(t, newMetered(t), seed) })
}

// largeSite returns a rule set with some patterns that have groups.
func largeSite(patterns int) string {
	var source strings.Builder
	source.WriteString("name: site\npaths: all\nrules:\n  - {when: '!link.missing', then: pass}\n")
	for i := range patterns {
		fmt.Fprintf(&source, `  - when: visit.path.decoded().matches(r"(?i)^/catalogue/department-%d/([0-9]+)/(.*)\.html$")
    then: route
    to: /shop/department-%d/{2}?id={1}&{query}
    status: 301
`, i, i)
	}
	return source.String()
}

func visitWithoutLink(path, query string) *abi.Visit {
	return &abi.Visit{Facts: abi.AllFacts, NoLink: true, Path: []byte(path), Query: []byte(query)}
}

func TestBudgetFiveThousandPatterns(t *testing.T) {
	_, module := compile(t, largeSite(5000))
	host := newMetered(t)
	host.install(module)
	const little = 10_000 // Trying each rule would take a hundred times as much.
	for path, want := range map[string]string{
		"/catalogue/department-4999/7/green%20tea.html": "/shop/department-4999/green%20tea?id=7&a=1",
		"/Catalogue/Department-0/7/tea.html":            "/shop/department-0/tea?id=7&a=1",
		"/catalogue/department-5000/7/tea.html":         "",
		"/about":                                        "",
	} {
		if got := host.run(visitWithoutLink(path, "a=1"), nil); string(got.URL) != want || got.Fuel > little {
			t.Errorf("%s leads to %q for %d units of fuel; want %q", path, got.URL, got.Fuel, want)
		}
	}
	toLink := visitWithoutLink("/catalogue/department-1/7/tea.html", "")
	toLink.NoLink = false
	if got := host.run(toLink, nil); got.Action != abi.Pass {
		t.Errorf("a visit to a link gets %s", got.Action)
	}
}

func TestOnlySoManyRulesAreCode(t *testing.T) {
	t.Parallel()
	source := "name: x\npaths: all\nrules:\n" + strings.Repeat("  - {when: visit.bot, then: deny}\n", rules.MaxRules+1)
	rs, err := rules.Parse([]byte(source))
	if err != nil {
		t.Fatal(err)
	}
	_, err = rules.Compile(rs, catalog{})
	if mistakes := rules.Errors(err); len(mistakes) != 1 || mistakes[0].Line != rules.MaxRules+4 {
		t.Errorf("got %v", err)
	}
}

func TestGroupsOfQueriesAndWithNames(t *testing.T) {
	t.Parallel()
	host := newMetered(t)
	long := strings.Repeat("x", 2*abi.MaxAsked)
	for _, c := range []struct{ when, to, path, query, want string }{
		{`visit.query.matches("^id=([0-9]+)")`, "/item/{1}", "/p", "id=7", "/item/7"},
		{`true`, "/p?{query}&{query}", "/q", "", "/p"},
		{`visit.query.matches("^old&(.*)")`, "/p?{1}", "/p", "old&a=1&b=2", "/p?a=1&b=2"},
		{`visit.query.matches("^(a)") && visit.path.matches("^/(.*)")`, "/n/{1}", "/p", "a", "/n/p"},
		{`visit.query.matches("^(?P<id>.*)") && visit.path.matches("^/(.*)")`, "/{1}/{id}", "/p", "7", "/p/7"},
		{`visit.query.matches("^to=(.*)")`, "/{1}", "/p", `to=/\example.com`, "/%5Cexample.com"},
		{`visit.path.decoded().matches("^/go(.*)")`, "/{1}", "/go/%2Fexample.com", "", "/example.com"},
		{`visit.path.decoded().matches("^/go/(.*)")`, "/n/{1}", "/go/" + long, "", "/n/" + long},
	} {
		_, module := compile(t, fmt.Sprintf("{name: x, paths: all, rules: [{when: '%s', then: route, to: '%s'}]}", c.when, c.to))
		host.install(module)
		if got := host.run(visitWithoutLink(c.path, c.query), nil); string(got.URL) != c.want {
			t.Errorf("%s to %s: got %q, %v; want %q", c.when, c.to, got.URL, got.Err, c.want)
		}
	}
}

func BenchmarkSitePatterns(b *testing.B) {
	_, module := compile(b, largeSite(5000))
	host := newMetered(b)
	host.install(module)
	for name, path := range map[string]string{"last": "/catalogue/department-4999/7/tea.html", "none": "/about"} {
		b.Run(name, func(b *testing.B) {
			v := visitWithoutLink(path, "")
			for b.Loop() {
				host.run(v, nil)
			}
		})
	}
}
