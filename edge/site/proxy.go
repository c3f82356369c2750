package site

import (
	"cmp"
	"context"
	"log"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/dial"
	"suodi/edge/answer"
)

// DefaultVisitorTimeout is the default of Config.VisitorTimeout.
const DefaultVisitorTimeout = time.Minute

// closingTurns is how many requests whose visitors have left are ended at a time.
const closingTurns = 4

// Config configures a Proxy; zero means the default.
type Config struct {
	// Private are the networks beside the public internet in which origins may be; default none.
	Private []netip.Prefix
	// Cluster returns what all edges of the installation have in common, by which they know each other's requests.
	// It is required.
	Cluster func() string
	// MaxOpen is how many requests may be with origins at a time; others get 503. The default is no limit.
	MaxOpen int
	// Memory returns how many bytes the edge can have, of which those requests get half. The default is no limit.
	Memory func() int64
	// RestartWait is how long requests wait for a pool whose servers have all just failed; default four seconds.
	RestartWait time.Duration
	// CheckEvery is the time between two checks of a server; default two seconds.
	CheckEvery time.Duration
	// VisitorTimeout is how long a visitor may neither send nor take a byte of a body; default one minute.
	VisitorTimeout time.Duration
	// Report is told the outcome of every passed request, and must not wait; default none.
	Report func(*Outcome)
	// Dial replaces the network, and with it the check of addresses; nil outside of tests.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)

	Logger *slog.Logger // nil discards
}

func (c Config) withDefaults() Config {
	c.VisitorTimeout = cmp.Or(c.VisitorTimeout, DefaultVisitorTimeout)
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	c.RestartWait = cmp.Or(c.RestartWait, DefaultRestartWait)
	c.CheckEvery = cmp.Or(c.CheckEvery, DefaultCheckEvery)
	if c.Dial == nil {
		c.Dial = dial.New(dial.Config{Allow: c.allows, Timeout: connectTimeout}).DialContext
	}
	return c
}

// allows reports whether the edge's operator allows origins at an address outside the public internet.
func (c Config) allows(address netip.AddrPort) bool {
	return slices.ContainsFunc(c.Private, func(network netip.Prefix) bool {
		return network.Contains(address.Addr().Unmap())
	})
}

// Proxy passes requests to origins. It is safe for concurrent use, and is a prometheus.Collector.
type Proxy struct {
	config   Config
	errorLog *log.Logger
	buffers  buffers
	metrics  *metrics
	shares   shares
	open     atomic.Int64   // requests
	closing  chan struct{}  // has the turns of closeInTurn
	checking sync.WaitGroup // the goroutines that check servers

	origins atomic.Pointer[map[string]*origin] // by domain; the map is immutable

	mu       sync.Mutex // is held while origins is replaced
	isClosed bool
}

// New returns a Proxy without sites.
func New(config Config) *Proxy {
	config = config.withDefaults()
	p := &Proxy{
		config:   config,
		errorLog: slog.NewLogLogger(config.Logger.Handler(), slog.LevelDebug),
		metrics:  newMetrics(),
		closing:  make(chan struct{}, closingTurns),
		shares:   shares{maxOpen: int64(config.MaxOpen), memory: config.Memory},
	}
	p.shares.measure(time.Now())
	p.origins.Store(&map[string]*origin{})
	return p
}

// Update gives the proxy the sites of a routing, which may be nil, before that is put in force. Servers that stay keep
// their state and their connections; requests that are with the others go on.
func (p *Proxy) Update(routing *answer.Routing) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isClosed {
		return
	}
	before, origins := *p.origins.Load(), map[string]*origin{}
	staying := map[*server]bool{}
	for _, site := range routing.Sites() {
		origins[site.Domain] = p.newOrigin(site, before[site.Domain])
		for s := range origins[site.Domain].servers {
			staying[s] = true
			s.start()
		}
	}
	p.origins.Store(&origins)
	for domain, o := range before {
		for s := range o.servers {
			if !staying[s] {
				s.close()
			}
		}
		if origins[domain] == nil {
			p.metrics.forget(domain)
		}
	}
}

// originOf returns a site's origin. A request for a site that has just been removed gets one that keeps nothing.
func (p *Proxy) originOf(site *answer.Site) *origin {
	if known := (*p.origins.Load())[site.Domain]; known != nil {
		return known
	}
	removed := p.newOrigin(site, &origin{metrics: newMetrics().of(site.Domain), held: new(atomic.Int64)})
	for s := range removed.servers {
		s.close()
	}
	return removed
}

// Close ends the checks of servers, and closes the idle connections to them.
func (p *Proxy) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.isClosed = true
	for _, o := range *p.origins.Load() {
		for s := range o.servers {
			s.close()
		}
	}
	p.checking.Wait()
}

// bufferSize is how much of a body is copied at a time.
const bufferSize = 32 << 10

// buffers implements httputil.BufferPool.
type buffers struct{ pool sync.Pool }

func (b *buffers) Get() []byte {
	if buffer, reused := b.pool.Get().(*[bufferSize]byte); reused {
		return buffer[:]
	}
	return make([]byte, bufferSize)
}

func (b *buffers) Put(buffer []byte) { b.pool.Put((*[bufferSize]byte)(buffer)) }
