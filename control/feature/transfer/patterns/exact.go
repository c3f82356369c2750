package patterns

import (
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode"
)

// Exact is a redirect of one address, which a link can be.
type Exact struct {
	// Path is decoded. With AnySlash it is matched with and without a slash at its end, which it does not have then.
	Path     string
	AnySlash bool
	// Query has the parameters that a visit must have, as they are sent; "": any query will do.
	Query string
	// IgnoresCase and HasBareDot say that the original matches more.
	IgnoresCase, HasBareDot bool
	// To is the destination, and KeepsQuery says that the visitor's query is added to it.
	To         string
	KeepsQuery bool
}

// Exact returns the rule as a link, if it redirects one address to one destination.
func (r *Rule) Exact() (exact Exact, isExact bool) {
	exact.To = r.to
	if found := lastInQuery.FindStringSubmatch(r.to); found != nil {
		exact.To, exact.KeepsQuery = found[1]+found[2], true
	}
	if !r.Redirects() || strings.Contains(exact.To, "{") {
		return exact, false
	}
	for _, t := range r.tests {
		if t.subject != host && (t.isNegated || !exact.add(t)) {
			return exact, false
		}
	}
	return exact, exact.Path != ""
}

// lastInQuery matches a destination whose query ends in the visitor's.
var lastInQuery = regexp.MustCompile(`^(.*)[?&]\{query\}(#.*)?$`)

// wholeParameters matches an expression for whole parameters of a query.
var wholeParameters = regexp.MustCompile(`^(?:\^|\((?:\?:)?\^\|&\))(.+?)(?:\$|\((?:\?:)?(?:&\|\$|\$\|&)\))$`)

// add adds what a test says, unless it matches many texts.
func (e *Exact) add(t test) bool {
	if t.subject == path {
		return e.Path == "" && e.setPath(t.expression)
	}
	found := wholeParameters.FindStringSubmatch(t.expression)
	if found == nil {
		return false
	}
	parameters, isOne := onlyText("^" + found[1] + "$")
	e.Query = strings.TrimPrefix(e.Query+"&"+parameters, "&")
	return isOne
}

// bareDot matches the end of an expression for a file's name whose dot is not escaped, as people often write it.
var bareDot = regexp.MustCompile(`([\w-])\.([a-zA-Z][a-zA-Z0-9]{1,4}\$)$`)

func (e *Exact) setPath(expression string) bool {
	flags, expression := cutFlags(expression)
	expression, e.AnySlash = strings.CutSuffix(expression, "/?$")
	if e.AnySlash {
		expression += "$"
	}
	escaped := bareDot.ReplaceAllString(expression, `$1\.$2`)
	text, isOne := onlyText(escaped)
	e.HasBareDot = escaped != expression
	e.IgnoresCase = flags != "" && strings.ContainsFunc(text, unicode.IsLetter)
	e.Path = text
	return isOne && strings.HasPrefix(text, "/")
}

// onlyText returns the text that an expression matches, if it matches no other, case aside.
func onlyText(expression string) (text string, isOne bool) {
	_, expression = cutFlags(expression)
	text, rest := cutLiteral(expression)
	return text, text != "" && len(rest) == 1 && rest[0].Op == syntax.OpEndText
}

// cutLiteral returns the text that all matches of an expression begin with, at the beginning of the subject, and what
// follows it.
func cutLiteral(expression string) (text string, rest []*syntax.Regexp) {
	tree, err := syntax.Parse(expression[:min(len(expression), maxExpression)], syntax.Perl)
	if err != nil {
		return "", nil
	}
	rest = sequenceOf(tree)
	if len(rest) == 0 || rest[0].Op != syntax.OpBeginText {
		return "", nil
	}
	for rest = rest[1:]; len(rest) > 0 && rest[0].Op == syntax.OpLiteral; rest = rest[1:] {
		text += string(rest[0].Rune)
	}
	return text, rest
}

// sequenceOf returns what an expression matches one after the other.
func sequenceOf(e *syntax.Regexp) []*syntax.Regexp {
	switch e.Op {
	case syntax.OpCapture:
		return sequenceOf(e.Sub[0])
	case syntax.OpConcat:
		var all []*syntax.Regexp
		for _, inner := range e.Sub {
			all = append(all, sequenceOf(inner)...)
		}
		return all
	}
	return []*syntax.Regexp{e}
}

// beginning returns in lower case what every path begins with that the rule applies to.
func (r *Rule) beginning() (longest string) {
	for _, t := range r.tests {
		if t.subject != path || t.isNegated {
			continue
		}
		if text, _ := cutLiteral(t.expression); len(text) > len(longest) {
			longest = text
		}
	}
	return strings.ToLower(longest)
}
