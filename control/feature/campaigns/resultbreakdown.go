package campaigns

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strconv"

	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/state"
	"suodi/wasm/visit"
)

// resultDimensions are what results are broken down by.
var resultDimensions = []clicks.Dimension{
	clicks.OS, clicks.Platform, clicks.Country, clicks.Region, clicks.Device, clicks.Language, clicks.Referrer, clicks.Source, clicks.Bot,
	clicks.Browser, clicks.Campaign, clicks.Route, report.Weekday,
}

func (j *judging) breakDown(ctx context.Context) error {
	var err error
	large := j.asked.Large
	if j.out.Coverage = 1; !large {
		if j.out.Coverage, err = j.asked.Coverage(ctx, j.r, clicks.OS); err == nil && j.before.Filter != nil {
			var known float64
			if known, err = j.before.Coverage(ctx, j.r, clicks.OS); known < 0.9 { // a comparison would be wrong
				j.out.Before = campaign.Sum{Values: []campaign.Value{}}
			}
		}
	} else { // but details know who came
		if err = j.stats.AddClosely(ctx, j.r, j.asked); j.out.Compared == "" {
			j.before.Question = j.asked.Before()
		}
	}
	if err != nil {
		return err
	}
	groups, err := stats.GroupNames(j.r, clicks.Source, j.viewer.Grant)
	if err != nil {
		return err
	}
	routes, err := j.routeNames()
	if err != nil {
		return err
	}
	all, err := state.Platforms(j.r)
	if err != nil {
		return err
	}
	platforms, crawlers := map[string]string{}, map[string]bool{} // the latter without the one for all others
	for _, p := range all {
		crawlers[p.GetId()] = p.GetKind() == string(visit.Crawler) && p.GetId() != visit.OtherBot
		if platforms[p.GetId()] = p.GetEn(); endpoint.CallerOf(ctx).ReadsChinese() {
			platforms[p.GetId()] = p.GetZh()
		}
	}
	read, part := []*state.SoldDay(nil), 0.0
	if j.asked.Filter.Selects() || j.out.Now.Orders <= maxSold {
		if read, part, err = j.sold.read(ctx, j.ordersOf(j.asked, len(j.out.Days))); err != nil {
			return err
		}
	}
	if j.asked.Filter.Selects() {
		j.out.Coverage = min(j.out.Coverage, part)
	} else if part < 1 {
		read = nil // rates would be too low
	}
	sold := map[state.SoldBy]*earned{}
	for _, d := range read {
		for of, sum := range d.By {
			if of.Currency = ""; sold[of] == nil {
				sold[of] = &earned{}
			}
			sold[of].add(sum)
		}
	}
	names := map[clicks.Dimension]map[string]string{clicks.Source: groups, clicks.OS: platforms, clicks.Platform: platforms, clicks.Route: routes}
	for _, by := range resultDimensions {
		top := &report.Top{}
		if filter := j.asked.Filter; by == report.Weekday && (filter == nil || len(filter.Weekdays) == 0) {
			top.Rows = j.weekdays()
		} else if top, err = j.asked.Without(by).Most(ctx, j.r, by, maxShares); err != nil { // other values stay, to change over
			return err
		}
		of := func(c clicks.Count) uint64 { return c.People }
		if by == clicks.Bot {
			of = func(c clicks.Count) uint64 { return c.Bots }
			named, err := j.asked.Most(ctx, j.r, clicks.Platform, math.MaxUint8+1)
			if err != nil {
				return err
			}
			top.Rows = slices.DeleteFunc(top.Rows, func(row report.Row) bool { return row.Value == visit.InCatalog.String() })
			top.Rows = append(top.Rows, slices.DeleteFunc(named.Rows, func(row report.Row) bool { return !crawlers[row.Value] })...)
		}
		b := campaign.Breakdown{By: cmp.Or(map[clicks.Dimension]string{report.Weekday: "weekday"}[by], by.String()), Values: []campaign.Portion{}, Other: of(top.Other)}
		listed := uint64(0)
		for _, row := range append(top.Rows, report.Row{Value: stats.Without, Count: top.None}) {
			key := state.SoldBy{Dimension: by, Value: row.Value}
			if row.Value == stats.Without {
				key.Value = ""
			}
			e := sold[key]
			if e != nil {
				e.correct(&row.People, &row.Bots)
			}
			// An edge does not know the browser yet when it makes the id of its first click, but does when it counts it.
			if n := of(row.Count); n > 0 || by == clicks.Browser && e != nil {
				listed += n
				portion := campaign.Portion{Value: row.Value, Name: names[by][row.Value], People: n}
				if by == clicks.Bot && row.Value != stats.Without { // why it is taken for one
					portion.Name = cmp.Or(platforms[row.Value], endpoint.ToReader(ctx, row.Value))
				} else if e != nil {
					portion.Orders, portion.Values, portion.Minutes = e.orders, campaign.ValuesOf(e.money), e.half()
				}
				b.Values = append(b.Values, portion)
			}
		}
		if all := (clicks.Count{People: j.out.Now.People, Bots: j.out.Now.Bots}); large && of(all) > listed+b.Other {
			b.Other = of(all) - listed
		}
		slices.SortStableFunc(b.Values, func(a, b campaign.Portion) int { return cmp.Compare(b.People, a.People) })
		j.out.Breakdowns = append(j.out.Breakdowns, b)
	}
	return nil
}

// weekdays adds up the days, whose clicks are those of people if orders show it.
func (j *judging) weekdays() []report.Row {
	rows := make([]report.Row, len(report.Weekdays))
	for i, day := range j.out.Days {
		row := &rows[j.asked.From.Begin(j.asked.Zone).AddDate(0, 0, i).Weekday()]
		row.Add(clicks.Count{People: day.People, Bots: day.Bots})
	}
	for i := range rows {
		rows[i].Value = report.Weekdays[i]
	}
	return rows
}

func (j *judging) listHours(ctx context.Context) error {
	for _, of := range []struct {
		*stats.ClicksAsked
		hours []uint64
	}{{j.asked, j.out.Hours}, {j.before, j.out.HoursThen}} {
		top, err := of.Without(report.Hour).Most(ctx, j.r, report.Hour, 24)
		if errors.Is(err, report.ErrTooLarge) {
			return nil
		}
		if err != nil {
			return err
		}
		for _, row := range top.Rows {
			hour, _ := strconv.Atoi(row.Value) // it is one
			of.hours[hour] = row.People
		}
	}
	return nil
}
