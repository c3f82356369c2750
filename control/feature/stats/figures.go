package stats

import (
	"context"

	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/raftstore"
)

// ClickCount are the clicks of some days, or of a point in a series.
type ClickCount struct {
	People uint64 `json:"people" doc:"Clicks by people."`
	// Numbers of visitors are pointers, because unknown ones are left out.
	Visitors    *uint64 `json:"visitors,omitempty" doc:"Number of distinct people: exact up to 1,024, then within 2%. Absent if there were visitors on more than one day, because people cannot be recognized across days."`
	VisitorDays *uint64 `json:"visitor_days,omitempty" doc:"Sum of each day's visitors: people who come on two days count twice. Absent for tags with too many links."`
	Estimated   bool    `json:"visitors_estimated,omitempty" doc:"Visitors and visitor_days are estimates. They are never more than people."`
	Bots        uint64  `json:"bots" doc:"Clicks by crawlers, previews and other programs, not included in \"people\"."`
}

func countOf(total report.Total) ClickCount {
	count := ClickCount{People: total.People, Bots: total.Bots}
	if total.Unseen {
		return count
	}
	count.Estimated = total.Estimated
	count.VisitorDays = &total.Visitors
	if total.Days <= 1 {
		count.Visitors = &total.Visitors
	}
	return count
}

// ClickPeriod are the days that a response is about.
type ClickPeriod struct {
	From     string `json:"from" doc:"First day."`
	To       string `json:"to" doc:"Last day."`
	TimeZone string `json:"time_zone" doc:"Time zone of the days."`
	Limited  bool   `json:"limited,omitempty" doc:"Only the links that you, or the saved campaign, have access to count."`
}

func periodOf(q *question.Question) ClickPeriod {
	return ClickPeriod{From: q.From.String(), To: q.To.String(), TimeZone: q.Zone.String(), Limited: q.Limited}
}

// ClickCoverage says how much a filtered answer is based on.
type ClickCoverage struct {
	Coverage *float64 `json:"coverage,omitempty" doc:"Share of the clicks in this period that the figures are based on, from 0 to 1. Present when filtering by properties, because details of clicks are kept only for a limited time, and for very large numbers of links and days, because some links are then left out."`
}

// setCoverage sets the coverage of an answer that may lack some clicks.
func (c *ClickCoverage) setCoverage(
	ctx context.Context, r raftstore.Reader, q *question.Question, by clicks.Dimension,
) error {
	if q.Filter == nil && q.Part == 0 {
		return nil
	}
	coverage, err := q.Coverage(ctx, r, by)
	c.Coverage = &coverage
	return err
}
