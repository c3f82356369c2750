package patterns

import (
	"regexp"
	"strings"
)

// maxWords is how many bytes of alternatives one expression keeps. The table of a rule's pattern has room for some 400.
const maxWords = 250

// repeatedGroup matches the end of a group that may be matched more than once.
var repeatedGroup = regexp.MustCompile(`\)[*+{]`)

// withFewerWords returns rules that do together what one with a long list of alternatives does.
func (r *Rule) withFewerWords() []Rule {
	rules := []Rule{r.clone()}
	for at, t := range r.tests {
		parts := splitWords(t.expression)
		switch {
		case len(parts) < 2 || t.subject == host:
		case t.isNegated:
			for i := range rules {
				rules[i].tests[at].expression = parts[0]
				for _, part := range parts[1:] {
					rules[i].require(test{subject: t.subject, expression: part, isNegated: true})
				}
			}
		case len(rules) == 1:
			whole := rules[0]
			rules = nil
			for _, part := range parts {
				piece := whole.clone()
				piece.tests[at].expression = part
				rules = append(rules, piece)
			}
		}
	}
	return rules
}

// splitWords returns expressions that each have some of the alternatives of the longest group without other groups.
func splitWords(expression string) (parts []string) {
	if len(expression) <= maxWords || len(expression) > maxExpression {
		return nil
	}
	before, words, after := longestList(expression)
	if len(words) < 2 || repeatedGroup.MatchString(after) {
		return nil
	}
	for len(words) > 0 {
		count, size := 1, len(words[0])
		for count < len(words) && size+len(words[count]) <= maxWords {
			size += len(words[count])
			count++
		}
		parts = append(parts, before+strings.Join(words[:count], "|")+after)
		words = words[count:]
	}
	return parts
}

// longestList returns the alternatives of the innermost group that has most, and what stands around them.
func longestList(expression string) (before string, words []string, after string) {
	var current []string
	begin, word, at := -1, 0, 0
	for t := range tokens(expression) {
		end := at + len(t.text)
		switch {
		case t.text == "(?" && strings.HasPrefix(expression[end:], ":"):
			begin, word, current = end+1, end+1, nil
		case t.text == "(?": // Flags would hold for all that follows them.
			begin = -1
		case t.group > 0:
			begin, word, current = end, end, nil
		case t.text == "|" && begin >= 0:
			current, word = append(current, expression[word:at]), end
		case t.text == ")" && begin >= 0:
			if len(current) >= len(words) {
				before, words, after = expression[:begin], append(current, expression[word:at]), expression[at:]
			}
			begin = -1
		}
		at = end
	}
	return before, words, after
}
