package customers

import (
	"context"
	"net/http"
	"sync"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/customers/audience"
	"suodi/control/state"
	"suodi/raftstore"
)

// audiences has all customers, sorted. Reading them takes a second for every million orders or so: few are read
// as soon as something has changed, and many in the background.
type audiences struct {
	mu     sync.Mutex // held while few are read, so that others wait for them
	now    *audience.Audience
	wanted chan struct{}
}

const (
	// fewOrders are read at once, as are any that took no longer than readAtOnce.
	fewOrders, readAtOnce = 30_000, 50 * time.Millisecond
	// restAfter is how many times longer than reading customers the pause is before they are read again.
	restAfter = 10
)

// audience returns the customers; with many of them, as they were lately.
func (s *Service) audience(ctx context.Context) (*audience.Audience, error) {
	a := &s.audiences
	a.mu.Lock()
	defer a.mu.Unlock()
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		book, err := state.Customers(r)
		switch {
		case err != nil || a.now != nil && a.now.Changes == book.GetChanges() && a.now.At.YearDay() == s.Now().YearDay():
		case book.GetChanges() <= fewOrders, a.now != nil && a.now.Took <= readAtOnce:
			a.now, err = s.readAudience(r)
		default:
			select {
			case a.wanted <- struct{}{}:
			default:
			}
		}
		return err
	})
	if err == nil && a.now == nil {
		err = endpoint.Problem(http.StatusServiceUnavailable, "customers are still being sorted into tiers, which takes up to a minute after a restart; try again shortly")
	}
	return a.now, err
}

func (s *Service) readAudience(r raftstore.Reader) (*audience.Audience, error) {
	view, err := s.Catalog.Read(r)
	if err != nil {
		return nil, err
	}
	return audience.Read(r, s.Now().In(view.TimeZones()(view.Default)))
}

// ReadAudiences reads many customers whenever somebody wants to see them, until ctx ends.
func (s *Service) ReadAudiences(ctx context.Context) {
	pause := time.Duration(0)
	for ctx.Err() == nil {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
		select {
		case <-s.audiences.wanted:
		case <-ctx.Done():
			return
		}
		if err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
			now, err := s.readAudience(r)
			if err == nil {
				s.audiences.mu.Lock()
				defer s.audiences.mu.Unlock()
				s.audiences.now, pause = now, restAfter*now.Took
			}
			return err
		}); err != nil {
			s.Logger.Warn("cannot sort the customers", "error", err)
		}
	}
}
