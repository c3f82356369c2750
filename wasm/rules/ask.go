package rules

import (
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"

	"suodi/wasm/abi"
)

// What conditions ask beyond the facts: headers, cookies, decoded texts, and named lists. The host answers
// before the call: see abi.Ask.

var (
	listType  = cel.OpaqueType("list of entries")
	visitType = cel.OpaqueType("visit")
)

// askOptions declare what can be asked.
func askOptions() []cel.EnvOption {
	return []cel.EnvOption{
		cel.Variable("lists", cel.MapType(cel.StringType, listType)),
		cel.Variable("visit", visitType),
		cel.Function("header", cel.MemberOverload("visit_header", []*cel.Type{visitType, cel.StringType}, cel.StringType)),
		cel.Function("cookie", cel.MemberOverload("visit_cookie", []*cel.Type{visitType, cel.StringType}, cel.StringType)),
		cel.Function("decoded", cel.MemberOverload("string_decoded", []*cel.Type{cel.StringType}, cel.StringType)),
		cel.Function(operators.In,
			cel.Overload("in_named_list", []*cel.Type{cel.StringType, listType}, cel.BoolType),
			cel.Overload("in_networks", []*cel.Type{addressType, listType}, cel.BoolType)),
	}
}

// listNamed returns the list that an expression names, or "".
func listNamed(e ast.Expr) string {
	name, _ := strings.CutPrefix(selected(e), "lists.")
	if name == selected(e) {
		return ""
	}
	return name
}

// asksVisit reports whether a call is visit.header(…) or visit.cookie(…).
func asksVisit(call ast.CallExpr) bool {
	return (call.FunctionName() == "header" || call.FunctionName() == "cookie") && call.IsMemberFunction() &&
		call.Target().Kind() == ast.IdentKind && call.Target().AsIdent() == "visit"
}

// otherNames are the facts that hold what a header does.
var otherNames = map[string]string{
	"user-agent": "visit.user_agent", "referer": "visit.referrer", "accept-language": "visit.language", "x-requested-with": "visit.requested_with", "host": "visit.host",
	"cookie": `visit.cookie("name")`, "x-forwarded-for": "visit.ip",
}

// asking returns how a manifest writes the text that an expression reads.
func (g *generator) asking(e ast.Expr) (string, error) {
	switch {
	case e.Kind() == ast.IdentKind && e.AsIdent() == "link.campaign":
		return "campaign", nil
	case e.Kind() == ast.IdentKind && strings.HasPrefix(e.AsIdent(), "visit."):
		return e.AsIdent()[len("visit."):], nil
	case e.Kind() != ast.CallKind:
		return "", g.errorf(e, "not supported: only data sent with the visit can be used here, such as visit.path")
	}
	call := e.AsCall()
	if call.FunctionName() == "decoded" {
		return g.asking(call.Target()) // lists are compared with decoded texts
	}
	name, ok := "", false
	if len(call.Args()) == 1 {
		text, isText := literalOf(call.Args()[0]).(types.String)
		name, ok = string(text), isText
	}
	switch from := call.FunctionName(); {
	case from != "value" && from != "header" && from != "cookie":
		return "", g.errorf(e, "not supported: only data sent with the visit can be used here, such as visit.path")
	case !ok || name == "" || strings.ContainsAny(name, " &=;,"):
		return "", g.errorf(call.Args()[0], "must be a name in quotation marks, as in visit.%s(\"name\")", from)
	case from == "header" && otherNames[strings.ToLower(name)] != "":
		return "", g.errorf(call.Args()[0], "write %s", otherNames[strings.ToLower(name)])
	case from == "header" && g.crawlerBan != "" && sentByPrograms(name):
		return "", g.errorf(call.Args()[0], "%s, and crawlers send a different %s than people do", g.crawlerBan, name)
	default:
		return from + " " + name, nil
	}
}

// sentByPrograms reports whether browsers send a header by themselves, so that crawlers differ from them.
func sentByPrograms(name string) bool {
	name = strings.ToLower(name)
	return strings.HasPrefix(name, "accept") || strings.HasPrefix(name, "sec-") || slices.Contains([]string{"from", "connection", "upgrade-insecure-requests", "cache-control", "dnt", "te"}, name)
}

// asked generates a reference to the answer to an ask: 0 if it is empty.
func (g *generator) asked(e ast.Expr, ask string) (c code, err error) {
	g.depends = true
	if ask == decodedPath.of && g.mergesSlashes {
		ask = abi.AskMergedPath
	}
	at := slices.Index(g.asks, ask)
	if at < 0 {
		at, g.asks = len(g.asks), append(g.asks, ask)
		if _, err := abi.ParseAsks(g.asks); err != nil {
			return nil, g.errorf(e, "%v", err)
		}
	}
	c = g.read(opI32Load16, abi.OffAsked)
	c.load(opI32Load, visitAddress+uint32(4*at))
	return c, nil
}

// askedFact generates a fact that is not in the visit's head.
func (g *generator) askedFact(e ast.Expr, f *fact) (value, error) {
	answer, err := g.asked(e, f.asked().Name)
	if f.kind == text {
		return value{kind: text, expr: e, code: answer, given: true, extent: extent{most: abi.MaxAsked}}, err
	}
	answer.i32(0xffff) // the offset of its eight bytes
	answer.op(opI32And)
	if f.kind == boolean {
		answer.load(opI32Load8, visitAddress)
	} else {
		answer.load(opI64Load, visitAddress)
	}
	return value{kind: f.kind, expr: e, code: answer}, err
}

// inList generates a in lists.name.
func (g *generator) inList(e, a ast.Expr, name string) (code, error) {
	source, err := g.asking(a)
	if err != nil {
		return nil, err
	}
	if g.crawlerBan != "" && (source == "user_agent" || source == "browser") {
		return nil, g.errorf(a, "%s; so compare the user agent only with strings written in the rule", g.crawlerBan)
	}
	c, err := g.asked(e, source+" in "+name)
	c.i32(0)
	c.op(opI32Ne)
	return c, err
}

// askedText generates visit.header("…"), visit.cookie("…") and decoded().
func (g *generator) askedText(e ast.Expr) (value, error) {
	source, err := g.asking(e)
	if err != nil {
		return value{}, err
	}
	if from, _, _ := strings.Cut(source, " "); e.AsCall().FunctionName() == "decoded" && from != "value" && from != "path" {
		return value{}, g.errorf(e, `only visit.path and visit.query.value("name") are sent encoded`)
	}
	v := value{kind: text, expr: e, given: true, extent: extent{most: abi.MaxAsked}}
	v.code, err = g.asked(e, source)
	return v, err
}
