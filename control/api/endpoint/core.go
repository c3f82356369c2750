package endpoint

import (
	"context"
	"log/slog"
	"time"

	"suodi/control/access/auth"
	"suodi/control/access/signin"
	"suodi/control/lib/country"
	"suodi/control/state/catalog"
	"suodi/control/state/search"
	"suodi/raftstore"
)

// Core is what the handlers of all features share. Each feature's service embeds it.
type Core struct {
	// Backend must come from Guard.
	Backend Backend
	Catalog *catalog.Cache
	Search  *search.Index
	Waiting WaitingClicks
	Country *country.Database
	// Now returns the cluster's time. It alone decides what is open, due or over; time.Now is for durations, and
	// for credentials, which a node must judge even while it cannot reach the others.
	Now    func() time.Time
	Logger *slog.Logger
	// ConsoleURL is where people open the console; empty: it is not known.
	ConsoleURL string

	// Passwords hashes and checks those of users and of shared pages.
	Passwords *signin.Passwords
	// Throttle slows down addresses that guess tokens or passwords.
	Throttle *auth.Throttle
	// Accounts slows down guesses at one user's password, from whichever addresses.
	Accounts auth.Accounts
	// Refused counts refused requests for the audit log.
	Refused RefusedRequests
	// guestLimits limits what people do who have not signed in, by operation and address.
	guestLimits auth.Limiter
}

// Actors returns the names of users and tokens by id.
func (s *Core) Actors(ctx context.Context) (names map[string]string, err error) {
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err == nil {
			names = view.Actors
		}
		return err
	})
	return names, err
}

// Log returns the logger for what concerns a request: each line has the request's id.
func (s *Core) Log(ctx context.Context) *slog.Logger {
	if id := CallerOf(ctx).request; id != "" {
		return s.Logger.With("request", id)
	}
	return s.Logger
}
