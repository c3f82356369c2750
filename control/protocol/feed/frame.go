package feed

import (
	"errors"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

const (
	// frameBytes is the maximum size of a frame's deltas in bytes, unless a
	// single delta is larger.
	frameBytes = 256 << 10
	// frameAlign makes older frames end at indexes that are multiples of it, so
	// that edges at different revisions soon share frames.
	frameAlign = 256
)

// frame is a sequence of consecutive deltas, encoded and sealed once for all
// subscribers. It is immutable.
type frame struct {
	sealedMessage
	previous, revision link.Revision
	positions          []link.Revision // revisions of its deltas; the last one is revision
	made               time.Time       // set only in a ring
	buckets            []uint16        // changed buckets, perhaps with duplicates
}

// positionsOf returns the revisions of deltas.
func positionsOf(deltas []*feedpb.Delta) []link.Revision {
	positions := make([]link.Revision, len(deltas))
	for i, d := range deltas {
		positions[i] = ToRevision(d.GetRevision())
	}
	return positions
}

// unsendable reports whether the frame is a change that is too large for a
// message: edges need a snapshot, which is sent in parts, to get past it.
func (f *frame) unsendable() bool { return f.message == nil }

// tooLarge reports whether a delta does not fit into a message.
func tooLarge(delta *feedpb.Delta) bool { return proto.Size(delta) > maxMessage-64<<10 }

// frameBuilder builds frames from a source's deltas.
type frameBuilder struct {
	source Source
	signer Signer
	limit  int // maximum number of deltas per frame
}

// next returns a frame of the deltas after a revision, nil if there are none. An aligned frame
// ends at a multiple of frameAlign, so that edges share frames.
func (b *frameBuilder) next(after link.Revision, aligned bool) (*frame, error) {
	bound := &feedpb.Frame{Previous: FromRevision(after)}
	size, large := 0, (*feedpb.Delta)(nil)
	var buckets []uint16
	err := b.source.Deltas(after, func(delta *feedpb.Delta) bool {
		bytes := proto.Size(delta)
		switch {
		case len(bound.Deltas) > 0 && size+bytes > frameBytes:
			return false
		case tooLarge(delta):
			if len(bound.Deltas) == 0 {
				large, buckets = delta, appendBuckets(nil, delta)
			}
			return false
		}
		bound.Deltas = append(bound.Deltas, delta)
		size += bytes
		buckets = appendBuckets(buckets, delta)
		return len(bound.Deltas) < b.limit && (!aligned || delta.GetRevision().GetIndex()%frameAlign != 0)
	})
	if err != nil {
		return nil, err
	}
	if large != nil {
		return &frame{previous: after, revision: ToRevision(large.GetRevision()), buckets: buckets}, nil
	}
	if len(bound.Deltas) == 0 {
		return nil, nil
	}
	bound.Revision = bound.Deltas[len(bound.Deltas)-1].GetRevision()
	f := &frame{previous: after, revision: ToRevision(bound.GetRevision()), positions: positionsOf(bound.Deltas), buckets: buckets}
	f.sealedMessage, err = sealAndPack(b.signer, sealFrame, bound)
	return f, err
}

func appendBuckets(to []uint16, delta *feedpb.Delta) []uint16 {
	for _, e := range delta.GetEntries() {
		if n := uint16(e.GetBucket()); len(to) == 0 || to[len(to)-1] != n {
			to = append(to, n)
		}
	}
	return to
}

// maxNeededBytes bounds the frames that a ring keeps beyond its limit, for edges that
// need them after a snapshot. The control plane keeps as much of its changes.
const maxNeededBytes = 256 << 20

// frameRing holds the newest frames, which are consecutive.
type frameRing struct {
	frames []*frame
	size   int           // bytes
	limit  int           // bytes
	from   link.Revision // previous revision of the oldest frame; the head if there are no frames
	// needed is the revision after which each edge will need the frames that follow.
	needed map[*pusher]link.Revision
}

// head is the revision of the newest frame.
func (r *frameRing) head() link.Revision {
	if len(r.frames) == 0 {
		return r.from
	}
	return r.frames[len(r.frames)-1].revision
}

// reset empties the ring and sets its start to a revision.
func (r *frameRing) reset(at link.Revision) { r.frames, r.size, r.from = nil, 0, at }

// push adds a frame that follows the head. An unsendable frame restarts the ring after
// it, as no edge can continue from before it.
func (r *frameRing) push(f *frame) {
	if f.unsendable() {
		r.reset(f.revision)
		return
	}
	r.frames = append(r.frames, f)
	r.size += len(f.message)
	r.evict()
}

// evict removes the oldest frames above the size limit, but never the newest, and no
// needed ones below maxNeededBytes.
func (r *frameRing) evict() {
	needed := r.head()
	for _, after := range r.needed {
		if after.Compare(r.from) >= 0 && after.Compare(needed) < 0 { // else some of them are gone already
			needed = after
		}
	}
	gone := 0
	for r.size > r.limit && gone < len(r.frames)-1 && (r.frames[gone].revision.Compare(needed) <= 0 || r.size > maxNeededBytes) {
		r.size -= len(r.frames[gone].message)
		gone++
	}
	if gone > 0 {
		r.from = r.frames[gone-1].revision
		r.frames = slices.Delete(r.frames, 0, gone)
	}
}

// after returns the frame that continues from a revision, nil if that is the head.
// covered is false if the revision is not a position of the ring's deltas: it is
// older than the ring, or from a history that the cluster lost in a restore. The
// frame may begin with deltas that the subscriber has.
func (r *frameRing) after(revision link.Revision) (f *frame, covered bool) {
	next, _ := slices.BinarySearchFunc(r.frames, revision, func(f *frame, held link.Revision) int {
		if f.revision.Compare(held) > 0 {
			return 1
		}
		return -1
	})
	if next == len(r.frames) {
		return nil, revision == r.head()
	}
	f = r.frames[next]
	return f, revision == f.previous || slices.Contains(f.positions, revision)
}

// frameHistory holds older frames, built from the source's deltas on demand and cached for other
// edges that are equally far behind. Frames are built one at a time: waiting callers mostly need
// the same one.
type frameHistory struct {
	builder *frameBuilder

	mu     sync.Mutex
	frames map[link.Revision]*frame // by previous revision
	order  []link.Revision          // oldest first
	size   int
	limit  int // bytes
}

// after is like frameRing.after for all deltas that the source keeps;
// ErrCompacted if they do not reach back to the revision.
func (h *frameHistory) after(revision link.Revision) (*frame, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if f, ok := h.frames[revision]; ok {
		return f, nil
	}
	f, err := h.builder.next(revision, true)
	if err != nil || f == nil {
		return nil, err
	}
	if h.frames == nil {
		h.frames = map[link.Revision]*frame{}
	}
	h.frames[revision], h.order, h.size = f, append(h.order, revision), h.size+len(f.message)
	for h.size > h.limit && len(h.order) > 1 {
		h.size -= len(h.frames[h.order[0]].message)
		delete(h.frames, h.order[0])
		h.order = slices.Delete(h.order, 0, 1)
	}
	return f, nil
}

// errTooFarBehind disconnects an edge that needs a snapshot to continue.
var errTooFarBehind = errors.New("too far behind: reconnect for a snapshot")
