package rules_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
	"suodi/wasm/rules"
)

// metered runs modules as an edge does.
type metered struct {
	t    testing.TB
	host *wasm.Host
}

func newMetered(t testing.TB) *metered {
	t.Helper()
	host, err := wasm.NewHost(wasm.Config{Slots: 1, Trip: wasm.TripLimits{Failures: 1 << 30}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := host.Close(); err != nil {
			t.Error(err)
		}
	})
	return &metered{t: t, host: host}
}

func (m *metered) install(module *rules.Module) {
	m.t.Helper()
	plan := wasm.Plan{Chain: []wasm.Binding{{Name: "rules", Module: module.Wasm, Own: true}}}
	if err := m.host.Install(m.t.Context(), plan); err != nil {
		m.t.Fatal(err)
	}
}

func (m *metered) run(v *abi.Visit, params []byte) wasm.Outcome {
	slot := m.host.Acquire(0)
	defer slot.Release()
	slot.Visit = *v
	return slot.Call(slot.Chain(), 0, params)
}

// stalling are texts that keep searches and patterns busy when they are repeated.
var stalling = []string{
	"a", "A", "ab", "aaaaaaab", "aaaaaaaaaaaaaaaaaaaaaaab", "abcdefgh", "&", "a&", "a=&", "ab&", "/", ":/", "\xff", "缩",
	"\xe7", "\n", "M", "1", "1.",
}

// longVisit returns a visit with one string that fills the buffer.
func longVisit(c *choices, room int) *abi.Visit {
	v := &abi.Visit{Facts: abi.KnownFacts, Time: 1_800_000_000, Country: [2]byte{'C', 'N'}}
	texts := []*[]byte{
		&v.Region, &v.Browser, &v.Language, &v.Host, &v.Slug, &v.Path, &v.Query, &v.Referrer, &v.UserAgent,
		&v.RequestedWith, &v.Campaign, &v.Tags, &v.AppVersion,
	}
	for _, text := range texts {
		*text = []byte(strings.Repeat(pick(c, stalling...), c.n(3)) + pick(c, "", "b"))
		room -= len(*text)
	}
	unit := pick(c, stalling...)
	long := pick(c, "", "/docs/", "https://", "ab=")
	*pick(c, texts...) = []byte(long + strings.Repeat(unit, (room-len(long))/len(unit)))
	return v
}

// costly makes a condition that reads long texts, of the kinds that choices.condition rarely makes.
func (c *choices) costly() string {
	text := pick(c, "visit.path", "visit.user_agent", "visit.user_agent.lowerAscii()", `visit.query.value("ab")`,
		"visit.referrer_host", `visit.header("X-A")`, "visit.query")
	part := func() string { return strconv.Quote(pick(c, "a", "aaaaaaaaa", "abab", "缩") + strconv.Itoa(c.n(99))) }
	var many []string
	for range 1 + c.n(12) {
		many = append(many, part())
	}
	list := "[" + strings.Join(many, ", ") + "]"
	return pick(c,
		fmt.Sprintf("%s.exists(one, %s.contains(one))", list, text),
		fmt.Sprintf("%s in %s", text, list),
		fmt.Sprintf("%s.contains(%s)", text, pick(c, "params.word", "visit.host", "visit.slug.lowerAscii()")),
		fmt.Sprintf("%s.matches(%q)", text, pick(c, "^/docs/[^b]*b9$", "aaaaaaaa+9", "^a*9", "^abcd9", "(ab)+9")),
		fmt.Sprintf("%s in link.tags", part()),
		fmt.Sprintf("hash(%s) == 1 || size(%[1]s) == 1 || int(%[1]s) == 7", text),
		`visit.app_version == "1.1.1.1.1.1.1.1.1.1.1.1.1.1.1.2" || visit.app_version > params.word`,
	)
}

// checkFuel runs a random rule set on visits that are made to be slow, and returns the greatest share of its worst case
// that one of them has used.
func checkFuel(t *testing.T, host *metered, c *choices) (share float64) {
	t.Helper()
	source := "name: random\nparams: {limit: {type: int}, other_limit: {type: int}, word: {type: string}, on: {type: bool}}\nrules:\n"
	for range 1 + c.n(4) {
		when := pick(c, c.costly(), c.costly(), c.condition(3))
		// The rules after one are only tried if it does not decide.
		source += fmt.Sprintf(
			"  - {then: %s, when: %q}\n",
			pick(c, "deny", "deny", "log"),
			"("+when+") == (visit.hour < 99)",
		)
	}
	rs, err := rules.Parse([]byte(source))
	if err != nil {
		return 0
	}
	m, err := rules.Compile(rs, shipped)
	if found := rules.Errors(
		err,
	); len(found) == 1 && strings.Contains(found[0].Message, "more fuel") ||
		err == nil && m.Excess != nil {
		return 0
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, source)
	}
	host.install(m)
	for range 40 {
		given, _ := json.Marshal(map[string]string{"word": strings.Repeat(pick(c, "a", "ab", "1."), c.n(256)) + "b"})
		params, err := abi.CanonicalParams(declared, given)
		if err != nil {
			t.Fatal(err)
		}
		v := longVisit(c, abi.BufferSize-abi.HeadSize-len(params)-2*abi.MaxAsked)
		v.More = &abi.Given{Headers: map[string]string{"X-A": strings.Repeat(pick(c, stalling...), 600)}}
		outcome := host.run(v, params)
		if outcome.Err != nil || outcome.Fuel > m.Fuel {
			t.Fatalf("%d units of at most %d: %v\n%s", outcome.Fuel, m.Fuel, outcome.Err, source)
		}
		share = max(share, float64(outcome.Fuel)/float64(m.Fuel))
	}
	return share
}

// A rule set that compiles without a warning about its fuel never uses more than the compiler has worked out.
func TestBudgetFuelSuffices(t *testing.T) {
	t.Parallel()
	host := newMetered(t)
	random := rand.NewChaCha8([32]byte([]byte("the same rule sets in every run.")))
	tried, closest := 0, 0.0
	for range *ruleSets {
		data := make([]byte, 8192)
		if _, err := random.Read(data); err != nil {
			t.Fatal(err)
		}
		share := checkFuel(t, host, &choices{data})
		if share > 0 {
			tried++
		}
		closest = max(closest, share)
	}
	t.Logf("%d rule sets; a visit used up to %.0f%% of the worst case", tried, 100*closest)
	if tried < *ruleSets*9/10 || closest < 0.7 {
		t.Errorf("the generator covers too little")
	}
}

func FuzzFuelSuffices(f *testing.F) {
	f.Add([]byte("some rules, and visits that are slow for them"))
	f.Fuzz(func(t *testing.T, data []byte) { checkFuel(t, newMetered(t), &choices{data}) })
}

// crawlerNames returns a condition with as many made-up names, which differ from their first letter on.
func crawlerNames(count int) (when, last string) {
	random := rand.New(rand.NewPCG(3, 4))
	var names []string
	for range count {
		last = string(rune('A' + random.IntN(26)))
		for range 4 + random.IntN(8) {
			last += string(rune('a' + random.IntN(26)))
		}
		last += []string{"Bot", "-User", "Spider"}[random.IntN(3)]
		names = append(names, strconv.Quote(last))
	}
	return "[" + strings.Join(names, ", ") + "].exists(name, visit.user_agent.contains(name))", last
}

func TestBudgetManyNamesCostOnePass(t *testing.T) {
	t.Parallel()
	host := newMetered(t)
	fuel := map[int]int64{}
	for _, count := range []int{10, 200} {
		when, last := crawlerNames(count)
		_, m := compile(t, oneRule(when))
		host.install(m)
		person := host.run(&abi.Visit{Facts: abi.KnownFacts, UserAgent: []byte(userAgent)}, nil)
		long := strings.Repeat(last[:1], 7000) + last
		crawler := host.run(&abi.Visit{Facts: abi.KnownFacts, UserAgent: []byte(long)}, nil)
		if person.Action != abi.Pass || person.Err != nil || crawler.Action != abi.Deny || len(m.Warnings) > 0 {
			t.Fatalf("%d names: a person: %+v; a crawler: %+v; %v", count, person, crawler, m.Warnings)
		}
		fuel[count] = person.Fuel
	}
	if fuel[200] != fuel[10] {
		t.Errorf("200 names cost %d units, 10 cost %d", fuel[200], fuel[10])
	}
}

func manyRules(count int, when, more string) *rules.RuleSet {
	source := "name: many\npaths: links\nrules:\n"
	for i := range count {
		source += fmt.Sprintf("  - {then: deny, when: '%s'%s}\n", fmt.Sprintf(when, i), more)
	}
	rs, err := rules.Parse([]byte(source))
	if err != nil {
		panic(err)
	}
	return rs
}

func TestOrdinaryRulesStayBelowTheCeiling(t *testing.T) {
	t.Parallel()
	for _, when := range []string{
		`visit.user_agent.contains("Name%d")`, `"tag%d" in link.tags`, `visit.query.value("utm_source") == "s%d"`,
		`visit.referrer_host == "h%d.example"`, `visit.path.matches("^/s%d/(.*)$")`, `size(visit.slug) == %d`,
	} {
		m, err := rules.Compile(manyRules(100, when, ""), shipped)
		if err != nil || m.Excess != nil {
			t.Errorf("a hundred times %s: %v %v", when, err, m.Excess)
		}
	}
}

func TestAboveTheCeilingTheRuleIsNamed(t *testing.T) {
	t.Parallel()
	const when = `visit.path.matches("[a-z]+%d$")`
	m, err := rules.Compile(manyRules(100, when, ""), shipped)
	if err != nil || m.Excess == nil || m.Warnings[0] != m.Excess || m.Fuel <= meter.MaxClaim {
		t.Fatalf("what has been accepted must get a warning: %v, %+v", err, m)
	}
	first := m.Excess.Line - 3 // The rules begin in line 4.
	if m, err := rules.Compile(manyRules(first-2, when, ""), shipped); err != nil || m.Excess != nil {
		t.Errorf("the rules before number %d: %v %v", first, err, m.Excess)
	}
	_, err = rules.Compile(manyRules(100, when, ", status: 410"), shipped)
	if found := rules.Errors(err); len(found) != 1 || found[0].Line != m.Excess.Line {
		t.Errorf("with a new field it must be refused at line %d: %v", m.Excess.Line, err)
	}
}

// Only what comes from the compiler gets the fuel that it claims.
func TestClaimsOfUploadsAreIgnored(t *testing.T) {
	t.Parallel()
	_, m := compile(t, oneRule(`visit.path.contains(visit.host)`))
	usual := meter.Options{}.WithDefaults().Fuel
	for compiled, want := range map[bool]int64{true: m.Fuel, false: usual} {
		admitted, err := meter.Admit(m.Wasm, meter.Options{Compiled: compiled})
		if err != nil || admitted.Fuel != want || m.Fuel <= usual {
			t.Errorf("compiled %t: %+v, %v; want %d units", compiled, admitted.Fuel, err, want)
		}
	}
}

func BenchmarkManyNames(b *testing.B) {
	safari := "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) " +
		"Version/17.5 Mobile/15E148 Safari/604.1"
	for _, count := range []int{1, 7, 200} {
		for name, agent := range map[string]string{"Safari": safari, "WeChat": userAgent} {
			b.Run(fmt.Sprintf("%d/%s", count, name), func(b *testing.B) {
				host := newMetered(b)
				when, _ := crawlerNames(count)
				_, m := compile(b, oneRule(when))
				host.install(m)
				slot := host.host.Acquire(0)
				defer slot.Release()
				slot.Visit = abi.Visit{Facts: abi.KnownFacts, UserAgent: []byte(agent)}
				for b.Loop() {
					slot.Run(slot.Chain(), 0)
				}
			})
		}
	}
}

// BenchmarkCeiling says how long the most fuel lasts that a rule set gets.
func BenchmarkCeiling(b *testing.B) {
	m, err := rules.Compile(manyRules(100, `visit.path.matches("[a-z]+%d$")`, ""), shipped)
	if err != nil {
		b.Fatal(err)
	}
	host := newMetered(b)
	host.install(m)
	v := &abi.Visit{Facts: abi.KnownFacts, Path: []byte(strings.Repeat("a", 5000))}
	var fuel int64
	for b.Loop() {
		fuel += host.run(v, nil).Fuel
	}
	b.ReportMetric(b.Elapsed().Seconds()*1000*meter.MaxClaim/float64(fuel), "ms/ceiling")
}
