package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxTokens is how many tokens there may be.
const MaxTokens = 10_000

// Expired reports whether a token has expired at a time in nanoseconds since 1970.
func Expired(t *statepb.Token, now int64) bool {
	return t.GetExpiresAt() != 0 && now >= t.GetExpiresAt()
}

// putToken stores a token under its hash.
func (a *applier) putToken(op *statepb.PutToken) (*statepb.Outcome, error) {
	t := op.GetToken()
	tokens, err := Tokens(a.batch)
	if err != nil {
		return nil, err
	}
	if len(tokens) >= MaxTokens {
		return refuse(statepb.Refusal_REFUSAL_FULL, "tokens"), nil
	}
	for _, other := range tokens {
		if bytes.Equal(other.GetHash(), t.GetHash()) || other.GetId() == t.GetId() {
			return refuse(statepb.Refusal_REFUSAL_EXISTS, t.GetName()), nil
		}
	}
	t.CreatedAt, t.CreatedBy = a.command.GetTime(), a.command.GetActor()
	if version, err := ClusterVersion(a.batch); err != nil {
		return nil, err
	} else if version >= PeopleVersion && t.GetUser() == "" { // others act in the name of their user
		a.nameActor(t.GetId(), t.GetName())
	}
	return a.done(), a.writeToken(t)
}

func (a *applier) writeToken(t *statepb.Token) error {
	value, err := proto.MarshalOptions{Deterministic: true}.Marshal(t)
	if err != nil {
		return err
	}
	k := key(prefixToken, t.GetHash())
	if t.GetSession() != nil {
		if _, moved, err := a.batch.Get(sessionKey(t.GetHash())); err != nil {
			return err
		} else if moved {
			k = sessionKey(t.GetHash())
		}
	}
	a.batch.Set(k, value)
	a.cache.token = nil
	return nil
}

// deleteToken revokes a token. The last admin token of a service that does not expire cannot be deleted: it is the
// way back in.
func (a *applier) deleteToken(op *statepb.DeleteToken) (*statepb.Outcome, error) {
	id := op.GetId()
	tokens, err := Tokens(a.batch)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(tokens, func(t *statepb.Token) bool { return t.GetId() == id })
	if i < 0 {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "token "+id), nil
	}
	t := tokens[i]
	if lasting(t) && !slices.ContainsFunc(tokens, func(other *statepb.Token) bool { return other.GetId() != id && lasting(other) }) {
		return refuse(statepb.Refusal_REFUSAL_KEPT, id), nil
	}
	a.batch.Delete(key(prefixToken, t.GetHash()))
	a.cache.token = nil
	return a.done(), a.endSessionsOf(auth.ID(t.GetHash()))
}

// lasting reports whether a token is an admin token that neither expires nor ends with a user.
func lasting(t *statepb.Token) bool {
	return t.GetExpiresAt() == 0 && t.GetUser() == "" && GrantOf(t).Has(auth.Admin)
}

// maxFormer is how many former texts of a token are known: a node that starts with one must not make it
// valid again.
const maxFormer = 100

// rotateToken replaces a token's text. The old text becomes invalid immediately.
func (a *applier) rotateToken(op *statepb.RotateToken) (*statepb.Outcome, error) {
	token, err := FindToken(a.batch, op.GetId())
	if err != nil || token == nil {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "token "+op.GetId()), err
	}
	if len(op.GetHash()) != sha256.Size {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "hash"), nil
	}
	if other, err := GetToken(a.batch, op.GetHash()); err != nil || other != nil {
		return refuse(statepb.Refusal_REFUSAL_EXISTS, token.GetName()), err
	}
	a.batch.Delete(key(prefixToken, token.GetHash()))
	if err := a.endSessionsOf(auth.ID(token.GetHash())); err != nil {
		return nil, err
	}
	version, err := ClusterVersion(a.batch)
	if err != nil {
		return nil, err
	}
	if version >= formerTokensVersion {
		token.Former = append(token.Former, auth.ID(token.GetHash()))
		token.Former = token.Former[max(0, len(token.Former)-maxFormer):]
	}
	token.Hash = op.GetHash()
	return a.done(), a.writeToken(token)
}

// touchTokens records when tokens were last used. A late report from one node does not overwrite a
// newer one from another.
func (a *applier) touchTokens(op *statepb.TouchTokens) (*statepb.Outcome, error) {
	for _, use := range op.GetUses() {
		token, err := GetToken(a.batch, use.GetHash())
		if err != nil {
			return nil, err
		}
		if token == nil || use.GetAt() <= token.GetLastUsedAt() {
			continue
		}
		token.LastUsedAt = use.GetAt()
		if err := a.writeToken(token); err != nil {
			return nil, err
		}
	}
	return a.done(), nil
}

// FindToken returns the token with this id, nil when there is none.
func FindToken(r raftstore.Reader, id string) (*statepb.Token, error) {
	tokens, err := Tokens(r)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(tokens, func(t *statepb.Token) bool { return t.GetId() == id }); i >= 0 {
		return tokens[i], nil
	}
	return nil, nil // not found
}

// GrantOf returns the permissions of a token. A token without scopes, from an older version, may do
// everything.
func GrantOf(t *statepb.Token) auth.Grant {
	var scopes []auth.Scope
	for _, s := range t.GetScopes() {
		scopes = append(scopes, auth.Scope(s))
	}
	if len(scopes) == 0 {
		scopes = []auth.Scope{auth.Admin}
	}
	return auth.TokenGrant(scopes, t.GetDomains(), t.GetSpace())
}

// GetToken returns the token or session with this hash, nil when there is none.
func GetToken(r raftstore.Reader, hash []byte) (*statepb.Token, error) {
	value, found, err := r.Get(key(prefixToken, hash))
	if err != nil {
		return nil, err
	}
	if !found {
		return getSession(r, hash)
	}
	return decodeToken(value)
}

func decodeToken(value []byte) (*statepb.Token, error) {
	t := &statepb.Token{}
	if err := proto.Unmarshal(value, t); err != nil {
		return nil, fmt.Errorf("token: %w", err)
	}
	return t, nil
}

// Tokens returns all tokens, oldest first.
func Tokens(r raftstore.Reader) ([]*statepb.Token, error) {
	var tokens []*statepb.Token
	err := each(r, []byte{prefixToken}, func(_, value []byte) error {
		t, err := decodeToken(bytes.Clone(value))
		tokens = append(tokens, t)
		return err
	})
	slices.SortStableFunc(tokens, func(a, b *statepb.Token) int { return cmp.Compare(a.GetCreatedAt(), b.GetCreatedAt()) })
	return tokens, err
}
