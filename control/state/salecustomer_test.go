package state_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

func (c *cluster) changeCustomers(change statepb.ChangeCustomers_Change, ids ...string) {
	c.t.Helper()
	c.done(&statepb.Operation{Operation: &statepb.Operation_ChangeCustomers{ChangeCustomers: &statepb.ChangeCustomers{Domain: "go.example.com", Change: change, Ids: ids}}})
}

// A restored backup lacks the latest customers, whose links have been sent: nobody else gets their numbers.
func TestCustomersAfterRestore(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	number := func(id string) uint32 {
		c.t.Helper()
		c.changeCustomers(statepb.ChangeCustomers_CHANGE_UNSPECIFIED, id)
		n, err := state.CustomerNumber(c, "go.example.com", id)
		check(t, err)
		return n
	}
	if number("a") != 1 || number("b") != 2 {
		t.Error("the first numbers are others")
	}
	keys, values := slices.Clone(c.keys), maps.Clone(c.values)
	given := map[uint32]bool{2: true, number("c"): true}
	for range 2 { // of the same backup
		c.memory = &memory{keys: slices.Clone(keys), values: maps.Clone(values)}
		c.epoch++
		for _, id := range []string{"d", "e"} {
			n := number(id)
			if given[n] {
				t.Errorf("%s has the number %d of somebody else", id, n)
			}
			given[n] = true
		}
	}
}

// A browser may report an order's click before or after the shop reports the order, which may know only its day.
func TestClickOfKnownOrder(t *testing.T) {
	t.Parallel()
	for _, browserFirst := range []bool{true, false} {
		c := seeded(t)
		at := c.now.Unix()
		day := uint32(at / (24 * 60 * 60))
		add := func(sale *feedpb.Sale) {
			sale.Domain, sale.Day = "go.example.com", day
			c.done(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: &statepb.AddSales{Sales: []*feedpb.Sale{sale}}}})
		}
		click := (&clicks.Origin{At: at - 7200, Link: link.Key{Domain: "go.example.com", Slug: "tea"}}).Append(nil)
		reports := []*feedpb.Sale{{Id: []byte("one"), At: at - 7100, Click: click}, {Id: []byte("one"), At: at - 10, Customer: []byte("ben"), Confirmed: true, Dated: true}}
		if !browserFirst {
			reports[1].At, reports[1].Dated = at-7100, false
			slices.Reverse(reports)
		}
		for _, report := range reports {
			add(report)
		}
		add(&feedpb.Sale{Id: []byte("two"), At: at - 5, Customer: []byte("ben"), Confirmed: true})
		found := 0
		check(t, state.EachSale(c, c.now.AddDate(0, 0, -1), c.now, func(sale *feedpb.Sale, o *clicks.Origin) error {
			if found++; o.Link.Slug != "tea" || found == 1 && sale.GetAt() != at-7100 {
				t.Errorf("browser first %t: the order of %d seconds ago came from %q", browserFirst, at-sale.GetAt(), o.Link.Slug)
			}
			return nil
		}))
		if found != 2 {
			t.Errorf("%d orders", found)
		}
	}
}

// The click that last brought a customer is known in whatever order a shop reports, and after merging.
func TestLastClick(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	at := c.now.Unix()
	buy := func(customer, slug string, ago int64) {
		sale := &feedpb.Sale{Id: fmt.Appendf(nil, "%s%s%d", customer, slug, ago), At: at - ago, Day: uint32((at - ago) / (24 * 60 * 60)), Domain: "go.example.com", Customer: []byte(customer), Confirmed: true}
		if slug != "" {
			sale.Click = (&clicks.Origin{At: at - ago - 60, Link: link.Key{Domain: "go.example.com", Slug: link.Slug(slug)}}).Append(nil)
		}
		c.done(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: &statepb.AddSales{Sales: []*feedpb.Sale{sale}}}})
	}
	buy("anna", "old", 5000)
	buy("also", "new", 1000)
	buy("also", "older", 9000)
	buy("also", "", 30)
	c.changeCustomers(statepb.ChangeCustomers_CHANGE_MERGE, "anna", "also")
	buy("anna", "", 20)
	found := 0
	check(t, state.EachSale(c, c.now.AddDate(0, 0, -1), c.now, func(sale *feedpb.Sale, o *clicks.Origin) error {
		if sale.GetAt() > at-100 {
			if found++; o.Link.Slug != "new" {
				t.Errorf("the order of %d seconds ago came from %q", at-sale.GetAt(), o.Link.Slug)
			}
		}
		return nil
	}))
	if found != 2 {
		t.Errorf("%d orders without a click of their own", found)
	}
}

// An order that a shop reports without a click came from the last link of their own that its customer had opened by then.
func TestOrderAfterVisit(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	c.changeCustomers(statepb.ChangeCustomers_CHANGE_UNSPECIFIED, "anna")
	at, domain := c.now.Unix(), link.Domain("go.example.com")
	add := func(sales ...*feedpb.Sale) *statepb.Outcome {
		for _, sale := range sales {
			sale.Domain, sale.Day = string(domain), uint32(sale.GetAt()/(24*60*60))
		}
		return c.done(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: &statepb.AddSales{Sales: sales}}})
	}
	for _, visit := range []struct {
		ago  int64
		slug link.Slug
	}{{900, "late"}, {9000, "hello"}, {9000, "hello"}, {90000, "early"}} {
		add(&feedpb.Sale{Id: []byte{0}, Visitor: 1, At: at - visit.ago, Click: (&clicks.Origin{At: at - visit.ago, Link: link.Key{Domain: domain, Slug: visit.slug}}).Append(nil)})
	}
	order := &feedpb.Sale{Id: []byte("one"), At: at - 5000, Customer: []byte("anna"), Confirmed: true}
	if out := add(order, &feedpb.Sale{Id: []byte("two"), At: at - 100_000, Customer: []byte("anna"), Confirmed: true}); out.GetKnown() != 0 {
		t.Errorf("of two new orders, %d were known", out.GetKnown())
	}
	if out := add(order, &feedpb.Sale{Id: []byte("three"), At: at, Customer: []byte("anna"), Confirmed: true}); out.GetKnown() != 1 || out.GetFound() {
		t.Errorf("of one known and one new order, %d were known", out.GetKnown())
	}
	from := map[string]link.Slug{}
	check(t, state.EachSale(c, c.now.AddDate(0, 0, -2), c.now.AddDate(0, 0, 1), func(sale *feedpb.Sale, o *clicks.Origin) error {
		from[string(sale.GetId())] = o.Link.Slug
		return nil
	}))
	if want := map[string]link.Slug{"one": "hello", "two": "", "three": "late"}; !maps.Equal(from, want) {
		t.Errorf("the orders came from %v", from)
	}
}

// Orders that are too old leave nothing behind, not even for partners.
func TestOldOrders(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	l := newLink("tea", "https://tea.example/")
	l.Tags = []string{"partner:li"}
	c.done(createLink(l), &statepb.Operation{Operation: &statepb.Operation_PutPartner{PutPartner: &statepb.PutPartner{Partner: &statepb.Partner{Name: "li", Domain: "go.example.com"}}}})
	buy := func(id string) {
		at := c.now.Unix()
		click := (&clicks.Origin{At: at - 60, Link: link.Key{Domain: "go.example.com", Slug: "tea"}}).Append(nil)
		c.done(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: &statepb.AddSales{Sales: []*feedpb.Sale{
			{Id: []byte(id), At: at, Day: uint32(at / (24 * 60 * 60)), Domain: "go.example.com", Click: click, Value: 1000, Confirmed: true},
		}}}})
	}
	rows := func() int { return len(c.between([]byte{'$'}, []byte{'$' + 1})) }
	buy("the first order.")
	one := rows()
	c.now = c.now.AddDate(3, 0, 0)
	buy("the second order")
	if rows() != one {
		t.Errorf("%d rows became %d: %q", one, rows(), c.between([]byte{'$'}, []byte{'$' + 1}))
	}
}
