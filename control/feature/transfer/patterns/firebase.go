package patterns

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"strings"
)

// firebaseRedirect is an element of "redirects" in firebase.json.
type firebaseRedirect struct {
	Source, Glob, Regex, Destination string
	Type                             int
}

// Firebase returns the rule for a redirect of firebase.json.
func Firebase(object []byte) (Rule, error) {
	var rule Rule
	var f firebaseRedirect
	err := json.Unmarshal(object, &f)
	glob := cmp.Or(f.Source, f.Glob)
	if err != nil || glob+f.Regex == "" {
		return rule, ErrNotRedirect
	}
	expression := strings.TrimSuffix(strings.TrimPrefix(f.Regex, "^"), "$")
	if strings.Contains(expression, "|") {
		expression = "(?:" + expression + ")"
	}
	if glob != "" {
		if expression, err = globPattern(glob); err != nil {
			return rule, err
		}
	}
	rule.require(test{subject: path, expression: "^" + expression + "$"})
	err = rule.redirectWithQuery(f.Destination, cmp.Or(f.Type, http.StatusMovedPermanently))
	return rule, err
}

// globPart matches the beginning of a glob if that is not a plain character.
var globPart = regexp.MustCompile(`^(?:/?:\w+\*?|/\*\*/|\*\*?|\?\(|\?|\{[^{}]*\}|[@!+*]\([^()]*\)|\[[^\]]+\])`)

// globPattern returns the expression for a glob with parameters.
func globPattern(glob string) (string, error) {
	if !strings.HasPrefix(glob, "/") && !strings.HasPrefix(glob, "**") {
		glob = "/" + glob
	}
	var expression strings.Builder
	for glob != "" {
		part := globPart.FindString(glob)
		if part == "" {
			part, glob = cutCharacter(glob)
			expression.WriteString(part)
			continue
		}
		translated, err := globPartPattern(part)
		if err != nil {
			return "", err
		}
		expression.WriteString(translated)
		glob = glob[len(part):]
	}
	return expression.String(), nil
}

var wildcards = map[string]string{"/**/": "/(?:.*/)?", "**": ".*", "*": "[^/]*", "?": "[^/]"}

func globPartPattern(part string) (string, error) {
	if wildcard, isWildcard := wildcards[part]; isWildcard {
		return wildcard, nil
	}
	var choices []string
	switch part[0] {
	case '/', ':':
		return routePattern(part), nil
	case '[':
		return strings.Replace(part, "[!", "[^", 1), nil
	case '{':
		choices = strings.Split(part[1:len(part)-1], ",")
	case '@':
		choices = strings.Split(part[2:len(part)-1], "|")
	default:
		return "", errors.New("has a kind of glob that is not carried over; write it as regex")
	}
	for i, choice := range choices {
		choices[i] = strings.NewReplacer(`\*\*`, ".*", `\*`, "[^/]*").Replace(regexp.QuoteMeta(choice))
	}
	return "(?:" + strings.Join(choices, "|") + ")", nil
}
