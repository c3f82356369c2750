package evaluator

import (
	"context"
	"time"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// What a campaign's goal counts.
const (
	goalClicks  = "clicks"
	goalOrders  = "orders"
	goalMembers = "members"
)

// judgeGoal says how far the whole campaign is, whatever part of it the question is about.
func (e *evaluation) judgeGoal(ctx context.Context) error {
	if e.saved == nil {
		return nil
	}
	zone := e.asked.Zone
	today := e.asked.Today()
	start, _ := question.ParseDay("start", e.saved.GetStart(), zone) // Without a start, day 0 says that it has begun.
	e.results.FirstDay = question.FirstDay(e.saved, zone)
	e.results.Ends = e.saved.GetEnd()
	if today < start {
		e.results.Starts = start.String()
	}
	if e.saved.GetGoal() == "" {
		return nil
	}
	whole, days, err := e.wholeCampaign(ctx)
	if err != nil {
		return err
	}
	progress, err := e.progressByDay(whole, days)
	if err != nil {
		return err
	}
	if today < start {
		clear(progress)
	}
	daysAfterToday := campaign.Year
	daysLeft := 0 // They include today.
	if end, err := question.ParseDay("end", e.saved.GetEnd(), zone); err == nil {
		daysAfterToday = int(end) - int(today)
		daysLeft = int(end) - int(max(today, start)) + 1
	}
	partOfToday := min(e.asked.At.Sub(today.Begin(zone)).Hours()/hoursPerDay, 1)
	isOver := daysAfterToday < 0
	e.results.Goal = campaign.Course(
		e.saved.GetGoal(), e.saved.GetTarget(), whole.From.Begin(zone),
		progress, partOfToday, max(daysAfterToday, 0), isOver,
	)
	e.results.Goal.Spread(daysLeft)
	return nil
}

// wholeCampaign returns the question for all of the campaign, and its days with their clicks and orders.
func (e *evaluation) wholeCampaign(ctx context.Context) (*question.Question, []campaign.Day, error) {
	filter := e.request.Filter
	if !filter.NamesDays() && !e.asked.Filter.Selects() && len(filter.Links) == 0 {
		return e.asked, e.results.Days, nil
	}
	whole, err := e.asker.Ask(e.reader, e.request.Viewer, question.Filter{Saved: e.saved.GetName()})
	if err != nil {
		return nil, nil, err
	}
	if err := whole.AddLinks(ctx, e.reader); err != nil {
		return nil, nil, err
	}
	days, err := e.daysOf(ctx, whole)
	if err != nil {
		return nil, nil, err
	}
	_, err = e.countOrders(ctx, e.ordersOf(whole, len(days)), days, func(link.Key, *statepb.SaleSum) {})
	return whole, days, err
}

// progressByDay returns how much of what the goal counts each day has brought.
func (e *evaluation) progressByDay(whole *question.Question, days []campaign.Day) ([]uint64, error) {
	progress := make([]uint64, len(days))
	switch e.saved.GetGoal() {
	case goalClicks:
		for i, day := range days {
			progress[i] = day.People
		}
	case goalOrders:
		for i, day := range days {
			progress[i] = day.Orders
		}
	case goalMembers:
		return progress, e.countMembers(whole, progress)
	}
	return progress, nil
}

// countMembers counts who joined the groups of a campaign on each of its days.
func (e *evaluation) countMembers(whole *question.Question, days []uint64) error {
	liveCodes, err := state.LiveCodes(e.reader)
	if err != nil {
		return err
	}
	count := func(at time.Time, members uint64) {
		if i := int(question.DayIn(at, whole.Zone)) - int(whole.From); i >= 0 && i < len(days) {
			days[i] += members
		}
	}
	for _, liveCode := range liveCodes {
		credit, err := whole.CreditFor(liveCode.Key(), e.links.get)
		if err != nil {
			return err
		}
		if !credit.Counts && e.places[liveCode.Key()] == nil {
			continue
		}
		if err := state.EachJoined(e.reader, liveCode, count); err != nil {
			return err
		}
	}
	return nil
}
