package people

import (
	"context"
	"net/http"
	"slices"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// meBody is who sent a request, and what they may do.
type meBody struct {
	ID       string       `json:"id" doc:"Id of the user, or of the token for a service."`
	Name     string       `json:"name"`
	Kind     string       `json:"kind" enum:"user,service"`
	Initials string       `json:"initials" doc:"Initials, shown in place of a picture."`
	Address  string       `json:"address,omitempty"`
	Language string       `json:"language,omitempty"`
	TimeZone string       `json:"time_zone,omitempty"`
	Password bool         `json:"has_password" doc:"Whether the user has a password; changing it requires the current one."`
	Role     string       `json:"role" enum:"owner,editor,member,viewer,creator,service" doc:"The role with the most rights."`
	Roles    []RoleFields `json:"roles"`
	Scopes   []string     `json:"scopes"`
	Domains  []string     `json:"domains" doc:"Domains that the rights are limited to; empty: all."`
	Shared   *reachBody   `json:"only,omitempty" doc:"The only links that you can see; absent: you can see all links, or all links on the domains in domains."`
	Served   bool         `json:"has_customers" doc:"Whether there are customers or partners."`
	May      []string     `json:"may" doc:"Ids of the API operations that are allowed, at least for some links."`
}

// reachBody says which links somebody sees.
type reachBody struct {
	Own     bool     `json:"own" doc:"Whether you can see your own links."`
	Domains []string `json:"domains" doc:"All links on these domains."`
	Spaces  []string `json:"spaces" doc:"All links in these spaces, on the domains of your roles there."`
}

func showReach(reach *auth.Reach) *reachBody {
	body := &reachBody{Domains: []string{}, Spaces: []string{}}
	for _, place := range reach.Places {
		switch {
		case place.Maker != "":
			body.Own = true
		case place.Space == "":
			body.Domains = append(body.Domains, place.Domain)
		case !slices.Contains(body.Spaces, place.Space):
			body.Spaces = append(body.Spaces, place.Space)
		}
	}
	return body
}

type patchMeInput struct {
	endpoint.WriteInput
	Body struct {
		Name            *string `json:"name,omitempty" maxLength:"200"`
		Address         *string `json:"address,omitempty" maxLength:"254" doc:"E-mail address; empty: none."`
		Language        *string `json:"language,omitempty" enum:",en,zh" doc:"Empty: the browser's."`
		TimeZone        *string `json:"time_zone,omitempty" maxLength:"64" doc:"For example, Europe/Berlin; empty: the browser's."`
		Password        *string `json:"password,omitempty" maxLength:"1024" doc:"A new password, at least ten characters."`
		CurrentPassword string  `json:"current_password,omitempty" maxLength:"1024" doc:"Required to change a password or an address."`
	}
	RawBody []byte
}

func (s *Service) registerMe(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"get-me", "GET /v1/me", "people",
		"Show the current user or service, and their rights",
	),
		func(ctx context.Context, _ *struct{}) (*endpoint.Output[meBody], error) {
			return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, s.showMe(ctx, endpoint.CallerOf(ctx))), nil
		})
	endpoint.Register(to, endpoint.Operation(
		"update-me", "PATCH /v1/me", "people",
		"Change your own name, address, language or password",
	), s.updateMe)
}

func (s *Service) showMe(ctx context.Context, c endpoint.Caller) meBody {
	body := meBody{
		ID: c.ID(), Name: c.TokenName(), Kind: "service", Role: "service", Roles: []RoleFields{}, Scopes: append([]string{}, endpoint.Strings(c.Grant().Scopes)...),
		Domains: append([]string{}, c.Grant().Domains...), May: []string{},
	}
	if u := c.User(); u != nil {
		body.Password = u.GetPasswordHash() != ""
		body.Name, body.Kind, body.Address, body.Language, body.TimeZone = u.GetName(), "user", u.GetAddress(), u.GetLanguage(), u.GetTimeZone()
		for _, r := range u.GetRoles() {
			body.Roles = append(body.Roles, showRole(r))
		}
		body.Role = widest(body.Roles)
	}
	body.Initials = people.Initials(body.Name)
	if see := c.Grant().See; see != nil {
		body.Shared = showReach(see)
	}
	body.May = append(body.May, s.permitted(c.Grant())...)
	_ = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error { // without an answer, the menu has one entry less
		book, err := state.Customers(r)
		if body.Served = book.GetLast() > 0; !body.Served && err == nil {
			var some []state.Partner
			some, err = state.Partners(r, "", 1, c.Grant().Reaches)
			body.Served = len(some) > 0
		}
		return err
	})
	return body
}

func (s *Service) updateMe(ctx context.Context, in *patchMeInput) (*endpoint.Output[meBody], error) {
	c := endpoint.CallerOf(ctx)
	if c.User() == nil || c.Holder().Token != nil {
		return nil, endpoint.Problem(http.StatusForbidden, "only users can change this, not tokens; sign in as a user")
	}
	if err := endpoint.KeepFixed(s.showMe(ctx, c), in.RawBody, "id", "role", "roles", "has_password"); err != nil {
		return nil, err
	}
	f := &in.Body
	if f.Address != nil {
		if err := s.checkOwnAddress(ctx, *f.Address, c.User().GetAddress()); err != nil {
			return nil, err
		}
	}
	hash := ""
	if f.Password != nil || f.Address != nil {
		if c.User().GetPasswordHash() != "" {
			if _, err := s.checkPassword(ctx, c.ID(), f.CurrentPassword); err != nil {
				return nil, err
			}
		}
	}
	if f.Password != nil {
		err := signin.Check(*f.Password, c.User().GetName(), c.User().GetAddress())
		if err == nil {
			hash, err = s.Passwords.Hash(ctx, signin.Asker{ID: c.ID(), Known: true}, *f.Password)
		}
		if err != nil {
			return nil, err
		}
	}
	patch := UserPatch{Name: f.Name, Address: f.Address, Language: f.Language, TimeZone: f.TimeZone}
	var changed *statepb.User
	if _, err := s.changeUser(ctx, endpoint.NewRequest(in.WriteInput, http.StatusOK, "PATCH /v1/me", string(in.RawBody)), func() (*state.User, error) { return s.findUser(ctx, c.ID()) }, nil, func(u *statepb.User) error {
		if hash != "" {
			u.PasswordHash = hash
		}
		changed = u
		return patch.set(u, c.Grant().Has(auth.Admin))
	}); err != nil {
		return nil, err
	}
	if changed != nil {
		c = c.WithProfile(changed)
	}
	if hash != "" {
		if _, err := s.endOtherSessions(ctx, nil); err != nil { // whoever changes a password may want to shut somebody out
			return nil, err
		}
	}
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, s.showMe(ctx, c)), nil
}
