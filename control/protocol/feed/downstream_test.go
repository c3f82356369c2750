package feed_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// relayed is a relay's replica as a source for the edges behind it.
type relayed struct {
	*source
	held *replica
}

func (s relayed) Head() (link.Revision, error) {
	_, revision := s.held.Held()
	return revision, nil
}

func (relayed) Deltas(link.Revision, func(*feedpb.Delta) bool) error { return feed.ErrCompacted }

// counted is a stream that counts the received edge states.
type counted struct {
	grpc.ServerStream
	states *atomic.Int64
}

func (c counted) RecvMsg(m any) error {
	err := c.ServerStream.RecvMsg(m)
	if message, ok := m.(*feedpb.EdgeMessage); ok && err == nil {
		c.states.Add(int64(len(message.GetDownstream().GetEdges())))
	}
	return err
}

// holding returns a replica with the source's initial data.
func holding(s *source) *replica {
	r := newReplica()
	r.cluster, r.revision = s.cluster, at(1)
	return r
}

// newRelay returns a relay, its address, and a function that makes it follow an
// upstream.
func newRelay(t *testing.T, s *source) (relay *feed.Server, address string, follow func(upstream string)) {
	held := holding(s)
	relay = feed.NewServer(feed.ServerConfig{Source: relayed{s, held}, Relay: true})
	address, _ = serve(t, "", relay)
	return relay, address, func(upstream string) {
		ctx, cancel := context.WithCancel(context.Background())
		var following sync.WaitGroup
		t.Cleanup(func() { cancel(); following.Wait() })
		following.Go(func() {
			err := feed.Follow(ctx, feed.FollowConfig{Dial: connect, Upstreams: []string{upstream}, EdgeID: "relay", Credentials: loopback(), Relay: relay}, held)
			if err != nil {
				t.Error(err)
			}
		})
	}
}

// Edges with large reports do not disconnect their relay from its upstream.
func TestRelayOfEdgesWithLargeReports(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const count = 30
		s := newSource()
		s.change(1, "k", "v")
		relay, behind, relayFollows := newRelay(t, s)
		for i := range count {
			e := dial(t, behind)
			e.hello(sealedHello(fmt.Sprint("edge-", i), "cluster-1", at(1)))
			check(t, e.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Report{Report: &feedpb.Report{LastError: strings.Repeat("x", 200<<10)}}}))
		}
		for {
			changed := relay.Changed()
			if edges := relay.Edges(); len(edges) == count && !slices.ContainsFunc(edges, func(e feed.Edge) bool { return !e.Reported }) {
				break
			}
			<-changed
		}
		server := newServer(s)
		address, _ := serve(t, "", server)
		relayFollows(address)
		awaitEdges(t, server, count+1)
	})
}

// A relay immediately reports that all edges behind it have a change, without
// reporting each edge for each change.
func TestRelayAggregatesReports(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const count, changes = 50, 30
		s := newSource()
		s.change(1, "k", "v")
		server := newServer(s)
		var states atomic.Int64
		address, _ := serve(t, "", server, grpc.StreamInterceptor(
			func(to any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
				return handler(to, counted{stream, &states})
			}))
		_, behind, relay := newRelay(t, s)
		relay(address)
		for i := range count {
			follow(t, holding(s), fmt.Sprint("edge-", i), behind)
		}
		awaitEdges(t, server, count+1)
		before, began := states.Load(), time.Now()
		for i := range changes {
			revision, ctx := s.change(1, "k", fmt.Sprint(i)), t.Context()
			if late := server.WaitEdges(ctx, revision); late != nil {
				t.Fatalf("behind are %q", late)
			}
		}
		took, told := time.Since(began), states.Load()-before
		t.Logf("%d changes in %s: %d states reported", changes, took, told)
		if most := count * int64(took/(500*time.Millisecond)+2); told > most {
			t.Errorf("%d states reported in %s; want at most %d", told, took, most)
		}
	})
}

// hearRelay connects a relay that sends the test's messages.
func hearRelay(t *testing.T, server *feed.Server) (say func(*feedpb.Downstream), relay *edge) {
	t.Helper()
	address, _ := serve(t, "", server)
	relay = dial(t, address)
	h := sealedHello("relay", "cluster-1", at(1))
	h.Relay = true
	relay.hello(h)
	until(relay, (*feedpb.ControlMessage).GetBeat)
	return func(news *feedpb.Downstream) {
		check(t, relay.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Downstream{Downstream: news}}))
	}, relay
}

// The revision that all edges behind a relay have reached applies to each of
// them.
func TestRelayReportsReachedRevision(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		s.change(1, "k", "v")
		server := newServer(s)
		say, relay := hearRelay(t, server)
		connected := time.Now()
		state := func(key uint64, id string, revision link.Revision) *feedpb.EdgeState {
			return &feedpb.EdgeState{Key: key, Id: id, Revision: feed.FromRevision(revision), ConnectedAt: connected.UnixNano()}
		}
		say(&feedpb.Downstream{Edges: []*feedpb.EdgeState{state(1, "a", at(1)), state(2, "b", at(1)), state(3, "new", link.Revision{})}})
		for len(server.Edges()) < 4 {
			<-server.Changed()
		}
		for _, e := range server.Edges() {
			if e.ID == "new" && (!e.AcknowledgedAt.IsZero() || !e.BehindSince.Equal(connected)) {
				t.Errorf("an edge that receives its first snapshot acknowledged at %s and is behind since %s; want since %s", e.AcknowledgedAt, e.BehindSince, connected)
			}
		}
		say(&feedpb.Downstream{Gone: []uint64{3}})
		revision := s.change(1, "k", "w")
		awaitFrames(relay, revision.Index)
		short, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		if late := server.WaitEdges(short, revision); !strings.HasPrefix(strings.Join(late, " "), "a b") {
			t.Errorf("behind are %q; want a and b", late)
		}
		say(&feedpb.Downstream{Reached: feed.FromRevision(revision)})
		if late := server.WaitEdges(t.Context(), revision); late != nil {
			t.Errorf("behind are %q", late)
		}
	})
}

// The memory for the edges that a relay reports is limited.
func TestRelayReportLimits(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name string
		edge func(i int) *feedpb.EdgeState
		code codes.Code
	}{
		{"an edge without a name", func(int) *feedpb.EdgeState { return &feedpb.EdgeState{} }, codes.InvalidArgument},
		{"more relays than there may be", func(int) *feedpb.EdgeState { return &feedpb.EdgeState{Id: "e", Via: make([]string, 9)} }, codes.InvalidArgument},
		{"edges without end", func(i int) *feedpb.EdgeState { return &feedpb.EdgeState{Id: "e", Key: uint64(i)} }, codes.ResourceExhausted},
		{"edges of any size", func(i int) *feedpb.EdgeState {
			return &feedpb.EdgeState{Id: "e", Key: uint64(i), Filters: []*feedpb.FilterStatus{{Hash: make([]byte, 1<<20)}}}
		}, codes.ResourceExhausted},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSource()
				s.change(1, "k", "v")
				_, relay := hearRelay(t, feed.NewServer(feed.ServerConfig{Source: s, Heartbeat: 10 * time.Millisecond, KeepBytes: 4 << 20}))
				ended := make(chan error, 1)
				go func() { ended <- drain(relay) }()
				for i := 0; ; {
					news := &feedpb.Downstream{}
					for len(news.Edges) == 0 || len(news.Edges) < 1000 && news.Edges[0].Filters == nil {
						news.Edges = append(news.Edges, test.edge(i))
						i++
					}
					if relay.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Downstream{Downstream: news}}) != nil {
						break
					}
				}
				if err := <-ended; status.Code(err) != test.code {
					t.Errorf("the relay's stream ends with %v", err)
				}
			})
		})
	}
}
