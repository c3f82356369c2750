package control_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
	"suodi/control/protocol/link"
)

// follow connects an edge to a node, and returns the messages that the node sends until the test
// ends. Like real edges it reconnects when the node closes the connection, as nodes without contact
// to their cluster do.
func (c *testCluster) follow(i int, edge string) <-chan *feedpb.ControlMessage {
	c.t.Helper()
	conn, err := grpc.NewClient("passthrough:///"+c.nodes[i].FeedAddress(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		c.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	messages, done := make(chan *feedpb.ControlMessage), make(chan struct{})
	c.t.Cleanup(func() {
		cancel()
		<-done
		_ = conn.Close()
	})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			followOnce(ctx, feedrpc.NewFeedClient(conn), edge, messages)
			select {
			case <-time.After(100 * time.Millisecond):
			case <-ctx.Done():
			}
		}
	}()
	return messages
}

// followOnce passes on the messages that an edge receives until the stream ends.
func followOnce(ctx context.Context, from feedrpc.FeedClient, edge string, messages chan<- *feedpb.ControlMessage) {
	stream, err := from.Follow(ctx)
	if err != nil {
		return
	}
	hello := &feedpb.Hello{EdgeId: edge, RecordFormats: []uint32{link.RecordFormat}, Runs: true}
	if stream.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Hello{Hello: hello}}) != nil {
		return
	}
	for {
		m, err := stream.Recv()
		if err != nil {
			return
		}
		if end := m.GetSnapshotEnd(); end != nil {
			ack := &feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Ack{Ack: &feedpb.Ack{Revision: end.GetRevision()}}}
			if stream.Send(ack) != nil {
				return
			}
		}
		select {
		case messages <- m:
		case <-ctx.Done():
			return
		}
	}
}

// While no two clocks agree, every node sends the same clock's time to edges instead of its own, and the
// node with that clock leads.
func TestClusterTime(t *testing.T) {
	c := &testCluster{t: t, dir: t.TempDir(), token: clusterToken}
	c.ahead = []time.Duration{time.Hour, -time.Hour, 24 * time.Hour}
	c.found(3)
	check := func(prefix string) {
		t.Helper()
		for i, node := range c.nodes {
			if node == nil {
				continue
			}
			messages := c.follow(i, prefix+"-"+c.configs[i].NodeID)
			deadline := time.After(testTimeout)
			for off := 24 * time.Hour; off.Abs() > 10*time.Minute; {
				select {
				case m := <-messages:
					if beat := m.GetHeartbeat(); beat != nil {
						off = time.Unix(0, beat.GetClusterTime()).Sub(time.Now().Add(c.ahead[c.leader()])) // the leader may have changed
					}
				case <-deadline:
					t.Fatalf("node %d sends a time that is %s off its leader's", i+1, off)
				}
			}
		}
	}
	check("first")
	c.stop(c.leader())
	check("second")
}

// A leader whose clock alone is wrong hands over, is named, and cannot lead again. No edge ever gets its time, nor
// does a change, also not when the node starts with that clock.
func TestClusterLoneWrongClock(t *testing.T) {
	var ahead atomic.Int64
	c := newCluster(t, 3, false)
	c.stop(0)
	c.configs[0].Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	c.start(0)
	c.complete(3)
	c.ask(0, "POST", "/v1/cluster/leader", `{"node":"n1"}`, http.StatusOK)
	var heartbeats [3]atomic.Int64
	for i := range c.nodes {
		c.checkHeartbeats(c.follow(i, "edge-of-"+c.configs[i].NodeID), &heartbeats[i])
	}
	awaitHeartbeats := func() {
		for i := range heartbeats {
			before := heartbeats[i].Load()
			await.Until(t, "the node sends heartbeats", func() bool { return heartbeats[i].Load() > before })
		}
	}

	ahead.Store(int64(2 * time.Hour))
	var made struct {
		CreatedAt time.Time `json:"created_at"`
	}
	answer := c.ask(0, "POST", "/v1/links", `{"url":"https://example.org/"}`, http.StatusCreated)
	if err := json.Unmarshal([]byte(answer), &made); err != nil || time.Until(made.CreatedAt).Abs() > time.Hour {
		t.Errorf("a change has the wrong clock's time: %s: %v", answer, err)
	}
	for i := range c.nodes {
		await.Until(t, "another node leads, and only the wrong clock is named", func() bool {
			_, text, _ := c.try(i, "GET", "/v1/cluster", "")
			return (strings.Contains(text, `"leader":"n2"`) || strings.Contains(text, `"leader":"n3"`)) &&
				strings.Contains(text, "the clock of node n1 is 2h0m0s ahead") &&
				!strings.Contains(text, "clock of node n2") && !strings.Contains(text, "clock of node n3")
		})
	}
	await.Until(t, "the node is refused as the leader", func() bool {
		status, text, _ := c.try(1, "POST", "/v1/cluster/leader", `{"node":"n1"}`)
		return status == http.StatusConflict && strings.Contains(text, "the clock of node n1")
	})
	awaitHeartbeats()

	c.stop(0)
	c.start(0)
	c.complete(3)
	awaitHeartbeats()
}

// A node that starts with a wrong clock while a voter is down takes the time from the node that has kept it. The
// clock is behind, so that choosing the earliest would not do.
func TestClusterStartWithWrongClock(t *testing.T) {
	c := newCluster(t, 3, false)
	c.ask(1, "POST", "/v1/cluster/leader", `{"node":"n2"}`, http.StatusOK)
	c.ask(1, "POST", "/v1/links", `{"url":"https://example.org/"}`, http.StatusCreated) // n2 knows the time
	c.stop(2)
	c.stop(0)
	await.Until(t, "the last node gives up leadership", func() bool {
		_, text, _ := c.try(1, "GET", "/v1/cluster", "")
		return !strings.Contains(text, `"leader":"n2"`)
	})
	c.configs[0].Now = func() time.Time { return time.Now().Add(-2 * time.Hour) }
	c.start(0)
	var heartbeats atomic.Int64
	c.checkHeartbeats(c.follow(0, "edge-of-n1"), &heartbeats)
	await.Until(t, "the node sends heartbeats", func() bool { return heartbeats.Load() > 0 })
	await.Until(t, "the node names its own clock", func() bool {
		_, text, _ := c.try(0, "GET", "/v1/cluster", "")
		if strings.Contains(text, "clock of node n2") {
			t.Fatalf("the right clock is blamed: %s", text)
		}
		return strings.Contains(text, "the clock of node n1 is 2h0m0s behind")
	})
}

// checkHeartbeats counts the heartbeats among the messages for an edge, and checks their time, until the test ends.
func (c *testCluster) checkHeartbeats(messages <-chan *feedpb.ControlMessage, count *atomic.Int64) {
	ctx, done := c.t.Context(), make(chan struct{})
	c.t.Cleanup(func() { <-done })
	go func() {
		defer close(done)
		for {
			select {
			case m := <-messages:
				beat := m.GetHeartbeat()
				if beat == nil {
					continue
				}
				count.Add(1)
				if off := time.Until(time.Unix(0, beat.GetClusterTime())); off.Abs() > time.Hour {
					c.t.Errorf("an edge is sent a time that is %s off", off)
				}
			case <-ctx.Done():
				return
			}
		}
	}()
}

// Every node lists the edges of all nodes, and sends an event when an edge connects to another
// node.
func TestClusterFleet(t *testing.T) {
	c := newCluster(t, 3, false)
	listed := func(i int) (ids []string) {
		_, text, _ := c.try(i, "GET", "/v1/fleet", "")
		for _, part := range strings.Split(text, `"id":"`)[1:] {
			id, _, _ := strings.Cut(part, `"`)
			ids = append(ids, id)
		}
		return ids
	}
	for i := range c.nodes {
		c.drain(c.follow(i, "edge-of-"+c.configs[i].NodeID))
	}
	want := []string{"edge-of-n1", "edge-of-n2", "edge-of-n3"}
	for i := range c.nodes {
		await.Until(t, "the node lists every edge", func() bool { return slices.Equal(listed(i), want) })
	}
	events := c.watch(0, "/v1/fleet/events")
	c.drain(c.follow(1, "late"))
	await.Until(t, "an event for the late edge", func() bool { return strings.Contains(events.String(), `"late"`) })
}

// drain discards the messages for an edge until the test ends.
func (c *testCluster) drain(messages <-chan *feedpb.ControlMessage) {
	ctx, cancel := context.WithCancel(context.Background())
	c.t.Cleanup(cancel)
	go func() {
		for {
			select {
			case <-messages:
			case <-ctx.Done():
				return
			}
		}
	}()
}

// watch collects the response of a node's API until the test ends.
func (c *testCluster) watch(i int, path string) *await.Output {
	c.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+c.configs[i].API+path, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+c.token)
	received, done := &await.Output{}, make(chan struct{})
	go func() {
		defer close(done)
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			c.t.Errorf("node %d: watch %s: %v", i+1, path, err)
			return
		}
		defer func() { _ = response.Body.Close() }()
		_, _ = io.Copy(received, response.Body) // until the request is canceled
	}()
	c.t.Cleanup(func() {
		cancel()
		<-done
	})
	return received
}
