package site

import (
	"cmp"
	"context"
	"log"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/edge/answer"
)

// DefaultVisitorTimeout is the default of Config.VisitorTimeout.
const DefaultVisitorTimeout = time.Minute

// Config configures a Proxy; zero means the default.
type Config struct {
	// Private are the networks beside the public internet in which origins may be; default none.
	Private []netip.Prefix
	// Cluster returns what all edges of the installation have in common, by which they know each other's requests.
	// It is required.
	Cluster func() string
	// MaxOpen is how many requests may be with origins at a time; others get 503. The default is no limit.
	MaxOpen int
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
	return c
}

// Proxy passes requests to origins. It is safe for concurrent use, and is a prometheus.Collector.
type Proxy struct {
	config   Config
	errorLog *log.Logger
	buffers  buffers
	metrics  *metrics
	open     atomic.Int64 // requests

	mu      sync.RWMutex
	origins map[string]*origin // by domain
}

// New returns a Proxy.
func New(config Config) *Proxy {
	config = config.withDefaults()
	return &Proxy{
		config:   config,
		errorLog: slog.NewLogLogger(config.Logger.Handler(), slog.LevelDebug),
		metrics:  newMetrics(),
		origins:  map[string]*origin{},
	}
}

// originOf returns a site's origin. Its connections are kept for as long as its settings stay the same.
func (p *Proxy) originOf(site *answer.Site) *origin {
	p.mu.RLock()
	known := p.origins[site.Domain]
	p.mu.RUnlock()
	if known != nil && known.site.Load() == site {
		return known
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	known = p.origins[site.Domain]
	if known != nil && proto.Equal(known.site.Load().Origin, site.Origin) {
		known.site.Store(site)
		return known
	}
	if known != nil {
		known.close()
	}
	p.origins[site.Domain] = p.newOrigin(site)
	return p.origins[site.Domain]
}

// Close closes the idle connections to origins.
func (p *Proxy) Close() {
	p.mu.RLock()
	defer p.mu.RUnlock()
	for _, o := range p.origins {
		o.close()
	}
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
