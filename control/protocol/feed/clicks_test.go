package feed_test

import (
	"context"
	"errors"
	"reflect"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
)

// collector records the batches that it gets and returns a receipt or an error.
type collector struct {
	mu      sync.Mutex
	edge    string
	batch   *clicks.Batch
	receipt clicks.Receipt
	err     error
}

func (c *collector) Collect(_ context.Context, edge string, batch *clicks.Batch) (clicks.Receipt, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.edge, c.batch = edge, batch
	return c.receipt, c.err
}

// Clicks of an edge behind a relay arrive under its ID, and it gets the receipt.
func TestClicksThroughARelay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		s.change(1, "k", "v")
		counted := &collector{receipt: clicks.Receipt{
			Position: clicks.Position{From: 3, To: 9, After: []byte("head")}, Window: 5 * time.Second, Refused: "why",
		}}
		top, _ := serve(t, "", feed.NewServer(feed.ServerConfig{Source: s, Clicks: counted}))
		var relay, edge feed.ClickSender
		relayServer := feed.NewServer(feed.ServerConfig{Source: s, Relay: true, Clicks: &relay})
		middle, _ := serve(t, "", relayServer)
		r := newReplica()
		followWith(t, r, feed.FollowConfig{EdgeID: "r", Upstreams: []string{top}, Relay: relayServer, Clicks: &relay})
		r.awaitRevision(t, s, at(1))
		leaf := newReplica()
		stop := followWith(t, leaf, feed.FollowConfig{EdgeID: "e", Upstreams: []string{middle}, Clicks: &edge})
		leaf.awaitRevision(t, s, at(1))

		batch := &clicks.Batch{
			Spool: clicks.NewSpool(), At: clicks.Position{From: 3, To: 9, After: []byte("a")}, Last: true, Gap: true, Sums: [][]byte{[]byte("s")},
		}
		receipt, err := edge.Collect(t.Context(), "", batch)
		check(t, err)
		if !reflect.DeepEqual(receipt, counted.receipt) {
			t.Errorf("got receipt %+v; want %+v", receipt, counted.receipt)
		}
		if counted.edge != "e" || !reflect.DeepEqual(counted.batch, batch) {
			t.Errorf("%q brought %+v; want %+v", counted.edge, counted.batch, batch)
		}

		counted.err = errors.New("no leader")
		if _, err := edge.Collect(t.Context(), "", batch); err == nil || errors.Is(err, feed.ErrNoCollector) {
			t.Errorf("got %v; want why it was not counted", err)
		}
		stop()
		if _, err := edge.Collect(t.Context(), "", batch); !errors.Is(err, feed.ErrNoCollector) {
			t.Errorf("without an upstream: %v", err)
		}
	})
}
