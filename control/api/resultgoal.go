package api

import (
	"context"
	"errors"
	"time"

	"suodi/control/feature/campaigns/campaign"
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
	now := j.asked.at.In(j.asked.zone)
	today := dayIn(now, j.asked.zone)
	start, _ := parseDay("start", c.GetStart(), j.asked.zone) // without one, it has begun
	if j.out.Ends = c.GetEnd(); today < start {
		j.out.Starts = start.String()
	}
	if c.GetGoal() == "" {
		return nil
	}
	asked, counted := j.asked, j.out.Days
	if j.narrowed() {
		var err error
		if asked, err = j.question(j.r, j.viewer, ClickFilter{Saved: c.GetName()}); err == nil {
			err = j.addTagged(ctx, j.r, asked)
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
	if end, err := parseDay("end", c.GetEnd(), j.asked.zone); err == nil {
		more, remaining = int(end)-int(today), int(end)-int(max(today, start))+1
	}
	if today < start {
		clear(days)
	}
	part := now.Sub(today.Begin(j.asked.zone)).Hours() / 24
	j.out.Goal = campaign.Course(c.GetGoal(), c.GetTarget(), asked.From.Begin(j.asked.zone), days, min(part, 1), max(more, 0), more < 0)
	j.out.Goal.Spread(remaining)
	return nil
}

// addMembers counts who joined the groups of a campaign on each of its days.
func (j *judging) addMembers(asked *clicksAsked, days []uint64) error {
	codes, err := state.LiveCodes(j.r)
	for _, l := range codes {
		o, failed := asked.owned(j.link, l.Key())
		if err = errors.Join(err, failed); err != nil || !o.mine && j.places[l.Key()] == nil {
			continue
		}
		err = state.EachJoined(j.r, l, func(at time.Time, members uint64) {
			if i := int(dayIn(at, asked.zone)) - int(asked.From); i >= 0 && i < len(days) {
				days[i] += members
			}
		})
	}
	return err
}
