package rules

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"

	"suodi/wasm/abi"
)

// A site has thousands of rules that only test the address. They become data instead of code: a record for each, and
// a tree of the literal beginnings of their paths. A visit walks down the tree along its path, and tries only the
// rules that it passes. The first of them that holds decides, unless a rule in the code comes before it.
//
// Numbers are little-endian. A record has the verdict, u64, the rule's number, u16, and how many tests follow, u16.
// A test has the address of the table for what follows its beginning, u32, or 0 if anything may; the beginning's
// address, u32, and length, u16; addressPart.offset, u8; and flags, u8. A node of the tree has how many records, u16,
// and children, u16, it has; the records' addresses in their order, u32; and for each child its address times 256 plus
// its byte, u32. The tree is of beginnings in lower case.
const (
	recordNumber = 8
	recordCount  = 10
	recordTests  = 12

	testTable     = 0
	testBeginning = 4
	testLength    = 8
	testPart      = 10
	testFlags     = 11
	testSize      = 12

	flagNegated     = 1
	flagIgnoresCase = 2

	nodeRecords  = 0
	nodeChildren = 2
	nodeEntries  = 4
	entrySize    = 4
)

const (
	// indexFrom is how many rules a set has at least if it gets an index.
	indexFrom = 16
	// indexFromSize is how many bytes of conditions give fewer rules one: their tables may not fit elsewhere.
	indexFromSize = 1536
	// maxIndex is the size of records, beginnings, tables and URLs together, and maxTree that of the trees. With the
	// other tables they stay within a module's memory.
	maxIndex = 2 << 20
	maxTree  = 512 << 10
	// maxIndexWork is maxWork for a rule set with an index.
	maxIndexWork = 15 * maxWork
)

// index is the index under construction.
type index struct {
	// tests has those of the rules that are in it, by their numbers.
	tests map[int][]addressTest
	rests map[string]restTable
	room  int
	// trees has one tree for rules that go by the path as it was sent or by none, and one for the decoded path.
	trees [2]fork
	// roots is the address of the trees' addresses, and then of the record that stands for no rule.
	roots uint32
}

// restTable is the compiled rest of a pattern.
type restTable struct {
	address uint32
	start   uint16
	// reads is how many bytes it reads at most.
	reads int64
}

// indexedRule is a rule in the index.
type indexedRule struct {
	number    int
	record    uint32
	beginning string
	work      []testWork
}

// testWork is how many bytes a test compares with its beginning, and how many its table reads; -1 without a table.
type testWork struct{ compares, reads int64 }

// fork is a node of a tree.
type fork struct {
	rules    []*indexedRule
	children map[byte]*fork
}

// planIndex decides which rules go into an index, if any.
func (g *generator) planIndex(rs *RuleSet, conditions []*checked) {
	size := 0
	for i := range rs.Rules {
		size += len(rs.Rules[i].When)
	}
	if rs.Paths != abi.AllPaths || len(rs.Rules) < indexFrom && size < indexFromSize {
		return
	}
	x := &index{tests: map[int][]addressTest{}, rests: map[string]restTable{}, room: maxIndex}
	for i, c := range conditions {
		rule := &rs.Rules[i]
		if c.tree == nil || rule.Then == abi.Count || rule.Limit.Limit > 0 {
			continue
		}
		if tests := addressTests(c.tree); tests != nil {
			x.tests[i+1] = tests
		}
	}
	if len(x.tests) == 0 {
		return
	}
	noRule := make([]byte, recordTests)
	binary.LittleEndian.PutUint16(noRule[recordNumber:], math.MaxUint16)
	x.roots = g.appendTable(append(make([]byte, len(x.trees)*entrySize), noRule...))
	g.index, g.work = x, maxIndexWork
}

// has reports whether a rule is in the index, which may be nil.
func (x *index) has(number int) bool { return x != nil && x.tests[number] != nil }

// indexRule adds the current rule to the index.
func (g *generator) indexRule(rule *Rule) error {
	entry := &indexedRule{number: g.ruleNumber}
	tree := &g.index.trees[0]
	tests := g.index.tests[g.ruleNumber]
	record := make([]byte, recordTests)
	var reads abi.Facts
	for _, test := range tests {
		cut := cutBeginning(test.expression)
		encoded, work, err := g.encodeTest(test, cut)
		if err != nil {
			return g.errorf(test.operand, "%v", err)
		}
		record = append(record, encoded...)
		entry.work = append(entry.work, work)
		reads |= test.part.need
		if test.isNegated {
			continue
		}
		g.noteMatched(abi.Pattern{Of: test.part.of, Matches: test.expression, Decoded: test.part == decodedPath})
		if test.part.of == sentPath.of && len(cut.beginning) > len(entry.beginning) {
			entry.beginning, tree = lowerASCII(cut.beginning), g.index.treeOf(test.part)
		}
	}
	g.reads = append(g.reads, reads)
	g.needs |= reads
	if rule.isFaulty {
		return nil
	}
	verdict, err := g.verdict(rule)
	if err != nil {
		return err
	}
	binary.LittleEndian.PutUint64(record, uint64(verdict))
	binary.LittleEndian.PutUint16(record[recordNumber:], uint16(g.ruleNumber))
	binary.LittleEndian.PutUint16(record[recordCount:], uint16(len(tests)))
	if entry.record, err = g.indexTable(record); err != nil {
		return g.errorAt(0, "%v", err)
	}
	tree.rules = append(tree.rules, entry)
	if g.index.has(g.ruleNumber + 1) {
		return nil
	}
	return g.decideByIndex()
}

func (x *index) treeOf(part addressPart) *fork {
	if part == decodedPath {
		return &x.trees[1]
	}
	return &x.trees[0]
}

// encodeTest returns a test as records have it.
func (g *generator) encodeTest(test addressTest, cut cutPattern) (encoded []byte, work testWork, err error) {
	rest, err := g.restTable(cut.rest)
	if err != nil {
		return nil, work, err
	}
	if rest.start == rowNever { // It is the opposite of a test that always holds.
		cut.beginning, test.isNegated = "", !test.isNegated
	}
	beginning, err := g.indexTable([]byte(cut.beginning))
	if err != nil {
		return nil, work, err
	}
	var flags byte
	if test.isNegated {
		flags |= flagNegated
	}
	if cut.ignoresCase {
		flags |= flagIgnoresCase
	}
	encoded = binary.LittleEndian.AppendUint32(encoded, rest.address)
	encoded = binary.LittleEndian.AppendUint32(encoded, beginning)
	encoded = binary.LittleEndian.AppendUint16(encoded, uint16(len(cut.beginning)))
	work = testWork{compares: int64(len(cut.beginning)), reads: min(rest.reads, test.part.longest())}
	return append(encoded, test.part.offset, flags), work, nil
}

// restTable compiles the rest of a pattern, once for all that have it.
func (g *generator) restTable(expression string) (restTable, error) {
	if rest, isKnown := g.index.rests[expression]; isKnown {
		return rest, nil
	}
	p, err := compilePattern(expression, &g.work)
	if err != nil {
		return restTable{}, err
	}
	rest := restTable{start: p.start, reads: -1}
	if p.start < rowNever {
		if rest.address, err = g.indexTable(p.table); err != nil {
			return restTable{}, err
		}
		rest.reads = maxFact
		if reads, isBounded := p.longestRead(); isBounded {
			rest.reads = reads
		}
	}
	g.index.rests[expression] = rest
	return rest, nil
}

var errIndexFull = fmt.Errorf("from this rule on, patterns and URLs take more than %d MiB; "+
	"begin patterns with ^ and a text of their own, or move rules into another rule set", maxIndex>>20)

func (g *generator) indexTable(content []byte) (address uint32, err error) {
	address, fits := g.addTable(content, &g.index.room)
	if !fits {
		return 0, errIndexFull
	}
	return address, nil
}

// decideByIndex appends the code that lets the index decide if its first rule that holds is the current or an earlier
// one.
func (g *generator) decideByIndex() error {
	decoded, err := g.decodedPathForIndex()
	if err != nil {
		return err
	}
	roots := g.index.roots
	first := g.once("index", i32, func() (c code) {
		c.i32(int32(roots + uint32(len(g.index.trees)*entrySize)))
		for i, path := range []code{g.read(opI32Load, abi.OffPath), decoded} {
			c.i32(int32(roots))
			c.load(opI32Load, uint32(i*entrySize))
			c.add(path, decoded)
			c.index(opCall, g.helper(helperPick))
		}
		return c
	})
	number, verdict := slices.Clone(first), slices.Clone(first)
	number.load(opI64Load16, recordNumber)
	verdict.load(opI64Load, 0)
	body := &g.filter.body
	body.add(g.prelude, number)
	body.i64(int64(g.ruleNumber))
	body.op(opI64LeS)
	body.then(func() {
		g.decideBy(verdict, number)
		body.op(opReturn)
	})
	return nil
}

// decodedPathForIndex returns the code for the decoded path, or for an empty text if no rule of the index reads it.
func (g *generator) decodedPathForIndex() (c code, err error) {
	for _, tests := range g.index.tests {
		if at := slices.IndexFunc(tests, func(test addressTest) bool { return test.part == decodedPath }); at >= 0 {
			return g.asked(g.index.tests[g.ruleNumber][0].operand, "path")
		}
	}
	c.i32(0)
	return c, nil
}

// finishIndex adds the trees to the tables.
func (g *generator) finishIndex(rs *RuleSet) error {
	before := len(g.module.tables)
	for i := range g.index.trees {
		tree := &g.index.trees[i]
		tree.branch(0)
		root := g.encodeNode(tree)
		binary.LittleEndian.PutUint32(g.module.tables[int(g.index.roots-tableAddress)+i*entrySize:], root)
	}
	if len(g.module.tables)-before > maxTree {
		return rs.source.errorAt(place{1, 1},
			"the paths of the rules take more than %d KiB to tell apart; move rules into another rule set", maxTree>>10)
	}
	return nil
}

// maxTreeDepth is how many bytes of a path the tree tells apart.
const maxTreeDepth = 200

// branch hands the rules of a node at some depth down to children, until one is alone: its own test reads the rest.
func (n *fork) branch(depth int) {
	if len(n.rules) < 2 || depth == maxTreeDepth {
		return
	}
	all := n.rules
	n.rules, n.children = nil, map[byte]*fork{}
	for _, rule := range all {
		if len(rule.beginning) == depth {
			n.rules = append(n.rules, rule)
			continue
		}
		next := rule.beginning[depth]
		if n.children[next] == nil {
			n.children[next] = &fork{}
		}
		n.children[next].rules = append(n.children[next].rules, rule)
	}
	for _, child := range n.children {
		child.branch(depth + 1)
	}
}

// encodeNode adds a node and those below it to the tables, and returns its address.
func (g *generator) encodeNode(n *fork) uint32 {
	encoded := binary.LittleEndian.AppendUint16(nil, uint16(len(n.rules)))
	encoded = binary.LittleEndian.AppendUint16(encoded, uint16(len(n.children)))
	for _, rule := range n.rules {
		encoded = binary.LittleEndian.AppendUint32(encoded, rule.record)
	}
	for _, next := range slices.Sorted(maps.Keys(n.children)) {
		encoded = binary.LittleEndian.AppendUint32(encoded, g.encodeNode(n.children[next])<<8|uint32(next))
	}
	return g.appendTable(encoded)
}

// worstPick returns the most that it can cost to search the index, if it had only the rules up to one.
func (p prices) worstPick(x *index, lastRule int) (fuel int64) {
	if x == nil {
		return 0
	}
	for i := range x.trees {
		fuel += p[helperPick].Once + p.worstWalk(&x.trees[i], lastRule)
	}
	return fuel
}

// worstWalk returns the cost of the dearest way down from a node. A loop's last round only tests its condition.
func (p prices) worstWalk(n *fork, lastRule int) int64 {
	pick, holds := p[helperPick].Loops, p[helperHolds]
	fuel := pick[0] + pick[1] + int64(len(n.children)+1)*pick[2]
	for _, rule := range n.rules {
		if rule.number > lastRule {
			break
		}
		fuel += pick[1] + holds.Once + holds.Loops[0]
		for _, work := range rule.work {
			fuel += holds.Loops[0] + (work.compares+1)*holds.Loops[1]
			if work.reads >= 0 {
				reading := p.worstCost(helperCall{helper: helperMatches})
				fuel += reading.fixed + reading.perByte*work.reads
			}
		}
	}
	var below int64
	for _, child := range n.children {
		below = max(below, p.worstWalk(child, lastRule))
	}
	return fuel + below
}
