package admission_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"suodi/control/cluster/admission"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/enroll"
	"suodi/control/protocol/identity/identitypb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// secret is the cluster's.
const secret, edgeSecret = "a-secret-of-the-cluster-0123456789", "a-secret-of-its-edges-0123456789"

// clock is a clock that tests advance.
type clock struct {
	mu  sync.Mutex
	now time.Time
}

func (c *clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *clock) advance(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

// backend is the state of one control node.
type backend struct {
	*clock
	store *raftstore.Store
}

func (b *backend) Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error) {
	command.Time = b.Now().UnixNano()
	data, err := proto.Marshal(command)
	if err != nil {
		return nil, err
	}
	result, _, err := b.store.Apply(ctx, data)
	if err != nil {
		return nil, err
	}
	return result.(*statepb.Result), nil
}

func (b *backend) ReadLatest(_ context.Context, read func(raftstore.Reader) error) (err error) {
	v, err := b.store.View()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	return read(v)
}

func (b *backend) ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error {
	return b.ReadLatest(ctx, read)
}

// node is a control node that issues certificates.
type node struct {
	*backend
	t         *testing.T
	state     admission.State
	authority *identity.Authority
	server    *enroll.Server
	keys      *identity.Keys
	address   string
	down      string       // of no control node
	idle      atomic.Int64 // how long the cluster was off
}

func open(t *testing.T) *node {
	t.Helper()
	return openIn(t, t.TempDir(), &clock{now: time.Now()})
}

// openIn opens a node with the state in a folder.
func openIn(t *testing.T, dir string, c *clock) *node {
	t.Helper()
	store, err := raftstore.Open(t.Context(), raftstore.Config{
		Dir: dir, NodeID: "n1", Bind: "127.0.0.1:0", StateMachine: state.Machine{}, Logger: slog.New(slog.DiscardHandler),
		Bootstrap: []raftstore.Peer{{ID: "n1", Address: "127.0.0.1:0"}},
	})
	check(t, err)
	down := httptest.NewServer(nil) // no control node
	t.Cleanup(down.Close)
	n := &node{backend: &backend{clock: c, store: store}, t: t, down: down.Listener.Addr().String()}
	t.Cleanup(func() {
		if err := store.Close(); err != nil {
			t.Error(err)
		}
	})
	n.state = admission.State{Backend: n.backend}
	fresh, err := identity.NewAuthority("c1", n.Now())
	check(t, err)
	n.authority, err = n.state.EnsureAuthority(t.Context(), fresh)
	check(t, err)
	n.server = enroll.NewServer(enroll.ServerConfig{
		State: n.state, Now: n.Now, Secrets: identity.Secrets{Nodes: secret, Edges: edgeSecret},
		Addresses: func(role identity.Role) *identitypb.Addresses {
			return &identitypb.Addresses{Feeds: []string{"feed of a " + string(role)}}
		},
	})
	n.keys = n.voter("n1")
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	n.address = inner.Addr().String()
	n.run(n.keys.Listen(inner, nil, enroll.Policy(func() time.Duration { return time.Duration(n.idle.Load()) })), n.server.GRPC())
	return n
}

func (n *node) run(l *identity.Listener, g *grpc.Server) {
	var serving sync.WaitGroup
	ctx, cancel := context.WithCancel(context.Background())
	serving.Go(func() { _ = l.Run() })
	serving.Go(func() { _ = g.Serve(l.Protocol(identity.ProtocolJoin)) })
	serving.Go(func() {
		if err := n.state.FollowRevoked(ctx, n.store, n.keys); err != nil {
			n.t.Error(err)
		}
	})
	n.t.Cleanup(func() {
		cancel()
		g.Stop()
		_ = l.Close()
		serving.Wait()
	})
}

// voter creates the identity of a voter, which signs its own certificate.
func (n *node) voter(name string) *identity.Keys {
	n.t.Helper()
	draft, err := identity.NewDraft(n.t.TempDir())
	check(n.t, err)
	request, err := draft.Request("localhost")
	check(n.t, err)
	certificate, err := n.server.Self(n.t.Context(), identity.ID{Cluster: "c1", Role: identity.Voter, Node: name}, request)
	check(n.t, err)
	keys, err := draft.Finish(n.authority.Certificate(), certificate, n.Now)
	check(n.t, err)
	return keys
}

// renewVoter renews the control node's own certificate.
func (n *node) renewVoter() {
	n.t.Helper()
	check(n.t, n.keys.Renew(n.t.Context(), identity.RenewConfig{Renew: func(ctx context.Context, request []byte) ([]byte, error) {
		return n.server.Self(ctx, n.keys.ID(), request)
	}}))
}

// token creates a join token that is valid for an hour.
func (n *node) token(role identity.Role, name string) identity.Token {
	n.t.Helper()
	token, err := identity.NewToken("c1", n.authority.Pin())
	check(n.t, err)
	n.apply(&statepb.Operation{Operation: &statepb.Operation_PutJoinToken{PutJoinToken: &statepb.PutJoinToken{
		Token: &statepb.JoinToken{Hash: token.Hash(), Role: string(role), Node: name, ExpiresAt: n.Now().Add(time.Hour).UnixNano()},
	}}})
	return token
}

func (n *node) joinTokens() (tokens []*statepb.JoinToken, err error) {
	err = n.ReadLatest(n.t.Context(), func(r raftstore.Reader) (err error) {
		tokens, err = state.JoinTokens(r)
		return err
	})
	return tokens, err
}

func (n *node) revoke(role, name string) {
	n.t.Helper()
	n.apply(&statepb.Operation{Operation: &statepb.Operation_RevokeIdentity{RevokeIdentity: &statepb.RevokeIdentity{Role: role, Node: name}}})
}

func (n *node) apply(op *statepb.Operation) {
	n.t.Helper()
	result, err := n.Propose(n.t.Context(), &statepb.Command{Actor: "tester", Operations: []*statepb.Operation{op}})
	check(n.t, err)
	if out := result.GetOutcomes()[0]; out.GetRefusal() != 0 {
		n.t.Fatalf("%s %s", out.GetRefusal(), out.GetDetail())
	}
}

func (n *node) join(token, name, dir string) (*identity.Keys, error) {
	keys, addresses, err := enroll.Join(n.t.Context(), enroll.JoinConfig{
		Token: token, Addresses: []string{n.down, n.address}, Dir: dir, Node: name, Now: n.Now,
	})
	if err == nil && addresses.GetFeeds()[0] != "feed of a "+string(keys.ID().Role) {
		n.t.Errorf("the joining node receives the addresses %v", addresses)
	}
	return keys, err
}

func (n *node) renew(keys *identity.Keys) error {
	return keys.Renew(n.t.Context(), identity.RenewConfig{Renew: enroll.Renewer(keys, func() []string { return []string{n.address} })})
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func copyFolder(t *testing.T, from, to string) {
	t.Helper()
	entries, err := os.ReadDir(from)
	check(t, err)
	for _, e := range entries {
		data, err := os.ReadFile(filepath.Join(from, e.Name()))
		check(t, err)
		check(t, os.WriteFile(filepath.Join(to, e.Name()), data, 0o600))
	}
}
