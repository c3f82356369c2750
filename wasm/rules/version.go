package rules

import (
	"regexp"

	"cel.dev/cel-go/common/operators"
)

// maxVersion is how many bytes of a version are compared.
const maxVersion = 32

var versionForm = regexp.MustCompile(`^[0-9]{1,9}(\.[0-9]{1,9})*$`)

// The results of comparing two versions.
const (
	versionLess = iota
	versionSame
	versionGreater
	versionUnknown
)

// versionResults has a bit for each result that makes an operator true. An unknown version makes none true, so that
// a rule about old versions leaves everybody else alone.
var versionResults = map[string]int32{
	operators.Less:          1 << versionLess,
	operators.LessEquals:    1<<versionLess | 1<<versionSame,
	operators.Equals:        1 << versionSame,
	operators.GreaterEquals: 1<<versionSame | 1<<versionGreater,
	operators.Greater:       1 << versionGreater,
}

// isVersion reports whether the value is one of the facts that are versions.
func (v value) isVersion() bool { return v.fact != nil && v.fact.version }

// comparesVersions reports whether two values are compared as versions. With the empty string, a version is compared
// as a text: that asks whether it is known.
func comparesVersions(a, b value) bool {
	isEmpty := func(v value) bool {
		text, isLiteral := v.literalText()
		return isLiteral && text == ""
	}
	return (a.isVersion() || b.isVersion()) && !isEmpty(a) && !isEmpty(b)
}

// compareVersions generates a comparison of two versions by as many parts as the one has that is not the visit's.
func (g *generator) compareVersions(operator string, a, b value) (code, error) {
	if !a.isVersion() {
		a, b, operator = b, a, mirrored[operator]
	}
	if text, isLiteral := b.literalText(); isLiteral && (!versionForm.MatchString(text) || len(text) > maxVersion) {
		return nil, g.errorf(
			b.expr,
			`%s is not a version; write numbers with dots between them, such as "8.0.30", or "8" for every 8.x`,
			quote(text),
		)
	}
	result, err := g.textCall(helperVersion, a, b)
	var c code
	c.i32(versionResults[operator])
	c.add(result)
	c.op(opI32ShrU)
	c.i32(1)
	c.op(opI32And)
	return c, err
}

// versionOrder is the helper that compares the version a with b, part by part. A part that a lacks is 0.
func versionOrder(f *function) {
	c := &f.body
	a, b := newTextReader(f, paramA, false), newTextReader(f, paramB, false)
	inA, inB, partOfA, partOfB := f.local(i32), f.local(i32), f.local(i64), f.local(i64)
	for _, text := range []*textReader{a, b} {
		text.hasDigit(inA)
		c.op(opI32Eqz)
		c.get(text.length)
		c.i32(maxVersion)
		c.op(opI32GtU, opI32Or)
		c.answer(versionUnknown)
	}
	c.while(func() {
		a.number(inA, partOfA)
		b.number(inB, partOfB)
		c.compare(partOfA, opI64LtU, partOfB)
		c.answer(versionLess)
		c.compare(partOfB, opI64LtU, partOfA)
		c.answer(versionGreater)
		b.has(inB, '.')
	}, func() {
		c.advance(inB, 1)
		a.has(inA, '.')
		c.then(func() { c.advance(inA, 1) })
	})
	c.i32(versionSame)
}
