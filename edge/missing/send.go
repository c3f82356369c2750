package missing

import (
	"context"
	"log/slog"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
)

const (
	// sendEvery is the pause between batches, and backlogPause that while more paths wait. It bounds what a scanner
	// can make the control plane write.
	sendEvery, backlogPause = 2 * time.Second, 500 * time.Millisecond
	sendTimeout             = 30 * time.Second
	warnEvery               = 10 * time.Minute
)

// Upstream is the control plane, as package feed reaches it.
type Upstream interface {
	Available() bool
	Collect(ctx context.Context, edge string, batch *clicks.Batch) (clicks.Receipt, error)
}

// Run sends what is noted, until ctx ends.
func (t *Tally) Run(ctx context.Context, upstream Upstream, logger *slog.Logger) {
	var warned time.Time
	var reported uint64
	for pause := sendEvery; repeat.Sleep(ctx, pause); {
		pause = sendEvery
		if upstream.Available() && t.send(ctx, upstream, logger) {
			pause = backlogPause
		}
		if dropped := t.Dropped(); dropped > reported && time.Since(warned) > warnEvery {
			logger.Info("some missing paths were too many to keep, or did not arrive", "paths", dropped-reported)
			warned, reported = time.Now(), dropped
		}
	}
}

// send sends one batch, and reports whether more waits. It is never sent again: it may have been counted.
func (t *Tally) send(ctx context.Context, upstream Upstream, logger *slog.Logger) (more bool) {
	paths, more := t.take()
	if len(paths.GetSites()) == 0 {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	encoded, err := proto.Marshal(paths)
	if err == nil {
		_, err = upstream.Collect(ctx, "", &clicks.Batch{Paths: encoded})
	}
	if err != nil {
		logger.Debug("cannot send paths of sites", "error", err)
		t.lost(paths)
		return false
	}
	return more
}
