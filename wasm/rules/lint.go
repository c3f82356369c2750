package rules

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"

	"suodi/wasm/visit"
	"suodi/wasm/visit/useragent"
)

// domain is the set of values that a fact can have: a range of numbers or some words.
type domain struct {
	low, high int64
	words     []string // nil for numbers
}

func (d domain) empty() bool {
	return d.words == nil && d.low > d.high || d.words != nil && len(d.words) == 0
}

// and returns the intersection.
func (d domain) and(other domain) domain {
	if d.words != nil && other.words != nil {
		common := []string{}
		for _, word := range d.words {
			if slices.Contains(other.words, word) {
				common = append(common, word)
			}
		}
		return domain{words: common}
	}
	return domain{low: max(d.low, other.low), high: min(d.high, other.high)}
}

// linter finds conditions that are never or always true and warns their author: a rule
// that never matches is harmless but useless.
type linter struct {
	*condition
	found []error
	// looked has the results of look, which others ask for again: without them, nested negations
	// would be examined twice at each level.
	looked map[ast.Expr]map[string]domain
	// excludes is the first condition that excludes a country; nil: none.
	excludes ast.Expr
}

func newLinter(c *condition) *linter {
	return &linter{condition: c, looked: map[ast.Expr]map[string]domain{}}
}

func (n *linter) warn(e ast.Expr, format string, args ...any) {
	n.found = append(n.found, n.errorf(e, format, args...))
}

// look checks a condition and returns the values that facts must have for it to hold.
func (n *linter) look(e ast.Expr) map[string]domain {
	needs, found := n.looked[e]
	if !found {
		needs = n.examine(e)
		n.looked[e] = needs
	}
	return needs
}

func (n *linter) examine(e ast.Expr) map[string]domain {
	if e.Kind() != ast.CallKind {
		return nil
	}
	call := e.AsCall()
	args := operands(call)
	switch name := call.FunctionName(); name {
	case operators.LogicalAnd:
		return n.both(e, n.look(args[0]), n.look(args[1]))
	case operators.LogicalOr, operators.LogicalNot, operators.Conditional:
		for _, arg := range args {
			n.look(arg)
		}
		if name == operators.LogicalNot && args[0].Kind() == ast.CallKind {
			n.abroad(e, operands(args[0].AsCall())[0])
		}
		if name == operators.LogicalOr {
			n.either(e, args[0], args[1])
		}
	case operators.Equals, operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals:
		a, b := args[0], args[1]
		if a.Kind() == ast.LiteralKind {
			a, b, name = b, a, mirrored[name]
		}
		return n.compare(name, a, []ast.Expr{b})
	case operators.NotEquals:
		a, b := args[0], args[1]
		if a.Kind() == ast.LiteralKind {
			a, b = b, a
		}
		n.compare(operators.Equals, a, []ast.Expr{b})
		n.abroad(e, a)
	case "contains", "endsWith":
		n.part(e, args[0], args[1])
	case "startsWith":
		if args[0].Kind() == ast.IdentKind && args[1].Kind() == ast.LiteralKind {
			n.shape(args[0].AsIdent(), args[1], fmt.Sprint(args[1].AsLiteral().Value()))
		}
		if beginning, isText := literalOf(args[1]).(types.String); isText && textName(args[0]) == "visit.referrer" {
			n.referrerBeginning(args[1], string(beginning))
		}
	case operators.In:
		if args[1].Kind() == ast.IdentKind && args[1].AsIdent() == "visit.platforms" {
			return one(args[0])
		}
		if args[1].Kind() == ast.ListKind {
			return n.compare(operators.Equals, args[0], args[1].AsList().Elements())
		}
	}
	return nil
}

var mirrored = map[string]string{
	operators.Equals: operators.Equals, operators.Less: operators.Greater, operators.LessEquals: operators.GreaterEquals,
	operators.Greater: operators.Less, operators.GreaterEquals: operators.LessEquals,
}

// both joins the requirements of two sides of &&.
func (n *linter) both(e ast.Expr, left, right map[string]domain) map[string]domain {
	joined := map[string]domain{}
	for subject, d := range left {
		joined[subject] = d
	}
	for subject, d := range right {
		if other, ok := joined[subject]; ok {
			if !d.empty() && !other.empty() && d.and(other).empty() {
				hint := "write || if either may be true"
				if subject == "visit.hour" {
					hint = "for a range that includes midnight, write ||"
				}
				n.warn(e, "this is never true: no %s matches both sides of &&; %s", subject, hint)
			}
			d = d.and(other)
		}
		joined[subject] = d
	}
	for _, sides := range [][2]map[string]domain{{left, right}, {right, left}} {
		apps := slices.Concat(sides[0]["visit.platform"].words, sides[0]["app"].words)
		if _, version := sides[1]["visit.browser_major"]; version && len(apps) > 0 &&
			!slices.Contains(appBrowsers, apps[0]) {
			n.warn(
				e,
				"visit.browser_major is the version of the browser inside %s; for the app's own, write visit.app_version < \"8.0.30\"",
				apps[0],
			)
		}
	}
	return joined
}

// appBrowsers are the platforms whose version is that of their browser.
var appBrowsers = []string{visit.Browser, visit.WebView, "baidu", "quark", "uc", "qqbrowser"}

// one returns the requirement of a platform id, given that a visit has one app, one
// system and one kind of device.
func one(id ast.Expr) map[string]domain {
	text, _ := literalOf(id).(types.String)
	known, _ := visit.Shipped().ByID(string(text))
	subject := map[visit.Kind]string{visit.App: "app", visit.OS: "system", visit.Form: "form of device"}[known.Kind]
	if subject == "" {
		return nil
	}
	return map[string]domain{subject: {words: []string{known.ID}}}
}

// remainder warns of a number that is not a remainder of the division.
func (n *linter) remainder(operator string, subject ast.Expr, literals []ast.Expr) {
	args := subject.AsCall().Args()
	divisor, ok := literalOf(args[1]).(types.Int)
	if !ok || divisor <= 0 || args[0].Kind() != ast.IdentKind || factNamed(args[0].AsIdent()) == nil {
		return // a fact is never negative
	}
	for _, e := range literals {
		if literal, ok := literalOf(e).(types.Int); ok && reach(operator, int64(literal)).and(domain{low: 0, high: int64(divisor) - 1}).empty() {
			n.warn(e, "no visit has this value: %% %d gives 0 to %d", divisor, divisor-1)
		}
	}
}

// subtraction warns of a - between literals that was meant as part of a date or a range.
func (n *linter) subtraction(name, operator string, e ast.Expr) {
	if e.Kind() != ast.CallKind || e.AsCall().FunctionName() != operators.Subtract || literalOf(e.AsCall().Args()[1]) == nil {
		return
	}
	switch first := e.AsCall().Args()[0]; {
	case name == "visit.date":
		n.warn(e, "this is a subtraction; a date is written 20261224")
	case operator == operators.Equals && literalOf(first) != nil:
		n.warn(e, "this is a subtraction; a range is written 8 <= %s && %[1]s <= 20", name)
	}
}

// compare returns the values with which a subject satisfies a comparison with one of the
// literals, and warns of literals that it never satisfies.
func (n *linter) compare(operator string, subject ast.Expr, literals []ast.Expr) map[string]domain {
	name, number := "", ""
	switch subject.Kind() {
	case ast.IdentKind:
		name = subject.AsIdent()
		if f := factNamed(name); f == nil || f.kind != integer && f.kind != country && f.kind != platform && f.kind != device && f.kind != text {
			return nil
		}
		number = name[len("visit."):]
	case ast.CallKind:
		switch call := subject.AsCall(); call.FunctionName() {
		case operators.Modulo:
			n.remainder(operator, subject, literals)
			return nil
		case "lowerAscii":
			for _, e := range literals {
				if text, ok := literalOf(e).(types.String); ok && strings.ToLower(string(text)) != string(text) {
					n.warn(e, "no visit has this value: lowerAscii returns only lower-case letters")
				}
			}
			return nil
		}
		number = subject.AsCall().FunctionName()
		if rangeOf(number).says == "" || subject.AsCall().Args()[0].Kind() != ast.IdentKind {
			return nil
		}
		args := subject.AsCall().Args()
		name = fmt.Sprintf("%s(%s)", number, args[0].AsIdent())
		if len(args) > 1 {
			name = fmt.Sprintf("%s(%s, %v)", number, args[0].AsIdent(), args[1].AsLiteral())
		}
	default:
		return nil
	}
	all := domain{low: math.MaxInt64, high: math.MinInt64}
	for _, e := range literals {
		if e.Kind() != ast.LiteralKind {
			n.subtraction(name, operator, e)
			return nil
		}
		switch literal := e.AsLiteral().(type) {
		case types.Int:
			d := reach(operator, int64(literal))
			if known := rangeOf(number); known.says != "" && known.and(d).empty() {
				n.warn(e, "no visit has this value: %s is %s", name, known.says)
				continue
			}
			if number == "date" {
				n.date(e, operator, int64(literal))
			}
			all.low, all.high = min(all.low, d.low), max(all.high, d.high)
		case types.String:
			if f := factNamed(name); f != nil && f.version {
				return nil // A version is neither one of some words nor in a range of numbers.
			}
			n.word(name, e, string(literal))
			all.words = append(all.words, string(literal))
		default:
			return nil
		}
	}
	return map[string]domain{name: all}
}

// date warns of a date that does not exist.
func (n *linter) date(e ast.Expr, operator string, date int64) {
	_, err := time.Parse("20060102", fmt.Sprint(date))
	switch {
	case err == nil:
	case operator == operators.Equals:
		n.warn(e, "no visit has this value: that date does not exist")
	default:
		n.warn(e, "that date does not exist; a date is written as year, month and day, such as 20261224")
	}
}

// reach returns the numbers x for which x operator n holds.
func reach(operator string, n int64) domain {
	d := domain{low: math.MinInt64, high: math.MaxInt64}
	switch operator {
	case operators.Equals:
		d.low, d.high = n, n
	case operators.Less:
		d.high = max(n, math.MinInt64+1) - 1
	case operators.LessEquals:
		d.high = n
	case operators.Greater:
		d.low = min(n, math.MaxInt64-1) + 1
	case operators.GreaterEquals:
		d.low = n
	}
	return d
}

// word warns of a text that a fact never equals.
func (n *linter) word(fact string, e ast.Expr, word string) {
	if f := factNamed(fact); f != nil && f.meantWord(word) != "" {
		n.warn(e, "no visit has this value: write %s", f.meantWord(word))
	}
	switch fact {
	case "visit.country":
		if meant, wrong := notCountries[word]; wrong {
			n.warn(e, "no visit has the country %q: %s", word, meant)
		}
	case "visit.platform":
		switch known, _ := visit.Shipped().ByID(word); known.Kind {
		case visit.OS:
			n.warn(e, "no visit has this value: visit.platform is an app, a browser or a crawler; write visit.os == %q, or %[1]q in visit.platforms", word)
		case visit.Form:
			n.warn(e, "no visit has this value: visit.platform is an app, a browser or a crawler; write visit.device == %q, or %[1]q in visit.platforms", word)
		case visit.General:
			if word != visit.Browser && word != visit.WebView {
				n.warn(e, "no visit has this value: visit.platform is the app or crawler itself; write %q in visit.platforms", word)
			}
		}
	case "visit.browser", "visit.browser_family":
		if name := browserNames[strings.ToLower(word)]; name != "" && name != word {
			n.warn(e, "no visit has this value: the name is %q", name)
		} else if word != "" && !useragent.Mentions(word) {
			n.warn(e, "no browser is known by this name: `suodi filter run --ua` shows what a browser is called")
		} else if fact == "visit.browser" {
			n.browserName(e, word)
		} else if family := visit.Family(word); family != word {
			n.warn(e, "no visit has this value: the name is %q", family)
		}
	case "visit.language":
		if primary, _, _ := strings.Cut(word, "-"); len(primary) > 3 || strings.Contains(word, "_") {
			n.warn(e, `no visit has this value: visit.language is a code such as "en" or "zh-CN"`)
		} else if word == "zh" {
			n.warn(e, `hardly any visit has this value: browsers send zh-CN or zh-TW; write visit.language.startsWith("zh")`)
		} else {
			n.bareLanguage(e, word)
		}
	case "visit.referrer_host":
		n.hostWithWWW(e, word)
	case "visit.requested_with":
		if word != "" && word != "XMLHttpRequest" && !strings.Contains(word, ".") {
			n.warn(e, "no visit has this value: visit.requested_with is an app's package, such as com.tencent.mm")
		}
	case "visit.path", "visit.host", "visit.slug", "visit.query", "visit.referrer":
		n.shape(fact, e, word)
	case "visit.os":
		if known, ok := visit.Shipped().ByID(word); ok && known.Kind != visit.OS {
			n.warn(e, "no visit has this value: visit.os holds the operating system; write %q in visit.platforms", word)
		}
	}
}

// abroad notes a condition that excludes a country: visitors whose country is not known meet it,
// too, unless it mentions them.
func (n *linter) abroad(e, subject ast.Expr) {
	if n.excludes == nil && subject.Kind() == ast.IdentKind && subject.AsIdent() == "visit.country" && !strings.Contains(string(n.text), "ZZ") {
		n.excludes = e
	}
}

// part warns of a search in the referrer that was meant for its host.
func (n *linter) part(e, subject, part ast.Expr) {
	host, _ := literalOf(part).(types.String)
	if subject.Kind() == ast.IdentKind && subject.AsIdent() == "visit.referrer" && strings.Contains(string(host), ".") && !strings.ContainsAny(string(host), "/:?") {
		n.warn(e, "this matches any address with %q in it, including other hosts and pages; to compare the host, write visit.referrer_host == %[1]q", strings.TrimPrefix(string(host), "."))
	}
}

// shape warns of a text that a part of an address never begins with.
func (n *linter) shape(fact string, e ast.Expr, text string) {
	hint := ""
	switch {
	case text == "":
	case fact == "visit.path" && text[0] != '/':
		hint = "begins with a slash"
	case fact == "visit.host" && (strings.ContainsAny(text, "/:") || text != strings.ToLower(text)):
		hint = "is a name in lower-case letters, such as go.example.org"
	case fact == "visit.referrer" && !strings.Contains(text, ":") && strings.Contains(text, "."):
		hint = "begins with https://"
	case fact == "visit.slug" && text[0] == '/':
		hint = "does not begin with a slash"
	case fact == "visit.query" && text[0] == '?':
		hint = "does not begin with a question mark"
	}
	if hint != "" {
		n.warn(e, "no visit has this value: %s %s", fact, hint)
	}
}

// browserNames maps common names of browsers to those of uap-core's rules.
var browserNames = map[string]string{
	"chrome": "Chrome", "google chrome": "Chrome", "safari": "Safari", "firefox": "Firefox", "edge": "Edge", "microsoft edge": "Edge",
	"opera": "Opera", "internet explorer": "IE", "ie": "IE", "samsung": "Samsung Internet", "samsung browser": "Samsung Internet",
	"samsung internet": "Samsung Internet", "mobile safari": "Mobile Safari", "chrome mobile": "Chrome Mobile",
}

// notCountries are codes that are mistaken for a country's and never occur in address
// databases.
var notCountries = map[string]string{
	"UK": "the United Kingdom is GB", "EN": "England is in GB", "SU": "Russia is RU", "EL": "Greece is GR",
	"EU": "its countries have their own codes", "JA": "Japan is JP", "KO": "South Korea is KR", "ZH": "China is CN",
	"CS": "Czechia is CZ, Serbia RS", "DA": "Denmark is DK", "YU": "Serbia is RS", "TP": "East Timor is TL", "BU": "Myanmar is MM",
	"AN": "its islands are CW, SX and BQ", "SW": "Switzerland is CH, Sweden SE", "HI": "India is IN", "UN": "use a specific country's code",
	"XX": "unknown is ZZ",
}
