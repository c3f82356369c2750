package site

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"suodi/control/lib/dial"
	"suodi/edge/answer"
)

const (
	defaultTimeout = time.Minute      // for which an origin may be silent
	connectTimeout = 10 * time.Second // for a connection with its handshake
	idleTimeout    = 30 * time.Second // for which a connection is kept for the next request
	maxIdle        = 256              // connections that are kept for each origin, by pool and by transport
	maxAnswerHead  = 64 << 10         // bytes of an answer's status line and headers
)

// errUnreachable says that there is no connection to an origin, which therefore has not seen the request.
var errUnreachable = errors.New("cannot connect")

// origin is the server behind one domain.
type origin struct {
	site    atomic.Pointer[answer.Site] // the newest that has these settings
	address *url.URL
	timeout time.Duration
	// loopMark is what the requests for this site have in CDN-Loop (RFC 8586). One that arrives with it has been here.
	loopMark string

	dial      func(ctx context.Context, network, address string) (net.Conn, error)
	tls       *tls.Config     // nil: plain
	invalid   error           // why the settings cannot be used
	pool      pool            // for fetch
	transport *http.Transport // for other requests

	metrics *originMetrics
	trouble atomic.Pointer[trouble] // nil: the last request got an answer
	warned  atomic.Int64            // when trouble was last logged, in Unix nanoseconds
}

func (p *Proxy) newOrigin(site *answer.Site) *origin {
	mark := sha256.Sum256([]byte(p.config.Cluster() + "\x00" + site.Domain))
	o := &origin{
		address:  &url.URL{Scheme: "http", Host: site.Domain},
		timeout:  cmp.Or(time.Duration(site.Origin.GetTimeoutSeconds())*time.Second, defaultTimeout),
		loopMark: "suodi-" + hex.EncodeToString(mark[:8]),
		dial:     dial.New(dial.Config{Allow: p.allows, Timeout: connectTimeout}).DialContext,
		metrics:  p.metrics.of(site.Domain),
	}
	if p.config.Dial != nil {
		o.dial = p.config.Dial
	}
	o.site.Store(site)
	o.invalid = o.readSettings(site)
	o.transport = o.newTransport(maxIdle)
	return o
}

// newTransport returns a transport with connections of its own, of which it keeps some.
func (o *origin) newTransport(idle int) *http.Transport {
	connect := func(ctx context.Context, _, _ string) (net.Conn, error) { return o.connect(ctx) }
	return &http.Transport{
		DialContext:            connect,
		DialTLSContext:         connect,
		DisableCompression:     true,
		MaxIdleConnsPerHost:    idle,
		IdleConnTimeout:        idleTimeout,
		MaxResponseHeaderBytes: maxAnswerHead,
		ExpectContinueTimeout:  time.Second,
	}
}

// allows reports whether the edge's operator allows origins at an address outside the public internet.
func (p *Proxy) allows(address netip.AddrPort) bool {
	return slices.ContainsFunc(p.config.Private, func(network netip.Prefix) bool {
		return network.Contains(address.Addr().Unmap())
	})
}

// readSettings reads where the origin is, and how it is recognized.
func (o *origin) readSettings(site *answer.Site) error {
	address, err := url.Parse(site.Origin.GetUrl())
	if err != nil || address.Scheme != "http" && address.Scheme != "https" || address.Host == "" {
		return errors.New("its URL is not one of HTTP")
	}
	o.address = address
	if address.Scheme == "http" {
		return nil
	}
	o.tls = &tls.Config{
		MinVersion:         tls.VersionTLS12,
		ServerName:         strings.Trim(cmp.Or(site.Origin.GetTlsName(), address.Hostname()), "[]"),
		ClientSessionCache: tls.NewLRUClientSessionCache(1),
	}
	if site.Origin.GetCa() == "" {
		return nil
	}
	o.tls.RootCAs = x509.NewCertPool()
	if !o.tls.RootCAs.AppendCertsFromPEM([]byte(site.Origin.GetCa())) {
		return errors.New("its CA has no certificate")
	}
	return nil
}

// connect opens a connection. The addresses that the origin's name has at this moment are checked, and exactly those
// are dialled.
func (o *origin) connect(ctx context.Context) (net.Conn, error) {
	if o.invalid != nil {
		return nil, fmt.Errorf("%w: %w", errUnreachable, o.invalid)
	}
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	port := cmp.Or(o.address.Port(), o.address.Scheme)
	conn, err := o.dial(ctx, "tcp", net.JoinHostPort(o.address.Hostname(), port))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnreachable, err)
	}
	o.metrics.connections.Inc()
	if o.tls == nil {
		return conn, nil
	}
	secured := tls.Client(conn, o.tls)
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = conn.Close() // the handshake's error is the reason
		return nil, fmt.Errorf("%w: %w", errUnreachable, err)
	}
	return secured, nil
}

// RoundTrip sends a request over a connection that all visitors share.
func (o *origin) RoundTrip(request *http.Request) (*http.Response, error) {
	if isFetch(request) {
		return o.fetch(request)
	}
	return o.transport.RoundTrip(request)
}

// close closes the connections that are idle, and the others when they become so.
func (o *origin) close() {
	o.pool.close()
	o.transport.CloseIdleConnections()
}
