package rules

// The functions here append the statements that helpers are made of, so that these read like programs.

// set stores the value on the stack in a local.
func (c *code) set(local uint32) { c.index(opLocalSet, local) }

// assign stores a constant in a local.
func (c *code) assign(local uint32, n int32) {
	c.i32(n)
	c.set(local)
}

// sum pushes the sum of some i32 locals.
func (c *code) sum(first uint32, others ...uint32) {
	c.get(first)
	for _, local := range others {
		c.get(local)
		c.op(opI32Add)
	}
}

// compare pushes the result of an operator for two locals.
func (c *code) compare(a uint32, operator opcode, b uint32) {
	c.get(a, b)
	c.op(operator)
}

// then appends code that runs if the condition on the stack holds.
func (c *code) then(body func()) {
	c.open(opIf, none)
	body()
	c.op(opEnd)
}

// either appends code for both results of the condition on the stack.
func (c *code) either(yes, no func()) {
	c.open(opIf, none)
	yes()
	c.op(opElse)
	no()
	c.op(opEnd)
}

// while appends a loop that runs as long as its condition leaves something else than 0.
func (c *code) while(condition, body func()) {
	c.open(opBlock, none)
	c.open(opLoop, none)
	condition()
	c.op(opI32Eqz)
	c.index(opBrIf, 1)
	body()
	c.index(opBr, 0)
	c.op(opEnd, opEnd)
}

// textReader reads single bytes of a string parameter.
type textReader struct {
	c *code
	// begin is where the string begins, from visitAddress, and length how long it is.
	begin, length uint32
	// folds says that the string may be folded. Then lowers is 1 if it is, and char is room for a byte.
	folds        bool
	lowers, char uint32
}

func newTextReader(f *function, param uint32, folds bool) *textReader {
	c := &f.body
	r := &textReader{c: c, begin: f.local(i32), length: f.local(i32), folds: folds}
	c.offset(param)
	c.set(r.begin)
	c.length(param, true)
	c.set(r.length)
	if folds {
		r.lowers, r.char = f.local(i32), f.local(i32)
		c.get(param)
		c.i32(31)
		c.op(opI32ShrU)
		c.set(r.lowers)
	}
	return r
}

// at pushes the byte whose index is the sum of some locals.
func (r *textReader) at(index ...uint32) {
	c := r.c
	c.sum(r.begin, index...)
	c.load(opI32Load8, visitAddress)
	if !r.folds {
		return
	}
	c.lowerIf(r.lowers, r.char)
}

// has pushes whether the string has a character at an index. The byte after a string can always be read.
func (r *textReader) has(index uint32, char byte) {
	r.c.compare(index, opI32LtU, r.length)
	r.at(index)
	r.c.i32(int32(char))
	r.c.op(opI32Eq, opI32And)
}

// hasDigit pushes whether the string has a digit at an index.
func (r *textReader) hasDigit(index uint32) {
	r.c.compare(index, opI32LtU, r.length)
	r.digit(index)
	r.c.i32(10)
	r.c.op(opI32LtU, opI32And)
}

func (r *textReader) digit(index uint32) {
	r.at(index)
	r.c.i32('0')
	r.c.op(opI32Sub)
}

// number reads the digits from an index on into an i64 local, and leaves the index behind them. It has one loop.
func (r *textReader) number(index, into uint32) {
	c := r.c
	c.i64(0)
	c.set(into)
	c.while(func() { r.hasDigit(index) }, func() {
		c.get(into)
		c.i64(10)
		c.op(opI64Mul)
		r.digit(index)
		c.op(opI64Extend, opI64Add)
		c.set(into)
		c.advance(index, 1)
	})
}
