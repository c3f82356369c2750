package edge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/enroll"
	"suodi/control/protocol/identity/rpc"
)

// joinTimeout bounds how long startup waits for a control node.
const joinTimeout = time.Minute

// openIdentity opens the edge's identity, or joins a cluster to get one.
// Without either, the edge only connects to its own machine. An expired
// certificate is accepted: visits are served all the same, and it may still be
// renewed.
func (s *Server) openIdentity() error {
	dir := filepath.Join(s.config.Dir, "identity")
	keys, err := identity.Open(dir, nil)
	switch {
	case errors.Is(err, identity.ErrNone) && s.config.Join == "" && s.config.Secret == "":
		return s.checkWithoutIdentity()
	case errors.Is(err, identity.ErrNone):
		keys, err = s.join(dir)
	case errors.Is(err, identity.ErrDamaged):
		s.identityErr = fmt.Errorf("%w: stop the edge, remove %s, and start the edge with --join and the token that "+
			"`suodi cluster token --node %s` prints", err, dir, cmp.Or(s.config.ID, "NAME"))
		return nil
	case err == nil && s.config.Join != "":
		err = s.alreadyJoined(dir, keys)
	}
	if err != nil {
		return err
	}
	id := keys.ID()
	if id.Role != identity.Edge && id.Role != identity.Relay {
		return fmt.Errorf("identity: %s belongs to %s, which is neither an edge nor a relay", dir, id)
	}
	if s.config.Relay != "" && id.Role != identity.Relay {
		return fmt.Errorf("relay: this data directory belongs to %s, which cannot serve the feed; join with a token from `suodi cluster token --role relay`", id)
	}
	if s.config.ID != "" && s.config.ID != id.Node {
		return fmt.Errorf("id %q: this data directory belongs to %s; leave the id out, or remove %s and join again", s.config.ID, id, dir)
	}
	s.config.ID, s.identity = id.Node, keys
	return nil
}

// checkWithoutIdentity checks and completes the configuration of an edge
// without an identity.
func (s *Server) checkWithoutIdentity() error {
	for _, upstream := range s.config.Upstream {
		if err := feed.CheckLoopback(upstream); err != nil {
			return fmt.Errorf("%s has no edge data: if its disk is not mounted, mount it; otherwise join with a join token, from `suodi cluster token` (upstream: %w)", s.config.Dir, err)
		}
	}
	if s.config.Relay != "" {
		if err := feed.CheckLoopback(s.config.Relay); err != nil {
			return fmt.Errorf("%s has no relay data: if its disk is not mounted, mount it; otherwise join with a join token, from `suodi cluster token --role relay` (relay address: %w)", s.config.Dir, err)
		}
	}
	if s.config.ID == "" {
		s.config.ID = "edge-1"
	}
	return nil
}

func (s *Server) join(dir string) (*identity.Keys, error) {
	ctx, cancel := context.WithTimeout(context.Background(), joinTimeout)
	defer cancel()
	roles := []identity.Role{identity.Edge, identity.Relay}
	if s.config.Relay != "" {
		roles = []identity.Role{identity.Relay}
	}
	keys, _, err := enroll.Join(ctx, enroll.JoinConfig{
		Token: s.config.Join, Secret: s.config.Secret, Addresses: s.config.Upstream, Dir: dir, Node: s.config.ID, Roles: roles, Version: s.config.Version,
	})
	if err != nil {
		return nil, err
	}
	s.config.Logger.Info("joined", "identity", keys.ID().String(), "until", keys.NotAfter())
	return keys, nil
}

// alreadyJoined checks the token of an edge that already has an identity. The
// token is not used, so that it may stay in the configuration and startup does
// not depend on a control node.
func (s *Server) alreadyJoined(dir string, keys *identity.Keys) error {
	token, err := identity.ParseToken(s.config.Join)
	if err != nil {
		return err
	}
	if token.Cluster != keys.ID().Cluster {
		return fmt.Errorf("the join token is for cluster %s, but this data directory belongs to %s; to move the edge, give it an empty data directory", token.Cluster, keys.ID())
	}
	s.config.Logger.Info("already joined, ignoring the join token; remove the folder to join again", "identity", keys.ID().String(), "folder", dir)
	return nil
}

// credentials returns the edge's credentials for its upstreams.
func (s *Server) credentials() credentials.TransportCredentials {
	if s.identity == nil {
		return insecure.NewCredentials() // loopback only, ensured by checkWithoutIdentity
	}
	return rpc.Client(s.identity, identity.ProtocolFeed, identity.Voter, identity.Relay)
}

// verifier returns what checks the feed's signatures; nil: they are not
// checked.
func (s *Server) verifier() feed.Verifier {
	if s.config.Verifier != nil || s.identity == nil {
		return s.config.Verifier
	}
	return s.identity
}

// renewIdentity renews the certificate in time until ctx ends. Failures do not
// affect visits.
func (s *Server) renewIdentity(ctx context.Context) {
	if s.identity == nil {
		return
	}
	if way := s.rejoin(); way != "" {
		s.config.Logger.Error("the edge may have been off for too long", "ended", s.identity.NotAfter(), "way_out", strings.TrimPrefix(way, "; "))
	}
	s.identity.Run(ctx, identity.RenewConfig{
		Renew:  enroll.Renewer(s.identity, func() []string { return s.config.Upstream }),
		Logger: s.config.Logger.With("part", "identity"),
	})
}

// rejoin says how to join again if the edge's certificate ended so long ago that only a cluster that was
// off as well renews it; else it returns nothing.
func (s *Server) rejoin() string {
	if s.identity == nil || time.Since(s.identity.NotAfter()) < identity.Grace {
		return ""
	}
	return fmt.Sprintf("; its certificate expired so long ago that it can only be renewed if the cluster was off, too; otherwise, stop the edge, remove %s, and start the edge with --join and the token that `suodi cluster token --node %s` prints",
		filepath.Join(s.config.Dir, "identity"), s.config.ID)
}
