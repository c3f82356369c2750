package feed

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// hub produces the messages that all subscribers share: frames of the source's deltas and
// heartbeats. It runs while there are subscribers. A relay's hub produces nothing: it forwards
// what the relay receives.
type hub struct {
	config  ServerConfig
	builder frameBuilder
	history frameHistory
	work    sharedWork

	subscribers   atomic.Int64
	onLostCluster func() // called instead of each heartbeat while the source has lost its cluster

	mu        sync.Mutex
	ring      frameRing
	heartbeat *sealedHeartbeat
	standing  feedpb.Standing // of a control node, as its edges are told
	changed   chan struct{}   // closed and replaced with every frame, heartbeat and standing
	signers   map[string][]byte
	digests   *bucketDigests // nil on a relay, which forwards its upstream's digests
}

func newHub(config ServerConfig) *hub {
	h := &hub{config: config, changed: make(chan struct{}), signers: map[string][]byte{}}
	h.builder = frameBuilder{source: config.Source, signer: config.Signer, limit: config.BatchSize}
	h.history = frameHistory{builder: &h.builder, limit: config.KeepBytes / 4}
	h.ring.limit = config.KeepBytes
	if !config.Relay {
		h.digests = newBucketDigests(config.Source)
	}
	if config.Relay {
		if head, err := config.Source.Head(); err == nil {
			h.ring.reset(head)
		}
	}
	return h
}

// addCertificate stores a certificate for subscribers that do not have it yet.
func (h *hub) addCertificate(certificate []byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.signers) < maxSigners {
		h.signers[signerID(certificate)] = certificate
	}
}

// certificate returns the certificate with an ID: that of this node's signer, a
// previous one, or one that a relay received.
func (h *hub) certificate(id string) []byte {
	h.mu.Lock()
	defer h.mu.Unlock()
	if known, ok := h.signers[id]; ok || h.config.Signer == nil {
		return known
	}
	certificate := h.config.Signer.Certificate()
	if signerID(certificate) != id {
		return nil
	}
	h.signers[id] = certificate
	return certificate
}

// join adds a subscriber; leave removes one.
func (h *hub) join() (err error) {
	h.subscribers.Add(1)
	defer func() {
		if err != nil {
			h.subscribers.Add(-1)
		}
	}()
	return h.work.join(func(ctx context.Context, goroutines *sync.WaitGroup) error {
		if h.config.Relay {
			return nil
		}
		head, err := h.config.Source.Head()
		if err != nil {
			return err
		}
		h.restart(head)
		if err := h.refreshHeartbeat(); err != nil {
			return err
		}
		goroutines.Go(func() { h.follow(ctx) })
		goroutines.Go(func() { h.heartbeatLoop(ctx) })
		goroutines.Go(func() { h.digests.run(ctx) })
		return nil
	})
}

func (h *hub) leave() {
	h.subscribers.Add(-1)
	h.work.leave()
}

// windowPerSubscriber is the approximate CPU time per frame and subscriber: many
// subscribers widen the window.
const windowPerSubscriber = 25 * time.Microsecond

func (h *hub) window() time.Duration {
	return max(h.config.Window, time.Duration(h.subscribers.Load())*windowPerSubscriber)
}

// follow builds frames of changes. The first change after a pause is sent
// immediately; later ones within the window are sent together.
func (h *hub) follow(ctx context.Context) {
	var last time.Time
	for ctx.Err() == nil {
		err := h.config.Source.Wait(ctx, h.headNow())
		if err == nil {
			if !repeat.Sleep(ctx, h.window()-time.Since(last)) {
				return
			}
			last = time.Now()
			err = h.buildFrames()
		}
		if err != nil && ctx.Err() == nil {
			if !errors.Is(err, context.Canceled) { // the source is closing, and so are we
				h.config.Logger.Error("cannot read changes", "error", err)
			}
			repeat.Sleep(ctx, time.Second)
		}
	}
}

func (h *hub) headNow() link.Revision {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.ring.head()
}

// buildFrames builds frames of all new deltas.
func (h *hub) buildFrames() error {
	for {
		f, err := h.builder.next(h.headNow(), false)
		if errors.Is(err, ErrCompacted) { // no subscriber could continue from here
			head, err := h.config.Source.Head()
			if err != nil {
				return err
			}
			h.restart(head)
			return nil
		}
		if err != nil || f == nil {
			return err
		}
		h.digests.changed(f.revision, f.buckets)
		h.push(f)
	}
}

// restart restarts the ring at a revision.
func (h *hub) restart(at link.Revision) {
	if h.digests != nil {
		h.digests.restart(at)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ring.reset(at)
	h.notify()
}

// oldest returns the oldest revision that the ring can continue from.
func (h *hub) oldest() link.Revision {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.ring.from
}

// keepFrames keeps a relay's frames after a revision, or all frames if it is zero, until
// release: an edge needs them after its snapshot. A control node can build them again.
func (h *hub) keepFrames(edge *pusher, after link.Revision) {
	if !h.config.Relay {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if after.IsZero() {
		after = h.ring.from
	}
	if h.ring.needed == nil {
		h.ring.needed = map[*pusher]link.Revision{}
	}
	h.ring.needed[edge] = after
}

// release ends keepFrames.
func (h *hub) release(edge *pusher) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.ring.needed, edge)
	h.ring.evict()
}

// push adds a frame that follows the ring's head.
func (h *hub) push(f *frame) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f.made = time.Now()
	h.ring.push(f)
	h.notify()
}

// notify wakes subscribers; the mutex is held.
func (h *hub) notify() {
	close(h.changed)
	h.changed = make(chan struct{})
}

// latest returns a channel that is closed with the next frame or heartbeat, and the last
// heartbeat.
func (h *hub) latest() (<-chan struct{}, *sealedHeartbeat) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.changed, h.heartbeat
}

// after returns the next frame for a subscriber, nil when there is none.
// ErrCompacted says that it needs a snapshot.
func (h *hub) after(revision link.Revision) (*frame, error) {
	h.mu.Lock()
	f, covered := h.ring.after(revision)
	h.mu.Unlock()
	switch {
	case covered:
	case h.config.Relay:
		return nil, ErrCompacted
	default:
		var err error
		if f, err = h.history.after(revision); err != nil {
			return nil, err
		}
	}
	if f != nil && f.unsendable() {
		return nil, ErrCompacted
	}
	return f, nil
}

// isLost reports whether an edge's revision is from a history that the cluster lost
// in a restore: heartbeats have a later epoch than the edge's, and this server is
// up to date with the head of that epoch.
func (h *hub) isLost(held, head link.Revision) bool {
	_, last := h.latest()
	if last == nil || last.heartbeat.GetEpoch() <= held.Epoch {
		return false
	}
	return held.Compare(head) > 0 && head.Compare(ToRevision(last.heartbeat.GetHead())) >= 0
}

// since returns the time of the first change after a revision, zero when there
// is none. If the revision is older than the ring, the time of its
// acknowledgement is the best estimate.
func (h *hub) since(revision link.Revision, acknowledged time.Time) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	f, covered := h.ring.after(revision)
	switch {
	case !covered:
		return acknowledged
	case f == nil:
		return time.Time{}
	}
	return f.made
}

// sharedWork runs goroutines while there are users.
type sharedWork struct {
	mu         sync.Mutex
	users      int
	cancel     context.CancelFunc
	goroutines sync.WaitGroup
}

// join starts the goroutines for the first user.
func (w *sharedWork) join(start func(ctx context.Context, goroutines *sync.WaitGroup) error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.users == 0 {
		ctx, cancel := context.WithCancel(context.Background())
		if err := start(ctx, &w.goroutines); err != nil {
			cancel()
			return err
		}
		w.cancel = cancel
	}
	w.users++
	return nil
}

// leave stops the goroutines when the last user leaves, and waits for them.
func (w *sharedWork) leave() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.users--; w.users == 0 {
		w.cancel()
		w.goroutines.Wait()
	}
}
