package edge

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/rpc"
	"suodi/control/protocol/link"
)

// relay serves the feed to other edges, except while another process takes over.
type relay struct {
	feed     *feed.Server
	config   Config
	identity *identity.Keys // nil: none
	failed   chan<- error
	serving  sync.WaitGroup

	mu       sync.Mutex
	grpc     *grpc.Server // nil: not serving
	listener net.Listener // the latest one
}

// newRelay returns the edge's relay, not serving yet, or nil if none is
// configured.
func (s *Server) newRelay() *relay {
	if s.config.Relay == "" || s.identityErr != nil {
		return nil
	}
	config := feed.ServerConfig{
		Source:     &relaySource{server: s},
		Relay:      true,
		Leaser:     &s.feedLeases,
		Clicks:     &s.collector,
		SealingKey: s.replica.HeldSealingKey,
		Logger:     s.loggerOf("relay"),
	}
	if s.identity != nil {
		config.Named = rpc.Edge
	}
	return &relay{config: s.config, identity: s.identity, failed: s.failed, feed: feed.NewServer(config)}
}

// relayListenTimeout is how long the process that this one takes over from may
// take to release the address.
const relayListenTimeout = 5 * time.Second

// start listens and serves until stop.
func (r *relay) start() error {
	if r == nil {
		return nil
	}
	listener, err := net.Listen("tcp", r.config.Relay)
	for deadline := time.Now().Add(relayListenTimeout); err != nil && r.config.TakeOver && time.Now().Before(deadline); {
		time.Sleep(relayListenTimeout / 100) // there is no notification when it is released
		listener, err = net.Listen("tcp", r.config.Relay)
	}
	if err != nil {
		return fmt.Errorf("relay address: %w", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	options := feed.ServerOptions()
	if r.identity != nil { // else loopback only, ensured by checkWithoutIdentity
		options = append(options, grpc.Creds(rpc.Server()))
	}
	g := grpc.NewServer(options...)
	r.feed.Register(g)
	r.listener, r.grpc = listener, g
	r.serving.Go(func() {
		if err := r.serve(g, listener); err != nil {
			r.failed <- fmt.Errorf("relay: %w", err)
		}
	})
	return nil
}

// serve serves edges and relays of the cluster or, without an identity, all
// clients on this machine, until the listener is closed. Requests to join or to
// renew a certificate are forwarded to the control plane.
func (r *relay) serve(g *grpc.Server, listener net.Listener) error {
	if r.identity == nil {
		return g.Serve(listener)
	}
	shared := r.identity.Listen(listener, r.config.Logger, identity.Policy{
		Protocol: identity.ProtocolFeed, Accept: []identity.Role{identity.Edge, identity.Relay},
	}, identity.Policy{
		Protocol: identity.ProtocolJoin, Pass: identity.Passthrough(r.config.Upstream),
	})
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() {
		if err := shared.Run(); err != nil {
			r.failed <- fmt.Errorf("relay: %w", err)
		}
	})
	defer func() { _ = shared.Close() }() // Run returns the error
	return g.Serve(shared.Protocol(identity.ProtocolFeed))
}

// stop closes the edges' connections and releases the address. It is idempotent.
func (r *relay) stop() {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.grpc == nil {
		return
	}
	r.grpc.Stop()
	r.serving.Wait()
	r.grpc = nil
}

// server returns the server to which received messages are forwarded; nil: none.
func (r *relay) server() *feed.Server {
	if r == nil {
		return nil
	}
	return r.feed
}

// RelayAddress is the address that serves other edges; empty: none.
func (s *Server) RelayAddress() string {
	if s.relay == nil {
		return ""
	}
	s.relay.mu.Lock()
	defer s.relay.mu.Unlock()
	return s.relay.listener.Addr().String()
}

// relaySource serves the edge's table to the edges that follow this one. Changes
// reach them as the control plane signed them, not from here.
type relaySource struct{ server *Server }

func (h *relaySource) ClusterID() string {
	cluster, _ := h.server.table.Held()
	return cluster
}

func (h *relaySource) Now() time.Time { return h.server.clock.Now() }

func (h *relaySource) Head() (link.Revision, error) {
	_, revision := h.server.table.Held()
	return revision, nil
}

func (h *relaySource) Wait(ctx context.Context, _ link.Revision) error {
	<-ctx.Done()
	return ctx.Err()
}

func (h *relaySource) Deltas(link.Revision, func(*feedpb.Delta) bool) error { return feed.ErrCompacted }

func (h *relaySource) Digests() (link.Revision, []uint64, bool) { return h.server.table.Digests() }

// Snapshot does not have a single revision: its buckets may already include
// changes after the revision that it reports. The deltas that follow contain
// them again, with the same result.
func (h *relaySource) Snapshot() (feed.Snapshot, error) {
	_, revision := h.server.table.Held()
	if revision.IsZero() {
		return nil, errors.New("the relay has not received any data yet")
	}
	return &relaySnapshot{server: h.server, revision: revision}, nil
}

type relaySnapshot struct {
	server   *Server
	revision link.Revision
}

func (h *relaySnapshot) Revision() link.Revision { return h.revision }
func (h *relaySnapshot) Close() error            { return nil }

func (h *relaySnapshot) Bucket(number uint16, yield func(key, value []byte) bool) error {
	h.server.table.Each(number, func(key string, value []byte) bool {
		return yield([]byte(key), append([]byte{}, value...))
	})
	return nil
}
