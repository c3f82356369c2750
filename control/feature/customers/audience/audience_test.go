package audience_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"suodi/control/feature/customers/audience"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

type shop struct {
	*testing.T
	*statetest.Cluster
	now    time.Time
	orders int
}

func (s *shop) do(op *statepb.Operation) { s.Do(op) }

// buy adds an order, with the number of the customer by whose own link it came.
func (s *shop) buy(customer string, ago int, value int64, currency string, host uint32) {
	s.orders++
	at := s.now.AddDate(0, 0, -ago).Unix()
	sale := &feedpb.Sale{Id: fmt.Appendf(nil, "%016d", s.orders), At: at, Day: uint32(at / (24 * 60 * 60)), Domain: statetest.Domain, Customer: []byte(customer), Value: value, Currency: currency, Confirmed: true}
	if host != 0 {
		sale.Click = (&clicks.Origin{At: at, Link: link.Key{Domain: statetest.Domain, Slug: "a"}, Customer: host}).Append(nil)
	}
	s.do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: &statepb.AddSales{Sales: []*feedpb.Sale{sale}}}})
}

func (s *shop) change(change statepb.ChangeCustomers_Change, ids ...string) {
	s.do(&statepb.Operation{Operation: &statepb.Operation_ChangeCustomers{ChangeCustomers: &statepb.ChangeCustomers{Domain: statetest.Domain, Ids: ids, Change: change}}})
}

// sorted returns the tiers of all customers, by their ids.
func (s *shop) sorted() (all *audience.Audience, tiers map[string]string) {
	s.Helper()
	tiers = map[string]string{}
	if err := s.ReadLatest(s.Context(), func(r raftstore.Reader) (err error) {
		if all, err = audience.Read(r, s.now); err != nil {
			return err
		}
		for _, p := range all.People {
			if c, err := state.GetCustomer(r, p.Number); err != nil {
				return err
			} else if p.Now.Tier != audience.None {
				tiers[c.GetIds()[0]] = fmt.Sprintf("%s was %s, %d for %d", p.Now.Tier, p.Before.Tier, p.Now.Orders, p.Now.Value)
			}
		}
		return nil
	}); err != nil {
		s.Fatal(err)
	}
	return all, tiers
}

func TestTiers(t *testing.T) {
	t.Parallel()
	s := &shop{T: t, Cluster: statetest.New(t), now: time.Date(2026, 3, 20, 12, 0, 0, 0, time.UTC)}
	for i := range 16 {
		s.buy(fmt.Sprintf("small %02d", i), 30, 10, "EUR", 0)
	}
	s.buy("lost", 100, 5000, "EUR", 0) // number 17
	s.buy("best", 5, 900, "EUR", 0)
	s.buy("best", 50, 900, "EUR", 0)
	s.buy("good", 40, 700, "EUR", 0)
	s.buy("foreign", 40, 99999, "JPY", 0) // a value in another currency counts for nothing
	s.buy("friend", 3, 10, "EUR", 1)      // brought by the first one
	s.buy("", 3, 10, "EUR", 2)            // the second one's own link, and nobody else is named
	all, got := s.sorted()
	for name, want := range map[string]string{
		"small 00": "key was high, 1 for 10", "small 01": "high was potential, 2 for 20", "small 02": "high was potential, 1 for 10", "lost": "lost was key, 1 for 5000",
		"best": "key was high, 2 for 1800", "good": "key was high, 1 for 700", "foreign": "potential was potential, 1 for 0", "friend": "potential was none, 1 for 10",
	} {
		if got[name] != want {
			t.Errorf("%s: %s; want %s", name, got[name], want)
		}
	}
	if p := all.Places[statetest.Domain]; p.Currency != "EUR" || p.Tiers[audience.Key].People != 3 || p.Tiers[audience.Lost].Came != 1 || p.Known != 0 {
		t.Errorf("%+v", p)
	}

	// One person under two ids, and one who is forgotten: later reports of the same order bring neither back.
	s.change(statepb.ChangeCustomers_CHANGE_MERGE, "good", "best")
	s.do(&statepb.Operation{Operation: &statepb.Operation_PutPartner{PutPartner: &statepb.PutPartner{Partner: &statepb.Partner{Name: "li", Domain: statetest.Domain, Customer: "lost"}}}})
	s.change(statepb.ChangeCustomers_CHANGE_FORGET, "lost")
	s.orders = 16
	s.buy("lost", 100, 5000, "EUR", 0)
	if _, got = s.sorted(); got["good"] != "key was key, 3 for 2500" || got["best"] != "" || got["lost"] != "" {
		t.Errorf("after merging and forgetting: %v", got)
	}
	s.change(statepb.ChangeCustomers_CHANGE_FORGET, "best") // the same person
	if err := s.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		for item, err := range r.Scan(nil, nil) {
			if row := append(slices.Clone(item.Key), item.Value...); err != nil || slices.ContainsFunc([]string{"lost", "best", "good"}, func(id string) bool { return slices.Contains(splitWords(row), id) }) {
				t.Errorf("%q has somebody who was forgotten: %v", row, err)
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

// splitWords returns the runs of letters in a row.
func splitWords(row []byte) (words []string) {
	word := ""
	for _, c := range append(row, 0) {
		if c >= 'a' && c <= 'z' {
			word += string(c)
		} else if word != "" {
			words, word = append(words, word), ""
		}
	}
	return words
}

// Whoever comes by a link of their own is not lost, and is counted once a day.
func TestVisits(t *testing.T) {
	t.Parallel()
	s := &shop{T: t, Cluster: statetest.New(t), now: time.Date(2026, 3, 20, 12, 0, 0, 0, time.UTC)}
	s.change(statepb.ChangeCustomers_CHANGE_UNSPECIFIED, "a", "b", "never came")
	visit := func(number uint32, ago int) {
		at := s.now.AddDate(0, 0, -ago).Unix()
		s.do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: &statepb.AddSales{Sales: []*feedpb.Sale{{
			Visitor: number, At: at, Click: (&clicks.Origin{At: at, Link: link.Key{Domain: statetest.Domain, Slug: "tea"}}).Append(nil),
		}}}}})
	}
	for _, ago := range []int{3, 50, 3, 1, 50} { // some of them late, and twice
		visit(1, ago)
	}
	visit(2, 95)
	visit(9, 1) // nobody
	s.buy("last year", 370, 10, "EUR", 0)
	s.buy("long ago", 400, 10, "EUR", 0)
	all, got := s.sorted()
	if len(got) != 4 || got["last year"] != "lost was lost, 0 for 0" || got["long ago"] != "lost was lost, 0 for 0" || got["a"] != "potential was potential, 0 for 0" || got["b"] != "lost was potential, 0 for 0" || all.Places[statetest.Domain].Known != 3 {
		t.Errorf("%v, %+v", got, all.Places[statetest.Domain])
	}
}

// A day ends in the time zone of the customers, whichever the node's clock has, and in UTC.
func TestIsCurrent(t *testing.T) {
	t.Parallel()
	shanghai := time.FixedZone("UTC+8", 8*60*60)
	for _, c := range []struct {
		hour    int
		changes uint64
		later   time.Duration
		want    bool
	}{
		{1, 7, time.Minute, true},
		{1, 8, time.Minute, false},
		{1, 7, 7*time.Hour - time.Second, true},
		{1, 7, 7 * time.Hour, false},
		{9, 7, 15*time.Hour - time.Second, true},
		{9, 7, 15 * time.Hour, false},
	} {
		sorted := &audience.Audience{At: time.Date(2026, 3, 20, c.hour, 0, 0, 0, shanghai), Changes: 7}
		if got := sorted.IsCurrent(c.changes, sorted.At.Add(c.later).UTC()); got != c.want {
			t.Errorf("sorted at %d o'clock, %d changes after %v: %v", c.hour, c.changes, c.later, got)
		}
	}
}

// Customers are lost at midnight in UTC, which may be in the middle of their own day.
func TestLostDuringTheDay(t *testing.T) {
	t.Parallel()
	losAngeles := time.FixedZone("UTC-8", -8*60*60)
	s := &shop{T: t, Cluster: statetest.New(t), now: time.Date(2026, 3, 20, 15, 0, 0, 0, losAngeles)}
	s.buy("li", 89, 10, "EUR", 0)
	earlier, before := s.sorted()
	s.now = s.now.Add(time.Hour)
	_, after := s.sorted()
	if before["li"] == after["li"] {
		t.Fatalf("the tier has not changed: %s", after["li"])
	}
	if earlier.IsCurrent(earlier.Changes, s.now) {
		t.Errorf("%q is taken as current, but sorting again gives %q", before["li"], after["li"])
	}
}

// A visit keeps a customer, but only an order wins back one who was lost.
func TestGreetingWinsNobodyBack(t *testing.T) {
	t.Parallel()
	s := &shop{T: t, Cluster: statetest.New(t), now: time.Date(2026, 3, 20, 12, 0, 0, 0, time.UTC)}
	visit := func(number uint32, ago int) {
		at := s.now.AddDate(0, 0, -ago).Unix()
		click := (&clicks.Origin{At: at, Link: link.Key{Domain: statetest.Domain, Slug: "a"}}).Append(nil)
		add := &statepb.AddSales{
			Sales: []*feedpb.Sale{{Visitor: number, At: at, Domain: statetest.Domain, Click: click}},
		}
		s.do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: add}})
	}
	for i, name := range []string{"taps", "buys", "stays"} {
		s.buy(name, 130, 10, "EUR", 0)
		visit(uint32(i+1), 1)
	}
	s.buy("buys", 0, 10, "EUR", 0)
	visit(3, 70)
	all, _ := s.sorted()
	for number, lost := range map[int]bool{1: true, 2: false, 3: false} {
		if p := all.People[number]; (p.Now.Tier == audience.Lost) != lost || lost && p.Risen() {
			t.Errorf("customer %d: %+v", number, p)
		}
	}
}
