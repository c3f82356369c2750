package people

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// InvitationFields say who is invited.
type InvitationFields struct {
	Name string `json:"name,omitempty" maxLength:"200" doc:"Suggested name, which the person can change."`
	Role string `json:"role,omitempty" enum:"owner,editor,member,viewer,creator" doc:"Role that the person gets; required unless \"user\" is given."`
	// The rest of RoleFields.
	Domain    string   `json:"domain,omitempty" maxLength:"253" doc:"Limits the role to links on this domain."`
	Space     string   `json:"space,omitempty" maxLength:"63" doc:"Limits the role to links in this space; with domain, to those of the space on that domain."`
	Tags      []string `json:"tags,omitempty" maxItems:"32" doc:"Only for creators: tags that all their links get."`
	Template  string   `json:"template,omitempty" maxLength:"63" doc:"Only for creators: template that all their links are created from."`
	User      string   `json:"user,omitempty" maxLength:"800" doc:"Instead of a role: an existing user who gets a new way to sign in, for example after forgetting their password."`
	Address   string   `json:"address,omitempty" maxLength:"254" doc:"E-mail address that the invitation is sent to, if a mail server is configured."`
	ExpiresIn int      `json:"expires_in,omitempty" minimum:"60" maximum:"604800" doc:"Seconds until it expires; default: a week."`
}

// InvitationBody is an invitation as the API returns it.
type InvitationBody struct {
	ID        string      `json:"id"`
	Name      string      `json:"name"`
	Role      *RoleFields `json:"role,omitempty" doc:"Absent: the invitation is for an existing user."`
	Space     string      `json:"space_title,omitempty" doc:"Display name of the role's space; only in the response for a single invitation."`
	Groups    bool        `json:"groups,omitempty" doc:"Whether the role also gives access to live codes; only in the response for a single invitation."`
	User      string      `json:"user,omitempty" doc:"Id of the existing user."`
	Address   string      `json:"address,omitempty" doc:"E-mail address that the user will have."`
	CreatedAt time.Time   `json:"created_at"`
	CreatedBy string      `json:"created_by" doc:"Id of the person who sent the invitation."`
	Inviter   string      `json:"created_by_name" doc:"Name of the person who sent the invitation."`
	ExpiresAt time.Time   `json:"expires_at"`
}

// newInvitationBody is an invitation that was just made.
type newInvitationBody struct {
	InvitationBody
	URL         string `json:"url" doc:"Link to send to the person. It works once, and is not shown again."`
	MailProblem string `json:"mail_problem,omitempty" doc:"Why no e-mail was sent to the address. The link still works."`
}

func showInvitation(i *statepb.Invitation, names map[string]string) InvitationBody {
	body := InvitationBody{
		ID: i.GetId(), Name: i.GetName(), User: i.GetUser(), Address: i.GetAddress(), CreatedAt: endpoint.Time(i.GetCreatedAt()), CreatedBy: i.GetCreatedBy(),
		Inviter: names[i.GetCreatedBy()], ExpiresAt: endpoint.Time(i.GetExpiresAt()),
	}
	if i.GetUser() == "" {
		role := showRole(i.GetRole())
		body.Role = &role
	}
	return body
}

type createInvitationInput struct {
	endpoint.WriteInput
	Body InvitationFields
}

type listInvitationsOutput struct {
	Body struct {
		Invitations []InvitationBody `json:"invitations" doc:"Pending invitations, newest first."`
	}
}

type deleteInvitationInput struct {
	endpoint.WriteInput
	ID string `path:"id" maxLength:"64" doc:"The invitation's id."`
}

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

func (s *Service) registerInvitations(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-invitation", "POST /v1/invitations", "people",
		"Invite somebody, with a link that works once",
	)
	create.DefaultStatus = http.StatusCreated
	endpoint.Register(to, create, s.createInvitation)
	endpoint.Register(to, endpoint.Operation(
		"list-invitations", "GET /v1/invitations", "people",
		"List the pending invitations",
	), s.listInvitations)
	remove := endpoint.Operation(
		"delete-invitation", "DELETE /v1/invitations/{id}", "people",
		"Withdraw an invitation",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteInvitation)
	endpoint.Register(to, endpoint.Operation(
		"read-invitation", "POST /v1/invitations/read", "people",
		"Show the invitation that a code belongs to",
	), s.readInvitation)
	accept := endpoint.Operation(
		"accept-invitation", "POST /v1/invitations/accept", "people",
		"Accept an invitation, and sign in",
	)
	accept.DefaultStatus = http.StatusCreated
	endpoint.Register(to, accept, s.acceptInvitation)
}

func (s *Service) createInvitation(ctx context.Context, in *createInvitationInput) (*endpoint.Created[newInvitationBody], error) {
	if in.IdempotencyKey != "" {
		return nil, errShownOnce
	}
	if err := s.onlyProvided(ctx); err != nil {
		return nil, err
	}
	code := auth.NewToken()
	i := &statepb.Invitation{Hash: auth.Hash(code), ExpiresAt: time.Now().Add(people.InvitationLife).UnixNano()}
	i.Id = auth.ID(i.GetHash())
	if in.Body.ExpiresIn != 0 {
		i.ExpiresAt = time.Now().Add(time.Duration(in.Body.ExpiresIn) * time.Second).UnixNano()
	}
	if err := s.invite(ctx, i, &in.Body); err != nil {
		return nil, err
	}
	var err error
	if i.Address, err = people.Address(in.Body.Address); err != nil {
		return nil, err
	}
	i.AddressConfirmed = i.Address != "" && endpoint.CallerOf(ctx).Grant().Has(auth.Admin)
	_, w, err := s.Change(ctx, endpoint.NewRequest(in.WriteInput, http.StatusCreated), &statepb.Operation{
		Operation: &statepb.Operation_PutInvitation{PutInvitation: &statepb.PutInvitation{Invitation: i}},
	})
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	i.CreatedAt, i.CreatedBy = time.Now().UnixNano(), endpoint.Actor(ctx) // approximately what the state stores
	// Browsers do not send fragments: the code appears in no server's log, and no preview of a chat app
	// uses it up.
	body := newInvitationBody{InvitationBody: showInvitation(i, names), URL: s.originForOthers(ctx) + "/join#" + code}
	if i.GetAddress() != "" {
		if err := s.mailInvitation(ctx, i, body.URL); err != nil {
			body.MailProblem = endpoint.ToReader(ctx, endpoint.FromError(err).Detail)
		}
	}
	return endpoint.AnswerCreated(w, body, "invitations", i.GetId()), nil
}

// originForOthers returns where colleagues open the console: as the caller does, unless only this machine can.
func (s *Service) originForOthers(ctx context.Context) string {
	isLocal := func(origin string) bool {
		u, err := url.Parse(origin)
		return err != nil || feed.CheckLoopback(net.JoinHostPort(u.Hostname(), "0")) == nil
	}
	if origin := endpoint.CallerOf(ctx).Origin(); s.ConsoleURL == "" || !isLocal(origin) || isLocal(s.ConsoleURL) {
		return origin
	}
	return s.ConsoleURL
}

// invite sets whom an invitation is for.
func (s *Service) invite(ctx context.Context, i *statepb.Invitation, f *InvitationFields) error {
	grant := endpoint.CallerOf(ctx).Grant()
	if (f.User == "") == (f.Role == "") {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, "role", f.Role, "or user must be specified, but not both")
	}
	if f.User != "" {
		u, err := s.findUser(ctx, f.User)
		if err != nil {
			return err
		}
		if u.GetLeftAt() != 0 {
			return endpoint.FieldProblem(http.StatusUnprocessableEntity, "user", f.User, "has left; invite them again with a role")
		}
		if !grant.Has(auth.Admin) {
			return endpoint.Problem(http.StatusForbidden, "only owners with access to everything can give somebody a new way to sign in")
		}
		i.User, i.Name = u.GetId(), u.GetName()
		return nil
	}
	var err error
	if f.Name != "" {
		if i.Name, err = people.Name(f.Name); err != nil {
			return err
		}
	}
	d, err := s.LatestChecker(ctx)
	if err != nil {
		return err
	}
	return s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		if i.GetName() != "" {
			other, err := state.FindUser(r, i.GetName())
			if err == nil && other != nil {
				err = endpoint.FieldProblem(http.StatusConflict, "name", f.Name, "belongs to somebody else; add something to it, or name that person in the user field to give them a new way to sign in")
			}
			if err != nil {
				return err
			}
		}
		roles, err := s.roles(d, r, "", []RoleFields{{f.Role, f.Domain, f.Space, f.Tags, f.Template, false}})
		if err != nil {
			return err
		}
		i.Role = roles[0]
		if err := managed(grant, nil, roles); err != nil {
			return err
		}
		return d.CheckNewRoles(r, nil, roles)
	})
}

func (s *Service) listInvitations(ctx context.Context, _ *struct{}) (*listInvitationsOutput, error) {
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	out := &listInvitationsOutput{}
	out.Body.Invitations = []InvitationBody{}
	grant, now := endpoint.CallerOf(ctx).Grant(), time.Now().UnixNano()
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		all, err := state.Invitations(r)
		if err != nil {
			return err
		}
		mandates := state.NewMandates(r, s.Now())
		for _, i := range all {
			if now >= i.GetExpiresAt() || !grant.Manages(i.GetRole().GetDomain(), i.GetRole().GetSpace()) {
				continue
			}
			holds, err := mandates.Holds(state.InvitationMandate(i))
			if err != nil {
				return err
			}
			if holds {
				out.Body.Invitations = append(out.Body.Invitations, showInvitation(i, names))
			}
		}
		return nil
	})
	return out, err
}

func (s *Service) deleteInvitation(ctx context.Context, in *deleteInvitationInput) (*endpoint.ChangeResult, error) {
	open, err := s.listInvitations(ctx, nil)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(open.Body.Invitations, func(i InvitationBody) bool { return i.ID == in.ID }) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no invitation "+in.ID+"; GET /v1/invitations lists the pending invitations")
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/invitations", in.ID)
	_, w, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_DeleteInvitation{DeleteInvitation: &statepb.DeleteInvitation{Id: in.ID}}})
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	return &w, nil
}

func (s *Service) invitation(ctx context.Context, code string) (i *statepb.Invitation, err error) {
	if err := auth.Check(code); err != nil || !auth.IsGenerated(code) {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "code", "", "is mistyped or incomplete; copy the whole link")
	}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		i, err = state.GetInvitation(r, auth.Hash(code), time.Now().UnixNano())
		if err != nil || i == nil {
			return err
		}
		holds, err := state.NewMandates(r, s.Now()).Holds(state.InvitationMandate(i))
		if !holds {
			i = nil
		}
		return err
	})
	if err == nil && i == nil {
		err = endpoint.ErrInvitationSpent
	}
	return i, err
}

func (s *Service) readInvitation(ctx context.Context, in *readInvitationInput) (*endpoint.Output[InvitationBody], error) {
	i, err := s.invitation(ctx, in.Body.Code)
	if err != nil {
		return nil, err
	}
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	body := showInvitation(i, names)
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		space, err := state.GetSpace(r, i.GetRole().GetSpace())
		if space != nil {
			body.Space = space.GetTitle()
		}
		links, wrong := state.AllStaffLinks(r)
		sees := state.GrantOfUser(&statepb.User{Roles: []*statepb.Role{i.GetRole()}}).See
		body.Groups = body.Role != nil && slices.ContainsFunc(links, func(l *link.Link) bool { return l.Live != nil && sees.Has(string(l.Domain), l.Space, l.CreatedBy) })
		return errors.Join(err, wrong)
	})
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, body), err
}

// acceptInvitation makes the user, or gives an existing one a new password, and signs them in.
func (s *Service) acceptInvitation(ctx context.Context, in *acceptInvitationInput) (*sessionOutput, error) {
	if err := s.onlyProvided(ctx); err != nil {
		return nil, err
	}
	i, err := s.invitation(ctx, in.Body.Code)
	if err != nil {
		return nil, err
	}
	hash := ""
	for try := 0; ; try++ {
		u := &state.User{User: &statepb.User{Id: newUserID(), Roles: []*statepb.Role{i.GetRole()}}}
		if i.GetUser() != "" {
			if u, err = s.findUser(ctx, i.GetUser()); err != nil {
				return nil, err
			}
		}
		if err := s.checkOwnAddress(ctx, in.Body.Address, i.GetAddress(), u.GetAddress()); err != nil {
			return nil, err
		}
		if err := in.patch(i).set(u.User, state.GrantOfUser(u.User).Has(auth.Admin)); err != nil {
			return nil, err
		}
		u.AddressConfirmed = u.AddressConfirmed || i.GetAddressConfirmed() && u.GetAddress() == i.GetAddress()
		if hash == "" && (!in.Body.Passkey || in.Body.Password != "") {
			if err := signin.Check(in.Body.Password, u.GetName(), u.GetAddress()); err != nil {
				return nil, err
			}
			if hash, err = s.Passwords.Hash(ctx, signin.Asker{ID: i.GetId(), Known: true}, in.Body.Password); err != nil {
				return nil, err
			}
		}
		u.PasswordHash = hash // a forgotten one ends
		self := as(ctx, u.User)
		err := s.proposeSessions(self, &statepb.Operation{Operation: &statepb.Operation_PutUser{PutUser: &statepb.PutUser{
			User: u.User, Expected: feed.FromRevision(u.Revision), Invitation: i.GetHash(), EndSessions: true,
		}}})
		var refused *state.RefusedError
		if errors.As(err, &refused) && refused.Refusal == statepb.Refusal_REFUSAL_CHANGED && try < endpoint.UpdateTries {
			continue // an owner has changed the roles, say, while the password was hashed
		}
		if err != nil {
			return nil, err
		}
		return s.startSession(self, false)
	}
}

// patch returns what somebody who accepts an invitation says of themselves.
func (in *acceptInvitationInput) patch(i *statepb.Invitation) *UserPatch {
	patch := &UserPatch{Name: &i.Name}
	if i.GetUser() == "" && i.GetAddress() != "" {
		patch.Address = &i.Address
	}
	if in.Body.Name != "" || i.GetName() == "" {
		patch.Name = &in.Body.Name
	}
	for _, f := range []struct {
		given *string
		to    **string
	}{{&in.Body.Address, &patch.Address}, {&in.Body.Language, &patch.Language}, {&in.Body.TimeZone, &patch.TimeZone}} {
		if *f.given != "" {
			*f.to = f.given
		}
	}
	return patch
}
