package state

import (
	"bytes"
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxSessions is how many sessions a user or token may have; a further one replaces the oldest.
const MaxSessions = 50

func sessionKey(hash []byte) []byte { return peopleKey(tableSession, hash) }

// SessionOwner returns the id of the user that a session belongs to, or that of its token's text.
func SessionOwner(t *statepb.Token) string {
	if by := t.GetSession().GetToken(); by != nil {
		return auth.ID(by)
	}
	return t.GetSession().GetUser()
}

// sessionOfKey is the key of a session in the list of those of its owner. Ids have no zero bytes.
func sessionOfKey(owner string, hash []byte) []byte {
	return peopleKey(tableSessionOf, []byte(owner), []byte{0}, hash)
}

func (a *applier) writeSession(t *statepb.Token) error {
	value, err := proto.MarshalOptions{Deterministic: true}.Marshal(t)
	if err != nil {
		return err
	}
	a.batch.Set(sessionKey(t.GetHash()), value)
	a.batch.Set(sessionOfKey(SessionOwner(t), t.GetHash()), nil)
	a.cache.token = nil
	return nil
}

// putSession stores a session. It deletes those of the same owner that have ended, and the oldest one
// if there are too many.
func (a *applier) putSession(op *statepb.PutSession) (*statepb.Outcome, error) {
	t := op.GetSession()
	if t.GetSession() == nil {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "session"), nil
	}
	now := a.command.GetTime()
	if holder, err := HolderOf(a.batch, t, now); err != nil || holder == nil {
		return refuse(statepb.Refusal_REFUSAL_REVOKED, SessionOwner(t)), err
	}
	if only, err := OnlyProvider(a.batch); err != nil || only != nil && unprovided(t) {
		return refuse(statepb.Refusal_REFUSAL_REVOKED, SessionOwner(t)), err
	}
	others, err := SessionsOf(a.batch, SessionOwner(t))
	if err != nil {
		return nil, err
	}
	for i, other := range others {
		if Expired(other, now) || len(others)-i >= MaxSessions {
			a.endSession(other)
		}
	}
	t.CreatedAt, t.CreatedBy = now, a.command.GetActor()
	return a.done(), a.writeSession(t)
}

func (a *applier) endSession(t *statepb.Token) {
	a.batch.Delete(sessionKey(t.GetHash()))
	a.batch.Delete(sessionOfKey(SessionOwner(t), t.GetHash()))
	a.cache.token = nil
}

func (a *applier) endSessions(op *statepb.EndSessions) (*statepb.Outcome, error) {
	ended := 0
	for _, hash := range op.GetHashes() {
		t, err := getSession(a.batch, hash)
		if err != nil {
			return nil, err
		}
		if t != nil {
			a.endSession(t)
			ended++
		}
	}
	if ended == 0 {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "session"), nil
	}
	return a.done(), nil
}

// endSessionsOf ends all sessions of a user or token.
func (a *applier) endSessionsOf(owner string) error {
	sessions, err := SessionsOf(a.batch, owner)
	for _, t := range sessions {
		a.endSession(t)
	}
	return err
}

func getSession(r raftstore.Reader, hash []byte) (*statepb.Token, error) {
	value, found, err := r.Get(sessionKey(hash))
	if err != nil || !found {
		return nil, err
	}
	return decodeToken(value)
}

// SessionsOf returns the sessions of a user or token, oldest first.
func SessionsOf(r raftstore.Reader, owner string) (sessions []*statepb.Token, err error) {
	prefix := sessionOfKey(owner, nil)
	err = each(r, prefix, func(k, _ []byte) error {
		t, err := getSession(r, k[len(prefix):])
		if t != nil {
			sessions = append(sessions, t)
		}
		return err
	})
	slices.SortStableFunc(sessions, func(a, b *statepb.Token) int { return cmp.Compare(a.GetCreatedAt(), b.GetCreatedAt()) })
	return sessions, err
}

// EachSession calls yield with all sessions, in no particular order.
func EachSession(r raftstore.Reader, yield func(*statepb.Token) error) error {
	return each(r, peopleKey(tableSession), func(_, value []byte) error {
		t, err := decodeToken(bytes.Clone(value))
		if err != nil {
			return err
		}
		return yield(t)
	})
}
