package evaluator

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// saleFunc receives a sum of orders, with the current name of the link that they came through.
type saleFunc func(link.Key, *statepb.SaleSum)

// addOrders adds the orders of both periods, which are read at the same time, to the days, the totals and the links.
func (e *evaluation) addOrders(ctx context.Context) error {
	if err := e.preloadSellingLinks(ctx); err != nil {
		return err
	}
	var total, totalBefore earnings
	var comparison errgroup.Group
	comparison.Go(func() error { return e.countOrdersBefore(ctx, &totalBefore) })
	byLink := map[link.Key]*earnings{}
	e.ordered = e.ordersOf(e.asked, len(e.results.Days))
	money, err := e.countOrders(ctx, e.ordered, e.results.Days, func(key link.Key, sum *statepb.SaleSum) {
		total.add(sum)
		if key.Slug == "" {
			return // These orders came without a click.
		}
		addEarnings(byLink, key, sum)
		if e.routeEarnings[key] == nil {
			e.routeEarnings[key] = map[string]*earnings{}
		}
		addEarnings(e.routeEarnings[key], sum.GetRoute(), sum)
	})
	if err := cmp.Or(err, comparison.Wait()); err != nil {
		return err
	}
	for i := range money {
		e.results.Days[i].Values = campaign.ValuesOf(money[i])
	}
	total.enter(&e.results.Now)
	totalBefore.enter(&e.results.Before)
	e.results.Minutes = total.medianMinutes()
	return e.creditPlaces(ctx, byLink)
}

// countOrdersBefore adds the orders of the compared days to these days and to a total.
func (e *evaluation) countOrdersBefore(ctx context.Context, total *earnings) error {
	days := e.comparedDays()
	add := func(_ link.Key, sum *statepb.SaleSum) { total.add(sum) }
	if !e.results.UpToHour {
		_, err := e.countOrders(ctx, e.ordersOf(e.before, len(days)), days, add)
		return err
	}
	err := e.addOrdersUntil(e.comparedUntil(), days, total)
	if errors.Is(err, state.ErrTooManySales) { // No comparison is better than a wrong one.
		*total = earnings{}
		days[len(days)-1].Orders = 0
		return nil
	}
	if err != nil {
		return err
	}
	whole := days[:len(days)-1]
	_, err = e.countOrders(ctx, e.ordersOf(e.before, len(whole)), whole, add)
	return err
}

// noteUncredited says whether a domain of the campaign's links had orders without a click, which it does not count.
func (e *evaluation) noteUncredited(context.Context) error {
	if e.saved == nil {
		return nil
	}
	for key := range e.places {
		if credit, hasOrders := e.ordered.credits[link.Key{Domain: key.Domain}]; hasOrders && !credit.Counts {
			e.results.Uncredited = true
		}
	}
	return nil
}

// preloadSellingLinks reads the links with orders on the first day at once: most links that sell do so on all days.
func (e *evaluation) preloadSellingLinks(ctx context.Context) error {
	var keys []link.Key
	note := func(key link.Key) (wantSum bool, err error) {
		// A link has many sums in a row, and visitors choose how many.
		if len(keys) == 0 || keys[len(keys)-1] != key {
			keys = append(keys, key)
		}
		return false, ctx.Err()
	}
	if err := state.EachSaleSum(e.reader, e.asked.From, e.asked.From, note, nil); err != nil {
		return err
	}
	return e.links.preload(keys)
}

// creditPlaces gives the places their orders. Links with most orders are added first, as there may not be room for all.
func (e *evaluation) creditPlaces(ctx context.Context, byLink map[link.Key]*earnings) error {
	keys := slices.SortedFunc(maps.Keys(byLink), func(a, b link.Key) int {
		return cmp.Or(cmp.Compare(byLink[b].orders, byLink[a].orders), strings.Compare(a.String(), b.String()))
	})
	for _, key := range keys {
		p, err := e.addPlace(key)
		if err != nil {
			return err
		}
		if p == nil {
			continue
		}
		p.earnings = *byLink[key]
		if err := e.countDeleted(ctx, p); err != nil {
			return err
		}
	}
	for _, p := range e.places {
		p.earnings.enter(&p.Sum)
		p.Minutes = p.earnings.medianMinutes()
	}
	return nil
}

// countDeleted counts the clicks of a deleted link with orders, which the index of links no longer has.
func (e *evaluation) countDeleted(ctx context.Context, p *place) error {
	if p.link != nil || p.People > 0 {
		return nil
	}
	ofSlug := *e.asked
	ofSlug.Subjects = []report.Subject{question.SlugSubject(keyOf(&p.Place))}
	ofSlug.Large = false
	top, err := ofSlug.Most(ctx, e.reader, clicks.Slug, 1)
	if err == nil && len(top.Rows) > 0 {
		p.People = top.Rows[0].People
		p.Bots = top.Rows[0].Bots
	}
	return err
}

// dailyMoney is the value of each day's orders, in thousandths by currency.
type dailyMoney []map[string]int64

// add adds a value to the day with an index, as addToDay adds orders.
func (m dailyMoney) add(index int, currency string, value int64) {
	index = min(index, len(m)-1)
	if m[index] == nil {
		m[index] = map[string]int64{}
	}
	m[index][currency] = state.AddValue(m[index][currency], value)
}

// countOrders adds a query's orders to its days, calls yield with their sums, and returns their value.
func (e *evaluation) countOrders(
	ctx context.Context, query *orderQuery, days []campaign.Day, yield saleFunc,
) (dailyMoney, error) {
	if len(days) == 0 {
		return nil, nil
	}
	if query.Filter.Selects() {
		return e.countFilteredOrders(ctx, query, days, yield)
	}
	counts := func(key link.Key, utmCampaign string) (bool, error) {
		_, err := query.mayCount(key)
		return query.counts(key, utmCampaign), err
	}
	sums, daily, err := state.SumSales(ctx, e.reader, query.From, query.lastDay, counts)
	if err != nil {
		return nil, err
	}
	money := make(dailyMoney, len(days))
	for i, sum := range daily {
		addToDay(days, i, sum.Orders, sum.ByBots)
		for currency, value := range sum.Values {
			money.add(i, currency, value)
		}
	}
	for _, sum := range sums {
		yield(query.credits[sum.Key].Key, sum.SaleSum)
	}
	return money, nil
}

// countFilteredOrders is countOrders for a question about properties of clicks, which only single orders have.
func (e *evaluation) countFilteredOrders(
	ctx context.Context, query *orderQuery, days []campaign.Day, yield saleFunc,
) (dailyMoney, error) {
	sold, _, err := e.sold.read(ctx, e.reader, query)
	if err != nil {
		return nil, err
	}
	money := make(dailyMoney, len(days))
	for _, day := range sold {
		for by, sum := range day.By {
			if by.Dimension == clicks.Slug {
				addToDay(days, int(day.Day-query.From), sum.GetOrders(), sum.GetByBots())
				money.add(int(day.Day-query.From), sum.GetCurrency(), sum.GetValue())
				yield(query.credits[by.Link].Key, sum)
			}
		}
	}
	return money, nil
}

// addToDay adds orders to the day with an index. Those of a domain where it is tomorrow already go to the last day.
func addToDay(days []campaign.Day, index int, orders, byBots int64) {
	day := &days[min(index, len(days)-1)]
	day.Orders += uint64(orders)
	countAsPeople(uint64(byBots), &day.People, &day.Bots)
}
