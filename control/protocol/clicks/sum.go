package clicks

import (
	"cmp"
	"slices"
	"strings"
)

// Count counts clicks of people and of bots.
type Count struct {
	People, Bots uint64
}

// maxCount is the largest count, so that doubling it in the encoding and adding two in All
// do not overflow. Changing it would make nodes of different versions merge sums
// differently.
const maxCount = 1 << 62

// Add adds other to c, up to maxCount.
func (c *Count) Add(other Count) {
	c.People = min(min(c.People, maxCount)+min(other.People, maxCount), maxCount)
	c.Bots = min(min(c.Bots, maxCount)+min(other.Bots, maxCount), maxCount)
}

// All returns the clicks of both.
func (c Count) All() uint64 { return c.People + c.Bots }

// Value is a value of a dimension and the number of clicks with it.
type Value struct {
	Name string
	Count
}

// List contains the values of one dimension, in bytewise order. Clicks without a value
// are not included: they are the difference to the total.
type List struct {
	Dimension Dimension
	Values    []Value
	Other     Count // of values that are not listed
}

const (
	// MaxValues is the maximum length of a list. A longer one is reduced to its
	// keepValues most frequent values, so that invented values cannot make a sum grow.
	MaxValues  = 128
	keepValues = 96
)

// Body contains the counts of one or several days of a subject. The zero value has no
// clicks.
type Body struct {
	Hours    [Hours]Count
	Lists    []List // sorted by dimension
	Visitors Visitors
}

// Sum contains the counts of one day of a subject.
type Sum struct {
	Head
	Body
}

// Total returns the number of clicks.
func (b *Body) Total() (total Count) {
	for _, hour := range b.Hours {
		total.Add(hour)
	}
	return total
}

// List returns the values of a dimension.
func (b *Body) List(dimension Dimension) List {
	if i, found := b.find(dimension); found {
		return b.Lists[i]
	}
	return List{Dimension: dimension}
}

func (b *Body) find(dimension Dimension) (int, bool) {
	return slices.BinarySearchFunc(b.Lists, dimension, func(l List, d Dimension) int { return cmp.Compare(l.Dimension, d) })
}

// Count adds a click of the sum's subject and day.
func (s *Sum) Count(click *Click) {
	b, one := &s.Body, Count{People: 1}
	if click.Values[Bot] != "" {
		one = Count{Bots: 1}
	} else {
		b.Visitors.Add(click.Visitor)
	}
	b.Hours[min(max(click.Hour, 0), Hours-1)].Add(one)
	for d, value := range click.Values {
		if value = Dimension(d).Clean(value); value == "" || s.Kind == OfLink && Dimension(d) == Slug {
			continue
		}
		i, found := b.find(Dimension(d))
		if !found {
			b.Lists = slices.Insert(b.Lists, i, List{Dimension: Dimension(d)})
		}
		b.Lists[i].add(value, one)
	}
}

func (l *List) add(name string, count Count) {
	i, found := slices.BinarySearchFunc(l.Values, name, func(v Value, name string) int { return strings.Compare(v.Name, name) })
	if !found {
		l.Values = slices.Insert(l.Values, i, Value{Name: name})
	}
	l.Values[i].Add(count)
	l.trim()
}

// trim shortens the list if it is too long.
func (l *List) trim() {
	if len(l.Values) > MaxValues {
		l.Shorten()
	}
}

// Shorten keeps the most frequent values and adds the rest to Other.
func (l *List) Shorten() {
	if len(l.Values) <= keepValues {
		return
	}
	slices.SortFunc(l.Values, byClicks)
	for _, rare := range l.Values[keepValues:] {
		l.Other.Add(rare.Count)
	}
	clear(l.Values[keepValues:])
	l.Values = l.Values[:keepValues]
	slices.SortFunc(l.Values, func(a, b Value) int { return strings.Compare(a.Name, b.Name) })
}

// byClicks compares values by clicks, most first, then by name.
func byClicks(a, b Value) int {
	return cmp.Or(cmp.Compare(b.All(), a.All()), strings.Compare(a.Name, b.Name))
}

// Merge adds the counts of other, which it does not alias.
func (b *Body) Merge(other *Body) {
	for hour, count := range other.Hours {
		b.Hours[hour].Add(count)
	}
	for _, list := range other.Lists {
		i, found := b.find(list.Dimension)
		if !found {
			b.Lists = slices.Insert(b.Lists, i, List{Dimension: list.Dimension})
		}
		b.Lists[i].merge(list)
	}
	b.Visitors.Merge(&other.Visitors)
}

func (l *List) merge(other List) {
	l.Other.Add(other.Other)
	merged := make([]Value, 0, len(l.Values)+len(other.Values))
	mine, theirs := l.Values, other.Values
	for len(mine) > 0 && len(theirs) > 0 {
		switch c := strings.Compare(mine[0].Name, theirs[0].Name); {
		case c < 0:
			merged, mine = append(merged, mine[0]), mine[1:]
		case c > 0:
			merged, theirs = append(merged, theirs[0]), theirs[1:]
		default:
			both := mine[0]
			both.Add(theirs[0].Count)
			merged, mine, theirs = append(merged, both), mine[1:], theirs[1:]
		}
	}
	l.Values = append(append(merged, mine...), theirs...)
	l.trim()
}
