package rules

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/parser"
)

// maxExpanded is how many expressions one call of exists() or all(), with those nested in
// it, may expand to.
const maxExpanded = 16 << 10

// macros returns the macros of conditions: exists() and all() over a list written in the
// condition, which expand to || and &&, and timestamp(), which becomes a number.
func macros() cel.EnvOption {
	return cel.Macros(
		parser.NewReceiverMacro("exists", 2, expandOver("exists", operators.LogicalOr, types.False)),
		parser.NewReceiverMacro("all", 2, expandOver("all", operators.LogicalAnd, types.True)),
		parser.NewGlobalMacro("timestamp", 1, instant),
	)
}

// expandOver expands list.name(variable, condition) to the condition for each item
// of the list, joined by operator; nothing is the value for an empty list.
func expandOver(name, operator string, nothing types.Bool) parser.MacroExpander {
	return func(eh parser.ExprHelper, target ast.Expr, args []ast.Expr) (ast.Expr, *cel.Error) {
		if target.Kind() != ast.ListKind {
			return nil, eh.NewError(target.ID(), fmt.Sprintf(
				`%s() needs a list written in the condition, such as ["/a/", "/b/"].%[1]s(start, visit.path.startsWith(start)); for platforms use intersects`, name))
		}
		if args[0].Kind() != ast.IdentKind {
			return nil, eh.NewError(args[0].ID(), fmt.Sprintf("%s() needs a name for the item first, then the condition", name))
		}
		size := 0
		ast.PostOrderVisit(args[1], ast.NewExprVisitor(func(ast.Expr) { size++ }))
		items := target.AsList().Elements()
		if size*len(items) > maxExpanded {
			return nil, eh.NewError(target.ID(), fmt.Sprintf("%s() would expand to %d parts; the limit is %d", name, size*len(items), maxExpanded))
		}
		if len(items) == 0 {
			return eh.NewLiteral(nothing), nil
		}
		variable := args[0].AsIdent()
		conditions := make([]ast.Expr, len(items))
		for i, item := range items {
			conditions[i] = eh.Copy(args[1])
			ast.PostOrderVisit(conditions[i], ast.NewExprVisitor(func(e ast.Expr) {
				if e.Kind() == ast.IdentKind && e.AsIdent() == variable {
					e.SetKindCase(eh.Copy(item))
				}
			}))
		}
		return join(eh, operator, conditions), nil
	}
}

// join makes a balanced tree of conditions.
func join(eh parser.ExprHelper, operator string, conditions []ast.Expr) ast.Expr {
	if len(conditions) == 1 {
		return conditions[0]
	}
	half := len(conditions) / 2
	return eh.NewCall(operator, join(eh, operator, conditions[:half]), join(eh, operator, conditions[half:]))
}

// instant turns timestamp("…") into Unix seconds, like visit.time.
func instant(eh parser.ExprHelper, _ ast.Expr, args []ast.Expr) (ast.Expr, *cel.Error) {
	const example = `timestamp("2026-12-24T18:00:00+08:00")`
	if args[0].Kind() != ast.LiteralKind {
		return nil, eh.NewError(args[0].ID(), "timestamp() takes a date and time in quotation marks, "+example+"; compare visit.time with it directly")
	}
	text, ok := args[0].AsLiteral().(types.String)
	at, err := time.Parse(time.RFC3339, string(text))
	if parsing, isParsing := errors.AsType[*time.ParseError](
		err,
	); isParsing &&
		strings.Contains(parsing.Message, "out of range") {
		return nil, eh.NewError(args[0].ID(), fmt.Sprintf("%s does not exist%s", quote(string(text)), parsing.Message))
	}
	if !ok || err != nil || at.Nanosecond() != 0 {
		return nil, eh.NewError(args[0].ID(), fmt.Sprintf("%v is not a date and time with a zone; write %s, or compare visit.date and visit.hour, which are in the domain's zone",
			quote(fmt.Sprint(args[0].AsLiteral().Value())), example))
	}
	return eh.NewLiteral(types.Int(at.Unix())), nil
}
