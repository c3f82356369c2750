package rules

import (
	"strings"

	"cel.dev/cel-go/common/ast"
)

// queryValue generates visit.query.value("name"): the name's first value in the query, as
// sent, or the empty string.
func (g *generator) queryValue(e ast.Expr, call ast.CallExpr) (value, error) {
	query, err := g.value(call.Target())
	if err != nil {
		return value{}, err
	}
	name, err := g.value(call.Args()[0])
	if err != nil {
		return value{}, err
	}
	key, ok := name.literalText()
	switch {
	case query.fact == nil || query.fact.name != "visit.query":
		return value{}, g.errorf(call.Target(), `only visit.query has values, as in visit.query.value("ref")`)
	case !ok || key == "" || strings.ContainsAny(key, "&="):
		return value{}, g.errorf(name.expr, "must be the name of a parameter in quotation marks, without & or =")
	}
	wanted, err := g.literal(key + "=")
	if err != nil {
		return value{}, g.errorf(name.expr, "%v", err)
	}
	v := value{kind: text, expr: e, given: true, escaped: true, extent: query.extent}
	v.code = g.once("query "+key, i32, func() (c code) {
		c.add(query.code)
		c.i32(int32(wanted))
		g.callHelper(&c, helperCall{helper: helperQuery, text: query.extent, other: int64(len(key) + 1)})
		return c
	})
	return v, nil
}

// queryHelper searches the query a for the pair that begins with b, "name=", and returns
// the rest of the pair.
func queryHelper(f *function, same uint32) {
	c := &f.body
	query := newTextReader(f, paramA, false)
	pair, end, value := f.local(i32), f.local(i32), f.local(i32)
	answerValue := func() {
		c.compare(end, opI32Sub, value)
		c.i32(16)
		c.op(opI32Shl)
		c.sum(query.begin, value)
		c.op(opI32Or, opReturn)
	}
	c.while(func() { c.compare(pair, opI32LtU, query.length) }, func() {
		c.while(func() {
			c.compare(end, opI32LtU, query.length)
			query.at(end)
			c.i32('&')
			c.op(opI32Ne, opI32And)
		}, func() { c.advance(end, 1) })
		c.get(end, pair)
		c.length(paramB, false)
		c.op(opI32Add)
		c.index(opLocalTee, value)
		c.op(opI32GeU)
		c.then(func() {
			c.sum(query.begin, pair)
			c.get(paramB)
			c.index(opCall, same)
			c.then(answerValue)
		})
		c.advance(end, 1)
		c.get(end)
		c.set(pair)
	})
	c.i32(0)
}

// hostHelper returns the host of a URL, without www. and port, as statistics show it; nothing for
// what is not a URL.
func hostHelper(f *function) {
	p, end, start := f.local(i32), f.local(i32), f.local(i32)
	c := &f.body
	c.offset(paramA)
	c.index(opLocalTee, p)
	c.length(paramA, false)
	c.op(opI32Add)
	c.index(opLocalSet, end)

	c.open(opBlock, none)
	c.open(opLoop, none) // to ://
	c.get(end, p)
	c.op(opI32Sub)
	c.i32(3)
	c.op(opI32LtU)
	c.answer(0)
	c.at(opI32Load, p, 0)
	c.i32(0xffffff)
	c.op(opI32And)
	c.i32(':' | '/'<<8 | '/'<<16)
	c.op(opI32Eq)
	c.index(opBrIf, 1)
	c.advance(p, 1)
	c.index(opBr, 0)
	c.op(opEnd, opEnd)
	c.advance(p, 3)
	c.get(p)
	c.index(opLocalSet, start)

	c.open(opBlock, none)
	c.open(opLoop, none) // to the host's end
	c.get(p, end)
	c.op(opI32Eq)
	c.index(opBrIf, 1)
	for _, sign := range "/:?#" {
		c.at(opI32Load8, p, 0)
		c.i32(sign)
		c.op(opI32Eq)
		c.index(opBrIf, 1)
	}
	c.advance(p, 1)
	c.index(opBr, 0)
	c.op(opEnd, opEnd)

	c.get(p, start)
	c.op(opI32Sub)
	c.i32(4)
	c.op(opI32GtU)
	c.open(opIf, none)
	c.at(opI32Load, start, 0)
	c.i32('w' | 'w'<<8 | 'w'<<16 | '.'<<24)
	c.op(opI32Eq)
	c.open(opIf, none)
	c.advance(start, 4)
	c.op(opEnd, opEnd)
	c.get(p, start)
	c.op(opI32Sub)
	c.i32(16)
	c.op(opI32Shl)
	c.get(start)
	c.op(opI32Or)
}
