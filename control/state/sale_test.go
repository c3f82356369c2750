package state_test

import (
	"errors"
	"slices"
	"strconv"
	"testing"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// eachSum is the type of state.EachSaleSum.
type eachSum func(raftstore.Reader, clicks.Day, clicks.Day, func(link.Key) (bool, error), func(link.Key, clicks.Day, *statepb.SaleSum) error) error

// oneByOne is state.EachSaleSum that looks at each sale.
func oneByOne(r raftstore.Reader, from, to clicks.Day, of func(link.Key) (bool, error), yield func(link.Key, clicks.Day, *statepb.SaleSum) error) error {
	days, err := state.SaleDays(r, from, to, of)
	for _, day := range days {
		sold, failed := day.Read(r, func(*clicks.Origin) uint32 { return 0 })
		if err = errors.Join(err, failed); err != nil {
			return err
		}
		for by, sum := range sold.By {
			if by.Dimension == clicks.Slug {
				err = errors.Join(err, yield(by.Link, day.Day, sum))
			}
		}
	}
	return err
}

// What a browser reports is confirmed by the shop, in either order, and a refund may come first.
func TestSales(t *testing.T) {
	t.Parallel()
	c, now := statetest.New(t), time.Now()
	today, _ := clicks.DayOf(now.UTC())
	click := clicks.Origin{At: now.Unix() - 60, Link: link.Key{Domain: statetest.Domain, Slug: "a"}}
	sell := func(id string, value, refunded int64, confirmed bool) bool {
		return c.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: &statepb.AddSales{Sales: []*feedpb.Sale{{
			Id: []byte(id), At: now.Unix(), Day: uint32(today), Domain: statetest.Domain, Click: click.Append(nil), Value: value, Currency: "EUR", Refunded: refunded, Confirmed: confirmed,
		}}}}})[0].GetFound()
	}
	for i, known := range []bool{
		sell("browser first", 1, 0, false), sell("browser first", 30, 0, true), sell("browser first", 1, 0, false),
		sell("shop first", 30, 0, true), sell("shop first", 1, 0, false),
		sell("refund first", 0, 30, true), sell("refund first", 30, 0, true),
	} {
		if known != (i != 0 && i != 3 && i != 5) {
			t.Errorf("report %d was known: %t", i, known)
		}
	}
	got := map[string]*feedpb.Sale{}
	if err := c.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		from, to := now.Add(-time.Hour), now.Add(time.Hour)
		for _, each := range []eachSum{state.EachSaleSum, oneByOne} {
			orders, value := int64(0), int64(0)
			err := each(r, today, today, func(of link.Key) (bool, error) { return of == click.Link, nil }, func(_ link.Key, _ clicks.Day, sum *statepb.SaleSum) error {
				if orders, value = orders+sum.GetOrders(), value+sum.GetValue(); sum.GetUnconfirmed() != 0 || sum.GetDelays()[1] != uint32(sum.GetOrders()) {
					t.Errorf("sum: %v", sum)
				}
				return nil
			})
			if err != nil || orders != 2 || value != 60 { // one was paid back
				t.Errorf("%d orders are worth %d (%v)", orders, value, err)
			}
		}
		return state.EachSale(r, from, to, func(sale *feedpb.Sale, o *clicks.Origin) error {
			if got[string(sale.GetId())] = sale; *o != click {
				t.Errorf("%s came from %+v", sale.GetId(), o)
			}
			return nil
		})
	}); err != nil {
		t.Fatal(err)
	}
	for id, refunded := range map[string]int64{"browser first": 0, "shop first": 0, "refund first": 30} {
		if sale := got[id]; sale.GetValue() != 30 || !sale.GetConfirmed() || sale.GetRefunded() != refunded {
			t.Errorf("%s: %v", id, sale)
		}
	}
}

// The sums of several days say the same as those of each day. There are not more of them because of campaigns.
func TestSumSales(t *testing.T) {
	t.Parallel()
	c, now, add := statetest.New(t), time.Now(), &statepb.AddSales{}
	today, _ := clicks.DayOf(now.UTC())
	for i := range 60 {
		click := clicks.Origin{At: now.Unix() - int64(i*i*90), Link: link.Key{Domain: statetest.Domain, Slug: link.Slug(strconv.Itoa(i % 2))}}
		if i%4 > 1 {
			click.Values[clicks.Campaign] = "invented " + strconv.Itoa(i)
		}
		add.Sales = append(add.Sales, &feedpb.Sale{
			Id: []byte(strconv.Itoa(i)), At: now.Unix(), Day: uint32(int(today) - i%7), Domain: statetest.Domain, Click: click.Append(nil), Value: int64(i * 1000), Currency: "EUR", Confirmed: i%3 > 0,
		})
	}
	c.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: add}})
	if err := c.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		sums, daily, err := state.SumSales(t.Context(), r, today-6, today, func(of link.Key, _ string) (bool, error) { return of.Slug == "1", nil })
		if err != nil || len(sums) != 1 || len(daily) != 7 {
			t.Fatalf("%v, %v, %v", sums, daily, err)
		}
		sum := sums[0]
		if sum.Slug != "1" || sum.GetOrders() != 30 || sum.GetUnconfirmed() != 10 || sum.GetValue() != 900_000 || sum.GetCurrency() != "EUR" {
			t.Errorf("sum: %v", sum)
		}
		err = state.EachSaleSum(
			r,
			today-6,
			today,
			func(of link.Key) (bool, error) { return of.Slug == "1", nil },
			func(_ link.Key, day clicks.Day, one *statepb.SaleSum) error {
				daily[day+6-today].Orders -= one.GetOrders()
				for class, n := range one.GetDelays() {
					sum.Delays[class] -= n
				}
				return nil
			},
		)
		if slices.Max(sum.GetDelays()) != 0 ||
			slices.ContainsFunc(daily, func(of state.DaySum) bool { return of.Orders != 0 || of.ByBots != 0 }) {
			t.Errorf("left are %v, %v", sum.GetDelays(), daily)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
}

// Visitors choose campaigns, so their orders must not make any record grow, which all nodes rewrite with each order.
func TestSaleCampaigns(t *testing.T) {
	t.Parallel()
	c, now, add := statetest.New(t), time.Now(), &statepb.AddSales{}
	today, _ := clicks.DayOf(now.UTC())
	for i := range 1000 {
		click := clicks.Origin{At: now.Unix(), Link: link.Key{Domain: statetest.Domain, Slug: "a"}}
		click.Values[clicks.Campaign] = "invented " + strconv.Itoa(i)
		add.Sales = append(add.Sales, &feedpb.Sale{Id: []byte(strconv.Itoa(i)), At: now.Unix(), Day: uint32(today), Domain: statetest.Domain, Click: click.Append(nil), Value: 1e18})
	}
	c.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: add}})
	if err := c.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		for item, err := range r.Scan([]byte("$"), []byte("%")) {
			if err != nil || len(item.Value) > 10_000 {
				t.Errorf("%q has %d bytes (%v)", item.Key, len(item.Value), err)
			}
		}
		for _, each := range []eachSum{state.EachSaleSum, oneByOne} {
			orders, value := int64(0), int64(0)
			err := each(r, today, today, func(link.Key) (bool, error) { return true, nil }, func(_ link.Key, _ clicks.Day, sum *statepb.SaleSum) error {
				orders, value = orders+sum.GetOrders(), state.AddValue(value, sum.GetValue())
				return nil
			})
			if err != nil || orders != 1000 || value < 1e18 {
				t.Errorf("%d orders are worth %d (%v)", orders, value, err)
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

// The shop and the browser know different things about an order, whoever reports it first.
func TestSaleCompleted(t *testing.T) {
	t.Parallel()
	c, now := statetest.New(t), time.Now()
	today, _ := clicks.DayOf(now.UTC())
	click := (&clicks.Origin{At: now.Unix() - 60, Link: link.Key{Domain: statetest.Domain, Slug: "a"}}).Append(nil)
	for _, sale := range []*feedpb.Sale{
		{Id: []byte("browser first"), Click: click},
		{Id: []byte("browser first"), Customer: []byte("anna"), Confirmed: true},
		{Id: []byte("shop first"), Customer: []byte("li"), Confirmed: true},
		{Id: []byte("shop first"), Click: click},
		{Id: []byte("later"), Customer: []byte("anna"), Confirmed: true},
	} {
		sale.At, sale.Day, sale.Domain = now.Unix(), uint32(today), statetest.Domain
		c.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: &statepb.AddSales{Sales: []*feedpb.Sale{sale}}}})
	}
	count := 0
	if err := c.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		return state.EachSale(r, now.Add(-time.Hour), now.Add(time.Hour), func(sale *feedpb.Sale, o *clicks.Origin) error {
			if count++; o.Link.Slug != "a" || !sale.GetConfirmed() {
				t.Errorf("%s: %v", sale.GetId(), sale)
			}
			return nil
		})
	}); err != nil || count != 3 {
		t.Fatal(count, err)
	}
}

// Classes of delays are exact for quarters of an hour, and within an eighth beyond.
func TestDelays(t *testing.T) {
	t.Parallel()
	for minutes := range uint(600_000) {
		if got := uint(state.DelayMinutes(state.DelayClass(minutes))); got > minutes || minutes-got > minutes/8 {
			t.Fatalf("%d minutes became %d", minutes, got)
		}
	}
}

// A shop's table has orders from before the click that last brought the customer: they belong to no link.
func TestSaleBeforeClick(t *testing.T) {
	t.Parallel()
	c, now := statetest.New(t), time.Now()
	click := clicks.Origin{At: now.Unix() - 60, Link: link.Key{Domain: statetest.Domain, Slug: "a"}}
	for id, sale := range []*feedpb.Sale{{At: now.Unix() - 30, Click: click.Append(nil)}, {At: now.Unix()}, {At: now.Unix() - 90}} {
		today, _ := clicks.DayOf(time.Unix(sale.GetAt(), 0).UTC())
		sale.Id, sale.Day, sale.Domain, sale.Customer, sale.Confirmed = []byte{byte(id)}, uint32(today), statetest.Domain, []byte("V1"), true
		c.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: &statepb.AddSales{Sales: []*feedpb.Sale{sale}}}})
	}
	if err := c.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		return state.EachSale(r, now.Add(-time.Hour), now.Add(time.Hour), func(sale *feedpb.Sale, o *clicks.Origin) error {
			if before := sale.GetId()[0] == 2; before != (o.Link.Slug == "") {
				t.Errorf("sale %d came from %+v", sale.GetId()[0], o)
			}
			return nil
		})
	}); err != nil {
		t.Fatal(err)
	}
}
