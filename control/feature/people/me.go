package people

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// meBody is who sent a request, and what they may do.
type meBody struct {
	ID           string       `json:"id" doc:"Id of the user, or of the token for a service."`
	Name         string       `json:"name"`
	Kind         string       `json:"kind" enum:"user,service"`
	Initials     string       `json:"initials" doc:"Initials, shown in place of a picture."`
	Address      string       `json:"address,omitempty"`
	Language     string       `json:"language,omitempty"`
	TimeZone     string       `json:"time_zone,omitempty"`
	HasPassword  bool         `json:"has_password" doc:"Whether the user has a password; changing it requires the current one."`
	Role         string       `json:"role" enum:"owner,editor,member,viewer,creator,service" doc:"The role with the most rights."`
	Roles        []RoleFields `json:"roles"`
	Scopes       []string     `json:"scopes"`
	Domains      []string     `json:"domains" doc:"Domains that the rights are limited to; empty: all."`
	Only         *reachBody   `json:"only,omitempty" doc:"The only links that you can see; absent: you can see all links, or all links on the domains in domains."`
	HasCustomers bool         `json:"has_customers" doc:"Whether there are customers or partners."`
	May          []string     `json:"may" doc:"Ids of the API operations that are allowed, at least for some links."`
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
	), s.getMe)
	endpoint.Register(to, endpoint.Operation(
		"update-me", "PATCH /v1/me", "people",
		"Change your own name, address, language or password",
	), s.updateMe)
}

func (s *Service) getMe(ctx context.Context, _ *struct{}) (*endpoint.Output[meBody], error) {
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, s.showMe(ctx, endpoint.CallerOf(ctx))), nil
}

func (s *Service) showMe(ctx context.Context, caller endpoint.Caller) meBody {
	grant := caller.Grant()
	body := meBody{
		ID:      caller.ID(),
		Name:    caller.TokenName(),
		Kind:    "service",
		Role:    "service",
		Roles:   []RoleFields{},
		Scopes:  append([]string{}, endpoint.Strings(grant.Scopes)...),
		Domains: append([]string{}, grant.Domains...),
		May:     append([]string{}, s.permitted(grant)...),
	}
	if user := caller.User(); user != nil {
		body.Kind = "user"
		body.Name = user.GetName()
		body.Address = user.GetAddress()
		body.Language = user.GetLanguage()
		body.TimeZone = user.GetTimeZone()
		body.HasPassword = user.GetPasswordHash() != ""
		for _, role := range user.GetRoles() {
			body.Roles = append(body.Roles, showRole(role))
		}
		body.Role = widest(body.Roles)
	}
	body.Initials = people.Initials(body.Name)
	if grant.See != nil {
		body.Only = showReach(grant.See)
	}
	// Without an answer, the console's menu only has one entry less.
	body.HasCustomers, _ = endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (bool, error) {
		return hasCustomersOrPartners(r, grant)
	})
	return body
}

func hasCustomersOrPartners(r raftstore.Reader, grant auth.Grant) (bool, error) {
	book, err := state.Customers(r)
	if err != nil || book.GetLast() > 0 {
		return book.GetLast() > 0, err
	}
	partners, err := state.Partners(r, "", 1, grant.Reaches)
	return len(partners) > 0, err
}

func (s *Service) updateMe(ctx context.Context, in *patchMeInput) (*endpoint.Output[meBody], error) {
	caller := endpoint.CallerOf(ctx)
	if signedInUser(caller) == nil {
		return nil, endpoint.Problem(http.StatusForbidden, "only users can change this, not tokens; sign in as a user")
	}
	if err := endpoint.KeepFixed(s.showMe(ctx, caller), in.RawBody, "id", "role", "roles", "has_password"); err != nil {
		return nil, err
	}
	passwordHash, err := s.checkCredentials(ctx, caller.User(), in)
	if err != nil {
		return nil, err
	}
	patch := UserPatch{
		Name: in.Body.Name, Address: in.Body.Address, Language: in.Body.Language, TimeZone: in.Body.TimeZone,
	}
	profile := caller.User()
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PATCH /v1/me", string(in.RawBody))
	_, err = s.changeUser(ctx, request, userChange{
		find: userNamed(caller.ID()),
		apply: func(user *statepb.User) error {
			user.PasswordHash = cmp.Or(passwordHash, user.GetPasswordHash())
			profile = user
			return patch.setDetails(user, caller.Grant().Has(auth.Admin))
		},
	})
	if err != nil {
		return nil, err
	}
	if passwordHash != "" { // Whoever changes a password may want to shut somebody out.
		if _, err := s.endOtherSessions(ctx, nil); err != nil {
			return nil, err
		}
	}
	body := s.showMe(ctx, caller.WithProfile(profile))
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, body), nil
}

// checkCredentials checks a request's changes to what a user signs in with, for which they need their password. It
// returns the hash of the new one, if there is one.
func (s *Service) checkCredentials(ctx context.Context, user *statepb.User, in *patchMeInput) (string, error) {
	address, password := in.Body.Address, in.Body.Password
	if address != nil {
		if err := s.checkOwnAddress(ctx, *address, user.GetAddress()); err != nil {
			return "", err
		}
	}
	if (address != nil || password != nil) && user.GetPasswordHash() != "" {
		if _, err := s.checkPassword(ctx, user.GetId(), in.Body.CurrentPassword); err != nil {
			return "", err
		}
	}
	if password == nil {
		return "", nil
	}
	return s.hashNewPassword(ctx, user, user.GetId(), *password)
}
