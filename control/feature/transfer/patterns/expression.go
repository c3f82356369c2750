package patterns

import (
	"iter"
	"regexp"
	"strings"
	"unicode/utf8"
)

// token is a part of an expression: an escape, a class in brackets, the beginning of a group, or a character.
type token struct {
	text string
	// depth is how many groups are around it.
	depth int
	// group is the number of the capturing group that it begins; 0: none.
	group int
}

var (
	classToken = regexp.MustCompile(`^\[\^?\]?(?:\[:\w+:\]|\\.|[^\]\\])*\]`)
	namedGroup = regexp.MustCompile(`^\(\?P?<(\w+)>`)
)

// tokens splits an expression, which may be invalid.
func tokens(expression string) iter.Seq[token] {
	return func(yield func(token) bool) {
		depth, groups := 0, 0
		for rest := expression; rest != ""; {
			next := token{text: rest[:tokenLength(rest)], depth: depth}
			rest = rest[len(next.text):]
			switch {
			case next.text == ")":
				depth--
				next.depth = depth
			case next.text == "(?":
				depth++
			case next.text[0] == '(':
				depth++
				groups++
				next.group = groups
			}
			if !yield(next) {
				return
			}
		}
	}
}

func tokenLength(rest string) int {
	_, length := utf8.DecodeRuneInString(rest)
	switch {
	case rest[0] == '\\':
		_, escaped := utf8.DecodeRuneInString(rest[1:])
		return 1 + escaped
	case rest[0] == '[':
		return max(length, len(classToken.FindString(rest)))
	case strings.HasPrefix(rest, "(?"):
		return max(len("(?"), len(namedGroup.FindString(rest)))
	}
	return length
}

// pcreEscapes are those that RE2 writes differently.
var pcreEscapes = map[string]string{`\Z`: "$", `\z`: "$", `\A`: "^", `\h`: `[ \t]`, `\/`: "/", `\ `: " "}

// fromPCRE returns an expression of Apache, nginx or JavaScript in RE2's syntax, as far as that has it.
func fromPCRE(expression string, ignoresCase bool) string {
	var converted strings.Builder
	if ignoresCase && !strings.HasPrefix(expression, "(?i)") {
		converted.WriteString("(?i)")
	}
	for t := range tokens(expression) {
		other, isOther := pcreEscapes[t.text]
		switch {
		case isOther:
			converted.WriteString(other)
		case t.text[0] == '\\' && len(t.text) > len(`\.`): // a letter beyond ASCII
			converted.WriteString(t.text[1:])
		default:
			converted.WriteString(t.text)
		}
	}
	return converted.String()
}

// pathTest returns the test of the path for an expression of such a server.
func pathTest(expression string, ignoresCase bool) test {
	flags, rest := cutFlags(fromPCRE(expression, ignoresCase))
	if after, isOptional := strings.CutPrefix(rest, "^/?"); isOptional && !strings.HasPrefix(after, "?") {
		rest = "^/" + after // Every path has that slash, and the rule is found by its beginning.
	}
	return test{subject: path, expression: flags + rest}
}

func cutFlags(expression string) (flags, rest string) {
	rest = strings.TrimPrefix(expression, "(?i)")
	return expression[:len(expression)-len(rest)], rest
}

// exactly returns the expression for a text and nothing else.
func exactly(text string) string { return "^" + regexp.QuoteMeta(text) + "$" }

// beginningWith returns the expression for all that begins with a text.
func beginningWith(text string) string { return "^" + regexp.QuoteMeta(text) }

// hasParameter returns the test that the query has a parameter whose value matches an expression.
func hasParameter(name, value string) test {
	return test{subject: query, expression: "(?:^|&)" + regexp.QuoteMeta(name) + "=" + value + "(?:&|$)"}
}

// countGroups returns how many capturing groups an expression has.
func countGroups(expression string) (groups int) {
	for t := range tokens(expression) {
		groups = max(groups, t.group)
	}
	return groups
}

// numberOfGroup returns the number of the group with a name, or 0.
func numberOfGroup(expression, name string) int {
	for t := range tokens(expression) {
		if found := namedGroup.FindStringSubmatch(t.text); found != nil && found[1] == name {
			return t.group
		}
	}
	return 0
}

// regroup replaces the beginning of each capturing group.
func regroup(expression string, beginning func(number int) string) string {
	var changed strings.Builder
	for t := range tokens(expression) {
		if t.group > 0 {
			t.text = beginning(t.group)
		}
		changed.WriteString(t.text)
	}
	return changed.String()
}

// cutGroup returns what stands before a group, in it, and after it. It hasBranches if a bar stands directly in it.
func cutGroup(expression string, number int) (before, inside, after string, hasBranches bool) {
	at, depth := 0, -1
	for t := range tokens(expression) {
		switch {
		case t.group == number:
			before, depth = expression[:at], t.depth
		case depth < 0:
		case t.text == ")" && t.depth == depth:
			return before, inside, expression[at+len(t.text):], hasBranches
		default:
			inside += t.text
			hasBranches = hasBranches || t.text == "|" && t.depth == depth+1
		}
		at += len(t.text)
	}
	return before, inside, "", hasBranches
}

// withoutSlash returns an expression in which a group leaves out the slash that it may begin with, and reports whether
// it always did begin with one.
func withoutSlash(expression string, number int) (changed string, hadSlash bool) {
	before, inside, after, hasBranches := cutGroup(expression, number)
	rest, hasSlash := strings.CutPrefix(inside, "/")
	_, unflagged := cutFlags(before)
	switch {
	case hasSlash && !hasBranches && !strings.ContainsAny(rest[:min(len(rest), 1)], "?*+{"):
		return before + "(?:/(" + rest + "))" + after, true
	case inside == ".*" && (unflagged == "" || unflagged == "^"):
		return strings.TrimSuffix(before, "^") + "^/(.*)" + after, true
	}
	return before + "/?(" + inside + ")" + after, unflagged == "" || unflagged == "^"
}

// cutAtQuery cuts an expression for a path with its query where it has the question mark.
func cutAtQuery(expression string) (ofPath, ofQuery string, hasQuery bool) {
	at := 0
	for t := range tokens(expression) {
		rest := expression[at+len(t.text):]
		isOptional := strings.ContainsAny(rest[:min(len(rest), 1)], "?*")
		if t.text == `\?` && t.depth == 0 && !isOptional {
			return expression[:at] + "$", "^" + rest, true
		}
		at += len(t.text)
	}
	return expression, "", false
}
