// Package domaincheck checks what visitors of a short-link domain depend on: that its name
// resolves, and that its certificate works. It must know nothing of the API, nor of how
// domains are stored.
package domaincheck

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"suodi/control/lib/dial"
	"suodi/control/protocol/link"
)

// timeout bounds one lookup or connection.
const timeout = 4 * time.Second

// Values of Finding.Result.
const (
	OK      = "ok"
	Lacking = "lacking" // visitors will notice
	Advice  = "advice"
	Skipped = "skipped"
)

// Finding is the result of one check.
type Finding struct {
	Name   string // what was checked: dns or certificate
	Result string // OK, Lacking, Advice or Skipped
	Detail string // what was found, and what to do about it
}

// DNS looks up a domain's addresses.
func DNS(ctx context.Context, name link.Domain) ([]netip.Addr, Finding) {
	check := Finding{Name: "dns", Result: Skipped, Detail: "it is an address, not a name"}
	if addr, err := netip.ParseAddr(strings.Trim(string(name), "[]")); err == nil {
		return []netip.Addr{addr.Unmap()}, check
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", string(name))
	if err != nil {
		check.Result = Lacking
		check.Detail = "no address was found; point an A or AAAA record at the edges"
		if missing := (*net.DNSError)(nil); !errors.As(err, &missing) || !missing.IsNotFound {
			check.Detail = "no address was found (" + err.Error() + "); point an A or AAAA record at the edges"
		}
		return nil, check
	}
	var texts []string
	for i := range found {
		found[i] = found[i].Unmap()
		texts = append(texts, found[i].String())
	}
	check.Result, check.Detail = OK, "it points to "+strings.Join(texts, ", ")
	return found, check
}

// Certificate makes a TLS handshake with the host that a domain's short links begin with. It
// connects only to the addresses given, those that DNS has just returned, and only if all of
// them are public: callers must not reach the control plane's own network through it.
func Certificate(ctx context.Context, baseURL string, addresses []netip.Addr) Finding {
	check := Finding{Name: "certificate", Result: Skipped}
	base, err := url.Parse(baseURL)
	switch {
	case err != nil || base.Scheme != "https":
		check.Detail = "the domain's short links begin with http://"
		return check
	case len(addresses) == 0:
		check.Detail = "there is no address to connect to"
		return check
	}
	for _, a := range addresses {
		if !dial.Public(a) {
			check.Detail = a.String() + " is not a public address"
			return check
		}
	}
	address, port := addresses[0].String(), base.Port()
	if port == "" {
		port = "443"
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	dialer := tls.Dialer{Config: &tls.Config{ServerName: base.Hostname(), MinVersion: tls.VersionTLS12}}
	conn, err := dialer.DialContext(ctx, "tcp", net.JoinHostPort(address, port))
	if err != nil {
		check.Result, check.Detail = Lacking, "https does not work at "+address+": "+err.Error()
		return check
	}
	defer func() { _ = conn.Close() }() // only the handshake matters
	check.Result, check.Detail = OK, "https works"
	if secured, ok := conn.(*tls.Conn); ok {
		if certs := secured.ConnectionState().PeerCertificates; len(certs) > 0 {
			check.Detail = "https works; the certificate is valid until " + certs[0].NotAfter.UTC().Format(time.DateOnly)
		}
	}
	return check
}
