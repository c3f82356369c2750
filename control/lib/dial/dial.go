// Package dial connects to addresses that users enter and protects against
// server-side request forgery: it checks the addresses that a name resolves to
// and dials exactly those, so that neither a name nor a redirect leads to
// machines that only the control plane can reach. It must know nothing of the
// protocol used on the connection.
package dial

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"time"
)

// ErrForbidden is returned for names and addresses that are not of the public
// internet.
var ErrForbidden = errors.New("not an address on the public internet")

// Resolver finds the addresses of a host; *net.Resolver is one.
type Resolver interface {
	LookupNetIP(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// Config configures a Dialer; zero means the default.
type Config struct {
	Resolver Resolver // default net.DefaultResolver
	// Allow permits further addresses, for tests or private networks; nil:
	// none.
	Allow   func(netip.AddrPort) bool
	Timeout time.Duration // of connecting; default 5 s
}

// Dialer dials addresses on the public internet.
type Dialer struct {
	config Config
	dialer net.Dialer
}

// New returns a dialer.
func New(config Config) *Dialer {
	if config.Resolver == nil {
		config.Resolver = net.DefaultResolver
	}
	if config.Timeout == 0 {
		config.Timeout = 5 * time.Second
	}
	return &Dialer{config: config}
}

// ForUsers returns a dialer for addresses that users enter. private also permits addresses
// outside the public internet.
func ForUsers(private bool) *Dialer {
	var allow func(netip.AddrPort) bool
	if private {
		allow = func(netip.AddrPort) bool { return true }
	}
	return New(Config{Allow: allow})
}

// DialContext connects to host:port. All addresses of a host must be public: a
// single private one makes the whole name suspicious.
func (d *Dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, d.config.Timeout)
	defer cancel()
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	number, err := net.DefaultResolver.LookupPort(ctx, "tcp", port)
	if err != nil {
		return nil, err
	}
	var addresses []netip.Addr
	if literal, err := netip.ParseAddr(host); err == nil {
		addresses = []netip.Addr{literal}
	} else if addresses, err = d.config.Resolver.LookupNetIP(ctx, "ip", host); err != nil {
		return nil, err
	}
	for _, a := range addresses {
		at := netip.AddrPortFrom(a, uint16(number))
		if !Public(a) && (d.config.Allow == nil || !d.config.Allow(at)) {
			return nil, fmt.Errorf("%s is at %s: %w", host, a, ErrForbidden)
		}
	}
	err = fmt.Errorf("%s has no address", host)
	for _, a := range addresses {
		var conn net.Conn
		if conn, err = d.dialer.DialContext(ctx, network, netip.AddrPortFrom(a.Unmap(), uint16(number)).String()); err == nil {
			return conn, nil
		}
	}
	return nil, err
}

// Transport returns an HTTP transport that uses the dialer and ignores proxies
// from the environment.
func (d *Dialer) Transport() *http.Transport {
	return &http.Transport{
		DialContext: d.DialContext, TLSHandshakeTimeout: d.config.Timeout, ResponseHeaderTimeout: 2 * d.config.Timeout,
		MaxIdleConnsPerHost: 1, IdleConnTimeout: 30 * time.Second, MaxResponseHeaderBytes: 64 << 10, ForceAttemptHTTP2: true,
	}
}

// special lists the blocks outside the public internet that package netip does
// not recognize (IANA's special-purpose address registries), and those that embed
// an IPv4 address for translation or tunnels.
var special = func() (blocks []netip.Prefix) {
	for _, block := range []string{
		"0.0.0.0/8", "100.64.0.0/10", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "240.0.0.0/4",
		"::/96", "64:ff9b::/96", "64:ff9b:1::/48", "100::/64", "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20", "5f00::/16", "fec0::/10",
	} {
		blocks = append(blocks, netip.MustParsePrefix(block))
	}
	return blocks
}()

// Public reports whether an address is of the public internet.
func Public(a netip.Addr) bool {
	a = a.Unmap()
	if !a.IsValid() || a.Zone() != "" || !a.IsGlobalUnicast() || a.IsPrivate() || a.IsLoopback() || a.IsLinkLocalUnicast() {
		return false
	}
	for _, block := range special {
		if block.Contains(a) {
			return false
		}
	}
	return true
}
