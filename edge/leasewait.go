package edge

import (
	"container/list"
	"slices"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/wasm"
)

// maxLeaseWaiters is how many visits wait for a lease at a time.
const maxLeaseWaiters = 8192

// waits records how a visit has waited for leases.
type waits struct {
	times    int
	since    time.Time      // the first time
	refused  bool           // it may not wait again
	counted  []wasm.Counted // by limits of filters, before it was restarted
	verdicts int            // of filters that were counted before
}

// may reports whether the visit may wait again, given the longest total wait.
func (w *waits) may(longest time.Duration) bool {
	return !w.refused && (w.times == 0 || time.Since(w.since) < longest)
}

// waiter is a visit that waits for a lease.
type waiter struct {
	since time.Time // when it first waited, for any link
	turn  chan struct{}
}

// await waits until the link's pending request is answered and it is this visit's turn. If too
// many visits are waiting, this one may not wait again.
func (s *leases) await(c *countedLink, waited *waits) {
	defer s.waiting.Add(-1)
	if waited.times++; waited.times == 1 {
		waited.since = time.Now()
	}
	if s.waiting.Add(1) > maxLeaseWaiters {
		waited.refused = true
		return
	}
	c.mu.Lock()
	if !c.requested.Load() {
		c.mu.Unlock()
		return
	}
	w := waiter{waited.since, make(chan struct{})}
	place := c.enqueue(w)
	c.mu.Unlock()
	longest := s.wait
	if of, slot := link.CutSlot(c.key); len(slot) > 0 && of[0] != 0 { // a live code's groups are tried one after the other
		longest = max(longest, maxGroupWait)
	}
	timer := time.NewTimer(time.Until(waited.since.Add(longest)))
	defer timer.Stop()
	select {
	case <-w.turn:
	case <-timer.C:
		c.mu.Lock()
		c.waiters.Remove(place) // no effect if its turn has just come
		c.mu.Unlock()
	}
}

// enqueue inserts a visit after those that have waited longer. It may have waited here before,
// or for another group of a live code. c.mu is held.
func (c *countedLink) enqueue(w waiter) *list.Element {
	for e := c.waiters.Back(); e != nil; e = e.Prev() {
		if !w.since.Before(e.Value.(waiter).since) {
			return c.waiters.InsertAfter(w, e)
		}
	}
	return c.waiters.PushFront(w)
}

// wake resumes as many visits as the new lease has, and one more, which requests the next lease:
// thousands may wait for a few places. Without a lease, all are resumed. c.mu is held.
func (c *countedLink) wake(reply *feedpb.Lease) {
	turns := c.waiters.Len()
	if reply.GetId() != 0 {
		turns = int(min(uint64(turns), reply.GetTo()-reply.GetFrom()+1))
	}
	c.wakeFirst(turns)
}

// pass resumes the next visit in place of one that took nothing on its turn.
func (c *countedLink) pass() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wakeFirst(min(1, c.waiters.Len()))
}

// wakeFirst resumes the first n visits, in reverse order: Go runs the goroutine first that was
// woken last.
func (c *countedLink) wakeFirst(n int) {
	woken := make([]waiter, n)
	for i := range woken {
		woken[i] = c.waiters.Remove(c.waiters.Front()).(waiter)
	}
	for _, w := range slices.Backward(woken) {
		close(w.turn)
	}
}
