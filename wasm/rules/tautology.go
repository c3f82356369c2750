package rules

import (
	"math"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"

	"suodi/wasm/abi"
)

// whole warns of a condition that more visits meet than was meant, unless it already has a warning.
// The literal true is intended, but not where it turns everybody away.
func (n *linter) whole(condition ast.Expr, then abi.Action) {
	switch {
	case len(n.found) > 0:
	case condition.Kind() == ast.LiteralKind && n.holds(condition) && (then == abi.Deny || then == abi.Guide):
		n.warn(condition, "this rule rejects every visit that no earlier rule has handled")
	case condition.Kind() == ast.CallKind && n.holds(condition):
		n.warn(condition, "this is always true; to apply a rule to every visit, write true")
	case n.excludes != nil:
		n.warn(n.excludes, `this is also true if the country is unknown; to exclude these visits, add && visit.country != "ZZ"`)
	}
}

// holds reports whether a condition is known to be always true, by the ranges of its
// numbers. Those that are always true only because of || are reported by either.
func (n *linter) holds(e ast.Expr) bool {
	if e.Kind() == ast.LiteralKind {
		return e.AsLiteral() == types.True
	}
	if e.Kind() != ast.CallKind {
		return false
	}
	args := operands(e.AsCall())
	switch e.AsCall().FunctionName() {
	case operators.LogicalAnd:
		return n.holds(args[0]) && n.holds(args[1])
	case operators.LogicalOr:
		return n.holds(args[0]) || n.holds(args[1])
	}
	for subject, d := range n.failing(e) {
		if known := rangeOf(factOf(subject)); known.says != "" && known.and(d).empty() {
			return true
		}
	}
	return false
}

// factOf returns the key of a fact or a function in numbers.
func factOf(subject string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(subject, "visit."), "(")
	return name
}

// either warns when every visit meets one of the two sides of ||, as in an attempt to
// exclude two countries that excludes none.
func (n *linter) either(e, left, right ast.Expr) {
	others := n.failing(right)
	for subject, d := range n.failing(left) {
		if other, ok := others[subject]; ok && !d.empty() && !other.empty() && d.and(other).empty() {
			n.warn(e, "this is always true: every %s matches one side of ||; write && if both must be true", subject)
		}
	}
}

// opposite maps each comparison to its negation.
var opposite = map[string]string{
	operators.NotEquals: operators.Equals, operators.Less: operators.GreaterEquals, operators.LessEquals: operators.Greater,
	operators.Greater: operators.LessEquals, operators.GreaterEquals: operators.Less,
}

// failing returns the values that facts have when a condition does not hold, as far as
// known.
func (n *linter) failing(e ast.Expr) map[string]domain {
	if e.Kind() != ast.CallKind {
		return nil
	}
	quiet := linter{condition: n.condition, looked: n.looked} // look has already warned about it
	args := operands(e.AsCall())
	switch name := e.AsCall().FunctionName(); name {
	case operators.LogicalNot:
		return quiet.look(args[0])
	case operators.LogicalOr:
		return quiet.both(e, n.failing(args[0]), n.failing(args[1]))
	case operators.NotEquals, operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals:
		subject, literal := args[0], args[1]
		if subject.Kind() == ast.LiteralKind {
			subject, literal = literal, subject
			if name != operators.NotEquals {
				name = mirrored[name]
			}
		}
		if n, ok := literalOf(literal).(types.Int); ok && (int64(n) == math.MinInt64 || int64(n) == math.MaxInt64) {
			return nil // reach is inexact there
		}
		return quiet.compare(opposite[name], subject, []ast.Expr{literal})
	}
	return nil
}
