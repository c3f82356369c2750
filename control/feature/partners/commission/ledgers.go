package commission

import (
	"cmp"
	"context"
	"maps"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// Ledgers keeps the ledgers of all partners in a node's memory. Several goroutines may use it.
type Ledgers struct {
	catalog *catalog.Cache
	now     func() time.Time

	mu     sync.Mutex
	byName map[string]*lockedLedger
}

type lockedLedger struct {
	mu     sync.Mutex // held while orders are read, so that others wait for them
	ledger *Ledger    // nil: it has to be calculated from all orders
}

// NewLedgers returns ledgers that are read when they are first used. The clock is the cluster's.
func NewLedgers(catalog *catalog.Cache, now func() time.Time) *Ledgers {
	return &Ledgers{catalog: catalog, now: now, byName: map[string]*lockedLedger{}}
}

func (l *Ledgers) of(name string) *lockedLedger {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byName[name] == nil {
		l.byName[name] = &lockedLedger{}
	}
	return l.byName[name]
}

// Use brings a partner's ledger up to date, and calls use with it. The ledger is locked until use returns.
func (l *Ledgers) Use(r raftstore.Reader, partner *state.Partner, use func(*Ledger) error) error {
	view, err := l.catalog.Read(r)
	if err != nil {
		return err
	}
	zone := view.TimeZones()(link.Domain(partner.GetDomain()))
	customerNumbers, err := state.CustomerNumbers(r, partner.GetDomain(), partner.GetCustomer())
	if err != nil {
		return err
	}
	locked := l.of(partner.GetName())
	locked.mu.Lock()
	defer locked.mu.Unlock()
	if locked.ledger == nil || !locked.ledger.isFor(partner.Partner, customerNumbers, zone) {
		calculator := Calculator{Partner: partner.Partner, CustomerNumbers: customerNumbers}
		locked.ledger = &Ledger{calculator: calculator, zone: zone}
	}
	if err := locked.ledger.update(r, l.now()); err != nil {
		locked.ledger = nil
		return err
	}
	return use(locked.ledger)
}

// Account returns all lines of a partner as they are at a time.
func (l *Ledgers) Account(r raftstore.Reader, partner *state.Partner, at time.Time) (*Account, error) {
	account := &Account{partner: partner}
	err := l.Use(r, partner, func(ledger *Ledger) (err error) {
		account.calendar.zone = ledger.zone
		account.lines, err = ledger.lines(r, at, func(*period) bool { return true })
		return err
	})
	return account, err
}

// AllDomains selects the partners of every domain.
func AllDomains(string) bool { return true }

// Balances returns a month's balance for each partner on the selected domains, sorted by name. An empty month means
// the current one of each partner's domain.
func (l *Ledgers) Balances(
	ctx context.Context, r raftstore.Reader, selected func(domain string) bool, month string,
) ([]Balance, error) {
	partners, err := state.Partners(r, "", 0, selected)
	if err != nil {
		return nil, err
	}
	balances := make([]Balance, len(partners))
	var readers errgroup.Group
	readers.SetLimit(runtime.GOMAXPROCS(0))
	for i := 0; i < len(partners) && ctx.Err() == nil; i++ {
		readers.Go(func() error {
			return l.Use(r, &partners[i], func(ledger *Ledger) error {
				current := l.now().In(ledger.zone).Format(MonthLayout)
				balances[i] = ledger.BalancesUpTo(cmp.Or(month, current))[0]
				return nil
			})
		})
	}
	if err := readers.Wait(); err != nil {
		return nil, err
	}
	return balances, ctx.Err()
}

// DropDeleted frees the ledgers of partners who are not in the state.
func (l *Ledgers) DropDeleted(r raftstore.Reader) error {
	partners, err := state.Partners(r, "", 0, AllDomains)
	if err != nil {
		return err
	}
	exists := make(map[string]bool, len(partners))
	for _, partner := range partners {
		exists[partner.GetName()] = true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.byName, func(name string, _ *lockedLedger) bool { return !exists[name] })
	return nil
}
