package commission

import (
	"slices"
	"time"

	"suodi/control/protocol/sales"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

const (
	// wholeShare is a share of 100 %: shares are in basis points.
	wholeShare = 10_000
	day        = 24 * time.Hour

	// minSecondsToOrder is how long after the click a real purchase comes at the earliest.
	minSecondsToOrder = 2
	// largeFactor is how many times the usual value an order may have without looking odd.
	largeFactor = 5
)

// The reasons for which an order is held until a person has decided. The API shows them as they are.
const (
	reasonClaimed = "claimed" // Only a browser said which click it came from, and not at the time of the order.
	reasonLarge   = "large"   // It is worth many times the usual order.
	reasonQuick   = "quick"   // It followed the click too soon.
	reasonOwn     = "own"     // The partner placed it.
)

// commissionFor returns the partner's share of a value, rounded to the smallest unit of its currency.
func commissionFor(value int64, currency string, terms *statepb.PartnerTerms) int64 {
	unit := sales.SmallestUnit(currency)
	divisor := wholeShare * unit
	units := (value*int64(terms.GetShare()) + divisor/2) / divisor
	return units * unit
}

// Calculator turns a partner's orders into the lines of a statement.
type Calculator struct {
	Partner *statepb.Partner
	// CustomerNumbers identify the partner as a buyer, so that their own orders are noticed. Customers are numbered,
	// and one whose records were merged has several numbers.
	CustomerNumbers []uint32
	// Usual is the usual value of all the partner's orders.
	Usual Money
}

// Lines returns the lines for some of the partner's orders at a time, without their ids. Refunds follow their order.
func (c *Calculator) Lines(orders []Order, now time.Time) []Line {
	lines := make([]Line, 0, len(orders)+len(orders)/10) // Few orders are refunded.
	for _, order := range orders {
		terms := c.termsOf(order)
		if !earns(order, terms) {
			continue
		}
		line := c.orderLine(order, terms, now)
		lines = append(lines, line)
		lines = appendRefunds(lines, line, terms)
	}
	return lines
}

// termsOf returns the terms that applied when an order was placed, or the first ones for an order before these.
func (c *Calculator) termsOf(order Order) *statepb.PartnerTerms {
	terms := c.Partner.GetTerms()[0]
	for _, later := range c.Partner.GetTerms() {
		if later.GetSince() <= order.GetAt() {
			terms = later
		}
	}
	return terms
}

// earns reports whether there is a commission for an order. One that has been paid stays, whatever is reported later.
// An order has no value as long as only its refund is known.
func earns(order Order, terms *statepb.PartnerTerms) bool {
	if order.GetPaidAt() != 0 {
		return true
	}
	window := int64(terms.GetWindow()) * int64(day/time.Second)
	return order.GetConfirmed() && order.GetValue() != 0 && order.GetAt()-order.GetClicked() <= window
}

// orderLine returns the line for an order itself.
func (c *Calculator) orderLine(order Order, terms *statepb.PartnerTerms, now time.Time) Line {
	line := Line{
		At:       time.Unix(order.GetAt(), 0).UTC(),
		Ending:   order.GetEnding(), // The last characters of the order number are all that partners see of it.
		Currency: order.GetCurrency(),
		Order:    order,
		PaidAt:   order.GetPaidAt(),
	}
	amount := commissionFor(order.GetValue(), order.GetCurrency(), terms)
	oddity := c.oddity(order)
	holdEnds := line.At.Add(time.Duration(terms.GetHold()) * day)
	switch {
	case order.GetPaidAt() != 0:
		line.State = Paid
		amount = order.GetPaid()
	case order.GetVerdict() == state.VerdictRejected:
		line.State = Rejected
		line.Reason = order.GetReason()
	case order.GetVerdict() == state.VerdictUndecided && oddity != "":
		line.State = Held
		line.Reason = oddity
	case now.Before(holdEnds):
		line.State = Held
		line.Until = new(holdEnds)
	default:
		line.State = Payable
	}
	line.setAmounts(order.GetValue(), amount)
	return line
}

// oddity returns why a person should look at an order first, or an empty string.
func (c *Calculator) oddity(order Order) string {
	usual, known := c.Usual[order.GetCurrency()]
	switch {
	case order.GetClaimed():
		return reasonClaimed
	case known && order.GetValue() > largeFactor*usual:
		return reasonLarge
	case !order.GetNamed() && order.GetAt()-order.GetClicked() < minSecondsToOrder:
		return reasonQuick
	case slices.Contains(c.CustomerNumbers, order.GetBuyer()):
		return reasonOwn
	}
	return ""
}

// appendRefunds appends the lines for an order's refunds. Until it is settled, a refund has the state of its order, or
// is payable if the order has been paid.
func appendRefunds(lines []Line, orderLine Line, terms *statepb.PartnerTerms) []Line {
	order := orderLine.Order
	reported, refunded := int64(0), int64(0)
	for _, refund := range order.GetRefunds() {
		before := refunded
		reported += refund.GetValue()
		refunded = min(reported, order.GetValue())

		line := orderLine
		line.Refund = true
		line.refund = refund
		line.At = time.Unix(refund.GetAt(), 0).UTC()
		line.PaidAt = refund.GetPaidAt()
		// As differences of rounded amounts, the refunds of all parts take back exactly the whole commission.
		amount := commissionFor(before, line.Currency, terms) - commissionFor(refunded, line.Currency, terms)
		switch {
		case refund.GetPaidAt() != 0:
			line.State = Paid
			amount = refund.GetPaid()
		case refunded == before || orderLine.State == Rejected:
			continue
		case orderLine.State == Paid:
			line.State = Payable
		}
		line.setAmounts(refunded-before, amount)
		lines = append(lines, line)
	}
	return lines
}
