package edge

import (
	"bytes"
	"container/list"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/wasm"
)

const (
	// leaseMargin is how long before a lease expires the edge stops serving from it: the edge's
	// view of cluster time may be off by that much.
	leaseMargin = 5 * time.Second
	// leaseRetryPause is the pause after an unsuccessful request for a lease.
	leaseRetryPause = time.Second
	// leaseRestPause is the same for a used-up quota of which hardly anything can be returned.
	leaseRestPause = time.Minute
	// maxCounted bounds the links with leases; visits to further ones are treated as if the
	// control plane were unavailable.
	maxCounted = 200_000
	// leaseClosed is the next number of a closed lease, higher than any that a lease contains.
	leaseClosed = math.MaxUint64 / 2
)

// lease is a range of a link's numbered visits that only this edge may serve.
type lease struct {
	id, from, to  uint64
	created       int64         // creation time of the link, Unix seconds
	received      int64         // cluster time in Unix nanoseconds
	until         atomic.Int64  // cluster time in Unix nanoseconds, less the margin
	next          atomic.Uint64 // number of the next visit; to or higher: none left
	nextAtRenewal uint64        // next at the last renewal; used by renew only
}

// countedLink is a link whose visits are numbered, with the leases held for it.
type countedLink struct {
	key            []byte
	current        atomic.Pointer[lease]      // nil: none
	ahead          atomic.Pointer[lease]      // fetched before current is used up
	requested      atomic.Bool                // a request is pending
	nonce          atomic.Uint64              // of an unanswered request; 0: none
	exhausted      atomic.Pointer[exhaustion] // nil: visits were left at the last request
	requestedTotal atomic.Uint64              // total of the pending request
	retryAt        atomic.Int64               // Unix nanoseconds before which nothing is requested

	mu        sync.Mutex    // guards changes of current and ahead, and the fields below
	lastSpent *lease        // the last spent lease; nil: reported
	settled   chan struct{} // closed when a request is answered
	waiters   list.List     // a waiter for each waiting visit, the longest waiting first
	seenAt    atomic.Int64  // Unix seconds of the last visit, or of the first request if there was none
}

// exhaustion records that all numbered visits of a link have been handed out.
type exhaustion struct {
	total   uint64
	created int64 // creation time of the link, Unix seconds
}

// leaseDemand is what a visit needs from a link's leases.
type leaseDemand struct {
	key     []byte
	total   uint64 // number of visits that are numbered
	created int64  // creation time of the link, Unix seconds
	peek    bool   // only read the next number, without taking it
	single  bool   // do not fetch leases ahead
}

// leaseResult is the outcome of taking a numbered visit.
type leaseResult uint8

const (
	leaseTaken     leaseResult = iota // the visit has a number of its own
	leaseExhausted                    // all have been taken
	leaseUnknown                      // the control plane is unavailable
	leasePending                      // a request is pending
)

// lender is the part of the control plane that grants leases.
type lender interface {
	feed.Leaser
	Available() bool // connected
	Epoch() uint32   // of the cluster that grants them; 0: unknown
}

// leases holds the edge's leases.
type leases struct {
	feed      feed.Leases // of the feed that the edge follows
	upstream  lender
	recalls   atomic.Bool // a request repeated with the same nonce gets the same lease
	requests  chan *countedLink
	waiting   atomic.Int64
	inFlight  chan struct{} // holds one for each pending request
	hasUnused chan struct{} // of capacity 1: signals that unused is not empty
	ledger    *ledger
	wait      time.Duration // longest wait of a visit for a lease
	setBack   func()        // called when the cluster's clock, as the edge has it, is ahead; nil: nothing is done

	renewing  sync.Mutex // held while leases are renewed or returned
	returning sync.Mutex // held while unused visits are sent

	mu     sync.RWMutex
	byKey  map[string]*countedLink
	paused bool // no leases are requested or accepted
	unused unusedVisits
}

func newLeases(dir string, wait time.Duration) *leases {
	s := &leases{
		wait: wait, ledger: newLedger(dir), requests: make(chan *countedLink, 4*feed.MaxClaims), inFlight: make(chan struct{}, maxInFlight),
		hasUnused: make(chan struct{}, 1), byKey: map[string]*countedLink{},
	}
	s.upstream = &s.feed
	return s
}

// get returns a link's leases, or nil if too many links have some.
func (s *leases) get(key []byte) *countedLink {
	s.mu.RLock()
	c := s.byKey[string(key)]
	s.mu.RUnlock()
	if c != nil {
		return c
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if c = s.byKey[string(key)]; c == nil && len(s.byKey) < maxCounted {
		c = &countedLink{key: bytes.Clone(key), settled: make(chan struct{})}
		s.byKey[string(key)] = c
	}
	return c
}

// take takes one of a link's numbered visits and returns its number, from 1. If all have been
// handed out it returns the number after the last one, and 0 if that is unknown. now is cluster
// time.
func (s *leases) take(d leaseDemand, now time.Time) (result leaseResult, number uint64, c *countedLink) {
	if c = s.get(d.key); c == nil {
		return leaseUnknown, 0, nil
	}
	at := now.UnixNano()
	if seen := at / int64(time.Second); !d.peek && c.seenAt.Load() != seen {
		c.seenAt.Store(seen)
	}
	for {
		l := c.current.Load()
		if l == nil {
			if result = s.withoutLease(c, d, at); result == leaseExhausted {
				number = d.total + 1
			}
			return result, number, c
		}
		if l.created != d.created || at >= l.until.Load() {
			if l.created > d.created && time.Duration(at-l.received).Abs() < leaseRetryPause {
				return leaseUnknown, 0, c // the link was recreated, and the table does not have the new one yet
			}
			s.giveBack(c.closeLease(l))
			continue
		}
		n := l.next.Load()
		switch {
		case n >= l.to:
			c.drop(l)
			continue
		case n >= d.total: // the quota was reduced since; the number is left in case it is raised again
			return leaseExhausted, d.total + 1, c
		case !d.peek && !l.next.CompareAndSwap(n, n+1):
			continue // another visit has taken it
		}
		if !d.single && n-l.from >= (l.to-l.from)/2 && c.ahead.Load() == nil {
			s.ask(c, d, at)
		}
		return leaseTaken, n + 1, c
	}
}

// Share implements wasm.Sharer: the visits that a limit lets through are leased like those of a quota.
func (v *visitState) Share(name []byte, limit uint32, period int64) wasm.Shared {
	v.limitKey = link.AppendDaily(append(v.limitKey[:0], name...), limit, uint32(period))
	demand := leaseDemand{key: v.limitKey, total: uint64(limit)}
	if v.trace != nil {
		if v.server.leases.next(demand, v.server.now()) > demand.total {
			return wasm.ShareOver
		}
		return wasm.ShareUnknown
	}
	result, _, c := v.server.leases.take(demand, v.server.now())
	switch {
	case result == leasePending && v.waits.may(v.server.leases.wait):
		v.awaitedLease = c
		return wasm.ShareWaits
	case result == leaseTaken:
		return wasm.ShareTaken
	case result == leaseExhausted:
		return wasm.ShareOver
	}
	return wasm.ShareUnknown
}

// next returns the number that take would return, 0 if unknown, without side effects.
func (s *leases) next(d leaseDemand, now time.Time) uint64 {
	s.mu.RLock()
	c := s.byKey[string(d.key)]
	s.mu.RUnlock()
	if c == nil {
		return 0
	}
	for _, l := range [...]*lease{c.current.Load(), c.ahead.Load()} {
		if l != nil && l.created == d.created && now.UnixNano() < l.until.Load() && l.next.Load() < l.to {
			return min(l.next.Load(), d.total) + 1
		}
	}
	if c.isExhausted(d) {
		return d.total + 1
	}
	return 0
}

// withoutLease decides what happens to a visit of a link without a lease.
func (s *leases) withoutLease(c *countedLink, d leaseDemand, at int64) leaseResult {
	asked := s.ask(c, d, at)
	switch {
	case c.isExhausted(d):
		return leaseExhausted
	case asked:
		return leasePending
	}
	return leaseUnknown
}

// usedUp reports whether a link's quota is known to be exhausted, without taking a visit.
func (s *leases) usedUp(d leaseDemand) bool {
	s.mu.RLock()
	c := s.byKey[string(d.key)]
	s.mu.RUnlock()
	return c != nil && c.current.Load() == nil && c.isExhausted(d)
}

// isExhausted reports whether all requested visits had been handed out at the last request.
func (c *countedLink) isExhausted(d leaseDemand) bool {
	was := c.exhausted.Load()
	return was != nil && *was == exhaustion{d.total, d.created}
}

// ask queues a request for a lease unless one failed a moment ago. It reports whether an answer is
// pending.
func (s *leases) ask(c *countedLink, d leaseDemand, at int64) bool {
	if c.requested.Load() {
		return true
	}
	if c.backsOff(at) && (c.exhausted.Load() == nil || c.isExhausted(d)) || !s.upstream.Available() {
		return false
	}
	if !c.requested.CompareAndSwap(false, true) {
		return true
	}
	c.requestedTotal.Store(d.total)
	select {
	case s.requests <- c:
		return true
	default:
		c.withdraw()
		return false
	}
}

// withdraw cancels a request that does not fit the queue.
func (c *countedLink) withdraw() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.requested.Store(false)
	c.wake(nil)
}

// backsOff reports whether requests are paused at this time. A pause longer than the longest one
// is a remnant of a time when the cluster's clock was ahead, and ignored.
func (c *countedLink) backsOff(at int64) bool {
	until := c.retryAt.Load()
	return until == math.MaxInt64 || at < until && until-at <= int64(leaseRestPause)
}

// idle returns the time since the last visit, as an absolute value in case the cluster's clock
// was set back.
func (c *countedLink) idle(now time.Time) time.Duration {
	return now.Sub(time.Unix(c.seenAt.Load(), 0)).Abs()
}

// drop replaces a spent or expired lease by the one fetched ahead.
func (c *countedLink) drop(l *lease) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if next := l.next.Load(); next >= l.to && next < leaseClosed {
		c.lastSpent = l
	}
	if c.current.Load() == l {
		c.current.Store(c.ahead.Swap(nil))
	}
}

// settle applies the reply to a request; nil means that there was none. It returns a surplus
// lease.
func (c *countedLink) settle(reply *feedpb.Lease, now time.Time) (rest *feedpb.LeaseRest) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case reply.GetId() != 0:
		l := &lease{id: reply.GetId(), from: reply.GetFrom(), to: reply.GetTo(), created: reply.GetCreatedAt(), received: now.UnixNano(), nextAtRenewal: reply.GetFrom()}
		l.next.Store(l.from)
		l.until.Store(reply.GetExpiresAt() - int64(leaseMargin))
		if !c.current.CompareAndSwap(nil, l) && !c.ahead.CompareAndSwap(nil, l) {
			// It was requested just when an earlier lease arrived.
			rest = &feedpb.LeaseRest{Key: c.key, Lease: l.id, Next: l.from}
		}
		c.exhausted.Store(nil)
		c.retryAt.Store(0)
	case reply.GetUsedUp():
		c.exhausted.Store(&exhaustion{c.requestedTotal.Load(), reply.GetCreatedAt()})
		c.retryAt.Store(now.Add(leaseRetryPause).UnixNano())
		switch {
		case reply.GetEnded():
			c.retryAt.Store(math.MaxInt64) // until the link changes
		case reply.GetResting():
			c.retryAt.Store(now.Add(leaseRestPause).UnixNano())
		}
	default:
		c.retryAt.Store(now.Add(leaseRetryPause).UnixNano())
	}
	c.requested.Store(false)
	close(c.settled)
	c.settled = make(chan struct{})
	c.wake(reply)
	return rest
}

// closeLease ends a lease and returns how much of it was spent, or nil if it had ended already.
func (c *countedLink) closeLease(l *lease) *feedpb.LeaseRest {
	next := l.next.Swap(leaseClosed)
	c.drop(l)
	if c.ahead.Load() == l {
		c.ahead.CompareAndSwap(l, nil)
	}
	if next >= leaseClosed {
		return nil
	}
	return &feedpb.LeaseRest{Key: c.key, Lease: l.id, Next: min(next, l.to)}
}

// closeLeases ends all leases of a link and returns how much of each was spent.
func (c *countedLink) closeLeases() (rests []*feedpb.LeaseRest) {
	for _, l := range []*lease{c.current.Load(), c.ahead.Load()} {
		if l == nil {
			continue
		}
		if rest := c.closeLease(l); rest != nil {
			rests = append(rests, rest)
		}
	}
	return rests
}

// takeLastSpent reports the last spent lease of a link once, if no other lease replaced it;
// earlier ones are known to be spent.
func (c *countedLink) takeLastSpent() *feedpb.LeaseRest {
	c.mu.Lock()
	defer c.mu.Unlock()
	l := c.lastSpent
	if l == nil || c.current.Load() != nil {
		return nil
	}
	c.lastSpent = nil
	return &feedpb.LeaseRest{Key: c.key, Lease: l.id, Next: l.to}
}
