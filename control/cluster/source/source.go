// Package source connects a control node's feed to the cluster: it provides the
// replicated state, and leases of counted visits. It must know nothing of
// connections.
package source

import (
	"context"
	"errors"
	"time"

	"suodi/control/cluster"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Source is a feed.Source of the replicated state.
type Source struct{ Node *cluster.Node }

// ClusterID implements feed.Source.
func (s Source) ClusterID() string { return s.Node.ClusterID() }

// Now implements feed.Source.
func (s Source) Now() time.Time { return s.Node.Now() }

// Head implements feed.Source.
func (s Source) Head() (head link.Revision, err error) {
	err = s.Node.View(func(v *raftstore.View) error {
		head, err = state.Head(v)
		return err
	})
	return head, err
}

// Wait implements feed.Source.
func (s Source) Wait(ctx context.Context, after link.Revision) error {
	ctx, cancel := s.Node.UntilClosing(ctx)
	defer cancel()
	for {
		var head link.Revision
		var applied uint64
		err := s.Node.View(func(v *raftstore.View) (err error) {
			head, err = state.Head(v)
			applied = v.Applied()
			return err
		})
		if err != nil || head.Compare(after) > 0 {
			return err
		}
		if err := s.Node.WaitNext(ctx, applied); err != nil {
			return err
		}
	}
}

// Deltas implements feed.Source.
func (s Source) Deltas(after link.Revision, yield func(*feedpb.Delta) bool) error {
	return s.Node.View(func(v *raftstore.View) error { return state.Deltas(v, after, yield) })
}

// Snapshot implements feed.Source.
func (s Source) Snapshot() (feed.Snapshot, error) {
	v, err := s.Node.OpenView()
	if err != nil {
		return nil, err
	}
	head, err := state.Head(v)
	if err != nil {
		return nil, errors.Join(err, v.Close())
	}
	return &snapshot{view: v, revision: head}, nil
}

// snapshot is a feed.Snapshot of a view.
type snapshot struct {
	view     *raftstore.View
	revision link.Revision
}

func (s *snapshot) Revision() link.Revision { return s.revision }

func (s *snapshot) Bucket(number uint16, yield func(key, value []byte) bool) error {
	return state.Bucket(s.view, number, yield)
}

func (s *snapshot) NextUsed(from uint16) (uint16, error) { return state.NextUsedBucket(s.view, from) }

func (s *snapshot) Close() error { return s.view.Close() }

// Note implements the Note of a feed.ServerConfig. The leader also records what fails here: see package leader.
func (s Source) Note(ctx context.Context, came map[string]string, left []string) error {
	news := &statepb.NoteEdges{}
	err := s.Node.View(func(v *raftstore.View) error {
		if version, err := state.ClusterVersion(v); err != nil || version < state.LostEdgesVersion {
			return err
		}
		news.Gone = left
		for id, version := range came {
			if known, err := state.IsKnownEdge(v, id); err != nil {
				return err
			} else if !known {
				news.Edges = append(news.Edges, &statepb.KnownEdge{Id: id, Version: version})
			}
		}
		return nil
	})
	if err != nil || len(news.GetEdges())+len(news.GetGone()) == 0 {
		return err
	}
	_, err = s.Node.Propose(ctx, &statepb.Command{Actor: "system", Operations: []*statepb.Operation{{Operation: &statepb.Operation_NoteEdges{NoteEdges: news}}}})
	return err
}
