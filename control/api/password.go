package api

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/access/signin"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// checkPassword returns the user with a name or address and a password. After too many wrong ones it
// takes longer, except where the user has signed in before. Strangers cannot lock anybody out.
func (s *service) checkPassword(ctx context.Context, name, password string) (*statepb.User, error) {
	c, account := callerOf(ctx), people.Fold(name)
	var u *state.User
	known := false
	err := s.backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		if u, err = state.FindUser(r, name); err != nil || u == nil || u.GetLeftAt() != 0 {
			u = nil
			return err
		}
		account = u.GetId()
		sessions, err := state.SessionsOf(r, u.GetId())
		for _, t := range sessions {
			known = known || t.GetSession().GetAddress() == c.address.String()
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	mark, by := auth.Hash("account "+account), signin.Asker{ID: account, Known: true}
	stranger := !known && !s.throttle.Knows(c.address, mark, time.Now())
	if stranger {
		by = c.stranger()
		if wait, ok := s.throttle.Turn(c.address, mark, time.Now()); !ok || !sleep(ctx, wait) {
			return nil, tooManyTries(wait)
		}
		if wait := s.accounts.Try(account, c.address, time.Now()); wait > 0 {
			return nil, tooManyTries(wait)
		}
	}
	hash := ""
	if u != nil {
		hash = u.GetPasswordHash()
	}
	right, err := s.passwords.Verify(ctx, by, password, hash)
	if stranger && (right || err != nil) {
		s.accounts.Forgive(account, c.address, time.Now())
	}
	if err != nil {
		return nil, err
	}
	if !right {
		s.throttle.Fail(c.address, auth.Hash("password "+account+" "+password), time.Now())
		s.refused.note(c, "wrong password")
		return nil, problem(http.StatusUnauthorized, "the name or the password is wrong; an owner can send you a password-reset link")
	}
	s.throttle.Pass(c.address, mark, time.Now())
	return u.User, nil
}

// stranger is the caller as somebody of whom only the address is known.
func (c caller) stranger() signin.Asker { return signin.Asker{ID: auth.Network(c.address).String()} }

// sleep waits, and returns false if the request ends before.
func sleep(ctx context.Context, wait time.Duration) bool {
	if wait == 0 {
		return true
	}
	select {
	case <-time.After(wait):
		return true
	case <-ctx.Done():
		return false
	}
}

func tooManyTries(wait time.Duration) error {
	return huma.ErrorWithHeaders(problem(http.StatusTooManyRequests, "too many wrong passwords; wait "+seconds(wait)+" s, or sign in from a network you have used before"),
		http.Header{"Retry-After": {seconds(wait)}})
}
