package state

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/identity"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// keepJoinTokens is how long a join token is kept after it has expired, so that a node that
	// uses it gets a helpful error.
	keepJoinTokens = 7 * 24 * time.Hour
	// maxJoinTokens is how many join tokens are kept.
	maxJoinTokens = 10_000
)

// putJoinToken stores a join token under its hash and deletes old ones.
func (a *applier) putJoinToken(op *statepb.PutJoinToken) (*statepb.Outcome, error) {
	t := op.GetToken()
	if authority, err := Authority(a.batch); err != nil || authority == nil {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "certificate authority: the cluster runs without TLS"), err
	}
	if _, err := identity.ParseRole(t.GetRole()); err != nil || len(t.GetHash()) != 32 {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "join token"), nil
	}
	tokens, err := JoinTokens(a.batch)
	if err != nil {
		return nil, err
	}
	known, err := a.retention()
	if err != nil {
		return nil, err
	}
	isOld := func(old *statepb.JoinToken) bool { return old.GetExpiresAt()+int64(keepJoinTokens) < known.ended }
	kept := 0
	for _, old := range tokens {
		if bytes.Equal(old.GetHash(), t.GetHash()) {
			return refuse(statepb.Refusal_REFUSAL_EXISTS, "join token"), nil
		}
		if !isOld(old) {
			kept++
		}
	}
	if kept >= maxJoinTokens {
		return refuse(statepb.Refusal_REFUSAL_FULL, "join tokens"), nil
	}
	for _, old := range tokens {
		if isOld(old) {
			a.batch.Delete(key(prefixJoinToken, old.GetHash()))
		}
	}
	t.CreatedAt, t.CreatedBy = a.command.GetTime(), a.command.GetActor()
	t.UsedBy, t.UsedAt, t.UsedKey = "", 0, nil
	return a.done(), a.setPlain(key(prefixJoinToken, t.GetHash()), t)
}

// deleteJoinToken revokes a join token. A node that has joined with it stays.
func (a *applier) deleteJoinToken(op *statepb.DeleteJoinToken) (*statepb.Outcome, error) {
	tokens, err := JoinTokens(a.batch)
	if err != nil {
		return nil, err
	}
	for _, t := range tokens {
		if identity.TokenID(t.GetHash()) == op.GetId() {
			a.batch.Delete(key(prefixJoinToken, t.GetHash()))
			return a.done(), nil
		}
	}
	return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "join token "+op.GetId()), nil
}

// redeemJoinToken lets a node join with a token, which can be used once.
func (a *applier) redeemJoinToken(op *statepb.RedeemJoinToken) (*statepb.Outcome, error) {
	t, err := GetJoinToken(a.batch, op.GetHash())
	if err != nil {
		return nil, err
	}
	if t == nil {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "join token "+identity.TokenID(op.GetHash())), nil
	}
	certificate, name := op.GetCertificate(), cmp.Or(op.GetNode(), t.GetNode())
	repeated := t.GetUsedAt() != 0 && bytes.Equal(t.GetUsedKey(), certificate.GetKey())
	switch {
	case identity.CheckSerial(certificate.GetSerial()) != nil || len(certificate.GetKey()) != 32 || identity.CheckNode(name) != nil:
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "node"), nil
	case t.GetUsedAt() != 0 && !repeated:
		return refuse(statepb.Refusal_REFUSAL_JOIN_SPENT, t.GetUsedBy()), nil
	case a.command.GetTime() > t.GetExpiresAt():
		return refuse(statepb.Refusal_REFUSAL_JOIN_EXPIRED, ""), nil
	case t.GetNode() != "" && name != t.GetNode():
		return refuse(statepb.Refusal_REFUSAL_NAME_TAKEN, fmt.Sprintf("the token is only for node %q", t.GetNode())), nil
	case repeated && name != t.GetUsedBy():
		return refuse(statepb.Refusal_REFUSAL_JOIN_SPENT, t.GetUsedBy()), nil
	}
	node, out, err := a.enrol(t, name, repeated)
	if out != nil || err != nil {
		return out, err
	}
	t.UsedBy, t.UsedAt, t.UsedKey = name, a.command.GetTime(), certificate.GetKey()
	if err := a.setPlain(key(prefixJoinToken, t.GetHash()), t); err != nil {
		return nil, err
	}
	return a.certify(node, certificate)
}

// GetJoinToken returns the join token with this hash, nil when there is none.
func GetJoinToken(r raftstore.Reader, hash []byte) (*statepb.JoinToken, error) {
	t := &statepb.JoinToken{}
	found, err := getPlain(r, key(prefixJoinToken, hash), t)
	if !found {
		return nil, err
	}
	return t, nil
}

// JoinTokens returns the join tokens that are kept, oldest first.
func JoinTokens(r raftstore.Reader) ([]*statepb.JoinToken, error) {
	var tokens []*statepb.JoinToken
	err := each(r, []byte{prefixJoinToken}, func(_, value []byte) error {
		t := &statepb.JoinToken{}
		tokens = append(tokens, t)
		return proto.Unmarshal(value, t)
	})
	slices.SortStableFunc(tokens, func(a, b *statepb.JoinToken) int { return cmp.Compare(a.GetCreatedAt(), b.GetCreatedAt()) })
	return tokens, err
}
