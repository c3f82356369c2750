package cluster

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
)

const (
	// compareEvery is how often a node compares its state with the others'.
	compareEvery = 15 * time.Second
	// compareRetry is the first pause after a comparison in which too few took part, as right after the start. It
	// doubles up to compareEvery.
	compareRetry = 250 * time.Millisecond
)

// comparer compares a node's state with the other members', and acts on the result. Each node judges only itself,
// so that all who ask it get the same answer, and it needs no leader for that.
type comparer struct {
	node *Node
	last atomic.Pointer[verdict] // the last one that proved something; never nil

	mu   sync.Mutex // held during a comparison
	from []byte     // where the next stretch of keys begins
	// unsaved is set while the verdict's file does not have the last verdict.
	unsaved bool
}

// newComparer continues from the verdict that the node has saved. The only voter has no majority against it.
func newComparer(n *Node) (*comparer, error) {
	saved, err := readVerdict(n.config.Dir)
	if err != nil {
		return nil, err
	}
	c := &comparer{node: n, from: saved.From}
	c.last.Store(&saved)
	if !n.IsOnlyVoter() {
		n.store.Distrust(saved.divergence(n.id))
	}
	return c, nil
}

// run compares until ctx ends.
func (c *comparer) run(ctx context.Context) {
	for pause := time.Duration(0); repeat.Sleep(ctx, pause); {
		if c.compare(ctx) == unproven {
			pause = min(max(2*pause, compareRetry), compareEvery)
		} else {
			pause = compareEvery
		}
	}
}

// compare compares once. It goes on to the next stretch of keys only when a majority agrees about this one.
func (c *comparer) compare(ctx context.Context) agreement {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.node
	members := n.store.Members()
	if len(members) == 1 && n.IsOnlyVoter() {
		c.accept(verdict{Agreement: agreed})
		return agreed
	}
	found := n.collectDigests(ctx, c.from)
	v := judge(n.id, members, found)
	v.From = c.from
	if v.Agreement == agreed {
		c.from = found.own.GetNext()
	}
	// A majority's word is not undone when some of it is away.
	lostWitness := v.Agreement == disputed && c.last.Load().Agreement == diverged
	if v.Agreement != unproven && !lostWitness {
		c.accept(v)
	}
	return v.Agreement
}

// accept puts a verdict in force.
func (c *comparer) accept(v verdict) {
	n := c.node
	divergence := v.divergence(n.id)
	n.store.Distrust(divergence)
	before := c.last.Swap(&v)
	if divergence != nil {
		n.feed.DisconnectAll(divergence)
	}
	if before.Agreement != v.Agreement && (before.Agreement != unproven || v.Agreement != agreed) {
		c.unsaved = true
		c.log(v)
	}
	if !c.unsaved {
		return
	}
	if err := v.save(n.config.Dir); err != nil {
		n.logger.Warn("cannot save the result of comparing states, retrying", "error", err)
		return
	}
	c.unsaved = false
}

// log reports a verdict that is not the one before.
func (c *comparer) log(v verdict) {
	n := c.node
	switch {
	case v.Agreement == diverged:
		n.logger.Error("this node's state is wrong", "error", v.divergence(n.id))
	case v.Agreement == disputed:
		n.logger.Error("this node's state may be wrong", "error", v.dispute())
	case n.IsOnlyVoter():
		n.logger.Warn("this node's state differed from others', and now counts as right only because it is the only voter")
	default:
		n.logger.Info("this node's state is the majority's again")
	}
}
