package commission

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The state has a mark for each period of a partner's orders, which is a different one after every change. A period in
// which some orders have expired has none, so nothing tells when it changes: its sums are used for unmarkedAge.
const unmarkedAge = time.Hour

// Ledger is what one partner is owed. It keeps sums for periods of state.CommissionPeriodDays: once a commission
// changes, or can be paid, only the orders of its period are read again.
type Ledger struct {
	calculator Calculator
	zone       *time.Location
	periods    map[clicks.Day]*period // by their first day; nil: nothing has been read
	balances   []Balance              // of the months that have lines, the latest first
}

// period has the sums for the orders of some days.
type period struct {
	mark      string    // as it was when the orders were read
	expires   time.Time // when a held commission can be paid, so that the sums are out of date
	histogram Histogram
	months    monthSums // Refunds may be in later months than the orders.
}

// ordersByPeriod are orders by the first day of their period.
type ordersByPeriod map[clicks.Day][]Order

// Zone returns the time zone of the ledger's months.
func (l *Ledger) Zone() *time.Location { return l.zone }

// isFor reports whether the ledger was calculated for a partner as they are.
func (l *Ledger) isFor(partner *statepb.Partner, customerNumbers []uint32, zone *time.Location) bool {
	return proto.Equal(l.calculator.Partner, partner) &&
		slices.Equal(l.calculator.CustomerNumbers, customerNumbers) &&
		l.zone.String() == zone.String()
}

// update brings the ledger up to date. After an error it is of no use.
func (l *Ledger) update(r raftstore.Reader, now time.Time) error {
	marks, err := state.CommissionChangeMarks(r, l.calculator.Partner.GetName())
	if err != nil {
		return err
	}
	if l.periods == nil {
		return l.readAll(r, marks, now)
	}
	changed := ordersByPeriod{}
	for _, first := range l.stalePeriods(marks, now) {
		changed[first], err = l.appendPeriod(nil, r, first)
		if err != nil {
			return err
		}
	}
	if len(changed) == 0 {
		return nil
	}
	// The median value of orders decides which orders look odd, in all periods.
	if !maps.Equal(l.usualWith(changed), l.calculator.Usual) {
		return l.readAll(r, marks, now)
	}
	l.replacePeriods(changed, marks, now)
	return nil
}

// stalePeriods returns the first days of the periods that are new, have changed or have expired.
func (l *Ledger) stalePeriods(marks map[clicks.Day]string, now time.Time) []clicks.Day {
	var stale []clicks.Day
	for first := range marks {
		if l.periods[first] == nil {
			stale = append(stale, first)
		}
	}
	for first, period := range l.periods {
		if period.mark != marks[first] || !now.Before(period.expires) {
			stale = append(stale, first)
		}
	}
	return stale
}

// readAll calculates the ledger from all orders.
func (l *Ledger) readAll(r raftstore.Reader, marks map[clicks.Day]string, now time.Time) error {
	orders := ordersByPeriod{}
	add := func(key []byte, stored *statepb.Commission) {
		day := clicks.Day(binary.BigEndian.Uint16(key))
		first := day - day%state.CommissionPeriodDays
		orders[first] = append(orders[first], Order{Key: key, Commission: stored})
	}
	if err := state.EachCommission(r, l.calculator.Partner.GetName(), 0, math.MaxUint16, add); err != nil {
		return err
	}
	l.periods = map[clicks.Day]*period{}
	l.calculator.Usual = l.usualWith(orders)
	l.replacePeriods(orders, marks, now)
	return nil
}

// appendPeriod appends the orders of the period that begins on a day.
func (l *Ledger) appendPeriod(orders []Order, r raftstore.Reader, first clicks.Day) ([]Order, error) {
	add := func(key []byte, stored *statepb.Commission) {
		orders = append(orders, Order{Key: key, Commission: stored})
	}
	err := state.EachCommission(r, l.calculator.Partner.GetName(), first, first+state.CommissionPeriodDays-1, add)
	return orders, err
}

// usualWith returns the usual value of an order, which is the median, once some periods have been replaced.
func (l *Ledger) usualWith(changed ordersByPeriod) Money {
	all := Histogram{}
	for first, period := range l.periods {
		if _, replaced := changed[first]; !replaced {
			all.add(period.histogram)
		}
	}
	for _, orders := range changed {
		all.add(HistogramOf(orders))
	}
	return all.Usual()
}

// replacePeriods calculates some periods anew, and then the balances.
func (l *Ledger) replacePeriods(changed ordersByPeriod, marks map[clicks.Day]string, now time.Time) {
	for first, orders := range changed {
		l.periods[first] = l.newPeriod(orders, marks[first], now)
	}
	all := monthSums{}
	for _, period := range l.periods {
		for month, sum := range period.months {
			all.of(month).addSum(sum)
		}
	}
	l.balances = all.balances(l.calculator.Partner)
}

func (l *Ledger) newPeriod(orders []Order, mark string, now time.Time) *period {
	sums := &period{mark: mark, expires: now.AddDate(1, 0, 0), histogram: HistogramOf(orders), months: monthSums{}}
	if mark == "" {
		sums.expires = now.Add(unmarkedAge)
	}
	calendar := calendar{zone: l.zone}
	for _, line := range l.calculator.Lines(orders, now) {
		sums.months.of(calendar.monthOf(line.At)).addLine(&line)
		if line.Until != nil && line.Until.Before(sums.expires) {
			sums.expires = *line.Until
		}
	}
	return sums
}

// BalancesUpTo returns the balance of a month, even if it has no lines, and then those of the months before it that
// have some.
func (l *Ledger) BalancesUpTo(month string) []Balance {
	latest := slices.IndexFunc(l.balances, func(balance Balance) bool { return balance.Month <= month })
	if latest < 0 {
		return []Balance{{Partner: l.calculator.Partner, Month: month}}
	}
	balances := l.balances[latest:]
	if balances[0].Month == month {
		return slices.Clone(balances)
	}
	return append([]Balance{balances[0].carriedTo(month)}, balances...)
}

// CheckSettled returns a ConflictError if the partner is owed anything, or may be once it is no longer held.
func (l *Ledger) CheckSettled() error {
	if !l.owes() {
		return nil
	}
	name := l.calculator.Partner.GetName()
	return conflict(fmt.Errorf("partner %s is still owed commissions; pay or reject them first, or set paused", name))
}

func (l *Ledger) owes() bool {
	if len(l.balances) == 0 {
		return false
	}
	for _, amount := range l.balances[0].Due {
		if amount > 0 {
			return true
		}
	}
	return slices.ContainsFunc(l.balances, func(balance Balance) bool { return !balance.Totals[Held].equal(nil) })
}

// LinesOf returns the lines of a month as they are at a time.
func (l *Ledger) LinesOf(r raftstore.Reader, month string, at time.Time) ([]Line, error) {
	lines, err := l.lines(r, at, func(period *period) bool { return period.months[month] != nil })
	if err != nil {
		return nil, err
	}
	calendar := calendar{zone: l.zone}
	return slices.DeleteFunc(lines, func(line Line) bool { return calendar.monthOf(line.At) != month }), nil
}

// lines returns the lines of the wanted periods as they are at a time, those of the oldest orders first.
func (l *Ledger) lines(r raftstore.Reader, at time.Time, wanted func(*period) bool) ([]Line, error) {
	var orders []Order
	for _, first := range slices.Sorted(maps.Keys(l.periods)) {
		if !wanted(l.periods[first]) {
			continue
		}
		var err error
		orders, err = l.appendPeriod(orders, r, first)
		if err != nil {
			return nil, err
		}
	}
	return l.calculator.Lines(orders, at), nil
}
