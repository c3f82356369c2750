package partners

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"math"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/feature/campaigns"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/partners/partner"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// partnerOwed is what a partner is owed. Once a commission changes, or can be paid, only those of the same days are read
// again.
type partnerOwed struct {
	mu     sync.Mutex // held while orders are read, so that others wait for them
	of     *statepb.Partner
	own    []uint32 // the partner's numbers as a customer
	zone   *time.Location
	usual  map[string]int64
	days   map[clicks.Day]*owedDays // by the first of state.CommissionDays
	months []OwedBody               // the latest first
}

// owedDays is what a partner is owed for the orders of some days.
type owedDays struct {
	at     string    // state.CommissionsAt
	until  time.Time // when the next commission can be paid
	values partner.Values
	months map[string]*owedMonth // refunds may be in later ones
}

type owedMonth struct {
	orders    int
	undecided int // orders that wait for a person's decision
	paidAt    int64
	sums      map[owedAs]int64 // thousandths
}

type owedAs struct{ state, currency string }

// ReadOwed reads all partners' orders, so that the first page after a restart does not have to wait for them.
func (s *Service) ReadOwed(ctx context.Context) {
	if err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		_, err := s.owedForAll(ctx, r, func(string) bool { return true }, "")
		return err
	}); err != nil && ctx.Err() == nil {
		s.Logger.Warn("cannot read what partners are owed", "error", err)
	}
}

// owedForAll returns what all partners on domains that see admits are owed for a month; empty: the current one.
func (s *Service) owedForAll(ctx context.Context, r raftstore.Reader, see func(domain string) bool, month string) ([]OwedBody, error) {
	all, err := state.Partners(r, "", 0, see)
	owed, failed, next, reading := make([]OwedBody, len(all)), make([]error, len(all)), atomic.Int64{}, sync.WaitGroup{}
	for range runtime.GOMAXPROCS(0) {
		reading.Go(func() {
			for i := next.Add(1) - 1; i < int64(len(all)) && ctx.Err() == nil; i = next.Add(1) - 1 {
				failed[i] = s.owedFor(r, &all[i], func(k *partnerOwed) error {
					owed[i] = k.upTo(cmp.Or(month, s.Now().In(k.zone).Format(monthForm)))[0]
					return nil
				})
			}
		})
	}
	reading.Wait()
	return owed, errors.Join(append(failed, err, ctx.Err())...)
}

// owedFor calls use with what a partner is owed, which is locked until then.
func (s *Service) owedFor(r raftstore.Reader, p *state.Partner, use func(*partnerOwed) error) error {
	view, err := s.Catalog.Read(r)
	if err != nil {
		return err
	}
	own, err := state.CustomerNumbers(r, p.GetDomain(), p.GetCustomer())
	if err != nil {
		return err
	}
	found, _ := s.owed.LoadOrStore(p.GetName(), &partnerOwed{})
	k := found.(*partnerOwed)
	k.mu.Lock()
	defer k.mu.Unlock()
	zone := view.TimeZones()(link.Domain(p.GetDomain()))
	if !proto.Equal(k.of, p.Partner) || !slices.Equal(k.own, own) || k.zone.String() != zone.String() {
		k.of, k.own, k.zone, k.days = p.Partner, own, zone, nil
	}
	if err := k.update(r, s.Now()); err != nil {
		k.of = nil
		return err
	}
	return use(k)
}

// update reads the orders of those days on which something has changed, or all of them if this changes what is usual.
func (k *partnerOwed) update(r raftstore.Reader, now time.Time) error {
	at, err := state.CommissionsAt(r, k.of.GetName())
	if err != nil {
		return err
	}
	orders := map[clicks.Day][]partner.Order{}
	read := func(from, to clicks.Day) {
		err = errors.Join(err, state.EachCommission(r, k.of.GetName(), from, to, func(key []byte, c *statepb.Commission) {
			first := clicks.Day(binary.BigEndian.Uint16(key)) / state.CommissionDays * state.CommissionDays
			orders[first] = append(orders[first], partner.Order{Key: key, Commission: c})
		}))
	}
	if k.days != nil {
		for first := range at {
			if k.days[first] == nil {
				k.days[first] = &owedDays{}
			}
		}
		for first, was := range k.days {
			if was.at != at[first] || !now.Before(was.until) {
				orders[first] = nil
				read(first, first+state.CommissionDays-1)
			}
		}
		if len(orders) == 0 {
			return err
		}
	}
	if usual := k.usualWith(orders); k.days == nil || !maps.Equal(usual, k.usual) {
		clear(orders)
		read(0, math.MaxUint16)
		k.days = map[clicks.Day]*owedDays{} // some may have no orders left
		k.usual = k.usualWith(orders)
	}
	names := monthNames{zone: k.zone}
	for first, some := range orders {
		d := &owedDays{at: at[first], until: now.AddDate(1, 0, 0), values: partner.ValuesOf(some), months: map[string]*owedMonth{}}
		if d.at == "" { // nobody says when they change
			d.until = now.Add(time.Hour)
		}
		for _, l := range partner.Lines(k.of, k.own, k.usual, some, now) {
			d.add(l, names.of(l.At))
		}
		k.days[first] = d
	}
	k.sum()
	return err
}

// usualWith returns the usual values of a partner's orders, given those of some days.
func (k *partnerOwed) usualWith(orders map[clicks.Day][]partner.Order) map[string]int64 {
	all := partner.Values{}
	for first, d := range k.days {
		if _, read := orders[first]; !read {
			all.Add(d.values)
		}
	}
	for _, some := range orders {
		all.Add(partner.ValuesOf(some))
	}
	return all.Usual()
}

func (d *owedDays) add(l partner.Line, month string) {
	if l.Until != nil && l.Until.Before(d.until) {
		d.until = *l.Until
	}
	if d.months[month] == nil {
		d.months[month] = &owedMonth{sums: map[owedAs]int64{}}
	}
	m := d.months[month]
	if m.sums[owedAs{l.State, l.Currency}] += l.Thousandths; !l.Refund {
		m.orders++
		if l.State == "held" && l.Until == nil {
			m.undecided++
		}
	}
	m.paidAt = max(m.paidAt, l.PaidAt)
}

// sum adds up what is owed by month.
func (k *partnerOwed) sum() {
	all := map[string]*owedMonth{}
	for _, d := range k.days {
		for name, m := range d.months {
			if all[name] == nil {
				all[name] = &owedMonth{sums: map[owedAs]int64{}}
			}
			sum := all[name]
			sum.orders, sum.undecided, sum.paidAt = sum.orders+m.orders, sum.undecided+m.undecided, max(sum.paidAt, m.paidAt)
			for as, amount := range m.sums {
				sum.sums[as] += amount
			}
		}
	}
	k.months = nil
	due, undecided, undecidedFrom := map[string]int64{}, 0, ""
	for _, name := range slices.Sorted(maps.Keys(all)) {
		m, by := all[name], map[string]map[string]int64{"payable": {}, "held": {}, "paid": {}, "rejected": {}}
		for as, amount := range m.sums {
			if by[as.state][as.currency] = amount; as.state == "payable" {
				due[as.currency] += amount
			}
		}
		if undecided += m.undecided; undecided > 0 {
			undecidedFrom = cmp.Or(undecidedFrom, name)
		}
		one := k.month(name)
		one.Undecided, one.UndecidedFrom = undecided, undecidedFrom
		one.Orders, one.Payable, one.Held, one.Paid, one.Due = m.orders, campaigns.Values(by["payable"]), campaigns.Values(by["held"]), campaigns.Values(by["paid"]), campaigns.Values(due)
		if m.paidAt != 0 {
			one.PaidAt = new(time.Unix(m.paidAt, 0).UTC())
		}
		k.months = append(k.months, one)
	}
	slices.Reverse(k.months)
}

// month returns one without orders.
func (k *partnerOwed) month(name string) OwedBody {
	none := []campaign.Value{}
	return OwedBody{Partner: k.of.GetName(), Title: cmp.Or(k.of.GetTitle(), k.of.GetName()), Payout: k.of.GetPayout(), Month: name, Payable: none, Due: none, Held: none, Paid: none}
}

// upTo returns what is owed for a month, and then for those before it with orders.
func (k *partnerOwed) upTo(month string) []OwedBody {
	i, found := slices.BinarySearchFunc(k.months, month, func(m OwedBody, month string) int { return strings.Compare(month, m.Month) })
	if found {
		return slices.Clone(k.months[i:])
	}
	one := k.month(month)
	if i < len(k.months) {
		one.Due, one.Undecided, one.UndecidedFrom = k.months[i].Due, k.months[i].Undecided, k.months[i].UndecidedFrom
	}
	return append([]OwedBody{one}, k.months[i:]...)
}

// owes reports whether a partner is owed anything.
func (k *partnerOwed) owes() bool {
	positive := func(v campaign.Value) bool { return v.Amount > 0 }
	return slices.ContainsFunc(k.upTo("9999-12")[0].Due, positive) || slices.ContainsFunc(k.months, func(m OwedBody) bool { return len(m.Held) > 0 })
}

// lines returns the lines of a month, as they are at a time; empty: of all.
func (k *partnerOwed) lines(r raftstore.Reader, month string, now time.Time) (lines []partner.Line, err error) {
	var orders []partner.Order
	for _, first := range slices.Sorted(maps.Keys(k.days)) {
		if month == "" || k.days[first].months[month] != nil {
			err = errors.Join(err, state.EachCommission(r, k.of.GetName(), first, first+state.CommissionDays-1, func(key []byte, c *statepb.Commission) {
				orders = append(orders, partner.Order{Key: key, Commission: c})
			}))
		}
	}
	names := monthNames{zone: k.zone}
	return slices.DeleteFunc(partner.Lines(k.of, k.own, k.usual, orders, now), func(l partner.Line) bool {
		return month != "" && names.of(l.At) != month
	}), err
}

// monthNames names the months of times.
type monthNames struct {
	zone       *time.Location
	begin, end time.Time // of the month that was named last: most times are in the same as the one before
	name       string
}

func (m *monthNames) of(at time.Time) string {
	if at.Before(m.begin) || !at.Before(m.end) {
		year, month, _ := at.In(m.zone).Date()
		m.begin, m.end = time.Date(year, month, 1, 0, 0, 0, 0, m.zone), time.Date(year, month+1, 1, 0, 0, 0, 0, m.zone)
		m.name = m.begin.Format(monthForm)
	}
	return m.name
}
