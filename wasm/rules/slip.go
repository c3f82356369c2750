package rules

import (
	"math"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode/utf8"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"

	"suodi/wasm/abi"
	"suodi/wasm/rules/steps"
	"suodi/wasm/visit"
)

// Slips are rules that mean something else than their author most likely did. They compile, with a warning.

// foreignPlaceholder matches the placeholders of nginx, Apache and shells.
var foreignPlaceholder = regexp.MustCompile(`\$\{?([1-9]|request_uri|uri|args|query_string|is_args|host)\b`)

// ownPlaceholders says what to write for them, besides groups.
var ownPlaceholders = map[string]string{
	"request_uri": "/{path}?{query}", "uri": "/{path}", "args": "{query}", "query_string": "{query}", "is_args": "?",
	"host": "{host}",
}

// slipsOf warns of slips in the fields of a rule.
func (n *linter) slipsOf(rule *Rule) {
	if at := foreignPlaceholder.FindStringSubmatchIndex(rule.To); at != nil {
		name := rule.To[at[2]:at[3]]
		meant, isNamed := ownPlaceholders[name]
		if !isNamed {
			meant = "{" + name + "}"
		}
		where := n.source.within(rule.to, utf8.RuneCountInString(rule.To[:at[0]]))
		n.found = append(n.found, n.source.errorAt(where, "visitors would be sent to an address with this $ in it; for $%s, write %s", name, meant))
	}
	if rule.limit != nil && !rule.hasBy && !rule.Limit.Exact && rule.Then != abi.Count {
		n.found = append(n.found, n.source.errorAt(placeOf(rule.limit),
			"this limit counts all visitors together, so the first %d shut out everybody else; add by: address to count each on their own, or by: all if that is meant",
			rule.Limit.Limit))
	}
}

const statusGone = 410

// endless warns of a refusal that has a first day and no last one.
func (n *linter) endless(condition ast.Expr) {
	for _, alternative := range joined(condition, operators.LogicalOr) {
		begins, ends := false, false
		for subject, d := range n.look(alternative) {
			if kind := factOf(subject); (kind == "time" || kind == "date") && !d.empty() {
				begins = begins || d.low > math.MinInt64
				ends = ends || d.high < math.MaxInt64
			}
		}
		if begins && !ends {
			n.warn(
				alternative,
				"this refuses visitors from then on for ever; add an end, such as && visit.time < timestamp(\"…\"), or status: 410 if there is none",
			)
		}
	}
}

// unreachable warns of the rule after one that applies to every visit.
func (g *generator) unreachable(rs *RuleSet, conditions []*checked) {
	for i, c := range conditions[:len(conditions)-1] {
		rule := &rs.Rules[i]
		if c.tree != nil && rule.Then == abi.Pass && literalOf(c.tree) == types.True {
			g.warnings = append(g.warnings, conditions[i+1].errorAt(0,
				"no visit gets here: the first rule that matches applies, and the one before passes every visit; move that one to the end"))
			return
		}
	}
}

// browserName warns of a browser's name that it has only at a desk, unless the condition shows that this is known.
func (n *linter) browserName(e ast.Expr, name string) {
	if !visit.HasOtherNames(name) {
		return
	}
	for _, literal := range strings.FieldsFunc(string(n.text), func(r rune) bool { return r == '"' || r == '\'' }) {
		if literal == visit.Desktop || literal != name && visit.Family(literal) == name {
			return
		}
	}
	n.warn(e, "on phones and tablets this browser has other names; write visit.browser_family == %q", name)
}

// bareLanguage warns of a language without a region, unless the condition names it with one too.
func (n *linter) bareLanguage(e ast.Expr, language string) {
	if len(language) >= 2 && !strings.Contains(language, "-") && !strings.Contains(string(n.text), language+"-") {
		n.warn(e, "this misses visitors whose language has a region, as most have, such as fr-CA or en-US; write visit.language.startsWith(%q)", language)
	}
}

// referrerBeginning warns of a referrer's beginning that was meant as its host.
func (n *linter) referrerBeginning(e ast.Expr, beginning string) {
	host := string(abi.HostOf([]byte(beginning)))
	if host == "" || !strings.HasPrefix(beginning, "http") {
		return
	}
	_, rest, _ := strings.Cut(beginning, "://")
	switch _, path, hasSlash := strings.Cut(rest, "/"); {
	case !hasSlash:
		n.warn(e, "this also matches other hosts that begin so, and misses the same host with or without www.; write visit.referrer_host == %q", host)
	case path == "":
		n.warn(e, "this misses the same host with or without www., and over http; write visit.referrer_host == %q", host)
	default:
		n.warn(e, "browsers tell other sites only the host that a visitor came from, not the page; write visit.referrer_host == %q", host)
	}
}

// hostWithWWW warns of a referrer's host that is written as in a browser's address bar.
func (n *linter) hostWithWWW(e ast.Expr, host string) {
	if bare, hasWWW := strings.CutPrefix(host, "www."); hasWWW {
		n.warn(e, "no visit has this value: visit.referrer_host leaves out www.; write %q", bare)
	}
}

// pathWarning returns the warning about a rule that reads the path, in a rule set that does not say whether it runs
// where no link is; nil if the rule does not.
func pathWarning(c *checked) *Error {
	var warning *Error
	ast.PreOrderVisit(c.tree, ast.NewExprVisitor(func(e ast.Expr) {
		if warning != nil || e.Kind() != ast.CallKind || len(operands(e.AsCall())) != 2 {
			return
		}
		subject, other := operands(e.AsCall())[0], operands(e.AsCall())[1]
		if name := textName(subject); name == "visit.path" || strings.HasPrefix(name, "visit.path.") {
			warning = c.errorf(subject, "rules see only visits to links, so a path without a link gets 404 before this is tried; add paths: all to the rule set, or paths: links if that is meant")
			warning.Path = pathBeginning(e.AsCall().FunctionName(), other)
		}
	}))
	return warning
}

// pathBeginning returns what a path begins with if it passes a test, at least a slash.
func pathBeginning(function string, operand ast.Expr) string {
	literal, _ := literalOf(operand).(types.String)
	text := string(literal)
	if function == "matches" {
		text = anchoredBeginning(text)
	}
	if function == "contains" || function == "endsWith" || !strings.HasPrefix(text, "/") {
		return "/"
	}
	return text
}

// anchoredBeginning returns the text that an expression has after its ^; empty if it has none, or cannot be used.
func anchoredBeginning(expression string) string {
	rest, isAnchored := strings.CutPrefix(expression, "^")
	tree, err := syntax.Parse(rest, syntax.Perl)
	if !isAnchored || err != nil || steps.Of(tree) > maxMeasured {
		return ""
	}
	program, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return ""
	}
	text, _ := program.Prefix()
	return text
}
