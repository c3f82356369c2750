package people

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/protocol/feed"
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

func showInvitation(invitation *statepb.Invitation, names map[string]string) InvitationBody {
	body := InvitationBody{
		ID:        invitation.GetId(),
		Name:      invitation.GetName(),
		User:      invitation.GetUser(),
		Address:   invitation.GetAddress(),
		CreatedAt: endpoint.Time(invitation.GetCreatedAt()),
		CreatedBy: invitation.GetCreatedBy(),
		Inviter:   names[invitation.GetCreatedBy()],
		ExpiresAt: endpoint.Time(invitation.GetExpiresAt()),
	}
	if invitation.GetUser() == "" {
		role := showRole(invitation.GetRole())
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

func (s *Service) createInvitation(
	ctx context.Context, in *createInvitationInput,
) (*endpoint.Created[newInvitationBody], error) {
	if in.IdempotencyKey != "" {
		return nil, errShownOnce
	}
	if err := s.checkOwnSignIn(ctx); err != nil {
		return nil, err
	}
	life := cmp.Or(time.Duration(in.Body.ExpiresIn)*time.Second, people.InvitationLife)
	invitation, code := account.NewInvitation(s.Now().Add(life))
	if err := s.fillInvitation(ctx, invitation, &in.Body); err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusCreated)
	result, err := s.ChangeWithoutBody(ctx, request, putInvitationOperation(invitation))
	if err != nil {
		return nil, err
	}
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	// This is approximately what the state has stored.
	invitation.CreatedAt = time.Now().UnixNano()
	invitation.CreatedBy = endpoint.Actor(ctx)
	body := newInvitationBody{
		InvitationBody: showInvitation(invitation, names),
		URL:            joinURL(s.originForOthers(ctx), code),
	}
	if invitation.GetAddress() != "" {
		caller := endpoint.CallerOf(ctx)
		inviter := cmp.Or(caller.User().GetName(), "Suodi")
		letter := account.InvitationLetter(invitation.GetAddress(), inviter, body.URL, caller.ReadsChinese())
		if err := s.SendMail(ctx, letter); err != nil {
			body.MailProblem = endpoint.ToReader(ctx, endpoint.FromError(err).Detail)
		}
	}
	return endpoint.AnswerCreated(*result, body, "invitations", invitation.GetId()), nil
}

// joinURL returns the link that accepts an invitation. Browsers do not send fragments: the code appears in no server's
// log, and no preview of a chat app uses it up.
func joinURL(origin, code string) string { return origin + "/join#" + code }

func putInvitationOperation(invitation *statepb.Invitation) *statepb.Operation {
	put := &statepb.PutInvitation{Invitation: invitation}
	return &statepb.Operation{Operation: &statepb.Operation_PutInvitation{PutInvitation: put}}
}

// originForOthers returns where colleagues open the console: as the caller does, unless only this machine can.
func (s *Service) originForOthers(ctx context.Context) string {
	isLocal := func(origin string) bool {
		u, err := url.Parse(origin)
		return err != nil || feed.CheckLoopback(net.JoinHostPort(u.Hostname(), "0")) == nil
	}
	origin := endpoint.CallerOf(ctx).Origin()
	if s.ConsoleURL == "" || !isLocal(origin) || isLocal(s.ConsoleURL) {
		return origin
	}
	return s.ConsoleURL
}

// fillInvitation sets whom an invitation is for.
func (s *Service) fillInvitation(ctx context.Context, invitation *statepb.Invitation, fields *InvitationFields) error {
	if (fields.User == "") == (fields.Role == "") {
		return endpoint.InvalidField("role", fields.Role, "or user must be specified, but not both")
	}
	invite := s.inviteNewcomer
	if fields.User != "" {
		invite = s.inviteUser
	}
	if err := invite(ctx, invitation, fields); err != nil {
		return err
	}
	address, err := people.Address(fields.Address)
	if err != nil {
		return err
	}
	invitation.Address = address
	invitation.AddressConfirmed = address != "" && endpoint.CallerOf(ctx).Grant().Has(auth.Admin)
	return nil
}

// inviteUser makes an invitation a new way to sign in for an existing user.
func (s *Service) inviteUser(ctx context.Context, invitation *statepb.Invitation, fields *InvitationFields) error {
	user, err := s.findUser(ctx, fields.User)
	if err != nil {
		return err
	}
	if user.GetLeftAt() != 0 {
		return endpoint.InvalidField("user", fields.User, "has left; invite them again with a role")
	}
	if !endpoint.CallerOf(ctx).Grant().Has(auth.Admin) {
		return endpoint.Problem(http.StatusForbidden,
			"only owners with access to everything can give somebody a new way to sign in")
	}
	invitation.User = user.GetId()
	invitation.Name = user.GetName()
	return nil
}

// inviteNewcomer gives an invitation the name and the role of somebody who is not a user yet.
func (s *Service) inviteNewcomer(ctx context.Context, invitation *statepb.Invitation, fields *InvitationFields) error {
	if fields.Name != "" {
		name, err := people.Name(fields.Name)
		if err != nil {
			return err
		}
		invitation.Name = name
	}
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return err
	}
	role := RoleFields{
		Role: fields.Role, Domain: fields.Domain, Space: fields.Space, Tags: fields.Tags, Template: fields.Template,
	}
	return s.Backend.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		if err := checkNameIsFree(r, invitation.GetName(), fields.Name); err != nil {
			return err
		}
		invitation.Role, err = role.check(checker, r, "")
		if err != nil {
			return err
		}
		roles := []*statepb.Role{invitation.Role}
		if err := account.CheckManaged(endpoint.CallerOf(ctx).Grant(), roles); err != nil {
			return err
		}
		return checker.CheckNewRoles(r, nil, roles)
	})
}

// checkNameIsFree refuses a name that a user has. The problem repeats it as it was typed.
func checkNameIsFree(r raftstore.Reader, name, typed string) error {
	if name == "" {
		return nil
	}
	other, err := state.FindUser(r, name)
	if err != nil || other == nil {
		return err
	}
	return endpoint.FieldProblem(http.StatusConflict, "name", typed,
		"belongs to somebody else; add something to it, or name that person in the user field to give them a new way to sign in")
}

// pendingInvitations returns those that the caller manages.
func (s *Service) pendingInvitations(ctx context.Context) ([]*statepb.Invitation, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]*statepb.Invitation, error) {
		return account.Pending(r, endpoint.CallerOf(ctx).Grant(), s.Now())
	})
}

func (s *Service) listInvitations(ctx context.Context, _ *struct{}) (*listInvitationsOutput, error) {
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	pending, err := s.pendingInvitations(ctx)
	if err != nil {
		return nil, err
	}
	out := &listInvitationsOutput{}
	out.Body.Invitations = []InvitationBody{}
	for _, invitation := range pending {
		out.Body.Invitations = append(out.Body.Invitations, showInvitation(invitation, names))
	}
	return out, nil
}

func (s *Service) deleteInvitation(ctx context.Context, in *deleteInvitationInput) (*endpoint.ChangeResult, error) {
	pending, err := s.pendingInvitations(ctx)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(pending, func(invitation *statepb.Invitation) bool { return invitation.GetId() == in.ID }) {
		return nil, endpoint.Problem(http.StatusNotFound,
			"there is no invitation "+in.ID+"; GET /v1/invitations lists the pending invitations")
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/invitations", in.ID)
	return s.ChangeWithoutBody(ctx, request, &statepb.Operation{
		Operation: &statepb.Operation_DeleteInvitation{DeleteInvitation: &statepb.DeleteInvitation{Id: in.ID}},
	})
}
