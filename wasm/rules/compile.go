package rules

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"cel.dev/cel-go/common/ast"

	"suodi/wasm/abi"
	"suodi/wasm/meter"
)

// Platforms is what the compiler needs of the platform catalog.
type Platforms interface {
	// Number returns the number of the platform with this id, 1 to 255. A compiled module
	// contains only the numbers, so they must never change.
	Number(id string) (number uint8, ok bool)

	// IsCrawler reports whether the id stands for a robot: "bot" and every crawler's own
	// id.
	IsCrawler(id string) bool

	// IDs returns the ids of all platforms.
	IDs() []string
}

// Module is a compiled rule set.
type Module struct {
	Wasm     []byte
	Manifest abi.Manifest // also the module's custom section
	// Warnings are about conditions that never hold, or always, and other likely slips. The module can be used
	// all the same.
	Warnings []*Error
	// Reads has the facts that each rule's condition reads: all of them if it depends on more than facts,
	// or on platforms that were added to the catalog.
	Reads []abi.Facts
	// Fuel is the most that a visit can cost. Hosts give the module that much, up to meter.MaxClaim. If it is more,
	// Excess is the one of the warnings that names the rule.
	Fuel   int64
	Excess *Error
}

// maxBody is the largest code of all rules, in bytes. 256 ordinary rules take an eighth
// of it; an edge takes about a second to compile all of it.
const maxBody = 160 << 10

// maxModule is the largest module, with a page to spare for the memory that it has besides its data.
const maxModule = 4<<20 - pageSize

// maxManifest is the largest manifest that any host admits, in bytes. That of a site's rules is as large without its
// patterns as maxSiteManifest, which the cluster stores in one piece.
const (
	maxManifest     = 64 << 10
	maxSiteManifest = 256 << 10
)

// Compile type-checks the conditions of rs and compiles it to a filter. Platform
// ids become the numbers that platforms gives them. The ids in the tests of rs
// are checked too. Errors are of type *Error, several joined, one or more for
// each rule that has any.
func Compile(rs *RuleSet, platforms Platforms) (*Module, error) {
	g := newGenerator(platforms)
	if err := g.rules(rs); err != nil {
		return nil, err
	}
	return g.finish(rs)
}

// Mistakes returns all errors of a rule set that Parse refuses: with those of its fields, also those that Compile
// would find in the rules that can be read.
func Mistakes(text []byte, platforms Platforms) error {
	rs, err := parse(text)
	if rs == nil {
		return err
	}
	mistakes := Errors(errors.Join(err, newGenerator(platforms).rules(rs)))
	slices.SortStableFunc(mistakes, func(a, b *Error) int { return a.Line - b.Line })
	return limited(mistakes)
}

// checked is a rule's condition after its types have been checked.
type checked struct {
	*condition
	tree ast.Expr // nil if it has errors, or is missing
	err  error
}

// checkConditions checks the conditions of all rules, until there are more errors than are reported.
func checkConditions(rs *RuleSet) ([]*checked, error) {
	env, err := newEnvironment(rs.Params)
	if err != nil {
		return nil, fmt.Errorf("compile: %w", err)
	}
	var all []*checked
	wrong := 0
	for i := 0; i < len(rs.Rules) && wrong < maxErrors; i++ {
		rule := &rs.Rules[i]
		c := &checked{
			condition: &condition{source: rs.source, node: rule.when, text: []rune(rule.When), params: rs.Params},
		}
		all = append(all, c)
		if rule.isFaulty && rule.When == "" {
			continue
		}
		tree, err := c.check(env)
		if err != nil {
			c.err = err
			wrong++
			continue
		}
		c.tree = tree.Expr()
	}
	return all, nil
}

// rules generates all rules of a set.
func (g *generator) rules(rs *RuleSet) error {
	conditions, err := checkConditions(rs)
	if err != nil {
		return err
	}
	g.paths, g.mergesSlashes = rs.Paths, rs.MergesSlashes
	g.planIndex(rs, conditions)
	var trees []ast.Expr
	for i, c := range conditions {
		if c.tree == nil || g.index.has(i+1) {
			continue
		}
		if len(trees) == MaxRules {
			return c.errorAt(0, "at most %d rules can do more than test visit.path, visit.query and visit.host with matches, startsWith or ==, joined by &&; move some into another rule set", MaxRules)
		}
		trees = append(trees, c.tree)
	}
	g.planSearches(trees)
	var errs []*Error
	for i := 0; i < len(conditions) && len(errs) < maxErrors; i++ {
		c := conditions[i]
		if c.tree != nil {
			c.err = g.rule(rs, i, c)
		}
		errs = append(errs, Errors(c.err)...)
	}
	for i := range rs.Tests {
		_, err := rs.Tests[i].visit(rs.source, g.platforms, nil)
		errs = append(errs, Errors(err)...)
	}
	if len(errs) == 0 && len(conditions) > 0 {
		g.unreachable(rs, conditions)
	}
	return limited(errs)
}

// finish makes the module of the rules that have been generated.
func (g *generator) finish(rs *RuleSet) (*Module, error) {
	if len(g.filter.body) > maxBody {
		return nil, rs.source.errorAt(place{1, 1}, "the rules compile to %d bytes of code; the limit is %d", len(g.filter.body), maxBody)
	}
	m := &Module{Reads: g.reads, Manifest: abi.Manifest{
		Name: rs.Name, ABI: abi.Version, Class: abi.Pure, Fail: rs.Fail, Params: rs.Params, Needs: g.needs.Names(),
		Codes: g.codes, Asks: g.asks, Counts: g.counts, Patterns: g.patterns, Answers: g.answers,
	}}
	if rs.Paths == abi.AllPaths {
		m.Manifest.Paths = abi.AllPaths
	}
	for i := range rs.Rules {
		m.Manifest.Rules = append(m.Manifest.Rules, rs.titleOf(i))
	}
	var err error
	if g.module.custom, err = encodeManifest(rs, m.Manifest); err != nil {
		return nil, err
	}
	if g.index != nil {
		if err := g.finishIndex(rs); err != nil {
			return nil, err
		}
	}
	g.decide(abi.NewVerdict(abi.Pass, 0), 0)
	worst, err := g.worstCase()
	if err != nil {
		return nil, err
	}
	m.Fuel = worst.upTo(len(rs.Rules))
	if m.Fuel > meter.MaxClaim {
		m.Excess = worst.excess(rs)
		// What version 0.3 accepted must go on working.
		if g.isRecent || len(m.Manifest.Novelties()) > 0 {
			return nil, m.Excess
		}
		g.warnings = slices.Insert(g.warnings, 0, error(m.Excess))
	}
	if m.Fuel > (meter.Options{}).WithDefaults().Fuel {
		g.module.claim = min(m.Fuel, meter.MaxClaim)
	}
	m.Wasm = g.module.encode()
	if len(m.Wasm) > maxModule {
		return nil, rs.source.errorAt(place{1, 1}, "the rules compile to %d bytes of code; the limit is %d", len(m.Wasm), maxModule)
	}
	m.Warnings = Errors(limited(Errors(errors.Join(g.warnings...))))
	return m, nil
}

// encodeManifest returns a manifest as modules have it, unless it is too large.
func encodeManifest(rs *RuleSet, manifest abi.Manifest) ([]byte, error) {
	within := func(manifest abi.Manifest, limit int) ([]byte, error) {
		encoded, err := json.Marshal(manifest)
		if err != nil {
			return nil, fmt.Errorf("compile: %w", err)
		}
		if len(encoded) > limit {
			return nil, rs.source.errorAt(place{1, 1}, "names, reasons and params are %d bytes long in total; the limit is %d", len(encoded), limit)
		}
		return encoded, nil
	}
	if rs.Paths != abi.AllPaths {
		return within(manifest, maxManifest)
	}
	if _, err := within(manifest.Summary(), maxSiteManifest); err != nil {
		return nil, err
	}
	return within(manifest, meter.MaxCompiledManifest)
}

// limited joins at most maxErrors different errors.
func limited(errs []*Error) error {
	var kept []error
	seen := map[Error]bool{}
	for _, e := range errs {
		if len(kept) < maxErrors && !seen[*e] {
			seen[*e] = true
			kept = append(kept, e)
		}
	}
	return errors.Join(kept...)
}

// crawlerBan returns why the first of some rules may not test for bots, or "" if it may: only a rule that
// denies may, and one that exempts them from nothing but refusals. An allow rule would exempt them from later rules
// that guide or route people, in this filter or another one of the chain.
func crawlerBan(rules []Rule) string {
	refusesOrCounts := func(rule Rule) bool { return rule.Then == abi.Deny || rule.Then == abi.Count }
	changesNothing := func(rule Rule) bool { return rule.Then == abi.Pass && rule.answer.isEmpty() }
	leadsElsewhere := func(rule Rule) bool { return !refusesOrCounts(rule) && !changesNothing(rule) }
	switch first := rules[0]; {
	case refusesOrCounts(first), first.Then == abi.Pass && !slices.ContainsFunc(rules, leadsElsewhere):
		return ""
	case first.Then == abi.Pass:
		return "a rule with the action pass can test for bots or crawlers only if it has no status, headers or add, and all later rules deny or log: they must get the same response as people"
	case first.Then == abi.Allow:
		return "a rule with the action allow cannot test for bots or crawlers: they must get the same response as people (then: pass exempts them from later rules that deny)"
	}
	return fmt.Sprintf("a rule with the action %s cannot test for bots or crawlers: they must get the same response as people", rules[0].Then)
}
