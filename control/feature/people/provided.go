package people

import (
	"context"
	"errors"
	"time"

	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// LetIn returns the user who has signed in at a provider, with the roles that their groups give. It makes
// them if they are new.
func (s *Service) LetIn(ctx context.Context, provider *state.Provider, person *signin.Person) (*statepb.User, error) {
	arrival := account.Arrival{Provider: provider, Person: person, At: time.Now()}
	user, err := s.storeArrival(ctx, arrival)
	if approval, waits := errors.AsType[*account.ApprovalError](err); waits {
		return nil, s.noteApplicant(ctx, approval)
	}
	if err != nil {
		return nil, err
	}
	if len(user.GetRoles()) == 0 {
		return nil, arrival.NoRole()
	}
	if person.GroupsLeftOut {
		s.Log(ctx).Warn(
			"the provider does not list a user's groups because there are too many, so their roles stay as they are",
			"provider", account.Title(provider), "user", user.GetId())
	}
	return user, nil
}

// storeArrival returns the user that somebody is, and stores what has changed about them.
func (s *Service) storeArrival(ctx context.Context, arrival account.Arrival) (*statepb.User, error) {
	for try := 0; ; try++ {
		var user *statepb.User
		var change *statepb.PutUser
		err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
			user, change, err = arrival.User(r)
			return err
		})
		if err != nil || change == nil {
			return user, err
		}
		err = s.proposeOwn(asUser(ctx, user), putUserOperation(change))
		// They may have signed in twice at once, or somebody else may have got the name.
		lostRace := isRefused(err, statepb.Refusal_REFUSAL_CHANGED) || isRefused(err, statepb.Refusal_REFUSAL_SOMEBODY)
		switch {
		case lostRace && try < endpoint.UpdateTries:
		case isRefused(err, statepb.Refusal_REFUSAL_LAST_OWNER) && !arrival.IsLastOwner:
			arrival.IsLastOwner = true
		default:
			return user, err
		}
	}
}
