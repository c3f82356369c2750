package patterns

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// In an .htaccess file, Apache tries all rewrites before any Redirect.
var (
	rewriteRank  = Rank{stage: 0}
	redirectRank = Rank{stage: 1}
)

var apacheStatuses = map[string]int{"permanent": 301, "temp": 302, "seeother": 303, "gone": 410}

// apacheStatus returns the status that a word stands for, or 0.
func apacheStatus(word string) int {
	number, _ := strconv.Atoi(word) // Otherwise it is 0.
	return cmp.Or(number, apacheStatuses[strings.ToLower(word)])
}

// ApacheRedirect returns the rule for the words of Redirect, RedirectMatch, RedirectPermanent or RedirectTemp.
func ApacheRedirect(words []string) (Rule, error) {
	rule := Rule{Rank: redirectRank}
	directive, arguments := strings.ToLower(words[0]), words[1:]
	status := cmp.Or(apacheStatuses[strings.TrimPrefix(directive, "redirect")], http.StatusFound)
	if len(arguments) > 1 && apacheStatus(arguments[0]) != 0 {
		status, arguments = apacheStatus(arguments[0]), arguments[1:]
	}
	if rule.setStatus(status) != nil || len(arguments) == 0 || isRedirect(status) != (len(arguments) == 2) {
		return rule, ErrNotRedirect
	}
	from, to := arguments[0], arguments[len(arguments)-1]
	switch {
	case directive == "redirectmatch":
		rule.require(pathTest(from, false))
	case strings.HasSuffix(from, "/"):
		rule.require(test{subject: path, expression: "^" + regexp.QuoteMeta(from) + "(.*)$"})
	default:
		rule.require(test{subject: path, expression: "^" + regexp.QuoteMeta(from) + "(/.*)?$"})
	}
	if !isRedirect(status) {
		return rule, nil
	}
	if directive != "redirectmatch" {
		rule.to = literal(to) + groupMark(0, 1)
	} else if err := rule.setDestination(to, aliasVariables, rule.apacheVariable(nil)); err != nil {
		return rule, err
	}
	if !rule.hasQuery() {
		rule.keepQuery()
	}
	return rule, nil
}

var (
	aliasVariables   = regexp.MustCompile(`\\.|\$\d`)
	rewriteVariables = regexp.MustCompile(`\\.|[$%]\d|[$%]\{[^}]*\}`)

	apacheValues = map[string]string{
		"%{REQUEST_URI}": wholePath, "%{QUERY_STRING}": "{query}", "%{HTTP_HOST}": "{host}", "%{SERVER_NAME}": "{host}",
		"%{REQUEST_SCHEME}": "https",
	}
)

// apacheVariable returns what replaces variables, given the test of the last condition. The first test is the pattern.
func (r *Rule) apacheVariable(condition []int) func(found []string) (string, bool) {
	return func(found []string) (string, bool) {
		variable := found[0]
		number := int(variable[1] - '0')
		switch {
		case variable[0] == '\\':
			return literal(variable[1:]), true
		case variable[1] == '{':
			value, isKnown := apacheValues[strings.ToUpper(variable)]
			return value, isKnown
		case variable[0] == '$':
			return r.numbered([]int{0}, number), number > 0
		}
		mark := r.numbered(condition, number)
		if mark == "" || number == 0 {
			r.Remarks = append(r.Remarks,
				"has "+variable+" in its destination, which Apache replaces by nothing; here it begins an escape such as %20")
			return variable, true
		}
		return mark, true
	}
}

// Rewrite is a RewriteRule of Apache.
type Rewrite struct {
	// Base is the RewriteBase, ending in a slash.
	Base string
	// Conditions are the arguments of each RewriteCond, and Arguments those of the rule.
	Conditions [][]string
	Arguments  []string
	// IsEnclosed says that it also depends on a section around it, or on the rule before it.
	IsEnclosed bool
}

// flags are those of a rule or a condition, by their short names in upper case.
type flags map[string]string

var shortFlags = map[string]string{
	"REDIRECT":  "R",
	"NOCASE":    "NC",
	"ORNEXT":    "OR",
	"QSAPPEND":  "QSA",
	"QSDISCARD": "QSD",
	"NOESCAPE":  "NE",
	"LAST":      "L",
	"END":       "L",
	"FORBIDDEN": "F",
	"GONE":      "G",
	"PROXY":     "P",
	"CHAIN":     "C",
	"SKIP":      "S",
	"NEXT":      "N",
}

func flagsOf(words []string) flags {
	all := flags{}
	for flag := range strings.SplitSeq(strings.Trim(strings.Join(words, ","), "[]"), ",") {
		name, value, _ := strings.Cut(strings.ToUpper(strings.TrimSpace(flag)), "=")
		all[cmp.Or(shortFlags[name], name)] = value
	}
	return all
}

func (f flags) has(name string) bool {
	_, has := f[name]
	return has
}

// maxAlternatives is how many rules the conditions of one may become, one for each way to meet those joined by OR.
const maxAlternatives = 16

// Rules returns one rule for each way to meet the conditions.
func (w Rewrite) Rules() (rules []Rule, err error) {
	if len(w.Arguments) < 2 || w.IsEnclosed {
		return nil, ErrNotRedirect
	}
	ways, err := w.ways()
	if err != nil {
		return nil, err
	}
	for _, conditions := range ways {
		rule, err := w.rule(conditions)
		if errors.Is(err, ErrOnlyHTTP) {
			continue
		}
		if err != nil {
			return nil, err
		}
		rules = append(rules, rule)
	}
	if len(rules) == 0 {
		return nil, ErrOnlyHTTP
	}
	return rules, nil
}

// ways returns each choice of one condition from every run of those that are joined by OR.
func (w Rewrite) ways() ([][][]string, error) {
	ways := [][][]string{nil}
	var longer [][][]string
	for i, condition := range w.Conditions {
		if len(condition) < 2 {
			return nil, ErrNotRedirect
		}
		for _, way := range ways {
			longer = append(longer, append(slices.Clip(way), condition))
		}
		if len(longer) > maxAlternatives || i >= maxConditions {
			return nil, errors.New("has too many conditions; split it")
		}
		if !flagsOf(condition[2:]).has("OR") || i == len(w.Conditions)-1 {
			ways, longer = longer, nil
		}
	}
	return ways, nil
}

// maxConditions is how many conditions a rule may have.
const maxConditions = 64

// pattern returns a rule with the test of the rewrite's own pattern.
func (w Rewrite) pattern() Rule {
	rule := Rule{Rank: rewriteRank}
	pattern, isNegated := strings.CutPrefix(w.Arguments[0], "!")
	expression := rewritePattern(pattern, flagsOf(w.Arguments[2:]).has("NC"))
	rule.require(test{subject: path, expression: expression, isNegated: isNegated})
	return rule
}

func (w Rewrite) rule(conditions [][]string) (Rule, error) {
	rule, f := w.pattern(), flagsOf(w.Arguments[2:])
	rule.Remarks = w.fileRemarks()
	var last []int // The groups of a destination are those of the last condition that has any.
	for _, condition := range conditions {
		before := len(rule.tests)
		if err := rule.addCondition(condition); err != nil {
			return rule, err
		}
		if len(rule.tests) > before && !rule.tests[before].isNegated {
			last = []int{before}
		}
	}
	to := w.Arguments[1]
	status := rewriteStatus(f, to)
	switch {
	case f.has("P") || f.has("C") || f.has("S") || f.has("N"):
		return rule, ErrNotRedirect
	case rule.setStatus(status) != nil || isRedirect(status) && to == "-":
		return rule, ErrNotRedirect
	case rule.files == someFile:
		return rule, errOnlyFiles
	case !isRedirect(status):
		return rule, nil
	}
	if err := rule.setDestination(to, rewriteVariables, rule.apacheVariable(last)); err != nil {
		return rule, err
	}
	rule.applyFlags(f, w.Base)
	return rule, nil
}

// rewriteStatus returns the status that a rewrite answers with, or 0 if it stays within the server.
func rewriteStatus(f flags, to string) int {
	switch {
	case f.has("F"):
		return http.StatusForbidden
	case f.has("G"):
		return http.StatusGone
	case f.has("R") || strings.Contains(to, "://"):
		return cmp.Or(apacheStatus(f["R"]), http.StatusFound)
	}
	return 0
}

// applyFlags completes the destination of a rewrite.
func (r *Rule) applyFlags(f flags, base string) {
	if !strings.HasPrefix(r.to, "/") && !origin.MatchString(r.to) {
		r.to = literal(base) + r.to
	}
	if !f.has("NE") && strings.Contains(r.to, "#") {
		r.Remarks = append(r.Remarks, "has a # that Apache escapes, so it does not begin a fragment; add the NE flag if it should")
		r.to = strings.ReplaceAll(r.to, "#", "%23")
	}
	if f.has("B") && groupMarks.MatchString(r.to) {
		r.Remarks = append(r.Remarks, "escapes more characters in the rest of the path than rules do")
	}
	hadQuery := r.hasQuery()
	r.to = strings.TrimSuffix(r.to, "?")
	if !f.has("QSD") && (f.has("QSA") || !hadQuery) {
		r.keepQuery()
	}
	if hadQuery && !f.has("NE") && strings.Contains(r.to, "{query}") {
		r.Remarks = append(r.Remarks, "escapes the visitor's query twice without the NE flag; links pass it on as it is")
	}
}

// takesAll matches the beginning of an expression that matches from the first character on, if it matches at all.
var takesAll = regexp.MustCompile(`^\(?\.(?:[*+?]|\)?$)`)

// rewritePattern returns the expression for the whole path. In an .htaccess file patterns do not see its first slash;
// one that has it is from the server's configuration.
func rewritePattern(pattern string, ignoresCase bool) string {
	flags, expression := cutFlags(fromPCRE(pattern, ignoresCase))
	if strings.HasPrefix(expression, "^/") || strings.HasPrefix(expression, "^(/") {
		return pathTest(flags+expression, false).expression
	}
	var anchored strings.Builder
	for t := range tokens(expression) {
		anchored.WriteString(t.text)
		if t.text == "^" {
			anchored.WriteByte('/')
		}
	}
	switch {
	case anchored.Len() > len(expression):
		return flags + anchored.String()
	case takesAll.MatchString(expression) && !strings.Contains(expression, "|"):
		return flags + "^/" + expression
	}
	return flags + "^/.*?(?:" + expression + ")"
}

var (
	conditionSubjects = map[string]subject{
		"%{REQUEST_URI}":  path,
		"%{QUERY_STRING}": query,
		"%{HTTP_HOST}":    host,
		"%{SERVER_NAME}":  host,
		"%{HTTP:HOST}":    host,
	}
	// overHTTPS are the values of variables in a visit over HTTPS.
	overHTTPS = map[string]string{
		"%{HTTPS}": "on", "%{SERVER_PORT}": "443", "%{REQUEST_SCHEME}": "https", "%{HTTP:X-FORWARDED-PROTO}": "https",
		"%{ENV:HTTPS}": "on",
		// It has a value only after a rewrite within the server.
		"%{ENV:REDIRECT_STATUS}": "",
	}
	// otherComparison matches what is not a regular expression in a condition, such as -f and >5.
	otherComparison = regexp.MustCompile(`^(?:-[a-zA-Z]$|-(?:eq|ne|lt|le|gt|ge)|[<>])`)
)

// addCondition adds the test for the arguments of a RewriteCond.
func (r *Rule) addCondition(arguments []string) error {
	variable := strings.ToUpper(arguments[0])
	pattern, isNegated := strings.CutPrefix(arguments[1], "!")
	if fileTestOf(arguments) != "" {
		return r.requireFile(isNegated)
	}
	of, isSubject := conditionSubjects[variable]
	value, isOfHTTPS := overHTTPS[variable]
	if !isSubject && !isOfHTTPS || otherComparison.MatchString(pattern) {
		return fmt.Errorf("has a condition (RewriteCond %.60s) on something else than path, query or host; write the rule by hand", arguments[0])
	}
	if text, isEquality := strings.CutPrefix(pattern, "="); isEquality {
		pattern = exactly(strings.Trim(text, `"`))
	}
	expression := fromPCRE(pattern, flagsOf(arguments[2:]).has("NC"))
	if isOfHTTPS {
		return holdsOverHTTPS(expression, value, isNegated)
	}
	if name, isOne := onlyText(expression); of == host && isOne && !isNegated && len(r.Hosts) == 0 {
		r.Hosts = []string{strings.ToLower(name)}
	}
	r.require(test{subject: of, expression: expression, isNegated: isNegated})
	return nil
}

// holdsOverHTTPS returns ErrOnlyHTTP if a condition on a value does not hold.
func holdsOverHTTPS(expression, value string, isNegated bool) error {
	compiled, err := compile(expression)
	if err == nil && compiled.MatchString(value) == isNegated {
		return ErrOnlyHTTP
	}
	return err
}
