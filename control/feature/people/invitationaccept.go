package people

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type readInvitationInput struct {
	Body struct {
		Code string `json:"code" maxLength:"256" doc:"The part of the invitation link after the #."`
	}
}

type acceptInvitationInput struct {
	Body struct {
		Code     string `json:"code" maxLength:"256" doc:"The part of the invitation link after the #."`
		Password string `json:"password,omitempty" maxLength:"1024" doc:"At least ten characters; not used with passkey."`
		Passkey  bool   `json:"passkey,omitempty" doc:"Whether you will add a passkey instead of choosing a password. Do so right away, with POST /v1/passkeys."`
		Name     string `json:"name,omitempty" maxLength:"200" doc:"Default: the name in the invitation."`
		Address  string `json:"address,omitempty" maxLength:"254" doc:"E-mail address, optional."`
		Language string `json:"language,omitempty" enum:",en,zh" doc:"Default: the browser's."`
		TimeZone string `json:"time_zone,omitempty" maxLength:"64" doc:"For example, Europe/Berlin; default: the browser's."`
	}
}

// invitationOf returns the invitation that a code accepts.
func (s *Service) invitationOf(ctx context.Context, code string) (*statepb.Invitation, error) {
	if err := auth.Check(code); err != nil || !auth.IsGenerated(code) {
		return nil, endpoint.InvalidField("code", "", "is mistyped or incomplete; copy the whole link")
	}
	invitation, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*statepb.Invitation, error) {
		return account.InvitationOf(r, code, s.Now())
	})
	if err == nil && invitation == nil {
		err = endpoint.ErrInvitationSpent
	}
	return invitation, err
}

func (s *Service) readInvitation(
	ctx context.Context, in *readInvitationInput,
) (*endpoint.Output[InvitationBody], error) {
	invitation, err := s.invitationOf(ctx, in.Body.Code)
	if err != nil {
		return nil, err
	}
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	body := showInvitation(invitation, names)
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		space, err := state.GetSpace(r, invitation.GetRole().GetSpace())
		if space != nil {
			body.Space = space.GetTitle()
		}
		if err == nil && body.Role != nil {
			body.Groups, err = seesLiveCodes(r, invitation.GetRole())
		}
		return err
	})
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, body), err
}

// seesLiveCodes reports whether somebody with only one role would see any live code.
func seesLiveCodes(r raftstore.Reader, role *statepb.Role) (bool, error) {
	links, err := state.AllMaintainedLinks(r)
	seen := state.GrantOfUser(&statepb.User{Roles: []*statepb.Role{role}}).See
	return slices.ContainsFunc(links, func(l *link.Link) bool {
		return l.Live != nil && seen.Has(string(l.Domain), l.Space, l.CreatedBy)
	}), err
}

// acceptInvitation makes the user, or gives an existing one a new password, and signs them in.
func (s *Service) acceptInvitation(ctx context.Context, in *acceptInvitationInput) (*sessionOutput, error) {
	if err := s.checkOwnSignIn(ctx); err != nil {
		return nil, err
	}
	invitation, err := s.invitationOf(ctx, in.Body.Code)
	if err != nil {
		return nil, err
	}
	wantsPassword := !in.Body.Passkey || in.Body.Password != ""
	passwordHash := ""
	for try := 0; ; try++ {
		user, err := s.invitedUser(ctx, invitation, in)
		if err == nil && wantsPassword && passwordHash == "" {
			passwordHash, err = s.hashNewPassword(ctx, user.User, invitation.GetId(), in.Body.Password)
		}
		if err != nil {
			return nil, err
		}
		user.PasswordHash = passwordHash // A forgotten one ends, even if there is no new one.
		self := asUser(ctx, user.User)
		err = s.proposeOwn(self, putUserOperation(&statepb.PutUser{
			User:        user.User,
			Expected:    feed.FromRevision(user.Revision),
			Invitation:  invitation.GetHash(),
			EndSessions: true,
		}))
		if isRefused(err, statepb.Refusal_REFUSAL_CHANGED) && try < endpoint.UpdateTries {
			continue // An owner has changed the roles, say, while the password was hashed.
		}
		if err != nil {
			return nil, err
		}
		return s.startSession(self)
	}
}

// invitedUser returns the user that somebody is once they have accepted an invitation, but for their password.
func (s *Service) invitedUser(
	ctx context.Context, invitation *statepb.Invitation, in *acceptInvitationInput,
) (user *state.User, err error) {
	user = &state.User{User: &statepb.User{Id: account.NewID(), Roles: []*statepb.Role{invitation.GetRole()}}}
	if invitation.GetUser() != "" {
		user, err = s.findUser(ctx, invitation.GetUser())
		if err != nil {
			return nil, err
		}
	}
	if err := s.checkOwnAddress(ctx, in.Body.Address, invitation.GetAddress(), user.GetAddress()); err != nil {
		return nil, err
	}
	isOwner := state.GrantOfUser(user.User).Has(auth.Admin)
	if err := in.patch(invitation).setDetails(user.User, isOwner); err != nil {
		return nil, err
	}
	if invitation.GetAddressConfirmed() && user.GetAddress() == invitation.GetAddress() {
		user.AddressConfirmed = true
	}
	return user, nil
}

// patch returns what somebody who accepts an invitation says of themselves.
func (in *acceptInvitationInput) patch(invitation *statepb.Invitation) *UserPatch {
	name := cmp.Or(in.Body.Name, invitation.GetName())
	address := in.Body.Address
	if invitation.GetUser() == "" {
		address = cmp.Or(address, invitation.GetAddress())
	}
	return &UserPatch{
		Name:     &name,
		Address:  unlessEmpty(address),
		Language: unlessEmpty(in.Body.Language),
		TimeZone: unlessEmpty(in.Body.TimeZone),
	}
}

func unlessEmpty(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
