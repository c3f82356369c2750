package feed

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

const (
	// downstreamInterval is how long a relay collects connects, disconnects and the revision
	// that all edges behind it have reached. It delays callers of WaitEdges.
	downstreamInterval = 20 * time.Millisecond
	// downstreamDetailInterval is how long it collects all other changes: with thousands of
	// edges, every change and every report changes all of their states.
	downstreamDetailInterval = 500 * time.Millisecond
	// maxDownstreamEdges and maxDownstreamBytes bound the edges of one message.
	maxDownstreamEdges = 1000
	maxDownstreamBytes = maxEdgeMessage / 4
	// downstreamEdgeBytes is the approximate memory overhead of an edge behind a relay.
	downstreamEdgeBytes = 512
)

// downstream reports the edges behind a relay to its upstream: all of them at first, then those
// that change.
type downstream struct {
	server   *Server
	reported map[uint64]uint64 // last reported state of each edge, by key
	whole    time.Time         // time of the last full report
	pending  bool              // there are unreported changes
	reached  link.Revision     // revision that all edges have acknowledged
	left     time.Time         // until when edges that were stopped in order are reported
}

// run reports until ctx ends or the stream breaks.
func (d *downstream) run(ctx context.Context, send func(*feedpb.EdgeMessage) error) {
	d.reported = map[uint64]uint64{}
	for {
		changed := d.server.Changed()
		for _, news := range d.updates(time.Now()) {
			if send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Downstream{Downstream: news}}) != nil {
				return // the stream is broken; the receiver handles it
			}
		}
		var due <-chan time.Time
		if d.pending {
			due = time.After(time.Until(d.whole.Add(downstreamDetailInterval)))
		}
		select {
		case <-changed:
		case <-due:
		case <-ctx.Done():
			return
		}
		if !repeat.Sleep(ctx, downstreamInterval) {
			return
		}
	}
}

// updates returns the messages to send now.
func (d *downstream) updates(now time.Time) (all []*feedpb.Downstream) {
	whole := now.Sub(d.whole) >= downstreamDetailInterval
	if whole {
		d.whole = now
	}
	states, gone, reached := d.diff(whole)
	for from, size := 0, 0; from < len(states); size = 0 {
		to := from
		for ; to < len(states) && to-from < maxDownstreamEdges && size < maxDownstreamBytes; to++ {
			size += proto.Size(states[to])
		}
		all, from = append(all, &feedpb.Downstream{Edges: states[from:to]}), to
	}
	left := d.server.left.since(d.left)
	d.left = time.Now()
	for some := range slices.Chunk(left, maxDownstreamEdges) {
		all = append(all, &feedpb.Downstream{Left: some})
	}
	for some := range slices.Chunk(gone, maxDownstreamEdges) {
		all = append(all, &feedpb.Downstream{Gone: some})
	}
	if reached.Compare(d.reached) > 0 {
		all = append(all, &feedpb.Downstream{Reached: FromRevision(reached)})
	}
	d.reached = reached
	return all
}

// diff returns new edges, with whole also changed ones, the keys of disconnected
// ones, and the revision that all edges have reached.
func (d *downstream) diff(whole bool) (states []*feedpb.EdgeState, gone []uint64, reached link.Revision) {
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	d.pending = false
	here := 0
	for key, e := range d.server.allEdges() {
		if here++; here == 1 || e.Revision.Compare(reached) < 0 {
			reached = e.Revision
		}
		last, known := d.reported[key]
		switch {
		case known && last == e.state:
		case known && !whole && len(e.Preparing) == 0: // else a caller of WaitEdges might take a change for done
			d.pending = true
		default:
			d.reported[key] = e.state
			states = append(states, e.toProto(key))
		}
	}
	if here == len(d.reported) {
		return states, nil, reached
	}
	left := maps.Clone(d.reported)
	for key := range d.server.allEdges() {
		delete(left, key)
	}
	for key := range left {
		delete(d.reported, key)
		gone = append(gone, key)
	}
	return states, gone, reached
}

// allEdges iterates over the edges behind the server, with keys that are stable while
// they are connected. The mutex is held.
func (s *Server) allEdges() iter.Seq2[uint64, *Edge] {
	return func(yield func(uint64, *Edge) bool) {
		for sub := range s.edges {
			if !yield(sub.key, &sub.edge) {
				return
			}
			for _, b := range sub.behind {
				if !yield(b.key, &b.edge) {
					return
				}
			}
		}
	}
}

// markChanged gives an edge a new state number. The mutex is held.
func (s *Server) markChanged(e *Edge) {
	s.lastState++
	e.state = s.lastState
}

// toProto encodes the edge for an upstream.
func (e *Edge) toProto(key uint64) *feedpb.EdgeState {
	acknowledged := int64(0) // nothing yet
	if !e.AcknowledgedAt.IsZero() {
		acknowledged = e.AcknowledgedAt.UnixNano()
	}
	return &feedpb.EdgeState{
		Key: key, Id: e.ID, Via: e.Via, Version: e.Version, ConnectedAt: e.ConnectedAt.UnixNano(),
		Revision: FromRevision(e.Revision), Boot: e.Boot, Filters: e.Filters, Report: e.report, Relay: e.Relay,
		AcknowledgedAt: acknowledged, IoUring: e.IOUring, Preparing: fromRevisions(e.Preparing), Level: uint32(e.Level),
	}
}

// downstreamEdge is an edge that follows a relay.
type downstreamEdge struct {
	key  uint64 // ours, for upstreams
	edge Edge
	size int // of the relay's last report of it
}

// updateDownstream applies a relay's report of the edges behind it.
func (s *Server) updateDownstream(sub *subscriber, news *feedpb.Downstream) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !sub.edge.Relay {
		return status.Error(codes.InvalidArgument, "downstream: the hello did not say that this edge is a relay")
	}
	for _, key := range news.GetGone() {
		if b := sub.behind[key]; b != nil {
			sub.behindBytes -= b.size
			delete(sub.behind, key)
		}
	}
	for _, id := range news.GetLeft() {
		s.left.add(id)
	}
	for _, state := range news.GetEdges() {
		if state.GetId() == "" || len(state.GetId()) > 128 || len(state.GetVia()) > maxHops {
			return status.Errorf(codes.InvalidArgument, "downstream: needs an id of 1 to 128 bytes and at most %d relays", maxHops)
		}
		size := proto.Size(state)
		if size > 2*maxStatus+maxHello {
			return status.Errorf(codes.ResourceExhausted, "downstream: %d bytes about one edge; the limit is %d", size, 2*maxStatus+maxHello)
		}
		state.Filters = truncate(state.GetFilters())
		if report := state.GetReport(); report != nil {
			report.Filters = truncate(report.GetFilters())
		}
		b := sub.behind[state.GetKey()]
		if b == nil {
			s.lastKey++
			b = &downstreamEdge{key: s.lastKey}
			sub.behind[state.GetKey()] = b
		}
		size += downstreamEdgeBytes + filterBytes*(len(state.GetFilters())+len(state.GetReport().GetFilters()))
		if sub.behindBytes += size - b.size; sub.behindBytes > 2*s.config.KeepBytes {
			return status.Errorf(codes.ResourceExhausted, "downstream: more than %d bytes about edges", 2*s.config.KeepBytes)
		}
		b.size = size
		s.left.remove(state.GetId())
		b.edge.fromProto(state, sub.edge.ID)
		s.markChanged(&b.edge)
	}
	if reached := ToRevision(news.GetReached()); !reached.IsZero() {
		for _, b := range sub.behind {
			if b.edge.Revision.Compare(reached) < 0 {
				b.edge.Revision, b.edge.AcknowledgedAt = reached, time.Now()
				s.markChanged(&b.edge)
			}
		}
	}
	s.notify()
	return nil
}

// fromProto applies a relay's report of the edge.
func (e *Edge) fromProto(state *feedpb.EdgeState, relay string) {
	at := time.Unix(0, state.GetConnectedAt())
	e.ID, e.Version, e.ConnectedAt, e.Revision = state.GetId(), state.GetVersion(), at, ToRevision(state.GetRevision())
	e.Filters, e.Boot, e.Relay, e.IOUring = state.GetFilters(), state.GetBoot(), state.GetRelay(), state.GetIoUring()
	e.Preparing = toRevisions(state.GetPreparing())
	e.Level = Level(state.GetLevel())
	e.Via = append([]string{relay}, state.GetVia()...)
	if at := state.GetAcknowledgedAt(); at > 0 { // less: nothing yet
		e.AcknowledgedAt = time.Unix(0, at)
	}
	if state.GetReport() != nil && !proto.Equal(state.GetReport(), e.report) {
		e.reported(state.GetReport())
	}
}

// reported stores the edge's last report.
func (e *Edge) reported(report *feedpb.Report) {
	now := time.Now()
	if e.Reported && report != e.report {
		e.VisitRate = rate(e.Visits, report.GetVisits(), now.Sub(e.reportAt))
		e.FailureRate = rate(e.Failures, report.GetFailures(), now.Sub(e.reportAt))
	}
	e.report, e.Reported, e.reportAt = report, true, now
	e.Tallies, e.Visits, e.Failures = report.GetFilters(), report.GetVisits(), report.GetFailures()
	e.Workers = report.GetWorkers()
	e.OriginServers = report.GetOriginServers()
	e.RedirectTime = time.Duration(report.GetRedirectTime())
	e.LastError, e.RepairedBuckets, e.StaleSince = report.GetLastError(), report.GetRepaired(), time.Time{}
	if since := report.GetStaleSince(); since != 0 {
		e.StaleSince = time.Unix(0, since)
	}
}

// rate returns the growth of a counter per second. If it decreased, it was
// reset.
func rate(before, now uint64, in time.Duration) float64 {
	if now < before {
		before = 0
	}
	return float64(now-before) / max(in.Seconds(), 0.001)
}

// reportMaxAge is the age after which rates count as zero: reports are sent
// every second while anything changes.
const reportMaxAge = 3 * time.Second

// withStatus returns the edge with its derived fields.
func (s *Server) withStatus(e Edge) Edge {
	if time.Since(e.reportAt) > reportMaxAge {
		e.VisitRate, e.FailureRate = 0, 0
	}
	last := e.AcknowledgedAt
	if last.IsZero() { // it is receiving its first snapshot
		last = e.ConnectedAt
	}
	e.BehindSince = s.hub.since(e.Revision, last)
	return e
}

// Edges returns the edges that follow this server, including those behind
// relays, sorted by ID.
func (s *Server) Edges() []Edge {
	s.mu.Lock()
	defer s.mu.Unlock()
	edges := make([]Edge, 0, len(s.edges))
	for _, e := range s.allEdges() {
		edges = append(edges, s.withStatus(*e))
	}
	slices.SortFunc(edges, func(a, b Edge) int {
		if c := strings.Compare(a.ID, b.ID); c != 0 {
			return c
		}
		return a.ConnectedAt.Compare(b.ConnectedAt)
	})
	return edges
}

// Changed returns a channel that is closed when the result of Edges changes.
func (s *Server) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}
