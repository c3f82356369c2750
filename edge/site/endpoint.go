package site

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"strings"
	"time"
)

// namedLifetime is how long a connection to a server with a name gets requests. The next one follows the name to the
// address that it has then.
const namedLifetime = 30 * time.Second

var (
	// errUnreachable says that there is no connection to a server, which therefore has not seen the request.
	errUnreachable = errors.New("cannot connect")
	// errUnusable says so of a server for which waiting does not help.
	errUnusable = fmt.Errorf("%w", errUnreachable)
)

// endpointSettings are all that a connection to a server depends on.
type endpointSettings struct {
	url     string
	tlsName string // that its certificate must have; empty: the host of the URL
	ca      string // certificates in PEM; empty: the system's authorities
	// addsCA says that the system's authorities are accepted beside those of ca.
	addsCA bool
}

// endpoint opens connections to a server.
type endpoint struct {
	dial    func(ctx context.Context, network, address string) (net.Conn, error)
	address string      // a host and a port
	isNamed bool        // the host is a name
	tls     *tls.Config // nil: plain
	invalid error       // why the settings cannot be used
}

// read reads where the server is, and how it is recognized.
func (e *endpoint) read(settings endpointSettings) error {
	address, err := url.Parse(settings.url)
	if err != nil || address.Scheme != "http" && address.Scheme != "https" || address.Host == "" {
		return errors.New("its URL is not one of HTTP")
	}
	e.address = net.JoinHostPort(address.Hostname(), cmp.Or(address.Port(), address.Scheme))
	_, err = netip.ParseAddr(address.Hostname())
	e.isNamed = err != nil
	if address.Scheme == "http" {
		return nil
	}
	e.tls = &tls.Config{
		MinVersion:         tls.VersionTLS12,
		ServerName:         strings.Trim(cmp.Or(settings.tlsName, address.Hostname()), "[]"),
		ClientSessionCache: tls.NewLRUClientSessionCache(1),
	}
	e.tls.RootCAs, err = authoritiesOf(settings)
	return err
}

// authoritiesOf returns those that may have signed a server's certificate; nil stands for the system's.
func authoritiesOf(settings endpointSettings) (authorities *x509.CertPool, err error) {
	if settings.ca == "" {
		return authorities, nil
	}
	authorities = x509.NewCertPool()
	if settings.addsCA {
		if authorities, err = x509.SystemCertPool(); err != nil {
			return nil, fmt.Errorf("read the system's authorities: %w", err)
		}
	}
	if !authorities.AppendCertsFromPEM([]byte(settings.ca)) {
		return nil, errors.New("its CA has no certificate")
	}
	return authorities, nil
}

// connect opens a connection within a time. The addresses that the server's name has at this moment are checked, and
// exactly those are dialled. It reports whether it got as far as a socket.
func (e *endpoint) connect(ctx context.Context, timeout time.Duration) (c *connection, isDialled bool, err error) {
	if e.invalid != nil {
		return nil, false, fmt.Errorf("%w: %w", errUnusable, e.invalid)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := e.dial(ctx, "tcp", e.address)
	if err != nil {
		return nil, false, fmt.Errorf("%w: %w", errUnreachable, err)
	}
	if e.tls != nil {
		if conn, err = e.secure(ctx, conn); err != nil {
			return nil, true, err
		}
	}
	c = newConnection(conn)
	if e.isNamed {
		c.retires = time.Now().Add(namedLifetime)
	}
	return c, true, nil
}

// secure makes a handshake, or closes the connection.
func (e *endpoint) secure(ctx context.Context, conn net.Conn) (net.Conn, error) {
	secured := tls.Client(conn, e.tls)
	err := secured.HandshakeContext(ctx)
	if err == nil {
		return secured, nil
	}
	_ = conn.Close() // the handshake's error is the reason
	if _, isRejected := errors.AsType[*tls.CertificateVerificationError](err); isRejected {
		return nil, fmt.Errorf("%w: %w", errUnusable, err)
	}
	return nil, fmt.Errorf("%w: %w", errUnreachable, err)
}
