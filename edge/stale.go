package edge

import (
	"context"
	"time"
)

// watchStaleness logs when the edge becomes stale and when it is up to date
// again.
func (s *Server) watchStaleness(ctx context.Context) {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	stale := false
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		health := s.replica.health()
		switch {
		case health.stale && !stale:
			s.config.Logger.Error("stale: changes from the control plane may be missing, serving the last known data",
				"behind", health.behind, "silence", health.silence, "reason", health.reason)
		case !health.stale && stale:
			s.config.Logger.Info("caught up with the control plane")
		}
		stale = health.stale
	}
}

// StaleSince returns since when the edge may lack changes; zero: it is not stale.
func (r *replica) StaleSince() time.Time { return r.health().since }

// Counts returns the counters that the list of edges shows beside the filters.
func (r *replica) Counts() (visits, failures, repaired uint64, lastError string) {
	for i := range r.server.visits {
		count := &r.server.visits[i].count
		for a := range count.answers {
			n := count.answers[a].Load()
			visits += n
			switch answer(a) {
			case answerUnusable, answerEmpty, answerPanic, answerIncomplete:
				failures += n
			}
		}
	}
	if !r.server.table.Complete() {
		lastError = lostChanges
	} else if err := r.health().filterErr; err != nil {
		lastError = err.Error()
	} else if len(r.DamagedBuckets()) > 0 {
		lastError = damagedLinks
	} else if err := r.server.table.Saving(); err != nil {
		lastError = "cannot save links to disk: " + err.Error()
	} else if r.server.clicks != nil && r.server.clicks.Stats().DiskFull {
		lastError = "cannot write clicks to disk: if the process ends, unsent ones are lost"
	} else if proxy := r.server.hiding.Load(); proxy != nil {
		lastError = "the proxy " + proxy.String() + " hides visitors' addresses: add its network to the edge's proxies setting"
	}
	return visits, failures, r.repaired.Load(), lastError
}
