package feed

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	// initialSnapshotTime is the assumed duration of a snapshot before one was measured.
	initialSnapshotTime = 100 * time.Millisecond
	// minSnapshotRate is how many bytes per second an edge must receive to keep its slot
	// while others wait. Sixteen edges at this rate use 32 Mbit/s.
	minSnapshotRate = 256 << 10
)

// errPreempted disconnects an edge whose slot was given to another one.
var errPreempted = status.Error(codes.Unavailable, "the edge receives its snapshot too slowly while others wait: reconnect to resume it")

// snapshotLimiter limits how many edges take a snapshot at a time and tells the others when to
// retry, spaced at the rate at which slots become free: a fleet that connects at once does not
// retry at once. A slow edge keeps its slot until another one needs it, and resumes later.
type snapshotLimiter struct {
	limit int
	grace time.Duration // how far behind the minimum rate an edge may be

	mu          sync.Mutex
	active      map[*snapshotSlot]struct{}
	newest      time.Time     // when the last of them began
	typicalTime time.Duration // moving average of the duration of a snapshot
	deferred    []time.Time   // when rejected edges will retry
}

// snapshotSlot is an edge's slot while it takes a snapshot.
type snapshotSlot struct {
	limiter    *snapshotLimiter
	began      time.Time
	disconnect context.CancelCauseFunc

	// Guarded by the limiter's mutex:
	sent      int  // bytes
	resumable bool // it has received whole buckets in this slot, and can resume after them
}

func newSnapshotLimiter(most int, grace time.Duration) snapshotLimiter {
	return snapshotLimiter{limit: most, grace: grace, active: map[*snapshotSlot]struct{}{}, typicalTime: initialSnapshotTime}
}

// begin returns a slot, if necessary by disconnecting an edge that is too slow. Without a
// free slot it returns nil and when to retry.
func (t *snapshotLimiter) begin(now time.Time, disconnect context.CancelCauseFunc) (mine *snapshotSlot, after time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.active) >= t.limit {
		slow := t.slowest(now)
		if slow == nil {
			return nil, t.retryAfter(now)
		}
		delete(t.active, slow)
		slow.disconnect(errPreempted)
	}
	mine = &snapshotSlot{limiter: t, began: now, disconnect: disconnect}
	t.active[mine], t.newest = struct{}{}, now
	return mine, 0
}

// slowest returns the edge furthest behind the minimum rate, nil if none is too slow. The mutex is
// held.
func (t *snapshotLimiter) slowest(now time.Time) (slow *snapshotSlot) {
	most := t.grace
	for one := range t.active {
		due := time.Duration(float64(one.sent) / minSnapshotRate * float64(time.Second))
		late := now.Sub(one.began) - due
		if !one.resumable { // it would have to start over, perhaps each time
			late -= snapshotStall * t.grace
		}
		if late > most {
			slow, most = one, late
		}
	}
	return slow
}

// retryAfter returns when the next rejected edge should retry. The mutex is held.
func (t *snapshotLimiter) retryAfter(now time.Time) (after time.Duration) {
	t.deferred = slices.DeleteFunc(t.deferred, func(again time.Time) bool { return !again.After(now) })
	each := max(t.typicalTime, now.Sub(t.newest)) / time.Duration(t.limit)
	after = time.Duration(len(t.deferred)+1) * each
	if after > maxRetryAfter { // the queue is longer than edges wait
		after = maxRetryAfter/2 + rand.N(maxRetryAfter/2)
	}
	t.deferred = append(t.deferred, now.Add(after))
	return after
}

// addSent counts bytes sent to the edge.
func (t *snapshotSlot) addSent(bytes int) {
	t.limiter.mu.Lock()
	defer t.limiter.mu.Unlock()
	t.sent += bytes
}

// markResumable records that the edge has received a whole bucket, after which it can resume.
func (t *snapshotSlot) markResumable() {
	t.limiter.mu.Lock()
	defer t.limiter.mu.Unlock()
	t.resumable = true
}

// end releases the slot.
func (t *snapshotSlot) end() {
	t.limiter.mu.Lock()
	defer t.limiter.mu.Unlock()
	delete(t.limiter.active, t)
	t.limiter.typicalTime += (time.Since(t.began) - t.limiter.typicalTime) / 4
}
