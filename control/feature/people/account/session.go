package account

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// clockSkew is by how much nodes' clocks may differ: what ends soon must not have ended already on another node.
const clockSkew = 2 * time.Minute

// maxAgent is how much of a browser's User-Agent is stored, in bytes.
const maxAgent = 256

// Opener is somebody who opens a session.
type Opener struct {
	Holder *state.Holder
	// Until is when they must sign in at their provider again, in Unix nanoseconds; 0 sets no limit.
	Until   int64
	Address netip.Addr
	Agent   string
}

// SessionEnd returns when a session with a life ends that begins now, in Unix nanoseconds: at the latest with the token
// that opens it, or when the person must sign in at their provider again.
func (o Opener) SessionEnd(life time.Duration, now time.Time) int64 {
	end := now.Add(life).UnixNano()
	for _, limit := range []int64{o.Holder.Token.GetExpiresAt(), o.Until} {
		if limit != 0 {
			end = min(end, limit)
		}
	}
	return end
}

// NewSession completes a session or a sign-in code, and returns its token with the token's text.
func (o Opener) NewSession(session *statepb.Session, life time.Duration, now time.Time) (*statepb.Token, string) {
	session.Address = o.Address.String()
	session.Until = o.Until
	if !session.GetCode() {
		session.Agent = strings.ToValidUTF8(o.Agent[:min(len(o.Agent), maxAgent)], "")
	}
	if session.GetCode() || session.GetWaits() {
		life += clockSkew
	}
	text := auth.NewToken()
	hash := auth.Hash(text)
	token := &statepb.Token{Id: auth.ID(hash), Hash: hash, ExpiresAt: o.SessionEnd(life, now), Session: session}
	opening := o.Holder.Token
	if opening == nil {
		session.By = &statepb.Session_User{User: o.Holder.User.GetId()}
		return token, text
	}
	session.By = &statepb.Session_Token{Token: opening.GetHash()}
	token.Name = opening.GetName()
	token.Scopes = opening.GetScopes()
	token.Domains = opening.GetDomains()
	return token, text
}

// Session is one that has not ended, with the user or token on whose behalf it acts.
type Session struct {
	*statepb.Token
	Holder *state.Holder
}

// Everybody stands for all owners of sessions.
const Everybody = "*"

// Sessions returns the sessions and sign-in codes of an owner, as state.SessionOwner names it, oldest first.
func Sessions(r raftstore.Reader, owner string, now time.Time) ([]Session, error) {
	var sessions []Session
	err := eachStored(r, owner, func(token *statepb.Token) error {
		if token.GetSession() == nil || state.Expired(token, now.UnixNano()) {
			return nil
		}
		if owner != Everybody && state.SessionOwner(token) != owner {
			return nil
		}
		holder, err := state.HolderOf(r, token, now.UnixNano())
		if holder != nil {
			sessions = append(sessions, Session{Token: token, Holder: holder})
		}
		return err
	})
	slices.SortStableFunc(sessions, func(a, b Session) int { return cmp.Compare(a.GetCreatedAt(), b.GetCreatedAt()) })
	return sessions, err
}

// eachStored calls visit with the tokens among which an owner's sessions are.
func eachStored(r raftstore.Reader, owner string, visit func(*statepb.Token) error) error {
	areTokens, err := SessionsAreTokens(r)
	if err != nil {
		return err
	}
	var tokens []*statepb.Token
	switch {
	case areTokens:
		tokens, err = state.Tokens(r)
	case owner == Everybody:
		return state.EachSession(r, visit)
	default:
		tokens, err = state.SessionsOf(r, owner)
	}
	for _, token := range tokens {
		err = errors.Join(err, visit(token))
	}
	return err
}

// SessionsAreTokens reports whether sessions are still stored among the tokens, for nodes of an older version.
func SessionsAreTokens(r raftstore.Reader) (bool, error) {
	version, err := state.ClusterVersion(r)
	return version < state.PeopleVersion, err
}

// HasSessionFrom reports whether a user has a session that was opened from an address.
func HasSessionFrom(r raftstore.Reader, user string, address netip.Addr) (bool, error) {
	sessions, err := state.SessionsOf(r, user)
	isFromThere := func(token *statepb.Token) bool { return token.GetSession().GetAddress() == address.String() }
	return slices.ContainsFunc(sessions, isFromThere), err
}
