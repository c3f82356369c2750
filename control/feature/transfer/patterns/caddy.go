package patterns

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
)

// Caddy tries the redirects for one path first, the longest first, then those with other matchers, then the rest.
const (
	withPath = iota
	withMatchers
	withoutMatcher
)

// Redir is a redirect of a Caddyfile.
type Redir struct {
	// Matchers has the words of each; none: it is for every request.
	Matchers [][]string
	To       string
	Status   int
}

// caddyRule is a rule while its matchers are read.
type caddyRule struct {
	Rule
	regexps []int
}

// Rule returns the rule for the redirect.
func (d Redir) Rule() (Rule, error) {
	r := caddyRule{Rule: Rule{Rank: Rank{stage: withoutMatcher}}}
	for _, words := range d.Matchers {
		r.Rank = Rank{stage: withMatchers}
		if err := r.addMatcher(words); err != nil {
			return r.Rule, err
		}
	}
	if len(d.Matchers) == 1 && len(d.Matchers[0]) == 2 && d.Matchers[0][0] == "path" {
		r.Rank = Rank{stage: withPath, length: len(strings.TrimSuffix(d.Matchers[0][1], "*"))}
	}
	if err := r.setStatus(d.Status); err != nil {
		return r.Rule, err
	}
	err := r.setDestination(d.To, caddyVariables, r.variable)
	return r.Rule, err
}

func (r *caddyRule) addMatcher(words []string) error {
	isNegated := len(words) > 0 && words[0] == "not"
	if isNegated {
		words = words[1:]
	}
	if len(words) < 2 {
		return errCondition(strings.Join(words, " "))
	}
	var t test
	switch arguments := words[1:]; words[0] {
	case "path":
		t = test{subject: path, expression: "(?i)" + anyOf(arguments, caddyPath)}
	case "host":
		t = test{subject: host, expression: "(?i)" + anyOf(arguments, caddyHost)}
	case "path_regexp":
		t = test{subject: path, expression: arguments[len(arguments)-1]}
		r.regexps = append(r.regexps, len(r.tests))
	case "query":
		return r.addQuery(arguments, isNegated)
	case "protocol":
		return holdsOverHTTPS(exactly(arguments[0]), "https", isNegated)
	default:
		return errCondition(words[0])
	}
	t.isNegated = isNegated
	r.require(t)
	return nil
}

func (r *caddyRule) addQuery(pairs []string, isNegated bool) error {
	seen := map[string]bool{}
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		if seen[name] || isNegated && len(pairs) > 1 {
			return errors.New("has alternatives for its query; write a redirect for each")
		}
		seen[name] = true
		expression := regexp.QuoteMeta(value)
		if value == "*" {
			expression = "[^&]*"
		}
		r.tests[r.require(hasParameter(name, expression))].isNegated = isNegated
	}
	return nil
}

// anyOf returns the expression for a whole text that matches one of some patterns.
func anyOf(patterns []string, expressionOf func(string) string) string {
	if len(patterns) == 1 {
		return "^" + expressionOf(patterns[0]) + "$"
	}
	expressions := make([]string, len(patterns))
	for i, pattern := range patterns {
		expressions[i] = expressionOf(pattern)
	}
	return "^(?:" + strings.Join(expressions, "|") + ")$"
}

// caddyPath translates stars: those at the ends stand for anything, unless there are others, which stay in a segment.
func caddyPath(pattern string) string {
	star := ".*"
	if strings.Contains(strings.Trim(pattern, "*"), "*") {
		star = "[^/]*"
	}
	return strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, star)
}

func caddyHost(pattern string) string {
	return strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, `[^.]+`)
}

var (
	caddyVariables = regexp.MustCompile(`\{([^{}]+)\}`)

	caddyValues = map[string]string{
		"uri": wholeAddress, "path": wholePath, "uri.path": wholePath, "query": "{query}", "uri.query": "{query}",
		"?query": questionQuery, "host": "{host}", "scheme": "https",
	}
)

// variable returns what replaces a match of caddyVariables.
func (r *caddyRule) variable(found []string) (string, bool) {
	name := strings.TrimPrefix(found[1], "http.request.")
	if !strings.HasPrefix(name, "re.") && !strings.HasPrefix(name, "http.regexp.") {
		value, isKnown := caddyValues[name]
		return value, isKnown
	}
	name = name[strings.LastIndexByte(name, '.')+1:]
	if number, err := strconv.Atoi(name); err == nil {
		return r.numbered(r.regexps, number), number > 0
	}
	return r.named(name)
}
