package evaluator

import (
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// earnings add up some orders.
type earnings struct {
	orders      uint64
	unconfirmed uint64
	// byBots is how many of their clicks were taken for a bot's. An order shows that a person clicked.
	byBots uint64
	money  map[string]int64 // thousandths by currency
	delays []uint32         // how many orders have each class of delay, as in statepb.SaleSum
}

func (e *earnings) add(sum *statepb.SaleSum) {
	e.orders += uint64(sum.GetOrders())
	e.unconfirmed += uint64(sum.GetUnconfirmed())
	e.byBots += uint64(sum.GetByBots())
	if e.money == nil {
		e.money = map[string]int64{}
	}
	e.money[sum.GetCurrency()] = state.AddValue(e.money[sum.GetCurrency()], sum.GetValue())
	for class, orders := range sum.GetDelays() {
		if class == len(e.delays) {
			e.delays = append(e.delays, 0)
		}
		e.delays[class] += orders
	}
}

// merge adds other earnings.
func (e *earnings) merge(other *earnings) {
	e.add(&statepb.SaleSum{
		Orders: int64(other.orders), Unconfirmed: int64(other.unconfirmed), ByBots: int64(other.byBots),
		Delays: other.delays,
	})
	addMoney(e.money, other.money)
}

// addEarnings adds a sum to the earnings with a key.
func addEarnings[Key comparable](all map[Key]*earnings, key Key, sum *statepb.SaleSum) {
	if all[key] == nil {
		all[key] = &earnings{}
	}
	all[key].add(sum)
}

// enter puts the orders into a sum that has their clicks.
func (e *earnings) enter(sum *campaign.Sum) {
	sum.Orders = e.orders
	sum.Unconfirmed = e.unconfirmed
	sum.Values = campaign.ValuesOf(e.money)
	countAsPeople(e.byBots, &sum.People, &sum.Bots)
}

// countAsPeople moves some clicks from the count of bots to that of people.
func countAsPeople(clicks uint64, people, bots *uint64) {
	*people += clicks
	*bots -= min(*bots, clicks)
}

// medianMinutes returns within how many minutes of their click half of the orders came, or nil if there are none.
func (e *earnings) medianMinutes() *int {
	total := uint64(0)
	for _, orders := range e.delays {
		total += uint64(orders)
	}
	counted := uint64(0)
	for class, orders := range e.delays {
		counted += uint64(orders)
		if counted > 0 && 2*counted >= total {
			return new(state.DelayMinutes(class))
		}
	}
	return nil
}
