package rules

import (
	"fmt"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"

	"suodi/wasm/visit/parts"
)

// When the rules search one text for many parts, it is read once, by an automaton that finds them all and returns a
// mark for each question. A question is a test such as a.contains("x"), together with the tests of the same text that
// || joins to it, or && to its negation.

// minSearched is from how many parts on a text gets an automaton. Scanning for each of fewer is faster.
const minSearched = 8

// maxQuestions is how many marks an automaton has.
const maxQuestions = 64

// test is a place in a condition where a text is searched for a literal.
type test struct {
	call          ast.Expr
	text, literal ast.Expr
	// spellings are the parts that make it true.
	spellings []string
}

// question is some tests of one text, of which only the first gets code.
type question struct {
	tests  []test
	search *search
	mark   uint64
}

// search is one automaton.
type search struct {
	number    int
	questions int
	parts     []parts.Part
	bytes     int
	used      map[byte]bool
	table     uint32 // its address; 0: there was no room, so that its tests stand alone
}

// searches is the plan for all conditions of a rule set.
type searches struct {
	// asked has the questions by the call of their first test, and answered the calls of their other tests.
	asked    map[ast.Expr]*question
	answered map[ast.Expr]bool
}

// planSearches finds the texts that are searched for many parts, and makes their automata.
func (g *generator) planSearches(conditions []ast.Expr) {
	found := &testFinder{runs: map[string][][]test{}}
	for _, condition := range conditions {
		found.look(condition)
	}
	g.searches = searches{asked: map[ast.Expr]*question{}, answered: map[ast.Expr]bool{}}
	made := 0
	for _, name := range found.names {
		questions, all := divide(found.runs[name])
		for _, s := range all {
			made++
			s.number = made
			s.table, _ = g.searchTable(s.parts, isCallOf(questions[0].tests[0].text, "lowerAscii"))
		}
		for _, q := range questions {
			g.searches.add(q)
		}
	}
}

func (s searches) add(q *question) {
	if q.search.table == 0 {
		return
	}
	s.asked[q.tests[0].call] = q
	for _, other := range q.tests[1:] {
		s.answered[other.call] = true
	}
}

// divide makes questions of the runs of tests of one text, and searches of those. It returns none if they are few.
func divide(runs [][]test) (questions []*question, all []*search) {
	tests := 0
	for _, run := range runs {
		tests += len(run)
	}
	if tests < minSearched {
		return nil, nil
	}
	var s *search
	for _, run := range runs {
		var q *question
		for _, t := range run {
			if s == nil || !s.hasRoomFor(t) || q == nil && s.questions == maxQuestions {
				s = &search{used: map[byte]bool{}}
				all = append(all, s)
				q = nil
			}
			if q == nil {
				q = &question{search: s, mark: 1 << s.questions}
				questions = append(questions, q)
				s.questions++
			}
			q.tests = append(q.tests, t)
			s.add(t, q.mark)
		}
	}
	return questions, all
}

// hasRoomFor reports whether the table is sure to stay within its limit with one more test.
func (s *search) hasRoomFor(t test) bool {
	more := len(strings.Join(t.spellings, ""))
	columns := min(len(s.used)+more+1, 256)
	return (s.bytes+more+1)*rowSize(columns) <= maxSearch
}

func (s *search) add(t test, mark uint64) {
	for _, spelling := range t.spellings {
		s.parts = append(s.parts, parts.Part{Text: spelling, Marks: mark})
		s.bytes += len(spelling)
		for i := range len(spelling) {
			s.used[spelling[i]] = true
		}
	}
}

// testFinder collects the tests in conditions.
type testFinder struct {
	// names are those of the texts in the order of their first test. Each has runs of tests that can be one question.
	names []string
	runs  map[string][][]test
}

func (f *testFinder) look(e ast.Expr) {
	if e.Kind() != ast.CallKind {
		return
	}
	if _, _, isTest := testIn(e); isTest || isCallOf(e, operators.LogicalOr) {
		f.lookAtJoined(joined(e, operators.LogicalOr), false)
		return
	}
	if isCallOf(e, operators.LogicalAnd) {
		f.lookAtJoined(joined(e, operators.LogicalAnd), true)
		return
	}
	for _, operand := range operands(e.AsCall()) {
		f.look(operand)
	}
}

// lookAtJoined makes a run of the tests of each text among some conditions, or of those that are negated.
func (f *testFinder) lookAtJoined(conditions []ast.Expr, negated bool) {
	runOf := map[string]int{}
	for _, condition := range conditions {
		inner := condition
		if negated && isCallOf(condition, operators.LogicalNot) {
			inner = condition.AsCall().Args()[0]
		}
		name, t, isTest := testIn(inner)
		if !isTest || negated && inner == condition {
			f.look(condition)
			continue
		}
		if f.runs[name] == nil {
			f.names = append(f.names, name)
		}
		if _, begun := runOf[name]; !begun {
			runOf[name] = len(f.runs[name])
			f.runs[name] = append(f.runs[name], nil)
		}
		f.runs[name][runOf[name]] = append(f.runs[name][runOf[name]], t)
	}
}

// joined returns the conditions that an operator joins, however they are bracketed.
func joined(e ast.Expr, operator string) (all []ast.Expr) {
	if !isCallOf(e, operator) {
		return []ast.Expr{e}
	}
	for _, operand := range e.AsCall().Args() {
		all = append(all, joined(operand, operator)...)
	}
	return all
}

// testIn returns the test that an expression is, with the name of its text.
func testIn(e ast.Expr) (name string, t test, isTest bool) {
	t.call = e
	switch {
	case isCallOf(e, "contains"):
		t.text, t.literal = e.AsCall().Target(), e.AsCall().Args()[0]
	case isCallOf(e, operators.In) && textName(e.AsCall().Args()[1]) == "link.tags":
		t.text, t.literal = e.AsCall().Args()[1], e.AsCall().Args()[0]
	default:
		return "", t, false
	}
	literal, _ := literalOf(t.literal).(types.String)
	part := string(literal)
	name = textName(t.text)
	switch {
	case name == "" || part == "":
		return "", t, false
	case name == "link.tags":
		t.spellings = []string{"\n" + part + "\n"}
		return name, t, !strings.Contains(part, "\n")
	}
	t.spellings = []string{part}
	if sent := percentEncoded(part); sent != part && isSentEncoded(t.text) {
		if isCallOf(t.text, "lowerAscii") {
			sent = lowerASCII(sent)
		}
		t.spellings = append(t.spellings, sent)
	}
	return name, t, true
}

// textName returns a name for a text that is the same wherever the rules read it and cannot fail; else "".
func textName(e ast.Expr) string {
	if e.Kind() == ast.IdentKind {
		if f := factNamed(e.AsIdent()); f != nil && f.kind != text && f.kind != tags {
			return ""
		}
		return e.AsIdent()
	}
	if e.Kind() != ast.CallKind || !e.AsCall().IsMemberFunction() {
		return ""
	}
	call := e.AsCall()
	target := textName(call.Target())
	switch function := call.FunctionName(); {
	case target == "":
	case function == "lowerAscii" || function == "decoded":
		return target + "." + function + "()"
	case function == "value" || function == "header" || function == "cookie":
		if name, isLiteral := literalOf(call.Args()[0]).(types.String); isLiteral {
			return fmt.Sprintf("%s.%s(%q)", target, function, string(name))
		}
	}
	return ""
}

// isSentEncoded reports whether a text that has a name is one that browsers send percent-encoded.
func isSentEncoded(e ast.Expr) bool {
	if isCallOf(e, "lowerAscii") || isCallOf(e, "value") {
		return isSentEncoded(e.AsCall().Target())
	}
	if e.Kind() != ast.IdentKind {
		return false
	}
	f := factNamed(e.AsIdent())
	return f != nil && f.encoded
}

// isAnswered reports whether a condition consists of tests that the first of their question stands for.
func (s searches) isAnswered(e ast.Expr) bool {
	if !isCallOf(e, operators.LogicalOr) && !isCallOf(e, operators.LogicalAnd) && !isCallOf(e, operators.LogicalNot) {
		return s.answered[e]
	}
	for _, operand := range e.AsCall().Args() {
		if !s.isAnswered(operand) {
			return false
		}
	}
	return true
}

// ask generates the first test of a question, which is true if any of its tests is.
func (g *generator) ask(q *question) (code, error) {
	searched, err := g.value(q.tests[0].text)
	if err != nil {
		return nil, err
	}
	for _, t := range q.tests {
		literal, err := g.value(t.literal)
		if err != nil {
			return nil, err
		}
		if err := g.checkAgentTest(searched, literal, strings.Contains); err != nil {
			return nil, err
		}
	}
	c := g.once(fmt.Sprint("search ", q.search.number), i64, func() (c code) {
		c.add(searched.code)
		c.i32(int32(q.search.table))
		g.callHelper(&c, helperCall{helper: helperSearch, text: searched.extent})
		return c
	})
	c.i64(int64(q.mark))
	c.op(opI64And)
	c.i64(0)
	c.op(opI64Ne)
	return c, nil
}
