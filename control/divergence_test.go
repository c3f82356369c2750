package control_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
	"suodi/control/protocol/link"
)

// falsify changes a text in the links of a stopped node, as a damaged entry without a checksum would have.
func (c *testCluster) falsify(i int, right, wrong string) {
	c.t.Helper()
	folders, _ := filepath.Glob(filepath.Join(c.configs[i].Dir, "raft", "state", "db-*"))
	db, err := pebble.Open(folders[0], &pebble.Options{DisableWAL: true})
	if err != nil {
		c.t.Fatal(err)
	}
	links, err := db.NewIter(&pebble.IterOptions{LowerBound: []byte("\x01L"), UpperBound: []byte("\x01M")})
	if err != nil {
		c.t.Fatal(err)
	}
	for links.First(); links.Valid() && err == nil; links.Next() {
		err = db.Set(links.Key(), bytes.ReplaceAll(links.Value(), []byte(right), []byte(wrong)), pebble.NoSync)
	}
	if err := errors.Join(err, links.Close(), db.Flush(), db.Close()); err != nil {
		c.t.Fatal(err)
	}
}

// awaitText waits until a node's answer to a GET has all these texts.
func (c *testCluster) awaitText(i int, path string, texts ...string) {
	c.t.Helper()
	await.Until(c.t, fmt.Sprintf("%s of node %d has %q", path, i+1, texts), func() bool {
		_, answer, _ := c.try(i, "GET", path, "")
		for _, text := range texts {
			if !strings.Contains(answer, text) {
				return false
			}
		}
		return true
	})
}

// firstMessage returns nil if a node sends anything to a new edge, and otherwise why it does not.
func (c *testCluster) firstMessage(i int) error {
	plain := grpc.WithTransportCredentials(insecure.NewCredentials())
	conn, err := grpc.NewClient("passthrough:///"+c.nodes[i].FeedAddress(), plain)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	stream, err := feedrpc.NewFeedClient(conn).Follow(c.t.Context())
	if err != nil {
		return err
	}
	hello := &feedpb.Hello{EdgeId: "edge", RecordFormats: []uint32{link.RecordFormat}, Runs: true}
	if err := stream.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Hello{Hello: hello}}); err != nil {
		return err
	}
	_, err = stream.Recv()
	return err
}

// keepChanging creates links through a node until the returned function is called.
func (c *testCluster) keepChanging(i int) (stop func()) {
	stopped := make(chan struct{})
	var changing sync.WaitGroup
	changing.Go(func() {
		for {
			select {
			case <-stopped:
				return
			case <-time.After(10 * time.Millisecond):
				c.try(i, "POST", "/v1/links", `{"url":"https://example.org/"}`)
			}
		}
	})
	stop = sync.OnceFunc(func() {
		close(stopped)
		changing.Wait()
	})
	c.t.Cleanup(stop)
	return stop
}

// The odd one out is found while changes go on, keeps its state to itself, and is replaced as the manual says.
func TestClusterNodeWithAnotherState(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, false)
	c.create(0, "pay")
	c.ask(2, "GET", "/v1/links/go.example.com/pay", "", http.StatusOK)
	c.stop(2)
	c.falsify(2, "example.org/pay", "example.org/bad")
	stopChanging := c.keepChanging(0)
	c.start(2)
	c.awaitText(0, "/v1/cluster", "node n3 reports an error: its state differs from the majority's (n1, n2")
	stopChanging()

	c.stop(2) // It must know at once after a restart, too.
	c.start(2)
	for _, path := range []string{"/v1/links/go.example.com/pay?stale=ok", "/v1/cluster/backup", "/readyz"} {
		if status, text, _ := c.try(2, "GET", path, ""); status != 503 || !strings.Contains(text, "cluster remove n3") {
			t.Errorf("%s: %d %.200s", path, status, text)
		}
	}
	c.awaitText(0, "/metrics", `suodi_state_diverged{node="n3"} 1`, `suodi_state_diverged{node="n2"} 0`)
	if err := c.firstMessage(2); err == nil || !strings.Contains(err.Error(), "its state differs") {
		t.Errorf("an edge is told: %v", err)
	}

	// It is not handed the leadership, which it would drop.
	leader := c.leader()
	c.awaitText(leader, "/metrics", `suodi_state_diverged{node="n3"} 1`)
	_, text, _ := c.try(leader, "POST", "/v1/cluster/leader", `{"node":"n3"}`)
	if !strings.Contains(text, "its state differs") {
		t.Errorf("handing over to it: %.200s", text)
	}

	// Its vote still counts, but only the sound node can win.
	leader = c.leader()
	c.stop(leader)
	if next := c.leader(); next != 1-leader {
		t.Errorf("node %d leads", next+1)
	}
	c.create(1-leader, "meanwhile")
	c.start(leader)

	c.ask(0, "DELETE", "/v1/cluster/nodes/n3", "", http.StatusOK)
	c.stop(2)
	c.ask(0, "POST", "/v1/cluster/leader", `{"node":"n1"}`, http.StatusOK) // New nodes ask that one.
	c.add()
	c.awaitText(3, "/v1/links/go.example.com/pay", "https://example.org/pay")
	c.awaitText(3, "/metrics", "\nsuodi_node_ready 1")
}

func TestClusterStatesDifferWithoutMajority(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, false)
	c.create(0, "pay")
	c.ask(1, "GET", "/v1/links/go.example.com/pay", "", http.StatusOK)
	for i := range c.nodes {
		c.stop(i)
	}
	c.falsify(1, "example.org/pay", "example.org/bad")
	for i := range 2 {
		c.start(i)
	}
	for i := range 2 {
		c.awaitText(i, "/v1/cluster", "node n1 reports an error: its state differs from that of n2",
			"node n2 reports an error: its state differs from that of n1")
		c.awaitText(i, "/metrics", "\nsuodi_state_disputed 1")
	}
	c.ask(1, "POST", "/v1/links", `{"url":"https://example.org/"}`, http.StatusCreated)
}
