package rules

import (
	"encoding/binary"

	"cel.dev/cel-go/common/ast"

	"suodi/wasm/visit/parts"
)

// A text is searched for a part by scanning it for the part's first byte, eight bytes at a time. That is the fastest
// way for the texts that people send, but takes quadratic time for one that is made to be slow. So a scan gives up
// after some false starts, and leaves the text to a search that takes linear time.

// maxFalseStarts is how often a scan compares in vain before it gives up.
const maxFalseStarts = 32

// gaveUp is the result of a scan, besides 0 and 1.
const gaveUp = 2

// contains generates a.contains(b).
func (g *generator) contains(a, b value) (code, error) {
	part, isLiteral := b.literalText()
	foldsAlways := isCallOf(a.expr, "lowerAscii")
	if !isLiteral || part == "" || a.folded != foldsAlways {
		return g.textCall(helperContains, a, b)
	}
	table, fits := g.searchTable([]parts.Part{{Text: part, Marks: 1}}, a.folded)
	if !fits {
		return g.textCall(helperContains, a, b)
	}
	return g.textCall(helperHas, a, b, table)
}

func isCallOf(e ast.Expr, function string) bool {
	return e != nil && e.Kind() == ast.CallKind && e.AsCall().FunctionName() == function
}

// The layout of a search's table: a column for each byte's value, u8; then a row for each state, which has its marks,
// u64, and for each column the next row, u16, as its offset from the first in units of rowUnit.
const (
	searchRows = 256
	marksSize  = 8
	rowUnit    = 8
	// maxSearch is the largest table, and maxSearches the size of all together.
	maxSearch   = rowUnit << 16
	maxSearches = 1 << 20
)

func rowSize(columns int) int { return (marksSize + 2*columns + rowUnit - 1) / rowUnit * rowUnit }

// searchTable returns the address of the table that finds some parts, unless there is no room for it.
func (g *generator) searchTable(wanted []parts.Part, fold bool) (address uint32, fits bool) {
	automaton, err := parts.New(wanted, fold)
	if err != nil {
		return 0, false
	}
	size := rowSize(automaton.Columns)
	if size*len(automaton.Marks) > maxSearch {
		return 0, false
	}
	table := make([]byte, searchRows+size*len(automaton.Marks))
	copy(table, automaton.Column[:])
	for state, marks := range automaton.Marks {
		row := table[searchRows+state*size:]
		binary.LittleEndian.PutUint64(row, marks)
		for column, next := range automaton.Next[state*automaton.Columns:][:automaton.Columns] {
			binary.LittleEndian.PutUint16(row[marksSize+2*column:], uint16(int(next)*size/rowUnit))
		}
	}
	return g.addTable(table, &g.searchRoom)
}

// searchStride is how many bytes one round of a search reads: fuel is charged once a round.
const searchStride = 4

// searching is the helper that reads a text through a search's table, and returns the marks of all parts in it.
func searching(f *function) {
	const table = paramB
	p, end, row, found := f.local(i32), f.local(i32), f.local(i32), f.local(i64)
	c := &f.body
	c.offset(paramA)
	c.index(opLocalTee, p)
	c.length(paramA, true)
	c.op(opI32Add)
	c.set(end)
	// The row is added last, because each step has to wait for that of the one before.
	step := func(offset uint32) {
		c.at(opI32Load8, p, offset)
		c.get(table)
		c.op(opI32Add)
		c.load(opI32Load8, 0)
		c.i32(1)
		c.op(opI32Shl)
		c.get(table)
		c.op(opI32Add)
		c.get(row)
		c.op(opI32Add)
		c.load(opI32Load16, searchRows+marksSize)
		c.i32(3)
		c.op(opI32Shl)
		c.index(opLocalTee, row)
		c.get(table)
		c.op(opI32Add)
		c.load(opI64Load, searchRows)
		c.get(found)
		c.op(opI64Or)
		c.set(found)
	}
	for _, stride := range []int32{searchStride, 1} {
		c.while(func() {
			c.compare(end, opI32Sub, p)
			c.i32(stride)
			c.op(opI32GeU)
		}, func() {
			for offset := range stride {
				step(uint32(offset))
			}
			c.advance(p, stride)
		})
	}
	c.get(found)
}

// scanFirst is the helper that returns the result of a scan, or of another search if that gives up.
func scanFirst(f *function, scan uint32, otherwise func()) {
	result := f.local(i32)
	c := &f.body
	c.get(paramA, paramB)
	c.index(opCall, scan)
	c.index(opLocalTee, result)
	c.i32(gaveUp)
	c.op(opI32Eq)
	c.then(func() {
		otherwise()
		c.op(opReturn)
	})
	c.get(result)
}

// linearSearch is the helper that reports whether a contains b, in linear time and without a table, which a part that
// comes with the visit cannot have (Rytter, "On maximal suffixes and constant-space linear-time versions of KMP
// algorithm", 2003). It searches for the part's greatest suffix, whose prefixes have periods that can be found along
// the way, and compares the rest of the part where that occurs. The part is not empty, and no longer than the text.
func linearSearch(f *function, fold bool) {
	c := &f.body
	text, part := newTextReader(f, paramA, fold), newTextReader(f, paramB, fold)
	suffix := greatestSuffix(f, part)
	// The part is tried at place, where its suffix has matched so far, with period. Before free, no place can match.
	place, matched, period, free := f.local(i32), f.local(i32), f.local(i32), f.local(i32)
	isWhole, earlier := f.local(i32), f.local(i32)
	c.assign(period, 1)
	extend := func() {
		c.compare(matched, opI32GeU, period)
		c.then(func() {
			c.compare(matched, opI32Sub, period)
			c.set(earlier)
			part.at(suffix, matched)
			part.at(suffix, earlier)
			c.op(opI32Ne)
			c.then(func() {
				c.get(matched)
				c.set(period)
				c.advance(period, 1)
			})
		})
		c.advance(matched, 1)
	}
	shift := func() {
		c.get(isWhole)
		c.then(func() {
			c.compare(place, opI32GeU, free)
			c.then(func() { answerIfEqual(f, text, part, place, suffix) })
			c.sum(place, suffix)
			c.set(free)
			c.advance(free, 1)
		})
		c.sum(place, period)
		c.set(place)
		c.get(matched)
		c.sum(period, period)
		c.op(opI32GeU)
		c.either(func() {
			c.compare(matched, opI32Sub, period)
			c.set(matched)
		}, func() {
			c.assign(matched, 0)
			c.assign(period, 1)
		})
	}
	c.while(func() {
		c.get(text.length)
		c.sum(place, part.length)
		c.op(opI32GeU)
	}, func() {
		c.sum(suffix, matched)
		c.get(part.length)
		c.op(opI32Eq)
		c.index(opLocalTee, isWhole)
		text.at(place, suffix, matched)
		part.at(suffix, matched)
		c.op(opI32Ne, opI32Or)
		c.either(shift, extend)
	})
	c.i32(0)
}

// greatestSuffix returns a local with the index of the suffix that comes last in a dictionary. It has one loop.
func greatestSuffix(f *function, part *textReader) (best uint32) {
	c := &f.body
	best, rival, same := f.local(i32), f.local(i32), f.local(i32)
	ofBest, ofRival := f.local(i32), f.local(i32)
	c.assign(rival, 1)
	dropRival := func() {
		c.sum(rival, same)
		c.set(rival)
	}
	dropBest := func() {
		c.sum(best, same)
		c.set(best)
		c.advance(best, 1)
		c.get(best, rival)
		c.compare(best, opI32GtU, rival)
		c.op(opSelect)
		c.index(opLocalTee, best)
		c.set(rival)
	}
	c.while(func() {
		c.sum(rival, same)
		c.get(part.length)
		c.op(opI32LtU)
	}, func() {
		part.at(best, same)
		c.set(ofBest)
		part.at(rival, same)
		c.set(ofRival)
		c.compare(ofBest, opI32Eq, ofRival)
		c.either(func() { c.advance(same, 1) }, func() {
			c.compare(ofRival, opI32LtU, ofBest)
			c.either(dropRival, dropBest)
			c.advance(rival, 1)
			c.assign(same, 0)
		})
	})
	return best
}

// answerIfEqual returns 1 from the helper if the text has the first bytes of the part at a place. It has one loop.
func answerIfEqual(f *function, text, part *textReader, place, bytes uint32) {
	c := &f.body
	i := f.local(i32)
	c.assign(i, 0)
	c.while(func() {
		c.compare(i, opI32LtU, bytes)
		text.at(place, i)
		part.at(i)
		c.op(opI32Eq, opI32And)
	}, func() { c.advance(i, 1) })
	c.compare(i, opI32Eq, bytes)
	c.answer(1)
}
