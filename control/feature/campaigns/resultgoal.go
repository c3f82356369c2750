package campaigns

import (
	"context"
	"errors"
	"time"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// judgeGoal says how far the whole campaign is, whatever part of it the question is about.
func (j *judging) judgeGoal(ctx context.Context) error {
	c := j.saved
	if c == nil {
		return nil
	}
	now := j.asked.At.In(j.asked.Zone)
	today := stats.DayIn(now, j.asked.Zone)
	start, _ := stats.ParseDay("start", c.GetStart(), j.asked.Zone) // without one, it has begun
	if j.out.Ends = c.GetEnd(); today < start {
		j.out.Starts = start.String()
	}
	if c.GetGoal() == "" {
		return nil
	}
	asked, counted := j.asked, j.out.Days
	if j.narrowed() {
		var err error
		if asked, err = j.stats.Question(j.r, j.viewer, stats.ClickFilter{Saved: c.GetName()}); err == nil {
			err = j.stats.AddTagged(ctx, j.r, asked)
		}
		if err == nil {
			counted, err = j.daysOf(ctx, asked)
		}
		if err == nil {
			err = j.eachSale(ctx, asked, counted, func(link.Key, *statepb.SaleSum) {})
		}
		if err != nil {
			return err
		}
	}
	days := make([]uint64, len(counted))
	for i, d := range counted {
		switch c.GetGoal() {
		case "clicks":
			days[i] = d.People
		case "orders":
			days[i] = d.Orders
		}
	}
	if c.GetGoal() == "members" {
		if err := j.addMembers(asked, days); err != nil {
			return err
		}
	}
	more, remaining := campaign.Year, 0
	if end, err := stats.ParseDay("end", c.GetEnd(), j.asked.Zone); err == nil {
		more, remaining = int(end)-int(today), int(end)-int(max(today, start))+1
	}
	if today < start {
		clear(days)
	}
	part := now.Sub(today.Begin(j.asked.Zone)).Hours() / 24
	j.out.Goal = campaign.Course(c.GetGoal(), c.GetTarget(), asked.From.Begin(j.asked.Zone), days, min(part, 1), max(more, 0), more < 0)
	j.out.Goal.Spread(remaining)
	return nil
}

// addMembers counts who joined the groups of a campaign on each of its days.
func (j *judging) addMembers(asked *stats.ClicksAsked, days []uint64) error {
	codes, err := state.LiveCodes(j.r)
	for _, l := range codes {
		o, failed := asked.Owned(j.link, l.Key())
		if err = errors.Join(err, failed); err != nil || !o.Mine && j.places[l.Key()] == nil {
			continue
		}
		err = state.EachJoined(j.r, l, func(at time.Time, members uint64) {
			if i := int(stats.DayIn(at, asked.Zone)) - int(asked.From); i >= 0 && i < len(days) {
				days[i] += members
			}
		})
	}
	return err
}
