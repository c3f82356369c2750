package people

import (
	"context"
	"net/http"
	"net/netip"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/lib/repeat"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// claimant is whom somebody claims to be who signs in with a password.
type claimant struct {
	// user is nil if nobody here has the name.
	user *statepb.User
	// key is what guesses are counted by: the user's id, or else the name.
	key string
	// wasHere says that the user has a session from the caller's address.
	wasHere bool
}

func findClaimant(r raftstore.Reader, name string, from netip.Addr) (claimant, error) {
	user, err := state.FindUser(r, name)
	if err != nil || user == nil || user.GetLeftAt() != 0 {
		return claimant{key: people.Fold(name)}, err
	}
	wasHere, err := account.HasSessionFrom(r, user.GetId(), from)
	return claimant{user: user.User, key: user.GetId(), wasHere: wasHere}, err
}

// checkPassword returns the user with a name or address and a password. After too many wrong ones it
// takes longer, except where the user has signed in before. Strangers cannot lock anybody out.
func (s *Service) checkPassword(ctx context.Context, name, password string) (*statepb.User, error) {
	caller := endpoint.CallerOf(ctx)
	address := caller.Address()
	claimed, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (claimant, error) {
		return findClaimant(r, name, address)
	})
	if err != nil {
		return nil, err
	}
	mark := auth.Hash("account " + claimed.key)
	asker := signin.Asker{ID: claimed.key, Known: true}
	isStranger := !claimed.wasHere && !s.Throttle.Knows(address, mark, time.Now())
	if isStranger {
		asker = caller.Stranger()
		wait, hasTurn := s.Throttle.Turn(address, mark, time.Now())
		if !hasTurn || !repeat.Sleep(ctx, wait) {
			return nil, tooManyTries(wait)
		}
		if wait := s.Accounts.Try(claimed.key, address, time.Now()); wait > 0 {
			return nil, tooManyTries(wait)
		}
	}
	isRight, err := s.Passwords.Verify(ctx, asker, password, claimed.user.GetPasswordHash())
	if isStranger && (isRight || err != nil) {
		s.Accounts.Forgive(claimed.key, address, time.Now())
	}
	if err != nil {
		return nil, err
	}
	if !isRight {
		s.Throttle.Fail(address, auth.Hash("password "+claimed.key+" "+password), time.Now())
		s.Refused.Note(caller, "wrong password")
		return nil, endpoint.Problem(http.StatusUnauthorized,
			"the name or the password is wrong; an owner can send you a password-reset link")
	}
	s.Throttle.Pass(address, mark, time.Now())
	return claimed.user, nil
}

func tooManyTries(wait time.Duration) error {
	seconds := endpoint.Seconds(wait)
	problem := endpoint.Problem(http.StatusTooManyRequests,
		"too many wrong passwords; wait "+seconds+" s, or sign in from a network you have used before")
	return huma.ErrorWithHeaders(problem, http.Header{"Retry-After": {seconds}})
}

// hashNewPassword checks the password that a user has chosen, and returns its hash. Those who ask for hashes take turns
// by the id in asker.
func (s *Service) hashNewPassword(ctx context.Context, user *statepb.User, asker, password string) (string, error) {
	if err := signin.Check(password, user.GetName(), user.GetAddress()); err != nil {
		return "", err
	}
	return s.Passwords.Hash(ctx, signin.Asker{ID: asker, Known: true}, password)
}
