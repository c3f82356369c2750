package report

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sort"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/state"
	"suodi/raftstore"
)

// Step is the length of a series' points.
type Step string

// The steps.
const (
	ByMinute Step = "minute" // see Minutes
	ByHour   Step = "hour"
	ByDay    Step = "day"
	ByWeek   Step = "week" // from Monday
	ByMonth  Step = "month"
	ByYear   Step = "year"
)

// MaxPoints is the maximum number of points in a series.
const MaxPoints = 1000

// ErrTooFine says that a series would have more than MaxPoints points.
var ErrTooFine = fmt.Errorf("a series has at most %d points: choose a longer step or fewer days", MaxPoints)

// Point is the total of one step.
type Point struct {
	At time.Time // when it begins, in the time zone of the domain
	Total
}

// Series returns the total of each step, including those without clicks. Hours
// have no visitors.
func (q Question) Series(ctx context.Context, r raftstore.Reader, step Step, zone *time.Location) ([]Point, error) {
	if step == ByHour {
		return q.hours(ctx, r, zone)
	}
	days, err := q.days(ctx, r)
	if err != nil {
		return nil, err
	}
	var points []Point
	for i := range days {
		if at := step.begin((q.From + clicks.Day(i)).Begin(zone)); i == 0 || !points[len(points)-1].At.Equal(at) {
			points = append(points, Point{At: at})
		}
		points[len(points)-1].add(&days[i])
		if len(points) > MaxPoints {
			return nil, ErrTooFine
		}
	}
	return points, nil
}

// BeforeBy is Before for a series: for weeks, months and years it covers the same number of
// whole ones.
func (q Question) BeforeBy(step Step) Question {
	if step != ByWeek && step != ByMonth && step != ByYear {
		return q.Before()
	}
	back := func(at time.Time) time.Time { return step.begin(at.AddDate(0, 0, -1)) }
	first := step.begin(q.From.Begin(time.UTC))
	before := back(first)
	for at := step.begin(q.To.Begin(time.UTC)); at.After(first); at = back(at) {
		before = back(before)
	}
	q.Now = time.Time{}
	q.From, _ = clicks.DayOf(before)
	q.To, _ = clicks.DayOf(first.AddDate(0, 0, -1))
	return q
}

// hours returns the total of each hour. Hours of domains in other time zones may belong to another
// of their days.
func (q Question) hours(ctx context.Context, r raftstore.Reader, zone *time.Location) ([]Point, error) {
	var points []Point
	for day := int(q.From); day <= int(q.To); day++ {
		if points = appendHours(points, clicks.Day(day).Begin(zone)); len(points) > MaxPoints {
			return nil, ErrTooFine
		}
	}
	wide := q
	wide.Now, wide.From, wide.To = time.Time{}, q.From-min(1, q.From), q.To+min(1, math.MaxUint16-q.To)
	return points, wide.each(ctx, r, clicks.Part{}, func(_ *Subject, head clicks.Head, body *clicks.Body) {
		begin := head.Day.Begin(q.zone(head.Domain))
		for hour, count := range body.Hours {
			at := begin.Add(time.Duration(hour) * time.Hour)
			i := sort.Search(len(points), func(i int) bool { return points[i].At.After(at) }) - 1
			if i >= 0 && at.Sub(points[i].At) < time.Hour {
				points[i].Add(count)
			}
		}
	})
}

// LastMinutes is how many points Minutes returns.
const LastMinutes = clicks.RecentMinutes / 2

// Minutes returns the totals of the last minutes up to a time, and of as many minutes before.
// They have no visitors.
func (q Question) Minutes(ctx context.Context, r raftstore.Reader, until time.Time) (points, before []Point, err error) {
	if q.Filter != nil {
		return q.selectedMinutes(ctx, r, until)
	}
	if q.Large || len(q.Subjects) > MaxSubjects {
		return nil, nil, ErrTooLarge
	}
	today, _ := clicks.DayOf(until.UTC())
	first, all := lastMinutes(until)
	counted := map[clicks.Subject]bool{}
	for _, subject := range q.Subjects {
		if subject.To < q.To || counted[subject.Subject] {
			continue // it belongs to another link by now, or two links had it today
		}
		counted[subject.Subject] = true
		err := state.ClickMinutes(r, subject.Subject, today, func(minute uint32, count clicks.Count) {
			if i := int64(minute) - first.Unix()/60; i >= 0 && i < int64(len(all)) {
				all[i].Add(count)
			}
		})
		if err := errors.Join(err, ctx.Err()); err != nil {
			return nil, nil, err
		}
	}
	for head, body := range q.Uncounted {
		if counted[head.Subject] {
			all[len(all)-1].Add(body.Total())
		}
	}
	return all[LastMinutes:], all[:LastMinutes], nil
}

// lastMinutes returns the points of Minutes and of those before, without clicks.
func lastMinutes(until time.Time) (first time.Time, all []Point) {
	first, all = until.Truncate(time.Minute).Add((1-2*LastMinutes)*time.Minute), make([]Point, 2*LastMinutes)
	for i := range all {
		all[i].At = first.Add(time.Duration(i) * time.Minute)
	}
	return first, all
}

// begin returns the beginning of the step that contains a day.
func (s Step) begin(day time.Time) time.Time {
	year, month, date := day.Date()
	switch s {
	case ByWeek:
		date -= (int(day.Weekday()) + 6) % 7
	case ByMonth:
		date = 1
	case ByYear:
		month, date = time.January, 1
	}
	return clicks.BeginOfDay(year, month, date, day.Location())
}

// appendHours appends a point for each hour of a day.
func appendHours(points []Point, begin time.Time) []Point {
	next := clicks.BeginOfDay(begin.Year(), begin.Month(), begin.Day()+1, begin.Location())
	for at := begin; at.Before(next); at = at.Add(time.Hour) {
		points = append(points, Point{At: at})
	}
	return points
}
