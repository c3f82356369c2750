package rpc

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"time"

	"google.golang.org/grpc/credentials"

	"suodi/control/protocol/identity"
)

// Join returns the credentials of gRPC connections of a client that has only a
// join token; see identity.JoinTLS.
func Join(token identity.Token, now func() time.Time) credentials.TransportCredentials {
	return joiner{config: identity.JoinTLS(token, now)}
}

// Stranger returns the credentials of a client that does not know its peer yet; see identity.StrangerTLS.
func Stranger() credentials.TransportCredentials { return joiner{config: identity.StrangerTLS()} }

type joiner struct{ config *tls.Config }

func (j joiner) ClientHandshake(ctx context.Context, _ string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	secure := tls.Client(raw, j.config)
	if err := secure.HandshakeContext(ctx); err != nil {
		return nil, nil, errors.Join(err, raw.Close())
	}
	return secure, AuthInfo{CommonAuthInfo: credentials.CommonAuthInfo{SecurityLevel: credentials.PrivacyAndIntegrity}}, nil
}

func (joiner) ServerHandshake(net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return nil, nil, errors.New("rpc: these are client credentials")
}

func (joiner) Info() credentials.ProtocolInfo {
	return credentials.ProtocolInfo{SecurityProtocol: "tls"}
}

func (j joiner) Clone() credentials.TransportCredentials { return j }

func (joiner) OverrideServerName(string) error { return nil }
