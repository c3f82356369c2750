package lease

import (
	"container/list"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
)

const (
	// margin is how long before a lease expires the edge stops serving from it: its view of the cluster's time may be
	// off by that much.
	margin = 5 * time.Second
	// retryPause is the pause after an unsuccessful request for a lease.
	retryPause = time.Second
	// restPause is the same for a used-up quota of which hardly anything can be returned.
	restPause = time.Minute
	// untilChanged is the retryAt of a link whose visits are used up for good.
	untilChanged = math.MaxInt64
	// closedNumber is the next number of a closed lease, higher than any that a lease contains.
	closedNumber = math.MaxUint64 / 2
)

// lease is a range of a link's numbered visits that only this edge may serve. Its times are the cluster's.
type lease struct {
	id            uint64
	from, to      uint64        // its numbers, from 0; to is not one of them
	created       int64         // when the link was created, in Unix seconds
	received      int64         // in Unix nanoseconds
	until         atomic.Int64  // in Unix nanoseconds, less the margin
	next          atomic.Uint64 // the number of the next visit
	nextAtRenewal uint64        // is guarded by Leases.renewing
}

func newLease(reply *feedpb.Lease, now time.Time) *lease {
	l := &lease{
		id:            reply.GetId(),
		from:          reply.GetFrom(),
		to:            reply.GetTo(),
		created:       reply.GetCreatedAt(),
		received:      now.UnixNano(),
		nextAtRenewal: reply.GetFrom(),
	}
	l.next.Store(l.from)
	l.until.Store(usableUntil(reply))
	return l
}

// usableUntil returns until when visits may be served from a granted lease, in Unix nanoseconds.
func usableUntil(reply *feedpb.Lease) int64 { return reply.GetExpiresAt() - int64(margin) }

// isGranted reports whether a reply, which may be nil, is a lease.
func isGranted(reply *feedpb.Lease) bool { return reply.GetId() != 0 }

// serves reports whether the lease has not expired and is for this link, not for an earlier one with its slug.
func (l *lease) serves(demand *answer.Demand, now int64) bool {
	return l.created == demand.Created && now < l.until.Load()
}

func (l *lease) isSpent() bool { return l.next.Load() >= l.to }

// countedLink is a link whose visits are numbered, with the leases held for it.
type countedLink struct {
	owner *Leases
	key   []byte

	current   atomic.Pointer[lease]      // nil: none
	ahead     atomic.Pointer[lease]      // is fetched before current is spent
	exhausted atomic.Pointer[exhaustion] // nil: visits were left at the last request
	visitedAt atomic.Int64               // Unix seconds of the last visit, or of the first request if there was none

	requested      atomic.Bool   // a request is pending
	requestedTotal atomic.Uint64 // how many visits it is about
	nonce          atomic.Uint64 // of an unanswered request; 0: none
	retryAt        atomic.Int64  // Unix nanoseconds before which nothing is requested

	mu        sync.Mutex    // guards changes of current and ahead, and the fields below
	lastSpent *lease        // nil: it has been reported
	settled   chan struct{} // is closed and replaced when a request is answered
	waiters   list.List     // of waiter, the longest waiting first
}

// exhaustion records that all numbered visits of a link have been handed out.
type exhaustion struct {
	total   uint64
	created int64 // when the link was created, in Unix seconds
}

// leases returns the current lease and the one ahead, as far as there are any.
func (c *countedLink) leases() []*lease {
	both := []*lease{c.current.Load(), c.ahead.Load()}
	return slices.DeleteFunc(both, func(l *lease) bool { return l == nil })
}

// isExhausted reports whether all demanded visits had been handed out at the last request.
func (c *countedLink) isExhausted(demand *answer.Demand) bool {
	known := c.exhausted.Load()
	return known != nil && *known == exhaustion{total: demand.Total, created: demand.Created}
}

// backsOff reports whether requests for a demand are paused. A pause longer than the longest one is left from a time
// when the cluster's clock was ahead, and is ignored.
func (c *countedLink) backsOff(demand *answer.Demand, now int64) bool {
	until := c.retryAt.Load()
	paused := until == untilChanged || now < until && until-now <= int64(restPause)
	// That other visits were used up says nothing about these.
	return paused && (c.exhausted.Load() == nil || c.isExhausted(demand))
}

// allowRequests ends the pause of requests.
func (c *countedLink) allowRequests() {
	c.exhausted.Store(nil)
	c.retryAt.Store(0)
}

// idle returns the time since the last visit, as an absolute value in case the cluster's clock was set back.
func (c *countedLink) idle(now time.Time) time.Duration {
	return now.Sub(time.Unix(c.visitedAt.Load(), 0)).Abs()
}

// settle applies the reply to a request, which is nil if there was none. It returns a lease that is not needed.
func (c *countedLink) settle(reply *feedpb.Lease, now time.Time) (surplus []*feedpb.LeaseRest) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if isGranted(reply) {
		granted := newLease(reply, now)
		if !c.current.CompareAndSwap(nil, granted) && !c.ahead.CompareAndSwap(nil, granted) {
			surplus = c.rest(granted, granted.from) // it was requested just when an earlier lease arrived
		}
		c.allowRequests()
	} else {
		if reply.GetUsedUp() {
			c.exhausted.Store(&exhaustion{total: c.requestedTotal.Load(), created: reply.GetCreatedAt()})
		}
		c.retryAt.Store(retryTime(reply, now))
	}
	c.requested.Store(false)
	close(c.settled)
	c.settled = make(chan struct{})
	c.wake(reply)
	return surplus
}

// retryTime returns when a lease may be requested again after none was granted, in Unix nanoseconds.
func retryTime(reply *feedpb.Lease, now time.Time) int64 {
	switch {
	case reply.GetUsedUp() && reply.GetEnded():
		return untilChanged
	case reply.GetUsedUp() && reply.GetResting():
		return now.Add(restPause).UnixNano()
	}
	return now.Add(retryPause).UnixNano()
}

// drop replaces a spent or closed lease by the one fetched ahead.
func (c *countedLink) drop(l *lease) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if next := l.next.Load(); next >= l.to && next < closedNumber {
		c.lastSpent = l
	}
	if c.current.Load() == l {
		c.current.Store(c.ahead.Swap(nil))
	}
}

// rest returns the report that a lease is spent up to a number, as a list of one.
func (c *countedLink) rest(l *lease, next uint64) []*feedpb.LeaseRest {
	return []*feedpb.LeaseRest{{Key: c.key, Lease: l.id, Next: next}}
}

// close ends a lease and returns how much of it was spent, or nothing if it had ended already.
func (c *countedLink) close(l *lease) []*feedpb.LeaseRest {
	next := l.next.Swap(closedNumber)
	c.drop(l)
	c.ahead.CompareAndSwap(l, nil)
	if next >= closedNumber {
		return nil
	}
	return c.rest(l, min(next, l.to))
}

// closeAll ends the link's leases and returns how much of each was spent.
func (c *countedLink) closeAll() (rests []*feedpb.LeaseRest) {
	for _, held := range c.leases() {
		rests = append(rests, c.close(held)...)
	}
	return rests
}

// takeLastSpent returns the report of the last spent lease, once, if no other lease has replaced it. The control plane
// knows that earlier ones are spent.
func (c *countedLink) takeLastSpent() []*feedpb.LeaseRest {
	c.mu.Lock()
	defer c.mu.Unlock()
	spent := c.lastSpent
	if spent == nil || c.current.Load() != nil {
		return nil
	}
	c.lastSpent = nil
	return c.rest(spent, spent.to)
}
