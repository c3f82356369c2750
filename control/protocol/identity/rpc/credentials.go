// Package rpc authenticates gRPC connections with identities: it provides the
// credentials for both ends and the peer of a call. It must know nothing of any
// service.
package rpc

import (
	"context"
	"errors"
	"net"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"

	"suodi/control/protocol/identity"
)

// AuthInfo holds the peer of a gRPC connection.
type AuthInfo struct {
	credentials.CommonAuthInfo
	Peer *identity.Peer // nil: the peer has no certificate
}

// AuthType implements credentials.AuthInfo.
func (AuthInfo) AuthType() string { return "suodi" }

func authInfo(c *identity.Conn) AuthInfo {
	return AuthInfo{CommonAuthInfo: credentials.CommonAuthInfo{SecurityLevel: credentials.PrivacyAndIntegrity}, Peer: c.Peer()}
}

// Server returns the credentials of a gRPC server that serves a protocol of an
// identity.Listener: the listener makes the handshake.
func Server() credentials.TransportCredentials { return server{} }

type server struct{}

func (server) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	c, ok := raw.(*identity.Conn)
	if !ok {
		return nil, nil, errors.Join(errors.New("rpc: the connection does not come from an identity.Listener"), raw.Close())
	}
	return c, authInfo(c), nil
}

func (server) ClientHandshake(context.Context, string, net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return nil, nil, errors.New("rpc: these are server credentials")
}

func (server) Info() credentials.ProtocolInfo {
	return credentials.ProtocolInfo{SecurityProtocol: "tls"}
}

func (s server) Clone() credentials.TransportCredentials { return s }

func (server) OverrideServerName(string) error { return nil }

// Client returns the credentials of gRPC connections from a node to peers that
// have one of the roles. Each new connection uses the newest certificate.
func Client(keys *identity.Keys, protocol string, peers ...identity.Role) credentials.TransportCredentials {
	return client{keys: keys, protocol: protocol, peers: peers}
}

type client struct {
	keys     *identity.Keys
	protocol string
	peers    []identity.Role
}

func (c client) ClientHandshake(ctx context.Context, _ string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, err := c.keys.Client(ctx, raw, c.protocol, c.peers...)
	if err != nil {
		return nil, nil, err
	}
	return conn, authInfo(conn), nil
}

func (client) ServerHandshake(net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return nil, nil, errors.New("rpc: these are client credentials")
}

func (client) Info() credentials.ProtocolInfo {
	return credentials.ProtocolInfo{SecurityProtocol: "tls"}
}

func (c client) Clone() credentials.TransportCredentials { return c }

func (client) OverrideServerName(string) error { return nil }

// Edge returns the name of the edge or relay that made the call of ctx, empty
// when it has no certificate, and whether it is a relay.
func Edge(ctx context.Context) (name string, relay bool) {
	if p := Peer(ctx); p != nil {
		return p.Node, p.Role == identity.Relay
	}
	return "", false
}

// Peer returns the peer that made the call of ctx, nil when it has no
// certificate or the connection does not use this package's credentials.
func Peer(ctx context.Context) *identity.Peer {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return nil
	}
	info, ok := p.AuthInfo.(AuthInfo)
	if !ok {
		return nil
	}
	return info.Peer
}
