package identity

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"
)

// ALPN names of protocols. Changing them breaks compatibility.
const (
	ProtocolRaft = "suodi-raft/1"
	ProtocolPeer = "suodi-peer/1"
	ProtocolFeed = "suodi-feed/1"
	ProtocolJoin = "suodi-join/1"
)

// Policy determines which clients may use a protocol of a listener.
type Policy struct {
	Protocol string // its ALPN name; required
	Accept   []Role // roles whose certificates are accepted
	// Anonymous accepts clients without a certificate, too: their requests must be
	// authenticated otherwise, such as by a join token.
	Anonymous bool
	// Grace is how long after their expiry certificates of edges and relays are
	// accepted, and how long before they become valid, as after a control node's
	// clock was ahead; such a Peer is marked Invalid.
	Grace time.Duration
	// Idle returns how long the cluster did not run lately, which does not count for Grace; nil: not at all.
	Idle func() time.Duration
	// Pass forwards the protocol's connections before the handshake, with the bytes
	// that the client has sent so far: another process makes the handshake, so no
	// certificate is checked here. Only a Listener forwards. nil: the protocol is
	// served here.
	Pass func(ctx context.Context, from net.Conn, hello []byte) error
}

// ServerTLS returns the configuration of a listener for protocols that clients
// select by ALPN. Every handshake uses the newest certificate and revocation
// list. PeerOf returns the peer of a connection. A Listener does that, too, and
// closes connections whose peer's certificate expires.
func (k *Keys) ServerTLS(policies ...Policy) *tls.Config {
	configs := make([]*tls.Config, len(policies))
	for i, p := range policies {
		configs[i] = k.policyTLS(p)
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			for i, p := range policies {
				if slices.Contains(hello.SupportedProtos, p.Protocol) {
					return configs[i], nil
				}
			}
			return nil, fmt.Errorf("the client offers the protocols %q, none of which this port supports", hello.SupportedProtos)
		},
		SessionTicketsDisabled: true,
	}
}

func (k *Keys) policyTLS(p Policy) *tls.Config {
	ask := tls.RequireAnyClientCert
	if p.Anonymous {
		ask = tls.RequestClientCert
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{p.Protocol},
		ClientAuth: ask, // verified below
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return &k.pair.Load().tls, nil
		},
		VerifyConnection: func(state tls.ConnectionState) error {
			if p.Anonymous && len(state.PeerCertificates) == 0 {
				return nil
			}
			grace := p.Grace
			if p.Idle != nil {
				grace += p.Idle()
			}
			_, err := k.trust.verify(state.PeerCertificates, requirements{roles: p.Accept, usage: x509.ExtKeyUsageClientAuth, grace: grace})
			return err
		},
		SessionTicketsDisabled: true, // a resumed session would skip the checks
		Time:                   k.trust.now,
	}
}

// PublicTLS returns the configuration of a listener for browsers and other
// clients that have no certificate, such as the admin API's: clients must be
// authenticated otherwise.
func (k *Keys) PublicTLS(protocols ...string) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: protocols,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return &k.pair.Load().tls, nil
		},
		Time: k.trust.now,
	}
}

// ClientTLS returns the configuration of connections to peers that have one of
// the roles, for one protocol. Like that of ServerTLS, it always uses the
// newest certificate and revocation list.
func (k *Keys) ClientTLS(protocol string, peers ...Role) *tls.Config {
	config := k.trust.clientTLS(peers)
	config.NextProtos = []string{protocol}
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		return &k.pair.Load().tls, nil
	}
	return config
}

// TrustTLS returns the configuration of clients that have no identity but know
// the authority's certificate, in PEM, such as the command line: it checks that
// the server has one of the roles in that authority's cluster.
func TrustTLS(authority []byte, peers ...Role) (*tls.Config, error) {
	ca, id, err := parseAuthority(authority)
	if err != nil {
		return nil, err
	}
	return newTrust(ca, id.Cluster, time.Now).clientTLS(peers), nil
}

func (t *trust) clientTLS(peers []Role) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		// Nodes are identified by cluster, role and name, not by host name:
		// verify checks more than what is skipped here.
		InsecureSkipVerify: true,
		VerifyConnection: func(state tls.ConnectionState) error {
			_, err := t.verify(state.PeerCertificates, requirements{roles: peers, usage: x509.ExtKeyUsageServerAuth})
			return err
		},
		Time: t.now,
	}
}

// JoinTLS returns the configuration of a client that has only a join token. It
// trusts a voter of the token's cluster by the pin of its authority. now returns
// the time; nil: time.Now.
func JoinTLS(token Token, now func() time.Time) *tls.Config {
	if now == nil {
		now = time.Now
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{ProtocolJoin},
		InsecureSkipVerify: true, // as in clientTLS; the token says what to trust
		VerifyConnection: func(state tls.ConnectionState) error {
			for _, c := range state.PeerCertificates {
				if pinOf(c) != token.Pin {
					continue
				}
				ca, id, err := parseAuthority(encodeCertificate(c.Raw))
				if err != nil {
					return err
				}
				if id.Cluster != token.Cluster {
					return fmt.Errorf("%w: %s, but the token is for %s", ErrWrongCluster, id.Cluster, token.Cluster)
				}
				_, err = newTrust(ca, id.Cluster, now).verify(state.PeerCertificates, requirements{roles: []Role{Voter}, usage: x509.ExtKeyUsageServerAuth})
				return err
			}
			return fmt.Errorf("%w: the token is pinned to %s of cluster %s, which this server does not present", ErrUntrusted, token.Pin, token.Cluster)
		},
		Time: now,
	}
}

// PeerOf returns the peer of a connection that was made with one of the
// configurations above; ErrNoCertificate if it has no certificate.
func (k *Keys) PeerOf(state tls.ConnectionState) (*Peer, error) {
	if len(state.PeerCertificates) == 0 {
		return nil, ErrNoCertificate
	}
	leaf := state.PeerCertificates[0]
	id, err := idOf(leaf)
	if err != nil {
		return nil, err
	}
	return peerOf(leaf, id, k.trust.now()), nil
}

// Client makes the TLS handshake on a new connection to a peer of one of the
// roles. The connection is closed when the peer's certificate expires. If the
// handshake fails, raw is closed.
func (k *Keys) Client(ctx context.Context, raw net.Conn, protocol string, peers ...Role) (*Conn, error) {
	secure := tls.Client(raw, k.ClientTLS(protocol, peers...))
	err := secure.HandshakeContext(ctx)
	if err == nil && secure.ConnectionState().NegotiatedProtocol != protocol {
		err = fmt.Errorf("the peer does not support %s", protocol)
	}
	if err != nil {
		return nil, errors.Join(k.explainRefusal(err), raw.Close())
	}
	return k.track(secure, defaultAnonymousTimeout, func() {})
}

// Dial connects to a peer of one of the roles, as Client does.
func (k *Keys) Dial(ctx context.Context, address, protocol string, peers ...Role) (*Conn, error) {
	raw, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return k.Client(ctx, raw, protocol, peers...)
}
