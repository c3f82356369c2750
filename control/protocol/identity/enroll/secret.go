package enroll

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/identitypb"
	"suodi/control/protocol/identity/rpc"
)

// Introduce implements identitypb.IdentityServer.
func (s *Server) Introduce(ctx context.Context, in *identitypb.IntroduceRequest) (*identitypb.IntroduceResponse, error) {
	role := identity.Role(in.GetRole())
	secret := s.config.Secrets.For(role)
	if secret == "" {
		return nil, status.Errorf(codes.FailedPrecondition, "the control node has no %s; set it there, or join with a token from `suodi cluster token`", settingOf(role))
	}
	authority, err := s.config.State.Authority(ctx)
	if err != nil { // a new cluster has it a moment later
		return nil, status.Error(codes.Unavailable, err.Error())
	}
	return introduction(secret, in, authority.Cluster(), authority.Pin()), nil
}

// settingOf returns the control nodes' setting with the secret for a role.
func settingOf(role identity.Role) string {
	if role == identity.Voter {
		return "cluster-secret"
	}
	return "edge-cluster-secret"
}

func introduction(secret string, in *identitypb.IntroduceRequest, cluster string, pin identity.Pin) *identitypb.IntroduceResponse {
	return &identitypb.IntroduceResponse{Cluster: cluster, Pin: pin[:], Proof: identity.SecretProof(secret, in.GetNonce(), cluster, pin)}
}

// meet returns the join token of the cluster that the node at an address belongs to. Without a cluster, the node is
// new.
func meet(ctx context.Context, secret string, role identity.Role, address string) (token identity.Token, err error) {
	nonce := make([]byte, 32)
	_, _ = rand.Read(nonce) // never fails
	var got *identitypb.IntroduceResponse
	if err := callOne(ctx, address, rpc.Stranger(), func(ctx context.Context, client identitypb.IdentityClient) (err error) {
		got, err = client.Introduce(ctx, &identitypb.IntroduceRequest{Nonce: nonce, Role: string(role)})
		return err
	}); err != nil {
		said := fmt.Errorf("%s: %s", address, status.Convert(err).Message())
		if isFinal(err) {
			return token, refusedError{said}
		}
		return token, said
	}
	var pin identity.Pin
	copy(pin[:], got.GetPin())
	if !hmac.Equal(got.GetProof(), identity.SecretProof(secret, nonce, got.GetCluster(), pin)) {
		return token, refusedError{fmt.Errorf("%s has a different %s", address, settingOf(role))}
	}
	return identity.SecretToken(secret, got.GetCluster(), pin), nil
}

// findTimeout is how long a node waits for a cluster that may start at the same time.
const findTimeout = time.Minute

// find returns the join token of the cluster that the secret belongs to, and the address of a node that has it: others
// may have another one while it is changed.
func find(ctx context.Context, secret string, role identity.Role, addresses []string) (identity.Token, []string, error) {
	for began := time.Now(); ; {
		var errs []error
		for _, address := range addresses {
			token, err := meet(ctx, secret, role, address)
			if err == nil && token.Cluster != "" {
				return token, []string{address}, nil
			}
			if err == nil {
				err = fmt.Errorf("%s is not in a cluster yet", address)
			}
			errs = append(errs, err)
		}
		err := errors.Join(errs...)
		if errors.Is(err, identity.ErrRefused) || len(addresses) == 0 || time.Since(began) > findTimeout {
			return identity.Token{}, nil, err
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return identity.Token{}, nil, err
		}
	}
}

// GatherConfig configures Gather. All fields are required.
type GatherConfig struct {
	Secrets identity.Secrets
	// Addresses are those of the feeds of all nodes that a new cluster begins with, the same on each of them.
	Addresses []string
	Self      string // this node's among them
	Listen    string // where this node's feed listens
	Logger    *slog.Logger
}

// Gather lets nodes that start with the same settings form one cluster. It returns when there is a cluster to join;
// create is true on the first node of a new one. That is created only when all other nodes have said that they are
// new: if one does not answer, it may belong to a cluster, which this node has forgotten with its disk.
func Gather(ctx context.Context, config GatherConfig) (create bool, err error) {
	secure, err := identity.NewcomerTLS()
	if err != nil {
		return false, err
	}
	listener, err := tls.Listen("tcp", config.Listen, secure)
	if err != nil {
		return false, fmt.Errorf("feed address: %w", err)
	}
	server, served := grpc.NewServer(grpc.MaxRecvMsgSize(maxMessage)), make(chan struct{})
	identitypb.RegisterIdentityServer(server, newcomer{secrets: config.Secrets})
	go func() {
		defer close(served)
		_ = server.Serve(listener) // others notice
	}()
	defer func() { server.Stop(); <-served }()
	if !slices.Contains(config.Addresses, config.Self) {
		config.Logger.Warn("this node is waiting for a cluster and will not create one, because it is not among the nodes to join", "self", config.Self, "nodes", config.Addresses)
	}
	for {
		newcomers := 0
		for _, address := range config.Addresses {
			if address == config.Self {
				continue
			}
			token, err := meet(ctx, config.Secrets.Nodes, identity.Voter, address)
			switch {
			case err != nil:
				config.Logger.Warn("waiting for the cluster's other nodes", "error", err)
			case token.Cluster != "":
				return false, nil
			default:
				newcomers++
			}
		}
		if config.Self == config.Addresses[0] && newcomers == len(config.Addresses)-1 {
			return true, nil
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return false, ctx.Err()
		}
	}
}

// newcomer answers for a node that belongs to no cluster.
type newcomer struct {
	identitypb.UnimplementedIdentityServer
	secrets identity.Secrets
}

func (n newcomer) Introduce(_ context.Context, in *identitypb.IntroduceRequest) (*identitypb.IntroduceResponse, error) {
	return introduction(n.secrets.For(identity.Role(in.GetRole())), in, "", identity.Pin{}), nil
}
