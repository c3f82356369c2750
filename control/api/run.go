package api

import (
	"context"
	"sync"
	"time"

	"suodi/control/lib/repeat"
)

const (
	// checkFlights is how often the tokens of requests in flight are checked.
	checkFlights = time.Second
	// lastNote is how long storing may take when Run ends.
	lastNote = 2 * time.Second
)

// Run does the background work of the API and its features, until ctx ends.
func (a *API) Run(ctx context.Context) {
	s := a.service
	var tasks sync.WaitGroup
	tasks.Go(func() { s.Search.Run(ctx, s.Backend.ReadLocal, s.Logger) })
	tasks.Go(func() { s.people.SendLetters(ctx) })
	tasks.Go(func() { s.campaigns.KeepAnnouncing(ctx) })
	tasks.Go(func() { s.customers.KeepSorting(ctx) })
	tasks.Go(func() { s.partners.KeepLedgers(ctx) })
	tasks.Go(func() { s.keepEndingRevoked(ctx) })
	tasks.Go(func() { s.keepStoringUses(ctx, a.noteEvery) })
	tasks.Wait()
}

// keepEndingRevoked cancels requests whose token has been revoked, until ctx ends.
func (s *service) keepEndingRevoked(ctx context.Context) {
	repeat.Every(ctx, checkFlights, func() {
		if err := s.endRevoked(ctx); err != nil && ctx.Err() == nil {
			s.Logger.Warn("cannot check the tokens of requests in flight, retrying", "error", err)
		}
	})
}

// keepStoringUses stores the uses of tokens and refused requests at an interval, and once more when ctx ends.
func (s *service) keepStoringUses(ctx context.Context, interval time.Duration) {
	repeat.Every(ctx, interval, func() {
		if err := s.storeUses(ctx); err != nil && ctx.Err() == nil {
			s.Logger.Warn("cannot store when tokens were last used, retrying", "error", err)
		}
	})
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastNote)
	defer cancel()
	if err := s.storeUses(last); err != nil {
		s.Logger.Warn("cannot store token uses and refused requests", "error", err)
	}
}
