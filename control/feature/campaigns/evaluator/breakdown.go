package evaluator

import (
	"cmp"
	"context"
	"math"
	"slices"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/state"
	"suodi/wasm/visit"
)

const (
	// maxValues is how many values of a property results list.
	maxValues = 50
	// allPlatforms is a limit that leaves no platform out: their numbers have one byte.
	allPlatforms = math.MaxUint8 + 1
	// minComparedCoverage is the share of its clicks without which a comparison would be wrong.
	minComparedCoverage = 0.9
)

// dimensions are what results are broken down by.
var dimensions = []clicks.Dimension{
	clicks.OS, clicks.Platform, clicks.Country, clicks.Region, clicks.Device, clicks.Language, clicks.Referrer,
	clicks.Source, clicks.Bot, clicks.Browser, clicks.Campaign, clicks.Route, report.Weekday,
}

// breakDown says who the visitors were, and what they ordered, by each dimension.
func (e *evaluation) breakDown(ctx context.Context) error {
	wasLarge := e.asked.Large
	if err := e.prepareBreakdowns(ctx); err != nil {
		return err
	}
	names, err := e.readNames()
	if err != nil {
		return err
	}
	sold, err := e.earningsByValue(ctx)
	if err != nil {
		return err
	}
	e.names = names
	e.valueEarnings = sold
	for _, by := range dimensions {
		top, err := e.topValues(ctx, by, names)
		if err != nil {
			return err
		}
		breakdown := e.newBreakdown(by, top, names, sold)
		if wasLarge {
			e.addUnreadToOther(by, &breakdown)
		}
		e.results.Breakdowns = append(e.results.Breakdowns, breakdown)
	}
	return nil
}

// prepareBreakdowns sets the coverage of the results. A large question gets its links, since their days alone do not
// say who came.
func (e *evaluation) prepareBreakdowns(ctx context.Context) (err error) {
	if e.asked.Large {
		e.results.Coverage = 1
		err = e.asked.Refine(ctx, e.reader)
		if e.results.Compared == "" {
			e.before.Question = e.asked.Before()
		}
		return err
	}
	e.results.Coverage, err = e.asked.Coverage(ctx, e.reader, clicks.OS)
	if err != nil || e.before.Filter == nil {
		return err
	}
	coverageBefore, err := e.before.Coverage(ctx, e.reader, clicks.OS)
	if coverageBefore < minComparedCoverage {
		e.results.Before = campaign.Sum{Values: []campaign.Value{}}
	}
	return err
}

// earningsByValue adds up the orders by the properties of their clicks, whatever their currency. If there are too many
// to look at, a filtered question gets the newest ones and a lower coverage, and any other gets none.
func (e *evaluation) earningsByValue(ctx context.Context) (map[state.SoldBy]*earnings, error) {
	filtered := e.asked.Filter.Selects()
	if !filtered && e.results.Now.Orders > maxOrdersRead {
		return nil, nil
	}
	days, share, err := e.sold.read(ctx, e.reader, e.ordersOf(e.asked, len(e.results.Days)))
	if err != nil {
		return nil, err
	}
	if filtered {
		e.results.Coverage = min(e.results.Coverage, share)
	} else if share < 1 {
		return nil, nil
	}
	sold := map[state.SoldBy]*earnings{}
	for _, day := range days {
		for by, sum := range day.By {
			by.Currency = ""
			addEarnings(sold, by, sum)
		}
	}
	return sold, nil
}

// topValues returns the most frequent values of a dimension. The filter for that dimension does not apply, so that
// people see the other values to which they could change over.
func (e *evaluation) topValues(ctx context.Context, by clicks.Dimension, names *valueNames) (*report.Top, error) {
	filter := e.asked.Filter
	if by == report.Weekday && (filter == nil || len(filter.Weekdays) == 0) {
		return &report.Top{Rows: e.weekdays()}, nil
	}
	top, err := e.asked.Without(by).Most(ctx, e.reader, by, maxValues)
	if err != nil || by != clicks.Bot {
		return top, err
	}
	// Crawlers that the catalog knows are listed by name, instead of together.
	platforms, err := e.asked.Most(ctx, e.reader, clicks.Platform, allPlatforms)
	if err != nil {
		return nil, err
	}
	top.Rows = slices.DeleteFunc(top.Rows, func(row report.Row) bool { return row.Value == visit.InCatalog.String() })
	for _, row := range platforms.Rows {
		if names.crawlers[row.Value] {
			top.Rows = append(top.Rows, row)
		}
	}
	return top, nil
}

// weekdays adds up the days, in which clicks with orders count as people's already.
func (e *evaluation) weekdays() []report.Row {
	rows := make([]report.Row, len(report.Weekdays))
	for i := range rows {
		rows[i].Value = report.Weekdays[i]
	}
	begin := e.asked.From.Begin(e.asked.Zone)
	for i, day := range e.results.Days {
		weekday := begin.AddDate(0, 0, i).Weekday()
		rows[weekday].Add(clicks.Count{People: day.People, Bots: day.Bots})
	}
	return rows
}

// shownClicks returns the clicks that the breakdown by a dimension is about.
func shownClicks(by clicks.Dimension, count clicks.Count) uint64 {
	if by == clicks.Bot {
		return count.Bots
	}
	return count.People
}

// newBreakdown joins the clicks and the orders of a dimension's values.
func (e *evaluation) newBreakdown(
	by clicks.Dimension, top *report.Top, names *valueNames, sold map[state.SoldBy]*earnings,
) campaign.Breakdown {
	breakdown := campaign.Breakdown{By: dimensionName(by), Values: []campaign.Portion{}}
	breakdown.Other = shownClicks(by, top.Other)
	for _, row := range append(top.Rows, report.Row{Value: question.Without, Count: top.None}) {
		key := state.SoldBy{Dimension: by, Value: row.Value}
		if row.Value == question.Without {
			key.Value = ""
		}
		earned := sold[key]
		if earned != nil {
			countAsPeople(earned.byBots, &row.People, &row.Bots)
		}
		portion := campaign.Portion{Value: row.Value, Name: names.of(by, row.Value), People: shownClicks(by, row.Count)}
		// An edge does not know a browser yet when it makes the id of its first click, but does when it counts the
		// click. So there can be orders of a browser without clicks.
		if portion.People == 0 && (by != clicks.Browser || earned == nil) {
			continue
		}
		if by == clicks.Bot && row.Value != question.Without {
			portion.Name = cmp.Or(names.platforms[row.Value], e.request.Translate(row.Value))
		} else if earned != nil {
			portion.Orders = earned.orders
			portion.Values = campaign.ValuesOf(earned.money)
			portion.Minutes = earned.medianMinutes()
		}
		breakdown.Values = append(breakdown.Values, portion)
	}
	slices.SortStableFunc(breakdown.Values, func(a, b campaign.Portion) int { return cmp.Compare(b.People, a.People) })
	return breakdown
}

func dimensionName(by clicks.Dimension) string {
	if by == report.Weekday {
		return "weekday"
	}
	return by.String()
}

// addUnreadToOther counts as "other" the clicks that a breakdown lacks, because not all links could be read.
func (e *evaluation) addUnreadToOther(by clicks.Dimension, breakdown *campaign.Breakdown) {
	total := shownClicks(by, clicks.Count{People: e.results.Now.People, Bots: e.results.Now.Bots})
	listed := uint64(0)
	for _, portion := range breakdown.Values {
		listed += portion.People
	}
	if total > listed+breakdown.Other {
		breakdown.Other = total - listed
	}
}
