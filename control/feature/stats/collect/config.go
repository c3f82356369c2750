package collect

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"suodi/control/protocol/clicks"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

var errClusterVersion = fmt.Errorf("clicks require cluster version %d: run `suodi cluster finalize`", state.ClicksVersion)

// Store is the replicated state.
type Store interface {
	// Propose commits a command and returns the result of applying it.
	Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error)
	// ReadLatest calls read with a view of the state that has everything acknowledged before the call.
	ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error
	// ReadLocal calls read with this node's own view of the state, which may lag behind.
	ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error
}

// Config configures a Collector or a Compactor; zero means the default.
type Config struct {
	Store Store            // required
	Now   func() time.Time // cluster time; default time.Now
	// ConfirmedTime returns the confirmed time, which determines when days are deleted; an error
	// while Now may be wrong. Nil: Now is always right.
	ConfirmedTime func(context.Context) (time.Time, error)
	// Forward forwards a batch to the leader; raftstore.ErrNotLeader: this node counts it. Nil:
	// this node counts all batches.
	Forward func(ctx context.Context, edge string, batch *clicks.Batch) (clicks.Receipt, error)
	Logger  *slog.Logger // nil discards
	// Registerer registers the metrics of a Collector; nil: they are not
	// exported.
	Registerer prometheus.Registerer
	// SumsPerSecond is the target for the maximum number of sums that the cluster
	// writes per second; default 2,000.
	SumsPerSecond float64
	CompactEvery  time.Duration // how often a Compactor looks for work; default 1 min
	// Rows accepts rows of clicks beside the sums.
	Rows bool
	// KeepRows writes the rows of days before one to files, before a Compactor deletes them from the
	// state. Nil: they stay there.
	KeepRows func(ctx context.Context, before clicks.Day) error
}

func (c Config) withDefaults() Config {
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.ConfirmedTime == nil {
		c.ConfirmedTime = func(context.Context) (time.Time, error) { return c.Now(), nil }
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.SumsPerSecond == 0 {
		c.SumsPerSecond = 2000
	}
	if c.CompactEvery == 0 {
		c.CompactEvery = time.Minute
	}
	return c
}

// needsVersion returns errClusterVersion while some node may not support what a cluster version
// introduced.
func (c Config) needsVersion(ctx context.Context, needed uint32) error {
	return c.Store.ReadLocal(ctx, func(r raftstore.Reader) error {
		version, err := state.ClusterVersion(r)
		if err == nil && version < needed {
			err = errClusterVersion
		}
		return err
	})
}
