package orders

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"suodi/control/feature/customers/orderfile"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// ErrForeign says why a report was not used.
var ErrForeign = errors.New("an order with this number came through a link in another space, so this report changed nothing; give each shop a token that is limited to its space")

// Plan is what importing a table does. The same plan is shown before and carried out, so that both say the same.
type Plan struct {
	// Sales are what is reported: the orders that count, refunds and cancellations.
	Sales []*feedpb.Sale
	// Skipped is what does not count, by line.
	Skipped []orderfile.Skip

	// Orders is how many count, and Sums their value after refunds, in thousandths by currency.
	Orders int
	Sums   map[string]int64
	// FirstDay and LastDay are those of the orders that count, in the time zones of their domains.
	FirstDay, LastDay string

	// Of the orders that count: how many are stored already, and how many of these with an amount that differs.
	Known, Differing int
	// Of the orders that count: how many have no time, no customer although the table names one, and a partner.
	Undated, Anonymous, WithPartner int
	// WithoutClick is how many of the orders that count have no click id, in the table or from an earlier report.
	WithoutClick int
	// TakenBack is how many stored orders no longer count afterwards.
	TakenBack int
	// Deducted is what the table's refunds and cancellations newly take from stored orders, like Sums.
	Deducted map[string]int64
	// Corrected is how many orders get another amount than a browser had reported.
	Corrected int
	// StillCounted is how many stored orders go on counting, although the table calls them unpaid.
	StillCounted int
	// UnknownPartners has how many orders name somebody who is not an active partner, by that name.
	UnknownPartners map[string]int

	// ValidRows is how many rows the sales are from, and KnownRows how many of these report nothing new.
	ValidRows, KnownRows int

	domains map[string]bool
}

// Zone returns the time zone of a domain, or of the default one if the name is empty.
func (c *Checker) Zone(name string) *time.Location {
	domain, err := link.ParseDomain(name)
	if err != nil {
		domain = c.view.Default
	}
	return c.zones(domain)
}

// Plan checks a table's orders. Those that have neither a domain nor a click are for the given one, unless it is empty.
func (c *Checker) Plan(ctx context.Context, table *orderfile.Table, domain string, now time.Time) (*Plan, error) {
	plan := &Plan{
		Skipped: slices.Clone(table.Skipped), Sums: map[string]int64{}, UnknownPartners: map[string]int{},
		Deducted: map[string]int64{}, domains: map[string]bool{},
	}
	partners, err := c.partnersByName(ctx)
	if err != nil {
		return nil, err
	}
	err = c.eachStored(
		ctx,
		c.checkAll(ctx, plan, table.Orders, domain, now),
		func(one checkedOrder, stored state.StoredSale) {
			plan.add(one, stored, partners)
		},
	)
	if err != nil {
		return nil, err
	}
	// Unpaid orders are left out already, so what else is wrong with them is not noted.
	err = c.eachStored(
		ctx,
		c.checkAll(ctx, &Plan{}, table.Unpaid, domain, now),
		func(_ checkedOrder, stored state.StoredSale) {
			if stored.Sale != nil && !isRefunded(stored.Sale) {
				plan.StillCounted++
			}
		},
	)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(plan.Skipped, func(a, b orderfile.Skip) int { return cmp.Compare(a.Line, b.Line) })
	return plan, ctx.Err()
}

// eachStored calls yield for each order, with what is stored of it.
func (c *Checker) eachStored(
	ctx context.Context,
	all []checkedOrder,
	yield func(checkedOrder, state.StoredSale),
) error {
	// A long read would keep old versions of the state from being freed.
	const perRead = 5000
	for part := range slices.Chunk(all, perRead) {
		err := c.state.ReadLocal(ctx, func(r raftstore.Reader) error {
			for _, one := range part {
				stored, err := c.find(r, &one)
				if err != nil {
					return err
				}
				yield(one, stored)
			}
			return ctx.Err()
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// checkedOrder is an order of a table with its sale.
type checkedOrder struct {
	*orderfile.Order
	sale *feedpb.Sale
	// asWritten is the sale under the number as the table has it; nil: that is the same.
	asWritten *feedpb.Sale
}

// find returns what is stored of an order. If that has its number as it is written, such as #1001, the order keeps it.
func (c *Checker) find(r raftstore.Reader, order *checkedOrder) (state.StoredSale, error) {
	if order.asWritten != nil {
		stored, err := state.FindSale(r, order.asWritten, c.grant.Space)
		if err != nil || stored.Sale != nil {
			order.sale = order.asWritten
			return stored, err
		}
	}
	return state.FindSale(r, order.sale, c.grant.Space)
}

// checkAll returns the valid orders, and notes the others in the plan.
func (c *Checker) checkAll(
	ctx context.Context, plan *Plan, all []orderfile.Order, domain string, now time.Time,
) (checked []checkedOrder) {
	for i := 0; i < len(all) && ctx.Err() == nil; i++ {
		report := all[i].Report
		if report.Domain == "" && report.Click == "" {
			report.Domain = domain
		}
		sale, err := c.Check(ctx, report, now)
		if err != nil {
			plan.skip(&all[i], orderfile.Invalid, err)
			continue
		}
		one := checkedOrder{Order: &all[i], sale: sale}
		if one.Written != report.Order {
			report.Order = one.Written
			one.asWritten, _ = c.Check(ctx, report, now) // A number that is refused cannot have been stored.
		}
		checked = append(checked, one)
	}
	return checked
}

func (p *Plan) skip(order *orderfile.Order, reason orderfile.Reason, err error) {
	p.Skipped = append(p.Skipped, orderfile.Skip{Line: order.Line, Reason: reason, Err: err})
}

func isRefunded(sale *feedpb.Sale) bool {
	return sale.GetRefunded() > 0 && sale.GetRefunded() >= sale.GetValue()
}

func (p *Plan) add(order checkedOrder, stored state.StoredSale, partners partnerNames) {
	sale, old := order.sale, stored.Sale
	if stored.Foreign {
		p.skip(order.Order, orderfile.Invalid, ErrForeign)
		return
	}
	counted := old != nil && !isRefunded(old)
	switch {
	case order.Cancelled && old == nil && isRefunded(sale): // It belongs among the refunds, as one that closes later.
		p.skip(order.Order, orderfile.Closed, nil)
	case order.Cancelled:
		p.skip(order.Order, orderfile.Closed, nil)
		if !counted {
			return
		}
		sale.Cancels, sale.Customer = true, nil
		p.TakenBack++
	case isRefunded(sale):
		p.skip(order.Order, orderfile.Refunded, nil)
		if counted && sale.GetRefunded() >= old.GetValue() {
			p.TakenBack++
		}
	default:
		p.count(order, old)
		p.namePartner(order, old, partners)
	}
	p.noteChanges(sale, old)
	p.Sales = append(p.Sales, sale)
	p.domains[sale.GetDomain()] = true
	p.ValidRows += order.Rows
	if old != nil {
		p.KnownRows += order.Rows
	} else {
		p.KnownRows += order.Rows - 1
	}
}

// noteChanges adds to the figures what a sale does to the money of the stored one, which may be nil.
func (p *Plan) noteChanges(sale, old *feedpb.Sale) {
	if old == nil || isRefunded(old) {
		return
	}
	value, currency, refunded := old.GetValue(), old.GetCurrency(), sale.GetRefunded()
	switch {
	case sale.GetCancels():
		refunded = value
	case !old.GetConfirmed() && sale.GetValue() > 0: // The shop's amount replaces a browser's.
		value, currency = sale.GetValue(), sale.GetCurrency()
	}
	if value != old.GetValue() || currency != old.GetCurrency() {
		p.Corrected++
	}
	if more := min(refunded, value) - old.GetRefunded(); more > 0 {
		p.Deducted[currency] = state.AddValue(p.Deducted[currency], more)
	}
}

// count adds an order that counts to the figures. Old is the stored one, or nil.
func (p *Plan) count(order checkedOrder, old *feedpb.Sale) {
	sale := order.sale
	p.Orders++
	p.Sums[sale.GetCurrency()] = state.AddValue(p.Sums[sale.GetCurrency()], sale.GetValue()-sale.GetRefunded())
	day := time.Unix(int64(sale.GetDay())*int64(24*time.Hour/time.Second), 0).UTC().Format(time.DateOnly)
	p.FirstDay = min(cmp.Or(p.FirstDay, day), day)
	p.LastDay = max(p.LastDay, day)
	if order.Report.At.IsZero() {
		p.Undated++
	}
	if order.Anonymous {
		p.Anonymous++
	}
	if len(sale.GetClick()) == 0 && len(old.GetClick()) == 0 {
		p.WithoutClick++
	}
	if old == nil {
		return
	}
	p.Known++
	// What a shop has confirmed stays, and refunds only grow.
	isSettled := old.GetConfirmed() && old.GetValue() > 0
	hasOtherValue := old.GetValue() != sale.GetValue() || old.GetCurrency() != sale.GetCurrency()
	if isSettled && hasOtherValue || old.GetRefunded() > sale.GetRefunded() {
		p.Differing++
	}
}

// namePartner credits an order to the partner whom the table names, unless the stored one has another.
func (p *Plan) namePartner(order checkedOrder, old *feedpb.Sale, partners partnerNames) {
	called := strings.ToLower(order.Partner)
	if slices.Contains([]string{"", "-", "--", "/", "无", "none"}, called) {
		return
	}
	name := partners[partnerName{order.sale.GetDomain(), called}]
	if name == "" {
		p.UnknownPartners[order.Partner]++
		return
	}
	if cmp.Or(old.GetPartner(), name) == name {
		order.sale.Partner, order.sale.Named = name, true
		p.WithPartner++
	}
}

// partnerName is what a table may call a partner of a domain, in lower case.
type partnerName struct{ domain, called string }

// partnerNames has the names of partners. It has an empty one for what several partners are called.
type partnerNames map[partnerName]string

// partnersByName returns the partners whom the sender may credit, by their names, titles and ids as customers.
func (c *Checker) partnersByName(ctx context.Context) (partnerNames, error) {
	var all []state.Partner
	err := c.state.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		all, err = state.Partners(r, "", 0, func(string) bool { return true })
		return err
	})
	all = slices.DeleteFunc(all, func(p state.Partner) bool {
		return p.GetPaused() || c.grant.Space != "" && p.GetSpace() != c.grant.Space
	})
	names := partnerNames{}
	for _, p := range all {
		if p.GetSpace() != c.grant.Space {
			continue // Somebody who works for several clients must not credit another client's Anna by chance.
		}
		for _, called := range []string{p.GetTitle(), p.GetCustomer()} {
			key := partnerName{p.GetDomain(), strings.ToLower(called)}
			if other, taken := names[key]; taken && other != p.GetName() {
				names[key] = ""
			} else {
				names[key] = p.GetName()
			}
		}
	}
	for _, p := range all {
		names[partnerName{p.GetDomain(), strings.ToLower(p.GetName())}] = p.GetName()
	}
	return names, err
}

// record returns the import that carries out the plan.
func (p *Plan) record(file, space string) *statepb.OrderImport {
	record := &statepb.OrderImport{
		File: file, Space: space, Domains: slices.Sorted(maps.Keys(p.domains)),
		Orders: uint32(p.Orders), Reports: uint32(len(p.Sales)), FirstDay: p.FirstDay, LastDay: p.LastDay,
	}
	for _, currency := range slices.Sorted(maps.Keys(p.Sums)) {
		record.Sums = append(record.Sums, &statepb.SaleSum{Currency: currency, Value: p.Sums[currency]})
	}
	return record
}
