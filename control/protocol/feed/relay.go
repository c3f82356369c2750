package feed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// maxHops is how many relays may be between the control plane and an edge.
const maxHops = 8

// errUpstream says that a relay cannot get a bucket from its upstream.
var errUpstream = status.Error(codes.Unavailable, "the relay has lost its upstream: retry later")

// upstreamLink holds a relay's connection to its own upstream.
type upstreamLink struct {
	mu      sync.Mutex
	path    []string // relays: this one, then those above it
	fetch   func(bucket uint16) error
	waiting map[uint16]*pendingChunk
}

// pendingChunk is a bucket that was requested from the upstream.
type pendingChunk struct {
	chunk chunk
	done  chan struct{}
	err   error // once done
}

// followUpstream sets the upstream of the relay with the given ID; via are the
// relays above it. It fails if the upstream follows the relay itself. The ring
// continues from the replica's revision.
func (s *Server) followUpstream(id string, via []string, held link.Revision, fetch func(bucket uint16) error) error {
	switch {
	case slices.Contains(via, id):
		return fmt.Errorf("the upstream itself follows this relay: %v", via)
	case len(via) >= maxHops:
		return fmt.Errorf("the upstream is behind %d relays; the limit is %d", len(via), maxHops-1)
	}
	s.upstream.mu.Lock()
	s.upstream.path, s.upstream.fetch = append([]string{id}, via...), fetch
	s.upstream.mu.Unlock()
	if s.hub.headNow() != held {
		s.hub.restart(held)
	}
	return nil
}

// leaveUpstream is called when the relay loses its upstream.
func (s *Server) leaveUpstream(id string) {
	p := &s.upstream
	p.mu.Lock()
	defer p.mu.Unlock()
	p.path, p.fetch = []string{id}, nil
	for _, w := range p.waiting {
		w.err = errUpstream
		close(w.done)
	}
	p.waiting = nil
}

// via returns the relays between the control plane and this server's edges.
func (s *Server) via() []string {
	s.upstream.mu.Lock()
	defer s.upstream.mu.Unlock()
	return s.upstream.path
}

// relayFrame forwards a frame that the relay has applied.
func (s *Server) relayFrame(sealed *feedpb.Sealed, content *feedpb.Frame) error {
	head, previous, revision := s.hub.headNow(), ToRevision(content.GetPrevious()), ToRevision(content.GetRevision())
	if revision.Compare(head) <= 0 {
		return nil // from another upstream, which is behind
	}
	if previous.Compare(head) > 0 {
		s.hub.restart(previous)
	}
	f := &frame{previous: previous, revision: revision, positions: positionsOf(content.GetDeltas())}
	var err error
	if f.sealedMessage, err = pack(sealFrame, sealed); err == nil {
		s.hub.push(f)
	}
	return err
}

func (s *Server) relayHeartbeat(sealed *feedpb.Sealed, heartbeat *feedpb.Heartbeat) error {
	b := &sealedHeartbeat{heartbeat: heartbeat, made: time.Now()}
	var err error
	if b.sealedMessage, err = pack(sealHeartbeat, sealed); err == nil {
		s.hub.publishHeartbeat(b)
	}
	return err
}

// relayChunkPart collects a part of a bucket that was requested from the upstream.
func (s *Server) relayChunkPart(sealed *feedpb.Sealed, part *feedpb.Bucket) error {
	p := &s.upstream
	p.mu.Lock()
	defer p.mu.Unlock()
	w := p.waiting[uint16(part.GetNumber())]
	if w == nil {
		return nil
	}
	message, err := pack(sealChunk, sealed)
	if err != nil {
		return err
	}
	if part.GetPart() == 0 {
		w.chunk = chunk{revision: ToRevision(part.GetRevision()), made: time.Now()}
	}
	w.chunk.parts, w.chunk.size = append(w.chunk.parts, message), w.chunk.size+len(message.message)
	if part.GetLast() {
		w.chunk.emptyAfter = uint16(min(part.GetEmptyAfter(), Buckets))
		delete(p.waiting, uint16(part.GetNumber()))
		close(w.done)
	}
	return nil
}

// relayChunk returns a bucket for edges behind the relay: from the relay's own
// data or, if messages are signed, as sealed by the control plane.
func (s *Server) relayChunk(ctx context.Context, number uint16) (*chunk, error) {
	if !s.hub.signed() {
		return readChunk(s.config.Source, nil, number)
	}
	p := &s.upstream
	p.mu.Lock()
	w, asked := p.waiting[number]
	fetch := p.fetch
	if fetch == nil {
		p.mu.Unlock()
		return nil, errUpstream
	}
	if !asked {
		w = &pendingChunk{done: make(chan struct{})}
		if p.waiting == nil {
			p.waiting = map[uint16]*pendingChunk{}
		}
		p.waiting[number] = w
	}
	p.mu.Unlock()
	if !asked {
		if err := fetch(number); err != nil {
			return nil, errors.Join(errUpstream, err)
		}
	}
	select {
	case <-w.done:
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	if w.err != nil {
		return nil, w.err
	}
	return &w.chunk, nil
}

// signed reports whether the forwarded messages are signed.
func (h *hub) signed() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.signers) > 0
}
