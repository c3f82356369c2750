package patterns

import (
	"cmp"
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"unicode/utf8"
)

// vercelRedirect is an element of "redirects" in vercel.json.
type vercelRedirect struct {
	Source, Destination string
	Permanent           bool
	StatusCode          int
	Has, Missing        []vercelCondition
}

type vercelCondition struct{ Type, Key, Value string }

// Vercel returns the rule for a redirect of vercel.json.
func Vercel(object []byte) (Rule, error) {
	var rule Rule
	var v vercelRedirect
	if json.Unmarshal(object, &v) != nil || v.Source == "" {
		return rule, ErrNotRedirect
	}
	rule.require(test{subject: path, expression: "^" + routePattern(v.Source) + "$"})
	for i, condition := range append(v.Has, v.Missing...) {
		if err := rule.addVercelCondition(condition, i >= len(v.Has)); err != nil {
			return rule, err
		}
	}
	status := http.StatusTemporaryRedirect
	if v.Permanent {
		status = http.StatusPermanentRedirect
	}
	err := rule.redirectWithQuery(v.Destination, cmp.Or(v.StatusCode, status))
	return rule, err
}

// redirectWithQuery sets a destination of Vercel or Firebase, which both pass the visitor's query on.
func (r *Rule) redirectWithQuery(to string, status int) error {
	if r.setStatus(status) != nil || !isRedirect(status) {
		return ErrNotRedirect
	}
	err := r.setDestination(to, colonVariables, r.colonVariable)
	r.keepQuery()
	return err
}

var word = regexp.MustCompile(`^\w+$`)

func (r *Rule) addVercelCondition(c vercelCondition, isNegated bool) error {
	value := fromPCRE(c.Value, false)
	var t test
	switch {
	case c.Type == "host":
		t = test{subject: host, expression: "^(?:" + value + ")$"}
	case c.Type != "query":
		return errCondition(c.Type)
	case value == "" && word.MatchString(c.Key): // The destination may have it by its name.
		t = hasParameter(c.Key, "(?P<"+c.Key+">[^&]*)")
	case value == regexp.QuoteMeta(value):
		t = hasParameter(c.Key, cmp.Or(value, "[^&]*"))
	default:
		t = hasParameter(c.Key, "(?:"+withinValue(value)+")")
	}
	t.isNegated = isNegated
	r.require(t)
	return nil
}

// withinValue keeps the dots of an expression for a parameter's value from matching the next parameter.
func withinValue(expression string) string {
	var changed strings.Builder
	for t := range tokens(expression) {
		if t.text == "." {
			t.text = "[^&]"
		}
		changed.WriteString(t.text)
	}
	return changed.String()
}

// routeParameter matches the beginning of a parameter in a route: its slash, and its name or parenthesis.
var routeParameter = regexp.MustCompile(`^(/?)(?::(\w+)|\()`)

// routePattern returns the expression for a route in the syntax of path-to-regexp.
func routePattern(route string) string {
	var expression strings.Builder
	for route != "" {
		found := routeParameter.FindStringSubmatch(route)
		if found == nil {
			var character string
			character, route = cutCharacter(route)
			expression.WriteString(character)
			continue
		}
		var parameter string
		parameter, route = parameterPattern(found[1], found[2], route[len(strings.TrimSuffix(found[0], "(")):])
		expression.WriteString(parameter)
	}
	return expression.String()
}

// parameterPattern returns the expression for a parameter, given what follows its name, and the rest of the route.
func parameterPattern(slash, name, route string) (expression, rest string) {
	one := "[^/]+"
	if strings.HasPrefix(route, "(") {
		_, one, route, _ = cutGroup(route, 1)
		one = fromPCRE(one, false)
	}
	open := "("
	if name != "" {
		open = "(?P<" + name + ">"
	}
	several := "(?:" + one + ")(?:" + slash + "(?:" + one + "))*"
	if one == "[^/]+" {
		several = ".+"
	}
	switch route[:min(len(route), 1)] {
	case "?":
		return "(?:" + slash + open + one + "))?", route[1:]
	case "*":
		return "(?:" + slash + open + strings.Replace(several, ".+", ".*", 1) + "))?", route[1:]
	case "+":
		return slash + open + several + ")", route[1:]
	}
	return slash + open + one + ")", route
}

// cutCharacter returns the expression for the first character of a route, which may be escaped, and the rest.
func cutCharacter(route string) (expression, rest string) {
	if len(route) > 1 {
		route = strings.TrimPrefix(route, `\`)
	}
	_, length := utf8.DecodeRuneInString(route)
	return regexp.QuoteMeta(route[:length]), route[length:]
}
