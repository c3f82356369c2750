package leader

import (
	"context"
	"log/slog"

	"suodi/control/cluster"
	"suodi/control/state"
	"suodi/raftstore"
)

// finalizer ends an upgrade that nobody finalized within [cluster.FinalizeAfter].
type finalizer struct {
	node   *cluster.Node
	logger *slog.Logger
	failed string // the last failure, which is logged once
}

// check finalizes the upgrade if that is due.
func (f *finalizer) check(ctx context.Context, members []cluster.MemberHealth) {
	err := f.finalizeWhenDue(ctx, members)
	if ctx.Err() != nil {
		return
	}
	failed := ""
	if err != nil {
		failed = err.Error()
	}
	if failed != "" && failed != f.failed {
		f.logger.Warn("cannot finalize upgrade, retrying", "error", err)
	}
	f.failed = failed
}

func (f *finalizer) finalizeWhenDue(ctx context.Context, members []cluster.MemberHealth) error {
	version, err := f.node.ClusterVersion()
	if err != nil {
		return err
	}
	common, due := cluster.CommonVersion(members), cluster.FinalizesAt(members)
	if common <= version || f.node.Now().Before(due) {
		waiting := false
		if err := f.node.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
			waiting, err = state.LabelsWait(r)
			return err
		}); err != nil || !waiting {
			return err
		}
		_, err := f.node.Do(ctx, cluster.RaiseVersion(version)) // continues what it began
		return err
	}
	if now, err := f.node.ConfirmedTime(ctx); err != nil || now.Before(due) {
		return err
	}
	if _, err := f.node.Do(ctx, cluster.RaiseVersion(common)); err != nil {
		return err
	}
	f.logger.Info("upgrade finalized automatically", "cluster_version", common)
	return nil
}
