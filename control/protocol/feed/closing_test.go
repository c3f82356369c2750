package feed_test

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
)

// closingSource is closed before the server that reads it, like a node's state.
type closingSource struct {
	*source
	closed context.Context
	again  chan struct{} // closed when it is called again after it was closed
	once   *sync.Once
}

func (s closingSource) Wait(ctx context.Context, after link.Revision) error {
	if s.closed.Err() != nil {
		s.once.Do(func() { close(s.again) })
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.closed, cancel)()
	return s.source.Wait(ctx, after)
}

// Stopping a node logs no error.
func TestSourceCloses(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		closed, closeSource := context.WithCancel(t.Context())
		s := closingSource{newSource(), closed, make(chan struct{}), &sync.Once{}}
		log := &await.Output{}
		server := feed.NewServer(feed.ServerConfig{Source: s, Logger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))})
		address, _ := serve(t, "", server)
		r := newReplica()
		follow(t, r, "edge-1", address)
		r.awaitRevision(t, s.source, s.change(1, "a", "1"))
		closeSource()
		<-s.again
		if said := log.String(); said != "" {
			t.Errorf("it logs %s", said)
		}
	})
}
