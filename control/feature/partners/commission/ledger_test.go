package commission_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"suodi/control/feature/partners/commission"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// shop has one partner, who gets 10 % after 14 days. Its orders are in the months after the real one, because the state
// stamps changes with the real time.
type shop struct {
	*statetest.Cluster
	t       *testing.T
	ledgers *commission.Ledgers
	begin   time.Time // of the first month
	now     time.Time
}

func newShop(t *testing.T) *shop {
	year, month, _ := time.Now().Date()
	s := &shop{Cluster: statetest.New(t), t: t, begin: time.Date(year, month+2, 1, 12, 0, 0, 0, time.UTC)}
	s.now = s.begin
	s.ledgers = commission.NewLedgers(catalog.NewCache(), func() time.Time { return s.now })
	terms := []*statepb.PartnerTerms{{Share: 1000, Window: 30, Hold: 14}}
	put := &statepb.PutPartner{Partner: &statepb.Partner{Name: "blog", Domain: statetest.Domain, Terms: terms}}
	tagged := &link.Link{Domain: statetest.Domain, Slug: "a", URL: "https://example.org/"}
	tagged.Tags = []string{state.PartnerTag + "blog"}
	if problems := tagged.Normalize(link.DestinationPolicy{}); len(problems) > 0 {
		t.Fatal(problems)
	}
	s.Do(
		&statepb.Operation{Operation: &statepb.Operation_PutPartner{PutPartner: put}},
		&statepb.Operation{Operation: &statepb.Operation_CreateLink{
			CreateLink: &statepb.CreateLink{Link: state.FromLink(tagged)},
		}},
	)
	return s
}

// on returns noon on a day, from 1, of a month, from 0.
func (s *shop) on(month, day int) time.Time { return s.begin.AddDate(0, month, day-1) }

func (s *shop) month(month int) string { return s.on(month, 1).Format(commission.MonthLayout) }

// sell reports an order in whole euros. Its time is also its number.
func (s *shop) sell(at time.Time, value, refunded int64) {
	click := clicks.Origin{At: at.Unix() - 60, Link: link.Key{Domain: statetest.Domain, Slug: "a"}}
	sale := &feedpb.Sale{
		Id: fmt.Appendf(nil, "%010d", at.Unix()), At: at.Unix(), Day: uint32(at.Unix() / day), Domain: statetest.Domain,
		Value: value * 1000, Refunded: refunded * 1000, Currency: "EUR", Confirmed: true, Click: click.Append(nil),
	}
	s.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{
		AddSales: &statepb.AddSales{Sales: []*feedpb.Sale{sale}},
	}})
}

func (s *shop) read(read func(raftstore.Reader, *state.Partner) error) error {
	return s.ReadLatest(s.t.Context(), func(r raftstore.Reader) error {
		partner, err := state.GetPartner(r, "blog")
		if err != nil {
			return err
		}
		return read(r, partner)
	})
}

func (s *shop) ledger() (ledger *commission.Ledger) {
	s.t.Helper()
	s.must(s.read(func(r raftstore.Reader, partner *state.Partner) error {
		return s.ledgers.Use(r, partner, func(used *commission.Ledger) error {
			ledger = used
			return nil
		})
	}))
	return ledger
}

func (s *shop) account() (account *commission.Account) {
	s.t.Helper()
	s.must(s.read(func(r raftstore.Reader, partner *state.Partner) (err error) {
		account, err = s.ledgers.Account(r, partner, s.now)
		return err
	}))
	return account
}

func (s *shop) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// expect checks a month's balance, in whole euros.
func (s *shop) expect(month int, want string) {
	s.t.Helper()
	balance := s.ledger().BalancesUpTo(s.month(month))[0]
	euros := func(money commission.Money) int64 { return money["EUR"] / 1000 }
	got := fmt.Sprintf("held %d, paid %d, due %d, undecided %d",
		euros(balance.Totals[commission.Held]), euros(balance.Totals[commission.Paid]), euros(balance.Due),
		balance.Undecided)
	if got != want {
		s.t.Errorf("month %d: %s, want %s", month, got, want)
	}
}

func (s *shop) pay(payment commission.Payment) error {
	operations, err := s.account().Pay(payment, s.now)
	if len(operations) > 0 {
		s.Do(operations...)
	}
	return err
}

func isConflict(err error) bool { return errors.As(err, new(*commission.ConflictError)) }

func TestLedgerFollowsOrdersAndTime(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.expect(0, "held 0, paid 0, due 0, undecided 0")
	s.must(s.ledger().CheckSettled())

	s.sell(s.on(0, 1), 100, 0)
	s.now = s.on(0, 15).Add(-time.Second)
	s.expect(0, "held 10, paid 0, due 0, undecided 0")
	if err := s.ledger().CheckSettled(); !isConflict(err) {
		t.Errorf("with a held commission: %v", err)
	}
	s.now = s.on(0, 15)
	s.expect(0, "held 0, paid 0, due 10, undecided 0")

	s.sell(s.on(2, 1), 200, 0)
	s.now = s.on(3, 1)
	s.expect(1, "held 0, paid 0, due 10, undecided 0")
	s.expect(2, "held 0, paid 0, due 30, undecided 0")
	s.must(s.pay(commission.Payment{Month: s.month(2), AsOf: s.now}))
	s.must(s.ledger().CheckSettled())
}

// Later orders can make an order in another period look odd, until a person decides.
func TestUsualValueAndVerdicts(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.now = s.on(3, 1)
	s.sell(s.on(0, 1), 1000, 0)
	for day := 1; day <= 4; day++ {
		s.sell(s.on(1, day), 100, 0)
	}
	s.expect(0, "held 0, paid 0, due 100, undecided 0")
	s.sell(s.on(1, 5), 100, 0)
	s.expect(0, "held 100, paid 0, due 0, undecided 1")

	var id string
	ledger := s.ledger()
	s.must(s.read(func(r raftstore.Reader, _ *state.Partner) error {
		lines, err := ledger.LinesOf(r, s.month(0), s.now)
		id = lines[0].Order.ID()
		return err
	}))
	for _, step := range []struct {
		verdict uint32
		want    string
	}{
		{state.VerdictRejected, "held 0, paid 0, due 0, undecided 0"},
		{state.VerdictUndecided, "held 100, paid 0, due 0, undecided 1"},
		{state.VerdictCounts, "held 0, paid 0, due 100, undecided 0"},
	} {
		operation, _, err := s.account().Decide(id, step.verdict, "")
		s.must(err)
		s.Do(operation)
		s.expect(0, step.want)
	}
	s.must(s.pay(commission.Payment{Month: s.month(0), AsOf: s.now}))
	for _, id := range []string{id, "unknown"} {
		if _, _, err := s.account().Decide(id, state.VerdictRejected, ""); !isConflict(err) {
			t.Errorf("deciding about %s: %v", id, err)
		}
	}
}

func TestPaymentMustMatch(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		amounts  commission.Money
		accepted bool
	}{
		"unchecked":          {nil, true},
		"exact":              {commission.Money{"EUR": 10_000}, true},
		"and nothing else":   {commission.Money{"EUR": 10_000, "USD": 0}, true},
		"nothing":            {commission.Money{}, false},
		"a cent less":        {commission.Money{"EUR": 9_990}, false},
		"with a later month": {commission.Money{"EUR": 30_000}, false},
		"another currency":   {commission.Money{"USD": 10_000}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.now = s.on(2, 1)
			s.sell(s.on(0, 1), 100, 0)
			s.sell(s.on(1, 1), 200, 0)
			err := s.pay(commission.Payment{Month: s.month(0), AsOf: s.now, Amounts: c.amounts})
			if isConflict(err) == c.accepted {
				t.Fatalf("error: %v", err)
			}
			if c.accepted {
				s.expect(0, "held 0, paid 10, due 0, undecided 0")
			}
		})
	}
}

func TestRefundWaitsForLaterCommissions(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.now = s.on(3, 1)
	everything := commission.Payment{Month: s.month(3), AsOf: s.now}
	s.sell(s.on(0, 1), 100, 0)
	s.must(s.pay(everything))
	s.sell(s.on(0, 1), 100, 100)
	s.sell(s.on(1, 1), 40, 0)
	s.must(s.pay(everything))
	s.expect(1, "held 0, paid 0, due -6, undecided 0")
	s.must(s.ledger().CheckSettled())

	s.sell(s.on(1, 2), 80, 0)
	everything.Amounts = commission.Money{"EUR": 2000}
	s.must(s.pay(everything))
	s.expect(1, "held 0, paid 12, due 0, undecided 0")
}

func TestDropDeleted(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.ledger()
	s.must(s.ReadLatest(t.Context(), s.ledgers.DropDeleted))
	if kept := s.ledgers.Len(); kept != 1 {
		t.Errorf("%d ledgers are kept for one partner", kept)
	}
	remove := &statepb.DeletePartner{Name: "blog"}
	s.Do(&statepb.Operation{Operation: &statepb.Operation_DeletePartner{DeletePartner: remove}})
	s.must(s.ReadLatest(t.Context(), s.ledgers.DropDeleted))
	if kept := s.ledgers.Len(); kept != 0 {
		t.Errorf("%d ledgers are kept for no partner", kept)
	}
}
