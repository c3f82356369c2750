package people

import (
	"context"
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
	"suodi/control/feature/people/account"
	"suodi/control/protocol/feed"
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
func showUser(user *state.User, names map[string]string, grant auth.Grant) userBody {
	body := userBody{
		ID:          user.GetId(),
		Name:        user.GetName(),
		Initials:    people.Initials(user.GetName()),
		Address:     user.GetAddress(),
		Confirmed:   user.GetAddressConfirmed(),
		Language:    user.GetLanguage(),
		TimeZone:    user.GetTimeZone(),
		Roles:       []RoleFields{},
		HasPassword: user.GetPasswordHash() != "",
		LeftAt:      endpoint.OptionalTime(user.GetLeftAt()),
		Heir:        user.GetHeir(),
		Changed:     endpoint.ChangedOf(names, user, user.Revision),
	}
	for _, role := range user.GetRoles() {
		if grant.Manages(role.GetDomain(), role.GetSpace()) {
			body.Roles = append(body.Roles, showRole(role))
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
	), s.getUser)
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
	return endpoint.Latest(ctx, s.Core, userNamed(text))
}

// userNamed returns a function that finds the user with an id, a name or an address, or fails with 404.
func userNamed(text string) func(raftstore.Reader) (*state.User, error) {
	return func(r raftstore.Reader) (*state.User, error) {
		user, err := account.Find(r, text, time.Now())
		if err == nil && user == nil {
			err = noUser(text)
		}
		return user, err
	}
}

func (s *Service) getUser(ctx context.Context, in *UserPath) (*endpoint.Output[userBody], error) {
	user, err := s.findUser(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	grant := endpoint.CallerOf(ctx).Grant()
	body := showUser(user, names, grant)
	if body.isElsewhere(grant) {
		return nil, noUser(in.ID)
	}
	return endpoint.Answer(endpoint.Found(user.Revision), body), nil
}

func (s *Service) listUsers(ctx context.Context, in *listUsersInput) (*listUsersOutput, error) {
	after, err := hex.DecodeString(in.Cursor)
	if err != nil {
		return nil, endpoint.InvalidCursor(in.Cursor)
	}
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	grant := endpoint.CallerOf(ctx).Grant()
	filter := userFilter{part: people.Fold(in.Part), space: in.Space, left: in.Left}
	out := &listUsersOutput{}
	out.Body.Users = []userBody{}
	lastKey := ""
	add := func(key string, user *state.User) (more bool) {
		if !filter.admits(key, user) {
			return true
		}
		body := showUser(user, names, grant)
		if body.isElsewhere(grant) {
			return true
		}
		if len(out.Body.Users) == in.Limit {
			out.Body.NextCursor = hex.EncodeToString([]byte(lastKey))
			return false
		}
		lastKey = key
		out.Body.Users = append(out.Body.Users, body)
		return true
	}
	isSearch := filter.part != "" || filter.space != ""
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		return state.UsersFrom(r, string(after), in.Left, isSearch, add)
	})
	return out, err
}

// userFilter selects the users of a list.
type userFilter struct {
	part  string // of a name or an address, folded
	space string
	left  bool
}

// admits reports whether a user is listed. The key of those who have not left is their name, folded already.
func (f userFilter) admits(key string, user *state.User) bool {
	hasPart := strings.Contains(key, f.part) || strings.Contains(user.GetAddress(), f.part) ||
		f.left && people.Matches(f.part, user.GetName())
	isInSpace := func(role *statepb.Role) bool { return role.GetSpace() == f.space }
	return hasPart && (f.space == "" || slices.ContainsFunc(user.GetRoles(), isInSpace))
}

func (s *Service) removeUser(ctx context.Context, in *removeUserInput) (*endpoint.ChangeResult, error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent,
		"DELETE /v1/users", in.ID, in.To, strconv.FormatBool(in.Forget))
	result, err := s.ProposeFor(ctx, request, 0, func() ([]*statepb.Operation, error) {
		remove, err := s.removal(ctx, in)
		return []*statepb.Operation{{Operation: &statepb.Operation_RemoveUser{RemoveUser: remove}}}, err
	})
	if err != nil {
		return nil, err
	}
	outcome := result.GetOutcomes()[0]
	if err := state.Refused(outcome); err != nil {
		return nil, err
	}
	answer := s.Finish(ctx, request, feed.ToRevision(outcome.GetRevision()))
	answer.ETag = ""
	return &answer, nil
}

// removal checks whom a request removes, and who takes over from them.
func (s *Service) removal(ctx context.Context, in *removeUserInput) (*statepb.RemoveUser, error) {
	user, err := s.findUser(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	remove := &statepb.RemoveUser{Id: user.GetId(), Forget: in.Forget}
	if in.To == "" {
		return remove, nil
	}
	heir, err := s.findUser(ctx, in.To)
	if err != nil {
		return nil, err
	}
	if heir.GetId() == user.GetId() || heir.GetLeftAt() != 0 {
		return nil, endpoint.QueryProblem("to", in.To, "must be another user, who has not left")
	}
	if !state.Inherit(proto.CloneOf(heir.User), user.User) {
		return nil, endpoint.QueryProblem("to", in.To,
			"does not have the right to change all of these links; choose somebody else, or give them more rights first")
	}
	remove.Heir = heir.GetId()
	return remove, nil
}
