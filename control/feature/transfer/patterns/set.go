package patterns

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// MaxRules is how many rules a set takes.
const MaxRules = 5000

var errFull = fmt.Errorf("comes after %d other patterns for its domain; import it in a file of its own", MaxRules)

// ErrLoop refuses a redirect that would never end.
var ErrLoop = errors.New("leads to the address that it is for, at least on this domain; leave it out")

// Set is the rules of one domain, in the order in which they are tried. Its zero value is empty.
type Set struct {
	// MergesSlashes says that the old server read several slashes in a row as one.
	MergesSlashes bool

	members []*member
	// byBeginning has the members by what their paths begin with, in lower case.
	byBeginning map[string][]*member
	// below has for each part of such a beginning, from its first byte on, the first member that has it.
	below map[string]*member
}

// member is a rule in a set.
type member struct {
	Rule
	row      uint64
	place    int
	compiled []*regexp.Regexp // for each test
}

// holds reports whether the rule applies to a visit.
func (m *member) holds(e example) bool {
	for i, t := range m.tests {
		if t.subject != host && m.compiled[i].MatchString(e.textOf(t.subject)) == t.isNegated {
			return false
		}
	}
	return true
}

// Add appends the rules of a row, which have been placed: all or none. It charges them to the budget of their file.
func (s *Set) Add(row uint64, whole []Rule, budget *Budget) error {
	var rules []Rule
	for _, rule := range whole {
		rules = append(rules, rule.withFewerWords()...)
	}
	if len(s.members)+len(rules) > MaxRules {
		return errFull
	}
	added := make([]*member, len(rules))
	for i, rule := range rules {
		added[i] = &member{Rule: rule, row: row}
		if err := added[i].prepare(budget); err != nil {
			return err
		}
	}
	for _, m := range added {
		s.append(m)
	}
	return nil
}

func (m *member) prepare(budget *Budget) error {
	for _, t := range m.tests {
		compiled, err := budget.compile(t.expression)
		if err != nil {
			return err
		}
		m.compiled = append(m.compiled, compiled)
	}
	e, isFound := m.example()
	if !isFound || !m.Redirects() {
		return nil
	}
	to, err := m.destinationFor(e)
	if err == nil && to == strings.TrimSuffix(e.sentPath()+"?"+e.query, "?") {
		return ErrLoop
	}
	return nil
}

// maxBeginning is how much of a beginning tells rules apart, in bytes.
const maxBeginning = 100

func keyOf(text string) string { return text[:min(len(text), maxBeginning)] }

func (s *Set) append(m *member) {
	if s.byBeginning == nil {
		s.byBeginning, s.below = map[string][]*member{}, map[string]*member{}
	}
	m.place = len(s.members)
	s.members = append(s.members, m)
	beginning := keyOf(m.beginning())
	s.byBeginning[beginning] = append(s.byBeginning[beginning], m)
	for length := range len(beginning) + 1 {
		if s.below[beginning[:length]] == nil {
			s.below[beginning[:length]] = m
		}
	}
}

// Len returns how many rules the set has.
func (s *Set) Len() int { return len(s.members) }

// Remove removes the rules of some rows.
func (s *Set) Remove(isRemoved func(row uint64) bool) {
	kept := slices.DeleteFunc(s.members, func(m *member) bool { return isRemoved(m.row) })
	*s = Set{MergesSlashes: s.MergesSlashes}
	for _, m := range kept {
		s.append(m)
	}
}

// Rows returns the row of each rule.
func (s *Set) Rows() []uint64 {
	rows := make([]uint64, len(s.members))
	for i, m := range s.members {
		rows[i] = m.row
	}
	return rows
}

// Answering returns the row of the first rule that applies to an address, or 0.
func (s *Set) Answering(address Exact) (row uint64) {
	if m := s.first(example{path: address.Path, query: address.Query}); m != nil {
		return m.row
	}
	return 0
}

func (s *Set) first(e example) (first *member) {
	lower := keyOf(strings.ToLower(e.path))
	for length := 0; length <= len(lower) && s.below[lower[:length]] != nil; length++ {
		candidates := s.byBeginning[lower[:length]]
		at := slices.IndexFunc(candidates, func(m *member) bool { return m.holds(e) })
		if at >= 0 && (first == nil || candidates[at].place < first.place) {
			first = candidates[at]
		}
	}
	return first
}

// Overlapping returns the row of a rule that may apply to some of the paths that another does, or 0.
func (s *Set) Overlapping(other *Rule) (row uint64) {
	beginning := keyOf(other.beginning())
	if m := s.below[beginning]; m != nil {
		return m.row
	}
	for length := range len(beginning) {
		for _, m := range s.byBeginning[beginning[:length]] {
			if !m.isOnlyFor(beginning[:length]) {
				return m.row
			}
		}
	}
	return 0
}

// isOnlyFor reports whether the rule applies to no longer paths than its beginning, but for a slash.
func (m *member) isOnlyFor(beginning string) bool {
	return slices.ContainsFunc(m.tests, func(t test) bool {
		var exact Exact
		return t.subject == path && !t.isNegated && exact.setPath(t.expression) && len(exact.Path) == len(beginning)
	})
}
