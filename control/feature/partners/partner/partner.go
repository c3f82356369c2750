// Package partner works out what partners are owed for the orders that they brought. It must know neither HTTP nor
// how orders are stored.
//
// A commission is held until nobody is expected to send the goods back any more, can then be paid, and is never changed
// after that: a refund is a line of its own, with a negative amount. One that looks odd is held until a person has
// decided. There is one level, and nothing is paid for clicks or shares, for which platforms ban whole domains.
package partner

import (
	"maps"
	"math/bits"
	"slices"
	"time"

	"suodi/control/state/statepb"
)

const (
	// quick is how many seconds after the click nobody has really bought something.
	quick = 2
	// large is how many times the usual value of an order is odd, and enough how many orders make something usual.
	large, enough = 5, 5
	// unit is how many thousandths amounts are rounded to: a cent.
	unit = 10
	day  = 24 * time.Hour
)

// Order is an order with its key in the state.
type Order struct {
	Key []byte
	*statepb.Commission
}

// Line is an order or a refund on a statement.
type Line struct {
	ID       string     `json:"order" doc:"Id of the order, for deciding whether it counts."`
	Refund   bool       `json:"refund" doc:"Whether this is a refund, which takes back a commission."`
	At       time.Time  `json:"at"`
	Ending   string     `json:"ending" doc:"Last characters of the order number."`
	Value    float64    `json:"value" doc:"Value of the order, or the amount that was refunded."`
	Amount   float64    `json:"amount" doc:"Amount of the commission; negative for refunds."`
	Currency string     `json:"currency"`
	State    string     `json:"state" enum:"held,payable,paid,rejected"`
	Until    *time.Time `json:"until,omitempty" doc:"When a held commission can be paid; absent: only after somebody has decided whether the order counts."`
	Reason   string     `json:"reason,omitempty" doc:"own: the partner placed the order. quick: it was placed within two seconds of the click. large: it is worth five times the usual order. claimed: only a browser reported the click, and not at the time of the order. Otherwise, why it was rejected."`

	Order       Order `json:"-"`
	Thousandths int64 `json:"-"` // of Amount
	PaidAt      int64 `json:"-"` // Unix seconds; 0: not yet
	refund      *statepb.CommissionRefund
}

func (l Line) as(value, amount int64, state string) Line {
	l.Thousandths, l.Value, l.Amount, l.State = amount, float64(value)/1000, float64(amount)/1000, state
	return l
}

func share(value int64, t *statepb.PartnerTerms) int64 {
	const whole = 10_000 * unit
	return (value*int64(t.GetShare()) + whole/2) / whole * unit
}

// Values say how many orders have about which value, by currency.
type Values map[string]map[int64]int

// ValuesOf returns the values of orders.
func ValuesOf(orders []Order) Values {
	v := Values{}
	for _, o := range orders {
		about := o.GetValue() &^ (1<<max(bits.Len64(uint64(o.GetValue()))-5, 0) - 1) // less by a sixteenth at most
		v.add(o.GetCurrency(), about, 1)
	}
	return v
}

func (v Values) add(currency string, value int64, n int) {
	if v[currency] == nil {
		v[currency] = map[int64]int{}
	}
	v[currency][value] += n
}

// Add adds the values of other orders.
func (v Values) Add(others Values) {
	for currency, counts := range others {
		for value, n := range counts {
			v.add(currency, value, n)
		}
	}
}

// Usual returns the median of each currency that has enough orders.
func (v Values) Usual() map[string]int64 {
	usual := map[string]int64{}
	for currency, counts := range v {
		all, below := 0, 0
		for _, n := range counts {
			all += n
		}
		for _, value := range slices.Sorted(maps.Keys(counts)) {
			if below += counts[value]; all > enough && below > all/2 {
				usual[currency] = value
				break
			}
		}
	}
	return usual
}

// Lines returns the lines for some of a partner's orders, without their ids. Own are the partner's numbers as a customer,
// and usual is that of the values of all orders.
func Lines(p *statepb.Partner, own []uint32, usual map[string]int64, orders []Order, now time.Time) (lines []Line) {
	lines = make([]Line, 0, len(orders)+len(orders)/10)
	for _, o := range orders {
		t := p.GetTerms()[0]
		for _, next := range p.GetTerms() {
			if next.GetSince() <= o.GetAt() {
				t = next
			}
		}
		wait := o.GetAt() - o.GetClicked()
		if o.GetPaidAt() == 0 && (!o.GetConfirmed() || o.GetValue() == 0 || wait > int64(t.GetWindow())*int64(day/time.Second)) {
			continue // of some, only a refund is known as yet
		}
		line := Line{At: time.Unix(o.GetAt(), 0).UTC(), Ending: o.GetEnding(), Currency: o.GetCurrency(), Order: o, PaidAt: o.GetPaidAt()}
		state, amount := "payable", share(o.GetValue(), t)
		switch odd := oddity(o, own, usual); {
		case o.GetPaidAt() != 0:
			state, amount = "paid", o.GetPaid()
		case o.GetVerdict() == 2:
			state, line.Reason = "rejected", o.GetReason()
		case odd != "" && o.GetVerdict() == 0:
			state, line.Reason = "held", odd
		default:
			if free := line.At.Add(time.Duration(t.GetHold()) * day); now.Before(free) {
				state, line.Until = "held", &free
			}
		}
		lines = append(lines, line.as(o.GetValue(), amount, state))
		if state == "paid" {
			state = "payable"
		}
		refunded := int64(0)
		for _, r := range o.GetRefunds() {
			before := refunded
			refunded = min(before+r.GetValue(), o.GetValue())
			line.Refund, line.refund, line.At, line.PaidAt = true, r, time.Unix(r.GetAt(), 0).UTC(), r.GetPaidAt()
			if r.GetPaidAt() != 0 {
				lines = append(lines, line.as(refunded-before, r.GetPaid(), "paid"))
			} else if refunded > before && state != "rejected" {
				lines = append(lines, line.as(refunded-before, share(before, t)-share(refunded, t), state)) // all together make up the whole share
			}
		}
	}
	return lines
}

// oddity returns why a person should look at an order first; empty: nothing is odd.
func oddity(o Order, own []uint32, usual map[string]int64) string {
	value, known := usual[o.GetCurrency()]
	switch {
	case o.GetClaimed():
		return "claimed"
	case known && o.GetValue() > large*value:
		return "large"
	case o.GetAt()-o.GetClicked() < quick:
		return "quick"
	case slices.Contains(own, o.GetBuyer()):
		return "own"
	}
	return ""
}

// Settle returns the commissions of those lines that can be paid, as they are once that is done.
func Settle(lines []Line, now time.Time) (keys [][]byte, settled []*statepb.Commission) {
	for _, l := range lines {
		o := l.Order
		switch {
		case l.State != "payable":
			continue
		case l.Refund:
			l.refund.PaidAt, l.refund.Paid = now.Unix(), l.Thousandths
		default:
			o.PaidAt, o.Paid = now.Unix(), l.Thousandths
		}
		if n := len(settled); n == 0 || settled[n-1] != o.Commission { // a refund follows its order
			keys, settled = append(keys, o.Key), append(settled, o.Commission)
		}
	}
	return keys, settled
}
