package cluster

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"suodi/control/cluster/admission"
	"suodi/control/lib/durable"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/enroll"
	"suodi/control/protocol/identity/identitypb"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	// identityDir is the folder in the data directory that holds the node's identity.
	identityDir = "identity"
	// authorityFile holds the key of a new cluster's certificate authority until it is in
	// the replicated state, mode 0600.
	authorityFile = "authority-key.pem"
)

// secure holds a node's certificate and its TLS listeners. The fields are nil if connections are
// plain, which is only allowed on loopback.
type secure struct {
	keys   *identity.Keys
	peers  *identity.Listener // the Raft port
	feed   *identity.Listener // the feed's
	enroll *enroll.Server
}

// certificateHosts returns the hosts that a node's certificate is valid for: the local names and the
// hosts of its addresses.
func certificateHosts(addresses ...string) []string {
	all := []string{"localhost", "127.0.0.1", "::1"}
	for _, address := range addresses {
		host, _, err := net.SplitHostPort(address)
		if ip := net.ParseIP(host); err != nil || host == "" || ip != nil && ip.IsUnspecified() || slices.Contains(all, host) {
			continue
		}
		all = append(all, host)
	}
	return all
}

// createAuthority creates a new cluster's certificate authority and the first node's identity.
func createAuthority(dir, cluster, node string, hosts []string) error {
	authority, err := identity.NewAuthority(cluster, time.Now())
	if err != nil {
		return err
	}
	key, err := authority.Key()
	if err != nil {
		return err
	}
	if err := durable.WriteFile(filepath.Join(dir, authorityFile), key, 0o600); err != nil {
		return err
	}
	return selfSign(dir, authority, node, hosts)
}

// selfSign creates a voter's identity with a certificate signed by the authority's own key.
func selfSign(dir string, authority *identity.Authority, node string, hosts []string) error {
	draft, err := identity.NewDraft(filepath.Join(dir, identityDir))
	if err != nil {
		return err
	}
	request, err := draft.Request(hosts...)
	if err != nil {
		return err
	}
	certificate, err := authority.Sign(request, identity.Grant{
		ID: identity.ID{Cluster: authority.Cluster(), Role: identity.Voter, Node: node}, Now: time.Now(),
	})
	if err != nil {
		return err
	}
	_, err = draft.Finish(authority.Certificate(), certificate, nil)
	return err
}

// openIdentity reads the node's identity, or obtains one with a join token or the cluster's secret. It leaves
// secure.keys nil if the node has none.
func (n *Node) openIdentity(ctx context.Context) error {
	dir := filepath.Join(n.config.Dir, identityDir)
	keys, err := identity.Open(dir, nil)
	switch {
	case err == nil:
		n.secure.keys = keys
		return nil
	case !errors.Is(err, identity.ErrNone):
		return n.WithWayOut(err)
	case n.config.JoinToken == "" && n.config.Secrets.Nodes == "" || n.file == nil || n.file.ClusterID != "":
		return nil
	}
	keys, _, err = enroll.Join(ctx, enroll.JoinConfig{
		Token: n.config.JoinToken, Secret: n.config.Secrets.Nodes, Addresses: n.config.Join, Dir: dir, Node: n.config.NodeID, Roles: []identity.Role{identity.Voter},
		Names: n.certificateNames(), Version: n.config.Version,
		Save: func(addresses *identitypb.Addresses) error {
			n.file.Voters, n.file.Join = 0, addresses.GetVoters()
			if err := n.file.write(n.config.Dir); err != nil {
				return fmt.Errorf("data directory: %w", err)
			}
			return nil
		},
	})
	if err != nil {
		return err
	}
	if keys.ID().Role != identity.Voter {
		return fmt.Errorf("join: the token is for the role %s; a control node needs a token for the role voter (`suodi cluster token --role voter`)", keys.ID().Role)
	}
	n.secure.keys = keys
	return nil
}

// idle returns how far the time by which revocations expire is behind the clock: as long as the cluster was off. A
// certificate can be renewed as long as its revocation would be kept.
func (n *Node) idle() (idle time.Duration) {
	now := time.Now()
	if err := n.View(func(v *raftstore.View) error {
		at, err := state.CertificateTime(v, now)
		idle = now.Sub(at)
		return err
	}); err != nil {
		return 0
	}
	return idle
}

// listen wraps the listeners in TLS if the node has a certificate, and returns the one for
// other nodes.
func (n *Node) listen(raft, feed net.Listener) net.Listener {
	keys := n.secure.keys
	if keys == nil {
		return raft
	}
	logger := n.config.Logger.With("part", "identity")
	n.secure.peers = keys.Listen(raft, logger, identity.Policy{Protocol: identity.ProtocolPeer, Accept: []identity.Role{identity.Voter}})
	n.secure.feed = keys.Listen(feed, logger,
		identity.Policy{Protocol: identity.ProtocolFeed, Accept: []identity.Role{identity.Edge, identity.Relay}}, enroll.Policy(n.idle))
	n.serving.Go(func() {
		if err := n.secure.peers.Run(); err != nil {
			n.config.Failed(fmt.Errorf("raft address: %w", err))
		}
	})
	return n.secure.peers.Protocol(identity.ProtocolPeer)
}

// FeedListener returns a listener for the edges' connections to the feed's address.
func (n *Node) FeedListener(feed net.Listener) net.Listener {
	if n.secure.feed == nil {
		return feed
	}
	return n.secure.feed.Protocol(identity.ProtocolFeed)
}

// Keys returns the node's certificate and key; nil: its connections are plain.
func (n *Node) Keys() *identity.Keys { return n.secure.keys }

func (s *secure) close() error {
	var errs []error
	for _, l := range []*identity.Listener{s.peers, s.feed} {
		if l == nil {
			continue
		}
		if err := l.Close(); !errors.Is(err, net.ErrClosed) { // A start that failed has closed its sockets already.
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// certificateNames returns the hosts that the node's certificate should be valid for.
func (n *Node) certificateNames() []string {
	return certificateHosts(append(slices.Clone(n.config.Listen), n.config.Advertise)...)
}

// dialPeer returns a function that connects to another voter over TLS; nil: connections are plain.
func (n *Node) dialPeer() func(ctx context.Context, address string) (net.Conn, error) {
	keys := n.secure.keys
	if keys == nil {
		return nil
	}
	return func(ctx context.Context, address string) (net.Conn, error) {
		return keys.Dial(ctx, address, identity.ProtocolPeer, identity.Voter)
	}
}

// nodeOf returns the ID in the client certificate of a connection; empty if it has none.
func nodeOf(c net.Conn) string {
	if known, ok := c.(*identity.Conn); ok && known.Peer() != nil {
		return known.Peer().Node
	}
	return ""
}

// serveIdentity issues certificates, renews the node's own and keeps its list of revoked
// certificates up to date, until ctx ends.
func (n *Node) serveIdentity(ctx context.Context) {
	keys := n.secure.keys
	if keys == nil {
		return
	}
	logger := n.config.Logger.With("part", "identity")
	admissions := admission.State{Backend: n}
	n.secure.enroll = enroll.NewServer(enroll.ServerConfig{State: admissions, Secrets: n.config.Secrets, Addresses: n.addresses, Logger: logger})
	join := n.secure.enroll.GRPC()
	n.serving.Go(func() {
		if err := join.Serve(n.secure.feed.Protocol(identity.ProtocolJoin)); err != nil {
			n.config.Failed(fmt.Errorf("joining: %w", err))
		}
	})
	n.serving.Go(func() {
		<-ctx.Done()
		join.Stop()
	})
	n.serving.Go(func() {
		if err := n.secure.feed.Run(); err != nil {
			n.config.Failed(fmt.Errorf("feed address: %w", err))
		}
	})
	n.serving.Go(func() {
		keys.Run(ctx, identity.RenewConfig{
			Renew: func(ctx context.Context, request []byte) ([]byte, error) {
				return n.secure.enroll.Self(ctx, keys.ID(), request)
			},
			Names: n.certificateNames(), Logger: logger,
		})
	})
	n.serving.Go(func() {
		revocations := admission.State{Backend: unverified{n}}
		for ctx.Err() == nil {
			if err := revocations.FollowRevoked(ctx, n.store, keys); err != nil && ctx.Err() == nil {
				logger.Warn("cannot read revoked certificates, retrying", "error", err)
			}
			select {
			case <-time.After(time.Second):
			case <-ctx.Done():
			}
		}
	})
}

// EnsureAuthority stores the certificate authority that Init created in the replicated state.
func (n *Node) EnsureAuthority(ctx context.Context) error {
	if n.secure.keys == nil {
		return nil
	}
	path := filepath.Join(n.config.Dir, authorityFile)
	key, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("certificate authority: %w", err)
	}
	authority, err := identity.LoadAuthority(n.secure.keys.Authority(), key)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if _, err := (admission.State{Backend: n}).EnsureAuthority(ctx, authority); err != nil {
		return err
	}
	return os.Remove(path)
}

// addresses returns the cluster's addresses for a node or edge that joins it.
func (n *Node) addresses(role identity.Role) *identitypb.Addresses {
	ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
	defer cancel()
	a := &identitypb.Addresses{Feeds: []string{n.feedAddress()}}
	for _, h := range n.Health(ctx) {
		if role == identity.Voter {
			a.Voters = append(a.Voters, h.Address)
		}
		if feed := h.Status.GetFeed(); feed != "" && !slices.Contains(a.Feeds, feed) {
			a.Feeds = append(a.Feeds, feed)
		}
	}
	return a
}

// ReachedAt returns the address at which others reach a listener of this node: the unspecified
// host, as in 0.0.0.0, is replaced with the advertised one.
func (n *Node) ReachedAt(address string) string {
	host, port, err := net.SplitHostPort(address)
	if ip := net.ParseIP(host); err != nil || host != "" && (ip == nil || !ip.IsUnspecified()) {
		return address
	}
	if host, _, err = net.SplitHostPort(n.config.Advertise); err != nil {
		return address
	}
	return net.JoinHostPort(strings.Trim(host, "[]"), port)
}

func (n *Node) feedAddress() string { return n.ReachedAt(n.feedListens) }
