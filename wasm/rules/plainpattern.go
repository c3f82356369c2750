package rules

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"

	"suodi/wasm/abi"
)

// addressPart is a text of the requested address that the index can test.
type addressPart struct {
	// offset is where the visit's head refers to it; 0 for the decoded path, which is asked for.
	offset uint8
	need   abi.Facts
	of     string // as abi.Pattern names it
}

var (
	sentPath    = addressPart{abi.OffPath, abi.FactPath, "path"}
	decodedPath = addressPart{0, abi.FactPath, "path"}
	sentQuery   = addressPart{abi.OffQuery, abi.FactQuery, abi.OfQuery}
	domainName  = addressPart{abi.OffHost, abi.FactHost, "host"}
)

// longest returns how many bytes the part can have.
func (p addressPart) longest() int64 {
	const longestName = 253
	switch p {
	case decodedPath:
		return abi.MaxAsked
	case domainName:
		return longestName
	}
	return maxFact
}

// addressTest says that a part of the address matches an expression, or that it does not.
type addressTest struct {
	part       addressPart
	expression string
	isNegated  bool
	operand    ast.Expr // where errors are shown
}

// addressTests returns the tests of a condition that is nothing but such tests joined by &&, or else nil.
func addressTests(condition ast.Expr) (tests []addressTest) {
	for _, e := range joined(condition, operators.LogicalAnd) {
		test, isTest := addressTestOf(e)
		if !isTest {
			return nil
		}
		tests = append(tests, test)
	}
	return tests
}

func addressTestOf(e ast.Expr) (test addressTest, isTest bool) {
	if isCallOf(e, operators.LogicalNot) {
		test, isTest = addressTestOf(e.AsCall().Args()[0])
		test.isNegated = !test.isNegated
		return test, isTest
	}
	if e.Kind() != ast.CallKind || len(operands(e.AsCall())) != 2 {
		return test, false
	}
	both := operands(e.AsCall())
	part, isPart := addressPartOf(both[0])
	literal, isLiteral := literalOf(both[1]).(types.String)
	if !isPart || !isLiteral {
		return test, false
	}
	text := string(literal)
	test = addressTest{part: part, operand: both[1]}
	switch function := e.AsCall().FunctionName(); function {
	case "matches":
		test.expression = text
		return test, true
	case "startsWith":
		test.expression = "^" + regexp.QuoteMeta(text)
	case operators.Equals, operators.NotEquals:
		test.expression, test.isNegated = "^"+regexp.QuoteMeta(text)+"$", function == operators.NotEquals
	default:
		return test, false
	}
	// Letters beyond ASCII are also compared percent-encoded, which an expression does not do.
	return test, percentEncoded(text) == text
}

func addressPartOf(e ast.Expr) (part addressPart, isPart bool) {
	if isCallOf(e, "decoded") {
		part, _ = addressPartOf(e.AsCall().Target())
		return decodedPath, part == sentPath
	}
	if e.Kind() != ast.IdentKind {
		return part, false
	}
	switch e.AsIdent() {
	case "visit.path":
		return sentPath, true
	case "visit.query":
		return sentQuery, true
	case "visit.host":
		return domainName, true
	}
	return part, false
}

// cutPattern is an expression cut where its literal beginning ends. Thousands of patterns have a few rests in common.
type cutPattern struct {
	// beginning is in lower case if it ignores the case of ASCII letters.
	beginning   string
	ignoresCase bool
	// rest matches what follows the beginning.
	rest string
}

// cutBeginning cuts an expression. One that is not anchored, or looks back at the beginning, is all rest.
func cutBeginning(expression string) cutPattern {
	whole := cutPattern{rest: expression}
	tree, err := syntax.Parse(expression, syntax.Perl)
	if err != nil { // Compiling the rest reports it.
		return whole
	}
	items := sequenceOf(tree)
	if len(items) == 0 || items[0].Op != syntax.OpBeginText {
		return whole
	}
	cut, rest := takeLiterals(items[1:])
	if slices.ContainsFunc(rest, looksBack) {
		return whole
	}
	cut.rest = (&syntax.Regexp{Op: syntax.OpConcat, Sub: slices.Concat(items[:1], rest)}).String()
	return cut
}

// sequenceOf returns what an expression matches one after the other, without the groups around it.
func sequenceOf(e *syntax.Regexp) (items []*syntax.Regexp) {
	if e.Op != syntax.OpConcat && e.Op != syntax.OpCapture {
		return []*syntax.Regexp{e}
	}
	for _, inner := range e.Sub {
		items = append(items, sequenceOf(inner)...)
	}
	return items
}

// takeLiterals returns the text that some items begin with, as far as its letters treat case alike, and the others.
func takeLiterals(items []*syntax.Regexp) (cut cutPattern, rest []*syntax.Regexp) {
	var text strings.Builder
	hasLetters := false
	for i, item := range items {
		if item.Op != syntax.OpLiteral {
			return cut, items[i:]
		}
		folds := item.Flags&syntax.FoldCase != 0
		for at, r := range item.Rune {
			isLetter := unicode.SimpleFold(r) != r
			if r == utf8.RuneError ||
				isLetter && (hasLetters && folds != cut.ignoresCase || folds && r > unicode.MaxASCII) {
				left := &syntax.Regexp{Op: syntax.OpLiteral, Flags: item.Flags, Rune: item.Rune[at:]}
				return cut, append([]*syntax.Regexp{left}, items[i+1:]...)
			}
			if isLetter && folds {
				r, cut.ignoresCase = unicode.ToLower(r), true
			}
			hasLetters = hasLetters || isLetter
			text.WriteRune(r)
			cut.beginning = text.String()
		}
	}
	return cut, nil
}

// looksBack reports whether an expression depends on what comes before the text that it matches.
func looksBack(e *syntax.Regexp) bool {
	asks := []syntax.Op{syntax.OpBeginText, syntax.OpBeginLine, syntax.OpWordBoundary, syntax.OpNoWordBoundary}
	return slices.Contains(asks, e.Op) || slices.ContainsFunc(e.Sub, looksBack)
}
