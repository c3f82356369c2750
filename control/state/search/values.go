package search

import (
	"cmp"
	"slices"
	"strings"

	"suodi/control/state"
)

// Value is a value of some links, with their number.
type Value struct {
	Value string
	Links int
}

// Values returns the values of a kind that the links matching a query have, most frequent first. If
// part is not empty, only values that contain it are returned, ignoring case and diacritics.
func (x *Index) Values(asked state.LinkQuery, kind state.TermKind, part string, limit int) (values []Value, err error) {
	defer x.guard(&err)()
	x.mu.RLock()
	defer x.mu.RUnlock()
	q, possible := x.query(asked)
	if !possible {
		return nil, nil
	}
	wanted := map[uint32]string{}
	part = state.Searchable(part)
	for term, number := range x.terms {
		if value, is := strings.CutPrefix(term, state.Term(kind, "")); is && strings.Contains(state.Searchable(value), part) {
			wanted[number] = value
		}
	}
	if len(wanted) == 0 {
		return nil, nil
	}
	links := make([]uint32, len(x.terms)) // small, as it is accessed at random
	for _, b := range x.blocks {
		found := b.match(q)
		all := found.count() == int(b.Rows)
		for t, term := range b.terms {
			if term >= importedTerm {
				break
			}
			if with := b.with(t); all {
				links[term] += uint32(len(with))
			} else {
				for _, i := range with {
					if found.has(int(i)) {
						links[term]++
					}
				}
			}
		}
	}
	values = make([]Value, 0, len(wanted))
	for number, value := range wanted {
		if links[number] > 0 { // terms stay after their last link is gone
			values = append(values, Value{value, int(links[number])})
		}
	}
	slices.SortFunc(values, func(a, b Value) int { return cmp.Or(cmp.Compare(b.Links, a.Links), cmp.Compare(a.Value, b.Value)) })
	return values[:min(len(values), limit)], nil
}

// Imported returns how often the links that match a query were clicked before they were imported.
func (x *Index) Imported(asked state.LinkQuery) (count uint64, err error) {
	defer x.guard(&err)()
	x.mu.RLock()
	defer x.mu.RUnlock()
	q, possible := x.query(asked)
	if !possible {
		return 0, nil
	}
	for _, b := range x.blocks {
		if b.Terms == 0 || b.terms[b.Terms-1] < importedTerm {
			continue
		}
		found := b.match(q)
		for t := int(b.Terms) - 1; t >= 0 && b.terms[t] >= importedTerm; t-- {
			for _, i := range b.with(t) {
				if found.has(int(i)) {
					count += uint64(b.terms[t] - importedTerm)
				}
			}
		}
	}
	return count, nil
}
