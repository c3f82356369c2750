package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/details"
	"suodi/raftstore"
)

// Filter selects clicks by their properties.
type Filter struct {
	details.Filter
	Hours    []int    // of the day, from 0, in the domain's time zone; none: all
	Weekdays []string // as in Weekdays; none: all
}

// Selects reports whether the filter leaves out any clicks. One that does not is for questions that only details can
// answer.
func (f *Filter) Selects() bool { return f != nil && len(f.Filter)+len(f.Hours)+len(f.Weekdays) > 0 }

// Hour and Weekday are dimensions that days have without storing them.
const (
	Hour clicks.Dimension = 100 + iota
	Weekday
)

// Weekdays are the values of Weekday, by time.Weekday.
var Weekdays = []string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}

// Without returns the question without what its filter asks of a dimension, to list all values.
func (q Question) Without(by clicks.Dimension) Question {
	if q.Filter.Selects() {
		others := *q.Filter
		q.Whole = q.Whole && others.Filter[by] == nil
		others.Filter = maps.Clone(others.Filter)
		switch delete(others.Filter, by); by {
		case Hour:
			others.Hours = nil
		case Weekday:
			others.Weekdays = nil
		}
		q.Filter = &others
	}
	return q
}

// ParseDimension is clicks.ParseDimension that also knows hour and weekday.
func ParseDimension(name string) (clicks.Dimension, error) {
	switch name {
	case "hour":
		return Hour, nil
	case "weekday":
		return Weekday, nil
	}
	return clicks.ParseDimension(name)
}

// hoursOf returns the wanted hours of a domain's day, a bit for each.
func (q *Question) hoursOf(of clicks.Head) (wanted uint32) {
	begin := of.Day.Begin(q.zone(of.Domain))
	if len(q.Filter.Weekdays) > 0 && !slices.Contains(q.Filter.Weekdays, Weekdays[begin.Weekday()]) {
		return 0
	}
	for hour := range clicks.Hours {
		if len(q.Filter.Hours) == 0 || slices.Contains(q.Filter.Hours, begin.Add(time.Duration(hour)*time.Hour).Hour()) {
			wanted |= 1 << hour
		}
	}
	return wanted
}

// selected returns the clicks that the filter selects.
func (q *Question) selected(ctx context.Context, r raftstore.Reader, lists uint32, minutes bool) (*details.Answer, error) {
	if err := UpdateDetails(r, q.Details); err != nil {
		return nil, err
	}
	return q.Details.Ask(ctx, q.detailed(lists, minutes))
}

// UpdateDetails adds the newest clicks in the state to a store.
func UpdateDetails(r raftstore.Reader, to *details.Store) error {
	return to.Update(func(after func(clicks.Day) []byte, yield func(clicks.Day, []byte, clicks.Spool, []byte) error) error {
		return state.ClickRows(r, after, yield)
	})
}

// detailed returns the question in the terms of package details.
func (q *Question) detailed(lists uint32, minutes bool) details.Question {
	asked := details.Question{Filter: q.Filter.Filter, Lists: lists, Minutes: minutes}
	if q.Whole && !minutes {
		asked.Lists = details.AllLists
	}
	if len(q.Filter.Hours)+len(q.Filter.Weekdays) > 0 {
		asked.Hours, asked.Times = q.hoursOf, fmt.Sprint(q.Filter.Hours, q.Filter.Weekdays)
	}
	for i, of := range q.spans() {
		if of.first <= of.last {
			asked.Links = append(asked.Links, details.Links{Subject: q.Subjects[i].Subject, From: clicks.Day(max(of.first, 0)), To: clicks.Day(of.last)})
		}
	}
	slices.SortFunc(asked.Links, func(a, b details.Links) int {
		return cmp.Or(cmp.Compare(a.Domain, b.Domain), cmp.Compare(a.Name, b.Name))
	})
	return asked
}

// eachSelected is each for the clicks that the filter selects, without lists.
func (q *Question) eachSelected(ctx context.Context, r raftstore.Reader, yield func(*Subject, clicks.Head, *clicks.Body)) error {
	answer, err := q.selected(ctx, r, 0, false)
	if err != nil {
		return err
	}
	for head, d := range answer.Days {
		yield(nil, head, &d.Body)
	}
	return nil
}

// selectedValues is values for the clicks that the filter selects.
func (q *Question) selectedValues(ctx context.Context, r raftstore.Reader, dimension clicks.Dimension, v *values) error {
	answer, err := q.selected(ctx, r, 1<<dimension, false)
	if err != nil {
		return err
	}
	for _, d := range answer.Days {
		v.none.Add(d.Total())
	}
	for value, count := range answer.Lists[dimension] {
		if value == clicks.Rest {
			v.other, v.none = *count, without(v.none, *count)
			continue
		}
		key := rowKey{value: value}
		if dimension == clicks.Slug {
			domain, slug, _ := strings.Cut(value, "\x00")
			key = rowKey{link.Domain(domain), slug}
		}
		v.add(key, *count)
		v.none = without(v.none, *count)
	}
	if dimension == clicks.Slug && !q.Aliases {
		return v.nameLinks(r)
	}
	return nil
}

// times adds up clicks by their hour or weekday.
func (q *Question) times(ctx context.Context, r raftstore.Reader, dimension clicks.Dimension, v *values) error {
	return q.each(ctx, r, clicks.Part{}, func(_ *Subject, head clicks.Head, body *clicks.Body) {
		begin := head.Day.Begin(q.zone(head.Domain))
		for hour, count := range body.Hours {
			value := Weekdays[begin.Weekday()]
			if dimension == Hour {
				value = strconv.Itoa(begin.Add(time.Duration(hour) * time.Hour).Hour())
			}
			if count != (clicks.Count{}) {
				v.add(rowKey{value: value}, count)
			}
		}
	})
}

// selectedMinutes is Minutes for the clicks that the filter selects, by when they happened.
func (q Question) selectedMinutes(ctx context.Context, r raftstore.Reader, until time.Time) (points, before []Point, err error) {
	first, all := lastMinutes(until)
	q.Now = time.Time{}
	q.From, _ = clicks.DayOf(first.AddDate(0, 0, -1))
	q.To, _ = clicks.DayOf(until.AddDate(0, 0, 1))
	answer, err := q.selected(ctx, r, 0, true)
	if err != nil {
		return nil, nil, err
	}
	for head, d := range answer.Days {
		begin := int(head.Day.Begin(q.zone(head.Domain)).Sub(first) / time.Minute)
		for minute, count := range d.Minutes {
			if i := begin + minute; i >= 0 && i < len(all) {
				all[i].Add(count)
			}
		}
	}
	return all[LastMinutes:], all[:LastMinutes], nil
}

// Each calls yield with each click that the filter selects, the newest first, until it returns false. The
// details must have been updated.
func (q Question) Each(ctx context.Context, yield func(at time.Time, c *details.Click) bool) error {
	return q.Details.Each(ctx, q.detailed(0, false), func(c *details.Click) bool {
		return yield(c.Day.Begin(q.zone(c.Domain)).Add(time.Duration(c.Minute)*time.Minute), c)
	})
}

// Coverage returns the part of the wanted clicks that can be in an answer, from 0 to 1: filters select only those with
// details. It costs nothing after Top for the same dimension; Hour: after the others.
func (q Question) Coverage(ctx context.Context, r raftstore.Reader, dimension clicks.Dimension) (float64, error) {
	part := cmp.Or(q.Part, 1)
	if q.Filter == nil {
		return part, nil
	}
	answer, err := q.selected(ctx, r, 1<<dimension, false)
	if err != nil {
		return 0, err
	}
	all := q
	if all.Filter = nil; q.Part > 0 { // they are about all links
		all.EachRecent = nil
	}
	counted, err := all.Totals(ctx, r)
	if errors.Is(err, ErrTooLarge) && q.Subjects[0].Kind == clicks.OfLink { // the clicks on other links say the same
		q.Subjects = slices.Clone(q.Subjects)
		for i, s := range q.Subjects {
			q.Subjects[i] = Always(clicks.Subject{Kind: clicks.OfDomain, Domain: s.Domain})
		}
		q.Subjects = slices.Compact(q.Subjects) // they are in order
		return q.Coverage(ctx, r, dimension)
	}
	if err != nil || counted.All() == 0 {
		return part, err
	}
	return part * min(1, float64(answer.Total)/float64(counted.All())), nil
}
