package edge_test

import (
	"context"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/rpc"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// certify creates a data directory with an identity.
func certify(t *testing.T, authority *identity.Authority, role identity.Role, node string) (dir string, keys *identity.Keys) {
	t.Helper()
	dir = t.TempDir()
	draft, err := identity.NewDraft(filepath.Join(dir, "identity"))
	check(t, err)
	request, err := draft.Request("127.0.0.1")
	check(t, err)
	certificate, err := authority.Sign(request, identity.Grant{
		ID: identity.ID{Cluster: authority.Cluster(), Role: role, Node: node}, Now: time.Now(),
	})
	check(t, err)
	keys, err = draft.Finish(authority.Certificate(), certificate, nil)
	check(t, err)
	return dir, keys
}

// serveSecure serves the plane to edges and relays with certificates.
func (p *plane) serveSecure(t *testing.T, keys *identity.Keys) {
	t.Helper()
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	p.address = inner.Addr().String()
	l := keys.Listen(inner, nil, identity.Policy{Protocol: identity.ProtocolFeed, Accept: []identity.Role{identity.Edge, identity.Relay}})
	g := grpc.NewServer(append(feed.ServerOptions(), grpc.Creds(rpc.Server()))...)
	p.server.Register(g)
	var serving sync.WaitGroup
	serving.Go(func() { _ = l.Run() })                                    // ends when it is closed
	serving.Go(func() { _ = g.Serve(l.Protocol(identity.ProtocolFeed)) }) // the same
	t.Cleanup(func() {
		g.Stop()
		_ = l.Close()
		serving.Wait()
	})
}

// An edge that follows a relay, all with certificates, gets what the control
// plane signed. Others get nothing from the relay.
func TestClusterRelayWithCertificates(t *testing.T) {
	authority, err := identity.NewAuthority("cluster", time.Now())
	check(t, err)
	signer, err := authority.NewSigner("1", time.Now())
	check(t, err)
	p := newPlane(t, signer)
	p.link(t, "a", destination)
	_, voter := certify(t, authority, identity.Voter, "n1")
	p.serveSecure(t, voter)
	relayDir, _ := certify(t, authority, identity.Relay, "r1")
	relay := openEdge(t, "r1", func(c *edge.Config) { c.Dir, c.Upstream, c.Relay = relayDir, []string{p.address}, "127.0.0.1:0" })
	edgeDir, edgeKeys := certify(t, authority, identity.Edge, "e1")
	behind := openEdge(t, "e1", func(c *edge.Config) { c.Dir, c.Upstream = edgeDir, []string{relay.RelayAddress()} })
	await.Until(t, "the link", func() bool { return location(t, behind, "a") == destination })
	p.link(t, "a", elsewhere)
	await.Until(t, "the change", func() bool { return location(t, behind, "a") == elsewhere })

	// refused checks that a client of the relay receives nothing.
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	refused := func(who string, keys *identity.Keys) {
		t.Helper()
		conn, err := keys.Dial(ctx, relay.RelayAddress(), identity.ProtocolFeed, identity.Relay)
		if err != nil {
			return
		}
		defer func() { _ = conn.Close() }()
		check(t, conn.SetDeadline(time.Now().Add(patience)))
		if n, err := conn.Read(make([]byte, 1)); err == nil {
			t.Errorf("%s receives %d bytes", who, n)
		}
	}
	refused("a voter", voter)
	foreign, err := identity.NewAuthority("cluster", time.Now())
	check(t, err)
	_, stranger := certify(t, foreign, identity.Edge, "e1")
	refused("an edge of another authority", stranger)
	if conn, err := edgeKeys.Dial(ctx, p.address, identity.ProtocolFeed, identity.Relay); err == nil {
		_ = conn.Close()
		t.Error("an edge accepts a voter as a relay")
	}

	conn, err := grpc.NewClient("passthrough:///"+relay.RelayAddress(), grpc.WithTransportCredentials(rpc.Client(edgeKeys, identity.ProtocolFeed, identity.Relay)))
	check(t, err)
	defer func() { _ = conn.Close() }()
	stream, err := feedrpc.NewFeedClient(conn).Follow(ctx, grpc.WaitForReady(true)) // a busy machine may be late with a handshake
	check(t, err)
	check(t, stream.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Hello{Hello: &feedpb.Hello{
		EdgeId: "e2", RecordFormats: []uint32{link.RecordFormat}, Frames: true, Buckets: feed.Buckets,
	}}}))
	if _, err := stream.Recv(); grpcstatus.Code(err) != codes.PermissionDenied || !strings.Contains(err.Error(), `"e1"`) {
		t.Errorf("with another edge's id: %v", err)
	}
}

// A node that joined as an edge cannot be configured as a relay.
func TestClusterEdgeIsNoRelay(t *testing.T) {
	authority, err := identity.NewAuthority("cluster", time.Now())
	check(t, err)
	dir, _ := certify(t, authority, identity.Edge, "e1")
	server, err := edge.Open(edge.Config{Dir: dir, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Upstream: []string{"127.0.0.1:1"}, Relay: "127.0.0.1:0"})
	if err == nil {
		check(t, server.Close())
		t.Fatal("it starts")
	}
	if !strings.Contains(err.Error(), "role relay") {
		t.Errorf("error %q does not say what to do", err)
	}
}
