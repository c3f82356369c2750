// Package rate limits how often each address may do something. It must know nothing of sockets, HTTP or links: it
// only allows or refuses.
//
// An IPv4 address counts individually, an IPv6 address by its first 64 bits, because whoever has one address of such
// a network has all of them.
//
// Rates are kept in a table of fixed size. If more addresses are active than it holds, those furthest below their
// limit are evicted, which resets them: a flood from many addresses cannot be stopped by a limit per address, and no
// address is refused because of others. Checks take no lock and do not allocate.
package rate

import (
	"encoding/binary"
	"hash/maphash"
	"math/bits"
	"net/netip"
	"sync/atomic"
	"time"
)

// Limiter limits how often each address may send requests. It is the generic cell
// rate algorithm (ITU-T I.371): it stores when the address would have its full
// burst again if it sent no more requests.
type Limiter struct {
	interval int64 // nanoseconds between two requests at the limit
	slack    int64 // how far rest may be ahead of now: the burst
	seed     maphash.Seed
	begun    time.Time // start of rest's time scale, which is independent of changes to the clock
	sets     []set
	mask     uint64
}

// set holds the addresses of one hash; it fills a cache line.
type set struct {
	cells [ways]cell
}

const ways = 4

type cell struct {
	key  atomic.Uint64 // hash of the address, never 0
	rest atomic.Int64  // nanoseconds since Limiter.begun
}

// MaxAddresses is the most addresses that a Limiter can hold.
const MaxAddresses = 1 << 22

// NewLimiter allows perSecond requests per second and address, with bursts of burst
// requests. It holds at least the given number of addresses, 16 bytes each.
func NewLimiter(perSecond float64, burst, addresses int) *Limiter {
	addresses = min(max(addresses, 1024), MaxAddresses)
	n := 1 << bits.Len(uint(addresses/ways-1))
	interval := max(int64(float64(time.Second)/perSecond), 1)
	return &Limiter{
		interval: interval, slack: interval * int64(max(burst, 1)-1),
		seed: maphash.MakeSeed(), begun: time.Now(), sets: make([]set, n), mask: uint64(n - 1),
	}
}

// Allow counts a request and reports whether it is allowed; if not, wait is when
// the next one may be.
func (r *Limiter) Allow(address netip.Addr, now time.Time) (wait time.Duration, ok bool) {
	return r.AllowKey(r.hash(address), now)
}

// Peek returns what AllowKey would, without counting a request.
func (r *Limiter) Peek(key uint64, now time.Time) (wait time.Duration, ok bool) {
	key |= 1
	s, at := &r.sets[key>>32&r.mask], r.at(now)
	for i := range s.cells {
		if c := &s.cells[i]; c.key.Load() == key {
			if ahead := c.rest.Load() - at; ahead > r.slack {
				return time.Duration(ahead - r.slack), false
			}
		}
	}
	return 0, true
}

// AllowKey is Allow for keys other than addresses. The key is a hash that others
// cannot predict.
func (r *Limiter) AllowKey(key uint64, now time.Time) (wait time.Duration, ok bool) {
	key |= 1
	s := &r.sets[key>>32&r.mask]
	at := r.at(now)
	c := s.find(key, at)
	for {
		rest := c.rest.Load()
		next := max(rest, at) + r.interval
		if ahead := next - r.interval - at; ahead > r.slack {
			return time.Duration(ahead - r.slack), false
		}
		if c.rest.CompareAndSwap(rest, next) {
			return 0, true
		}
	}
}

// at converts a time to rest's time scale, by the monotonic clock if now has its
// reading.
func (r *Limiter) at(now time.Time) int64 { return int64(now.Sub(r.begun)) }

// find returns the cell of an address, replacing the address nearest to rest if
// it has none. A goroutine that was delayed does not overwrite what was counted
// in the meantime: it retries.
func (s *set) find(key uint64, now int64) *cell {
	for {
		var best *cell
		var old uint64 // best's key
		var rest int64 // best's
		for i := range s.cells {
			c := &s.cells[i]
			held := c.key.Load()
			if held == key {
				return c
			}
			if at := c.rest.Load(); best == nil || at < rest {
				best, old, rest = c, held, at
			}
		}
		// Reset before the key changes: an address must not be refused because of
		// another's requests.
		if rest > now && !best.rest.CompareAndSwap(rest, now) {
			continue
		}
		if best.key.CompareAndSwap(old, key) {
			return best
		}
	}
}

func (r *Limiter) hash(address netip.Addr) uint64 {
	var b [8]byte
	if address.Is4() || address.Is4In6() {
		v4 := address.As4()
		b = [8]byte{4: v4[0], 5: v4[1], 6: v4[2], 7: v4[3]}
	} else {
		v6 := address.As16()
		binary.LittleEndian.PutUint64(b[:], binary.LittleEndian.Uint64(v6[:8]))
	}
	return maphash.Bytes(r.seed, b[:])
}
