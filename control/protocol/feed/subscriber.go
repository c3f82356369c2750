package feed

import (
	"context"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/feed/feedpb"
)

// subscriber is one connected edge. Its receiver queues work here for its
// pusher; all queues are bounded.
type subscriber struct {
	wake   chan struct{}              // of capacity 1: wakes the pusher
	key    uint64                     // identifies it to upstreams of a relay
	edge   Edge                       // guarded by the server's mutex, as is behind
	behind map[uint64]*downstreamEdge // edges behind a relay, by the relay's keys
	// behindBytes is the size of the relay's reports of them.
	behindBytes int
	gone        chan struct{} // closed when the stream ends
	disconnect  context.CancelCauseFunc
	asked       asks
	acked       acks
	breaker     Breaker
	repairs     repairRequests

	hello               *feedpb.Hello
	leasing, collecting requests
	connectedAt         time.Time
	replaced            time.Time // when it replaced the edge's previous connection; zero: it did not
}

func newSubscriber(hello *feedpb.Hello, now time.Time) *subscriber {
	come := make(chan struct{}, 1)
	atOnce := func(edge, relay int) int {
		if hello.GetRelay() {
			return relay
		}
		return edge
	}
	return &subscriber{
		wake: come, gone: make(chan struct{}), asked: newAsks(come), acked: acks{wake: come}, repairs: repairRequests{wake: come},
		edge: Edge{
			ID: hello.GetEdgeId(), Version: hello.GetVersion(), ConnectedAt: now,
			Boot: hello.GetBoot(), Answers: hello.GetAnswers(), Relay: hello.GetRelay(), IOUring: hello.GetIoUring(),
			Level: Level(hello.GetLevel()),
		},
		behind: map[uint64]*downstreamEdge{}, connectedAt: time.Now(), hello: hello,
		leasing: newRequests(come, atOnce(maxLeasing, maxLeasingRelay)), collecting: newRequests(come, atOnce(maxCollecting, maxCollectingRelay)),
	}
}

// acks holds the last acknowledgement that the pusher has not processed.
type acks struct {
	wake chan<- struct{} // the subscriber's

	mu   sync.Mutex
	last *feedpb.Ack
}

func (a *acks) put(ack *feedpb.Ack) {
	a.mu.Lock()
	a.last = ack
	a.mu.Unlock()
	wakeUp(a.wake)
}

func (a *acks) take() *feedpb.Ack {
	a.mu.Lock()
	defer a.mu.Unlock()
	ack := a.last
	a.last = nil
	return ack
}

func wakeUp(come chan<- struct{}) {
	select {
	case come <- struct{}{}:
	default: // already signalled
	}
}

// repairRequests holds the buckets and digests that the edge requested to
// repair its data.
type repairRequests struct {
	wake chan<- struct{} // the subscriber's

	mu      sync.Mutex
	buckets []uint16
	digests bool
}

func (w *repairRequests) fetch(buckets []uint32) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.buckets)+len(buckets) > maxFetch {
		return status.Errorf(codes.ResourceExhausted, "fetch: more than %d buckets are pending", maxFetch)
	}
	for _, number := range buckets {
		if number >= Buckets {
			return status.Errorf(codes.InvalidArgument, "fetch: bucket %d: must be less than %d", number, Buckets)
		}
		w.buckets = append(w.buckets, uint16(number))
	}
	wakeUp(w.wake)
	return nil
}

func (w *repairRequests) compare() {
	w.mu.Lock()
	w.digests = true
	w.mu.Unlock()
	wakeUp(w.wake)
}

// take returns the next requested bucket, if any, and whether digests were
// requested.
func (w *repairRequests) take() (number uint16, fetch, compare bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	compare, w.digests = w.digests, false
	if len(w.buckets) > 0 {
		number, fetch = w.buckets[0], true
		w.buckets = w.buckets[1:]
	}
	if len(w.buckets) > 0 {
		wakeUp(w.wake)
	}
	return number, fetch, compare
}

// asks holds the asks that are pending at an edge: first queued for its pusher,
// the only goroutine that sends to it, then waiting for their answers.
type asks struct {
	wake chan<- struct{} // the subscriber's

	mu      sync.Mutex
	last    uint64
	unsent  []*feedpb.Ask
	waiting map[uint64]chan *feedpb.Answer
}

func newAsks(come chan<- struct{}) asks {
	return asks{wake: come, waiting: map[uint64]chan *feedpb.Answer{}}
}

// begin queues an ask, whose ID it sets, and returns a channel for its answer.
func (a *asks) begin(ask *feedpb.Ask) (<-chan *feedpb.Answer, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.waiting) >= maxAsks {
		return nil, ErrBusy
	}
	a.last++
	ask.Id = a.last
	answered := make(chan *feedpb.Answer, 1)
	a.waiting[ask.Id] = answered
	a.unsent = append(a.unsent, ask)
	wakeUp(a.wake)
	return answered, nil
}

// end removes an ask.
func (a *asks) end(ask *feedpb.Ask) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.waiting, ask.GetId())
	a.unsent = slices.DeleteFunc(a.unsent, func(other *feedpb.Ask) bool { return other == ask })
}

// take returns the asks to send.
func (a *asks) take() []*feedpb.Ask {
	a.mu.Lock()
	defer a.mu.Unlock()
	unsent := a.unsent
	a.unsent = nil
	return unsent
}

// answer passes an answer to its caller, if it is still waiting.
func (a *asks) answer(answer *feedpb.Answer) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if waiting, ok := a.waiting[answer.GetId()]; ok {
		waiting <- answer
		delete(a.waiting, answer.GetId())
	}
}
