package feed_test

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"

	"suodi/control/lib/pipe"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// awaitEdges waits until a server has a number of edges, and has sent them a
// welcome.
func awaitEdges(t testing.TB, server *feed.Server, count int) {
	t.Helper()
	for deadline := time.After(testTimeout); ; {
		changed := server.Changed()
		if edges := server.Edges(); len(edges) == count && !slices.ContainsFunc(edges, func(e feed.Edge) bool { return e.Revision.IsZero() }) {
			return
		}
		select {
		case <-changed:
		case <-deadline:
			t.Fatalf("%d edges; want %d", len(server.Edges()), count)
		}
	}
}

func heap() int {
	runtime.GC()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return int(memory.HeapAlloc)
}

// Edges that never read need no more memory than when they connected, however
// many changes there are.
func TestBudgetMemoryOfDeafEdges(t *testing.T) {
	const (
		deaf    = 200
		each    = 48 << 10
		keep    = 1 << 20
		changes = 300
		size    = 64 << 10
	)
	s := newSource()
	s.change(1, "k", "v")
	server := feed.NewServer(feed.ServerConfig{Source: s, Window: time.Microsecond, KeepBytes: keep, Stall: time.Hour})
	patient := grpc.KeepaliveParams(keepalive.ServerParameters{Time: time.Hour}) // so that they are not disconnected
	address, _ := servePort(t, "127.0.0.1:0", server, patient)
	r := newReplica()
	follow(t, r, "lively", address)
	r.awaitRevision(t, s, at(1))
	before := heap()
	for i := range deaf {
		deafen(t, address, sealedHello(fmt.Sprint("deaf-", i), "cluster-1", at(1)))
	}
	awaitEdges(t, server, deaf+1)
	for i := range changes {
		r.awaitRevision(t, s, s.change(1, "k", strings.Repeat(string('a'+rune(i%26)), size)))
		s.compact(1)
	}
	grown := heap() - before
	t.Logf("%d edges that read nothing of %d MiB: %d KiB each", deaf, changes*size>>20, grown/deaf>>10)
	if most := 2*keep + deaf*each; grown > most {
		t.Errorf("%d KiB more on the heap; want at most %d", grown>>10, most>>10)
	}
	if edges := server.Edges(); len(edges) < deaf/2 { // an edge that was sent nothing before all changes was told to resync
		t.Errorf("%d edges are left", len(edges))
	}
}

// While an edge does not read, no view of the source stays open: it would keep
// disk space of deleted data in use.
func TestDeafEdgeHoldsNoView(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name  string
		hello *feedpb.Hello
	}{
		{"of a snapshot", sealedHello("e", "", link.Revision{})},
		{"of deltas", sealedHello("e", "cluster-1", at(1))},
		{"of a snapshot, an old edge", hello("e", "", link.Revision{})},
		{"of deltas, an old edge", hello("e", "cluster-1", at(1))},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSource()
				for i := range 40 {
					s.change(uint16(i), "k", strings.Repeat("v", 100<<10))
				}
				server := newServer(s)
				address, _ := serve(t, "", server)
				e := dial(t, address)
				e.hello(test.hello)
				until(e, func(m *feedpb.ControlMessage) *feedpb.ControlMessage { // the first of many, then read no more
					if m.GetWelcome() != nil || m.GetCertificate() != nil {
						return nil
					}
					return m
				})
				tick := time.NewTicker(time.Millisecond)
				defer tick.Stop()
				for deadline := time.After(testTimeout); s.views.Load() > 0; {
					select {
					case <-tick.C:
					case <-deadline:
						t.Fatal("a view is still open")
					}
				}
				if len(server.Edges()) != 1 {
					t.Error("the edge was disconnected")
				}
			})
		})
	}
}

// A bucket that is too large for the cache is in memory once, however many edges
// receive it.
func TestLargeBucketIsShared(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		for i := range 8 {
			s.change(0, fmt.Sprint(i), strings.Repeat("v", 1<<20))
		}
		// A relay's server reads its source only for buckets.
		address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{Source: s, Relay: true, KeepBytes: 1 << 20}))
		for i := range 4 {
			e := dial(t, address)
			e.hello(sealedHello(fmt.Sprint("edge-", i), "", link.Revision{}))
			until(e, (*feedpb.ControlMessage).GetChunk) // the first part, then read no more
			runtime.GC()
		}
		if reads := s.reads.Load(); reads != 1 {
			t.Errorf("the bucket was read %d times", reads)
		}
	})
}

// peakHeap measures the largest heap size, including garbage, until most is
// called.
func peakHeap() (most func() int) {
	ctx, cancel := context.WithCancel(context.Background())
	var looking sync.WaitGroup
	peak := uint64(0)
	looking.Go(func() {
		objects := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
		for tick := time.NewTicker(10 * time.Millisecond); ctx.Err() == nil; <-tick.C {
			metrics.Read(objects)
			peak = max(peak, objects[0].Value.Uint64())
		}
	})
	return func() int {
		cancel()
		looking.Wait()
		return int(peak)
	}
}

// forgetful is a replica that does not store entries.
type forgetful struct{ *replica }

func (forgetful) Bucket(uint16, link.Revision, []*feedpb.Entry) error { return nil }

// When a control node restarts and all its edges need a snapshot, they take
// turns, and all get one.
func TestBudgetFleetComesBack(t *testing.T) {
	const (
		count = 20
		size  = 64 << 10
	)
	s := newSource()
	for i := range 64 {
		s.change(uint16(i), "k", strings.Repeat("v", size))
	}
	before := feed.NewServer(feed.ServerConfig{Source: s})
	address, stop := servePort(t, "127.0.0.1:0", before)
	fleet := make([]forgetful, count)
	for i := range fleet {
		fleet[i] = forgetful{newReplica()}
		fleet[i].cluster, fleet[i].revision = s.cluster, s.head
		followAs(t, fleet[i], fmt.Sprint("edge-", i), address)
	}
	awaitEdges(t, before, count)
	stop()
	head := s.change(1, "k", "w")
	s.compact(0)
	began, most := heap(), peakHeap()
	servePort(t, address, feed.NewServer(feed.ServerConfig{Source: s, Snapshots: 4, KeepBytes: 16 << 20}))
	waited := 0
	for _, r := range fleet {
		r.awaitFor(t, 5*testTimeout, "a snapshot", func() bool { return r.revision == head })
		r.mu.Lock()
		for _, why := range r.downs {
			if strings.Contains(why.Error(), "retry in") {
				waited++
			}
		}
		r.mu.Unlock()
	}
	grown := most() - began
	t.Logf("told to retry %d times; heap grew by %d MiB", waited, grown>>20)
	if waited == 0 { // the number depends on the machine's speed
		t.Error("no edge was told to retry")
	}
	if grown > 100<<20 {
		t.Errorf("the heap grew by %d MiB", grown>>20)
	}
}

// pauses is a log handler that collects the pauses of followers after
// interruptions.
type pauses struct {
	slog.Handler
	seen chan time.Duration
}

func (pauses) Enabled(context.Context, slog.Level) bool { return true }

func (p pauses) Handle(_ context.Context, r slog.Record) error {
	r.Attrs(func(a slog.Attr) bool {
		if a.Key == "retry_in" {
			select {
			case p.seen <- a.Value.Duration():
			default: // there are enough
			}
		}
		return true
	})
	return nil
}

// Edges that lose their upstream at the same time do not reconnect at the same
// time.
func TestEdgesReconnectWithJitter(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const count = 20
		p := pauses{Handler: slog.DiscardHandler, seen: make(chan time.Duration, count)}
		ctx, cancel := context.WithCancel(t.Context())
		var following sync.WaitGroup
		for i := range count {
			following.Go(func() {
				err := feed.Follow(ctx, feed.FollowConfig{
					Dial: connect, Upstreams: []string{pipe.Nobody}, EdgeID: fmt.Sprint("edge-", i), Credentials: loopback(), Logger: slog.New(p),
				}, newReplica())
				if err != nil {
					t.Error(err)
				}
			})
		}
		var all []time.Duration
		for range count {
			all = append(all, <-p.seen)
		}
		cancel()
		following.Wait()
		slices.Sort(all)
		if all[0] < 50*time.Millisecond || all[count-1]-all[0] < 20*time.Millisecond {
			t.Errorf("they reconnect after %v", all)
		}
	})
}

// An edge gets all changes that were made while its last acknowledgement was in
// transit, in any number of frames: otherwise a distant edge would fall further
// and further behind.
func TestFarEdgeKeepsUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		s.change(1, "k", "v")
		address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{Source: s, Heartbeat: 10 * time.Millisecond, Window: time.Microsecond}))
		near, far := newReplica(), dial(t, address)
		follow(t, near, "near", address)
		far.hello(sealedHello("far", "cluster-1", at(1)))
		until(far, (*feedpb.ControlMessage).GetWelcome)
		var last link.Revision
		for i := range 30 { // each in a frame of its own
			last = s.change(1, "k", fmt.Sprint(i))
			near.awaitRevision(t, s, last)
		}
		next := func() link.Revision {
			return feed.ToRevision(openSealed[feedpb.Frame](t, until(far, (*feedpb.ControlMessage).GetFrame)).GetRevision())
		}
		held := next()
		if held.Compare(last) >= 0 {
			t.Fatalf("one frame contains everything up to %s", held)
		}
		far.ack(held)
		for held != last {
			held = next()
		}
	})
}
