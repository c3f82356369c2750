package commission

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// maxOperationBytes is about how many bytes of commissions one operation stores.
const maxOperationBytes = 256 << 10

// ConflictError refuses a change that does not fit what a partner is owed. Its text is for users.
type ConflictError struct{ error }

func conflict(err error) error { return &ConflictError{err} }

// Account is a partner with all their lines at one time. It is for one change: Pay and Decide alter its orders. The
// state refuses their operations if the partner has been changed, paid or judged in the meantime.
type Account struct {
	partner  *state.Partner
	lines    []Line
	calendar calendar
}

// Payment is what somebody has paid a partner.
type Payment struct {
	// Month is the last month that it is for.
	Month string
	// AsOf is when the payer looked at what is due. What came or changed later is not settled.
	AsOf time.Time
	// Amounts must be exactly what is due; nil: they are not checked.
	Amounts Money
}

// Pay returns the operation that marks as many of a payment's lines as paid as fit into it, or none if nothing is left.
// It returns a ConflictError if another amount is due than was paid.
func (a *Account) Pay(payment Payment, now time.Time) ([]*statepb.Operation, error) {
	lines, due := a.settledBy(payment)
	if payment.Amounts != nil && !payment.Amounts.equal(due) {
		name := a.partner.GetName()
		return nil, conflict(fmt.Errorf("the amount due to %s does not match what you paid; check the statement again", name))
	}
	orders := MarkPaid(lines, now)
	if len(orders) == 0 {
		return nil, nil
	}
	return []*statepb.Operation{a.store(orders)}, nil
}

// settledBy returns the lines that a payment settles, and their sum.
func (a *Account) settledBy(payment Payment) (lines []Line, due Money) {
	due = Money{}
	for _, line := range a.lines {
		seen := !line.At.After(payment.AsOf) && line.Order.GetSince() <= payment.AsOf.UnixNano()
		if line.State == Payable && seen && a.calendar.monthOf(line.At) <= payment.Month {
			lines = append(lines, line)
			due[line.Currency] += line.Thousandths
		}
	}
	// Refunds wait until there is enough in their currency to take them from.
	lines = slices.DeleteFunc(lines, func(line Line) bool { return due[line.Currency] < 0 })
	maps.DeleteFunc(due, func(_ string, amount int64) bool { return amount < 0 })
	// The refunds of paid orders come first, so that what is left after a part of the payment is never negative.
	slices.SortStableFunc(lines, func(a, b Line) int { return cmp.Compare(b.Order.GetPaidAt(), a.Order.GetPaidAt()) })
	return lines, due
}

// MarkPaid notes in the orders of those lines that are payable that they have been paid, and returns these orders.
func MarkPaid(lines []Line, now time.Time) []Order {
	var orders []Order
	for _, line := range lines {
		if line.State != Payable {
			continue
		}
		if line.Refund {
			line.refund.PaidAt = now.Unix()
			line.refund.Paid = line.Thousandths
		} else {
			line.Order.PaidAt = now.Unix()
			line.Order.Paid = line.Thousandths
		}
		// The lines of one order follow each other.
		if len(orders) == 0 || orders[len(orders)-1].Commission != line.Order.Commission {
			orders = append(orders, line.Order)
		}
	}
	return orders
}

// Decide returns the operation that stores a verdict about an order, such as state.VerdictCounts, and the order's
// month. It returns a ConflictError if the order is unknown or has been paid.
func (a *Account) Decide(orderID string, verdict uint32, reason string) (*statepb.Operation, string, error) {
	i := slices.IndexFunc(a.lines, func(line Line) bool { return line.Order.ID() == orderID })
	if i < 0 || a.lines[i].State == Paid {
		name := a.partner.GetName()
		return nil, "", conflict(fmt.Errorf("this order has already been paid, or does not belong to %s", name))
	}
	line := a.lines[i]
	line.Order.Verdict = verdict
	line.Order.Reason = reason
	return a.store([]Order{line.Order}), a.calendar.monthOf(line.At), nil
}

// store returns the operation that stores the first orders: as many as fit into it.
func (a *Account) store(orders []Order) *statepb.Operation {
	settle := &statepb.SettleCommissions{Partner: a.partner.GetName(), Expected: feed.FromRevision(a.partner.Revision)}
	size := 0
	for _, order := range orders {
		if size >= maxOperationBytes {
			break
		}
		settle.Keys = append(settle.Keys, order.Key)
		settle.Commissions = append(settle.Commissions, order.Commission)
		size += len(order.Key) + proto.Size(order.Commission)
	}
	return &statepb.Operation{Operation: &statepb.Operation_SettleCommissions{SettleCommissions: settle}}
}
