package rules

import (
	"encoding/binary"
	"errors"
	"fmt"
	"regexp/syntax"

	"cel.dev/cel-go/common/types"

	"suodi/wasm/abi"
	"suodi/wasm/rules/steps"
)

// Limits of one pattern.
const (
	maxProgram = 20_000     // instructions of the pattern's program
	maxWork    = 20_000_000 // for all patterns of a rule set; about 10 ns each
	maxStates  = 2_000      // states before equivalent ones are merged
	maxPattern = 32 << 10   // bytes of the table; below 2^17, so that a row's index fits 16 bits
)

// maxMeasured is the size from which a pattern is not even compiled. Measuring is not exact, so it leaves room.
const maxMeasured = 2 * maxProgram

func tooManySteps(size int) error {
	return fmt.Errorf("the pattern compiles to %d steps; the limit is %d: use fewer repetitions", size, maxProgram)
}

// The layout of a pattern's table: a column for each byte's value, u8; the
// number of columns and the row where matching begins, u16; then the rows, a
// u16 a column. A row is identified by the index of its first entry. The last column
// is for the end of the text.
const (
	patternColumns = 256
	patternStart   = 258
	patternRows    = 260

	rowMatch = 0xffff // the text matches, whatever follows
	rowNever = 0xfffe // it does not
)

// pattern is a regular expression as a table that reads one byte at a time.
type pattern struct {
	table []byte
	start uint16 // rowMatch, rowNever: nothing needs reading

	// Every matching text contains prefix; if whole is set, every text that contains it
	// matches.
	prefix string
	whole  bool
}

// compilePattern compiles a regular expression in RE2 syntax to a table with the same
// results as regexp.MatchString for any bytes: it matches anywhere in the text, and each
// byte that is not UTF-8 is one U+FFFD.
func compilePattern(expression string, work *int) (*pattern, error) {
	if *work < 0 {
		return nil, errWork
	}
	tree, err := syntax.Parse(expression, syntax.Perl)
	if err != nil {
		var e *syntax.Error
		if errors.As(err, &e) {
			return nil, fmt.Errorf("not a regular expression: %s: %s", e.Code, quote(e.Expr))
		}
		return nil, fmt.Errorf("not a regular expression: %w", err)
	}
	if size := steps.Of(tree); size > maxMeasured {
		return nil, tooManySteps(size)
	}
	program, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return nil, fmt.Errorf("not a regular expression: %w", err)
	}
	if len(program.Inst) > maxProgram {
		*work -= len(program.Inst)
		return nil, tooManySteps(len(program.Inst))
	}
	for i := range program.Inst { // the cost of its alphabet
		*work -= 1 + len(program.Inst[i].Rune)
	}
	if *work < 0 {
		return nil, errWork
	}
	a := newAutomaton(program, work)
	if err := a.explore(); err != nil {
		return nil, err
	}
	rows, start, err := a.minimise()
	if err != nil {
		return nil, err
	}
	columns := a.columns
	if size := patternRows + 2*columns*len(rows); size > maxPattern {
		return nil, fmt.Errorf("the pattern needs %d states, a table of %d bytes; the limit is %d: simplify it, or for many names write [\"a\", \"b\"].exists(name, visit.user_agent.contains(name))", len(rows), size, maxPattern)
	}
	p := &pattern{table: make([]byte, patternRows), start: start}
	p.prefix, p.whole = program.Prefix()
	copy(p.table, a.column[:])
	binary.LittleEndian.PutUint16(p.table[patternColumns:], uint16(columns))
	binary.LittleEndian.PutUint16(p.table[patternStart:], start)
	for _, row := range rows {
		for _, to := range row {
			p.table = binary.LittleEndian.AppendUint16(p.table, to)
		}
	}
	return p, nil
}

// matches reports whether a text matches, like the compiled module.
func (p *pattern) matches(s string) bool {
	row, columns := p.start, binary.LittleEndian.Uint16(p.table[patternColumns:])
	next := func(column int) {
		row = binary.LittleEndian.Uint16(p.table[patternRows+2*(int(row)+column):])
	}
	for i := 0; i < len(s) && row < rowNever; i++ {
		next(int(p.table[s[i]]))
	}
	if row < rowNever {
		next(int(columns) - 1)
	}
	return row == rowMatch
}

// after returns the row that follows another for a byte.
func (p *pattern) after(row uint16, b byte) uint16 {
	return binary.LittleEndian.Uint16(p.table[patternRows+2*(int(row)+int(p.table[b])):])
}

// beginning returns what every text begins with of which the pattern reads more than that.
func (p *pattern) beginning() string {
	const longest = 256 // A pattern such as ^a*$ has no end of it.
	var beginning []byte
	for row := p.start; len(beginning) < longest; {
		var readOn []byte
		for b := range 256 {
			if p.after(row, byte(b)) < rowNever {
				readOn = append(readOn, byte(b))
			}
		}
		if len(readOn) != 1 {
			break
		}
		beginning = append(beginning, readOn[0])
		row = p.after(row, readOn[0])
	}
	return string(beginning)
}

// longestRead returns how many bytes the pattern reads at most, unless it can read any number.
func (p *pattern) longestRead() (bytes int64, isBounded bool) {
	const visiting = -1
	columns := int(binary.LittleEndian.Uint16(p.table[patternColumns:]))
	known := map[uint16]int64{rowMatch: 0, rowNever: 0}
	var from func(row uint16) int64
	from = func(row uint16) int64 {
		if longest, isKnown := known[row]; isKnown {
			return longest
		}
		known[row] = visiting
		longest := int64(0)
		for column := range columns - 1 {
			rest := from(binary.LittleEndian.Uint16(p.table[patternRows+2*(int(row)+column):]))
			if rest == visiting {
				return visiting
			}
			longest = max(longest, rest+1)
		}
		known[row] = longest
		return longest
	}
	bytes = from(p.start)
	return bytes, bytes != visiting
}

// matches generates text.matches("…").
func (g *generator) matches(a, b value) (code, error) {
	expression, ok := b.literalText()
	if !ok {
		return nil, g.errorf(b.expr, "not supported: a pattern that is not a literal; patterns are compiled together with the rules")
	}
	p, err := compilePattern(expression, &g.work)
	if err != nil {
		return nil, g.errorf(b.expr, "%v", err)
	}
	if g.crawlerBan != "" && a.agent {
		g.work -= 10_000 // it is tested on all known user agents
	}
	if err := g.checkAgentTest(a, b, func(text, _ string) bool { return p.matches(text) }); err != nil {
		return nil, err
	}
	if of, err := g.asking(a.expr); err == nil && !a.agent && !a.folded {
		if ask, err := abi.ParseAsk(of); of == abi.OfQuery || err == nil && ask.MayLeave() {
			g.noteMatched(abi.Pattern{Of: of, Matches: expression, Decoded: isCallOf(a.expr, "decoded")})
		}
	}
	c, err := g.text(a)
	if err != nil {
		return nil, err
	}
	switch p.start {
	case rowMatch, rowNever:
		c.op(opDrop)
		c.i32(int32(p.start & 1))
		return c, nil
	}
	if p.whole && !a.folded {
		return g.contains(a, value{kind: text, expr: b.expr, literal: types.String(p.prefix)})
	}
	at, err := g.table(p.table)
	if err != nil {
		return nil, g.errorf(b.expr, "%v", err)
	}
	reading := helperCall{helper: helperMatches.foldedIf(a.folded), text: a.length()}
	if steps, isBounded := p.longestRead(); isBounded {
		reading.text = extent{most: min(steps, reading.text.most)}
	} else if a.fact != nil {
		reading.beginning = p.beginning()
	}
	if len(p.prefix) < minPrefix || a.folded {
		c.i32(int32(at))
		g.callHelper(&c, reading)
		return c, nil
	}
	prepare, get := g.hold(value{code: c}, i32)
	prefix, err := g.literal(p.prefix)
	if err != nil {
		return nil, g.errorf(b.expr, "%v", err)
	}
	prepare.add(get)
	prepare.i32(int32(prefix))
	g.callHelper(&prepare, helperCall{helper: helperScan, text: a.length(), other: int64(len(p.prefix))})
	prepare.open(opIf, i32)
	prepare.add(get)
	prepare.i32(int32(at))
	g.callHelper(&prepare, reading)
	prepare.op(opElse)
	prepare.i32(0)
	prepare.op(opEnd)
	return prepare, nil
}

// minPrefix is the shortest prefix of a pattern, in bytes, that is searched for first,
// eight bytes at a time.
const minPrefix = 2

// matching is the helper that reads a text through a table.
func matching(f *function, fold bool) {
	const table = paramB
	p, end, row := f.local(i32), f.local(i32), f.local(i32)
	lower := uint32(0)
	if fold {
		lower = f.local(i32)
	}
	c := &f.body
	if fold {
		c.get(paramA)
		c.i32(31)
		c.op(opI32ShrU)
		c.index(opLocalSet, lower)
	}
	c.offset(paramA)
	c.index(opLocalTee, p)
	c.length(paramA, fold)
	c.op(opI32Add)
	c.index(opLocalSet, end)
	c.get(table)
	c.load(opI32Load16, patternStart)
	c.index(opLocalSet, row)
	// next replaces row by its entry for the column on the stack.
	next := func() {
		c.get(row)
		c.op(opI32Add)
		c.i32(1)
		c.op(opI32Shl)
		c.get(table)
		c.op(opI32Add)
		c.load(opI32Load16, patternRows)
		c.index(opLocalTee, row)
	}
	c.open(opBlock, none)
	c.open(opLoop, none)
	c.get(p, end)
	c.op(opI32GeU)
	c.index(opBrIf, 1)
	c.at(opI32Load8, p, 0)
	if fold {
		c.lowerIf(lower, f.local(i32))
	}
	c.get(table)
	c.op(opI32Add)
	c.load(opI32Load8, 0)
	c.advance(p, 1)
	next()
	c.i32(rowNever)
	c.op(opI32LtU)
	c.index(opBrIf, 0)
	c.get(row)
	c.i32(1)
	c.op(opI32And, opReturn, opEnd, opEnd)
	c.get(table)
	c.load(opI32Load16, patternColumns)
	c.i32(1)
	c.op(opI32Sub)
	next()
	c.i32(1)
	c.op(opI32And)
}
