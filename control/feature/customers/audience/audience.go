package audience

import (
	"cmp"
	"math/bits"
	"slices"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Tier is where a customer stands, the best first.
type Tier uint8

// The tiers.
const (
	None Tier = iota // not yet seen
	Key
	High
	Potential
	Lost
	tiers
)

// String returns the tier's name in the API.
func (t Tier) String() string { return [tiers]string{"none", "key", "high", "potential", "lost"}[t] }

const (
	// year is for how many days orders count, and month how many decide about a domain's currency.
	year, month = 365, 31
	// Seen is for how many days it is known who came.
	Seen = 60
	// soon is how many days before somebody is lost they are about to be.
	soon = 7
	day  = 24 * 60 * 60 // seconds
)

// WithDefaults returns how customers are sorted unless somebody has changed it: as playbooks for groups do.
func WithDefaults(t *statepb.Tiers) *statepb.Tiers {
	return &statepb.Tiers{Key: cmp.Or(t.GetKey(), 5), High: cmp.Or(t.GetHigh(), 15), LostAfter: cmp.Or(t.GetLostAfter(), 90)}
}

// Standing is what a customer has done until some day.
type Standing struct {
	Value   int64  // of the orders of a year without refunds, in thousandths of the domain's currency
	Orders  uint32 // of that year
	Brought uint16 // orders of others that came by this customer's own link
	Last    uint16 // Unix day of the last order or visit; 0: never
	Tier    Tier

	ordered uint16 // Unix day of the last order; 0: never
}

// Person is a customer.
type Person struct {
	Now, Before Standing // the latter when the month began
	Place       *Place
	Number      uint32
	DaysLeft    int    // until they are lost if they do not come
	seen        uint64 // on which days they came: the lowest bit is today
	// visits are the Unix days of all their visits, the earliest first; nil if there were too many to be remembered.
	visits []uint16
}

// lastActive returns the day from which it is counted whether a customer is lost. A visit keeps a customer, but only an
// order wins back one who was lost: anybody taps a greeting.
func (p *Person) lastActive(s *Standing) uint16 {
	if p.visits == nil {
		return s.Last
	}
	active := s.ordered
	for _, visit := range p.visits {
		wasLost := active != 0 && uint32(active)+p.Place.Limits.GetLostAfter() <= uint32(visit)
		if wasLost || visit > s.Last {
			break
		}
		active = max(active, visit)
	}
	return cmp.Or(active, s.Last)
}

// visitsOf returns Person.visits.
func visitsOf(c *statepb.Customer, today uint16) (visits []uint16) {
	if len(c.GetOpened()) == 0 || len(c.GetOpened()) >= state.MaxOpened {
		return nil
	}
	for _, click := range c.GetOpened() {
		if at, err := clicks.OriginTime(click); err == nil {
			visits = append(visits, min(uint16(at/day), today))
		}
	}
	return visits
}

// Risen reports whether a customer has moved to a better tier this month.
func (p *Person) Risen() bool { return p.Now.Tier < p.Before.Tier }

// Leaving reports whether a customer is about to be lost.
func (p *Person) Leaving() bool { return p.DaysLeft > 0 && p.DaysLeft <= soon }

// Place is a domain with its customers.
type Place struct {
	Domain         string
	Currency       string   // of most orders
	Others         []string // the currencies of customers' orders whose value is left out
	Limits         *statepb.Tiers
	Known          int // on how many days customers came within Seen days, added up
	Risen, Leaving int
	Tiers          [tiers]struct {
		People     int
		Value      int64
		Came, Went int // since the month began
	}
}

// Audience is all customers at a point in time.
type Audience struct {
	At      time.Time
	Changes uint64 // how often customers and orders had changed
	Took    time.Duration
	Places  map[string]*Place // by domain
	People  []Person          // by number; without a place, there is none

	begins       []int             // where in People each range of numbers does
	today, month uint16            // the latter is the day on which it began
	merged       map[uint32]uint32 // numbers that stand for others
}

// IsCurrent reports whether sorting the customers again would give the same result: nothing has changed, and it is the
// same day both in UTC, by which days are counted, and in the time zone in which they were sorted, where months begin.
func (a *Audience) IsCurrent(changes uint64, now time.Time) bool {
	isSameDayIn := func(zone *time.Location) bool {
		return a.At.In(zone).Format(time.DateOnly) == now.In(zone).Format(time.DateOnly)
	}
	return a.Changes == changes && isSameDayIn(time.UTC) && isSameDayIn(a.At.Location())
}

// Read reads all customers and the orders of a year. Months are those of the given time's zone.
func Read(r raftstore.Reader, now time.Time) (*Audience, error) {
	begun := time.Now()
	book, err := state.Customers(r)
	if err != nil {
		return nil, err
	}
	a := &Audience{
		At: now, Changes: book.GetChanges(), Places: map[string]*Place{}, merged: map[uint32]uint32{},
		today: uint16(now.Unix() / day), month: uint16(time.Date(now.Year(), now.Month(), 1, 0, 0, 0, 0, now.Location()).Unix() / day),
	}
	if err := state.EachCustomer(r, a.addCustomer); err != nil {
		return nil, err
	}
	currencies := map[[2]string]int{}
	if err := state.EachPlainSale(r, now.AddDate(0, 0, -month), now, func(sale *feedpb.Sale) error {
		if p := a.Places[sale.GetDomain()]; p != nil {
			currencies[[2]string{p.Domain, sale.GetCurrency()}]++
			if currencies[[2]string{p.Domain, sale.GetCurrency()}] > currencies[[2]string{p.Domain, p.Currency}] {
				p.Currency = sale.GetCurrency()
			}
		}
		return nil
	}); err != nil {
		return nil, err
	}
	if err := state.EachPlainSale(r, time.Unix(int64(a.month-year)*day, 0), now.Add(time.Second), a.addSale); err != nil {
		return nil, err
	}
	for domain, p := range a.Places {
		limits, err := state.GetTiers(r, domain)
		if err != nil {
			return nil, err
		}
		p.Limits = WithDefaults(limits)
		a.judge(p, a.month, func(p *Person) *Standing { return &p.Before })
		a.judge(p, a.today, func(p *Person) *Standing { return &p.Now })
	}
	a.sum()
	a.Took = time.Since(begun)
	return a, nil
}

func (a *Audience) addCustomer(number uint32, c *statepb.Customer) {
	if c.GetInto() != 0 {
		a.merged[number] = c.GetInto()
		return
	}
	if a.Places[c.GetDomain()] == nil {
		a.Places[c.GetDomain()] = &Place{Domain: c.GetDomain()}
	}
	for uint32(len(a.begins)) <= number/state.CustomerRange {
		a.begins = append(a.begins, len(a.People))
	}
	a.People = append(a.People, make([]Person, a.at(number)+1-len(a.People))...) // they come by number
	p := &a.People[a.at(number)]
	p.Number, p.Place, p.Now.Last = number, a.Places[c.GetDomain()], min(uint16(c.GetLast()), a.today)
	p.seen = c.GetDays() << (a.today - p.Now.Last)
	p.visits = visitsOf(c, a.today)
	if past := p.seen >> (a.today - a.month + 1); p.Now.Last < a.month {
		p.Before.Last = p.Now.Last
	} else if past != 0 {
		p.Before.Last = a.month - 1 - uint16(bits.TrailingZeros64(past))
	}
	if bought := uint16(c.GetBought()); bought < a.month-year { // their orders are not read
		p.Now.Last, p.Before.Last = max(p.Now.Last, bought), max(p.Before.Last, bought)
		p.Now.ordered, p.Before.ordered = bought, bought
	}
}

// at returns where in People a number is, if it is there.
func (a *Audience) at(number uint32) int {
	if number/state.CustomerRange >= uint32(len(a.begins)) {
		return len(a.People)
	}
	return a.begins[number/state.CustomerRange] + int(number%state.CustomerRange)
}

// who returns the customer that a number now stands for; nil: they were forgotten.
func (a *Audience) who(number uint32) *Person {
	for a.merged[number] != 0 {
		number = a.merged[number]
	}
	if i := a.at(number); number != 0 && i < len(a.People) && a.People[i].Number == number {
		return &a.People[i]
	}
	return nil
}

func (a *Audience) addSale(sale *feedpb.Sale) error {
	value := sale.GetValue() - sale.GetRefunded()
	if !sale.GetConfirmed() || sale.GetRefunded() > 0 && value <= 0 {
		return nil
	}
	at, buyer, host := uint16(sale.GetAt()/day), a.who(sale.GetBuyer()), a.who(clicks.OriginCustomer(sale.GetClick()))
	if sale.GetBuyer() == 0 {
		buyer = host // it was their own link, and nobody else is named
	}
	if buyer != nil {
		buyer.Now.Last = max(buyer.Now.Last, at)
		buyer.Now.ordered = max(buyer.Now.ordered, at)
	}
	for i, counts := range [2]bool{at < a.month, at+year >= a.today} {
		if host != nil && host != buyer && counts {
			[2]*Standing{&host.Before, &host.Now}[i].Brought++
		}
		if buyer != nil && counts {
			s := [2]*Standing{&buyer.Before, &buyer.Now}[i]
			s.Orders++
			s.Last = max(s.Last, at)
			s.ordered = max(s.ordered, at)
			s.Value += buyer.Place.counted(value, sale.GetCurrency())
		}
	}
	if clicked, err := clicks.OriginTime(sale.GetClick()); err == nil && host == nil && buyer != nil {
		buyer.seen |= 1 << max(0, int64(a.today)-clicked/day)
	}
	return nil
}

// counted returns how much of a value counts on a domain: nothing if it is in another currency, which is noted.
func (p *Place) counted(value int64, currency string) int64 {
	p.Currency = cmp.Or(p.Currency, currency)
	if p.Currency == currency {
		return value
	}
	if value > 0 && !slices.Contains(p.Others, currency) {
		p.Others = append(p.Others, currency)
	}
	return 0
}

// judge sets the tiers of a domain's customers on a day.
func (a *Audience) judge(place *Place, today uint16, of func(*Person) *Standing) {
	var present []*Standing
	all, value, orders := 0, 1.0, 1.0
	for i := range a.People {
		if s := of(&a.People[i]); a.People[i].Place == place && s.Last != 0 {
			all, value, orders = all+1, value+float64(s.Value), orders+float64(s.Orders)
			s.Tier = Lost
			if uint32(a.People[i].lastActive(s))+place.Limits.GetLostAfter() > uint32(today) {
				present = append(present, s)
			}
		}
	}
	score := func(s *Standing) float64 { return float64(s.Value)/value + float64(s.Orders)/orders }
	slices.SortStableFunc(present, func(a, b *Standing) int { return cmp.Compare(score(b), score(a)) })
	best := func(percent uint32) int { return (all*int(percent) + 99) / 100 }
	for i, s := range present {
		switch s.Tier = Potential; {
		case i < best(place.Limits.GetKey()) && s.Orders > 0, s.Brought > 0:
			s.Tier = Key
		case i < best(place.Limits.GetKey()+place.Limits.GetHigh()) && s.Orders > 0:
			s.Tier = High
		}
	}
}

func (a *Audience) sum() {
	for i := range a.People {
		p := &a.People[i]
		if p.Place == nil {
			continue
		}
		now, before := &p.Place.Tiers[p.Now.Tier], &p.Place.Tiers[p.Before.Tier]
		now.People++
		now.Value += p.Now.Value
		if p.Now.Tier != p.Before.Tier {
			now.Came++
			before.Went++
		}
		p.DaysLeft = max(0, int(p.Place.Limits.GetLostAfter())-int(a.today)+int(p.lastActive(&p.Now)))
		p.Place.Known += bits.OnesCount64(p.seen & (1<<Seen - 1))
		if p.Risen() {
			p.Place.Risen++
		}
		if p.Leaving() {
			p.Place.Leaving++
		}
	}
}
