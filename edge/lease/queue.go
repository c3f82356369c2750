package lease

import (
	"container/list"
	"slices"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/answer"
)

// maxWaiters is how many visits may wait for leases at a time.
const maxWaiters = 8192

// waiter is a visit that waits for a lease.
type waiter struct {
	since time.Time // when it first waited, for any link
	turn  chan struct{}
}

// Wait implements answer.LeaseQueue.
func (c *countedLink) Wait(since time.Time) (admitted bool) {
	waiters := c.owner.waiters.Add(1)
	defer c.owner.waiters.Add(-1)
	if waiters > maxWaiters {
		return false
	}
	c.mu.Lock()
	if !c.requested.Load() { // it has been answered meanwhile
		c.mu.Unlock()
		return true
	}
	w := waiter{since: since, turn: make(chan struct{})}
	place := c.enqueue(w)
	c.mu.Unlock()

	timer := time.NewTimer(time.Until(since.Add(c.longestWait())))
	defer timer.Stop()
	select {
	case <-w.turn:
	case <-timer.C:
		c.mu.Lock()
		c.waiters.Remove(place) // has no effect if its turn has just come
		c.mu.Unlock()
	}
	return true
}

// longestWait returns how long a visit waits in all. A live code's groups are tried one after the other, so that may
// take longer. The keys of filters' limits look like those of groups, but have no domain.
func (c *countedLink) longestWait() time.Duration {
	linkKey, group := link.CutSlot(c.key)
	if len(group) > 0 && linkKey[0] != 0 {
		return max(c.owner.config.Wait, answer.MaxGroupWait)
	}
	return c.owner.config.Wait
}

// enqueue inserts a visit after those that have waited longer. It may have waited here before, or for another group of
// a live code. The mutex is held.
func (c *countedLink) enqueue(w waiter) *list.Element {
	for other := c.waiters.Back(); other != nil; other = other.Prev() {
		if !w.since.Before(other.Value.(waiter).since) {
			return c.waiters.InsertAfter(w, other)
		}
	}
	return c.waiters.PushFront(w)
}

// Pass implements answer.LeaseQueue.
func (c *countedLink) Pass() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wakeFirst(min(1, c.waiters.Len()))
}

// wake resumes as many visits as the new lease has, and one more, which requests the next lease: thousands may wait for
// a few places. Without a lease, all are resumed. The mutex is held.
func (c *countedLink) wake(reply *feedpb.Lease) {
	turns := uint64(c.waiters.Len())
	if isGranted(reply) {
		turns = min(turns, reply.GetTo()-reply.GetFrom()+1)
	}
	c.wakeFirst(int(turns))
}

// wakeFirst resumes the first visits. It does so in reverse order, because Go runs the goroutine first that was woken
// last. The mutex is held.
func (c *countedLink) wakeFirst(count int) {
	woken := make([]waiter, count)
	for i := range woken {
		woken[i] = c.waiters.Remove(c.waiters.Front()).(waiter)
	}
	for _, w := range slices.Backward(woken) {
		close(w.turn)
	}
}
