package edge

import (
	"context"
	"time"

	"suodi/control/protocol/link"
)

// catchUp prepares a process that takes over to serve as well as the one before it:
// it connects to the feed, if possible, and requests leases for the links that
// recently needed them.
func (s *Server) catchUp(ctx context.Context) {
	connect, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	select {
	case <-s.replica.tried:
	case <-connect.Done():
	}
	if !s.leases.upstream.Available() {
		s.config.Logger.Warn("taking over without leases: no control node is available", "reason", s.replica.health().reason)
		return
	}
	s.awaitComplete(ctx)
	wait, cancel := context.WithTimeout(ctx, leasesTimeout)
	defer cancel()
	for _, pending := range s.requestRecent() {
		select {
		case <-pending:
		case <-wait.Done():
			return
		}
	}
}

// awaitComplete waits a while for changes that the process before this one had only in memory, as
// on a full disk: until they have arrived, this one would refuse every visit.
func (s *Server) awaitComplete(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	for !s.table.Complete() {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// maxRecent is for how many recent links leases are requested.
const maxRecent = 1024

// requestRecent requests leases of the links that recently needed them, and returns
// a channel for each that is closed when the request is answered. Unused leases are
// returned before they expire.
func (s *Server) requestRecent() (answered []<-chan struct{}) {
	now := s.now()
	for _, key := range s.leases.ledger.newest(maxRecent) {
		value, _ := s.table.Get(link.Bucket(key), key)
		record, err := link.CheckRecord(value)
		if err != nil || record.Counted() == 0 { // the link was deleted or replaced
			continue
		}
		c := s.leases.get(key)
		if c == nil {
			break
		}
		c.mu.Lock()
		settled := c.settled
		c.mu.Unlock()
		if s.leases.ask(c, leaseDemand{key: key, total: record.Counted(), created: record.Created()}, now.UnixNano()) {
			answered = append(answered, settled)
		}
	}
	return answered
}
