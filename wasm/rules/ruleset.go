package rules

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"suodi/wasm/abi"
)

// Limits of a rule set, in bytes where not said otherwise.
const (
	MaxSource = 256 << 10 // the YAML text
	MaxRules  = 256       // rules
	MaxTests  = 1024      // tests
	MaxWhen   = 16 << 10  // one condition
	MaxReason = 500       // a reason in one language
	MaxURL    = 2 << 10   // a route's URL
	MaxName   = 200       // the name of a rule or test
)

// Larger limits of a rule set with paths: all. Its rules beyond MaxRules must be of the kind that goes into an index.
const (
	MaxSiteSource = 2 << 20
	MaxSiteRules  = 5000 + MaxRules
)

// seesAllPaths matches the field that gives a rule set these limits, which must be known before it is read.
var seesAllPaths = regexp.MustCompile(`(?m)(?:^|[{,])[ \t]*["']?paths["']?[ \t]*:[ \t]*["']?all\b`)

// SourceLimit returns how long a rule set that is like this one may be, in bytes.
func SourceLimit(text []byte) int {
	if len(text) > MaxSource && seesAllPaths.Match(text[:min(len(text), MaxSiteSource)]) && !isCrowded(text) {
		return MaxSiteSource
	}
	return MaxSource
}

// isCrowded reports whether a text may have more values than fit into MaxSource. Each takes a hundred times the memory
// of its shortest spelling.
func isCrowded(text []byte) bool {
	marks := 0
	for _, mark := range []string{"\n", "\r", ",", "[", "{", ": ", "- ", "? ", ":\t", "-\t", "?\t"} {
		marks += bytes.Count(text, []byte(mark))
	}
	return marks > MaxSource/2
}

// releasedMaxWhen is the longest condition that version 0.3 accepted.
const releasedMaxWhen = 4 << 10

// RuleSet is a parsed rule set; only Parse makes one. Its conditions are not checked yet:
// Compile does that.
type RuleSet struct {
	Name   string
	Fail   abi.FailMode // "" = open
	Paths  string       // abi.AllPaths, or "links"; "" is the latter, but may be an oversight
	Params map[string]abi.Param
	Rules  []Rule
	Tests  []Case
	// MergesSlashes says that visit.path.decoded() has one slash for each run of them.
	MergesSlashes bool

	source *source
}

// Rule is one rule: when its condition holds, what happens.
type Rule struct {
	Name   string // "" = none
	When   string // CEL
	Then   abi.Action
	To     string   // the URL of a route, or a template of abi.AppendURL
	Reason abi.Text // of a deny or guide
	Page   abi.Page // of a deny
	// Limit is how many visits in a time the rule lets go on; it applies to those beyond. 0 seconds: none.
	Limit abi.Counted
	// IfMissing says that on a site the rule applies only if the origin answers 404 or 410.
	IfMissing bool
	Line      int // where it begins in the source

	when, to, limit *yaml.Node
	answer          *answerSource
	hasBy           bool
	isFaulty        bool // its fields have errors
}

// maxTitle is how much of a condition is used as a rule's name, in code points.
const maxTitle = 60

// title returns a rule's name for display: its name, else the beginning of its condition.
func (r *Rule) title() string {
	if r.Name != "" {
		return r.Name
	}
	title := []rune(strings.Join(strings.Fields(r.When), " "))
	if len(title) > maxTitle {
		return string(title[:maxTitle]) + "…"
	}
	return string(title)
}

// titleOf returns the title of a rule, from 0. Among thousands, one without a name is known by its line.
func (rs *RuleSet) titleOf(i int) string {
	if rule := &rs.Rules[i]; rule.Name == "" && len(rs.Rules) > MaxRules {
		return "line " + strconv.Itoa(rule.Line)
	}
	return rs.Rules[i].title()
}

// Parse reads a rule set. Its errors are of type *Error, several joined; Errors returns
// them one by one.
func Parse(text []byte) (*RuleSet, error) {
	rs, err := parse(text)
	if err != nil {
		return nil, err
	}
	return rs, nil
}

// parse is Parse, but returns with the errors what could be read, if anything.
func parse(text []byte) (*RuleSet, error) {
	r := &reader{source: newSource("")}
	switch {
	case len(text) > SourceLimit(text):
		r.failAt(place{1, 1}, "the rule set is %d bytes long; the limit is %d", len(text), SourceLimit(text))
		return nil, r.err()
	case !utf8.Valid(text):
		r.failAt(place{1, 1}, "the rule set is not UTF-8")
		return nil, r.err()
	}
	r.source = newSource(string(text))
	root := r.document(string(text))
	if root == nil {
		return nil, r.err()
	}
	rs := &RuleSet{source: r.source}
	r.mapping(root, "a rule set", map[string]field{
		"name": func(n *yaml.Node) {
			if rs.Name = r.text(n, "name", MaxName); rs.Name != "" && !abi.ValidName(rs.Name) {
				r.fail(n, "name is %q; it must be lower-case letters, digits, - and _, starting with a letter, at most 63 characters", rs.Name)
			}
		},
		"fail": func(n *yaml.Node) {
			if i := r.choice(n, "fail", string(abi.FailOpen), string(abi.FailClosed)); i >= 0 {
				rs.Fail = []abi.FailMode{abi.FailOpen, abi.FailClosed}[i]
			}
		},
		"paths": func(n *yaml.Node) {
			if r.choice(n, "paths", "links", abi.AllPaths) >= 0 {
				rs.Paths = n.Value
			}
		},
		"merge_slashes": func(n *yaml.Node) { rs.MergesSlashes = r.boolean(n, "merge_slashes") },
		"params":        func(n *yaml.Node) { rs.Params = r.params(n) },
		"rules": func(n *yaml.Node) {
			r.list(n, "rules", ruleLimit(root), func(item *yaml.Node) { rs.Rules = append(rs.Rules, r.rule(item)) })
		},
		"tests": func(n *yaml.Node) {
			r.list(n, "tests", MaxTests, func(item *yaml.Node) { rs.Tests = append(rs.Tests, r.test(item)) })
		},
	})
	if len(r.errs) == 0 {
		if rs.Name == "" {
			r.fail(root, `a rule set needs a "name"`)
		}
		if len(rs.Rules) == 0 {
			r.fail(root, `a rule set needs "rules"`)
		}
	}
	if len(r.errs) == 0 {
		for i := range rs.Tests {
			r.canonical(rs.Params, &rs.Tests[i])
		}
	}
	return rs, r.err()
}

// ruleLimit returns how many rules the root of a rule set may have.
func ruleLimit(root *yaml.Node) int {
	for i := 0; i+1 < len(root.Content); i += 2 {
		if root.Content[i].Value == "paths" && root.Content[i+1].Value == abi.AllPaths {
			return MaxSiteRules
		}
	}
	return MaxRules
}

// verdicts are the values of "then" and "expect".
var verdicts = []string{"pass", "allow", "deny", "guide", "route"}

// rule reads one rule.
func (r *reader) rule(n *yaml.Node) Rule {
	rule := Rule{Line: n.Line, answer: &answerSource{}}
	errorsBefore := len(r.errs)
	hasAction := false
	var reason, to, page, ifMissing *yaml.Node
	ok := r.mapping(n, "a rule", r.answerFields(rule.answer, map[string]field{
		"name": func(n *yaml.Node) { rule.Name = r.text(n, "name", MaxName) },
		"when": func(n *yaml.Node) {
			rule.when = n
			if n.Kind == yaml.ScalarNode && n.Tag == "!!bool" {
				rule.When = n.Value // when: true
				return
			}
			rule.When = r.text(n, "when", MaxWhen)
		},
		"then": func(n *yaml.Node) {
			if i := r.choice(n, "then", append(slices.Clone(verdicts), "log")...); i >= 0 {
				rule.Then, hasAction = abi.Action(i), true
			}
		},
		"limit": func(n *yaml.Node) {
			rule.limit = n
			r.limit(n, &rule.Limit)
		},
		"by": func(n *yaml.Node) {
			rule.hasBy = true
			if i := r.choice(n, "by", "all", "address", "network"); i > 0 {
				rule.Limit.By = n.Value
			}
		},
		"if_missing": func(n *yaml.Node) { ifMissing, rule.IfMissing = n, r.boolean(n, "if_missing") },
		"exact":      func(n *yaml.Node) { rule.Limit.Exact = r.boolean(n, "exact") },
		"to":         func(n *yaml.Node) { to, rule.to, rule.To = n, n, r.url(n) },
		"reason":     func(n *yaml.Node) { reason, rule.Reason = n, r.reason(n) },
		"page": func(n *yaml.Node) {
			if page = n; r.choice(n, "page", string(abi.PageNotFound)) >= 0 {
				rule.Page = abi.PageNotFound
			}
		},
	}))
	if hasAction {
		r.checkAnswer(rule.answer, rule.Then)
		r.checkIfMissing(&rule, ifMissing)
	}
	switch {
	case !ok:
	case rule.when == nil:
		r.fail(n, `a rule needs "when"`)
	case !hasAction:
		if !hasKey(n, "then") {
			r.fail(n, `a rule needs "then"`)
		}
	case rule.Limit.By != "" && rule.Limit.Seconds == 0 && !hasKey(n, "limit"):
		r.fail(n, `"by" says whose visits a limit counts; add a limit, such as limit: 500/hour`)
	case rule.Limit.Exact && (rule.Limit.By != "" || rule.Limit.Seconds < 60):
		r.fail(n, `"exact" makes all edges share a limit; it needs a limit per minute, hour or day, without "by"`)
	case (rule.Then == abi.Allow || rule.Then == abi.Pass) && hasKey(n, "limit"):
		r.fail(n, "%s cannot have a limit; only deny, guide, route and log can: they apply to the visits beyond it", rule.Then)
	case rule.Then == abi.Count: // it may have what it will need once it does more
	case reason != nil && rule.Then != abi.Deny && rule.Then != abi.Guide:
		r.fail(reason, "only deny and guide show a reason, not %s", rule.Then)
	case page != nil && rule.Then != abi.Deny:
		r.fail(page, "only deny shows another page, not %s", rule.Then)
	case to != nil && rule.Then != abi.Route:
		r.fail(to, "only route goes to a URL, not %s", rule.Then)
	case page != nil && rule.answer.statusAt != nil:
		r.fail(page, "page and status cannot be used together; status: 404 shows the same page")
	case to == nil && rule.Then == abi.Route && !rule.answer.isEmpty():
		r.fail(n, `route needs "to", the URL; to keep the link's own destination, write then: pass`)
	case to == nil && rule.Then == abi.Route:
		r.fail(n, `route needs "to", the URL`)
	}
	rule.isFaulty = len(r.errs) > errorsBefore || len(r.errs) == maxErrors
	return rule
}

var limitForm = regexp.MustCompile(`^([0-9]{1,9}) ?/ ?(second|minute|hour|day)$`)

// limit reads a limit such as 500/hour.
func (r *reader) limit(n *yaml.Node, c *abi.Counted) {
	found := limitForm.FindStringSubmatch(n.Value)
	if found == nil {
		r.fail(n, "limit is %s; it must be a number of visits and a time, such as 500/hour (second, minute, hour or day)", describe(n))
		return
	}
	limit, _ := strconv.Atoi(found[1]) // it has digits only
	if limit == 0 {
		r.fail(n, "a limit of 0 does not let any visits through; to apply the rule to every visit, leave out the limit")
		return
	}
	c.Limit, c.Seconds = uint32(limit), map[string]uint32{"second": 1, "minute": 60, "hour": 3600, "day": 86400}[found[2]]
}

// reason reads a text for both languages, or one for each.
func (r *reader) reason(n *yaml.Node) abi.Text {
	var t abi.Text
	if n.Kind != yaml.MappingNode {
		s := r.text(n, "reason", MaxReason)
		return abi.Text{Zh: s, En: s}
	}
	r.mapping(n, "reason", map[string]field{
		"zh": func(n *yaml.Node) { t.Zh = r.text(n, "zh", MaxReason) },
		"en": func(n *yaml.Node) { t.En = r.text(n, "en", MaxReason) },
	})
	return t
}

// url reads the URL of a route.
func (r *reader) url(n *yaml.Node) string {
	s := r.text(n, "to", MaxURL)
	if s == "" {
		return ""
	}
	if err := checkURL(s); err != nil {
		r.fail(n, "to: %v", err)
	}
	return s
}

func hasKey(n *yaml.Node, key string) bool {
	for i := 0; i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return true
		}
	}
	return false
}
