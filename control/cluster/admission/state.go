package admission

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/enroll"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Backend is the replicated state.
type Backend interface {
	// Propose stamps a command with the time, commits it and returns its result.
	Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error)
	// ReadLatest calls read with a view of the state that has everything acknowledged before the call.
	ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error
	// ReadLocal calls read with this node's own view of the state, which may lag behind.
	ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error
}

// system is the actor of operations that the program proposes on its own.
const system = "system"

// State implements enroll.State on the replicated state.
type State struct {
	Backend Backend
}

// Authority implements enroll.State.
func (s State) Authority(ctx context.Context) (authority *identity.Authority, err error) {
	read := func(r raftstore.Reader) error {
		stored, err := state.Authority(r)
		switch {
		case err != nil:
			return err
		case stored == nil:
			return enroll.ErrNoAuthority
		}
		authority, err = identity.LoadAuthority(stored.GetCertificate(), stored.GetKey())
		return err
	}
	// A stale read suffices, as a cluster never changes its authority. Only a node that has
	// just joined may not have it yet.
	if err = s.Backend.ReadLocal(ctx, read); errors.Is(err, enroll.ErrNoAuthority) {
		err = s.Backend.ReadLatest(ctx, read)
	}
	return authority, err
}

// Redeem implements enroll.State.
func (s State) Redeem(ctx context.Context, hash []byte, who enroll.Applicant, issue enroll.Issue) (id identity.ID, err error) {
	if who.Trusted {
		return s.redeemSecret(ctx, who, issue)
	}
	node := who.Node
	// Anybody who knows the address may ask, so only requests with existing tokens are
	// written to the log.
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		token, err := state.GetJoinToken(r, hash)
		switch {
		case err != nil:
			return err
		case token == nil:
			return enroll.ErrUnknownToken
		case len(who.Roles) > 0 && !slices.Contains(who.Roles, identity.Role(token.GetRole())):
			return fmt.Errorf("%w: it is for the role %s; create a token for the right role with `suodi cluster token --role %s`",
				enroll.ErrTokenRole, token.GetRole(), who.Roles[0])
		case node == "" && token.GetNode() == "": // the same name whenever this token is used again
			node = token.GetRole() + "-" + identity.TokenID(hash)
		}
		return nil
	})
	if err != nil {
		return id, err
	}
	out, err := s.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_RedeemJoinToken{RedeemJoinToken: &statepb.RedeemJoinToken{
		Hash: hash, Node: node, Certificate: certificateOf(issue),
	}}})
	if err != nil {
		return id, err
	}
	authority, err := s.Authority(ctx)
	if err != nil {
		return id, err
	}
	joined := out.GetIdentity()
	return identity.ID{Cluster: authority.Cluster(), Role: identity.Role(joined.GetRole()), Node: joined.GetNode()}, nil
}

// redeemSecret lets a node join that has the cluster's secret. It may have the name of an edge that is not connected,
// which has probably lost its disk, but not that of another control node.
func (s State) redeemSecret(ctx context.Context, who enroll.Applicant, issue enroll.Issue) (id identity.ID, err error) {
	authority, err := s.Authority(ctx)
	if err != nil {
		return id, err
	}
	role := string(who.Roles[0])
	id = identity.ID{Cluster: authority.Cluster(), Role: who.Roles[0], Node: cmp.Or(who.Node, role+"-"+identity.TokenID(issue.Key))}
	replaces := false
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		old, err := state.GetIdentity(r, role, id.Node)
		if err != nil || old == nil || old.GetRevokedAt() != 0 {
			return err
		}
		known, err := state.KnownEdges(r)
		replaces = id.Role != identity.Voter && !slices.ContainsFunc(known, func(e *statepb.KnownEdge) bool {
			return e.GetId() == id.Node && e.GetLostSince() == 0
		}) || slices.ContainsFunc(old.GetCertificates(), func(c *statepb.NodeCertificate) bool { return bytes.Equal(c.GetKey(), issue.Key) })
		return err
	})
	if err != nil {
		return id, err
	}
	return id, s.enrol(ctx, id, replaces, issue)
}

// Renew implements enroll.State.
func (s State) Renew(ctx context.Context, peer *identity.Peer, issue enroll.Issue) error {
	err := s.issue(ctx, peer.ID, peer.Serial, issue)
	if peer.Role == identity.Voter || !errors.Is(err, enroll.ErrSuperseded) && !errors.Is(err, enroll.ErrUnknownNode) {
		return err
	}
	// After a restore or a recovery the state lacks what was issued after the backup.
	var node *statepb.NodeIdentity
	readErr := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		node, err = state.GetIdentity(r, string(peer.Role), peer.Node)
		return err
	})
	switch {
	case readErr != nil:
		return readErr
	case node == nil:
		return s.enrol(ctx, peer.ID, false, issue)
	case isNewer(peer, node.GetCertificates()):
		return s.issue(ctx, peer.ID, node.GetCertificates()[len(node.GetCertificates())-1].GetSerial(), issue)
	}
	return err
}

// isNewer reports whether a peer's certificate was issued after the last one that is known of its
// node. Earlier ones may end later, if a clock was ahead.
func isNewer(peer *identity.Peer, known []*statepb.NodeCertificate) bool {
	if len(known) == 0 || time.Unix(0, known[len(known)-1].GetNotAfter()).Unix() > peer.NotAfter.Unix() { // certificates contain whole seconds
		return false
	}
	return !slices.ContainsFunc(known, func(c *statepb.NodeCertificate) bool { return c.GetSerial() == peer.Serial })
}

func (s State) issue(ctx context.Context, id identity.ID, previous string, issue enroll.Issue) error {
	_, err := s.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_IssueCertificate{IssueCertificate: &statepb.IssueCertificate{
		Role: string(id.Role), Node: id.Node, Previous: previous, Certificate: certificateOf(issue),
	}}})
	return err
}

// enrol records a node that has no join token, such as an edge that has a certificate of this cluster but
// is missing from the state. It joins with a token that exists only within one command. If that names the node, it
// replaces one of that name.
func (s State) enrol(ctx context.Context, id identity.ID, replaces bool, issue enroll.Issue) error {
	hash, replaced := make([]byte, sha256.Size), ""
	_, _ = rand.Read(hash) // never fails
	if replaces {
		replaced = id.Node
	}
	outcomes, err := s.proposeAll(ctx,
		&statepb.Operation{Operation: &statepb.Operation_PutJoinToken{PutJoinToken: &statepb.PutJoinToken{
			Token: &statepb.JoinToken{Hash: hash, Role: string(id.Role), Node: replaced, ExpiresAt: issue.NotAfter.UnixNano()},
		}}},
		&statepb.Operation{Operation: &statepb.Operation_RedeemJoinToken{RedeemJoinToken: &statepb.RedeemJoinToken{
			Hash: hash, Node: id.Node, Certificate: certificateOf(issue),
		}}},
		&statepb.Operation{Operation: &statepb.Operation_DeleteJoinToken{DeleteJoinToken: &statepb.DeleteJoinToken{Id: identity.TokenID(hash)}}},
	)
	if err != nil {
		return err
	}
	if err := refusedEnrolment(outcomes[0]); err != nil {
		return err
	}
	return refusedEnrolment(outcomes[1])
}

// Admit implements enroll.State.
func (s State) Admit(ctx context.Context, id identity.ID, issue enroll.Issue) error {
	_, err := s.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_IssueCertificate{IssueCertificate: &statepb.IssueCertificate{
		Role: string(id.Role), Node: id.Node, Certificate: certificateOf(issue), Admit: true,
	}}})
	return err
}

func certificateOf(issue enroll.Issue) *statepb.NodeCertificate {
	return &statepb.NodeCertificate{Serial: issue.Serial, NotAfter: issue.NotAfter.UnixNano(), Key: issue.Key}
}

// propose commits one operation. A refusal by the state is returned as an error.
func (s State) propose(ctx context.Context, op *statepb.Operation) (*statepb.Outcome, error) {
	outcomes, err := s.proposeAll(ctx, op)
	if err != nil {
		return nil, err
	}
	return outcomes[0], refusedEnrolment(outcomes[0])
}

// proposeAll commits operations in one command.
func (s State) proposeAll(ctx context.Context, operations ...*statepb.Operation) ([]*statepb.Outcome, error) {
	result, err := s.Backend.Propose(ctx, &statepb.Command{Actor: system, Operations: operations})
	if err != nil {
		return nil, err
	}
	return result.GetOutcomes(), nil
}

func refusedEnrolment(out *statepb.Outcome) error {
	switch out.GetRefusal() {
	case statepb.Refusal_REFUSAL_UNSPECIFIED:
		return nil
	case statepb.Refusal_REFUSAL_NOT_FOUND:
		return fmt.Errorf("%w (%s)", enroll.ErrUnknownNode, out.GetDetail())
	case statepb.Refusal_REFUSAL_JOIN_SPENT:
		return fmt.Errorf("%w (by node %q)", enroll.ErrSpentToken, out.GetDetail())
	case statepb.Refusal_REFUSAL_JOIN_EXPIRED:
		return enroll.ErrTokenEnded
	case statepb.Refusal_REFUSAL_IDENTITY_REVOKED:
		return fmt.Errorf("%w: node %q", identity.ErrRevoked, out.GetDetail())
	case statepb.Refusal_REFUSAL_SUPERSEDED:
		return fmt.Errorf("%w (%q)", enroll.ErrSuperseded, out.GetDetail())
	case statepb.Refusal_REFUSAL_NAME_TAKEN:
		return fmt.Errorf("%w: %s", enroll.ErrNameTaken, out.GetDetail())
	default:
		return fmt.Errorf("operation refused: %s %s", out.GetRefusal(), out.GetDetail())
	}
}
