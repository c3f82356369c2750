package edge

import (
	"context"
	"errors"
	"slices"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
)

// returnTimeout bounds each step of returning leases when the edge closes; it is longer if
// visits wait longer for the control plane.
const returnTimeout = 2 * time.Second

// returnRetryPause is the pause before a failed step of returning leases is repeated.
const returnRetryPause = 100 * time.Millisecond

// returnStep returns the context for a step of returning leases.
func (s *leases) returnStep() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), max(returnTimeout, s.wait))
}

// completeStep repeats a step of returning leases until it succeeds or its time is over: the control
// plane may give up earlier than the edge. A lease that is returned twice is taken back once.
func (s *leases) completeStep(step func(context.Context) error) error {
	ctx, cancel := s.returnStep()
	defer cancel()
	for {
		err := step(ctx)
		if err == nil || !s.upstream.Available() {
			return err
		}
		select {
		case <-time.After(returnRetryPause):
		case <-ctx.Done():
			return err
		}
	}
}

// giveBack queues the unused visits of closed leases to be returned.
func (s *leases) giveBack(rests ...*feedpb.LeaseRest) {
	rests = slices.DeleteFunc(rests, func(rest *feedpb.LeaseRest) bool { return rest == nil })
	if len(rests) == 0 {
		return
	}
	s.mu.Lock()
	s.unused.add(s.upstream.Epoch(), rests...)
	s.mu.Unlock()
	select {
	case s.hasUnused <- struct{}{}:
	default: // already signalled
	}
}

// returnUnused returns unused visits to the control plane, together with the queued ones. Those
// that cannot be returned now stay queued.
func (s *leases) returnUnused(ctx context.Context, rests []*feedpb.LeaseRest) error {
	s.returning.Lock()
	defer s.returning.Unlock()
	if len(rests) == 0 && !s.upstream.Available() {
		return nil
	}
	s.mu.Lock()
	s.unused.add(s.upstream.Epoch(), rests...)
	rests = s.unused.take(s.upstream.Epoch())
	s.mu.Unlock()
	left, err := s.sendRests(ctx, rests)
	if len(left) > 0 {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.unused.add(s.upstream.Epoch(), left...)
	}
	return err
}

// sendRests reports to the control plane how far leases are spent, and returns the unreported
// ones.
func (s *leases) sendRests(ctx context.Context, rests []*feedpb.LeaseRest) (left []*feedpb.LeaseRest, err error) {
	for len(rests) > 0 {
		n := min(len(rests), feed.MaxClaims)
		if err := s.upstream.Return(ctx, "", rests[:n]); err != nil {
			return rests, err
		}
		rests = rests[n:]
	}
	return nil, nil
}

// returnClosed returns what is left of the leases of deleted links, which may be restored. Like
// fetch it does not end with ctx.
func (s *leases) returnClosed(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
	defer cancel()
	return s.returnUnused(ctx, nil)
}

// pause returns all leases and takes no new ones until resume. What cannot be returned counts as
// spent.
func (s *leases) pause() error {
	s.mu.Lock()
	s.paused = true
	s.mu.Unlock()
	first, end := s.returnStep()
	err := s.returnAll(first)
	end()
	ctx, cancel := s.returnStep()
	defer cancel()
	for range maxInFlight { // wait for pending requests, whose leases are returned
		select {
		case s.inFlight <- struct{}{}:
			defer func() { <-s.inFlight }()
		case <-ctx.Done():
		}
	}
	lost, left := s.completeStep(s.recallLost), s.completeStep(s.returnAll) // including leases received before the pause
	s.mu.RLock()
	defer s.mu.RUnlock()
	if len(s.unused.rests) == 0 { // the later attempts returned everything
		err = nil
	}
	return errors.Join(err, lost, left)
}

// recallLost repeats unanswered requests, for which leases may have been granted. While paused,
// the edge returns these leases.
func (s *leases) recallLost(ctx context.Context) error {
	for lost := range slices.Chunk(s.unanswered(), feed.MaxClaims) {
		if err := s.request(ctx, lost, time.Now); err != nil {
			return err
		}
	}
	return nil
}

// returnAll returns all leases. Others may be requested at once.
func (s *leases) returnAll(ctx context.Context) error {
	s.renewing.Lock() // wait for a renewal in progress
	defer s.renewing.Unlock()
	var rests []*feedpb.LeaseRest
	for _, c := range s.all() {
		rests = append(rests, c.closeLeases()...)
	}
	return s.returnUnused(ctx, rests)
}

func (s *leases) resume() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paused = false
}
