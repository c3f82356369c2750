package feed

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"suodi/control/protocol/feed/feedpb"
)

// maxRefusals is how many answers to refused requests may be queued.
const maxRefusals = 1024

// requests processes an edge's requests in the background and queues the answers for its
// pusher.
type requests struct {
	wake    chan<- struct{} // the subscriber's
	running chan struct{}   // holds one item for each request that is running or whose answer is queued

	mu         sync.Mutex
	unsent     []*feedpb.ControlMessage
	refused    int  // number of them that answer refused requests
	closed     bool // no more requests are started
	goroutines sync.WaitGroup
}

// newRequests returns requests that runs up to limit requests at a time.
func newRequests(wake chan<- struct{}, limit int) requests {
	return requests{wake: wake, running: make(chan struct{}, limit)}
}

// run calls do in the background and queues the message that it returns. It returns
// false when too many requests are running.
func (r *requests) run(do func() *feedpb.ControlMessage) bool {
	select {
	case r.running <- struct{}{}:
	default:
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.closed {
		r.goroutines.Go(func() { r.put(do()) })
	}
	return true
}

// close waits for running requests and prevents new ones.
func (r *requests) close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	r.goroutines.Wait()
}

func (r *requests) put(answer *feedpb.ControlMessage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unsent = append(r.unsent, answer)
	wakeUp(r.wake)
}

// refuse queues the answer to a refused request. If too many are queued, as the edge
// does not read them, it drops the answer; the edge's request then times out.
func (r *requests) refuse(answer *feedpb.ControlMessage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.refused < maxRefusals {
		r.unsent, r.refused = append(r.unsent, answer), r.refused+1
		wakeUp(r.wake)
	}
}

// take returns the queued messages.
func (r *requests) take() []*feedpb.ControlMessage {
	r.mu.Lock()
	defer r.mu.Unlock()
	for range len(r.unsent) - r.refused {
		<-r.running
	}
	unsent := r.unsent
	r.unsent, r.refused = nil, 0
	return unsent
}

// errNoUpstream says that the edge is not connected to an upstream that answers
// requests.
var errNoUpstream = errors.New("no upstream is responding at the moment")

// calls sends requests to the upstream that an edge follows, and delivers the answers
// to the callers. The zero value has no upstream.
type calls[A any] struct {
	mu      sync.Mutex
	send    func(*feedpb.EdgeMessage) error // nil: no upstream
	gone    chan struct{}                   // closed when the stream ends
	last    uint64
	waiting map[uint64]chan A
}

// begin sets the upstream's stream.
func (c *calls[A]) begin(send func(*feedpb.EdgeMessage) error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.send, c.gone, c.waiting = send, make(chan struct{}), map[uint64]chan A{}
}

// end is called when the stream has ended.
func (c *calls[A]) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.send != nil {
		close(c.gone)
	}
	c.send = nil
}

func (c *calls[A]) available() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.send != nil
}

// deliver passes an answer to its caller, if it is still waiting.
func (c *calls[A]) deliver(id uint64, answer A) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if waiting, ok := c.waiting[id]; ok {
		waiting <- answer
		delete(c.waiting, id)
	}
}

// call sends the message that encode returns for an ID, and returns its answer, or
// errNoUpstream.
func (c *calls[A]) call(ctx context.Context, encode func(id uint64) *feedpb.EdgeMessage) (answer A, err error) {
	c.mu.Lock()
	send, gone := c.send, c.gone
	if send == nil {
		c.mu.Unlock()
		return answer, errNoUpstream
	}
	c.last++
	id, answered := c.last, make(chan A, 1)
	c.waiting[id] = answered
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		delete(c.waiting, id)
		c.mu.Unlock()
	}()
	if err := send(encode(id)); err != nil {
		return answer, fmt.Errorf("%w: %w", errNoUpstream, err)
	}
	select {
	case answer := <-answered:
		return answer, nil
	case <-gone:
		return answer, errNoUpstream
	case <-ctx.Done():
		return answer, ctx.Err()
	}
}
