package commission

import (
	"maps"
	"slices"
	"time"

	"suodi/control/state/statepb"
)

// MonthLayout formats the name of a month, such as 2026-03. These names sort as the months do.
const MonthLayout = "2006-01"

// Balance is what a partner is owed for a month. Its maps are shared, and must not be changed.
type Balance struct {
	Partner *statepb.Partner
	Month   string
	Orders  int
	// Totals are the sums of the month's own lines.
	Totals map[State]Money
	// PaidAt is when a line of the month was last paid, in Unix seconds; 0: never.
	PaidAt int64

	// Due is what can be paid for this month and all before it.
	Due Money
	// Undecided is how many orders of this month and all before it wait for a person's decision.
	Undecided int
	// UndecidedFrom is the earliest month with such an order.
	UndecidedFrom string
}

// carriedTo returns the balance of a later month without lines of its own.
func (b Balance) carriedTo(month string) Balance {
	return Balance{Partner: b.Partner, Month: month, Due: b.Due, Undecided: b.Undecided, UndecidedFrom: b.UndecidedFrom}
}

// monthSum adds up some lines of one month.
type monthSum struct {
	orders    int
	undecided int
	paidAt    int64
	totals    map[State]Money
}

func (m *monthSum) addAmount(state State, currency string, amount int64) {
	if m.totals[state] == nil {
		m.totals[state] = Money{}
	}
	m.totals[state][currency] += amount
}

func (m *monthSum) addLine(line *Line) {
	m.addAmount(line.State, line.Currency, line.Thousandths)
	m.paidAt = max(m.paidAt, line.PaidAt)
	if !line.Refund {
		m.orders++
	}
	if line.isUndecided() {
		m.undecided++
	}
}

func (m *monthSum) addSum(other *monthSum) {
	m.orders += other.orders
	m.undecided += other.undecided
	m.paidAt = max(m.paidAt, other.paidAt)
	for state, money := range other.totals {
		for currency, amount := range money {
			m.addAmount(state, currency, amount)
		}
	}
}

// monthSums are sums by the name of their month.
type monthSums map[string]*monthSum

// of returns the sum of a month, which it adds if there is none yet.
func (s monthSums) of(month string) *monthSum {
	if s[month] == nil {
		s[month] = &monthSum{totals: map[State]Money{}}
	}
	return s[month]
}

// balances returns a balance for each month, the latest first.
func (s monthSums) balances(partner *statepb.Partner) []Balance {
	var balances []Balance
	balance := Balance{Partner: partner, Due: Money{}}
	for _, month := range slices.Sorted(maps.Keys(s)) {
		sum := s[month]
		balance = balance.carriedTo(month)
		balance.Orders = sum.orders
		balance.Totals = sum.totals
		balance.PaidAt = sum.paidAt
		balance.Due = maps.Clone(balance.Due)
		for currency, amount := range sum.totals[Payable] {
			balance.Due[currency] += amount
		}
		balance.Undecided += sum.undecided
		if balance.Undecided > 0 && balance.UndecidedFrom == "" {
			balance.UndecidedFrom = month
		}
		balances = append(balances, balance)
	}
	slices.Reverse(balances)
	return balances
}

// calendar names the months of times. It remembers the last one, because most lines are in the same month as the line
// before them.
type calendar struct {
	zone       *time.Location
	begin, end time.Time
	month      string
}

func (c *calendar) monthOf(at time.Time) string {
	if at.Before(c.begin) || !at.Before(c.end) {
		year, month, _ := at.In(c.zone).Date()
		c.begin = time.Date(year, month, 1, 0, 0, 0, 0, c.zone)
		c.end = time.Date(year, month+1, 1, 0, 0, 0, 0, c.zone)
		c.month = c.begin.Format(MonthLayout)
	}
	return c.month
}
