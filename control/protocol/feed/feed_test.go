package feed_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"suodi/control/lib/pipe"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
	"suodi/control/protocol/link"
)

const testTimeout = 2 * time.Minute // for operations that take milliseconds

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func at(index uint64) link.Revision { return link.Revision{Epoch: 1, Index: index} }

// signal notifies waiters of changes.
type signal struct{ changed chan struct{} }

func newSignal() signal { return signal{make(chan struct{})} }

func (s *signal) notify() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// source is a feed.Source in memory.
type source struct {
	mu      sync.Mutex
	signal  signal
	cluster string
	now     time.Time
	head    link.Revision
	epoch   uint32 // of future changes; if less than head's: head's
	deltas  []*feedpb.Delta
	views   atomic.Int32                 // open views
	reads   atomic.Int32                 // of non-empty buckets, for snapshots
	buckets map[uint16]map[string][]byte // inner maps are never modified: snapshots share them
}

func newSource() *source {
	return &source{
		signal: newSignal(), cluster: "cluster-1", now: time.Unix(1_800_000_000, 123), buckets: map[uint16]map[string][]byte{},
	}
}

// change sets key to value in a bucket, or removes it, as the next revision.
func (s *source) change(bucket uint16, key, value string) link.Revision {
	s.mu.Lock()
	defer s.mu.Unlock()
	entry := &feedpb.Entry{Bucket: uint32(bucket), Key: []byte(key)}
	changed := map[string][]byte{}
	maps.Copy(changed, s.buckets[bucket])
	if value == "" {
		delete(changed, key)
	} else {
		entry.Value = []byte(value)
		changed[key] = entry.Value
	}
	s.buckets[bucket] = changed
	next := link.Revision{Epoch: max(1, s.epoch, s.head.Epoch), Index: s.head.Index + 1}
	s.deltas = append(s.deltas, &feedpb.Delta{
		Previous: feed.FromRevision(s.head), Revision: feed.FromRevision(next), Entries: []*feedpb.Entry{entry},
	})
	s.head = next
	s.signal.notify()
	return next
}

// compact drops all deltas but the last n.
func (s *source) compact(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deltas = s.deltas[len(s.deltas)-n:]
}

func (s *source) entries() entries {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := entries{}
	for number, bucket := range s.buckets {
		for key, value := range bucket {
			all.put(number, key, value)
		}
	}
	return all
}

// entries holds values by bucket and key, without empty buckets.
type entries map[uint16]map[string]string

// put sets the value of a key, or removes it if the value is nil.
func (e entries) put(bucket uint16, key string, value []byte) {
	switch {
	case value == nil:
		delete(e[bucket], key)
		if len(e[bucket]) == 0 {
			delete(e, bucket)
		}
	case e[bucket] == nil:
		e[bucket] = map[string]string{key: string(value)}
	default:
		e[bucket][key] = string(value)
	}
}

func (s *source) ClusterID() string { return s.cluster }
func (s *source) Now() time.Time    { return s.now }

func (s *source) Head() (link.Revision, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.head, nil
}

func (s *source) Wait(ctx context.Context, after link.Revision) error {
	for {
		s.mu.Lock()
		head, changed := s.head, s.signal.changed
		s.mu.Unlock()
		if head.Compare(after) > 0 {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (s *source) Deltas(after link.Revision, yield func(*feedpb.Delta) bool) error {
	s.mu.Lock()
	deltas, head := slices.Clone(s.deltas), s.head
	s.mu.Unlock()
	defer s.view()()
	if after.Compare(head) >= 0 {
		return nil
	}
	i := slices.IndexFunc(deltas, func(d *feedpb.Delta) bool { return feed.ToRevision(d.GetPrevious()) == after })
	if i < 0 {
		return feed.ErrCompacted
	}
	for _, d := range deltas[i:] {
		if !yield(d) {
			return nil
		}
	}
	return nil
}

func (s *source) Snapshot() (feed.Snapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return &snapshot{revision: s.head, buckets: maps.Clone(s.buckets), close: s.view(), reads: &s.reads}, nil
}

// view counts an open view of the source until done is called.
func (s *source) view() (done func()) {
	s.views.Add(1)
	return func() { s.views.Add(-1) }
}

type snapshot struct {
	close    func()
	reads    *atomic.Int32
	revision link.Revision
	buckets  map[uint16]map[string][]byte
}

func (s *snapshot) Revision() link.Revision { return s.revision }
func (s *snapshot) Close() error            { s.close(); return nil }
func (s *snapshot) NextUsed(from uint16) (uint16, error) {
	for from < feed.Buckets && len(s.buckets[from]) == 0 {
		from++
	}
	return from, nil
}

func (s *snapshot) Bucket(number uint16, yield func(key, value []byte) bool) error {
	if len(s.buckets[number]) > 0 {
		s.reads.Add(1)
	}
	for key, value := range s.buckets[number] {
		if !yield([]byte(key), value) {
			return nil
		}
	}
	return nil
}

// replica is a feed.Replica in memory that records calls.
type replica struct {
	mu       sync.Mutex
	signal   signal
	cluster  string
	revision link.Revision
	entries  entries
	filters  []*feedpb.FilterStatus

	begun      []bool // arguments of Begin: with a snapshot?
	buckets    int    // non-empty ones
	deltas     int
	up         bool
	downs      []error
	heartbeats []heartbeat
}

type heartbeat struct {
	head link.Revision
	time time.Time
}

func newReplica() *replica { return &replica{signal: newSignal(), entries: entries{}} }

func (r *replica) record(how func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	how()
	r.signal.notify()
}

func (r *replica) Held() (string, link.Revision) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.cluster, r.revision
}

func (r *replica) Begin(cluster string, snapshot bool) error {
	r.record(func() { r.cluster, r.begun = cluster, append(r.begun, snapshot) })
	return nil
}

func (r *replica) Bucket(number uint16, _ link.Revision, brought []*feedpb.Entry) error {
	r.record(func() {
		delete(r.entries, number)
		for _, e := range brought {
			r.entries.put(number, string(e.GetKey()), append([]byte{}, e.GetValue()...))
		}
		if len(brought) > 0 {
			r.buckets++
		}
	})
	return nil
}

func (r *replica) End(revision link.Revision) error {
	r.record(func() { r.revision = revision })
	return nil
}

func (r *replica) Delta(d *feedpb.Delta) error {
	r.record(func() {
		for _, e := range d.GetEntries() {
			r.entries.put(uint16(e.GetBucket()), string(e.GetKey()), e.Value)
		}
		r.revision = feed.ToRevision(d.GetRevision())
		r.deltas++
	})
	return nil
}

func (r *replica) Heartbeat(head link.Revision, clusterTime time.Time) {
	r.record(func() { r.heartbeats = append(r.heartbeats, heartbeat{head, clusterTime}) })
}

func (r *replica) Filters() []*feedpb.FilterStatus {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.filters
}

func (r *replica) Connected(up bool, reason error) {
	r.record(func() {
		r.up = up
		if !up {
			r.downs = append(r.downs, reason)
		}
	})
}

// await waits until a condition holds; the replica is locked while it is
// checked.
func (r *replica) await(t testing.TB, what string, is func() bool) {
	t.Helper()
	r.awaitFor(t, testTimeout, what, is)
}

func (r *replica) awaitFor(t testing.TB, long time.Duration, what string, is func() bool) {
	t.Helper()
	deadline := time.After(long)
	for {
		r.mu.Lock()
		ok, changed := is(), r.signal.changed
		r.mu.Unlock()
		if ok {
			return
		}
		select {
		case <-changed:
		case <-deadline:
			r.mu.Lock()
			defer r.mu.Unlock()
			t.Fatalf("timeout waiting for %s: at revision %s, begun %v, %d deltas, entries in %d buckets, up %t, down because %v",
				what, r.revision, r.begun, r.deltas, len(r.entries), r.up, r.downs)
		}
	}
}

// awaitRevision waits until the replica has exactly the source's data.
func (r *replica) awaitRevision(t testing.TB, s *source, revision link.Revision) {
	t.Helper()
	r.await(t, "revision "+revision.String(), func() bool { return r.revision == revision })
	r.mu.Lock()
	defer r.mu.Unlock()
	if want := s.entries(); !maps.EqualFunc(r.entries, want, maps.Equal[map[string]string, map[string]string]) {
		t.Errorf("holds entries in %d buckets; want %d", len(r.entries), len(want))
	}
}

// lastDown waits until the feed is disconnected and returns the reason.
func (r *replica) lastDown(t testing.TB) error {
	t.Helper()
	r.await(t, "a hang-up", func() bool { return len(r.downs) > 0 })
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.downs[len(r.downs)-1]
}

// network connects servers and edges in these tests, except in those that measure
// the cost of connections: they use real ports.
var network pipe.Network

func connect(ctx context.Context, address string) (net.Conn, error) {
	if isPort(address) {
		return new(net.Dialer).DialContext(ctx, "tcp", address)
	}
	return network.Dial(ctx, "tcp", address)
}

// isPort reports whether an address is a real port, not one of network, which
// counts from 1.
func isPort(address string) bool {
	at, err := netip.ParseAddrPort(address)
	return err == nil && (at.Port() == 0 || at.Port() >= 1024)
}

// serve serves a feed on an address of network, a new one if empty, until stop is
// called or the test ends.
func serve(t testing.TB, address string, f feedrpc.FeedServer, options ...grpc.ServerOption) (at string, stop func()) {
	t.Helper()
	l, err := network.Listen(address)
	check(t, err)
	return serveOn(t, l, f, options...)
}

// servePort is serve on a port of this machine.
func servePort(t testing.TB, address string, f feedrpc.FeedServer, options ...grpc.ServerOption) (at string, stop func()) {
	t.Helper()
	l, err := net.Listen("tcp", address)
	check(t, err)
	return serveOn(t, l, f, options...)
}

func serveOn(t testing.TB, l net.Listener, f feedrpc.FeedServer, options ...grpc.ServerOption) (at string, stop func()) {
	t.Helper()
	g := grpc.NewServer(append(feed.ServerOptions(), options...)...)
	feedrpc.RegisterFeedServer(g, f)
	served := make(chan error, 1)
	go func() { served <- g.Serve(l) }()
	stop = sync.OnceFunc(func() {
		g.Stop()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	return l.Addr().String(), stop
}

// loopback returns the credentials for connections on this machine.
func loopback() credentials.TransportCredentials { return insecure.NewCredentials() }

func sha(b []byte) [sha256.Size]byte { return sha256.Sum256(b) }

func newServer(s *source) *feed.Server {
	return feed.NewServer(feed.ServerConfig{Source: s, Heartbeat: 10 * time.Millisecond, BatchSize: 4})
}

// follow follows upstreams until stop is called or the test ends.
func follow(t testing.TB, r *replica, id string, upstreams ...string) (stop func()) {
	t.Helper()
	return followAs(t, r, id, upstreams...)
}

// followAs is follow for any replica.
func followAs(t testing.TB, r feed.Replica, id string, upstreams ...string) (stop func()) {
	t.Helper()
	return followWith(t, r, feed.FollowConfig{EdgeID: id, Upstreams: upstreams})
}

// followWith is followAs with a configuration.
func followWith(t testing.TB, r feed.Replica, config feed.FollowConfig) (stop func()) {
	t.Helper()
	config.Dial, config.Version, config.Credentials = connect, "test", insecure.NewCredentials()
	config.MaxBackoff, config.Silence, config.ReportEvery = 20*time.Millisecond, cmp.Or(config.Silence, 2*time.Second), 5*time.Millisecond
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- feed.Follow(ctx, config, r) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	return stop
}
