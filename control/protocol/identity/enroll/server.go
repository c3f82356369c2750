package enroll

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/identitypb"
	"suodi/control/protocol/identity/rpc"
)

// Errors returned by a State.
var (
	ErrNoAuthority  = errors.New("the cluster has no certificate authority")
	ErrUnknownToken = errors.New("the join token is unknown: it was revoked, expired long ago, or belongs to another cluster")
	ErrSpentToken   = errors.New("the join token has already been used; `suodi cluster token` creates a new one")
	ErrTokenEnded   = errors.New("the join token has expired; `suodi cluster token` creates a new one")
	ErrTokenRole    = errors.New("the join token is for another role")
	ErrNameTaken    = errors.New("the name belongs to another node")
	ErrUnknownNode  = errors.New("the node has never joined, or was forgotten; join it with a token")
	ErrSuperseded   = errors.New("a newer certificate was issued for this node: this one is an outdated copy; join the node again with a token created for its name")
)

// Issue is a certificate about to be signed.
type Issue struct {
	Serial   string
	NotAfter time.Time
	Key      []byte // SHA-256 of its public key
}

// Applicant is a node that wants to join.
type Applicant struct {
	Node  string          // the requested name; empty: the token's, or a generated one
	Roles []identity.Role // accepted roles; none: any
	// Trusted says that it has the cluster's secret for the first of its roles, which it gets without a token.
	Trusted bool
}

// State is the part of the control plane that enrolment uses. Its methods
// return the errors above, and identity.ErrRevoked.
type State interface {
	// Authority returns the cluster's authority, from this node's copy of the
	// state.
	Authority(ctx context.Context) (*identity.Authority, error)
	// Redeem uses up the token with the given hash if the applicant accepts its role,
	// and returns the new node's identity, with a generated name if neither the
	// applicant nor the token has one. It may be repeated with the same key.
	Redeem(ctx context.Context, hash []byte, who Applicant, issue Issue) (identity.ID, error)
	// Renew records the next certificate of a peer, if the one that it presents is
	// its newest. It may be repeated with the same key.
	Renew(ctx context.Context, peer *identity.Peer, issue Issue) error
	// Admit records a voter's next certificate, which it signs itself.
	Admit(ctx context.Context, id identity.ID, issue Issue) error
}

// ServerConfig configures a Server; zero means the default.
type ServerConfig struct {
	State   State // required
	Secrets identity.Secrets
	// Addresses returns the cluster's addresses for nodes of a role; nil: none
	// are sent.
	Addresses func(identity.Role) *identitypb.Addresses
	Lifetime  time.Duration    // of certificates; default identity.Lifetime
	Now       func() time.Time // default time.Now
	Logger    *slog.Logger     // nil discards
}

func (c ServerConfig) withDefaults() ServerConfig {
	if c.Lifetime == 0 {
		c.Lifetime = identity.Lifetime
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return c
}

// Policy returns the policy of a Server's protocol: it accepts clients with a
// token, and those with a certificate to renew. Idle is that of an identity.Policy.
func Policy(idle func() time.Duration) identity.Policy {
	return identity.Policy{
		Protocol: identity.ProtocolJoin, Accept: []identity.Role{identity.Voter, identity.Edge, identity.Relay},
		Anonymous: true, Grace: identity.Grace, Idle: idle,
	}
}

// Server issues certificates. It is an identitypb.IdentityServer.
type Server struct {
	identitypb.UnimplementedIdentityServer
	config ServerConfig
}

// NewServer returns a server of the configuration's state.
func NewServer(config ServerConfig) *Server { return &Server{config: config.withDefaults()} }

// maxMessage bounds messages, as clients may be unauthenticated.
const maxMessage = 64 << 10 // bytes

// GRPC returns a gRPC server for the connections of an identity.Listener's
// protocol with Policy.
func (s *Server) GRPC() *grpc.Server {
	g := grpc.NewServer(grpc.Creds(rpc.Server()), grpc.MaxRecvMsgSize(maxMessage), grpc.MaxConcurrentStreams(4),
		grpc.ConnectionTimeout(10*time.Second))
	identitypb.RegisterIdentityServer(g, s)
	return g
}

// Join implements identitypb.IdentityServer.
func (s *Server) Join(ctx context.Context, in *identitypb.JoinRequest) (*identitypb.JoinResponse, error) {
	authority, err := s.config.State.Authority(ctx)
	if err != nil {
		return nil, toStatus(err)
	}
	token, err := identity.ParseToken(in.GetToken())
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	if token.Cluster != authority.Cluster() || token.Pin != authority.Pin() {
		return nil, status.Errorf(codes.InvalidArgument, "the join token is for cluster %s, but this is cluster %s", token.Cluster, authority.Cluster())
	}
	if in.GetNode() != "" {
		if err := identity.CheckNode(in.GetNode()); err != nil {
			return nil, status.Error(codes.InvalidArgument, err.Error())
		}
	}
	grant, issue, err := s.newGrant(in.GetRequest())
	if err != nil {
		return nil, err
	}
	who := Applicant{Node: in.GetNode()}
	for _, role := range in.GetRoles() {
		who.Roles = append(who.Roles, identity.Role(role))
	}
	if len(who.Roles) > 0 {
		secret := s.config.Secrets.For(who.Roles[0])
		who.Trusted = secret != "" && token.Equal(identity.SecretToken(secret, token.Cluster, token.Pin))
	}
	if grant.ID, err = s.config.State.Redeem(ctx, token.Hash(), who, issue); err != nil {
		s.config.Logger.Warn("join refused", "token", token.ID(), "node", in.GetNode(), "error", err)
		return nil, toStatus(err)
	}
	certificate, err := authority.Sign(in.GetRequest(), grant)
	if err != nil {
		return nil, toStatus(err)
	}
	s.config.Logger.Info("node joined", "role", string(grant.ID.Role), "node", grant.ID.Node, "serial", grant.Serial, "version", in.GetVersion())
	return &identitypb.JoinResponse{
		Certificate: certificate, Authority: authority.Certificate(), Addresses: s.addresses(grant.ID.Role),
	}, nil
}

// Renew implements identitypb.IdentityServer.
func (s *Server) Renew(ctx context.Context, in *identitypb.RenewRequest) (*identitypb.RenewResponse, error) {
	peer := rpc.Peer(ctx)
	if peer == nil {
		return nil, status.Error(codes.Unauthenticated, "present the certificate to renew")
	}
	authority, err := s.config.State.Authority(ctx)
	if err != nil {
		return nil, toStatus(err)
	}
	grant, issue, err := s.newGrant(in.GetRequest())
	if err != nil {
		return nil, err
	}
	grant.ID = peer.ID
	if err := s.config.State.Renew(ctx, peer, issue); err != nil {
		s.config.Logger.Warn("renewal refused", "node", peer.String(), "serial", peer.Serial, "error", err)
		return nil, toStatus(err)
	}
	certificate, err := authority.Sign(in.GetRequest(), grant)
	if err != nil {
		return nil, toStatus(err)
	}
	return &identitypb.RenewResponse{Certificate: certificate, Addresses: s.addresses(peer.Role)}, nil
}

// newGrant returns a new certificate's grant, without the ID of its holder, and
// its record.
func (s *Server) newGrant(request []byte) (identity.Grant, Issue, error) {
	key, err := identity.RequestKey(request)
	if err != nil {
		return identity.Grant{}, Issue{}, status.Error(codes.InvalidArgument, err.Error())
	}
	now := s.config.Now()
	grant := identity.Grant{Serial: identity.NewSerial(), Now: now, NotAfter: now.Add(s.config.Lifetime)}
	return grant, Issue{Serial: grant.Serial, NotAfter: grant.NotAfter, Key: key}, nil
}

func (s *Server) addresses(role identity.Role) *identitypb.Addresses {
	if s.config.Addresses == nil {
		return &identitypb.Addresses{}
	}
	return s.config.Addresses(role)
}

// admitTimeout bounds how long a voter tries to record its certificate in the
// cluster.
const admitTimeout = 5 * time.Second

// Self signs a voter's own certificate, even if the cluster cannot record it:
// its voters may need new certificates to form a quorum.
func (s *Server) Self(ctx context.Context, id identity.ID, request []byte) (certificate []byte, err error) {
	if id.Role != identity.Voter {
		return nil, fmt.Errorf("%w: %s cannot sign for itself", identity.ErrWrongRole, id)
	}
	authority, err := s.config.State.Authority(ctx)
	if err != nil {
		return nil, err
	}
	grant, issue, err := s.newGrant(request)
	if err != nil {
		return nil, err
	}
	grant.ID = id
	admitCtx, cancel := context.WithTimeout(ctx, admitTimeout)
	defer cancel()
	if err := s.config.State.Admit(admitCtx, id, issue); errors.Is(err, identity.ErrRevoked) {
		return nil, err
	} else if err != nil {
		s.config.Logger.Warn("cannot record this node's new certificate in the cluster", "serial", issue.Serial, "error", err)
	}
	return authority.Sign(request, grant)
}

// toStatus converts an error into a gRPC status.
func toStatus(err error) error {
	code := codes.Unavailable
	switch {
	case errors.Is(err, ErrUnknownToken), errors.Is(err, ErrSpentToken), errors.Is(err, ErrTokenEnded), errors.Is(err, ErrTokenRole),
		errors.Is(err, ErrUnknownNode), errors.Is(err, ErrSuperseded), errors.Is(err, identity.ErrRevoked):
		code = codes.PermissionDenied
	case errors.Is(err, ErrNameTaken):
		code = codes.AlreadyExists
	case errors.Is(err, ErrNoAuthority):
		code = codes.FailedPrecondition
	}
	return status.Error(code, err.Error())
}
