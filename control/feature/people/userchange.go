package people

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// setDetails applies the fields that a patch gives about a person; byOwner says that an owner of everything gives them.
func (p *UserPatch) setDetails(user *statepb.User, byOwner bool) error {
	if p.Name != nil {
		name, err := people.Name(*p.Name)
		if err != nil {
			return err
		}
		user.Name = name
	}
	if p.Address != nil {
		if err := account.SetAddress(user, *p.Address, byOwner); err != nil {
			return err
		}
	}
	if p.Language != nil {
		user.Language = *p.Language
	}
	if p.TimeZone != nil {
		if _, err := time.LoadLocation(*p.TimeZone); err != nil || *p.TimeZone == "Local" {
			return endpoint.InvalidField("time_zone", *p.TimeZone, "is not a time zone; write it like Europe/Berlin")
		}
		user.TimeZone = *p.TimeZone
	}
	return nil
}

func (p *UserPatch) hasDetails() bool {
	return p.Name != nil || p.Address != nil || p.Language != nil || p.TimeZone != nil
}

func (s *Service) updateUser(ctx context.Context, in *updateUserInput) (*endpoint.Output[userBody], error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	grant := endpoint.CallerOf(ctx).Grant()
	if in.Body.hasDetails() && !grant.Has(auth.Admin) {
		return nil, endpoint.Problem(http.StatusForbidden,
			"only owners with access to everything can change other people's details; you can change roles")
	}
	named, err := s.findUser(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	shown := showUser(named, nil, grant)
	if shown.isElsewhere(grant) {
		return nil, noUser(in.ID) // Giving them a role would show who they are.
	}
	err = endpoint.KeepFixed(shown, in.RawBody, "id", "role", "has_password", "left_at", "address_confirmed")
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PATCH /v1/users", in.ID, in.IfMatch, string(in.RawBody))
	return s.changeUser(ctx, request, userChange{
		find:     userNamed(named.GetId()), // The name may change.
		expected: expected,
		apply:    func(user *statepb.User) error { return s.patchUser(ctx, user, &in.Body) },
	})
}

// patchUser applies a patch to a user, as far as the caller may.
func (s *Service) patchUser(ctx context.Context, user *statepb.User, patch *UserPatch) error {
	if patch.Roles != nil {
		roles, err := s.replaceRoles(ctx, user.GetRoles(), *patch.Roles)
		if err != nil {
			return err
		}
		user.Roles = roles
	}
	return patch.setDetails(user, endpoint.CallerOf(ctx).Grant().Has(auth.Admin))
}

// replaceRoles returns the roles of a user who had some, after the caller has given them others.
func (s *Service) replaceRoles(ctx context.Context, had []*statepb.Role, fields []RoleFields) ([]*statepb.Role, error) {
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	return endpoint.Local(ctx, s.Core, func(r raftstore.Reader) ([]*statepb.Role, error) {
		given, err := checkRoles(checker, r, fields)
		if err != nil {
			return nil, err
		}
		roles, err := account.ReplaceRoles(endpoint.CallerOf(ctx).Grant(), had, given)
		if err != nil {
			return nil, err
		}
		return roles, checker.CheckNewRoles(r, had, roles)
	})
}

// userChange is a change to a user, who is read first.
type userChange struct {
	find  func(raftstore.Reader) (*state.User, error)
	apply func(*statepb.User) error
	// expected is the revision that the request wants to change; nil: whichever is the latest.
	expected *feedpb.Revision
}

// changeUser changes a user, again if somebody else did meanwhile and the request does not expect a revision.
func (s *Service) changeUser(
	ctx context.Context, request *endpoint.Request, change userChange,
) (*endpoint.Output[userBody], error) {
	outcome, err := s.ProposeUpdate(ctx, request, change.expected, func() ([]*statepb.Operation, error) {
		return s.userOperations(ctx, change)
	})
	if err != nil {
		return nil, err
	}
	if err := state.Refused(outcome); err != nil {
		return nil, err
	}
	user, err := endpoint.Latest(ctx, s.Core, change.find)
	if err != nil {
		return nil, err
	}
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	body := showUser(user, names, endpoint.CallerOf(ctx).Grant())
	return endpoint.Answer(s.Finish(ctx, request, user.Revision), body), nil
}

// userOperations returns what stores a change to the user as they are now.
func (s *Service) userOperations(ctx context.Context, change userChange) ([]*statepb.Operation, error) {
	user, err := endpoint.Latest(ctx, s.Core, change.find)
	if err != nil {
		return nil, err
	}
	identities := slices.Clone(user.GetIdentities())
	if err := change.apply(user.User); err != nil {
		return nil, err
	}
	isLost := func(identity *statepb.Identity) bool { return !state.HasAccount(user.User, identity) }
	put := &statepb.PutUser{
		User:     user.User,
		Expected: cmp.Or(change.expected, feed.FromRevision(user.Revision)),
		// Whoever holds an account that is taken from the user must not stay signed in.
		EndSessions: slices.ContainsFunc(identities, isLost),
	}
	return []*statepb.Operation{putUserOperation(put)}, nil
}

func putUserOperation(put *statepb.PutUser) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PutUser{PutUser: put}}
}
