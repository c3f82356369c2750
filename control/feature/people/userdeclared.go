package people

import (
	"context"
	"net/http"
	"strings"
	"time"

	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// DeclaredUser are the fields of a user that is declared.
type DeclaredUser struct {
	Name     string       `json:"name,omitempty" maxLength:"200" doc:"Default: the part of the address before the @."`
	Language string       `json:"language,omitempty" enum:",en,zh"`
	TimeZone string       `json:"time_zone,omitempty" maxLength:"64"`
	Roles    []RoleFields `json:"roles" maxItems:"100"`
}

type putUserInput struct {
	UserPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the user's current ETag."`
	Body    DeclaredUser
	RawBody []byte
}

func (s *Service) putUser(ctx context.Context, in *putUserInput) (*endpoint.Output[userBody], error) {
	address, err := people.Address(in.ID)
	if err != nil || address == "" {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity,
			"specify the user by e-mail address, such as anna@example.com")
	}
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	findOrMake := func(r raftstore.Reader) (*state.User, error) {
		user, err := account.Find(r, address, time.Now())
		if user == nil {
			user = &state.User{User: &statepb.User{Id: account.NewID()}}
		}
		return user, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PUT /v1/users", address, in.IfMatch, string(in.RawBody))
	return s.changeUser(ctx, request, userChange{
		find:     findOrMake,
		expected: expected,
		apply:    func(user *statepb.User) error { return s.patchUser(ctx, user, in.Body.patch(user, address)) },
	})
}

// patch returns what the declaration changes about a user with an address. Without a name, they keep the one they have.
func (d *DeclaredUser) patch(user *statepb.User, address string) *UserPatch {
	patch := &UserPatch{Address: &address, Language: &d.Language, TimeZone: &d.TimeZone, Roles: &d.Roles}
	switch {
	case d.Name != "":
		patch.Name = &d.Name
	case user.GetName() == "":
		name, _, _ := strings.Cut(address, "@")
		patch.Name = &name
	}
	return patch
}
