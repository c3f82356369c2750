package rules

import (
	"slices"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
)

var orders = []string{operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals}

// misused refuses common mistakes that CEL's type checker would refuse, too, but says how
// to write what was meant.
func (c *condition) misused(e ast.Expr, call ast.CallExpr) error {
	name, args := call.FunctionName(), operands(call)
	if !call.IsMemberFunction() && len(args) == 2 && slices.Contains([]string{"contains", "startsWith", "endsWith", "matches", "intersects"}, name) {
		return c.errorf(e, "%s is called on a string, as in visit.path.%[1]s(…)", name)
	}
	if slices.Contains(orders, name) && args[0].Kind() == ast.CallKind && slices.Contains(orders, args[0].AsCall().FunctionName()) {
		return c.errorf(e, "only two values can be compared at a time: write 8 <= visit.hour && visit.hour < 20")
	}
	if name == "inCIDR" && call.IsMemberFunction() {
		return c.errorf(e, `write inCIDR(visit.ip, "192.0.2.0/24")`)
	}
	if len(args) == 2 && slices.Contains([]string{"contains", "startsWith", "endsWith", "matches"}, name) {
		switch {
		case args[0].Kind() == ast.ListKind:
			return c.errorf(args[0], `to search a list, use in: write visit.slug in ["a", "b"]`)
		case args[1].Kind() == ast.ListKind:
			return c.errorf(args[1], `%s takes one string; for several write ["a", "b"].exists(one, visit.slug.%[1]s(one))`, name)
		}
	}
	if name == operators.In && args[1].Kind() == ast.ListKind {
		f := factNamed(selected(args[0]))
		for _, item := range args[1].AsList().Elements() {
			if _, isText := literalOf(item).(types.String); isText && f != nil && f.kind == integer {
				hint := "write it without quotation marks"
				if f.name == "visit.weekday" {
					hint = "Monday is 1, Sunday is 7"
				}
				return c.errorf(item, "%s is a number: %s", f.name, hint)
			}
		}
	}
	if err := c.comparesVersionWithNumber(args); err != nil {
		return err
	}
	if name == "hash" && len(args) == 1 && selected(args[0]) == "visit.ip" {
		return c.errorf(e, "hash takes a string; for a share of the visitors by address and browser, write %s", "visit.visitor % 100 < 5")
	}
	compares := name == operators.Equals || name == operators.NotEquals || slices.Contains(orders, name)
	for i, arg := range args {
		for j, other := range args {
			text, isText := literalOf(other).(types.String)
			if i == j || !isText && (name != operators.Equals || other.Kind() != ast.ListKind) {
				continue
			}
			switch fact := selected(arg); {
			case name == operators.In && i == 0 && isText && fact != "" && fact != "visit.ip":
				return c.errorf(other, `a list needs brackets: write %s in ["a", "b"]`, fact)
			case compares && isText && fact == "visit.weekday":
				return c.errorf(other, "visit.weekday is a number: Monday is 1, Sunday is 7")
			case compares && isText && fact == "visit.bot":
				return c.errorf(other, "visit.bot is true or false, without quotation marks")
			case compares && isText && (fact == "visit.hour" || fact == "visit.hash" || strings.HasSuffix(fact, "_major")):
				return c.errorf(other, "%s is a number: write it without quotation marks", fact)
			case compares && fact == "visit.time" && isText:
				return c.errorf(other, `visit.time is a number: write timestamp("2026-12-24T18:00:00+08:00"); for an hour of the day, visit.hour >= 22`)
			case compares && fact == "visit.date" && isText:
				return c.errorf(other, "visit.date is a number: write %s", strings.ReplaceAll(string(text), "-", ""))
			case (fact == "visit.platforms" || fact == "link.allow" || fact == "link.guard") && name != operators.In && name != "intersects":
				if isText {
					return c.errorf(e, "%s is a set: write %q in %[1]s", fact, string(text))
				}
				return c.errorf(e, "%s is a set: write %[1]s.intersects([…])", fact)
			}
		}
	}
	return c.comparesAddress(name, args)
}

// comparesVersionWithNumber refuses a version beside a number, which cannot tell 8.10 from 8.1.
func (c *condition) comparesVersionWithNumber(args []ast.Expr) error {
	for i, arg := range args {
		f := factNamed(selected(arg))
		if f == nil || !f.version || len(args) != 2 {
			continue
		}
		switch other := args[1-i]; literalOf(other).(type) {
		case types.Int, types.Double:
			return c.errorf(other, `a version is written in quotation marks, as in %s < "16.4"`, f.name)
		}
	}
	return nil
}

// selected returns the fact that an unchecked expression names, or "".
func selected(e ast.Expr) string {
	if e.Kind() != ast.SelectKind || e.AsSelect().Operand().Kind() != ast.IdentKind {
		return ""
	}
	return e.AsSelect().Operand().AsIdent() + "." + e.AsSelect().FieldName()
}
