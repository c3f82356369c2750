package feed

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

const (
	// lookTick is how often an edge checks whether its upstream still serves it well. It costs
	// no message.
	lookTick = 100 * time.Millisecond
	// doubtAfter is how long an upstream may be silent until the edge asks around; heartbeats
	// come every second.
	doubtAfter = 1200 * time.Millisecond
	// lookEvery is how often an edge asks another upstream while all is well: at this interval a
	// thousand edges take well under a hundredth of a core.
	lookEvery = 5 * time.Second
	// lagging is how long an upstream may lack a change that another has.
	lagging = 2 * time.Second
	// minDoubtPause and maxDoubtPause are the pauses between rounds of looks while no other
	// upstream is better.
	minDoubtPause = 250 * time.Millisecond
	maxDoubtPause = 5 * time.Second
)

// The reasons to leave an upstream.
const (
	reasonDead   = "the upstream is not responding, but another one is"
	reasonWorse  = "the upstream cannot follow the cluster or its disk is full, and another one is in better condition"
	reasonLagged = "the upstream is missing changes that another one has"
)

// Observer is a Replica that wants to know the newest revision that any upstream has.
type Observer interface {
	// Observe reports a revision that an upstream has which the edge does not follow, and the
	// cluster's epoch; 0: unknown. It is called from any goroutine.
	Observe(head link.Revision, epoch uint32)
}

// hearing is what an edge hears from the upstream that it follows.
type hearing struct {
	since    atomic.Int64 // when it began to wait for a message, Unix nanoseconds; 0: it does not
	standing atomic.Int32 // as the upstream reported it

	mu    sync.Mutex
	head  link.Revision // announced by heartbeats
	epoch uint32
}

func (h *hearing) begin() { h.since.Store(time.Now().UnixNano()) }
func (h *hearing) end()   { h.since.Store(0) }

// silence returns how long the edge has been waiting for a message.
func (h *hearing) silence() time.Duration {
	since := h.since.Load()
	if since == 0 {
		return 0
	}
	return time.Since(time.Unix(0, since))
}

// heartbeat notes what a heartbeat announces, when it arrives: it may be applied much later. Its
// signature is checked then.
func (h *hearing) heartbeat(message *feedpb.ControlMessage) {
	beat := message.GetHeartbeat()
	if sealed := message.GetBeat(); sealed != nil {
		beat = &feedpb.Heartbeat{}
		if proto.Unmarshal(sealed.GetPayload(), beat) != nil {
			return
		}
	}
	if beat == nil {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.head, h.epoch = ToRevision(beat.GetHead()), beat.GetEpoch()
}

// lacks reports whether the upstream has not announced a revision that another has.
func (h *hearing) lacks(other sight) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return !h.head.IsZero() && other.GetEpoch() >= h.epoch && h.head.Compare(ToRevision(other.GetHead())) < 0
}

// exceeds reports whether the upstream has announced a revision that another lacks. Of an older
// upstream that is unknown.
func (h *hearing) exceeds(other sight) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return other.GetHead() != nil && ToRevision(other.GetHead()).Compare(h.head) < 0
}

// lookout watches the upstream that an edge follows and those that it could follow, and leaves it
// for a better one. It stays with the upstream while no other is better, however bad that one is.
type lookout struct {
	upstreams *upstreams
	at        int // the upstream that the edge follows
	hearing   *hearing
	replica   Replica
	busy      func() bool             // the edge takes a snapshot, which a move would interrupt
	leave     context.CancelCauseFunc // ends the connection

	next      time.Time     // when to look next while all is well
	spare     int           // whom to ask then
	doubting  bool          // the upstream is silent, or says that others may be better
	retry     time.Time     // when to look next in doubt
	pause     time.Duration // after that
	back      time.Time     // when to try to return
	ahead     sight         // has a revision that the upstream lacks; not alive: none
	aheadFrom time.Time
}

func (l *lookout) run(ctx context.Context) {
	ticker := time.NewTicker(lookTick)
	defer ticker.Stop()
	now := time.Now()
	_, returning := l.upstreams.waits(now)
	l.next, l.back = now.Add(rand.N(lookEvery)), now.Add(returning)
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		if why := l.check(ctx, time.Now()); why != nil {
			l.leave(why)
			return
		}
	}
}

// check returns why to leave the upstream; nil: it stays.
func (l *lookout) check(ctx context.Context, now time.Time) error {
	silence, standing := l.hearing.silence(), feedpb.Standing(l.hearing.standing.Load())
	if silence >= l.upstreams.config.Silence && standing != feedpb.Standing_STANDING_BEHIND {
		return errSilence
	}
	switch {
	case len(l.upstreams.config.Upstreams) == 1:
	case silence >= doubtAfter || standing != feedpb.Standing_STANDING_UNSPECIFIED:
		if !l.doubting { // not all edges at the same moment
			l.doubting, l.pause, l.retry = true, minDoubtPause, now.Add(rand.N(minDoubtPause))
		}
		if now.After(l.retry) {
			return l.doubt(ctx, silence >= doubtAfter)
		}
	case l.doubting:
		l.doubting = false
	case l.ahead.alive && !l.hearing.lacks(l.ahead):
		l.ahead = sight{}
	case l.ahead.alive && now.Sub(l.aheadFrom) >= lagging && !l.busy():
		return &moveError{l.ahead.upstream, reasonLagged}
	case now.After(l.next):
		l.next = now.Add(lookEvery*3/4 + rand.N(lookEvery/2)) // edges that started together spread out
		return l.compare(ctx, now)
	}
	return nil
}

// doubt asks all upstreams, and returns a move to the best of them unless the present one is as good.
func (l *lookout) doubt(ctx context.Context, silent bool) error {
	patience, _ := l.upstreams.waits(time.Now())
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan sight, len(l.upstreams.config.Upstreams))
	var looks sync.WaitGroup
	defer looks.Wait()
	defer cancel()
	for i := range l.upstreams.config.Upstreams {
		looks.Go(func() { answers <- l.upstreams.look(ctx, i, patience) })
	}
	here, best := sight{}, sight{}
	for range l.upstreams.config.Upstreams {
		answer := <-answers
		if answer.upstream != l.at {
			l.observe(answer)
		}
		switch {
		case answer.upstream == l.at:
			here = answer
		case answer.alive && (!best.alive || answer.GetStanding() < best.GetStanding()):
			best = answer
		}
		if here.alive && best.alive && best.GetStanding() < here.GetStanding() {
			return &moveError{best.upstream, reasonWorse}
		}
	}
	if ctx.Err() == nil && silent && !here.alive && best.alive && l.hearing.silence() >= doubtAfter {
		return &moveError{best.upstream, reasonDead}
	}
	l.retry = time.Now().Add(l.pause/2 + rand.N(l.pause))
	l.pause = min(2*l.pause, maxDoubtPause)
	return nil
}

// compare asks one other upstream what it has: from time to time one that is listed earlier, to
// return to it, else always the same one, which costs it the fewest connections.
func (l *lookout) compare(ctx context.Context, now time.Time) error {
	returns := l.at > 0 && now.After(l.back) && !l.busy()
	if returns {
		_, returning := l.upstreams.waits(now)
		l.back, l.spare = now.Add(returning), 0
	}
	if l.spare == l.at {
		l.spare = (l.spare + 1) % len(l.upstreams.config.Upstreams)
	}
	other := l.upstreams.look(ctx, l.spare, firstPatience)
	if !other.alive || other.GetStanding() != feedpb.Standing_STANDING_UNSPECIFIED {
		l.spare = (l.spare + 1) % len(l.upstreams.config.Upstreams)
		return nil
	}
	l.observe(other)
	if l.hearing.lacks(other) {
		l.ahead, l.aheadFrom = other, now
	}
	switch {
	case !returns || other.upstream > l.at:
	case l.hearing.exceeds(other): // perhaps only by the last moment's changes
		l.back = now
	default:
		return &moveError{other.upstream, reasonReturn}
	}
	return nil
}

// observe tells the replica what another upstream has.
func (l *lookout) observe(other sight) {
	if observer, ok := l.replica.(Observer); ok && other.GetHead() != nil {
		observer.Observe(ToRevision(other.GetHead()), other.GetEpoch())
	}
}
