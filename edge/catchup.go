package edge

import (
	"context"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/link"
	"suodi/edge/answer"
)

const (
	// maxRecent is for how many recent links a process that takes over requests leases.
	maxRecent = 1024
	// completeEvery is how often it looks whether its table has become complete.
	completeEvery = 10 * time.Millisecond
)

// catchUp prepares a process that takes over to serve as well as the one before it: it connects to the feed, if
// possible, and requests leases for the links that recently needed them.
func (s *Server) catchUp(ctx context.Context) {
	connecting, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	select {
	case <-s.replica.Tried():
	case <-connecting.Done():
	}
	if !s.lender.Available() {
		reason := s.replica.Health().Reason
		s.config.Logger.Warn("taking over without leases: no control node is available", "reason", reason)
		return
	}
	s.awaitComplete(ctx)
	leasing, cancel := context.WithTimeout(ctx, leasesTimeout)
	defer cancel()
	for _, answered := range s.requestRecent() {
		select {
		case <-answered:
		case <-leasing.Done():
			return
		}
	}
}

// awaitComplete waits a while for changes that the process before this one had only in memory, as on a full disk: until
// they have arrived, this one would refuse every visit.
func (s *Server) awaitComplete(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	for !s.table.Complete() {
		if !repeat.Sleep(ctx, completeEvery) {
			return
		}
	}
}

// requestRecent requests leases of the links that recently needed them. It returns a channel for each request, which is
// closed when that is answered.
func (s *Server) requestRecent() (requests []<-chan struct{}) {
	for _, key := range s.leases.Recent(maxRecent) {
		value, _ := s.table.Get(link.Bucket(key), key)
		record, err := link.CheckRecord(value)
		if err != nil || record.Counted() == 0 { // the link was deleted or replaced
			continue
		}
		answered := s.leases.Prefetch(answer.Demand{Key: key, Total: record.Counted(), Created: record.Created()})
		if answered != nil {
			requests = append(requests, answered)
		}
	}
	return requests
}
