package auth

import (
	"net/netip"
	"sync"
	"time"
)

// The manual states these rates.
var (
	// accountRate is how many wrong passwords for one person are checked, from all addresses together, before each
	// address has to wait. It recovers no faster than one address may try, so it stays used up while anybody guesses.
	accountRate = Rate{PerSecond: 1 / tryEvery.Seconds(), Burst: 20}
	// pageRate is how many wrong passwords one address may try for one shared page.
	pageRate = Rate{PerSecond: 10.0 / 3600, Burst: 10}
)

// tryEvery is how often a password of an account that is being guessed is checked for an address.
const tryEvery = time.Minute

// guesser is an address that tries the password of an account or a page.
type guesser struct {
	target string
	from   netip.Prefix
}

// guesserAt counts an IPv6 address as the whole network that providers give to one customer.
func guesserAt(target string, address netip.Addr) guesser {
	from := Network(address)
	if from.Addr().Is6() {
		from = netip.PrefixFrom(from.Addr(), 48).Masked()
	}
	return guesser{target, from}
}

// Accounts slows down guesses of somebody's password from many addresses: after too many wrong ones, each address
// has one try a minute. Only those who share an address wait for each other, so strangers cannot lock the
// person out.
//
// The zero value is ready to use. It is safe for concurrent use.
type Accounts struct {
	mu    sync.Mutex
	wrong failures[string]
	tried map[guesser]time.Time
}

// Try returns 0 if a password may be checked for an address, and else how long it must wait. The password counts as
// wrong from then on, so that guesses that arrive together cannot all pass before the first has failed.
func (a *Accounts) Try(account string, from netip.Addr, now time.Time) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.tried == nil {
		a.tried, a.wrong.rate = map[guesser]time.Time{}, accountRate
	}
	who := guesserAt(account, from)
	guessed := a.wrong.wait(account, now) > 0
	if next := a.tried[who].Add(tryEvery); guessed && next.After(now) {
		return next.Sub(now)
	}
	dropOne(a.tried, maxEntries)
	a.tried[who] = now
	a.wrong.add(account, now)
	return 0
}

// Forgive takes back a try whose password was right, or was not checked.
func (a *Accounts) Forgive(account string, from netip.Addr, now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.tried, guesserAt(account, from))
	a.wrong.remove(account, now)
}

// Pages limits guesses of the passwords of shared pages, for each page and address by itself.
//
// The zero value is ready to use. It is safe for concurrent use.
type Pages struct {
	mu    sync.Mutex
	wrong failures[guesser]
}

// Try returns 0 if a password may be checked for an address, and else how long it must wait. The password counts as
// wrong from then on.
func (p *Pages) Try(page string, from netip.Addr, now time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wrong.rate = pageRate
	who := guesserAt(page, from)
	wait := p.wrong.wait(who, now)
	if wait == 0 {
		p.wrong.add(who, now)
	}
	return wait
}

// Forgive takes back a try whose password was right, or was not checked.
func (p *Pages) Forgive(page string, from netip.Addr, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wrong.remove(guesserAt(page, from), now)
}
