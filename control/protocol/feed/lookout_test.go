package feed_test

import (
	"context"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
)

// frost stops everything that a server sends and receives, like SIGSTOP or a cut network, until it
// thaws.
type frost struct {
	mu     sync.Mutex
	thawed chan struct{} // closed: nothing is stopped
}

func newFrost(t *testing.T) *frost {
	f := &frost{thawed: make(chan struct{})}
	close(f.thawed)
	t.Cleanup(f.thaw)
	return f
}

func (f *frost) freeze() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.thawed = make(chan struct{})
}

func (f *frost) thaw() {
	f.mu.Lock()
	defer f.mu.Unlock()
	select {
	case <-f.thawed:
	default:
		close(f.thawed)
	}
}

func (f *frost) wait() {
	f.mu.Lock()
	thawed := f.thawed
	f.mu.Unlock()
	<-thawed
}

type frozenListener struct {
	net.Listener
	*frost
}

func (l frozenListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return frozenConn{c, l.frost}, nil
}

type frozenConn struct {
	net.Conn
	*frost
}

func (c frozenConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.wait()
	return n, err
}

func (c frozenConn) Write(b []byte) (int, error) {
	c.wait()
	return c.Conn.Write(b)
}

// lookedAt is a control node of these tests.
type lookedAt struct {
	*frost
	source   *source
	server   *feed.Server
	address  string
	standing atomic.Int32
	noted    sync.Map // by ID, whether an edge is there
}

// newLookedAt returns a node; an old one does not answer looks.
func newLookedAt(t *testing.T, old bool) *lookedAt {
	n := &lookedAt{frost: newFrost(t), source: newSource()}
	n.source.change(1, "a", "b")
	note := func(_ context.Context, came map[string]string, left []string) error {
		for id := range came {
			n.noted.Store(id, true)
		}
		for _, id := range left {
			n.noted.Store(id, false)
		}
		return nil
	}
	n.server = feed.NewServer(feed.ServerConfig{Source: n.source, Note: note, Standing: func() feedpb.Standing { return feedpb.Standing(n.standing.Load()) }})
	l, err := network.Listen("")
	check(t, err)
	var serves feedrpc.FeedServer = n.server
	if old {
		serves = oldServer{server: n.server}
	}
	n.address, _ = serveOn(t, frozenListener{l, n.frost}, serves)
	return n
}

type oldServer struct {
	feedrpc.UnimplementedFeedServer
	server *feed.Server
}

func (s oldServer) Follow(stream grpc.BidiStreamingServer[feedpb.EdgeMessage, feedpb.ControlMessage]) error {
	return s.server.Follow(stream)
}

// An edge leaves a node that serves it badly if another is better, and else stays.
func TestLeaveForBetter(t *testing.T) {
	t.Parallel()
	const full, behind = int32(feedpb.Standing_STANDING_FULL), int32(feedpb.Standing_STANDING_BEHIND)
	for _, test := range []struct {
		name   string
		old    bool // no node answers looks
		fault  func(first, second *lookedAt)
		within time.Duration // until it follows the second node; 0: it stays with the first
	}{
		{"frozen", false, func(first, _ *lookedAt) { first.freeze() }, 3 * time.Second},
		{"frozen, of an older version", true, func(first, _ *lookedAt) { first.freeze() }, 3 * time.Second},
		{"cannot follow the cluster", false, func(first, _ *lookedAt) { first.standing.Store(behind) }, time.Second},
		{"has a full disk", false, func(first, _ *lookedAt) { first.standing.Store(full) }, time.Second},
		{"does not know that it is behind", false, func(_, second *lookedAt) { second.source.change(1, "a", "c") }, 10 * time.Second},
		{"all are frozen", false, func(first, second *lookedAt) { first.freeze(); second.freeze() }, 0},
		{"none can follow the cluster", false, func(first, second *lookedAt) { first.standing.Store(behind); second.standing.Store(behind) }, 0},
		{"all disks are full", false, func(first, second *lookedAt) { first.standing.Store(full); second.standing.Store(full) }, 0},
		{"the other is worse", false, func(first, second *lookedAt) { first.standing.Store(full); second.standing.Store(behind) }, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				first, second := newLookedAt(t, test.old), newLookedAt(t, test.old)
				r := newReplica()
				followWith(t, r, feed.FollowConfig{EdgeID: "edge", Upstreams: []string{first.address, second.address}, Silence: 30 * time.Second})
				r.awaitRevision(t, first.source, at(1))
				time.Sleep(time.Minute)
				if len(first.server.Edges()) != 1 || len(r.downs) != 0 {
					t.Fatalf("it has left the first node: %v", r.downs)
				}
				test.fault(first, second)
				began := time.Now()
				if test.within == 0 {
					time.Sleep(8 * time.Second)
					r.record(func() {
						if len(r.downs) != 0 {
							t.Errorf("it has left the first node: %v", r.downs)
						}
					})
					first.thaw()
					second.thaw()
					return
				}
				r.await(t, "the second node", func() bool { return len(r.downs) == 1 && r.up })
				if took := time.Since(began); took > test.within || len(second.server.Edges()) != 1 {
					t.Errorf("after %s %d edges follow the second node", took, len(second.server.Edges()))
				}

				// It returns to the first node once that works again, and not before.
				time.Sleep(10 * time.Minute)
				r.record(func() {
					if len(r.downs) != 1 {
						t.Errorf("it has left the second node: %v", r.downs)
					}
				})
				first.thaw()
				first.standing.Store(0)
				if second.source.head.Compare(first.source.head) > 0 {
					first.source.change(1, "a", "c")
				}
				if test.old {
					return
				}
				r.await(t, "the first node", func() bool { return len(r.downs) == 2 && r.up })
				time.Sleep(time.Second)
				if len(first.server.Edges()) != 1 || len(second.server.Edges()) != 0 {
					t.Errorf("%d edges follow the first node, %d the second", len(first.server.Edges()), len(second.server.Edges()))
				}
			})
		})
	}
}

// Edges that come, and those that are stopped in order, are recorded at once. If an edge cannot tell its own
// node any more, it tells another one.
func TestStoppedInOrder(t *testing.T) {
	t.Parallel()
	for _, frozen := range []bool{false, true} {
		t.Run(fmt.Sprintf("node frozen: %t", frozen), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				first, second := newLookedAt(t, false), newLookedAt(t, false)
				r, leave := newReplica(), make(chan struct{})
				followWith(t, r, feed.FollowConfig{EdgeID: "edge", Upstreams: []string{first.address, second.address}, Silence: 30 * time.Second, Leave: leave})
				r.awaitRevision(t, first.source, at(1))
				synctest.Wait()
				if here, _ := first.noted.Load("edge"); here != true {
					t.Error("its node has not recorded that it came")
				}
				told := first
				if frozen {
					first.freeze()
					told = second
				}
				close(leave)
				time.Sleep(2 * time.Second)
				if here, _ := told.noted.Load("edge"); here != false {
					t.Errorf("no node has recorded that it was stopped: %v", here)
				}
				first.thaw()
			})
		})
	}
}
