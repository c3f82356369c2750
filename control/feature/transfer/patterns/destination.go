package patterns

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// What variables of the servers stand for in a destination.
const (
	wholePath     = "/{path}"
	questionQuery = "?{query}"
	wholeAddress  = wholePath + questionQuery
)

// group is a group of one of a rule's tests.
type group struct{ test, number int }

var groupMarks = regexp.MustCompile(`\{(\d+)\.(\d+)\}`)

func groupMark(test, number int) string { return fmt.Sprintf("{%d.%d}", test, number) }

// groupOf is the inverse of groupMark.
func groupOf(mark string) (g group) {
	test, number, _ := strings.Cut(strings.Trim(mark, "{}"), ".")
	g.test, _ = strconv.Atoi(test) // Marks have only digits.
	g.number, _ = strconv.Atoi(number)
	return g
}

// numbered returns the mark of a group, counted through some tests. One that they do not have is empty.
func (r *Rule) numbered(tests []int, number int) string {
	for _, at := range tests {
		groups := countGroups(r.tests[at].expression)
		if number <= groups && !r.tests[at].isNegated {
			return groupMark(at, number)
		}
		number -= groups
	}
	return ""
}

// named returns the mark of the group with a name.
func (r *Rule) named(name string) (mark string, isKnown bool) {
	for at, t := range r.tests {
		if number := numberOfGroup(t.expression, name); number > 0 && !t.isNegated {
			return groupMark(at, number), true
		}
	}
	return "", false
}

var unfit = strings.NewReplacer("{", "%7B", "}", "%7D", " ", "%20", "\t", "%09", `\`, "%5C")

// literal returns a text of a destination as templates write it.
func literal(text string) string { return unfit.Replace(text) }

// setDestination sets the destination from the server's. Variables matches those of its language, and replace returns
// what one stands for, given the groups of the match.
func (r *Rule) setDestination(to string, variables *regexp.Regexp, replace func(found []string) (string, bool)) error {
	var template strings.Builder
	done := 0
	for _, at := range variables.FindAllStringIndex(to, -1) {
		variable := to[at[0]:at[1]]
		mark, isKnown := replace(variables.FindStringSubmatch(variable))
		if !isKnown {
			return fmt.Errorf("has %.40s in its destination, which rules do not know; write the rule by hand", variable)
		}
		template.WriteString(literal(to[done:at[0]]) + mark)
		done = at[1]
	}
	r.to = template.String() + literal(to[done:])
	if r.to == "" {
		return ErrNotRedirect
	}
	return nil
}

// hasQuery reports whether the destination has a query of its own.
func (r *Rule) hasQuery() bool {
	address, _, _ := strings.Cut(r.to, "#")
	return strings.Contains(address, "?")
}

// keepQuery adds the visitor's query to that of the destination.
func (r *Rule) keepQuery() {
	separator := "?"
	if r.hasQuery() {
		separator = "&"
	}
	address, fragment, hasFragment := strings.Cut(r.to, "#")
	r.to = address + separator + "{query}"
	if hasFragment {
		r.to += "#" + fragment
	}
}

// setStatus sets the status if rules can give it.
func (r *Rule) setStatus(status int) error {
	switch status {
	case 301, 302, 303, 307, 308, 403, 404, 410, 451, 503:
		r.Status = status
		return nil
	}
	return ErrNotRedirect
}

func isRedirect(status int) bool { return status/100 == 3 }
