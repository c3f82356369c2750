package rules

import (
	"errors"
	"slices"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
)

// value is the typed code of one expression.
type value struct {
	kind kind
	expr ast.Expr
	code code // leaves the value on the stack; nil for sets, lists and string literals
	// fallible bools are 0, 1 or failure. Values of other kinds record an error in the
	// local of the scope they are generated in.
	fallible bool
	folded   bool       // a string whose reference may have foldBit
	fact     *fact      // if the expression is just a fact
	literal  ref.Val    // if it is a literal
	items    []ast.Expr // of a list

	// Of a string, to detect tests for crawlers: whether it may be the user agent or the
	// browser's name, the literals that it may be, and whether it may be anything else.
	agent, browser bool
	words          []ast.Expr
	given          bool
	escaped        bool // a string that browsers send percent-encoded

	extent extent // of a string that is not a literal
}

// length says how long a string can be.
func (v value) length() extent {
	if literal, isLiteral := v.literalText(); isLiteral {
		return extent{most: int64(len(literal))}
	}
	return v.extent
}

// isText reports whether the value is a string in CEL.
func (v value) isText() bool {
	return v.kind == text || v.kind == country || v.kind == platform || v.kind == device
}

// literalText returns the string of a string literal.
func (v value) literalText() (string, bool) {
	s, ok := v.literal.(types.String)
	return string(s), ok && v.kind == text
}

// literalInt returns the number of an int literal.
func (v value) literalInt() (int64, bool) {
	n, ok := v.literal.(types.Int)
	return int64(n), ok
}

// value generates an expression.
func (g *generator) value(e ast.Expr) (value, error) {
	switch e.Kind() {
	case ast.IdentKind:
		return g.factValue(e)
	case ast.LiteralKind:
		v := value{expr: e, literal: e.AsLiteral()}
		switch literal := v.literal.(type) {
		case types.Bool:
			v.kind = boolean
			v.code.i32(0)
			if literal {
				v.code = nil
				v.code.i32(1)
			}
		case types.Int:
			v.kind = integer
			v.code.i64(int64(literal))
		default:
			v.kind, v.words = text, []ast.Expr{e}
		}
		return v, nil
	case ast.ListKind:
		return value{kind: list, expr: e, items: e.AsList().Elements()}, nil
	case ast.CallKind:
		return g.call(e, e.AsCall())
	}
	return value{}, g.errorf(e, "not supported")
}

func (g *generator) factValue(e ast.Expr) (value, error) {
	f := factNamed(e.AsIdent())
	if strings.HasPrefix(e.AsIdent(), "params.") {
		return g.param(e, e.AsIdent())
	}
	if f == nil {
		return value{}, g.errorf(e, "unknown name %q", e.AsIdent())
	}
	if f.asked() != nil {
		return g.askedFact(e, f)
	}
	if f.name == "visit.bot" && g.crawlerBan != "" {
		return value{}, g.errorf(e, "%s", g.crawlerBan)
	}
	if f.name == "visit.platform" && g.crawlerBan != "" {
		f = &app
	}
	g.needs |= f.need
	g.depends = g.depends || f.name == "link.missing"
	v := value{kind: f.kind, expr: e, fact: f, agent: f.name == "visit.user_agent", browser: f.name == "visit.browser"}
	v.browser = v.browser || f.name == "visit.browser_family"
	v.given = v.isText()
	v.escaped = f.encoded
	v.extent = f.extent()
	if f.kind != set && f.kind != address {
		v.code = g.read(f.load, f.off)
	}
	if f.drop > 0 {
		v.code.i64(f.drop)
		v.code.op(opI64ShrU)
	}
	if f.host {
		url := v.code
		v.code = g.once(f.name, i32, func() code {
			g.callHelper(&url, helperCall{helper: helperHost, text: v.extent})
			return url
		})
		v.fact = nil // it is not read from one place
	}
	return v, nil
}

// call generates an operator or function.
func (g *generator) call(e ast.Expr, call ast.CallExpr) (value, error) {
	switch name := call.FunctionName(); name {
	case operators.LogicalAnd, operators.LogicalOr:
		return g.logical(e, call)
	case operators.LogicalNot:
		return g.not(e, call.Args()[0])
	case operators.Conditional:
		return g.conditional(e, call.Args())
	case operators.Add, operators.Subtract, operators.Multiply, operators.Divide, operators.Modulo, operators.Negate:
		return g.arithmetic(e, name, call.Args())
	case "size":
		return g.size(e, operands(call)[0])
	case "lowerAscii":
		return g.lowerASCII(e, call.Target())
	case "value":
		return g.queryValue(e, call)
	case "header", "cookie", "decoded":
		return g.askedText(e)
	case "int":
		return g.toInt(e, call.Args()[0])
	case "hash":
		return g.hash(e, call.Args()[0])
	case "minute", "hour", "weekday", "date":
		return g.clock(e, name, call.Args())
	}
	return g.predicate(e, call)
}

// operands returns what a call is applied to, a member function's target first.
func operands(call ast.CallExpr) []ast.Expr {
	if call.IsMemberFunction() {
		return append([]ast.Expr{call.Target()}, call.Args()...)
	}
	return call.Args()
}

func (g *generator) values(list []ast.Expr) ([]value, error) {
	v := make([]value, len(list))
	errs := make([]error, len(list))
	for i, e := range list {
		v[i], errs[i] = g.value(e)
	}
	return v, errors.Join(errs...)
}

// predicate generates an operator or function that returns a bool; it fails when one of
// its operands does.
func (g *generator) predicate(e ast.Expr, call ast.CallExpr) (value, error) {
	outer := g.scope
	g.scope = &scope{}
	defer func() { g.scope = outer }()
	if args := call.Args(); call.FunctionName() == operators.In && listNamed(args[1]) != "" {
		c, err := g.inList(e, args[0], listNamed(args[1]))
		return value{kind: boolean, expr: e, code: c}, err
	}
	if q := g.searches.asked[e]; q != nil {
		c, err := g.ask(q)
		return value{kind: boolean, expr: e, code: c}, err
	}
	v, err := g.values(operands(call))
	if err != nil {
		return value{}, err
	}
	var c code
	switch name := call.FunctionName(); name {
	case operators.Equals, operators.NotEquals:
		c, err = g.anySpelling(v[0], v[1], func(a, b value) (code, error) { return g.equality(e, a, b) })
		if name == operators.NotEquals {
			c.op(opI32Eqz)
		}
	case operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals:
		c, err = g.order(e, name, v[0], v[1])
	case operators.In:
		c, err = g.membership(v[0], v[1])
	case "intersects":
		c, err = g.intersects(v[0], v[1])
	case "inCIDR":
		c, err = g.inNetworks(v[0], v[1])
	case "startsWith", "endsWith", "contains":
		c, err = g.anySpelling(v[0], v[1], func(a, b value) (code, error) { return g.search(name, a, b) })
	case "matches":
		c, err = g.matches(v[0], v[1])
	default:
		err = g.errorf(e, "not supported: %s", displayName(name))
	}
	return g.contain(value{kind: boolean, expr: e, code: c}), err
}

// equality generates ==.
func (g *generator) equality(e ast.Expr, a, b value) (code, error) {
	if a.literal != nil {
		a, b = b, a
	}
	var c code
	var err error
	switch {
	case a.kind == set && b.kind == set:
		if err := g.checkWholeSet(a, b); err != nil {
			return nil, err
		}
		c = g.sameSet(a.fact, b.fact)
	case a.kind == integer && b.kind == integer:
		if isEmptyTest(a, b, 0) {
			c = g.isEmpty(a.expr)
			break
		}
		c.add(a.code, b.code)
		c.op(opI64Eq)
	case a.kind == boolean && b.kind == boolean:
		c.add(g.strict(a), g.strict(b))
		c.op(opI32Eq)
	case comparesVersions(a, b):
		c, err = g.compareVersions(operators.Equals, a, b)
	case a.isText() && b.isText():
		c, err = g.textEquality(a, b)
	default:
		err = g.errorf(e, "not supported: comparing %s with %s", a.kind, b.kind)
	}
	return c, err
}

// order generates < <= > >= between ints or versions.
func (g *generator) order(e ast.Expr, name string, a, b value) (code, error) {
	if a.isVersion() || b.isVersion() {
		return g.compareVersions(name, a, b)
	}
	if a.kind != integer || b.kind != integer {
		hint := ""
		if a.isText() {
			hint = "; strings are compared with ==, startsWith and matches, and a number in one as int(…)"
		}
		return nil, g.errorf(e, "not supported: %s between %s and %s; use it only between ints%s", displayName(name), a.kind, b.kind, hint)
	}
	var c code
	switch {
	case name == operators.Greater && isEmptyTest(a, b, 0), name == operators.GreaterEquals && isEmptyTest(a, b, 1):
		c = g.isEmpty(a.expr)
		c.op(opI32Eqz)
		return c, nil
	case name == operators.LessEquals && isEmptyTest(a, b, 0), name == operators.Less && isEmptyTest(a, b, 1):
		return g.isEmpty(a.expr), nil
	}
	c.add(a.code, b.code)
	c.op(map[string]opcode{
		operators.Less: opI64LtS, operators.LessEquals: opI64LeS,
		operators.Greater: opI64GtS, operators.GreaterEquals: opI64GeS,
	}[name])
	return c, nil
}

// membership generates in.
func (g *generator) membership(a, b value) (code, error) {
	switch {
	case b.kind == set:
		return g.inSet(a, b)
	case b.kind == tags:
		return g.inTags(a, b)
	case b.kind != list:
		return nil, g.errorf(b.expr, "not supported: in %s", b.kind)
	case a.kind == integer:
		c, get := g.hold(a, i64)
		tests, err := g.anyOf(b.items, func(item value) (code, error) {
			if _, ok := item.literalInt(); !ok {
				return nil, g.errorf(item.expr, "not supported: a list of anything but int literals here")
			}
			test := slices.Clone(get)
			test.add(item.code)
			test.op(opI64Eq)
			return test, nil
		})
		c.add(tests)
		return c, err
	case a.isVersion():
		return g.anyOf(b.items, func(item value) (code, error) { return g.equality(item.expr, a, item) })
	case a.isText():
		return g.textMembership(a, b)
	}
	return nil, g.errorf(a.expr, "not supported: %s in a list", a.kind)
}

// hold returns the code that computes v and the code that gets it, which can be used
// repeatedly: a fact is read again, anything else kept in a local.
func (g *generator) hold(v value, t valueType) (compute, get code) {
	if v.fact != nil {
		return nil, v.code
	}
	local := g.temp(t)
	compute.add(v.code)
	compute.index(opLocalSet, local)
	get.index(opLocalGet, local)
	return compute, get
}

// anyOf generates a test for each item in turn, up to the first that holds.
func (g *generator) anyOf(items []ast.Expr, test func(item value) (code, error)) (code, error) {
	var c code
	c.open(opBlock, i32)
	c.i32(1)
	var errs []error
	for _, e := range items {
		item, err := g.value(e)
		if err != nil {
			return nil, err
		}
		one, err := test(item)
		errs = append(errs, err)
		c.add(one)
		c.index(opBrIf, 0)
	}
	c.op(opDrop)
	c.i32(0)
	c.op(opEnd)
	return c, errors.Join(errs...)
}
