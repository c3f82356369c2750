package edge

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

const (
	// maxInFlight is the most pending requests for leases.
	maxInFlight = 8
	// requestTimeout is the least time that a request may take; it is longer if visits wait
	// longer.
	requestTimeout = 2 * time.Second
	// reportTimeout is how long reporting the visits taken in earlier epochs may take: half of
	// what control planes wait for it.
	reportTimeout = 30 * time.Second
	// renewEvery is how often leases are checked, and renewBefore how long before its end a lease
	// is renewed, or returned if it is not used.
	renewEvery  = 5 * time.Second
	renewBefore = 30 * time.Second
	// longestLease is more than any lease has left. A longer one was granted while the cluster's
	// clock was ahead, and would block its visits for as long.
	longestLease = 10 * time.Minute
	// evictAfter is how long a link without leases is remembered, and evictUnansweredAfter one
	// with an unanswered request, for which a lease may have been granted: at least as long as the
	// control plane keeps that lease.
	evictAfter           = 5 * time.Minute
	evictUnansweredAfter = 2 * time.Hour
)

// run requests leases and renews those in use until ctx ends. now is cluster time.
func (s *leases) run(ctx context.Context, now func() time.Time, logger *slog.Logger) {
	var asking sync.WaitGroup
	defer asking.Wait()
	asking.Go(func() { s.reportSpent(ctx, logger) })
	asking.Go(func() { s.maintain(ctx, now, logger) })
	for {
		select {
		case c := <-s.requests:
			batch := s.batch(c)
			select {
			case s.inFlight <- struct{}{}:
			case <-ctx.Done():
				return
			}
			asking.Go(func() {
				defer func() { <-s.inFlight }()
				if err := s.fetch(ctx, batch, now); err != nil {
					logger.Warn("cannot lease visits", "error", err)
				}
			})
		case <-ctx.Done():
			return
		}
	}
}

// maintain renews and returns leases until ctx ends. Visits wait for requested leases, but for none
// of this, which may take seconds.
func (s *leases) maintain(ctx context.Context, now func() time.Time, logger *slog.Logger) {
	ticker := time.NewTicker(renewEvery)
	defer ticker.Stop()
	for {
		select {
		case <-s.hasUnused:
			if err := s.returnClosed(ctx); err != nil {
				logger.Warn("cannot return leases of deleted links, their unused visits count as spent", "error", err)
			}
		case <-ticker.C:
			s.askAgain()
			if err := s.renew(ctx, now()); err != nil {
				logger.Warn("cannot renew leases", "error", err)
			}
		case <-ctx.Done():
			return
		}
	}
}

// askAgain repeats unanswered requests: without further visits, a lease that was granted for one
// would be lost.
func (s *leases) askAgain() {
	if !s.upstream.Available() {
		return
	}
	for _, c := range s.unanswered() {
		if !c.requested.CompareAndSwap(false, true) {
			continue
		}
		select {
		case s.requests <- c:
		default: // retried the next time
			c.withdraw()
			return
		}
	}
}

// unanswered returns the links with an unanswered request, if the control plane returns the same
// lease again: otherwise each repetition would be granted another one.
func (s *leases) unanswered() []*countedLink {
	if !s.recalls.Load() {
		return nil
	}
	return slices.DeleteFunc(s.all(), func(c *countedLink) bool { return c.nonce.Load() == 0 })
}

// batch returns a link together with the others that are waiting, up to one request's worth.
func (s *leases) batch(c *countedLink) []*countedLink {
	batch := []*countedLink{c}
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

// fetch requests a lease for each link. It may end some time after ctx. Without a reply in time,
// the next request has the same nonce, and gets the lease that may have been granted.
func (s *leases) fetch(ctx context.Context, batch []*countedLink, now func() time.Time) error {
	asking, cancel := context.WithTimeout(context.WithoutCancel(ctx), max(requestTimeout, s.wait))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(requestTimeout, cancel) })()
	return s.request(asking, batch, now)
}

// request is fetch bounded by ctx.
func (s *leases) request(ctx context.Context, batch []*countedLink, now func() time.Time) error {
	claims := make([]*feedpb.LeaseClaim, len(batch))
	for i, c := range batch {
		c.seenAt.CompareAndSwap(0, now().Unix()) // not every request comes from a counted visit
		for c.nonce.Load() == 0 {
			c.nonce.Store(rand.Uint64())
		}
		claims[i] = &feedpb.LeaseClaim{Key: c.key, Nonce: c.nonce.Load()}
	}
	replies, err := s.upstream.Lease(ctx, "", claims)
	if err == nil {
		s.learn(replies, now())
		for _, c := range batch {
			c.nonce.Store(0)
		}
		err = s.recordGranted(batch, replies, now()) // before the delivery: visits of a killed edge must be on record
	}
	if rests := s.deliver(batch, replies, now()); len(rests) > 0 {
		err = errors.Join(err, s.returnUnused(ctx, rests))
	}
	return err
}

// learn records whether the control plane returns the same lease for a repeated request, and sets
// the clock back if leases have expired on arrival, as after a new leader whose clock is behind.
func (s *leases) learn(replies []*feedpb.Lease, now time.Time) {
	expired := false
	for _, reply := range replies {
		if reply.GetId() != 0 {
			s.recalls.Store(reply.GetRecalls())
			expired = expired || reply.GetExpiresAt()-int64(leaseMargin) <= now.UnixNano()
		}
	}
	if expired && s.setBack != nil {
		s.setBack()
	}
}

// deliver hands leases to their links, or returns them if the edge is pausing.
func (s *leases) deliver(batch []*countedLink, replies []*feedpb.Lease, now time.Time) (rests []*feedpb.LeaseRest) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for i, c := range batch {
		var reply *feedpb.Lease
		if replies != nil {
			reply = replies[i]
		}
		if s.paused && reply.GetId() != 0 {
			rests = append(rests, &feedpb.LeaseRest{Key: c.key, Lease: reply.GetId(), Next: reply.GetFrom()})
			reply = nil
		}
		if rest := c.settle(reply, now); rest != nil {
			rests = append(rests, rest)
		}
	}
	return rests
}

// recordGranted records in the ledger how far visits have been handed out.
func (s *leases) recordGranted(batch []*countedLink, replies []*feedpb.Lease, now time.Time) error {
	var marks []ledgerEntry
	for i, reply := range replies {
		m := ledgerEntry{Key: batch[i].key, Created: reply.GetCreatedAt(), Next: reply.GetTo(), At: now.Unix()}
		if reply.GetUsedUp() {
			m.Next = batch[i].requestedTotal.Load()
		}
		if m.Next != 0 {
			marks = append(marks, m)
		}
	}
	return s.ledger.record(marks...)
}

// reportSpent reports to a control plane of a new epoch what was handed out in earlier ones, and
// keeps the ledger short, until ctx ends.
func (s *leases) reportSpent(ctx context.Context, logger *slog.Logger) {
	ticker := time.NewTicker(renewEvery)
	defer ticker.Stop()
	for ctx.Err() == nil {
		if err := s.report(ctx); err != nil {
			logger.Warn("cannot report served visits to the restored control plane yet", "error", err)
		}
		if err := s.ledger.compact(); err != nil {
			logger.Warn("cannot compact the ledger of served visits", "error", err)
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
		}
	}
}

func (s *leases) report(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	epoch := s.upstream.Epoch()
	rests, asked := s.ledger.unreported(epoch)
	if !asked || !s.upstream.Available() {
		return nil
	}
	if _, err := s.sendRests(ctx, rests); err != nil {
		return err
	}
	return s.ledger.record(ledgerEntry{Epoch: epoch})
}

// renew renews the leases in use and returns the others.
func (s *leases) renew(ctx context.Context, now time.Time) error {
	s.renewing.Lock()
	defer s.renewing.Unlock()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var renewed []*lease
	var claims []*feedpb.LeaseClaim
	var rests []*feedpb.LeaseRest
	for _, c := range s.all() {
		_, slot := link.CutSlot(c.key)
		for _, l := range []*lease{c.current.Load(), c.ahead.Load()} {
			if l == nil {
				continue
			}
			// Staff try a new code themselves, and look whether that was counted.
			first := len(slot) > 0 && l.nextAtRenewal == l.from && l.next.Load() > l.from
			spent := l.next.Load() >= l.to // reported at once: it may be the last of a quota
			left := time.Duration(l.until.Load() - now.UnixNano())
			if !spent && !first && left > renewBefore-leaseMargin && left <= longestLease {
				continue
			}
			// A lease fetched ahead is kept while the one before it is in use.
			next := l.next.Load()
			used := next != l.nextAtRenewal || l == c.ahead.Load() && c.idle(now) < renewBefore
			if used && !spent && left > 0 && len(claims) < feed.MaxClaims {
				l.nextAtRenewal = next
				renewed, claims = append(renewed, l), append(claims, &feedpb.LeaseClaim{Key: c.key, Lease: l.id, Next: next})
			} else if rest := c.closeLease(l); rest != nil {
				rests = append(rests, rest)
			}
		}
		if rest := c.takeLastSpent(); rest != nil {
			rests = append(rests, rest)
		}
		s.evict(c, now)
	}
	if len(claims) > 0 {
		replies, err := s.upstream.Lease(ctx, "", claims)
		if err != nil { // they expire unless a later attempt is in time
			return errors.Join(err, s.returnUnused(ctx, rests))
		}
		s.learn(replies, now)
		for i, reply := range replies {
			if reply.GetId() == renewed[i].id {
				renewed[i].until.Store(reply.GetExpiresAt() - int64(leaseMargin))
			} else {
				renewed[i].until.Store(0) // the lease does not exist anymore
			}
		}
	}
	return s.returnUnused(ctx, rests)
}

// all returns the links with leases.
func (s *leases) all() []*countedLink {
	s.mu.RLock()
	defer s.mu.RUnlock()
	all := make([]*countedLink, 0, len(s.byKey))
	for _, c := range s.byKey {
		all = append(all, c)
	}
	return all
}

// evict forgets a link that has had no lease and no visit for a long time. A visit that has just
// looked it up is treated as if it had none.
func (s *leases) evict(c *countedLink, now time.Time) {
	after := evictAfter
	if c.nonce.Load() != 0 {
		after = evictUnansweredAfter
	}
	if c.idle(now) < after {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current.Load() == nil && c.ahead.Load() == nil && !c.requested.Load() {
		delete(s.byKey, string(c.key))
	}
}

// resetBackoff allows requests again after the link has changed.
func (c *countedLink) resetBackoff() {
	c.exhausted.Store(nil)
	c.retryAt.Store(0)
}

// changedAll is called when any link may have changed.
func (s *leases) changedAll() {
	for _, c := range s.all() {
		c.resetBackoff()
	}
}

// changed is called when a link has changed or was deleted. The leases of a deleted link end at
// once: they must not serve whoever reuses its slug.
func (s *leases) changed(key []byte, gone bool) {
	s.mu.RLock()
	c := s.byKey[string(key)]
	s.mu.RUnlock()
	if c == nil {
		return
	}
	c.resetBackoff()
	if !gone {
		return
	}
	s.giveBack(c.closeLeases()...)
}
