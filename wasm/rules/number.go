package rules

import (
	"math"

	"cel.dev/cel-go/common/ast"
)

// maxDigits is the most digits that int() reads: so many always fit an int.
const maxDigits = 18

// notANumber is what the helper of int() returns for other texts.
const notANumber = math.MinInt64

// toInt generates int(), which fails for a text that is not a whole number.
func (g *generator) toInt(e, operand ast.Expr) (value, error) {
	v, err := g.value(operand)
	if err != nil || v.kind == integer {
		return v, err
	}
	number, err := g.numberOf(e, v, helperInt)
	if err != nil {
		return value{}, err
	}
	local := g.temp(i64)
	number.code.set(local)
	number.code.add(g.failIfSmallest(local))
	number.code.get(local)
	return number, nil
}

// hash generates hash(), a number for a text that is the same on every edge and in every version.
func (g *generator) hash(e, operand ast.Expr) (value, error) {
	v, err := g.value(operand)
	if err != nil {
		return value{}, err
	}
	if g.crawlerBan != "" && v.agent {
		return value{}, g.errorf(v.expr, "%s; a hash of the user agent would reveal them", g.crawlerBan)
	}
	return g.numberOf(e, v, helperHash)
}

// numberOf generates the call of a helper that makes a number of a text.
func (g *generator) numberOf(e ast.Expr, v value, h helper) (value, error) {
	if !v.isText() {
		return value{}, g.errorf(v.expr, "not supported: %s() of %s", e.AsCall().FunctionName(), v.kind)
	}
	g.isRecent = g.isRecent || h != helperRunes
	ref, err := g.text(v)
	if err != nil {
		return value{}, err
	}
	compute := func() (c code) {
		c.add(ref)
		g.callHelper(&c, helperCall{helper: h, text: v.length()})
		return c
	}
	if name := textName(v.expr); name != "" {
		return value{kind: integer, expr: e, code: g.once(e.AsCall().FunctionName()+" "+name, i64, compute)}, nil
	}
	return value{kind: integer, expr: e, code: compute()}, nil
}

// parseInt is the helper that reads a sign, if there is one, and digits.
func parseInt(f *function) {
	c := &f.body
	text := newTextReader(f, paramA, false)
	i, negative, n := f.local(i32), f.local(i32), f.local(i64)
	refuseIf := func() {
		c.then(func() {
			c.i64(notANumber)
			c.op(opReturn)
		})
	}
	text.has(i, '-')
	c.index(opLocalTee, negative)
	text.has(i, '+')
	c.op(opI32Or)
	c.set(i)
	text.hasDigit(i)
	c.op(opI32Eqz)
	c.compare(text.length, opI32Sub, i)
	c.i32(maxDigits)
	c.op(opI32GtU, opI32Or)
	refuseIf()
	text.number(i, n)
	c.compare(i, opI32Ne, text.length)
	refuseIf()
	c.i64(0)
	c.get(n)
	c.op(opI64Sub)
	c.get(n, negative)
	c.op(opSelect)
}

// The constants of hash(), which is FNV-1a with 64 bits, mixed once more because its low bits are weak. Changing them
// moves every visitor to another share.
const (
	fnvOffset = 0xcbf29ce484222325
	fnvPrime  = 0x100000001b3
	// emptyHash has the greatest remainder for 100, 1000 and so on, so that visitors without the text are in no share
	// that is written with <.
	emptyHash = 999_999_999_999
)

// hashing is the helper of hash().
func hashing(f *function) {
	c := &f.body
	text := newTextReader(f, paramA, true)
	i, h := f.local(i32), f.local(i64)
	unsigned := func(n uint64) { c.i64(int64(n)) }
	foldHalves := func() {
		c.get(h, h)
		c.i64(32)
		c.op(opI64ShrU, opI64Xor)
	}
	c.get(text.length)
	c.op(opI32Eqz)
	c.then(func() {
		c.i64(emptyHash)
		c.op(opReturn)
	})
	unsigned(fnvOffset)
	c.set(h)
	c.while(func() { c.compare(i, opI32LtU, text.length) }, func() {
		c.get(h)
		text.at(i)
		c.op(opI64Extend, opI64Xor)
		c.i64(fnvPrime)
		c.op(opI64Mul)
		c.set(h)
		c.advance(i, 1)
	})
	foldHalves()
	unsigned(hashFactor)
	c.op(opI64Mul)
	c.set(h)
	foldHalves()
	c.i64(1)
	c.op(opI64ShrU)
}
