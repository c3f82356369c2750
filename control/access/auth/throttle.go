package auth

import (
	"errors"
	"net/netip"
	"sync"
	"time"
)

const (
	// maxFailures is how many failures are allowed at once, and how many more per minute: of
	// one token, and of different tokens from one address.
	maxFailures = 60
	// maxEntries is how many addresses are stored, and how many tokens at their addresses.
	maxEntries = 8192
	// keepPassed is for how long it is stored that a token was valid at an address.
	keepPassed = 24 * time.Hour
	// maxDelay is how long checking a guessable token is delayed at most at an address that is
	// guessing. Requests that would have to wait longer are refused.
	maxDelay = 10 * time.Second
)

// Throttle slows down clients that guess tokens, and refuses early those that keep sending one
// that failed. It never refuses a valid token because of other clients' failures.
//
// An address is one IPv4 address, or one /64 of IPv6. Many people may share it, so only
// different tokens count against it; a client that repeats an old token counts once. When
// too many tokens have failed at an address, generated tokens are still checked at once:
// 130 random bits cannot be guessed. Tokens that an operator chose could be, so they are
// checked one per second, unless they were valid at that address before.
//
// It is safe for concurrent use.
type Throttle struct {
	mu        sync.Mutex
	addresses failures[netip.Prefix] // by different tokens
	tokens    failures[tokenAt]      // by one token
	passed    map[tokenAt]time.Time
}

// tokenAt is a token, by its hash, at an address.
type tokenAt struct {
	from netip.Prefix
	hash [32]byte
}

// NewThrottle returns a throttle without failures.
func NewThrottle() *Throttle {
	rate := Rate{PerSecond: maxFailures / 60.0, Burst: maxFailures}
	return &Throttle{
		addresses: failures[netip.Prefix]{rate: rate},
		tokens:    failures[tokenAt]{rate: rate},
		passed:    map[tokenAt]time.Time{},
	}
}

// Network returns the network that a throttle counts an address as.
func Network(a netip.Addr) netip.Prefix {
	a = a.Unmap().WithZone("")
	bits := a.BitLen()
	if a.Is6() {
		bits = 64
	}
	p, _ := a.Prefix(bits) // fails only for the zero Addr, for which the zero Prefix is right
	return p
}

// ParseNetwork parses a network, or a single address. It refuses those that contain every address.
func ParseNetwork(text string) (netip.Prefix, error) {
	network, err := netip.ParsePrefix(text)
	if address, single := netip.ParseAddr(text); single == nil && address.Zone() == "" {
		network, err = netip.PrefixFrom(address, address.BitLen()), nil
	}
	if err != nil || network.Bits() == 0 || network.Addr().Is4In6() {
		return netip.Prefix{}, errors.New("must be a network, such as 10.1.2.3/32")
	}
	return network.Masked(), nil
}

// Wait returns how long a client at an address must wait before it sends a token that has failed
// again.
func (t *Throttle) Wait(from netip.Addr, hash []byte, now time.Time) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	network := Network(from)
	return max(t.addresses.wait(network, now), t.tokens.wait(tokenAt{network, [32]byte(hash)}, now))
}

// Turn returns by how much checking a guessable token must be delayed. If ok is false, too many
// are waiting already, and it must be refused.
func (t *Throttle) Turn(from netip.Addr, hash []byte, now time.Time) (wait time.Duration, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	network := Network(from)
	if at, known := t.passed[tokenAt{network, [32]byte(hash)}]; known && now.Sub(at) < keepPassed {
		return 0, true
	}
	if wait = t.addresses.wait(network, now); wait == 0 {
		return 0, true
	}
	if wait > maxDelay {
		return wait, false
	}
	t.addresses.byKey[network].level-- // the next one waits longer
	return wait, true
}

// Fail counts a failed authentication.
func (t *Throttle) Fail(from netip.Addr, hash []byte, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	network := Network(from)
	if first := t.tokens.add(tokenAt{network, [32]byte(hash)}, now); first {
		t.addresses.add(network, now)
	}
}

// Pass records that a token was valid at an address.
func (t *Throttle) Pass(from netip.Addr, hash []byte, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	k := tokenAt{Network(from), [32]byte(hash)}
	if _, known := t.passed[k]; !known {
		dropOne(t.passed, maxEntries) // only clients with valid tokens can fill it
	}
	t.passed[k] = now
}

// Knows reports whether a token, or the name of an account, was valid at an address before.
func (t *Throttle) Knows(from netip.Addr, hash []byte, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	at, known := t.passed[tokenAt{Network(from), [32]byte(hash)}]
	return known && now.Sub(at) < keepPassed
}

// failures counts failures by key. The level of a bucket is how many more failures are allowed.
type failures[K comparable] struct {
	rate  Rate
	byKey map[K]*bucket
	swept time.Time // when makeRoom last scanned all keys
}

// fill updates a bucket to now, and reports whether all its failures have expired.
func (f *failures[K]) fill(b *bucket, now time.Time) (full bool) {
	b.fill(f.rate.PerSecond, float64(f.rate.Burst), now)
	return b.level >= float64(f.rate.Burst)
}

func (f *failures[K]) wait(k K, now time.Time) time.Duration {
	b := f.byKey[k]
	if b == nil {
		return 0
	}
	f.fill(b, now)
	return b.after(1, f.rate.PerSecond)
}

// add counts a failure; first: the key had none.
func (f *failures[K]) add(k K, now time.Time) (first bool) {
	b := f.byKey[k]
	if b == nil {
		first = true
		f.makeRoom(now)
		b = &bucket{level: float64(f.rate.Burst), at: now}
		f.byKey[k] = b
	}
	f.fill(b, now)
	if b.level > 0 {
		b.level = max(0, b.level-1)
	}
	return first
}

// remove takes back a failure that was counted in advance.
func (f *failures[K]) remove(k K, now time.Time) {
	b := f.byKey[k]
	if b == nil {
		return
	}
	b.level++
	if f.fill(b, now) {
		delete(f.byKey, k)
	}
}

// sweepEvery is the shortest time between scans of all keys, so that clients cannot make every
// request cause one.
const sweepEvery = 10 * time.Second

// makeRoom evicts keys whose failures have expired, or an arbitrary one if there are none: an
// attacker with that many addresses is not slowed down by any single entry.
func (f *failures[K]) makeRoom(now time.Time) {
	if f.byKey == nil {
		f.byKey = map[K]*bucket{}
	}
	if len(f.byKey) < maxEntries {
		return
	}
	if now.Sub(f.swept) >= sweepEvery {
		f.swept = now
		for k, b := range f.byKey {
			if f.fill(b, now) {
				delete(f.byKey, k)
			}
		}
	}
	dropOne(f.byKey, maxEntries)
}

// dropOne evicts arbitrary entries until a map of at most limit entries has room for one more.
func dropOne[K comparable, V any](m map[K]V, limit int) {
	for k := range m {
		if len(m) < limit {
			return
		}
		delete(m, k)
	}
}
