package datetime

import "strings"

// Order is a set of orders of day, month and year.
type Order uint8

// The orders.
const (
	YearFirst  Order = 1 << iota // 2027-05-31
	DayFirst                     // 31/05/2027
	MonthFirst                   // 05/31/2027

	AnyOrder = YearFirst | DayFirst | MonthFirst
)

// OrderOf returns the orders that all dates of a column allow; AnyOrder if they
// decide nothing or contradict each other.
//
// A date that begins with a four-digit year is unambiguous and does not resolve
// others, but shows that the column has mixed notations. Then only dates with a single
// possible order count, and those with a four-digit year do not resolve dates with a
// two-digit one.
func OrderOf(texts []string) Order {
	all, certain, several := AnyOrder, AnyOrder, false
	for _, text := range texts {
		if len(text) > maxText {
			continue
		}
		w, err := read(normalize(strings.TrimSpace(text)))
		if err != nil || w.date.named {
			continue
		}
		orders := w.date.orders()
		switch {
		case orders == 0: // no day
			continue
		case w.date.digits[0] == 4:
			several = true
			continue
		case orders&(orders-1) != 0: // more than one
		case w.date.digits[2] == 4:
			certain &= orders | YearFirst
		default:
			certain &= orders
		}
		all &= orders
	}
	if several {
		all = certain
	}
	if all == 0 {
		return AnyOrder
	}
	return all
}

// orders returns the orders in which the date is valid.
func (d date) orders() (all Order) {
	for _, order := range []Order{YearFirst, DayFirst, MonthFirst} {
		if _, ok := d.in(order); ok {
			all |= order
		}
	}
	if d.dots { // nobody writes month.day.year
		if fewer := all &^ MonthFirst; fewer != 0 {
			return fewer
		}
	}
	return all
}

// among returns the orders of a date that its column allows, 0 for none. The
// position of a four-digit year is obvious and does not depend on the column.
func (d date) among(column Order) Order {
	allowed := d.orders()
	if d.digits[0] == 4 || d.digits[2] == 4 {
		column &^= YearFirst
	}
	if column == 0 || d.digits[0] == 4 {
		return allowed
	}
	return allowed & column
}
