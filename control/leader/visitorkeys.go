package leader

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"suodi/control/cluster"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// visitorKeyInterval is how often the leader checks whether a day is over,
	// and visitorKeyRetry the interval while there are no keys.
	visitorKeyInterval = time.Minute
	visitorKeyRetry    = time.Second
)

// visitorKeys creates a key for each day, with which edges tell visitors apart, and
// deletes it when the day is over in every time zone, while this node leads.
type visitorKeys struct {
	node   *cluster.Node
	logger *slog.Logger
}

// run ends with ctx.
func (v *visitorKeys) run(ctx context.Context) {
	for ctx.Err() == nil {
		pause := visitorKeyInterval
		if err := v.renew(ctx); err != nil {
			pause = visitorKeyRetry
			if !errors.Is(err, raftstore.ErrNotLeader) && !errors.Is(err, errNoRenewal) && ctx.Err() == nil {
				v.logger.Warn("cannot create visitor key, retrying", "error", err)
				pause = visitorKeyInterval
			}
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
}

// errNoRenewal says that there is nothing to renew: another node leads, or the cluster is being upgraded.
var errNoRenewal = errors.New("no keys to renew yet")

func (v *visitorKeys) renew(ctx context.Context) error {
	if !v.node.Leads() {
		return errNoRenewal
	}
	var old feed.VisitorKeys
	var confirmed time.Time
	if err := v.node.ReadLocal(ctx, func(r raftstore.Reader) error {
		version, err := state.ClusterVersion(r)
		if err == nil && version < state.ClicksVersion {
			return errNoRenewal
		}
		if err == nil {
			old, err = state.VisitorKeys(r)
		}
		if err == nil {
			confirmed, err = state.TimeConfirmed(r)
		}
		return err
	}); err != nil {
		return err
	}
	now := v.node.Now()
	if confirmed.IsZero() { // the cluster is new, or is being upgraded
		confirmed = now
	}
	keys := old.Renew(now, confirmed)
	if slices.Equal(keys, old) {
		return nil
	}
	_, err := v.node.Propose(ctx, &statepb.Command{Actor: system, Operations: []*statepb.Operation{
		{Operation: &statepb.Operation_PutVisitorKeys{PutVisitorKeys: &statepb.PutVisitorKeys{Keys: keys.Bytes()}}},
	}})
	return err
}
