package evaluator

import (
	"context"
	"errors"
	"time"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/protocol/clicks"
	"suodi/control/state"
)

// maxOrdersScanned is how many orders are looked through for refunds, or for their time of day. Pages ask every few
// seconds, and nothing of it is cached.
const maxOrdersScanned = 50_000

// eachOrder calls yield with the orders of the query from a day on. Its error may be state.ErrTooManySales.
func (e *evaluation) eachOrder(
	query *orderQuery, from clicks.Day, onlyRefunded bool, yield func(state.ScannedSale),
) error {
	scan := state.SaleScan{
		From: from, To: query.lastDay, Of: query.mayCount, OnlyRefunded: onlyRefunded, Limit: maxOrdersScanned,
	}
	return scan.Each(e.reader, func(sale state.ScannedSale) {
		if query.misses(sale.Origin) == 0 {
			yield(sale)
		}
	})
}

// countRefunds says how much was paid back of the orders in the results. Their sums only have what is left.
func (e *evaluation) countRefunds(context.Context) error {
	if e.results.Now.Orders > maxOrdersScanned {
		return nil
	}
	refunds := &campaign.Refunds{}
	money := map[string]int64{}
	err := e.eachOrder(e.ordersOf(e.asked, len(e.results.Days)), e.asked.From, true, func(sale state.ScannedSale) {
		if sale.Sum() == nil {
			refunds.Full++
		} else {
			refunds.Partial++
		}
		money[sale.GetCurrency()] = state.AddValue(money[sale.GetCurrency()], sale.GetRefunded())
	})
	if errors.Is(err, state.ErrTooManySales) {
		return nil
	}
	refunds.Values = campaign.ValuesOf(money)
	e.results.Refunds = refunds
	return err
}

// addOrdersUntil adds the orders that the last compared day had until a time, to that day and to a total.
func (e *evaluation) addOrdersUntil(until time.Time, days []campaign.Day, total *earnings) error {
	query := e.ordersOf(e.before, len(days))
	last := len(days) - 1
	return e.eachOrder(query, e.before.From+clicks.Day(last), false, func(sale state.ScannedSale) {
		if sum := sale.Sum(); sum != nil && sale.GetAt() < until.Unix() {
			addToDay(days, last, sum.GetOrders(), sum.GetByBots())
			total.add(sum)
		}
	})
}
