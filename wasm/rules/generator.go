package rules

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"suodi/wasm/abi"
)

// generator makes a module of rules, one after the other.
type generator struct {
	platforms Platforms
	module    module
	filter    *function         // the exported one, with all rules
	zero      uint32            // its local that holds 0, the base of every load from a fixed address
	erred     uint32            // its local with the verdict's error bit, set once a condition failed
	fallible  bool              // whether the erred local is in use
	needs     abi.Facts         // the facts that the rules so far use
	counts    []abi.Counted     // for the manifest
	patterns  []abi.Pattern     // likewise
	matched   []abi.Pattern     // of the current rule's condition
	reads     []abi.Facts       // Module.Reads
	depends   bool              // the current condition depends on more than facts
	asks      []string          // what they ask beyond these, for the manifest
	literals  map[string]uint32 // references to the literals in the data segment
	tables    map[string]uint32 // addresses of the tables
	helpers   map[helper]uint32 // functions emitted so far
	work      int               // remaining work for patterns
	warnings  []error

	codes   map[string]abi.Reason // for the manifest
	answers []abi.Answer          // likewise

	mergesSlashes bool // as in RuleSet

	searches searches
	index    *index            // nil: all rules are code
	paths    string            // as the rule set says
	computed map[string]uint32 // the locals of values that are computed once, by their names
	calls    []helperCall      // in the order of the rules
	// tableRoom and searchRoom are the bytes left for tables: those of searches have their own.
	tableRoom, searchRoom int
	// isRecent says that the rules have something that version 0.3 did not accept, beyond what their manifest shows.
	isRecent bool

	// Of the current rule.
	*condition
	ruleNumber int    // from 1
	prelude    code   // computes what it is the first to need of the values that are computed once
	crawlerBan string // why it may not test for bots; "" if it may
	scope      *scope // of the current predicate
	temps      map[valueType]*temporaries
}

// temporaries are the filter's locals of one type that any rule may use.
type temporaries struct {
	locals []uint32
	used   int // by the current rule
}

func newGenerator(platforms Platforms) *generator {
	g := &generator{
		platforms: platforms,
		literals:  map[string]uint32{},
		tables:    map[string]uint32{},
		helpers:   map[helper]uint32{},
		work:      maxWork,
		computed:  map[string]uint32{},
		tableRoom: maxTables, searchRoom: maxSearches,
		temps: map[valueType]*temporaries{i32: {}, i64: {}},
	}
	constant := func(export string, n int32) *function {
		f := &function{signature: signature{result: i32}, export: export}
		f.body.i32(n)
		return f
	}
	g.filter = &function{signature: signature{params: []valueType{i32}, result: i64}, export: abi.ExportFilter}
	g.zero = g.filter.local(i32)
	// suodi_rule calls the filter with a length that no visit has.
	explain := &function{signature: signature{params: []valueType{i32}, result: i32}, export: abi.ExportRule}
	explain.body.i32(-1)
	explain.body.index(opCall, 2)
	explain.body.op(opI32Wrap)
	g.module.functions = []*function{
		constant(abi.ExportVersion, abi.Version),
		constant(abi.ExportVisit, visitAddress),
		g.filter,
		explain,
	}
	return g
}

// rule appends a rule to the filter: its condition and, if that holds, its verdict.
func (g *generator) rule(rs *RuleSet, index int, c *checked) error {
	rule := &rs.Rules[index]
	g.condition, g.ruleNumber, g.prelude = c.condition, index+1, nil
	g.crawlerBan = ""
	if !rule.isFaulty {
		g.crawlerBan = crawlerBan(rs.Rules[index:])
	}
	g.isRecent = g.isRecent || rule.Then == abi.Pass || len(rule.When) > releasedMaxWhen
	for _, t := range g.temps {
		t.used = 0
	}
	g.lint(rs, rule, c)
	g.matched = nil
	if g.index.has(g.ruleNumber) {
		return g.indexRule(rule)
	}
	before := g.needs
	g.needs, g.depends = 0, false
	when, err := g.truth(c.tree)
	if g.depends {
		g.reads = append(g.reads, abi.AllFacts)
	} else {
		g.reads = append(g.reads, g.needs)
	}
	g.needs |= before
	// Without all patterns of the condition, the groups in a URL cannot be checked.
	if rule.isFaulty || err != nil && strings.Contains(rule.When, "matches") {
		return err
	}
	verdict, inVerdict := g.verdict(rule)
	if err := errors.Join(err, inVerdict); err != nil {
		return err
	}
	body := &g.filter.body
	body.add(g.prelude, when.code)
	if when.fallible {
		g.noteFailure(body)
	}
	body.open(opIf, none)
	if rule.Limit.Limit > 0 || rule.Then == abi.Count {
		if len(g.counts) == abi.MaxCounts {
			return g.errorAt(0, "at most %d rules can log or have a limit", abi.MaxCounts)
		}
		g.count(rule, g.ruleNumber, verdict)
	} else {
		g.decide(verdict, g.ruleNumber)
		body.op(opReturn)
	}
	body.op(opEnd)
	return nil
}

// lint warns of what a rule most likely does not mean.
func (g *generator) lint(rs *RuleSet, rule *Rule, c *checked) {
	lint := newLinter(c.condition)
	lint.look(c.tree)
	then := rule.Then
	if rule.Limit.Limit > 0 {
		then = abi.Count // it turns away only some
	}
	lint.whole(c.tree, then)
	isSound := len(lint.found) == 0 // What else it means is only of interest once it can be true.
	lint.slipsOf(rule)
	if isSound && rule.Then == abi.Deny && rule.answer.status != statusGone {
		lint.endless(c.tree)
	}
	g.warnings = append(g.warnings, lint.found...)
	if warning := pathWarning(c); warning != nil && isSound && rs.Paths == "" {
		g.warnings = append(g.warnings, warning)
	}
}

// verdict returns what a rule decides.
func (g *generator) verdict(rule *Rule) (abi.Verdict, error) {
	verdict := abi.NewVerdict(rule.Then, g.reasonCode(rule))
	switch rule.Then {
	case abi.Count:
		return verdict, nil
	case abi.Route:
		var err error
		if verdict, err = g.route(rule); err != nil {
			return 0, err
		}
	}
	return g.answered(verdict, rule)
}

// reasonCode adds a rule's reason and page to the manifest, and returns their number; 0 if it has neither.
func (g *generator) reasonCode(rule *Rule) uint32 {
	reason := abi.Reason{Text: rule.Reason, Page: rule.Page}
	if rule.Limit.Limit > 0 && rule.Then == abi.Deny && reason.Page == abi.PageStandard && rule.answer.status == 0 {
		reason.Page = abi.PageTooMany
	}
	if reason == (abi.Reason{}) {
		return 0
	}
	if g.codes == nil {
		g.codes = map[string]abi.Reason{}
	}
	number := len(g.codes) + 1
	g.codes[strconv.Itoa(number)] = reason
	return uint32(number)
}

// once returns the code for a value that takes reading a text and cannot fail. It is computed before the first rule
// that needs it, so that a hundred rules cost no more than one.
func (g *generator) once(name string, t valueType, compute func() code) (get code) {
	local, isComputed := g.computed[name]
	if !isComputed {
		local = g.filter.local(t)
		g.computed[name] = local
		g.prelude.add(compute())
		g.prelude.set(local)
	}
	get.get(local)
	return get
}

// count appends what a rule does that has visits counted: it asks the host to, then goes on to the next rule,
// unless the visit is over the limit.
func (g *generator) count(rule *Rule, number int, verdict abi.Verdict) {
	at := len(g.counts)
	limit := rule.Limit
	limit.Rule = number
	g.counts = append(g.counts, limit)
	answer := g.read(opI64Load, abi.OffCounts)
	answer.i64(int64(2 * at))
	answer.op(opI64ShrU)
	answer.i64(3)
	answer.op(opI64And)
	body := &g.filter.body
	body.add(answer)
	body.op(opI64Eqz)
	body.open(opIf, none)
	g.decide(abi.NewVerdict(abi.Count, uint32(at)), number)
	body.op(opReturn, opEnd)
	if rule.Then != abi.Count {
		body.add(answer)
		body.i64(2)
		body.op(opI64Eq)
		body.open(opIf, none)
		g.decide(verdict, number)
		body.op(opReturn, opEnd)
	}
}

// noteFailure turns a fallible bool on the stack into 0 or 1, and records a failure.
func (g *generator) noteFailure(body *code) {
	if !g.fallible {
		g.fallible, g.erred = true, g.filter.local(i32)
	}
	local := g.temp(i32)
	body.index(opLocalTee, local)
	body.i32(failure)
	body.op(opI32And)
	body.i32(int32(abi.Verdict(0).WithErred()) / failure)
	body.op(opI32Mul)
	body.get(g.erred)
	body.op(opI32Or)
	body.index(opLocalSet, g.erred)
	body.get(local)
	body.i32(1)
	body.op(opI32And)
}

// decide appends code that leaves the verdict on the stack, or the rule's number when
// suodi_rule called.
func (g *generator) decide(verdict abi.Verdict, number int) {
	var constantVerdict, constantNumber code
	constantVerdict.i64(int64(verdict))
	constantNumber.i64(int64(number))
	g.decideBy(constantVerdict, constantNumber)
}

// decideBy is decide for a verdict and a number that code leaves on the stack.
func (g *generator) decideBy(verdict, number code) {
	body := &g.filter.body
	body.add(verdict)
	if g.fallible {
		body.get(g.erred)
		body.op(opI64Extend, opI64Or)
	}
	body.add(number)
	body.get(0) // the visit's length
	body.i32(0)
	body.op(opI32GeS, opSelect)
}

// temp returns a local of type t that this rule does not use yet.
func (g *generator) temp(t valueType) uint32 {
	pool := g.temps[t]
	if pool.used == len(pool.locals) {
		pool.locals = append(pool.locals, g.filter.local(t))
	}
	pool.used++
	return pool.locals[pool.used-1]
}

// read returns the code that loads from offset of the visit.
func (g *generator) read(load opcode, offset uint32) code {
	var c code
	c.index(opLocalGet, g.zero)
	c.load(load, visitAddress+offset)
	return c
}

// literal returns the reference to a literal in the data segment.
func (g *generator) literal(s string) (uint32, error) {
	if s == "" {
		return 0, nil
	}
	if ref, ok := g.literals[s]; ok {
		return ref, nil
	}
	if len(g.module.data)+len(s) > maxData {
		return 0, fmt.Errorf("the rules contain more than %d bytes of strings", maxData)
	}
	ref := uint32(dataAddress-visitAddress+len(g.module.data)) | uint32(len(s))<<16
	g.module.data = append(g.module.data, s...)
	g.literals[s] = ref
	return ref, nil
}

// table returns the address of a table, which it adds if it is new.
func (g *generator) table(content []byte) (uint32, error) {
	at, fits := g.addTable(content, &g.tableRoom)
	if !fits {
		return 0, fmt.Errorf("the rules need more than %d bytes of tables for time zones and matches()", maxTables)
	}
	return at, nil
}

// addTable takes the bytes of a table that is new from some room.
func (g *generator) addTable(content []byte, room *int) (address uint32, fits bool) {
	if at, ok := g.tables[string(content)]; ok {
		return at, true
	}
	if len(content) > *room {
		return 0, false
	}
	*room -= len(content)
	at := g.appendTable(content)
	g.tables[string(content)] = at
	return at, true
}

// appendTable adds a table that is shared with no other, and returns its address.
func (g *generator) appendTable(content []byte) (address uint32) {
	address = tableAddress + uint32(len(g.module.tables))
	g.module.tables = append(g.module.tables, content...)
	return address
}
