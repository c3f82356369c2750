package feed

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
	"suodi/control/protocol/link"
)

// ErrCompacted says that the requested deltas are no longer kept.
var ErrCompacted = errors.New("deltas are no longer kept")

// Source is the state that a Server feeds to edges.
type Source interface {
	// ClusterID returns the cluster's permanent ID.
	ClusterID() string
	// Now returns the cluster's time.
	Now() time.Time
	// Head returns the revision of the last delta.
	Head() (link.Revision, error)
	// Wait returns when there is a delta after the given revision. It fails with
	// context.Canceled when the source closes.
	Wait(ctx context.Context, after link.Revision) error
	// Deltas calls yield with the deltas after the given revision, oldest
	// first, until yield returns false or there are no more. ErrCompacted says
	// that the first of them is no longer kept.
	Deltas(after link.Revision, yield func(*feedpb.Delta) bool) error
	// Snapshot returns a view of all data at one revision.
	Snapshot() (Snapshot, error)
}

// Snapshot is a view of all data at one revision. It must be closed.
type Snapshot interface {
	Revision() link.Revision
	// Bucket calls yield with every key and value of a bucket, in any order,
	// until yield returns false. yield may keep both slices.
	Bucket(number uint16, yield func(key, value []byte) bool) error
	Close() error
}

// Sparse is a Snapshot that can skip empty buckets without reading them.
type Sparse interface {
	Snapshot
	// NextUsed returns the first bucket, starting with from, that may not be empty;
	// Buckets if there is none.
	NextUsed(from uint16) (uint16, error)
}

// emptyAfter returns how many buckets right after the given one are known to be
// empty.
func emptyAfter(s Snapshot, number uint16) (uint16, error) {
	sparse, ok := s.(Sparse)
	if !ok || number+1 >= Buckets {
		return 0, nil
	}
	next, err := sparse.NextUsed(number + 1)
	return next - number - 1, err
}

// ServerConfig configures a Server; zero means the default.
type ServerConfig struct {
	Source    Source
	Logger    *slog.Logger  // nil discards
	Heartbeat time.Duration // between heartbeats; default 1 s
	BatchSize int           // deltas in one frame; default 1024
	// Window is how long changes are collected into one frame; default 10 ms. It grows with the number of
	// edges, to 25 ms for 1,000. The first change after a pause is sent immediately.
	Window time.Duration
	// KeepBytes is how many bytes of the newest frames stay in memory; default 32
	// MiB. Caches of older frames and of buckets may use about as much again, and
	// the edges behind one relay twice as much.
	// While edges take a snapshot from a relay and catch up, it keeps up to 256 MiB.
	KeepBytes int
	// Stall is how long an edge may take to acknowledge messages before it is
	// disconnected; default 1 min, ten times that for a snapshot.
	Stall time.Duration
	// Snapshots is how many edges may receive a snapshot at a time; others are told
	// to retry, or get the slot of one that is more than Stall behind a rate of 256
	// KiB/s. Default 16.
	Snapshots int
	// Named returns the name in the certificate of a stream's connection, and whether
	// it is a relay's; an edge with another ID is refused. Nil: connections have no
	// certificates.
	Named func(ctx context.Context) (name string, relay bool)
	// Signer signs messages to edges; nil: they are not signed.
	Signer Signer
	// Leaser leases visits of links that count them; nil: leases are refused.
	Leaser Leaser
	// Clicks counts the clicks of edges; nil: edges keep them.
	Clicks ClickCollector
	// Epoch returns the cluster's epoch, which after a restore is newer than that of
	// the source's head until the first change. Nil: it is not sent to edges.
	Epoch func() uint32
	// Confirm returns nil once the source has all data that its cluster had when
	// Confirm was called. Nil: the source is always up to date.
	Confirm func(ctx context.Context) error
	// Standing says whether the source has all changes of its cluster. Edges follow the
	// server whose standing is best. While the source is behind, no heartbeats are sent, and
	// edges that are too old to look for a better server are disconnected. Nil: it has all.
	Standing func() feedpb.Standing
	// SealingKey returns the key that private keys in edges' data are encrypted with, nil
	// while there is none; it is sent to edges, again when it changes. Nil: there is no
	// key.
	SealingKey func() []byte
	// Note records at once which edges have come, by ID with their versions, and which were stopped in
	// order: this server may end before anybody asks for them. Nil: nothing is recorded.
	Note func(ctx context.Context, came map[string]string, left []string) error
	// Relay makes the server forward another server's feed: see
	// FollowConfig.Relay.
	Relay bool
}

func (c ServerConfig) withDefaults() ServerConfig {
	if c.SealingKey == nil {
		c.SealingKey = func() []byte { return nil }
	}
	if c.Standing == nil {
		c.Standing = func() feedpb.Standing { return feedpb.Standing_STANDING_UNSPECIFIED }
	}
	if c.Note == nil {
		c.Note = func(context.Context, map[string]string, []string) error { return nil }
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	for d, value := range map[*time.Duration]time.Duration{&c.Heartbeat: time.Second, &c.Window: 10 * time.Millisecond, &c.Stall: time.Minute} {
		if *d == 0 {
			*d = value
		}
	}
	for n, value := range map[*int]int{&c.BatchSize: 1024, &c.KeepBytes: 32 << 20, &c.Snapshots: 16} {
		if *n == 0 {
			*n = value
		}
	}
	return c
}

// behind reports whether the source may lack changes.
func (c *ServerConfig) behind() bool { return c.Standing() == feedpb.Standing_STANDING_BEHIND }

// Edge is the state of one connected edge.
type Edge struct {
	ID          string
	Version     string
	ConnectedAt time.Time
	Revision    link.Revision // last acknowledged
	Filters     []*feedpb.FilterStatus
	Preparing   []link.Revision // changes to filters up to Revision that are not in force yet
	Boot        uint64          // changes whenever the edge's program starts
	Answers     bool            // whether it answers asks
	Level       Level           // 0 also behind a relay that does not pass it on
	// Tallies is from the last report of this connection, if it has Reported. It
	// must not be modified.
	Tallies  []*feedpb.FilterTally
	Reported bool
	// These are from the last report, too, and must not be modified.
	Workers       []*feedpb.WorkerReport
	OriginServers []*feedpb.OriginServer

	Node           string   // control node that serves it, in lists of several nodes' edges; not set by this package
	Relay          bool     // it forwards the feed
	IOUring        bool     // it serves visitors with io_uring
	Via            []string // relays between it and this server, the nearest to the server first
	AcknowledgedAt time.Time
	// From the last report; counted since the edge's program started.
	Visits, Failures, RepairedBuckets uint64
	LastError                         string // empty: no error
	// RedirectTime is within what time it answered 99 of 100 redirects lately; 0: there were none.
	RedirectTime time.Duration
	// StaleSince is since when the edge may lack changes, as it says itself; zero: it does not.
	StaleSince time.Time
	// VisitRate and FailureRate are per second, measured over about the last
	// second.
	VisitRate, FailureRate float64
	// BehindSince is the time of the first change that the edge has not
	// acknowledged; zero: it is up to date.
	BehindSince time.Time

	report   *feedpb.Report
	reportAt time.Time
	state    uint64 // changes whenever one of the fields above does
}

// Server feeds edges. It is a feedrpc.FeedServer; Register registers it with a
// gRPC server.
type Server struct {
	feedrpc.UnimplementedFeedServer
	config    ServerConfig
	hub       *hub
	chunks    chunkCache
	snapshots snapshotLimiter
	upstream  upstreamLink // of a relay
	left      departures

	mu      sync.Mutex
	edges   map[*subscriber]struct{}
	lastKey uint64        // of an edge
	changed chan struct{} // closed and replaced whenever an edge connects, disconnects or acknowledges
	// lastState is the last state number given to an edge.
	lastState uint64
}

// NewServer returns a server of the configuration's source.
func NewServer(config ServerConfig) *Server {
	config = config.withDefaults()
	s := &Server{
		config:    config,
		hub:       newHub(config),
		snapshots: newSnapshotLimiter(config.Snapshots, config.Stall),
		edges:     map[*subscriber]struct{}{},
		changed:   make(chan struct{}),
	}
	s.hub.onLostCluster = s.disconnectEdges
	s.chunks.limit = config.KeepBytes
	s.chunks.read = func(_ context.Context, number uint16) (*chunk, error) {
		return readChunk(config.Source, config.Signer, number)
	}
	if config.Relay {
		s.chunks.read = s.relayChunk
	}
	return s
}

// ServerOptions returns the options that a gRPC server for the feed needs.
func ServerOptions() []grpc.ServerOption {
	return []grpc.ServerOption{
		forceCodec(),
		grpc.MaxRecvMsgSize(maxEdgeMessage),
		grpc.MaxConcurrentStreams(maxStreams),
		grpc.StaticStreamWindowSize(serverWindow),
		grpc.StaticConnWindowSize(serverWindow),
		grpc.WaitForHandlers(true), // handlers have open views of the source
		grpc.MaxSendMsgSize(maxMessage),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: 10 * time.Second, Timeout: 10 * time.Second}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second, PermitWithoutStream: true}),
	}
}

// Register registers the feed with a gRPC server.
func (s *Server) Register(g *grpc.Server) { feedrpc.RegisterFeedServer(g, s) }

// WaitEdges waits until every connected edge has acknowledged the revision. If
// ctx ends first, it returns the IDs of those that have not.
func (s *Server) WaitEdges(ctx context.Context, revision link.Revision) (behind []string) {
	for {
		s.mu.Lock()
		changed, waits := s.changed, false
		for _, e := range s.allEdges() {
			if waits = !e.has(revision); waits {
				break // checked again after each acknowledgement: one edge that is behind is enough
			}
		}
		s.mu.Unlock()
		if !waits {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return s.behind(revision)
		}
	}
}

// has reports whether the edge has applied a change, and put it in force.
func (e *Edge) has(revision link.Revision) bool {
	return e.Revision.Compare(revision) >= 0 && !slices.Contains(e.Preparing, revision)
}

// behind returns the IDs of the edges that have not acknowledged a revision.
func (s *Server) behind(revision link.Revision) (ids []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range s.allEdges() {
		if !e.has(revision) {
			ids = append(ids, e.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// notify wakes WaitEdges; the mutex is held.
func (s *Server) notify() {
	close(s.changed)
	s.changed = make(chan struct{})
}
