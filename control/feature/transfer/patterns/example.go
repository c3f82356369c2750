package patterns

import (
	"net/url"
	"regexp/syntax"
	"strings"

	"suodi/wasm/abi"
)

// example is a visit that a rule applies to.
type example struct {
	path  string // decoded
	query string
}

// sentPath returns the path as browsers send it.
func (e example) sentPath() string { return (&url.URL{Path: e.path}).EscapedPath() }

// example returns a visit that the rule applies to, if one is easily found.
func (m *member) example() (e example, isFound bool) {
	for _, t := range m.tests {
		tree, err := syntax.Parse(t.expression, syntax.Perl)
		if err != nil || t.isNegated || t.subject == host {
			continue
		}
		text := textFor(tree.Simplify())
		if t.subject == query {
			e.query = strings.Trim(e.query+"&"+text, "&")
		} else if len(text) > len(e.path) {
			e.path = text
		}
	}
	e.path = "/" + strings.TrimPrefix(e.path, "/")
	return e, len(e.path) < abi.MaxAsked && m.holds(e)
}

// textFor returns a short text that an expression matches, with something in each of its groups.
func textFor(e *syntax.Regexp) string {
	switch e.Op {
	case syntax.OpLiteral:
		if e.Flags&syntax.FoldCase != 0 {
			return strings.ToLower(string(e.Rune))
		}
		return string(e.Rune)
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return "a"
	case syntax.OpCharClass:
		return memberOf(e.Rune)
	case syntax.OpConcat:
		var text strings.Builder
		for _, inner := range e.Sub {
			text.WriteString(textFor(inner))
		}
		return text.String()
	}
	if len(e.Sub) == 0 {
		return ""
	}
	return textFor(e.Sub[0])
}

// memberOf returns an ordinary character of a class, given as ranges.
func memberOf(ranges []rune) string {
	for _, wanted := range "a1A-_." {
		for i := 0; i < len(ranges); i += 2 {
			if ranges[i] <= wanted && wanted <= ranges[i+1] {
				return string(wanted)
			}
		}
	}
	return string(ranges[:min(len(ranges), 1)])
}

// destinationFor returns where the rule leads a visit that it applies to.
func (m *member) destinationFor(e example) (string, error) {
	template := m.to
	for _, mark := range groupMarks.FindAllString(m.to, -1) {
		of := groupOf(mark)
		subject := m.tests[of.test].subject
		text := m.compiled[of.test].FindStringSubmatch(e.textOf(subject))[of.number]
		before, after, _ := strings.Cut(template, mark)
		switch {
		case subject == query:
		case strings.ContainsAny(before, "?#"):
			text = strings.ReplaceAll(url.QueryEscape(text), "+", "%20")
		default:
			text = example{path: text}.sentPath()
		}
		template = before + literal(text) + after
	}
	visit := &abi.Visit{Facts: abi.FactPath | abi.FactQuery, Path: []byte(e.sentPath()), Query: []byte(e.query)}
	to, err := abi.AppendURL(make([]byte, 0, abi.BufferSize), []byte(template), visit, nil)
	return string(to), err
}

func (e example) textOf(of subject) string {
	if of == query {
		return e.query
	}
	return e.path
}
