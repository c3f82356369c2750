package people

import (
	"context"
	"net/http"
	"strings"

	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/statepb"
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
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "specify the user by e-mail address, such as anna@example.com")
	}
	patch := UserPatch{Name: &in.Body.Name, Address: &address, Language: &in.Body.Language, TimeZone: &in.Body.TimeZone, Roles: &in.Body.Roles}
	if in.Body.Name == "" {
		name, _, _ := strings.Cut(address, "@")
		patch.Name = &name
	}
	find := func() (*state.User, error) {
		u, err := s.lookUpUser(ctx, address)
		if u == nil {
			u = &state.User{User: &statepb.User{Id: newUserID()}}
		}
		return u, err
	}
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	return s.changeUser(ctx, endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/users", address, in.IfMatch, string(in.RawBody)), find, expected, func(u *statepb.User) error {
		if in.Body.Name == "" && u.GetName() != "" {
			patch.Name = nil
		}
		return s.patchUser(ctx, u, &patch)
	})
}
