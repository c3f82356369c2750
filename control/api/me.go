package api

import (
	"context"
	"net/http"
	"slices"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/access/signin"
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
	WriteInput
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

func (s *service) me(to *operations) {
	register(to, operation("get-me", http.MethodGet, "/v1/me", "Show the current user or service, and their rights", "people"),
		func(ctx context.Context, _ *struct{}) (*output[meBody], error) {
			return answer(changeResult{Status: http.StatusOK}, s.showMe(ctx, callerOf(ctx))), nil
		})
	register(to, operation("update-me", http.MethodPatch, "/v1/me", "Change your own name, address, language or password", "people"), s.updateMe)
}

func (s *service) showMe(ctx context.Context, c caller) meBody {
	body := meBody{
		ID: c.id, Name: c.name, Kind: "service", Role: "service", Roles: []RoleFields{}, Scopes: append([]string{}, names(c.grant.Scopes)...),
		Domains: append([]string{}, c.grant.Domains...), May: []string{},
	}
	if u := c.user; u != nil {
		body.Password = u.GetPasswordHash() != ""
		body.Name, body.Kind, body.Address, body.Language, body.TimeZone = u.GetName(), "user", u.GetAddress(), u.GetLanguage(), u.GetTimeZone()
		for _, r := range u.GetRoles() {
			body.Roles = append(body.Roles, showRole(r))
		}
		body.Role = widest(body.Roles)
	}
	body.Initials = people.Initials(body.Name)
	if see := c.grant.See; see != nil {
		body.Shared = showReach(see)
	}
	for _, n := range s.needs {
		if n.id != "" && n.refuses(c.grant) == "" {
			body.May = append(body.May, n.id)
		}
	}
	slices.Sort(body.May)
	_ = s.backend.ReadLocal(ctx, func(r raftstore.Reader) error { // without an answer, the menu has one entry less
		book, err := state.Customers(r)
		if body.Served = book.GetLast() > 0; !body.Served && err == nil {
			var some []state.Partner
			some, err = state.Partners(r, "", 1, c.grant.Reaches)
			body.Served = len(some) > 0
		}
		return err
	})
	return body
}

func (s *service) updateMe(ctx context.Context, in *patchMeInput) (*output[meBody], error) {
	c := callerOf(ctx)
	if c.user == nil || c.holder.Token != nil {
		return nil, problem(http.StatusForbidden, "only users can change this, not tokens; sign in as a user")
	}
	if err := keepFixed(s.showMe(ctx, c), in.RawBody, "id", "role", "roles", "has_password"); err != nil {
		return nil, err
	}
	f := &in.Body
	if f.Address != nil {
		if err := s.checkOwnAddress(ctx, *f.Address, c.user.GetAddress()); err != nil {
			return nil, err
		}
	}
	hash := ""
	if f.Password != nil || f.Address != nil {
		if c.user.GetPasswordHash() != "" {
			if _, err := s.checkPassword(ctx, c.id, f.CurrentPassword); err != nil {
				return nil, err
			}
		}
	}
	if f.Password != nil {
		err := signin.Check(*f.Password, c.user.GetName(), c.user.GetAddress())
		if err == nil {
			hash, err = s.passwords.Hash(ctx, signin.Asker{ID: c.id, Known: true}, *f.Password)
		}
		if err != nil {
			return nil, err
		}
	}
	patch := UserPatch{Name: f.Name, Address: f.Address, Language: f.Language, TimeZone: f.TimeZone}
	var changed *statepb.User
	if _, err := s.changeUser(ctx, newRequest(in.WriteInput, http.StatusOK, "PATCH /v1/me", string(in.RawBody)), func() (*state.User, error) { return s.findUser(ctx, c.id) }, nil, func(u *statepb.User) error {
		if hash != "" {
			u.PasswordHash = hash
		}
		changed = u
		return patch.set(u, c.grant.Has(auth.Admin))
	}); err != nil {
		return nil, err
	}
	if changed != nil {
		c.user = changed
	}
	if hash != "" {
		if _, err := s.endOtherSessions(ctx, nil); err != nil { // whoever changes a password may want to shut somebody out
			return nil, err
		}
	}
	return answer(changeResult{Status: http.StatusOK}, s.showMe(ctx, c)), nil
}
