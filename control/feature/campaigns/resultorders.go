package campaigns

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// ordersAsked are the orders that a question is about.
type ordersAsked struct {
	*stats.ClicksAsked
	r     raftstore.Reader
	read  func(link.Key) (*link.Link, error)
	known map[link.Key]stats.Owned // of the links that they came from
	last  clicks.Day               // on any domain
}

// ordersOf returns the orders on the first days of a question.
func (j *judging) ordersOf(a *stats.ClicksAsked, days int) *ordersAsked {
	last := a.From + clicks.Day(days-1)
	if last == stats.DayIn(a.At, a.Zone) {
		last++ // tomorrow has begun on some domains
	}
	return &ordersAsked{a, j.r, j.link, map[link.Key]stats.Owned{}, last}
}

// from reports whether any orders from a link may belong to the question.
func (a *ordersAsked) from(of link.Key) (bool, error) {
	o, found := a.known[of]
	if !found {
		var err error
		if o, err = a.Owned(a.read, of); err != nil {
			return false, err
		}
		a.known[of] = o
	}
	return o.Mine || a.ofCampaign(of.Domain, ""), nil
}

func (a *ordersAsked) has(of link.Key, campaign string) bool {
	return a.known[of].Mine || campaign != "" && a.ofCampaign(of.Domain, campaign)
}

// ofCampaign reports whether the question is about a campaign on a domain; empty: any.
func (a *ordersAsked) ofCampaign(domain link.Domain, name string) bool {
	return slices.ContainsFunc(a.Subjects, func(s report.Subject) bool {
		return s.Kind == clicks.OfCampaign && s.Domain == domain && (name == "" || s.Name == name)
	})
}

// misses returns a bit for each property in which a click is not what the question asks for, and two if it never counts.
func (a *ordersAsked) misses(o *clicks.Origin) (missed uint32) {
	const never = 3 << 30
	if !a.has(o.Link, o.Values[clicks.Campaign]) {
		return never
	}
	if !a.Filter.Selects() {
		return 0
	}
	for d, wanted := range a.Filter.Filter {
		if d != clicks.Status && !slices.ContainsFunc(wanted, func(value string) bool { return strings.EqualFold(value, o.Values[d]) }) {
			missed |= 1 << d
		}
	}
	at := time.Unix(o.At, 0).In(a.ZoneOf(o.Link.Domain))
	if len(a.Filter.Hours) > 0 && !slices.Contains(a.Filter.Hours, at.Hour()) || len(a.Filter.Weekdays) > 0 && !slices.Contains(a.Filter.Weekdays, report.Weekdays[at.Weekday()]) {
		return never
	}
	return missed
}

const (
	// maxSold is how many orders a question looks at one by one, the newest days first: more take longer than a second.
	maxSold = 300_000
	// maxSoldDays is how many days are kept in memory.
	maxSoldDays = 1000
	// maxSoldSums is how many sums they may have together.
	maxSoldSums = 100_000
)

// soldDays keeps what was read of days one by one: of an open page, only days with new orders are read again.
type soldDays struct {
	mu   sync.Mutex // held while orders are read, so that they keep one processor busy at most
	days map[string]*state.SoldDay
	sums int // of days
}

// read returns the orders of a question, and the share of them that it has looked at.
func (k *soldDays) read(ctx context.Context, a *ordersAsked) (sold []*state.SoldDay, part float64, err error) {
	filter := ""
	if a.Filter.Selects() {
		filter = fmt.Sprintf("%#v", []any{a.Filter.Filter, a.Filter.Hours, a.Filter.Weekdays})
	}
	if len(a.Subjects) > 0 && a.Subjects[0].Kind == clicks.OfCampaign {
		filter += fmt.Sprintf("%#v", a.Subjects)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	all, some := int64(0), int64(0)
	found, err := state.SaleDays(a.r, a.From, a.last, a.from)
	for _, d := range found {
		all += d.Orders
	}
	if err != nil || all == 0 {
		return nil, 1, err
	}
	if all > maxSold && !a.Filter.Selects() { // tables would show rates that are too low
		return nil, 0, nil
	}
	for _, d := range found {
		if some >= maxSold || err != nil {
			break
		}
		some += d.Orders
		name := string(d.Name[:]) + filter
		if k.days[name] == nil {
			if k.days == nil || len(k.days) > maxSoldDays || k.sums > maxSoldSums {
				k.days, k.sums = map[string]*state.SoldDay{}, 0
			}
			if k.days[name], err = d.Read(a.r, a.misses); err != nil {
				delete(k.days, name)
			} else {
				k.sums += len(k.days[name].By)
			}
		}
		sold, err = append(sold, k.days[name]), cmp.Or(err, ctx.Err())
	}
	if err != nil {
		sold = nil
	}
	return sold, float64(some) / float64(all), err
}

// earned are some orders.
type earned struct {
	orders, unconfirmed uint64
	byBots              uint64           // clicks of these orders that were taken for a bot's, but an order shows that a person clicked
	money               map[string]int64 // by currency
	delays              []uint32         // how many have each class of delay, as in statepb.SaleSum
}

func (e *earned) add(sum *statepb.SaleSum) {
	e.orders, e.unconfirmed, e.byBots = e.orders+uint64(sum.GetOrders()), e.unconfirmed+uint64(sum.GetUnconfirmed()), e.byBots+uint64(sum.GetByBots())
	if e.money == nil {
		e.money = map[string]int64{}
	}
	e.money[sum.GetCurrency()] = state.AddValue(e.money[sum.GetCurrency()], sum.GetValue())
	e.delays = append(e.delays, make([]uint32, max(len(sum.GetDelays())-len(e.delays), 0))...)
	for class, n := range sum.GetDelays() {
		e.delays[class] += n
	}
}

// correct counts the clicks that brought orders as those of people.
func (e *earned) correct(people, bots *uint64) {
	*people, *bots = *people+e.byBots, *bots-min(*bots, e.byBots)
}

// half returns within how many minutes half of the orders came; nil: there are none.
func (e *earned) half() *int {
	all, sum := uint64(0), uint64(0)
	for _, n := range e.delays {
		all += uint64(n)
	}
	for class, n := range e.delays {
		if sum += uint64(n); sum > 0 && 2*sum >= all {
			return new(state.DelayMinutes(class))
		}
	}
	return nil
}

// addSales adds the orders of both periods, which are read at once.
func (j *judging) addSales(ctx context.Context) error {
	var selling []link.Key // on one day: most links that sell do so on all
	if err := state.EachSaleSum(j.r, j.asked.From, j.asked.From, func(of link.Key) (bool, error) {
		if n := len(selling); n == 0 || selling[n-1] != of { // visitors choose how many sums a link has
			selling = append(selling, of)
		}
		return false, ctx.Err()
	}, nil); err != nil {
		return err
	}
	if err := j.readLinks(selling); err != nil {
		return err
	}
	now, before, links, reading, failed := &earned{}, &earned{}, map[link.Key]*earned{}, sync.WaitGroup{}, error(nil)
	reading.Go(func() {
		failed = j.eachSale(ctx, j.before, j.out.DaysBefore[:min(len(j.out.Days), len(j.out.DaysBefore))], func(_ link.Key, sum *statepb.SaleSum) { before.add(sum) })
	})
	err := j.eachSale(ctx, j.asked, j.out.Days, func(key link.Key, sum *statepb.SaleSum) {
		if now.add(sum); key.Slug == "" {
			return
		}
		if links[key] == nil {
			links[key], j.routes[key] = &earned{}, map[string]*earned{}
		}
		links[key].add(sum)
		if j.routes[key][sum.GetRoute()] == nil {
			j.routes[key][sum.GetRoute()] = &earned{}
		}
		j.routes[key][sum.GetRoute()].add(sum)
	})
	reading.Wait()
	most := func(x, y link.Key) int { // first: not all links may be listed
		return cmp.Or(cmp.Compare(links[y].orders, links[x].orders), strings.Compare(x.String(), y.String()))
	}
	for _, key := range slices.SortedFunc(maps.Keys(links), most) {
		p, wrong := j.place(key)
		if err = cmp.Or(err, wrong); p != nil {
			p.earned = *links[key]
			err = cmp.Or(err, j.countDeleted(ctx, p))
		}
	}
	for _, p := range j.places {
		p.Orders, p.Unconfirmed, p.Values, p.Minutes = p.earned.orders, p.earned.unconfirmed, campaign.ValuesOf(p.earned.money), p.earned.half()
		p.earned.correct(&p.People, &p.Bots)
	}
	j.out.Now.Orders, j.out.Now.Unconfirmed, j.out.Now.Values, j.out.Minutes = now.orders, now.unconfirmed, campaign.ValuesOf(now.money), now.half()
	j.out.Before.Orders, j.out.Before.Unconfirmed, j.out.Before.Values = before.orders, before.unconfirmed, campaign.ValuesOf(before.money)
	now.correct(&j.out.Now.People, &j.out.Now.Bots)
	before.correct(&j.out.Before.People, &j.out.Before.Bots)
	return cmp.Or(err, failed)
}

// countDeleted counts the clicks of a deleted link with orders, which the index of links no longer has.
func (j *judging) countDeleted(ctx context.Context, p *place) error {
	if p.link != nil || p.People > 0 {
		return nil
	}
	one := *j.asked
	one.Subjects, one.Large = []report.Subject{report.Always(clicks.Subject{Kind: clicks.OfLink, Domain: link.Domain(p.Domain), Name: p.Slug})}, false
	top, err := one.Most(ctx, j.r, clicks.Slug, 1)
	if err == nil && len(top.Rows) > 0 {
		p.People, p.Bots = top.Rows[0].People, top.Rows[0].Bots
	}
	return err
}

// eachSale calls yield with sums of the orders on some days that belong to a question, and counts them there.
func (j *judging) eachSale(ctx context.Context, of *stats.ClicksAsked, days []campaign.Day, yield func(link.Key, *statepb.SaleSum)) error {
	if len(days) == 0 {
		return nil
	}
	a := j.ordersOf(of, len(days))
	count := func(day int, orders, byBots int64) {
		d := &days[min(day, len(days)-1)]
		d.Orders += uint64(orders)
		(&earned{byBots: uint64(byBots)}).correct(&d.People, &d.Bots)
	}
	if !a.Filter.Selects() {
		sums, daily, err := state.SumSales(ctx, j.r, a.From, a.last, func(from link.Key, campaign string) (bool, error) {
			_, err := a.from(from)
			return a.has(from, campaign), err
		})
		for day, sum := range daily {
			count(day, sum.Orders, sum.ByBots)
		}
		for _, sum := range sums {
			yield(a.known[sum.Key].Key, sum.SaleSum)
		}
		return err
	}
	sold, _, err := j.sold.read(ctx, a)
	for _, d := range sold {
		for by, sum := range d.By {
			if by.Dimension == clicks.Slug {
				count(int(d.Day-a.From), sum.GetOrders(), sum.GetByBots())
				yield(a.known[by.Link].Key, sum)
			}
		}
	}
	return err
}
