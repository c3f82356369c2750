package report

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// Row is a value and its number of clicks.
type Row struct {
	Domain link.Domain // of a slug; empty for other dimensions
	Value  string
	clicks.Count
	Before clicks.Count // in the previous period
}

// Top contains the most frequent values of a dimension.
type Top struct {
	Rows  []Row
	Other clicks.Count // clicks with other values
	None  clicks.Count // clicks without a value
}

type rowKey struct {
	domain link.Domain
	value  string
}

// Top returns the most frequent values of a dimension, ordered by clicks of people, then of
// bots. For subjects that are links, the slugs are the links themselves; for domains and
// campaigns, they are those of the clicked links.
func (q Question) Top(ctx context.Context, r raftstore.Reader, dimension clicks.Dimension, limit int) (*Top, error) {
	before, err := q.Before().values(ctx, r, dimension)
	if err != nil {
		return nil, err
	}
	return q.top(ctx, r, dimension, limit, before)
}

// Most is Top without the previous period.
func (q Question) Most(ctx context.Context, r raftstore.Reader, dimension clicks.Dimension, limit int) (*Top, error) {
	return q.top(ctx, r, dimension, limit, &values{})
}

func (q Question) top(ctx context.Context, r raftstore.Reader, dimension clicks.Dimension, limit int, before *values) (*Top, error) {
	now, err := q.values(ctx, r, dimension)
	if err != nil {
		return nil, err
	}
	top := &Top{Other: now.other, None: now.none}
	for key, count := range now.counts {
		top.Rows = append(top.Rows, Row{Domain: key.domain, Value: key.value, Count: *count, Before: before.count(key)})
	}
	slices.SortFunc(top.Rows, func(a, b Row) int {
		return cmp.Or(
			cmp.Compare(b.People, a.People), cmp.Compare(b.Bots, a.Bots),
			strings.Compare(a.Value, b.Value), strings.Compare(string(a.Domain), string(b.Domain)),
		)
	})
	for _, row := range top.Rows[min(limit, len(top.Rows)):] {
		top.Other.Add(row.Count)
	}
	top.Rows = top.Rows[:min(limit, len(top.Rows))]
	return top, nil
}

// Links returns rows as the most clicked links of the query. Callers use it with exact counts,
// as days only contain the most frequent slugs.
func (q Question) Links(ctx context.Context, r raftstore.Reader, rows []Row) (*Top, error) {
	now, err := q.values(ctx, r, clicks.Slug)
	if err != nil {
		return nil, err
	}
	rest := now.other
	for _, count := range now.counts {
		rest.Add(*count)
	}
	top := Among(rows, rest)
	top.None = now.none
	return top, nil
}

// Among returns a Top with rows, and the rest of all clicks as Other.
func Among(rows []Row, all clicks.Count) *Top {
	top := &Top{Rows: rows, Other: all}
	for _, row := range rows {
		top.Other = without(top.Other, row.Count)
	}
	return top
}

// maxDistinctValues is how many values are counted separately; the rarest ones beyond
// that are added to other.
const maxDistinctValues = 20_000

// without returns all minus part.
func without(all, part clicks.Count) clicks.Count {
	return clicks.Count{People: all.People - min(part.People, all.People), Bots: all.Bots - min(part.Bots, all.Bots)}
}

// values contains the clicks of each value of a dimension.
type values struct {
	counts      map[rowKey]*clicks.Count
	other, none clicks.Count
}

func (v *values) count(key rowKey) clicks.Count {
	if count := v.counts[key]; count != nil {
		return *count
	}
	return clicks.Count{}
}

func (v *values) add(key rowKey, count clicks.Count) {
	sum := v.counts[key]
	if sum == nil {
		sum = &clicks.Count{}
		v.counts[key] = sum
	}
	sum.Add(count)
}

// trim keeps the more frequent half if there are too many values, as every day adds new ones.
func (v *values) trim() {
	if len(v.counts) <= maxDistinctValues {
		return
	}
	all := make([]uint64, 0, len(v.counts))
	for _, count := range v.counts {
		all = append(all, count.All())
	}
	slices.Sort(all)
	for key, count := range v.counts {
		if count.All() <= all[len(all)/2] {
			v.other.Add(*count)
			delete(v.counts, key)
		}
	}
}

// nameLinks adds the clicks on aliases to their links.
func (v *values) nameLinks(r raftstore.Reader) error {
	for key, count := range v.counts {
		slug, err := state.OwnSlug(r, link.Key{Domain: key.domain, Slug: link.Slug(key.value)})
		if err != nil {
			return err
		}
		if own := (rowKey{key.domain, string(slug)}); own != key {
			delete(v.counts, key)
			v.add(own, *count)
		}
	}
	return nil
}

func (q Question) values(ctx context.Context, r raftstore.Reader, dimension clicks.Dimension) (*values, error) {
	v := &values{counts: map[rowKey]*clicks.Count{}}
	if dimension >= clicks.Dimensions {
		return v, q.times(ctx, r, dimension, v)
	}
	if q.Filter != nil {
		return v, q.selectedValues(ctx, r, dimension, v)
	}
	missing := false
	err := q.each(ctx, r, dimension.Of(), func(subject *Subject, head clicks.Head, body *clicks.Body) {
		total := body.Total()
		missing = head.Kind == clicks.OfMissing
		if dimension == clicks.Slug && head.Kind == clicks.OfLink {
			if total != (clicks.Count{}) {
				name := head.Name
				if !q.Aliases {
					name = cmp.Or(subject.Link, name)
				}
				v.add(rowKey{head.Domain, name}, total)
			}
			return
		}
		list := body.List(dimension)
		v.other.Add(list.Other)
		listed := list.Other
		for _, value := range list.Values {
			key := rowKey{value: value.Name}
			if dimension == clicks.Slug {
				key.domain = head.Domain
			}
			v.add(key, value.Count)
			listed.Add(value.Count)
		}
		v.none.Add(without(total, listed))
		v.trim()
	})
	if err == nil && dimension == clicks.Slug && !missing && !q.Aliases {
		err = v.nameLinks(r)
	}
	return v, err
}
