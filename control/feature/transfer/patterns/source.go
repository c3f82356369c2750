package patterns

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// maxTests is how many rules of a set get a test.
const maxTests = 200

// MergesSlashes is the line by which the source of a set says so.
const MergesSlashes = "merge_slashes: true"

// Source is a set as a rule set's YAML.
type Source struct {
	Text []byte
	// rows has for each line the row that it comes from, or 0.
	rows []uint64
}

// RowAt returns the row that a line comes from, counted from 1, or 0.
func (s *Source) RowAt(line int) uint64 {
	if line < 1 || line > len(s.rows) {
		return 0
	}
	return s.rows[line-1]
}

func (s *Source) line(row uint64, format string, arguments ...any) {
	s.Text = append(fmt.Appendf(s.Text, format, arguments...), '\n')
	s.rows = append(s.rows, row)
}

// Source returns the set as a rule set with a name. It leaves other domains alone, wherever it is put.
func (s *Set) Source(name, domain string) *Source {
	source := &Source{}
	source.line(0, "# Imported redirects, in the order in which the old server tried them.")
	source.line(0, "name: %s", name)
	source.line(0, "paths: all")
	if s.MergesSlashes {
		source.line(0, MergesSlashes)
	}
	source.line(0, "rules:")
	source.line(0, "  - name: links come first")
	source.line(0, `    when: '!link.missing || visit.host != %q'`, domain)
	source.line(0, "    then: pass")
	for _, m := range s.members {
		m.write(source)
	}
	source.line(0, "tests:")
	source.line(0, "  - {name: a link, visit: {host: %q, path: /a}, expect: pass}", domain)
	every := (len(s.members) + maxTests - 1) / maxTests
	for i := 0; i < len(s.members); i += every {
		s.writeTest(source, s.members[i], domain)
	}
	return source
}

func (m *member) write(source *Source) {
	when, to := m.inRuleLanguage()
	source.line(m.row, "  - name: row %d", m.row)
	source.line(m.row, "    when: %s", quoted(when))
	source.line(m.row, "    then: %s", m.action())
	if m.Redirects() {
		source.line(m.row, "    to: %s", quoted(to))
	}
	source.line(m.row, "    status: %d", m.Status)
	if m.IfMissing() {
		source.line(m.row, "    if_missing: true")
	}
}

func (m *member) action() string {
	if m.Redirects() {
		return "route"
	}
	return "deny"
}

// inRuleLanguage returns the condition and the destination. The rule language knows groups by their numbers if one
// pattern has them all, and else by names.
func (m *member) inRuleLanguage() (when, to string) {
	var used []group
	for _, mark := range groupMarks.FindAllString(m.to, -1) {
		if g := groupOf(mark); !slices.Contains(used, g) {
			used = append(used, g)
		}
	}
	slices.SortFunc(used, func(a, b group) int { return (a.test-b.test)*maxExpression + a.number - b.number })
	areOfOne := len(used) == 0 || used[0].test == used[len(used)-1].test
	name := func(g group) string {
		if areOfOne {
			return strconv.Itoa(slices.Index(used, g) + 1)
		}
		return "part" + strconv.Itoa(slices.Index(used, g)+1)
	}
	var conditions []string
	for at, t := range m.tests {
		if t.subject == host {
			continue
		}
		t.expression = regroup(t.expression, func(number int) string {
			switch g := (group{at, number}); {
			case !slices.Contains(used, g):
				return "(?:"
			case !areOfOne:
				return "(?P<" + name(g) + ">"
			}
			return "("
		})
		conditions = append(conditions, t.condition())
	}
	if len(conditions) == 0 {
		conditions = []string{`visit.path.startsWith("/")`}
	}
	to = groupMarks.ReplaceAllStringFunc(m.to, func(mark string) string { return "{" + name(groupOf(mark)) + "}" })
	return strings.Join(conditions, " && "), to
}

// condition returns a test of the path or the query in the rule language.
func (t test) condition() string {
	subject := "visit.path.decoded()"
	if t.subject == query {
		subject = "visit.query"
	}
	if t.isNegated {
		subject = "!" + subject
	}
	expression := strconv.Quote(t.expression)
	if expression == `"`+strings.ReplaceAll(t.expression, `\`, `\\`)+`"` && strings.Contains(t.expression, `\`) {
		expression = `r"` + t.expression + `"`
	}
	return subject + ".matches(" + expression + ")"
}

// quoted returns a text as a YAML string on one line.
func quoted(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return "'" + strings.ReplaceAll(text, "'", "''") + "'"
}

// writeTest writes a test for a rule, if there is an example that no earlier rule takes.
func (s *Set) writeTest(source *Source, m *member, domain string) {
	e, isFound := m.example()
	if !isFound || s.first(e) != m || !isOrdinary(e.path+e.query) || strings.Contains(e.path, "//") {
		return
	}
	visit := "host: " + quoted(domain) + ", path: " + quoted(e.sentPath())
	if e.query != "" {
		visit += ", query: " + quoted(e.query)
	}
	expect := m.action()
	if m.Redirects() {
		to, err := m.destinationFor(e)
		if err != nil {
			return
		}
		expect += ", to: " + quoted(to)
	}
	source.line(m.row, "  - {name: row %d, visit: {%s}, link: {missing: true}, expect: %s}", m.row, visit, expect)
}

// isOrdinary reports whether a text has only characters that every encoder treats alike.
func isOrdinary(text string) bool {
	return !strings.ContainsFunc(
		text,
		func(r rune) bool { return r < ' ' || strings.ContainsRune("!\"#$%'()*+,:;<>?@[\\]^`{|}", r) },
	)
}
