package rules

// The helpers here search the index, whose layout is in index.go. worstWalk counts their loops in this order.

// field pushes a field of what a local has the address of.
func (c *code) field(load opcode, local, offset uint32) {
	c.get(local)
	c.load(load, offset)
}

// lowerIf replaces the byte on the stack by its lower case if a local is 1. Char is a local to work in.
func (c *code) lowerIf(lowers, char uint32) {
	c.index(opLocalTee, char)
	c.get(char)
	c.i32('A')
	c.op(opI32Sub)
	c.i32(26)
	c.op(opI32LtU)
	c.get(lowers)
	c.op(opI32And)
	c.i32(5)
	c.op(opI32Shl, opI32Or)
}

// entriesEnd sets a local to the address after those entries, beginning at another, that a field of a node counts.
func (c *code) entriesEnd(end, entry, node, count uint32) {
	c.field(opI32Load16, node, count)
	c.i32(entrySize)
	c.op(opI32Mul)
	c.get(entry)
	c.op(opI32Add)
	c.set(end)
}

// picking is the helper that walks down a tree along a path, and returns the record of the first rule on the way that
// holds, or the one that it was given if that is earlier.
func picking(f *function, holds uint32) {
	const first, node, path, decoded = 0, 1, 2, 3
	c := &f.body
	text := newTextReader(f, path, false)
	depth, entry, end, record := f.local(i32), f.local(i32), f.local(i32), f.local(i32)
	always, char := f.local(i32), f.local(i32)
	tryRecord := func() {
		c.field(opI32Load, entry, 0)
		c.index(opLocalTee, record)
		c.load(opI32Load16, recordNumber)
		c.field(opI32Load16, first, recordNumber)
		c.op(opI32LtU)
		c.then(func() {
			c.get(record, decoded)
			c.index(opCall, holds)
			c.then(func() {
				c.get(record)
				c.set(first)
			})
		})
		c.advance(entry, entrySize)
	}
	tryChild := func() {
		c.field(opI32Load8, entry, 0)
		c.get(char)
		c.op(opI32Eq)
		c.then(func() {
			c.field(opI32Load, entry, 0)
			c.i32(8)
			c.op(opI32ShrU)
			c.set(node)
			c.get(end)
			c.set(entry)
		})
		c.advance(entry, entrySize)
	}
	hasEntry := func() { c.compare(entry, opI32LtU, end) }
	c.assign(always, 1)
	c.while(func() { c.get(node) }, func() {
		c.get(node)
		c.set(entry)
		c.advance(entry, nodeEntries)
		c.entriesEnd(end, entry, node, nodeRecords)
		c.while(hasEntry, tryRecord)
		c.entriesEnd(end, entry, node, nodeChildren)
		c.assign(node, 0)
		c.compare(depth, opI32LtU, text.length)
		c.then(func() {
			text.at(depth)
			c.lowerIf(always, char)
			c.set(char)
			c.advance(depth, 1)
			c.while(hasEntry, tryChild)
		})
	})
	c.get(first)
}

// holding is the helper that reports whether all tests of a record hold.
func holding(f *function, matches uint32) {
	const record, decoded = 0, 1
	c := &f.body
	test, left, text, length := f.local(i32), f.local(i32), f.local(i32), f.local(i32)
	at, isMatch, lowers, char := f.local(i32), f.local(i32), f.local(i32), f.local(i32)
	readTest := func() {
		c.field(opI32Load8, test, testPart)
		c.load(opI32Load, visitAddress)
		c.get(decoded)
		c.field(opI32Load8, test, testPart)
		c.op(opSelect)
		c.set(text)
		c.field(opI32Load16, test, testLength)
		c.set(length)
		c.field(opI32Load8, test, testFlags)
		c.i32(flagIgnoresCase)
		c.op(opI32GeU)
		c.set(lowers)
	}
	compareByte := func() {
		c.offset(text)
		c.get(at)
		c.op(opI32Add)
		c.load(opI32Load8, visitAddress)
		c.lowerIf(lowers, char)
		c.field(opI32Load, test, testBeginning)
		c.get(at)
		c.op(opI32Add)
		c.load(opI32Load8, 0)
		c.op(opI32Eq)
		c.set(isMatch)
		c.advance(at, 1)
	}
	matchRest := func() {
		// The rest begins as many bytes later as it is shorter.
		c.get(text, length)
		c.i32(1 - 1<<16)
		c.op(opI32Mul, opI32Add)
		c.field(opI32Load, test, testTable)
		c.index(opCall, matches)
		c.set(isMatch)
	}
	c.get(record)
	c.set(test)
	c.advance(test, recordTests)
	c.field(opI32Load16, record, recordCount)
	c.set(left)
	c.while(func() { c.get(left) }, func() {
		readTest()
		c.length(text, false)
		c.get(length)
		c.op(opI32GeU)
		c.set(isMatch)
		c.assign(at, 0)
		c.while(func() {
			c.compare(at, opI32LtU, length)
			c.get(isMatch)
			c.op(opI32And)
		}, compareByte)
		c.field(opI32Load, test, testTable)
		c.get(isMatch)
		c.op(opI32Mul)
		c.then(matchRest)
		c.field(opI32Load8, test, testFlags)
		c.i32(flagNegated)
		c.op(opI32And)
		c.get(isMatch)
		c.op(opI32Eq)
		c.answer(0)
		c.advance(test, testSize)
		c.advance(left, -1)
	})
	c.i32(1)
}
