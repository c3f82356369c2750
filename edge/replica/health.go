package replica

import (
	"context"
	"errors"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/link"
)

// StaleAfter is how long an edge may not be known to be up to date before it is stale.
const StaleAfter = 10 * time.Second

// Health is the state of a replica.
type Health struct {
	Connected bool
	Reason    error         // why it is not connected
	Head      link.Revision // the newest that an upstream is known to have
	Silence   time.Duration // since the last heartbeat, or the start of the edge
	Behind    time.Duration // since the edge was known to be up to date
	Stale     bool          // it is behind by more than StaleAfter
	Outdated  error         // why the active filters, domains or catalog are older than those in the table
}

// Health returns the replica's state.
func (r *Replica) Health() Health {
	r.mu.Lock()
	defer r.mu.Unlock()
	behind := time.Since(r.freshness.known)
	return Health{
		Connected: r.connected,
		Reason:    r.reason,
		Head:      r.freshness.head(r.head, r.config.Epoch()),
		Silence:   time.Since(r.lastHeard),
		Behind:    behind,
		Stale:     behind > StaleAfter,
		Outdated:  errors.Join(r.routingErr, r.chainErr),
	}
}

// StaleSince implements feed.Dater.
func (r *Replica) StaleSince() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.freshness.known) <= StaleAfter {
		return time.Time{}
	}
	return r.freshness.known
}

// WatchStaleness logs when the edge becomes stale and when it is up to date again, until ctx ends.
func (r *Replica) WatchStaleness(ctx context.Context) {
	wasStale := false
	repeat.Every(ctx, time.Second, func() {
		health := r.Health()
		switch {
		case health.Stale && !wasStale:
			r.logger.Error("stale: changes from the control plane may be missing, serving the last known data",
				"behind", health.Behind, "silence", health.Silence, "reason", health.Reason)
		case !health.Stale && wasStale:
			r.logger.Info("caught up with the control plane")
		}
		wasStale = health.Stale
	})
}

// Heartbeat implements feed.Replica. It ignores old heartbeats: a relay that repeats them may be withholding changes.
func (r *Replica) Heartbeat(head link.Revision, clusterTime time.Time) {
	delay, isNew := r.config.Clock.heartbeat(clusterTime, r.receiving)
	if !isNew {
		return
	}
	r.table.ObserveHead(head)
	held, epoch := r.revision(), r.config.Epoch()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.head = head
	r.lastHeard = time.Now()
	r.freshness.heard(head, epoch, held, r.lastHeard.Add(-delay))
}

// Observe records the head of another upstream than the one that the edge follows.
func (r *Replica) Observe(head link.Revision, epoch uint32) {
	held := r.revision()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.freshness.observed(head, epoch, held, time.Now())
}

// noteHeld records that the table holds another revision.
func (r *Replica) noteHeld() {
	held := r.revision()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.freshness.holds(held)
}

// Connected implements feed.Replica.
func (r *Replica) Connected(up bool, reason error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.connected = up
	r.reason = reason
	if !up {
		r.failures++
	}
	if up || r.failures >= 2*r.config.Upstreams {
		r.markTried()
	}
}

// Tried is closed when the edge is first connected, or has failed twice for every upstream.
func (r *Replica) Tried() <-chan struct{} { return r.tried }
