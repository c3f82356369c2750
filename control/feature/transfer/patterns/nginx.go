package patterns

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
)

// The stages in which nginx tries what a server has.
const (
	inServer = iota
	inExactLocation
	inPreferredLocation
	inRegexLocation
	inPrefixLocation
	afterLocation // deny, and the location that try_files falls back to
)

// nginxRule is a rule while the blocks around its directive are read.
type nginxRule struct {
	Rule
	// last are the tests of the last regular expression, which $1 refers to.
	last []int
}

// Nginx returns the rules for the words of return, rewrite, deny or an entry of a map, in some blocks within a server.
// The innermost location among them must have been read to its end, and all others of its server.
func Nginx(within *Location, blocks [][]string, words []string) (rules []Rule, err error) {
	if len(blocks) > 0 && blocks[0][0] == "map" {
		rule, err := NginxEntry(blocks[0][min(1, len(blocks[0])-1)], words)
		return []Rule{rule}, err
	}
	if !within.isNamed() {
		rule, err := within.rule(blocks, words)
		return []Rule{rule}, err
	}
	callers := within.server.callers[within.text]
	if len(callers) == 0 || len(callers) > maxAlternatives {
		return nil, ErrNotRedirect
	}
	for _, caller := range callers {
		rule, err := caller.rule(append(caller.blocks(), blocks[1:]...), words)
		if err != nil {
			return nil, err
		}
		rule.Rank, rule.files = Rank{stage: afterLocation}, noFile
		rules = append(rules, rule)
	}
	return rules, nil
}

func (l *Location) rule(blocks [][]string, words []string) (_ Rule, err error) {
	r := nginxRule{Rule: Rule{location: l}}
	for _, block := range blocks {
		if err := r.enter(block); err != nil {
			return r.Rule, err
		}
	}
	switch words[0] {
	case "rewrite":
		err = r.answerWithRewrite(words[1:])
	case "return":
		err = r.answerWithReturn(words[1:])
	default:
		err = r.answerWithDeny(words)
	}
	if err == nil && r.files == someFile {
		err = errOnlyFiles
	}
	return r.Rule, err
}

// enter adds what a block requires.
func (r *nginxRule) enter(block []string) error {
	switch block[0] {
	case "location":
		return r.enterLocation(block[1:])
	case "if":
		return r.enterIf(block[1:])
	}
	return ErrNotRedirect
}

// answerWithDeny makes the rule refuse, if the words do so for every visitor of a location.
func (r *nginxRule) answerWithDeny(words []string) error {
	if strings.Join(words, " ") != "deny all" || r.location.allows || r.location == r.location.server {
		return ErrNotRedirect
	}
	r.Rank = Rank{stage: afterLocation}
	return r.setStatus(http.StatusForbidden)
}

// NginxEntry returns the rule for a key and a value in a map of a variable.
func NginxEntry(variable string, words []string) (Rule, error) {
	r := nginxRule{Rule: Rule{Status: http.StatusFound}}
	if len(words) != 2 || words[0] == "default" || words[0] == "include" {
		return r.Rule, ErrNotRedirect
	}
	operator, key := "=", strings.TrimPrefix(words[0], `\`)
	if expression, isRegex := strings.CutPrefix(words[0], "~"); isRegex {
		key = strings.TrimPrefix(expression, "*")
		operator = words[0][:len(words[0])-len(key)]
		r.Rank.stage = inRegexLocation // Plain keys are tried first.
	} else if !strings.HasPrefix(key, "/") {
		return r.Rule, ErrNotRedirect
	}
	if err := r.compare(variable, operator, key); err != nil {
		return r.Rule, err
	}
	err := r.setDestination(words[1], nginxVariables, r.variable)
	return r.Rule, err
}

// SplitLocation returns the modifier of a location, or "", and its path or expression. No space is needed between them.
func SplitLocation(words []string) (kind, text string) {
	if len(words) > 1 {
		return words[0], words[len(words)-1]
	}
	for _, kind := range []string{"=", "~*", "~", "^~"} {
		if text, found := strings.CutPrefix(words[0], kind); found {
			return kind, text
		}
	}
	return "", words[0]
}

func (r *nginxRule) enterLocation(words []string) error {
	if len(words) == 0 || strings.HasPrefix(words[0], "@") {
		return ErrNotRedirect
	}
	kind, text := SplitLocation(words)
	beginning := test{subject: path, expression: beginningWith(text)}
	switch kind {
	case "=":
		r.Rank = Rank{stage: inExactLocation}
		r.require(test{subject: path, expression: exactly(text)})
	case "~", "~*":
		r.Rank = Rank{stage: inRegexLocation}
		r.last = []int{r.require(pathTest(text, kind == "~*"))}
	case "^~":
		r.Rank = Rank{stage: inPreferredLocation, length: len(text)}
		r.require(beginning)
	default:
		r.Rank = Rank{stage: inPrefixLocation, length: len(text)}
		r.require(beginning)
	}
	return nil
}

// enterIf adds a condition, whose words still have the parentheses around it.
func (r *nginxRule) enterIf(words []string) error {
	text := strings.Join(words, "\n")
	text = strings.TrimSuffix(strings.TrimPrefix(text, "("), ")")
	words = strings.Split(strings.TrimSuffix(strings.TrimPrefix(text, "\n"), "\n"), "\n")
	switch len(words) {
	case 1:
		err := r.compare(words[0], "~", ".")
		if err != nil && !nginxOwnVariable.MatchString(words[0]) {
			return errMapUse(words[0])
		}
		return err
	case 2:
		operator, isNegated := strings.CutPrefix(words[0], "!")
		isOfPath := words[1] == "$request_filename" || words[1] == "$document_root$uri"
		if isOfPath && (operator == "-f" || operator == "-e") {
			return r.requireFile(isNegated)
		}
	case 3:
		return r.compare(words[0], words[1], words[2])
	}
	return errCondition(strings.Join(words, " "))
}

// nginxOwnVariable matches the variables that nginx fills from a request, and so no map does.
var nginxOwnVariable = regexp.MustCompile(
	`^\$(?:(?:http|cookie|arg|request|remote|ssl|server)_|(?:https|scheme|is_args|invalid_referer)$)`)

// errMapUse is for the line that redirects by a map, whose entries are read long before it.
func errMapUse(variable string) error {
	return fmt.Errorf("uses %.60s, whose entries, if it is a map, become links with the domain's default status and "+
		"not with this one; for 301, set that default before you import them", variable)
}

func errCondition(condition string) error {
	return fmt.Errorf("has a condition (%.60s) on something else than path, query or host; write the rule by hand", condition)
}

var nginxSubjects = map[string]subject{
	"$uri": path, "$document_uri": path, "$args": query, "$query_string": query,
	"$host": host, "$http_host": host, "$server_name": host,
}

// compare adds the tests for a variable, an operator and a text.
func (r *nginxRule) compare(variable, operator, text string) error {
	operator, isNegated := strings.CutPrefix(operator, "!")
	expression := exactly(text)
	if operator != "=" {
		expression = fromPCRE(text, operator == "~*")
	}
	before := len(r.tests)
	of, isSubject := nginxSubjects[variable]
	name, isParameter := strings.CutPrefix(variable, "$arg_")
	switch {
	case variable == "$scheme" || variable == "$http_x_forwarded_proto":
		return holdsOverHTTPS(expression, "https", isNegated)
	case isSubject:
		r.require(test{subject: of, expression: expression, isNegated: isNegated})
	case isParameter && text != "" && (operator == "=" || text == "."):
		value := cmp.Or(map[string]string{".": "[^&]+"}[text], regexp.QuoteMeta(text))
		r.tests[r.require(hasParameter(name, value))].isNegated = isNegated
	case variable == "$request_uri" && !isNegated:
		r.compareAddress(expression)
	default:
		return errCondition(variable)
	}
	if operator != "=" && !isNegated {
		r.last = nil
		for at := before; at < len(r.tests); at++ {
			r.last = append(r.last, at)
		}
	}
	return nil
}

// compareAddress adds the tests for an expression that sees the path with its query.
func (r *nginxRule) compareAddress(expression string) {
	flags, expression := cutFlags(expression)
	ofPath, ofQuery, hasQuery := cutAtQuery(expression)
	r.require(test{subject: path, expression: flags + ofPath})
	switch {
	case hasQuery:
		r.require(test{subject: query, expression: flags + ofQuery})
	case !strings.HasPrefix(expression, "^") || strings.ContainsAny(expression, "*+%"):
		r.Remarks = append(r.Remarks, "is compared with the decoded path; nginx compares it with the path and the query as they were sent")
	}
}

var (
	nginxVariables = regexp.MustCompile(`\$is_args\$(?:args|query_string)|\$(\d)|\$\{(\w+)\}|\$(\w+)`)

	nginxValues = map[string]string{
		"request_uri":  wholeAddress,
		"uri":          wholePath,
		"document_uri": wholePath,
		"args":         "{query}",
		"query_string": "{query}",
		"host":         "{host}",
		"http_host":    "{host}",
		"server_name":  "{host}",
		"scheme":       "https",
		"dollar":       "$",
		"":             questionQuery,
	}
)

// variable returns what replaces a match of nginxVariables.
func (r *nginxRule) variable(found []string) (string, bool) {
	name := found[1] + found[2] + found[3]
	if number, err := strconv.Atoi(name); err == nil {
		mark := r.numbered(r.last, number)
		return mark, number > 0 && mark != ""
	}
	if parameter, isParameter := strings.CutPrefix(name, "arg_"); isParameter {
		always := "^(?:(?:.*?&)??" + regexp.QuoteMeta(parameter) + "=([^&]*))?"
		return groupMark(r.require(test{subject: query, expression: always}), 1), true
	}
	if value, isKnown := nginxValues[name]; isKnown {
		return value, true
	}
	return r.named(name)
}

func (r *nginxRule) answerWithReturn(arguments []string) error {
	if len(arguments) == 0 {
		return ErrNotRedirect
	}
	status, err := strconv.Atoi(arguments[0])
	if err != nil {
		status, arguments = http.StatusFound, []string{"", arguments[0]}
	}
	if r.location.handles(statusOf(arguments[0])) {
		return ErrNotRedirect
	}
	if err := r.setStatus(status); err != nil || !isRedirect(status) {
		return err
	}
	if len(arguments) != 2 {
		return ErrNotRedirect
	}
	return r.setDestination(arguments[1], nginxVariables, r.variable)
}

func (r *nginxRule) answerWithRewrite(arguments []string) error {
	if len(arguments) < 2 {
		return ErrNotRedirect
	}
	r.last = []int{r.require(pathTest(arguments[0], false))}
	to, dropsQuery := strings.CutSuffix(arguments[1], "?")
	if err := r.setDestination(to, nginxVariables, r.variable); err != nil {
		return err
	}
	switch flag := strings.Join(arguments[2:], " "); {
	case flag == "permanent":
		r.Status = http.StatusMovedPermanently
	case flag == "redirect" || origin.MatchString(r.to):
		r.Status = http.StatusFound
	default:
		return ErrNotRedirect
	}
	if !dropsQuery {
		r.keepQuery()
	}
	return nil
}
