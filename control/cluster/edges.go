package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"suodi/control/cluster/peer"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	// edgesTimeout bounds a request for another node's edges.
	edgesTimeout = time.Second
	// refusedPrefix begins the text of feed.ErrRefused, as other nodes send it.
	refusedPrefix = "the edge has no answer: "
)

// others returns all members except this node.
func (n *Node) others() (others []raftstore.Member) {
	for _, m := range n.store.Members() {
		if m.ID != n.id {
			others = append(others, m)
		}
	}
	return others
}

// Edges lists the edges connected to this node and to all others that answer, sorted by ID. An
// edge that has just moved may be listed twice, first with its newer connection.
func (n *Node) Edges() []feed.Edge { return n.Census().Edges }

// Census returns the list of Edges, and what it lacks.
func (n *Node) Census() feed.Census {
	list, left := n.feed.Edges(), n.feed.Left()
	var silent []string
	for i := range list {
		list[i].Node = n.id
	}
	others := n.others()
	if len(others) == 0 {
		return feed.Census{Edges: list, Left: left}
	}
	ctx, cancel := context.WithTimeout(n.config.Closing, edgesTimeout)
	defer cancel()
	var mu sync.Mutex
	var requests sync.WaitGroup
	for _, m := range others {
		requests.Go(func() {
			theirs, stopped, err := n.peers.Edges(ctx, m.Address)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				n.logger.Debug("cannot get edges from node", "node", m.ID, "error", err)
				silent = append(silent, m.ID)
				return
			}
			left = append(left, stopped...)
			for _, data := range theirs {
				var edge feed.Edge
				if err := json.Unmarshal(data, &edge); err != nil {
					n.logger.Warn("cannot decode edge status", "node", m.ID, "error", err)
					continue
				}
				edge.Node = m.ID
				list = append(list, edge)
			}
		})
	}
	requests.Wait()
	slices.SortStableFunc(list, func(a, b feed.Edge) int {
		if c := strings.Compare(a.ID, b.ID); c != 0 {
			return c
		}
		return b.ConnectedAt.Compare(a.ConnectedAt)
	})
	slices.Sort(silent)
	return feed.Census{Edges: list, Left: left, Silent: silent}
}

// StaleEdges returns how many edges connected to this node may lack changes, as they say.
func (n *Node) StaleEdges() (stale int) {
	for _, edge := range n.feed.Edges() {
		if !edge.StaleSince.IsZero() {
			stale++
		}
	}
	return stale
}

// waitEdges waits until the edges of all nodes have a revision, and returns the IDs of those that
// are behind when ctx ends. An unreachable node is assumed to have no edges; one that is reachable
// but does not answer is listed itself.
func (n *Node) waitEdges(ctx context.Context, revision link.Revision) (behind []string) {
	ctx, cancel := n.UntilClosing(ctx)
	defer cancel()
	var mu sync.Mutex
	var waiting sync.WaitGroup
	for _, m := range n.others() {
		waiting.Go(func() {
			names, err := n.peers.WaitEdges(ctx, m.Address, feed.FromRevision(revision))
			mu.Lock()
			defer mu.Unlock()
			behind = append(behind, names...)
			if err != nil && (!errors.Is(err, peer.ErrUnreachable) || ctx.Err() != nil) {
				behind = append(behind, "(those of node "+m.ID+")")
			}
		})
	}
	mine := n.feed.WaitEdges(ctx, revision)
	waiting.Wait()
	behind = append(behind, mine...)
	slices.Sort(behind)
	return slices.Compact(behind)
}

// Ask sends an ask to an edge, whichever node it is connected to, and returns its answer.
func (n *Node) Ask(ctx context.Context, id string, ask *feedpb.Ask) (*feedpb.Answer, error) {
	ctx, cancel := n.UntilClosing(ctx)
	defer cancel()
	answer, err := n.feed.Ask(ctx, id, ask)
	if !errors.Is(err, feed.ErrNoEdge) {
		return answer, err
	}
	for _, m := range n.others() {
		answer, refused, failed := n.peers.Ask(ctx, m.Address, id, ask)
		switch {
		case failed == nil && refused != "":
			return nil, fmt.Errorf("%w: %s", feed.ErrRefused, strings.TrimPrefix(refused, refusedPrefix))
		case failed == nil:
			return answer, nil
		case ctx.Err() != nil:
			return nil, ctx.Err()
		}
	}
	return nil, err
}

// WaitingClicks returns the clicks on some subjects that edges of any node have counted but not sent
// yet. ctx must have a deadline; edges that do not answer by then are left out. Without subjects it asks
// no edge, and returns something if any edge has had clicks waiting for longer than about a second.
func (n *Node) WaitingClicks(ctx context.Context, subjects []clicks.Subject) []clicks.Waiting {
	ctx, cancel := n.UntilClosing(ctx)
	defer cancel()
	deadline, _ := ctx.Deadline()
	ask := feed.AskForClicks(subjects, time.Until(deadline))
	others := n.others()
	answers := make([]*feedpb.Answer, len(others)+1)
	var requests sync.WaitGroup
	short := feed.HasShortDeadline(ctx)
	for i, m := range others {
		known, _ := n.breakers.LoadOrStore(m.ID, &feed.Breaker{})
		breaker, _ := known.(*feed.Breaker)
		if short && breaker.IsOpen() {
			continue
		}
		requests.Go(func() {
			var err error
			answers[i], _, err = n.peers.Ask(ctx, m.Address, "", ask)
			if short {
				breaker.Record(ctx, err)
			}
			if err != nil {
				n.logger.Debug("cannot get pending clicks from node", "node", m.ID, "error", err)
			}
		})
	}
	answers[len(others)], _ = n.feed.Ask(ctx, "", ask) // an ask to all edges never fails
	requests.Wait()
	var waiting []clicks.Waiting
	for _, answer := range answers {
		waiting = append(waiting, feed.WaitingClicks(answer)...)
	}
	return waiting
}

// Fleet returns the revision of the last change that is sent to edges, and a channel that is
// closed when the result of Edges changes.
func (n *Node) Fleet() (head link.Revision, changed <-chan struct{}, err error) {
	changed = n.feed.Changed()
	err = n.View(func(v *raftstore.View) error {
		head, err = state.Head(v)
		return err
	})
	return head, changed, err
}

// WaitEdges waits until every connected edge has a revision, and returns the IDs of
// those that do not have it when ctx ends.
func (n *Node) WaitEdges(ctx context.Context, revision link.Revision) []string {
	// Edges never receive the revision of a change that is not sent to them: wait for the
	// last one that is.
	err := n.View(func(v *raftstore.View) error {
		head, err := state.Head(v)
		if err == nil && head.Compare(revision) < 0 {
			revision = head
		}
		return err
	})
	if err != nil {
		return []string{"(unknown: " + err.Error() + ")"}
	}
	return n.waitEdges(ctx, revision)
}
