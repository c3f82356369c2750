package search

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"sort"

	"suodi/control/state"
)

// Order is the order of results.
type Order int

// The orders of Find. MostClicked has its own.
const (
	Newest Order = iota
	BySlug
)

// Position is the last link of a page.
type Position struct {
	ID   uint64
	Slug string // normalized for searching; only for BySlug
}

// Page is a page of results.
type Page struct {
	IDs   []uint64
	Next  *Position // nil: there are no more
	Total int       // number of links on all pages
	Exact bool      // false: Total is an estimate
}

// query is a query translated to term numbers.
type query struct {
	text   []byte
	groups [][]uint32 // a match must have at least one term of each group
	within [][]uint32 // a match must have all terms of one of these; nil: there is no such limit
	bits   []uint32   // signature bits that a block with a match must have
}

const (
	// counted is how many links with a text are counted before the rest is estimated, and looked
	// how many blocks must have been scanned by then. mostSearched is in how many blocks a text is
	// searched at most to count links.
	counted      = 2000
	looked       = 256
	mostSearched = 2048
)

// Find returns a page of the links that match a query, beginning after a position, nil for the
// first page. The query's Text must be normalized by state.Searchable; its Dead, After and Limit
// are ignored.
func (x *Index) Find(asked state.LinkQuery, order Order, after *Position, limit int) (page Page, err error) {
	defer x.guard(&err)()
	x.mu.RLock()
	defer x.mu.RUnlock()
	q, possible := x.query(asked)
	if !possible {
		return Page{Exact: true}, nil
	}
	if order == BySlug {
		return x.bySlug(q, after, limit), nil
	}
	page = x.newest(q, after, limit)
	if after == nil && page.Next == nil { // all matches are on this page
		page.Total, page.Exact = len(page.IDs), true
	} else {
		page.Total, page.Exact = x.total(q)
		page.Total = max(page.Total, len(page.IDs))
	}
	return page, nil
}

// query translates a query; possible is false if no link has the terms that a match needs.
func (x *Index) query(asked state.LinkQuery) (q *query, possible bool) {
	q = &query{text: []byte(asked.Text), bits: grams([]byte(asked.Text))}
	all, groups := asked.AllTerms()
	for _, term := range all {
		groups = append(groups, []string{term})
	}
	for _, group := range groups {
		var numbers []uint32
		for _, term := range group {
			if number, known := x.terms[term]; known {
				numbers = append(numbers, number)
			}
		}
		if numbers == nil {
			return nil, false
		}
		q.groups = append(q.groups, numbers)
	}
	slices.SortStableFunc(q.groups, func(a, b []uint32) int { return cmp.Compare(len(a), len(b)) })
	if asked.See == nil {
		return q, true
	}
	for _, terms := range asked.PlaceTerms() {
		if numbers, known := x.numbersOf(terms); known {
			q.within = append(q.within, numbers)
		}
	}
	return q, q.within != nil
}

// numbersOf returns the numbers of terms, and false if no link has one of them.
func (x *Index) numbersOf(terms []string) ([]uint32, bool) {
	numbers := make([]uint32, len(terms))
	for i, term := range terms {
		number, known := x.terms[term]
		if !known {
			return nil, false
		}
		numbers[i] = number
	}
	return numbers, true
}

func (x *Index) newest(q *query, after *Position, limit int) (page Page) {
	n := len(x.blocks)
	if after != nil {
		n = sort.Search(n, func(n int) bool { return x.blocks[n].ids[0] >= after.ID })
	}
	for n--; n >= 0; n-- {
		b := x.blocks[n]
		found := b.match(q)
		for i := len(b.ids) - 1; i >= 0; i-- {
			if !found.has(i) || after != nil && b.ids[i] >= after.ID {
				continue
			}
			if len(page.IDs) == limit {
				page.Next = &Position{ID: page.IDs[limit-1]}
				return page
			}
			page.IDs = append(page.IDs, b.ids[i])
		}
	}
	return page
}

// total counts the matches of a query. For a common text it samples blocks and returns an estimate.
func (x *Index) total(q *query) (total int, exact bool) {
	if len(q.text) == 0 && len(q.groups) == 0 && q.within == nil {
		return x.rows, true
	}
	const step = 7919 // a prime, so that every block is visited once
	blocks, searched := len(x.blocks), 0
	for n := range blocks {
		if len(q.text) > 0 && (total >= counted && n >= looked || searched >= mostSearched) {
			return int(float64(total) / float64(n) * float64(blocks)), false
		}
		at := n
		if blocks%step != 0 {
			at = n * step % blocks
		}
		b := x.blocks[at]
		some := b.narrow(q)
		if some != (places{}) {
			searched++
			some = b.withText(q, some)
			total += some.count()
		}
	}
	return total, true
}

// candidate is a link that may belong on a page ordered by slug.
type candidate struct {
	prefix uint64
	slug   []byte
	id     uint64
}

func (c *candidate) compare(other *candidate) int {
	return cmp.Or(cmp.Compare(c.prefix, other.prefix), bytes.Compare(c.slug, other.slug), cmp.Compare(c.id, other.id))
}

// bySlug scans all links, and keeps the first matches by slug.
func (x *Index) bySlug(q *query, after *Position, limit int) (page Page) {
	var behind candidate
	if after != nil {
		behind = candidate{slugPrefix([]byte(after.Slug)), []byte(after.Slug), after.ID}
	}
	first := make([]candidate, 0, limit+2)
	for _, b := range x.blocks {
		some := b.narrow(q)
		page.Total += some.count()
		last := uint64(math.MaxUint64)
		if len(first) > limit {
			last = first[limit].prefix
		}
		for i := range some.each {
			if b.slugs[i] < behind.prefix || b.slugs[i] > last {
				some[i/64] &^= 1 << (i % 64)
			}
		}
		some = b.withText(q, some)
		for i := range some.each {
			c := candidate{b.slugs[i], b.slug(i), b.ids[i]}
			if after != nil && c.compare(&behind) <= 0 {
				continue
			}
			at := sort.Search(len(first), func(i int) bool { return first[i].compare(&c) > 0 })
			if at <= limit {
				first = slices.Insert(first, at, c)
				first = first[:min(len(first), limit+1)]
			}
		}
	}
	for i := range min(len(first), limit) {
		page.IDs = append(page.IDs, first[i].id)
	}
	if len(first) > limit {
		last := &first[limit-1]
		page.Next = &Position{ID: last.id, Slug: string(last.slug)}
	}
	if page.Exact = len(q.text) == 0; !page.Exact {
		page.Total, page.Exact = x.total(q)
	}
	page.Total = max(page.Total, len(page.IDs))
	return page
}
