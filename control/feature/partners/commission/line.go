package commission

import (
	"encoding/hex"
	"time"

	"suodi/control/protocol/sales"
	"suodi/control/state/statepb"
)

// Money is an amount in thousandths for each currency.
type Money map[string]int64

// equal reports whether two amounts are the same. A currency that is missing counts as zero.
func (m Money) equal(other Money) bool {
	for _, money := range []Money{m, other} {
		for currency := range money {
			if m[currency] != other[currency] {
				return false
			}
		}
	}
	return true
}

// State says whether a line's amount has been paid, or can be.
type State string

// The states of lines. The API shows them as they are.
const (
	Held     State = "held"
	Payable  State = "payable"
	Paid     State = "paid"
	Rejected State = "rejected"
)

// Order is a partner's order with its key in the state.
type Order struct {
	Key []byte
	*statepb.Commission
}

// ID returns the id by which people name the order.
func (o Order) ID() string { return hex.EncodeToString(o.Key) }

// Line is an order or a refund on a statement.
type Line struct {
	ID       string     `json:"order" doc:"Id of the order, for deciding whether it counts."`
	Refund   bool       `json:"refund" doc:"Whether this is a refund, which takes back a commission."`
	At       time.Time  `json:"at"`
	Ending   string     `json:"ending" doc:"Last characters of the order number."`
	Value    float64    `json:"value" doc:"Value of the order, or the amount that was refunded."`
	Amount   float64    `json:"amount" doc:"Amount of the commission; negative for refunds."`
	Currency string     `json:"currency"`
	State    State      `json:"state" enum:"held,payable,paid,rejected"`
	Until    *time.Time `json:"until,omitempty" doc:"When a held commission can be paid; absent: only after somebody has decided whether the order counts."`
	Reason   string     `json:"reason,omitempty" doc:"own: the partner placed the order. quick: it was placed within two seconds of the click. large: it is worth five times the usual order. claimed: only a browser reported the click, and not at the time of the order. Otherwise, why it was rejected."`

	Order       Order `json:"-"`
	Thousandths int64 `json:"-"` // Amount, exactly
	PaidAt      int64 `json:"-"` // Unix seconds; 0: not yet
	refund      *statepb.CommissionRefund
}

// setAmounts sets the value of the order or refund, and the commission for it. Both are in thousandths.
func (l *Line) setAmounts(value, commission int64) {
	l.Value = float64(value) / sales.Scale
	l.Amount = float64(commission) / sales.Scale
	l.Thousandths = commission
}

// isUndecided reports whether the line is an order that waits for a person's decision.
func (l *Line) isUndecided() bool { return !l.Refund && l.State == Held && l.Until == nil }
