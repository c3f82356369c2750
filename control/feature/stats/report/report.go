// Package report answers queries about clicks from the replicated state: how many there
// were, when, and with which properties. It must know nothing of HTTP, nor of how clicks
// are collected.
package report

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/details"
	"suodi/raftstore"
)

const (
	// MaxReads is how many subjects' days one query may read.
	MaxReads = 100_000
	// MaxSubjects is how many subjects a query may have.
	MaxSubjects = 10_000
)

// ErrTooLarge says that a query exceeds MaxReads or MaxSubjects.
var ErrTooLarge = errors.New("the query covers too many links and days: choose fewer days, or a campaign instead of a tag")

// Question is a query about clicks.
type Question struct {
	Subjects []Subject // their clicks are added up; each day must be included once: see Once
	// From and To are the first and the last day.
	From, To clicks.Day
	// Now is set if To is today: the last day of each domain is then the current one in its
	// own time zone.
	Now time.Time
	// Since says that From is a fixed date, instead of a number of days up to
	// today.
	Since bool
	// Zones returns the time zone of a domain's days; nil: UTC.
	Zones func(link.Domain) *time.Location
	// Aliases lists a link's aliases separately from its slug in queries for slugs.
	Aliases bool
	// EachRecent calls yield with the encoded clicks.Recent of each link in the query, until it returns
	// an error. It is used to answer queries that are too large from these, without visitors. Nil: such
	// queries fail.
	EachRecent func(ctx context.Context, r raftstore.Reader, yield func(recent []byte) error) error
	// Large says that there are too many subjects, which are left out.
	Large bool
	// Part is the share of the wanted clicks that Subjects have, if there were too many; 0: all.
	Part float64
	// Uncounted is added to the clicks in the state; it may be nil.
	Uncounted Uncounted
	// Filter selects clicks by their properties; nil: all. Subjects are then domains and links. Details has the
	// clicks one by one.
	Filter  *Filter
	Details *details.Store
	// Whole says that the values of all dimensions will be asked for, so that the filter selects clicks only once.
	Whole bool

	ago int // number of days by which Before moved it back
}

// Subject is a subject of a query, with the first and the last day on which it counts.
type Subject struct {
	clicks.Subject
	From, To clicks.Day
	Link     string // slug of the link that it counts for, if known
}

// Always returns a subject that counts on every day.
func Always(subject clicks.Subject) Subject { return Subject{Subject: subject, To: math.MaxUint16} }

// Once returns subjects with each of their days included once: two links may have had the same
// slug on one day.
func Once(subjects []Subject) []Subject {
	slices.SortStableFunc(subjects, func(a, b Subject) int {
		return cmp.Or(
			cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Domain, b.Domain), cmp.Compare(a.Name, b.Name), cmp.Compare(a.From, b.From),
		)
	})
	once := subjects[:0]
	for _, s := range subjects {
		if n := len(once); n > 0 && once[n-1].Subject == s.Subject && s.From <= once[n-1].To {
			if s.To <= once[n-1].To {
				continue
			}
			s.From = once[n-1].To + 1
		}
		once = append(once, s)
	}
	return once
}

// Before returns the query for the same number of days before. If the last day is today, it
// includes only the same hours of its last day. Few dimensions are compared, so it is not Whole.
func (q Question) Before() Question {
	days := q.To - q.From + 1
	q.ago, q.Whole = q.ago+int(days), false
	q.From, q.To = q.From-min(days, q.From), q.From-min(1, q.From)
	return q
}

func (q *Question) zone(domain link.Domain) *time.Location {
	if q.Zones == nil {
		return time.UTC
	}
	return q.Zones(domain)
}

// span is the range of a domain's days in a query, and the number of hours of the
// last one.
type span struct{ first, last, hours int }

func (q *Question) spanOf(domain link.Domain) span {
	s := span{int(q.From), int(q.To), clicks.Hours}
	if q.Now.IsZero() {
		return s
	}
	today, hour := clicks.DayOf(q.Now.In(q.zone(domain)))
	late := int(today) - int(q.To) - q.ago
	if q.ago > 0 {
		s.hours = hour + 1
	}
	if !q.Since {
		s.first += late
	}
	if !q.Since || q.ago == 0 {
		s.last += late
	}
	return s
}

// spans returns the days on which each subject counts.
func (q *Question) spans() []span {
	spans, known := make([]span, len(q.Subjects)), map[link.Domain]span{}
	for i := range q.Subjects {
		s := &q.Subjects[i]
		of, found := known[s.Domain]
		if !found {
			of = q.spanOf(s.Domain)
			known[s.Domain] = of
		}
		of.first, of.last = max(of.first, int(s.From)), min(of.last, int(s.To))
		spans[i] = of
	}
	return spans
}

// Bound lets a question with too many subjects and days be answered: by details, or for fewer subjects if that says more.
func (q *Question) Bound(ctx context.Context, r raftstore.Reader) error {
	for !q.Large && q.Filter == nil {
		reads := 0
		for _, of := range q.spans() {
			reads += max(0, of.last-of.first+1)
		}
		if reads <= MaxReads && len(q.Subjects) <= MaxSubjects {
			break
		}
		some := min(MaxSubjects, len(q.Subjects)*MaxReads/max(reads, 1))
		part := cmp.Or(q.Part, 1) * float64(some) / float64(len(q.Subjects))
		if kind := q.Subjects[0].Kind; kind == clicks.OfLink || kind == clicks.OfDomain {
			detailed := *q
			detailed.Filter = &Filter{}
			if known, err := detailed.Coverage(ctx, r, clicks.OS); err != nil || known > part {
				q.Filter = detailed.Filter
				return err
			}
		}
		q.Part, q.Subjects = part, q.Subjects[:some]
	}
	return nil
}

// each calls yield with a part of the counts of every subject and day, until ctx ends.
func (q Question) each(ctx context.Context, r raftstore.Reader, part clicks.Part, yield func(*Subject, clicks.Head, *clicks.Body)) error {
	if q.Filter != nil {
		return q.eachSelected(ctx, r, yield)
	}
	reads, first, last, spans := 0, int(q.From), int(q.To), q.spans()
	for _, of := range spans {
		first, last, reads = min(first, of.first), max(last, of.last), reads+max(0, of.last-of.first+1)
	}
	if q.Large || reads > MaxReads || len(q.Subjects) > MaxSubjects {
		return ErrTooLarge
	}
	days, err := state.NewClickDays(r)
	if err != nil {
		return err
	}
	for day := first; day <= last; day++ {
		for i := range q.Subjects {
			if day < spans[i].first || day > spans[i].last {
				continue
			}
			head := clicks.Head{Day: clicks.Day(day), Subject: q.Subjects[i].Subject}
			body, err := days.Read(head, part)
			if err := errors.Join(err, ctx.Err()); err != nil {
				return err
			}
			if more := q.Uncounted[head]; more != nil {
				body.Merge(more)
			}
			yield(&q.Subjects[i], head, body)
		}
	}
	return nil
}

// Total is the total of several days.
type Total struct {
	clicks.Count
	// Visitors is the sum of the unique visitors of each day. Visitors cannot be recognized
	// on another day, so one who returns on the next day counts twice.
	Visitors uint64
	// Days is how many days had visitors: if it is 1, Visitors are unique.
	Days int
	// Unseen says that the number of visitors is unknown, and Estimated that it is not exact.
	Unseen, Estimated bool
}

func (t *Total) add(d *day) {
	t.Add(d.count)
	t.Unseen = t.Unseen || d.unseen
	// An estimate can be too high, and the clicks of a day may be those of only some of its hours.
	if n := min(d.visitors.Count(), d.count.People); n > 0 {
		t.Estimated = t.Estimated || d.visitors.IsEstimate()
		t.Visitors += n
		t.Days++
	}
}

// Totals returns the total of all days.
func (q Question) Totals(ctx context.Context, r raftstore.Reader) (total Total, err error) {
	days, err := q.days(ctx, r)
	for i := range days {
		total.add(&days[i])
	}
	return total, err
}

// day contains the counts of all subjects on one day.
type day struct {
	count    clicks.Count
	visitors clicks.Visitors
	unseen   bool // the number of visitors is unknown
}

func (q Question) days(ctx context.Context, r raftstore.Reader) ([]day, error) {
	days := make([]day, max(0, int(q.To)-int(q.From)+1))
	err := q.each(ctx, r, clicks.Part{Visitors: true}, func(_ *Subject, head clicks.Head, body *clicks.Body) {
		d := &days[min(max(int(head.Day)-int(q.From), 0), len(days)-1)] // another domain may be a day ahead or behind
		hours := body.Hours[:]
		if in := q.spanOf(head.Domain); int(head.Day) == in.last {
			hours = hours[:min(in.hours, len(hours))]
		}
		for _, count := range hours {
			d.count.Add(count)
		}
		d.visitors.Merge(&body.Visitors)
	})
	if errors.Is(err, ErrTooLarge) && q.EachRecent != nil && q.Filter == nil {
		return q.recentDays(ctx, r)
	}
	return days, err
}

// recentDays is like days, but uses the links' recent counts.
func (q Question) recentDays(ctx context.Context, r raftstore.Reader) ([]day, error) {
	days := make([]day, max(0, int(q.To)-int(q.From)+1))
	for i := range days {
		days[i].unseen = true
	}
	last := int(q.To)
	if !q.Now.IsZero() && q.ago == 0 {
		last++ // some domains are a day ahead
	}
	return days, q.EachRecent(ctx, r, func(recent []byte) error {
		return clicks.EachRecent(recent, func(at uint32, count clicks.Count) bool {
			if at >= uint32(q.From) && int(at) <= last {
				days[min(int(at)-int(q.From), len(days)-1)].count.Add(count)
			}
			return at > uint32(q.From)
		})
	})
}
