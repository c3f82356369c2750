package lease

import (
	"context"
	"errors"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

const (
	// renewEvery is how often leases are checked.
	renewEvery = 5 * time.Second
	// renewBefore is how long before its end a lease is renewed, or returned if it is not used.
	renewBefore = 30 * time.Second
	// longestLease is more than any lease has left. A longer one was granted while the cluster's clock was ahead, and
	// would block its visits for as long.
	longestLease = 10 * time.Minute
	// evictAfter is how long a link without leases is remembered.
	evictAfter = 5 * time.Minute
	// evictUnansweredAfter is the same for a link with an unanswered request, for which a lease may have been granted.
	// It is at least as long as the control plane keeps that lease.
	evictUnansweredAfter = 2 * time.Hour
)

// maintain renews and returns leases until ctx ends. That may take seconds, and no visit waits for it.
func (s *Leases) maintain(ctx context.Context) {
	ticker := time.NewTicker(renewEvery)
	defer ticker.Stop()
	logger := s.config.Logger
	for {
		select {
		case <-s.hasUnused:
			if err := s.returnQueued(ctx); err != nil {
				logger.Warn("cannot return leases of deleted links, their unused visits count as spent", "error", err)
			}
		case <-ticker.C:
			s.askAgain()
			if err := s.renew(ctx, s.config.Clock.Now()); err != nil {
				logger.Warn("cannot renew leases", "error", err)
			}
		case <-ctx.Done():
			return
		}
	}
}

// renewal is one round of renewing and returning leases.
type renewal struct {
	now    time.Time
	leases []*lease             // to be renewed
	claims []*feedpb.LeaseClaim // one for each of them
	rests  []*feedpb.LeaseRest  // to be returned
}

// renew renews the leases in use and returns the others.
func (s *Leases) renew(ctx context.Context, now time.Time) error {
	s.renewing.Lock()
	defer s.renewing.Unlock()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	round := &renewal{now: now}
	for _, c := range s.all() {
		for _, held := range c.leases() {
			round.consider(c, held)
		}
		round.rests = append(round.rests, c.takeLastSpent()...)
		s.evict(c, now)
	}
	err := s.extend(ctx, round) // after an error they expire, unless a later attempt is in time
	return errors.Join(err, s.returnUnused(ctx, round.rests))
}

// consider decides whether a lease is renewed, returned, or left alone.
func (r *renewal) consider(c *countedLink, held *lease) {
	_, group := link.CutSlot(c.key)
	next := held.next.Load()
	left := time.Duration(held.until.Load() - r.now.UnixNano())
	// A spent lease is reported at once: it may be the last of a quota.
	spent := next >= held.to
	// So is the first visit to a group: staff try a new code themselves, and look whether that was counted.
	firstToGroup := len(group) > 0 && held.nextAtRenewal == held.from && next > held.from
	due := left <= renewBefore-margin || left > longestLease
	if !spent && !firstToGroup && !due {
		return
	}
	// A lease that was fetched ahead is kept while the one before it is in use.
	used := next != held.nextAtRenewal || held == c.ahead.Load() && c.idle(r.now) < renewBefore
	if !used || spent || left <= 0 || len(r.claims) >= feed.MaxClaims {
		r.rests = append(r.rests, c.close(held)...)
		return
	}
	held.nextAtRenewal = next
	r.leases = append(r.leases, held)
	r.claims = append(r.claims, &feedpb.LeaseClaim{Key: c.key, Lease: held.id, Next: next})
}

// extend asks the control plane to extend the leases of a round.
func (s *Leases) extend(ctx context.Context, round *renewal) error {
	if len(round.claims) == 0 {
		return nil
	}
	replies, err := s.config.Lender.Lease(ctx, "", round.claims)
	if err != nil {
		return err
	}
	s.learnFrom(replies, round.now)
	for i, reply := range replies {
		held := round.leases[i]
		if reply.GetId() == held.id {
			held.until.Store(usableUntil(reply))
		} else {
			held.until.Store(0) // the control plane does not know the lease anymore
		}
	}
	return nil
}

// evict forgets a link that has had no lease and no visit for a long time. A visit that has just looked it up is
// treated as if it had none.
func (s *Leases) evict(c *countedLink, now time.Time) {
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
	if len(c.leases()) == 0 && !c.requested.Load() {
		delete(s.links, string(c.key))
	}
}
