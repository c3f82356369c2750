package edge

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"
	"google.golang.org/grpc/credentials/insecure"

	shared "suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
	"suodi/edge/clicks"
	"suodi/edge/lease"
	"suodi/edge/lease/leasetest"
	"suodi/edge/replica"
	"suodi/edge/site"
	"suodi/edge/wire/ring"
)

// Offline returns an edge that neither listens nor follows a feed: tests act as
// both.
func Offline(config Config) (*Server, error) {
	s := newSteered(config)
	if err := s.prepare(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// OpenSteered is Open for an edge that tests can lend visits to, like an offline one.
func OpenSteered(config Config) (*Server, error) { return newSteered(config).open() }

// OpenWithOrigins is Open with settings for origins that an operator cannot change.
func OpenWithOrigins(config Config, origins site.Config) (*Server, error) {
	s := newSteered(config)
	s.siteConfig = origins
	return s.open()
}

// OfflineWithOrigins is Offline for an edge whose door for sites is open to ServeSite.
func OfflineWithOrigins(config Config, origins site.Config) (*Server, error) {
	s := newSteered(config)
	s.siteConfig = origins
	if err := s.prepare(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	s.sites.start()
	return s, nil
}

// ServeSite hands a connection to the door for sites.
func (s *Server) ServeSite(conn net.Conn) { s.sites.take(&siteConn{Conn: conn}) }

func newSteered(config Config) *Server {
	s := newServer(config)
	plane := &testPlane{}
	plane.lendFrom(s.lender)
	s.lender, s.installStep = plane, plane.step
	return s
}

// testPlane is what tests control of an edge: who lends it visits, and when it installs filters and lists.
type testPlane struct {
	current atomic.Pointer[lease.Lender]
	held    sync.Map // by the name of a step: a channel that is closed when the step may go on
}

func (p *testPlane) lendFrom(lender lease.Lender) { p.current.Store(&lender) }
func (p *testPlane) lender() lease.Lender         { return *p.current.Load() }
func (p *testPlane) Available() bool              { return p.lender().Available() }
func (p *testPlane) Epoch() uint32                { return p.lender().Epoch() }

func (p *testPlane) Lease(ctx context.Context, edge string, claims []*feedpb.LeaseClaim) ([]*feedpb.Lease, error) {
	return p.lender().Lease(ctx, edge, claims)
}

func (p *testPlane) Return(ctx context.Context, edge string, rests []*feedpb.LeaseRest) error {
	return p.lender().Return(ctx, edge, rests)
}

func (p *testPlane) step(name string) {
	if released, held := p.held.Load(name); held {
		<-released.(chan struct{})
	}
}

// Replica returns the receiver of the feed's messages.
func (s *Server) Replica() feed.Replica { return s.reporter }

// WatchStaleness logs when the edge becomes stale, until stop is called.
func (s *Server) WatchStaleness() (stop func()) { return runUntilStopped(s.watchStaleness) }

// Now is the cluster's time.
func (s *Server) Now() time.Time { return s.clock.Now() }

// VisitorKey returns the key by which a day's visitors are distinguished.
func (s *Server) VisitorKey(day shared.Day) [16]byte { return s.replica.VisitorKey(day) }

// Ready serves /readyz.
func (s *Server) Ready(w http.ResponseWriter, r *http.Request) { s.ready(w, r) }

// Serve answers one request.
func (s *Server) Serve(ctx *fasthttp.RequestCtx) { s.serve(ctx) }

// HTTP returns the HTTP server for visits without a listener, for ServeConn.
func (s *Server) HTTP() *fasthttp.Server { return s.newHTTP() }

// RetryListener wraps a listener as Open does.
func RetryListener(l net.Listener, logger *slog.Logger) net.Listener {
	return newRetryListener(l, logger)
}

// PacedListener wraps a listener that pauses by itself.
func PacedListener(l net.Listener, logger *slog.Logger) net.Listener {
	paced := newRetryListener(l, logger)
	paced.paced = true
	return paced
}

// AnswerOnLoop answers what a connection has received as a loop of io_uring does, and returns what it leaves.
func (s *Server) AnswerOnLoop(conn net.Conn, received string) (response, left string) {
	out, answered, _ := s.newOnLoop(0).Answer(conn, []byte(received), nil)
	return string(out), received[answered:]
}

// Unreadable returns how many requests could not be read for a reason. Unlike metrics, it needs no connection that a
// short ReadTimeout could end.
func (s *Server) Unreadable(reason string) uint64 {
	return s.metrics.refused[slices.Index(unreadableNames[:], reason)].Load()
}

// Dir is the data directory.
func (s *Server) Dir() string { return s.config.Dir }

// CloseHost closes the filter host: no plan can be activated afterwards.
func (s *Server) CloseHost() error { return s.host.Close() }

// Release releases the data directory for another process; Resume takes it back
// when that process has failed.
func (s *Server) Release() error { return s.table.Release() }

// Resume reverts Release.
func (s *Server) Resume() error { return s.resume() }

// Unlogged returns how many lines the access log has dropped.
func (s *Server) Unlogged() uint64 { return s.log.dropped.Load() }

// Leave makes the server behave as if another process had taken over.
func (s *Server) Leave() { s.leaving.Store(true) }

// Corrupt empties a bucket of the table. The feed, which repairs it, is stopped until look returns.
func (s *Server) Corrupt(bucket uint16, look func()) error {
	s.holdFollowing()
	defer s.restartFollowing()
	_, held := s.table.Held()
	err := s.table.Bucket(bucket, held, nil)
	look()
	return err
}

// Follow follows another upstream in addition, until the connection ends, and
// returns the reason.
func (s *Server) Follow(ctx context.Context, upstream string) error {
	ctx, cancel := context.WithCancelCause(ctx)
	r := &onceReplica{reporter: s.reporter, disconnected: cancel}
	err := feed.Follow(ctx, feed.FollowConfig{
		Upstreams: []string{upstream}, EdgeID: s.config.ID, Credentials: insecure.NewCredentials(), Relay: s.relay.server(),
	}, r)
	return errors.Join(err, context.Cause(ctx))
}

// onceReplica is a replica that does not reconnect.
type onceReplica struct {
	*reporter
	disconnected context.CancelCauseFunc
}

func (l *onceReplica) Connected(up bool, reason error) {
	if !up {
		l.disconnected(reason)
	}
}

// SendClicks makes the edge send its clicks to an upstream.
func (s *Server) SendClicks(dir string, upstream clicks.Upstream) (err error) {
	if err = s.clicks.Close(); err == nil {
		s.clicks, err = clicks.Open(clicks.Config{Dir: dir, Site: clickSite{s}, Upstream: upstream, Now: s.clock.Now})
		s.answerer = s.newAnswerer()
	}
	return err
}

// RunClicks sends clicks until ctx is done.
func (s *Server) RunClicks(ctx context.Context) {
	if s.clicks != nil {
		s.clicks.Run(ctx)
	}
}

// ClicksCollected returns how many clicks were aggregated.
func (s *Server) ClicksCollected() uint64 { return s.clicks.Stats().Collected }

// FinishClicks sends the counted clicks.
func (s *Server) FinishClicks() error { return s.clicks.Close() }

// Panics returns how many visits panicked.
func (s *Server) Panics() uint64 { return s.answerer.Counts().ByOutcome["panic"] }

// CountedAs returns how many visits were counted for a platform.
func CountedAs(s *Server, id string) uint64 { return s.answerer.Counts().ByPlatform[id] }

// LendFrom makes the edge lease visits from a lender, until stop is called.
func (s *Server) LendFrom(lender lease.Lender) (stop func()) {
	plane := s.lender.(*testPlane)
	plane.lendFrom(lender)
	ctx, cancel := context.WithCancel(context.Background())
	var leasing sync.WaitGroup
	leasing.Go(func() { s.leases.Run(ctx) })
	return func() {
		cancel()
		leasing.Wait()
		plane.lendFrom(&s.feedLeases)
	}
}

// RequestLease asks a lender for a lease of a link with so many visits, and waits for the answer.
func (s *Server) RequestLease(lender lease.Lender, key []byte, total uint64) {
	defer s.LendFrom(lender)()
	s.leases.Changed(key)
	answered := s.leases.Prefetch(answer.Demand{Key: key, Total: total})
	if answered == nil {
		panic("the edge does not request the lease")
	}
	<-answered
}

// GiveLease gives the edge a lease of a link, as the control plane would.
func (s *Server) GiveLease(key []byte, reply *feedpb.Lease) {
	s.RequestLease(&fixedLender{reply: reply}, key, reply.GetTo())
}

// fixedLender answers a request for one lease.
type fixedLender struct {
	leasetest.Lender
	reply *feedpb.Lease
}

func (l *fixedLender) Lease(context.Context, string, []*feedpb.LeaseClaim) ([]*feedpb.Lease, error) {
	return []*feedpb.Lease{l.reply}, nil
}

// HoldFilters makes changes of filters wait until release is called, like modules that take long to
// compile.
func (s *Server) HoldFilters() (release func()) { return s.hold(replica.StepFilters) }

// HoldLists does the same with changes of lists.
func (s *Server) HoldLists() (release func()) { return s.hold(replica.StepLists) }

func (s *Server) hold(step string) (release func()) {
	released := make(chan struct{})
	s.lender.(*testPlane).held.Store(step, released)
	return func() { close(released) }
}

// Loop returns what answers for a loop of io_uring.
func (s *Server) Loop() ring.Answerer { return s.newOnLoop(0) }

// ReleaseAll ends everything but the transfers between visitors and origins.
func (s *Server) ReleaseAll() { s.release() }

// WatchDisk checks the disk until stop is called.
func (s *Server) WatchDisk() (stop func()) { return runUntilStopped(s.watchDisk) }

// CollectClicks aggregates clicks until stop is called.
func (s *Server) CollectClicks() (stop func()) { return runUntilStopped(s.clicks.Run) }

func runUntilStopped(run func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { run(ctx) })
	return func() { cancel(); running.Wait() }
}

// PretendHandover makes the edge believe that another process has taken over, until undo is called.
func (s *Server) PretendHandover() (undo func()) {
	close(s.handed)
	return func() { s.handed = make(chan struct{}) }
}

// WriteOtherFiles writes a sale, and the file with which the disk is checked.
func (s *Server) WriteOtherFiles() error {
	return errors.Join(s.sales.Add(&feedpb.Sale{Id: []byte("order")}), s.writeDiskCheck())
}

// UsesIOUring reports whether the edge serves connections over io_uring.
func (s *Server) UsesIOUring() bool { return s.ring.loops != nil }

// AwaitFilters returns when the filters that the edge has received are in force.
func (s *Server) AwaitFilters() { s.replica.AwaitFilters() }
