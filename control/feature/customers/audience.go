package customers

import (
	"context"
	"net/http"
	"sync"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/customers/audience"
	"suodi/control/lib/repeat"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	// fewChanges is after how many orders and other changes customers are too many to sort while a request waits.
	fewChanges = 30_000
	// quickSort is how long sorting more of them may take for a request to wait all the same.
	quickSort = 50 * time.Millisecond
	// pauseFactor is how many times longer than sorting the pause is before customers are sorted again.
	pauseFactor = 10
)

var errNotSorted = endpoint.Problem(http.StatusServiceUnavailable,
	"customers are still being sorted into tiers, which takes up to a minute after a restart; try again shortly")

// audienceCache has all customers, sorted. That takes about a second for every million orders: few are sorted as soon
// as something has changed, and many in the background.
type audienceCache struct {
	mu     sync.Mutex         // held while few are sorted, so that others wait for them
	latest *audience.Audience // nil: they have not been sorted yet
	wanted chan struct{}      // asks KeepSorting to sort them
}

func (c *audienceCache) set(sorted *audience.Audience) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.latest = sorted
}

// sortLater asks for the customers to be sorted in the background, unless that has been asked already.
func (c *audienceCache) sortLater() {
	select {
	case c.wanted <- struct{}{}:
	default:
	}
}

// audience returns all customers. If there are many, it returns them as they were a short time ago.
func (s *Service) audience(ctx context.Context) (*audience.Audience, error) {
	s.sorted.mu.Lock()
	defer s.sorted.mu.Unlock()
	if err := s.Backend.ReadLatest(ctx, s.refreshAudience); err != nil {
		return nil, err
	}
	if s.sorted.latest == nil {
		return nil, errNotSorted
	}
	return s.sorted.latest, nil
}

// refreshAudience has the customers sorted again if they are out of date. The caller holds s.sorted.mu.
func (s *Service) refreshAudience(r raftstore.Reader) (err error) {
	book, err := state.Customers(r)
	if err != nil {
		return err
	}
	latest := s.sorted.latest
	if latest != nil && latest.IsCurrent(book.GetChanges(), s.Now()) {
		return nil
	}
	isQuick := book.GetChanges() <= fewChanges || latest != nil && latest.Took <= quickSort
	if !isQuick {
		s.sorted.sortLater()
		return nil
	}
	s.sorted.latest, err = s.sortCustomers(r)
	return err
}

func (s *Service) sortCustomers(r raftstore.Reader) (*audience.Audience, error) {
	view, err := s.Catalog.Read(r)
	if err != nil {
		return nil, err
	}
	return audience.Read(r, s.Now().In(view.TimeZones()(view.Default)))
}

// KeepSorting sorts many customers whenever somebody wants to see them, until ctx ends.
func (s *Service) KeepSorting(ctx context.Context) {
	pause := time.Duration(0)
	for repeat.Sleep(ctx, pause) {
		select {
		case <-s.sorted.wanted:
		case <-ctx.Done():
			return
		}
		sorted, err := endpoint.Local(ctx, s.Core, s.sortCustomers)
		if err != nil {
			s.Logger.Warn("cannot sort the customers", "error", err)
			continue
		}
		s.sorted.set(sorted)
		pause = pauseFactor * sorted.Took
	}
}
