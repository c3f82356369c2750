package patterns

import (
	"net/url"
	"regexp"
	"strings"
)

// Netlify is a redirect of _redirects or netlify.toml.
type Netlify struct {
	From string
	// Query has parameters as name=value or name=:placeholder.
	Query  []string
	To     string
	Status int
	// IsForced says that it also applies where the site has a file.
	IsForced bool
}

// colonVariables matches the placeholders of Netlify, Vercel and Firebase, and the colon of a port.
var colonVariables = regexp.MustCompile(`:(\w+)[*+]?|\$(\d)`)

// Exception returns the exception that the rule is, if it shows a page of the site. It isConditional if it is for some
// visitors only.
func (n Netlify) Exception(isConditional bool) (e Exception, isException bool) {
	e.Rule = n.tests()
	if isConditional {
		e.Doubt = errCondition("of the visitor")
	}
	return e, n.Status != 0 && !isRedirect(n.Status)
}

// tests returns a rule with the tests of the redirect.
func (n Netlify) tests() (rule Rule) {
	from := n.From
	if name, _, _ := strings.Cut(from, "/"); strings.Contains(name, ".") && name != from { // It lacks its scheme.
		from = "https://" + from
	}
	if found := origin.FindStringSubmatch(from); found != nil {
		rule.Hosts, from = []string{strings.ToLower(found[1])}, from[len(found[0]):]
	}
	if plain, err := url.PathUnescape(from); err == nil {
		from = plain
	}
	rule.require(test{subject: path, expression: netlifyPath("/" + strings.TrimPrefix(from, "/"))})
	for _, pair := range n.Query {
		name, value, _ := strings.Cut(pair, "=")
		expression := regexp.QuoteMeta(value)
		if placeholder, isPlaceholder := strings.CutPrefix(value, ":"); isPlaceholder {
			expression = "(?P<" + placeholder + ">[^&]*)"
		}
		rule.require(hasParameter(name, expression))
	}
	return rule
}

// Rule returns the rule for the redirect.
func (n Netlify) Rule() (Rule, error) {
	rule := n.tests()
	if !n.IsForced {
		rule.files = noFile
	}
	if rule.setStatus(n.Status) != nil || !isRedirect(n.Status) { // With the others it shows a page of the site.
		return rule, ErrNotRedirect
	}
	err := rule.setDestination(n.To, colonVariables, rule.colonVariable)
	if len(n.Query) == 0 && !rule.hasQuery() {
		rule.keepQuery()
	}
	return rule, err
}

// netlifyPath returns the expression for a path with placeholders. A slash at its end makes no difference.
func netlifyPath(from string) string {
	from, hasSplat := strings.CutSuffix(from, "*")
	from, hasSlash := strings.CutSuffix(from, "/")
	segments := strings.Split(from, "/")
	for i, segment := range segments {
		segments[i] = regexp.QuoteMeta(segment)
		if name, isPlaceholder := strings.CutPrefix(segment, ":"); isPlaceholder {
			segments[i] = "(?P<" + name + ">[^/]+)"
		}
	}
	expression := "^" + strings.Join(segments, "/")
	switch {
	case hasSplat && hasSlash:
		return expression + "(?:/(?P<splat>.*))?$"
	case hasSplat:
		return expression + "(?P<splat>.*)$"
	}
	return expression + "/?$"
}

// colonVariable returns what replaces a match of colonVariables. What names no group is text, such as a port.
func (r *Rule) colonVariable(found []string) (string, bool) {
	if mark, isGroup := r.named(found[1]); isGroup {
		return mark, true
	}
	if digit := found[1] + found[2]; len(digit) == 1 && digit >= "1" && digit <= "9" {
		if mark := r.numbered([]int{0}, int(digit[0]-'0')); mark != "" {
			return mark, true
		}
	}
	return literal(found[0]), true
}
