package feed

import (
	"context"
	"sync"
	"time"

	"suodi/control/protocol/feed/feedpb"
)

const (
	// leftFor is how long a server remembers that an edge was stopped in order.
	leftFor = 30 * time.Second
	// maxLeft bounds how many it remembers.
	maxLeft = 10_000
	// leaveTimeout is how long an edge that is stopped waits until an upstream has noted it.
	leaveTimeout = time.Second
)

// departures holds the edges that were lately stopped in order, and have not come back.
type departures struct {
	mu sync.Mutex
	at map[string]time.Time
}

func (d *departures) add(id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.at == nil {
		d.at = map[string]time.Time{}
	}
	if len(d.at) < maxLeft {
		d.at[id] = time.Now()
	}
}

func (d *departures) remove(id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.at, id)
}

// since returns the edges that were stopped after a time.
func (d *departures) since(last time.Time) (ids []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for id, at := range d.at {
		switch {
		case time.Since(at) > leftFor:
			delete(d.at, id)
		case at.After(last):
			ids = append(ids, id)
		}
	}
	return ids
}

// leave notes that an edge was stopped in order, unless another program has taken over from it.
func (s *Server) leave(ctx context.Context, id string, boot uint64) error {
	if err := s.checkName(ctx, &feedpb.Hello{EdgeId: id}); err != nil {
		return err
	}
	for _, edge := range s.Edges() {
		if edge.ID == id && edge.Boot != boot {
			return nil
		}
	}
	s.left.add(id)
	return s.config.Note(ctx, nil, []string{id})
}

// Left returns the IDs of edges that were lately stopped in order, also behind relays.
func (s *Server) Left() []string { return s.left.since(time.Time{}) }

// Census is what the servers of a cluster know of its edges.
type Census struct {
	Edges  []Edge   // the connected ones
	Left   []string // IDs of edges that were lately stopped in order
	Silent []string // IDs of the control nodes that did not answer, whose edges are missing
}
