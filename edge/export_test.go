package edge

import (
	"context"
	"crypto/tls"
	"errors"
	"io/fs"
	"log/slog"
	"math"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/valyala/fasthttp"
	"google.golang.org/grpc/credentials/insecure"

	"suodi/control/lib/durable"
	shared "suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/clicks"
)

// Offline returns an edge that neither listens nor follows a feed: tests act as
// both.
func Offline(config Config) (*Server, error) {
	s := &Server{config: config.withDefaults(), failed: make(chan error, 2), handed: make(chan struct{}), cancel: func() {}}
	if err := s.prepare(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Replica returns the receiver of the feed's messages.
func (s *Server) Replica() feed.Replica { return s.replica }

// WatchStaleness logs when the edge becomes stale, until stop is called.
func (s *Server) WatchStaleness() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	watching.Go(func() { s.watchStaleness(ctx) })
	return func() { cancel(); watching.Wait() }
}

// Now is the cluster's time.
func (s *Server) Now() time.Time { return s.now() }

// VisitorKey returns the key by which a day's visitors are distinguished.
func (s *Server) VisitorKey(day shared.Day) [16]byte { return s.visitors.key(day) }

// Ready serves /readyz.
func (s *Server) Ready(w http.ResponseWriter, r *http.Request) { s.ready(w, r) }

// Serve answers one request.
func (s *Server) Serve(ctx *fasthttp.RequestCtx) { s.serve(ctx) }

// HTTP returns the HTTP server for visits without a listener, for ServeConn.
func (s *Server) HTTP() *fasthttp.Server { return s.newHTTP() }

// Panics returns how many visits panicked.
func (s *Server) Panics() (n uint64) {
	for i := range s.visits {
		n += s.visits[i].count.answers[answerPanic].Load()
	}
	return n
}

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

// SecuredListener decrypts the connections of a loop.
func SecuredListener(l net.Listener, config *tls.Config) net.Listener {
	return securedListener{l, config}
}

// AnswerOnLoop answers what a connection has received as a loop of io_uring does, and returns what it leaves.
func (s *Server) AnswerOnLoop(conn net.Conn, received string) (response, left string) {
	out, answered, _ := s.newOnLoop(0).Answer(conn, []byte(received), nil)
	return string(out), received[answered:]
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

// HoldTraces occupies all places for visits being explained, until release.
func (s *Server) HoldTraces() (release func()) {
	for range maxTraced {
		s.traced <- struct{}{}
	}
	return func() {
		for range maxTraced {
			<-s.traced
		}
	}
}

// Leave makes the server behave as if another process had taken over.
func (s *Server) Leave() { s.leaving.Store(true) }

// HoldPasswords blocks the checking of passwords until release.
func (s *Server) HoldPasswords() (release func()) {
	s.passwords.turn <- struct{}{}
	return func() { <-s.passwords.turn }
}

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
	r := &onceReplica{replica: s.replica, disconnected: cancel}
	err := feed.Follow(ctx, feed.FollowConfig{
		Upstreams: []string{upstream}, EdgeID: s.config.ID, Credentials: insecure.NewCredentials(), Relay: s.relay.server(),
	}, r)
	return errors.Join(err, context.Cause(ctx))
}

// onceReplica is a replica that does not reconnect.
type onceReplica struct {
	*replica
	disconnected context.CancelCauseFunc
}

func (l *onceReplica) Connected(up bool, reason error) {
	if !up {
		l.disconnected(reason)
	}
}

// GiveLease gives the edge a lease of a link, as the control plane would.
func (s *Server) GiveLease(key []byte, lease *feedpb.Lease) {
	c := s.leases.get(key)
	c.requestedTotal.Store(lease.GetTo())
	c.settle(lease, s.now())
}

// LendFrom makes the edge lease visits from a lender, until stop is called.
func (s *Server) LendFrom(of Lender) (stop func()) {
	s.leases.upstream = of
	ctx, cancel := context.WithCancel(context.Background())
	var leasing sync.WaitGroup
	leasing.Go(func() { s.leases.run(ctx, s.now, slog.New(slog.DiscardHandler)) })
	return func() { cancel(); leasing.Wait() }
}

// UnusedVisits exports unusedVisits.
type UnusedVisits struct{ unused unusedVisits }

// Add adds the unused visits of a lease of an epoch.
func (u *UnusedVisits) Add(epoch uint32, lease uint64) {
	u.unused.add(epoch, &feedpb.LeaseRest{Lease: lease})
}

// Take returns the leases whose visits can be returned in an epoch.
func (u *UnusedVisits) Take(epoch uint32) (leases []uint64) {
	for _, rest := range u.unused.take(epoch) {
		leases = append(leases, rest.GetLease())
	}
	return leases
}

// TakeVisit takes one visit of a link's quota, and reports whether there was one.
func (s *Server) TakeVisit(key []byte, quota uint64, created int64) bool {
	result, _, _ := s.leases.take(leaseDemand{key: key, total: quota, created: created}, s.now())
	return result == leaseTaken
}

// GiveBack closes all leases.
func (s *Server) GiveBack() { _ = s.leases.pause() } // there is no control plane to return them to

// RequestLease asks a lender for visits of a link, by the edge's clock.
func (s *Server) RequestLease(ctx context.Context, of Lender, key string) error {
	s.leases.upstream = of
	return s.leases.request(ctx, []*countedLink{s.leases.get([]byte(key))}, s.now)
}

// Lender is a control plane that leases visits.
type Lender lender

// Leases are those of an edge without a feed.
type Leases struct{ *leases }

// NewLeases returns empty leases with a lender.
func NewLeases(dir string, of Lender) Leases { return NewLeasesWithWait(dir, of, time.Second) }

// NewLeasesWithWait is NewLeases with a given longest wait of visits.
func NewLeasesWithWait(dir string, of Lender, wait time.Duration) Leases {
	s := newLeases(dir, wait)
	s.upstream = of
	return Leases{s}
}

// Request asks for a lease of a link.
func (l Leases) Request(ctx context.Context, key string) error {
	return l.request(ctx, []*countedLink{l.get([]byte(key))}, time.Now)
}

// Visit takes one visit of a link.
func (l Leases) Visit(key string, now time.Time) bool {
	result, _, _ := l.take(leaseDemand{key: []byte(key), total: math.MaxInt64}, now)
	return result == leaseTaken
}

// Await takes one visit of a link, waiting for a lease as real visits do.
func (l Leases) Await(key string) bool {
	for waited := (waits{}); ; {
		result, _, c := l.take(leaseDemand{key: []byte(key), total: math.MaxInt64}, time.Now())
		if result != leasePending || !waited.may(l.wait) {
			return result == leaseTaken
		}
		l.await(c, &waited)
	}
}

// Run requests and renews leases until stop is called.
func (l Leases) Run() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { l.run(ctx, time.Now, slog.New(slog.DiscardHandler)) })
	return func() { cancel(); running.Wait() }
}

// Renew renews the leases in use and returns the others.
func (l Leases) Renew(ctx context.Context, now time.Time) error { return l.renew(ctx, now) }

// Repeated repeats unanswered requests and returns how many wait to be sent.
func (l Leases) Repeated() int {
	l.askAgain()
	return len(l.requests)
}

// Waiting returns how many requests wait to be sent.
func (l Leases) Waiting() int { return len(l.requests) }

// Links returns how many links are remembered.
func (l Leases) Links() int { return len(l.all()) }

// Delete ends the leases of a link as if it had been deleted.
func (l Leases) Delete(key string) { l.changed([]byte(key), true) }

// Ledger returns the ledger of served visits.
func (l Leases) Ledger() Ledger { return Ledger{l.ledger} }

// Close returns all leases.
func (l Leases) Close() error { return l.pause() }

// Ledger exports ledger.
type Ledger struct{ *ledger }

// OpenLedger opens the ledger in a directory.
func OpenLedger(dir string) (Ledger, error) {
	l := newLedger(dir)
	return Ledger{l}, l.load()
}

// Record records how many of a link's visits were handed out.
func (l Ledger) Record(key string, created int64, next uint64) error {
	return l.record(ledgerEntry{Key: []byte(key), Created: created, Next: next})
}

// Compact replaces the file if it has become long.
func (l Ledger) Compact() error { return l.compact() }

// SlowDisk lets replacing the file wait for resume; begun is closed when it does.
func (l Ledger) SlowDisk() (begun <-chan struct{}, resume func()) {
	waits, goOn := make(chan struct{}), make(chan struct{})
	l.replace = func(name string, data []byte, mode fs.FileMode, rename func(part string) error) error {
		close(waits)
		<-goOn
		return durable.WriteFileBy(name, data, mode, rename)
	}
	return waits, func() { close(goOn) }
}

// Reported records that the control plane of an epoch has all entries.
func (l Ledger) Reported(epoch uint32) error { return l.record(ledgerEntry{Epoch: epoch}) }

// Unreported returns the entries to report to the control plane of an epoch, by
// link.
func (l Ledger) Unreported(epoch uint32) map[string]uint64 {
	rests, needed := l.unreported(epoch)
	if !needed {
		return nil
	}
	entries := map[string]uint64{}
	for _, r := range rests {
		entries[string(r.GetKey())] = r.GetNext()
	}
	return entries
}

// CountedAs returns how many visits were counted for a platform.
func CountedAs(s *Server, id string) (n uint64) {
	for number, name := range s.routing.Load().names {
		if name.id != id {
			continue
		}
		for i := range s.visits {
			n += s.visits[i].count.platforms[number].Load()
		}
	}
	return n
}

// SendClicks makes the edge send its clicks to an upstream.
func (s *Server) SendClicks(dir string, upstream clicks.Upstream) (err error) {
	if err = s.clicks.Close(); err == nil {
		s.clicks, err = clicks.Open(clicks.Config{Dir: dir, Site: clickSite{s}, Upstream: upstream, Now: s.now})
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

// Codes exports codes.
type Codes = codes

// Picture returns the code of a text.
func (c *codes) Picture(text string) ([]byte, error) { return c.picture([]byte(text)) }

// HoldFilters makes changes of filters wait until release is called, like modules that take long to
// compile.
func (s *Server) HoldFilters() (release func()) {
	return hold(s.replica.filterInstaller)
}

// HoldLists does the same with changes of lists.
func (s *Server) HoldLists() (release func()) { return hold(s.replica.listInstaller) }

func hold(i *installer) (release func()) {
	held, install := make(chan struct{}), i.install
	i.install = func() { <-held; install() }
	return func() { close(held) }
}
