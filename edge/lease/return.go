package lease

import (
	"context"
	"errors"
	"slices"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
)

const (
	// returnTimeout bounds each step of returning leases when the edge closes; it is longer if visits wait longer for
	// the control plane.
	returnTimeout = 2 * time.Second
	// returnRetryPause is the pause before such a step is repeated after a failure.
	returnRetryPause = 100 * time.Millisecond
)

// Pause returns all leases and takes no new ones until Resume. What cannot be returned counts as spent.
func (s *Leases) Pause() error {
	s.mu.Lock()
	s.paused = true
	s.mu.Unlock()

	first, cancelFirst := s.stepContext()
	firstErr := s.ReturnAll(first)
	cancelFirst()

	release := s.holdRequests()
	defer release()
	lostErr := s.completeStep(s.recallLost)
	lastErr := s.completeStep(s.ReturnAll) // this includes leases that were being delivered when the pause began

	s.mu.RLock()
	defer s.mu.RUnlock()
	if len(s.unused.rests) == 0 { // the later attempts have returned everything
		firstErr = nil
	}
	return errors.Join(firstErr, lostErr, lastErr)
}

// Resume ends a Pause.
func (s *Leases) Resume() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paused = false
}

// ReturnAll returns all leases. Others may be requested at once.
func (s *Leases) ReturnAll(ctx context.Context) error {
	s.renewing.Lock()
	defer s.renewing.Unlock()
	var rests []*feedpb.LeaseRest
	for _, c := range s.all() {
		rests = append(rests, c.closeAll()...)
	}
	return s.returnUnused(ctx, rests)
}

// holdRequests waits a while for the requests that have been sent, and keeps others from being sent until release.
func (s *Leases) holdRequests() (release func()) {
	ctx, cancel := s.stepContext()
	defer cancel()
	held := 0
	for range maxInFlight {
		select {
		case s.inFlight <- struct{}{}:
			held++
		case <-ctx.Done():
		}
	}
	return func() {
		for range held {
			<-s.inFlight
		}
	}
}

// recallLost repeats unanswered requests, for which leases may have been granted. While paused, the edge returns those.
func (s *Leases) recallLost(ctx context.Context) error {
	for lost := range slices.Chunk(s.unanswered(), feed.MaxClaims) {
		if err := s.request(ctx, lost); err != nil {
			return err
		}
	}
	return nil
}

// stepContext returns the context for a step of Pause.
func (s *Leases) stepContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), max(returnTimeout, s.config.Wait))
}

// completeStep repeats a step of Pause until it succeeds or its time is over: the control plane may give up earlier
// than the edge. A lease that is returned twice is taken back once.
func (s *Leases) completeStep(step func(context.Context) error) error {
	ctx, cancel := s.stepContext()
	defer cancel()
	for {
		err := step(ctx)
		if err == nil || !s.config.Lender.Available() || !repeat.Sleep(ctx, returnRetryPause) {
			return err
		}
	}
}

// queueReturn has the unused visits of closed leases returned in the background.
func (s *Leases) queueReturn(rests ...*feedpb.LeaseRest) {
	if len(rests) == 0 {
		return
	}
	s.keepUnused(rests)
	select {
	case s.hasUnused <- struct{}{}:
	default: // it is signalled already
	}
}

func (s *Leases) keepUnused(rests []*feedpb.LeaseRest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unused.add(s.config.Lender.Epoch(), rests...)
}

// returnQueued returns what is left of closed leases, such as those of deleted links, which may be restored. Like
// fetch, it does not end with ctx.
func (s *Leases) returnQueued(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
	defer cancel()
	return s.returnUnused(ctx, nil)
}

// returnUnused returns unused visits to the control plane, together with the queued ones. Those that cannot be returned
// now stay queued.
func (s *Leases) returnUnused(ctx context.Context, rests []*feedpb.LeaseRest) error {
	s.returning.Lock()
	defer s.returning.Unlock()
	lender := s.config.Lender
	if len(rests) == 0 && !lender.Available() {
		return nil
	}
	s.mu.Lock()
	s.unused.add(lender.Epoch(), rests...)
	rests = s.unused.take(lender.Epoch())
	s.mu.Unlock()
	unsent, err := s.sendRests(ctx, rests)
	if len(unsent) > 0 {
		s.keepUnused(unsent)
	}
	return err
}

// sendRests reports to the control plane how far leases are spent.
func (s *Leases) sendRests(ctx context.Context, rests []*feedpb.LeaseRest) (unsent []*feedpb.LeaseRest, err error) {
	for len(rests) > 0 {
		count := min(len(rests), feed.MaxClaims)
		if err := s.config.Lender.Return(ctx, "", rests[:count]); err != nil {
			return rests, err
		}
		rests = rests[count:]
	}
	return nil, nil
}
