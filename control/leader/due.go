package leader

import (
	"context"
	"time"

	"suodi/control/cluster"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// eachMinute returns a task that proposes what is due, as proposeDue does. An error is logged as
// failed.
func (l *Leader) eachMinute(part, failed string, due func(r raftstore.Reader, now time.Time) (*statepb.Operation, error)) func(context.Context) {
	return func(ctx context.Context) {
		runEvery(ctx, time.Minute, l.config.Logger.With("part", part), failed, func(ctx context.Context) error {
			_, err := proposeDue(ctx, l.config.Node, due)
			return err
		})
	}
}

// proposeDue proposes the operation that due returns, if any, while this node leads; the outcome
// is nil when none is due. As this node's clock may be wrong, it asks again with the time
// confirmed by a majority.
func proposeDue(ctx context.Context, node *cluster.Node, due func(r raftstore.Reader, now time.Time) (*statepb.Operation, error)) (*statepb.Outcome, error) {
	if !node.Leads() {
		return nil, nil
	}
	var op *statepb.Operation
	ask := func(now time.Time) error {
		return node.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
			op, err = due(r, now)
			return err
		})
	}
	if err := ask(node.Now()); err != nil || op == nil {
		return nil, err
	}
	now, err := node.ConfirmedTime(ctx)
	if err != nil {
		return nil, err
	}
	if err := ask(now); err != nil || op == nil {
		return nil, err
	}
	result, err := node.Propose(ctx, &statepb.Command{Actor: system, Operations: []*statepb.Operation{op}})
	if err != nil {
		return nil, err
	}
	return result.GetOutcomes()[0], nil
}
