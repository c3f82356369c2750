package people

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/lib/repeat"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// checkPassword returns the user with a name or address and a password. After too many wrong ones it
// takes longer, except where the user has signed in before. Strangers cannot lock anybody out.
func (s *Service) checkPassword(ctx context.Context, name, password string) (*statepb.User, error) {
	c, account := endpoint.CallerOf(ctx), people.Fold(name)
	var u *state.User
	known := false
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		if u, err = state.FindUser(r, name); err != nil || u == nil || u.GetLeftAt() != 0 {
			u = nil
			return err
		}
		account = u.GetId()
		sessions, err := state.SessionsOf(r, u.GetId())
		for _, t := range sessions {
			known = known || t.GetSession().GetAddress() == c.Address().String()
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	mark, by := auth.Hash("account "+account), signin.Asker{ID: account, Known: true}
	stranger := !known && !s.Throttle.Knows(c.Address(), mark, time.Now())
	if stranger {
		by = c.Stranger()
		if wait, ok := s.Throttle.Turn(c.Address(), mark, time.Now()); !ok || !repeat.Sleep(ctx, wait) {
			return nil, tooManyTries(wait)
		}
		if wait := s.Accounts.Try(account, c.Address(), time.Now()); wait > 0 {
			return nil, tooManyTries(wait)
		}
	}
	hash := ""
	if u != nil {
		hash = u.GetPasswordHash()
	}
	right, err := s.Passwords.Verify(ctx, by, password, hash)
	if stranger && (right || err != nil) {
		s.Accounts.Forgive(account, c.Address(), time.Now())
	}
	if err != nil {
		return nil, err
	}
	if !right {
		s.Throttle.Fail(c.Address(), auth.Hash("password "+account+" "+password), time.Now())
		s.Refused.Note(c, "wrong password")
		return nil, endpoint.Problem(http.StatusUnauthorized, "the name or the password is wrong; an owner can send you a password-reset link")
	}
	s.Throttle.Pass(c.Address(), mark, time.Now())
	return u.User, nil
}

func tooManyTries(wait time.Duration) error {
	return huma.ErrorWithHeaders(endpoint.Problem(http.StatusTooManyRequests, "too many wrong passwords; wait "+endpoint.Seconds(wait)+" s, or sign in from a network you have used before"),
		http.Header{"Retry-After": {endpoint.Seconds(wait)}})
}
