package leader

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"suodi/control/lib/repeat"
	"suodi/raftstore"
)

// runEvery calls do immediately and then at an interval, until ctx ends. Each error but ErrNotLeader is
// logged, with failed as the message.
func runEvery(ctx context.Context, every time.Duration, logger *slog.Logger, failed string, do func(context.Context) error) {
	repeat.NowAndEvery(ctx, every, func() {
		err := do(ctx)
		if err != nil && !errors.Is(err, raftstore.ErrNotLeader) && ctx.Err() == nil {
			logger.Warn(failed, "error", err) //nolint:sloglint // callers name constants
		}
	})
}
