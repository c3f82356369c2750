package report_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// The domains are in time zones eight hours apart.
const inLondon, inShanghai link.Domain = "a.example", "b.example"

var shanghai = time.FixedZone("UTC+8", 8*60*60)

func zones(domain link.Domain) *time.Location {
	if domain == inShanghai {
		return shanghai
	}
	return time.UTC
}

// ofDomains returns a query for all clicks on both domains.
func ofDomains(from, to clicks.Day) report.Question {
	q := report.Question{From: from, To: to, Zones: zones}
	for _, domain := range []link.Domain{inLondon, inShanghai} {
		q.Subjects = append(q.Subjects, report.Always(clicks.Subject{Kind: clicks.OfDomain, Domain: domain}))
	}
	return q
}

// count counts clicks of people at the given times.
func count(t *testing.T, c *statetest.Cluster, subject clicks.Subject, moments ...time.Time) {
	t.Helper()
	sums := map[clicks.Day]*clicks.Sum{}
	for _, at := range moments {
		day, hour := clicks.DayOf(at.In(zones(subject.Domain)))
		if sums[day] == nil {
			sums[day] = &clicks.Sum{Head: clicks.Head{Day: day, Subject: subject}}
		}
		sums[day].Count(&clicks.Click{Hour: hour})
	}
	spool := clicks.NewSpool()
	add := &statepb.AddClicks{Spools: []*statepb.ClickProgress{{Spool: spool[:], From: &feedpb.ClickPosition{}, To: &feedpb.ClickPosition{From: 1}}}}
	for _, sum := range sums {
		add.Sums = append(add.Sums, sum.Append(nil))
	}
	slices.SortFunc(add.Sums, bytes.Compare)
	c.Do(&statepb.Operation{Operation: &statepb.Operation_AddClicks{AddClicks: add}})
}

// ask calls answer with the state.
func ask(t *testing.T, c *statetest.Cluster, answer func(raftstore.Reader) error) {
	t.Helper()
	if err := c.ReadLatest(t.Context(), answer); err != nil {
		t.Fatal(err)
	}
}

// The last day of a query is the current day of each domain, and hours are combined by their start time.
func TestTodayOfEachDomain(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	day := clicks.Day(20_000)
	for _, hour := range []int{9, 17} { // at 17:00 it is tomorrow in Shanghai
		now := day.Begin(time.UTC).Add(time.Duration(hour)*time.Hour + 30*time.Minute)
		for _, domain := range []link.Domain{inLondon, inShanghai} {
			count(t, c, clicks.Subject{Kind: clicks.OfDomain, Domain: domain}, now, now.Add(-24*time.Hour), now.Add(-24*time.Hour))
		}
		q := ofDomains(day, day)
		q.Now = now
		ask(t, c, func(r raftstore.Reader) error {
			total, err := q.Totals(t.Context(), r)
			if err != nil {
				return err
			}
			want := uint64(2)
			if hour == 17 {
				want = 3 // both clicks are today in London
			}
			if total.People != want {
				t.Errorf("at %d:30 today has %d clicks, want %d", hour, total.People, want)
			}
			points, err := q.Series(t.Context(), r, report.ByHour, time.UTC)
			if len(points) != 24 || points[hour].People != 2 {
				t.Errorf("hour %d of %d: %+v, want 2 clicks", hour, len(points), points[hour])
			}
			return err
		})
	}
}

// Today is compared with the same number of hours, and months with whole months.
func TestBeforeIsAsLong(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	today := clicks.Day(20_000)
	now := today.Begin(time.UTC).Add(9*time.Hour + 30*time.Minute)
	yesterday := now.Add(-24 * time.Hour)
	count(t, c, clicks.Subject{Kind: clicks.OfDomain, Domain: inLondon}, now, yesterday, yesterday.Add(-time.Hour), yesterday.Add(time.Hour), yesterday.Add(5*time.Hour))
	q := ofDomains(today, today)
	q.Now, q.Whole = now, true
	if q.Before().Whole {
		t.Error("all dimensions of the days before are counted")
	}
	ask(t, c, func(r raftstore.Reader) error {
		total, err := q.Before().Totals(t.Context(), r)
		if total.People != 2 {
			t.Errorf("until 9:59 yesterday has %d clicks, want 2", total.People)
		}
		return err
	})
	dayOf := func(year int, month time.Month, date int) clicks.Day {
		day, _ := clicks.DayOf(time.Date(year, month, date, 0, 0, 0, 0, time.UTC))
		return day
	}
	for _, test := range []struct {
		step                 report.Step
		from, to, first, end clicks.Day
	}{
		{report.ByMonth, dayOf(2026, 3, 1), dayOf(2026, 3, 31), dayOf(2026, 2, 1), dayOf(2026, 2, 28)},
		{report.ByMonth, dayOf(2026, 3, 20), dayOf(2026, 4, 18), dayOf(2026, 1, 1), dayOf(2026, 2, 28)},
		{report.ByWeek, dayOf(2026, 3, 4), dayOf(2026, 3, 10), dayOf(2026, 2, 16), dayOf(2026, 3, 1)},
		{report.ByYear, dayOf(2026, 3, 4), dayOf(2026, 3, 10), dayOf(2025, 1, 1), dayOf(2025, 12, 31)},
		{report.ByDay, dayOf(2026, 3, 4), dayOf(2026, 3, 5), dayOf(2026, 3, 2), dayOf(2026, 3, 3)},
	} {
		if got := (report.Question{From: test.from, To: test.to}).BeforeBy(test.step); got.From != test.first || got.To != test.end {
			t.Errorf("by %s, %v to %v: compared with %v to %v, want %v to %v", test.step, test.from, test.to, got.From, got.To, test.first, test.end)
		}
	}
}

// A day on which two links had the same slug counts once, and clicks are listed under a link's current
// slug.
func TestSlugOfTwoLinks(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	day := clicks.Day(20_000)
	promo := clicks.Subject{Kind: clicks.OfLink, Domain: inLondon, Name: "promo"}
	count(t, c, promo, day.Begin(time.UTC), (day - 1).Begin(time.UTC), (day + 1).Begin(time.UTC))
	q := report.Question{From: day - 10, To: day + 1, Subjects: report.Once([]report.Subject{
		{Subject: promo, From: day, To: day + 100, Link: "promo"},
		{Subject: promo, From: day - 9, To: day, Link: "promo-old"},
	})}
	ask(t, c, func(r raftstore.Reader) error {
		top, err := q.Top(t.Context(), r, clicks.Slug, 10)
		if err != nil {
			return err
		}
		if rows := top.Rows; len(rows) != 2 || rows[0].Value != "promo-old" || rows[0].People != 2 || rows[1].Value != "promo" || rows[1].People != 1 {
			t.Errorf("by link: %+v", rows)
		}
		return nil
	})
}

// A query for too many links still returns people and bots, and says that visitors are unknown.
func TestTagOfManyLinks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, tagOfManyLinks) // its clock is not near the end of a day
}

func tagOfManyLinks(t *testing.T) {
	c := statetest.New(t)
	c.AddLink("a", "https://example.org/")
	now := time.Now()
	today, _ := clicks.DayOf(now.UTC())
	count(t, c, clicks.Subject{Kind: clicks.OfLink, Domain: statetest.Domain, Name: "a"}, now, now, now.AddDate(0, 0, -3), now.AddDate(0, 0, -40))
	q := report.Question{From: today - 29, To: today, Subjects: make([]report.Subject, report.MaxSubjects+1)}
	ask(t, c, func(r raftstore.Reader) error {
		if _, err := q.Totals(t.Context(), r); !errors.Is(err, report.ErrTooLarge) {
			t.Errorf("without links: %v", err)
		}
		if _, _, err := q.Minutes(t.Context(), r, now); !errors.Is(err, report.ErrTooLarge) {
			t.Errorf("by the minute: %v", err)
		}
		q.EachRecent = func(_ context.Context, r raftstore.Reader, yield func(recent []byte) error) error {
			return state.EachRecent(r, func(_ uint64, recent []byte) error { return yield(recent) })
		}
		total, err := q.Totals(t.Context(), r)
		if err != nil || total.People != 3 || !total.Unseen {
			t.Errorf("%+v (%v), want 3 people and no visitors", total, err)
		}
		points, err := q.Series(t.Context(), r, report.ByDay, time.UTC)
		if len(points) != 30 || points[29].People != 2 || points[26].People != 1 {
			t.Errorf("by day: %+v", points)
		}
		return err
	})
}
