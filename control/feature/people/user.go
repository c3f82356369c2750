package people

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// userBody is a user as the API returns it.
type userBody struct {
	ID          string       `json:"id"`
	Name        string       `json:"name" doc:"Unique name, which also works for signing in; empty: erased."`
	Initials    string       `json:"initials" doc:"Initials, shown in place of a picture."`
	Address     string       `json:"address,omitempty" doc:"E-mail address, which also works for signing in."`
	Confirmed   bool         `json:"address_confirmed" doc:"Whether an owner or a provider has confirmed that the address is theirs. Until then, single sign-on does not use it to find the account; an owner confirms it by setting it again."`
	Language    string       `json:"language,omitempty" doc:"Absent: the browser's."`
	TimeZone    string       `json:"time_zone,omitempty" doc:"Absent: the browser's."`
	Role        string       `json:"role" doc:"The role with the most rights."`
	Roles       []RoleFields `json:"roles"`
	HasPassword bool         `json:"has_password"`
	LeftAt      *time.Time   `json:"left_at,omitempty" doc:"When the user left; absent: the user has not left."`
	Heir        string       `json:"heir,omitempty" doc:"Id of the user who took over the links."`
	endpoint.Changed
}

// showUser returns a user as somebody with a grant may see them: those who manage the people of some
// places see only the roles there.
func showUser(u *state.User, names map[string]string, grant auth.Grant) userBody {
	body := userBody{
		ID: u.GetId(), Name: u.GetName(), Initials: people.Initials(u.GetName()), Address: u.GetAddress(), Confirmed: u.GetAddressConfirmed(), Language: u.GetLanguage(), TimeZone: u.GetTimeZone(),
		Roles: []RoleFields{}, HasPassword: u.GetPasswordHash() != "", LeftAt: endpoint.OptionalTime(u.GetLeftAt()), Heir: u.GetHeir(), Changed: endpoint.ChangedOf(names, u, u.Revision),
	}
	for _, r := range u.GetRoles() {
		if grant.Manages(r.GetDomain(), r.GetSpace()) {
			body.Roles = append(body.Roles, showRole(r))
		}
	}
	body.Role = widest(body.Roles)
	return body
}

// isElsewhere reports whether a user has no role where somebody with a grant manages people, and so is not shown
// to them.
func (u *userBody) isElsewhere(grant auth.Grant) bool {
	return !grant.Has(auth.Admin) && len(u.Roles) == 0
}

func noUser(text string) error {
	return endpoint.Problem(http.StatusNotFound, "there is no user "+text+"; GET /v1/users lists them")
}

// UserPath names a user.
type UserPath struct {
	ID string `path:"id" maxLength:"800" doc:"The user's id, name or e-mail address."`
}

type listUsersInput struct {
	endpoint.ObjectPage
	Part  string `query:"q" maxLength:"200" doc:"Only users with this text in their name or address."`
	Space string `query:"space" maxLength:"63" doc:"Only users with a role in this space."`
	Left  bool   `query:"left" doc:"List the users who have left instead of the current ones."`
}

type listUsersOutput struct {
	Body struct {
		Users      []userBody `json:"users" doc:"Sorted by name; users who have left, by id."`
		NextCursor string     `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

// UserPatch are the fields of a user that a request may change.
type UserPatch struct {
	Name     *string       `json:"name,omitempty" maxLength:"200"`
	Address  *string       `json:"address,omitempty" maxLength:"254" doc:"E-mail address; empty: none."`
	Language *string       `json:"language,omitempty" enum:",en,zh" doc:"Empty: the browser's."`
	TimeZone *string       `json:"time_zone,omitempty" maxLength:"64" doc:"For example, Europe/Berlin; empty: the browser's."`
	Roles    *[]RoleFields `json:"roles,omitempty" maxItems:"100" doc:"All of the user's roles; they replace the current ones."`
}

type updateUserInput struct {
	UserPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the user's current ETag."`
	Body    UserPatch
	RawBody []byte
}

type removeUserInput struct {
	UserPath
	endpoint.WriteInput
	To     string `query:"to" maxLength:"800" doc:"User who takes over the links and the roles in spaces; default: nobody."`
	Forget bool   `query:"forget" doc:"Also erase the name, address and everything else that identifies the user; this is also possible later. Records keep the id."`
}

func (s *Service) registerUsers(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-users", "GET /v1/users", "people",
		"List the users",
	), s.listUsers)
	endpoint.Register(to, endpoint.Operation(
		"get-user", "GET /v1/users/{id}", "people",
		"Show a user",
	), func(ctx context.Context, in *UserPath) (*endpoint.Output[userBody], error) {
		u, err := s.findUser(ctx, in.ID)
		if err != nil {
			return nil, err
		}
		names, err := s.Actors(ctx)
		grant := endpoint.CallerOf(ctx).Grant()
		body := showUser(u, names, grant)
		if body.isElsewhere(grant) {
			return nil, noUser(in.ID)
		}
		return endpoint.Answer(endpoint.Found(u.Revision), body), err
	})
	endpoint.Register(to, endpoint.Operation(
		"update-user", "PATCH /v1/users/{id}", "people",
		"Change a user's name, address or roles",
	), s.updateUser)
	put := endpoint.Operation(
		"put-user", "PUT /v1/users/{id}", "people",
		"Create or update a user, by e-mail address",
	)
	put.Description = "Creates the user if nobody has the address yet. New users have no password: invite them with POST /v1/invitations, with their id in `user`."
	endpoint.Register(to, put, s.putUser)
	remove := endpoint.Operation(
		"remove-user", "DELETE /v1/users/{id}", "people",
		"Remove a user",
	)
	remove.Description = "Immediately ends the user's sessions, tokens and staff links. Their short links do not change; to hand them to a colleague, name the colleague in `to`. The user's name stays in the change history unless `forget` is set."
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.removeUser)
}

// findUser returns the user that a text names.
func (s *Service) findUser(ctx context.Context, text string) (*state.User, error) {
	u, err := s.lookUpUser(ctx, text)
	if err == nil && u == nil {
		err = noUser(text)
	}
	return u, err
}

// lookUpUser is findUser that returns nil when there is none. It refuses an address that may be a colleague's:
// whoever uses it gives that colleague something.
func (s *Service) lookUpUser(ctx context.Context, text string) (u *state.User, err error) {
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		if u, err = state.FindUser(r, text); err == nil && u != nil && strings.Contains(text, "@") {
			err = confirmed(r, u, http.StatusConflict)
		}
		return err
	})
	return u, err
}

// confirmed refuses to take the user with an address for the person whom it belongs to unless that is certain.
func confirmed(r raftstore.Reader, u *state.User, status int) error {
	is, err := state.IsAddressOf(r, u.User, time.Now().UnixNano())
	if err == nil && !is {
		err = endpoint.Problem(status, u.GetName()+" has the address "+u.GetAddress()+" here, and no owner has confirmed that it is theirs; an owner can do that under People, or by setting it again for "+u.GetName())
	}
	return err
}

func (s *Service) listUsers(ctx context.Context, in *listUsersInput) (*listUsersOutput, error) {
	after, err := hex.DecodeString(in.Cursor)
	if err != nil {
		return nil, endpoint.InvalidCursor(in.Cursor)
	}
	out := &listUsersOutput{}
	out.Body.Users = []userBody{}
	grant, part := endpoint.CallerOf(ctx).Grant(), people.Fold(in.Part)
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		last := ""
		return state.UsersFrom(r, string(after), in.Left, part != "" || in.Space != "", func(key string, u *state.User) bool {
			// The key of those who are here is their name, folded already.
			if !strings.Contains(key, part) && !strings.Contains(u.GetAddress(), part) && (!in.Left || !people.Matches(part, u.GetName())) || in.Space != "" && !slices.ContainsFunc(u.GetRoles(), func(r *statepb.Role) bool { return r.GetSpace() == in.Space }) {
				return true
			}
			body := showUser(u, names, grant)
			if body.isElsewhere(grant) {
				return true
			}
			if len(out.Body.Users) == in.Limit {
				out.Body.NextCursor = hex.EncodeToString([]byte(last))
				return false
			}
			last = key
			out.Body.Users = append(out.Body.Users, body)
			return true
		})
	})
	return out, err
}

// set applies the fields that a patch gives about a person. An address that an owner of everything gives is
// certainly theirs.
func (p *UserPatch) set(u *statepb.User, owner bool) (err error) {
	if p.Name != nil {
		if u.Name, err = people.Name(*p.Name); err != nil {
			return err
		}
	}
	if p.Address != nil {
		was := u.GetAddress()
		if u.Address, err = people.Address(*p.Address); err != nil {
			return err
		}
		u.AddressConfirmed = u.Address != "" && (owner || u.AddressConfirmed && u.Address == was)
	}
	if p.Language != nil {
		u.Language = *p.Language
	}
	if p.TimeZone != nil {
		if _, err := time.LoadLocation(*p.TimeZone); err != nil || *p.TimeZone == "Local" {
			return endpoint.FieldProblem(http.StatusUnprocessableEntity, "time_zone", *p.TimeZone, "is not a time zone; write it like Europe/Berlin")
		}
		u.TimeZone = *p.TimeZone
	}
	return nil
}

func (s *Service) updateUser(ctx context.Context, in *updateUserInput) (*endpoint.Output[userBody], error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	grant := endpoint.CallerOf(ctx).Grant()
	if !grant.Has(auth.Admin) && (in.Body.Name != nil || in.Body.Address != nil || in.Body.Language != nil || in.Body.TimeZone != nil) {
		return nil, endpoint.Problem(http.StatusForbidden, "only owners with access to everything can change other people's details; you can change roles")
	}
	named, err := s.findUser(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	shown := showUser(named, nil, grant)
	if shown.isElsewhere(grant) {
		return nil, noUser(in.ID) // giving them a role would show who they are
	}
	if err := endpoint.KeepFixed(shown, in.RawBody, "id", "role", "has_password", "left_at", "address_confirmed"); err != nil {
		return nil, err
	}
	find := func() (*state.User, error) { return s.findUser(ctx, named.GetId()) } // the name may change
	return s.changeUser(ctx, endpoint.NewRequest(in.WriteInput, http.StatusOK, "PATCH /v1/users", in.ID, in.IfMatch, string(in.RawBody)), find, expected, func(u *statepb.User) error {
		return s.patchUser(ctx, u, &in.Body)
	})
}

// patchUser applies a patch to a user, as far as the caller may.
func (s *Service) patchUser(ctx context.Context, u *statepb.User, patch *UserPatch) error {
	grant, before := endpoint.CallerOf(ctx).Grant(), u.GetRoles()
	if patch.Roles == nil {
		return patch.set(u, grant.Has(auth.Admin))
	}
	d, err := s.LatestChecker(ctx)
	if err != nil {
		return err
	}
	if err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		u.Roles, err = s.roles(d, r, "roles", *patch.Roles)
		return err
	}); err != nil {
		return err
	}
	for _, r := range u.GetRoles() { // whoever changes a role gives it themselves
		r.FromGroups = slices.ContainsFunc(before, func(old *statepb.Role) bool { return proto.Equal(r, old) }) && r.GetFromGroups()
	}
	for _, r := range before {
		if !grant.Manages(r.GetDomain(), r.GetSpace()) { // it was not shown, and stays
			u.Roles = append(u.Roles, r)
		}
	}
	if err := managed(grant, before, u.GetRoles()); err != nil {
		return err
	}
	if err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error { return d.CheckNewRoles(r, before, u.GetRoles()) }); err != nil {
		return err
	}
	return patch.set(u, grant.Has(auth.Admin))
}

// changeUser changes a user, again if somebody else did meanwhile and the request does not expect a
// version.
func (s *Service) changeUser(
	ctx context.Context, r *endpoint.Request, find func() (*state.User, error), expected *feedpb.Revision, change func(*statepb.User) error,
) (*endpoint.Output[userBody], error) {
	for try := 0; ; try++ {
		result, err := s.ProposeFor(ctx, r, try, func() ([]*statepb.Operation, error) {
			u, err := find()
			if err != nil {
				return nil, err
			}
			accounts := slices.Clone(u.GetIdentities())
			if err := change(u.User); err != nil {
				return nil, err
			}
			want := expected
			if want == nil {
				want = feed.FromRevision(u.Revision)
			}
			// Whoever holds an account that is taken from the user must not stay signed in.
			lost := slices.ContainsFunc(accounts, func(one *statepb.Identity) bool { return !state.HasAccount(u.User, one) })
			put := &statepb.PutUser{User: u.User, Expected: want, EndSessions: lost}
			return []*statepb.Operation{{Operation: &statepb.Operation_PutUser{PutUser: put}}}, nil
		})
		if err != nil {
			return nil, err
		}
		out := result.GetOutcomes()[0]
		if out.GetRefusal() == statepb.Refusal_REFUSAL_CHANGED && expected == nil && try < endpoint.UpdateTries {
			continue
		}
		if err := state.Refused(out); err != nil {
			return nil, err
		}
		u, err := find()
		if err != nil {
			return nil, err
		}
		names, err := s.Actors(ctx)
		return endpoint.Answer(s.Finish(ctx, r, u.Revision), showUser(u, names, endpoint.CallerOf(ctx).Grant())), err
	}
}

func (s *Service) removeUser(ctx context.Context, in *removeUserInput) (*endpoint.ChangeResult, error) {
	r := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/users", in.ID, in.To, strconv.FormatBool(in.Forget))
	result, err := s.ProposeFor(ctx, r, 0, func() ([]*statepb.Operation, error) {
		u, err := s.findUser(ctx, in.ID)
		if err != nil {
			return nil, err
		}
		remove := &statepb.RemoveUser{Id: u.GetId(), Forget: in.Forget}
		if in.To != "" {
			heir, err := s.findUser(ctx, in.To)
			if err != nil {
				return nil, err
			}
			if remove.Heir = heir.GetId(); heir.GetId() == u.GetId() || heir.GetLeftAt() != 0 {
				return nil, endpoint.QueryProblem("to", in.To, "must be another user, who has not left")
			}
			if !state.Inherit(proto.CloneOf(heir.User), u.User) {
				return nil, endpoint.QueryProblem("to", in.To, "does not have the right to change all of these links; choose somebody else, or give them more rights first")
			}
		}
		return []*statepb.Operation{{Operation: &statepb.Operation_RemoveUser{RemoveUser: remove}}}, nil
	})
	if err != nil {
		return nil, err
	}
	if err := state.Refused(result.GetOutcomes()[0]); err != nil {
		return nil, err
	}
	w := s.Finish(ctx, r, feed.ToRevision(result.GetOutcomes()[0].GetRevision()))
	w.ETag = ""
	return &w, nil
}

// newUserID returns an id for a new user.
func newUserID() string {
	var random [6]byte
	_, _ = rand.Read(random[:]) // never returns an error
	return "u" + hex.EncodeToString(random[:])
}
