package enroll

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/identitypb"
	"suodi/control/protocol/identity/rpc"
)

// attemptTimeout bounds one attempt with one address.
const attemptTimeout = 15 * time.Second

// maxRounds is how often all addresses are tried: behind a relay's address another
// control node answers each time.
const maxRounds = 3

// JoinConfig configures Join; zero means the default.
type JoinConfig struct {
	Token     string          // text of a join token; empty: Secret is used
	Secret    string          // the cluster's, for the first of Roles
	Addresses []string        // host:port of control nodes' feeds, tried in turn; required
	Dir       string          // the folder of the identity; required
	Node      string          // requested name; empty: the token's, or a generated one
	Roles     []identity.Role // accepted roles: a token for another one is refused and not used up; none: any
	Names     []string        // host names and IP addresses that a voter is reached by
	Version   string          // of the program, for people
	Now       func() time.Time
	// Save is called with the cluster's addresses before the identity is stored, so that
	// a node with an identity has them even if it is killed; nil: they are only returned.
	Save func(*identitypb.Addresses) error
}

// Join exchanges a token, or the cluster's secret, for an identity. It may be repeated after any failure,
// with the same folder.
func Join(ctx context.Context, config JoinConfig) (*identity.Keys, *identitypb.Addresses, error) {
	var token identity.Token
	var err error
	if config.Token == "" && config.Secret != "" {
		token, config.Addresses, err = find(ctx, config.Secret, config.Roles[0], config.Addresses)
	} else {
		token, err = identity.ParseToken(config.Token)
	}
	if err != nil {
		return nil, nil, err
	}
	if len(config.Addresses) == 0 {
		return nil, nil, errors.New("join: no control node address is set")
	}
	draft, err := identity.NewDraft(config.Dir)
	if err != nil {
		return nil, nil, err
	}
	request, err := draft.Request(config.Names...)
	if err != nil {
		return nil, nil, err
	}
	roles := make([]string, len(config.Roles))
	for i, role := range config.Roles {
		roles[i] = string(role)
	}
	var got *identitypb.JoinResponse
	creds := rpc.Join(token, config.Now)
	err = callAny(ctx, config.Addresses, creds, func(ctx context.Context, client identitypb.IdentityClient) (err error) {
		got, err = client.Join(ctx, &identitypb.JoinRequest{
			Token: token.Text(), Node: config.Node, Request: request, Version: config.Version, Roles: roles,
		})
		return err
	})
	if err != nil {
		return nil, nil, fmt.Errorf("join cluster %s: %w", token.Cluster, err)
	}
	pin, err := identity.PinOf(got.GetAuthority())
	if err != nil || pin != token.Pin {
		return nil, nil, fmt.Errorf("join cluster %s: the server sent a different authority from the one that the token is pinned to: %w", token.Cluster, errors.Join(identity.ErrUntrusted, err))
	}
	if config.Save != nil {
		if err := config.Save(got.GetAddresses()); err != nil {
			return nil, nil, fmt.Errorf("join cluster %s: %w", token.Cluster, err)
		}
	}
	keys, err := draft.Finish(got.GetAuthority(), got.GetCertificate(), config.Now)
	if err != nil {
		return nil, nil, fmt.Errorf("join cluster %s: %w", token.Cluster, err)
	}
	return keys, got.GetAddresses(), nil
}

// Renewer returns the function identity.RenewConfig.Renew of an edge or a relay:
// it sends the request to control nodes, whose addresses it gets before each
// attempt.
func Renewer(keys *identity.Keys, addresses func() []string) func(ctx context.Context, request []byte) ([]byte, error) {
	return func(ctx context.Context, request []byte) ([]byte, error) {
		var got *identitypb.RenewResponse
		creds := rpc.Client(keys, identity.ProtocolJoin, identity.Voter)
		err := callAny(ctx, addresses(), creds, func(ctx context.Context, client identitypb.IdentityClient) (err error) {
			got, err = client.Renew(ctx, &identitypb.RenewRequest{Request: request})
			return err
		})
		return got.GetCertificate(), err
	}
}

// callAny calls the control nodes in turn until one succeeds or gives a final
// error.
func callAny(
	ctx context.Context, addresses []string, creds credentials.TransportCredentials,
	call func(context.Context, identitypb.IdentityClient) error,
) error {
	var errs []error
	for range maxRounds {
		errs = nil
		for _, address := range addresses {
			err := callOne(ctx, address, creds, call)
			if err == nil {
				return nil
			}
			errs = append(errs, fmt.Errorf("%s: %s", address, status.Convert(err).Message()))
			if isFinal(err) {
				return refusedError{errors.Join(errs...)}
			}
			if ctx.Err() != nil {
				return errors.Join(errs...)
			}
		}
	}
	return errors.Join(errs...)
}

func callOne(ctx context.Context, address string, creds credentials.TransportCredentials, call func(context.Context, identitypb.IdentityClient) error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(creds), grpc.WithNoProxy())
	if err != nil {
		return err
	}
	defer func() {
		if closed := conn.Close(); err == nil { // errors.Join would hide the gRPC status
			err = closed
		}
	}()
	return call(ctx, identitypb.NewIdentityClient(conn))
}

// refusedError is an error that other control nodes would return, too.
type refusedError struct{ error }

func (refusedError) Is(target error) bool { return target == identity.ErrRefused }

// isFinal reports whether other control nodes would return the same error.
func isFinal(err error) bool {
	switch status.Code(err) {
	case codes.InvalidArgument, codes.PermissionDenied, codes.AlreadyExists, codes.FailedPrecondition:
		return true
	}
	return false
}
