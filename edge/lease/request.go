package lease

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
)

const (
	// maxInFlight is how many requests may have been sent and not answered.
	maxInFlight = 8
	// requestTimeout is the least time that a request may take; it is longer if visits wait longer.
	requestTimeout = 2 * time.Second
)

// Run requests leases and renews those in use until ctx ends.
func (s *Leases) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { s.keepLedger(ctx) })
	running.Go(func() { s.maintain(ctx) })
	for {
		var batch []*countedLink
		select {
		case first := <-s.requests:
			batch = s.batchWith(first)
		case <-ctx.Done():
			return
		}
		select {
		case s.inFlight <- struct{}{}:
		case <-ctx.Done():
			return
		}
		running.Go(func() {
			defer func() { <-s.inFlight }()
			if err := s.fetch(ctx, batch); err != nil {
				s.config.Logger.Warn("cannot lease visits", "error", err)
			}
		})
	}
}

// ask queues a request for a lease, unless one failed a moment ago. It reports whether an answer is pending.
func (s *Leases) ask(c *countedLink, demand *answer.Demand, now int64) (pending bool) {
	if c.requested.Load() {
		return true
	}
	if c.backsOff(demand, now) || !s.config.Lender.Available() {
		return false
	}
	if !c.requested.CompareAndSwap(false, true) {
		return true
	}
	c.requestedTotal.Store(demand.Total)
	return s.queueRequest(c)
}

// queueRequest queues the request of a link that is marked as requested, or withdraws it if the queue is full.
func (s *Leases) queueRequest(c *countedLink) (queued bool) {
	select {
	case s.requests <- c:
		return true
	default:
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.requested.Store(false)
	c.wake(nil)
	return false
}

// askAgain repeats unanswered requests: without further visits, a lease that was granted for one would be lost.
func (s *Leases) askAgain() {
	if !s.config.Lender.Available() {
		return
	}
	for _, c := range s.unanswered() {
		if !c.requested.CompareAndSwap(false, true) {
			continue
		}
		if !s.queueRequest(c) {
			return // the rest is repeated the next time
		}
	}
}

// unanswered returns the links with an unanswered request, if the control plane returns the same lease again. Otherwise
// each repetition would be granted another one.
func (s *Leases) unanswered() []*countedLink {
	if !s.lenderRecalls.Load() {
		return nil
	}
	return slices.DeleteFunc(s.all(), func(c *countedLink) bool { return c.nonce.Load() == 0 })
}

// batchWith returns a link together with the others that are queued, as many as one request may have.
func (s *Leases) batchWith(first *countedLink) []*countedLink {
	batch := []*countedLink{first}
	for len(batch) < feed.MaxClaims {
		select {
		case c := <-s.requests:
			batch = append(batch, c)
		default:
			return batch
		}
	}
	return batch
}

// fetch is request with a time limit. It may end some time after ctx, so that a granted lease can still be returned.
func (s *Leases) fetch(ctx context.Context, batch []*countedLink) error {
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), max(requestTimeout, s.config.Wait))
	defer cancel()
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(requestTimeout, cancel) })
	defer stop()
	return s.request(limited, batch)
}

// request requests a lease for each link. Without a reply in time, a link's next request has the same nonce, and gets
// the lease that may have been granted.
func (s *Leases) request(ctx context.Context, batch []*countedLink) error {
	clock := s.config.Clock
	claims := make([]*feedpb.LeaseClaim, len(batch))
	for i, c := range batch {
		c.visitedAt.CompareAndSwap(0, clock.Now().Unix()) // not every request comes from a counted visit
		for c.nonce.Load() == 0 {
			c.nonce.Store(rand.Uint64())
		}
		claims[i] = &feedpb.LeaseClaim{Key: c.key, Nonce: c.nonce.Load()}
	}
	replies, err := s.config.Lender.Lease(ctx, "", claims)
	if err == nil {
		s.learnFrom(replies, clock.Now())
		for _, c := range batch {
			c.nonce.Store(0)
		}
		// This comes before the delivery: the visits of an edge that is killed must be on record.
		err = s.recordGranted(batch, replies, clock.Now())
	}
	if surplus := s.deliver(batch, replies, clock.Now()); len(surplus) > 0 {
		err = errors.Join(err, s.returnUnused(ctx, surplus))
	}
	return err
}

// learnFrom records whether the control plane returns the same lease for a repeated request. It sets the clock back if
// leases have expired on arrival, as after a new leader whose clock is behind.
func (s *Leases) learnFrom(replies []*feedpb.Lease, now time.Time) {
	expired := false
	for _, reply := range replies {
		if isGranted(reply) {
			s.lenderRecalls.Store(reply.GetRecalls())
			expired = expired || usableUntil(reply) <= now.UnixNano()
		}
	}
	if expired {
		s.config.Clock.SetBack()
	}
}

// deliver hands replies, if there are any, to their links. It returns the leases that are not needed, as all are while
// the edge pauses.
func (s *Leases) deliver(batch []*countedLink, replies []*feedpb.Lease, now time.Time) (surplus []*feedpb.LeaseRest) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for i, c := range batch {
		var reply *feedpb.Lease
		if replies != nil {
			reply = replies[i]
		}
		if s.paused && isGranted(reply) {
			surplus = append(surplus, &feedpb.LeaseRest{Key: c.key, Lease: reply.GetId(), Next: reply.GetFrom()})
			reply = nil
		}
		surplus = append(surplus, c.settle(reply, now)...)
	}
	return surplus
}
