package feed

import (
	"context"
	"time"

	"suodi/control/protocol/feed/feedpb"
)

// sealedHeartbeat is a heartbeat, sealed once for all subscribers.
type sealedHeartbeat struct {
	sealedMessage
	heartbeat *feedpb.Heartbeat // for edges that do not support sealed messages
	made      time.Time
}

// standingEvery is how often a control node's standing is checked. It is bad when it was so twice:
// a node hears nothing from its leader for a moment when that changes.
const standingEvery = 200 * time.Millisecond

// checkStanding publishes the standing when it has changed. last is that of the previous check.
func (h *hub) checkStanding(last feedpb.Standing) (now feedpb.Standing) {
	now = h.config.Standing()
	h.mu.Lock()
	defer h.mu.Unlock()
	if settled := min(now, last); settled != h.standing {
		h.standing = settled
		h.notify()
	}
	return now
}

func (h *hub) standingNow() feedpb.Standing {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.standing
}

// heartbeatLoop publishes heartbeats while the source has all changes of its cluster, and its standing.
func (h *hub) heartbeatLoop(ctx context.Context) {
	ticker, check := time.NewTicker(h.config.Heartbeat), time.NewTicker(standingEvery)
	defer ticker.Stop()
	defer check.Stop()
	standing := h.config.Standing()
	for {
		select {
		case <-check.C:
			standing = h.checkStanding(standing)
		case <-ticker.C:
			if h.config.behind() {
				h.onLostCluster()
				continue
			}
			if err := h.makeHeartbeat(); err != nil && ctx.Err() == nil {
				h.config.Logger.Error("cannot create heartbeat", "error", err)
			}
		case <-ctx.Done():
			return
		}
	}
}

func (h *hub) makeHeartbeat() error {
	head, err := h.config.Source.Head()
	if err != nil {
		return err
	}
	heartbeat := &feedpb.Heartbeat{Head: FromRevision(head), ClusterTime: h.config.Source.Now().UnixNano()}
	if h.config.Epoch != nil {
		heartbeat.Epoch = h.config.Epoch()
	}
	if revision, root, known := h.digests.root(); known {
		heartbeat.Summed, heartbeat.Root = FromRevision(revision), root
	}
	b := &sealedHeartbeat{heartbeat: heartbeat, made: time.Now()}
	if b.sealedMessage, err = sealAndPack(h.config.Signer, sealHeartbeat, heartbeat); err != nil {
		return err
	}
	h.publishHeartbeat(b)
	return nil
}

func (h *hub) publishHeartbeat(b *sealedHeartbeat) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.heartbeat = b
	h.notify()
}

// refreshHeartbeat creates a heartbeat for a new subscriber unless the last one is recent: an old
// one would set the subscriber's clock back.
func (h *hub) refreshHeartbeat() error {
	const old = 50 * time.Millisecond
	if _, b := h.latest(); h.config.Relay || h.config.behind() || b != nil && time.Since(b.made) < old {
		return nil
	}
	return h.makeHeartbeat()
}
