package evaluator

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/state"
)

// chooseComparison sets the days to compare with: those of another campaign, from its first one on, or the ones before.
func (e *evaluation) chooseComparison(ctx context.Context) error {
	before := *e.asked
	before.Question = e.asked.Before()
	e.before = &before
	e.asked.Whole = true

	filter := e.request.Filter
	if e.saved == nil || e.saved.GetCompare() == "" || filter.NamesDays() || len(filter.Links) > 0 {
		return nil
	}
	name := e.saved.GetCompare()
	other, err := state.GetCampaign(e.reader, name)
	if err != nil || other == nil {
		return err // If it was deleted, the days before are as good.
	}
	ofOther, err := e.asker.Ask(e.reader, e.request.Viewer, question.Filter{Saved: name, Properties: filter.Properties})
	if err != nil {
		return nil //nolint:nilerr // If the viewer may not see it, the days before are as good.
	}
	e.results.Compared = cmp.Or(other.GetTitle(), name)
	e.before = ofOther
	return ofOther.AddLinks(ctx, e.reader)
}

// countDays counts the clicks of each day in both periods, and adds them up.
func (e *evaluation) countDays(ctx context.Context) (err error) {
	e.results.Days, err = e.daysOf(ctx, e.asked)
	if err != nil {
		return err
	}
	e.results.DaysBefore, err = e.daysOf(ctx, e.before)
	if err != nil {
		return err
	}
	e.results.Now = campaign.Count(e.results.Days)
	e.results.Before = campaign.Count(e.comparedDays())
	return e.compareUpToHour(ctx)
}

// compareUpToHour ends the comparison at the present hour, if the period ends today: a morning is less than a day.
func (e *evaluation) compareUpToHour(ctx context.Context) error {
	days := e.comparedDays()
	if e.asked.To != e.asked.Today() || len(days) < len(e.results.Days) {
		return nil
	}
	if e.before.Large { // Only whole days are known of so many links.
		if len(days) == 1 {
			e.results.DaysBefore = []campaign.Day{}
			e.results.Before = campaign.Sum{}
		}
		return nil
	}
	e.results.UpToHour = true
	if e.results.Compared == "" { // The days before end at this hour by themselves.
		e.dropVisitorsOfOneDay()
		return nil
	}
	lastDay := e.before.Question
	lastDay.From += clicks.Day(len(days) - 1)
	lastDay.To = lastDay.From
	hours, err := lastDay.Series(ctx, e.reader, report.ByHour, e.before.Zone)
	if err != nil {
		return ignoreTooLarge(err)
	}
	sum := &e.results.Before
	for _, hour := range hours {
		if !hour.At.Before(e.comparedUntil()) {
			sum.People -= min(sum.People, hour.People)
			sum.Bots -= min(sum.Bots, hour.Bots)
		}
	}
	e.dropVisitorsOfOneDay()
	return nil
}

// dropVisitorsOfOneDay leaves out the visitors of a single compared day, which are known only for all of it.
func (e *evaluation) dropVisitorsOfOneDay() {
	if len(e.results.Days) == 1 {
		e.results.Before.Visitors = 0
	}
}

// comparedUntil returns the end of the present hour on the last compared day.
func (e *evaluation) comparedUntil() time.Time {
	_, hour := clicks.DayOf(e.asked.At.In(e.asked.Zone))
	lastDay := e.before.From + clicks.Day(len(e.results.Days)-1)
	return lastDay.Begin(e.before.Zone).Add(time.Duration(hour+1) * time.Hour)
}

func ignoreTooLarge(err error) error {
	if errors.Is(err, report.ErrTooLarge) {
		return nil
	}
	return err
}

// comparedDays returns as many days of the comparison as the results have themselves.
func (e *evaluation) comparedDays() []campaign.Day {
	return e.results.DaysBefore[:min(len(e.results.Days), len(e.results.DaysBefore))]
}

// daysOf returns the days of a question with their clicks.
func (e *evaluation) daysOf(ctx context.Context, q *question.Question) ([]campaign.Day, error) {
	points, err := q.Series(ctx, e.reader, report.ByDay, q.Zone)
	if err != nil {
		return nil, err
	}
	days := make([]campaign.Day, len(points))
	for i, point := range points {
		days[i] = campaign.Day{
			Day:       point.At.Format(time.DateOnly),
			People:    point.People,
			Visitors:  point.Visitors,
			Estimated: point.Estimated,
			Bots:      point.Bots,
		}
	}
	return days, nil
}

// countHours counts the clicks of both periods by the hour of the day, unless there are too many.
func (e *evaluation) countHours(ctx context.Context) error {
	err := e.countHoursOf(ctx, e.asked, e.results.Hours)
	if err == nil {
		err = e.countHoursOf(ctx, e.before, e.results.HoursThen)
	}
	return ignoreTooLarge(err)
}

func (e *evaluation) countHoursOf(ctx context.Context, q *question.Question, hours []uint64) error {
	top, err := q.Without(report.Hour).Most(ctx, e.reader, report.Hour, hoursPerDay)
	if err != nil {
		return err
	}
	for _, row := range top.Rows {
		hour, err := strconv.Atoi(row.Value)
		if err != nil {
			return err
		}
		hours[hour] = row.People
	}
	return nil
}
