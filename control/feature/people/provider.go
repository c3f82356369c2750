package people

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sealing"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// SealingKeys has the key that secrets are stored encrypted with.
type SealingKeys interface {
	// MakeSealingKey returns the cluster's key, a new one if there is none.
	MakeSealingKey(ctx context.Context) (*sealing.Key, error)
	// FindSealingKey returns the key with an id, nil when no node has it.
	FindSealingKey(ctx context.Context, id sealing.ID) (*sealing.Key, error)
}

// seal encrypts a secret; empty stays empty.
func (s *Service) seal(ctx context.Context, purpose, secret string) ([]byte, error) {
	if secret == "" {
		return nil, nil
	}
	key, err := s.keys.MakeSealingKey(ctx)
	if err != nil {
		return nil, endpoint.Problem(http.StatusServiceUnavailable, "the secret cannot be encrypted, because other nodes do not respond; try again in a few seconds")
	}
	return key.Seal(purpose, []byte(secret)), nil
}

// unseal returns a secret that seal encrypted.
func (s *Service) unseal(ctx context.Context, purpose string, sealed []byte) (string, error) {
	if len(sealed) == 0 {
		return "", nil
	}
	id, err := sealing.KeyOf(sealed)
	if err != nil {
		return "", err
	}
	key, err := s.keys.FindSealingKey(ctx, id)
	if err != nil {
		return "", err
	}
	if key == nil {
		return "", endpoint.Problem(http.StatusServiceUnavailable, "the stored secret cannot be decrypted, for example after a restore; an owner has to enter it again")
	}
	secret, err := key.Open(purpose, sealed)
	return string(secret), err
}

// GroupRole is the role of a provider's group.
type GroupRole struct {
	Group string `json:"group,omitempty" maxLength:"1000" doc:"The provider's name for the group, or *@example.com for everybody with a verified address at that domain; absent: everybody who signs in there, and at a provider that the public shares, once an owner has approved them."`
	RoleFields
}

// ProviderFields configure where people sign in instead.
type ProviderFields struct {
	Title    string      `json:"title,omitempty" maxLength:"100" doc:"Name on the button; default: the provider's name."`
	Issuer   string      `json:"issuer,omitempty" maxLength:"2048" doc:"Address of an OpenID Connect provider, exactly as the provider gives it. If left out, a proxy signs people in and identifies them in a request header."`
	ClientID string      `json:"client_id,omitempty" maxLength:"1000" doc:"Id under which this server is registered with the provider."`
	Scopes   []string    `json:"scopes,omitempty" maxItems:"20" doc:"Scopes to request besides openid; default: profile and email."`
	Groups   string      `json:"groups,omitempty" maxLength:"200" doc:"Claim, or header of the proxy, that contains the person's groups, such as groups or realm_access.roles."`
	Roles    []GroupRole `json:"roles,omitempty" maxItems:"200" doc:"Roles by group, updated at each sign-in. If left out, only existing users can sign in, and they keep their roles."`
	Trusted  bool        `json:"trust_addresses,omitempty" doc:"Treat addresses as confirmed if the provider does not say whether they are."`
	Only     bool        `json:"only,omitempty" doc:"Do not let anybody sign in with a password or a passkey. API tokens still work, so you can sign in with one if the provider fails."`
	Header   string      `json:"header,omitempty" maxLength:"100" pattern:"^[A-Za-z0-9-]*$" doc:"Header with the e-mail address or name of the person whom a proxy has signed in."`
	Networks []string    `json:"networks,omitempty" maxItems:"100" doc:"Networks that the proxy connects from, such as 10.1.2.3/32. The header is ignored in requests from elsewhere."`
}

// ProviderBody is a provider as the API returns it, without its secret.
type ProviderBody struct {
	Name string `json:"name"`
	ProviderFields
	HasSecret     bool   `json:"has_client_secret"`
	Redirect      string `json:"redirect_url" doc:"Address that the provider sends people back to. Register it with the provider."`
	NeedsApproval bool   `json:"needs_approval,omitempty" doc:"Anybody can have an account at this provider, so new people get the roles for everybody only once an owner approves them; see GET /v1/applicants."`
	endpoint.Changed
}

type putProviderInputBody struct {
	ProviderFields
	Secret *string `json:"client_secret,omitempty" maxLength:"1000" doc:"If left out, the current one is kept; empty: none."`
}

type listProvidersOutput struct {
	Body struct {
		Providers []ProviderBody `json:"providers" doc:"Sorted by name."`
	}
}

func (s *Service) registerProviderSettings(to *endpoint.Operations) {
	s.registerApplicants(to)
	endpoint.Register(to, endpoint.Operation(
		"list-providers", "GET /v1/providers", "providers",
		"List the providers for single sign-on",
	), func(ctx context.Context, _ *struct{}) (*listProvidersOutput, error) {
		return endpoint.ListAll(s.Core, state.Providers, showProvider(ctx), func(out *listProvidersOutput) *[]ProviderBody { return &out.Body.Providers })(ctx, nil)
	})
	get := func(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[ProviderBody], error) {
		return endpoint.GetOne(s.Core, "provider", state.GetProvider, showProvider(ctx))(ctx, in)
	}
	endpoint.Register(to, endpoint.Operation(
		"get-provider", "GET /v1/providers/{name}", "providers",
		"Show a provider",
	), get)
	endpoint.Register(to, endpoint.Operation(
		"put-provider", "PUT /v1/providers/{name}", "providers",
		"Let people sign in with a provider, or through a proxy",
	),
		endpoint.PutOne(s.Core, "PUT /v1/providers", s.putProvider, get))
	remove := endpoint.Operation(
		"delete-provider", "DELETE /v1/providers/{name}", "providers",
		"Delete a provider; its users are kept",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, endpoint.DeleteOne(s.Core, "DELETE /v1/providers", func(name string, expected *feedpb.Revision) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_DeleteProvider{DeleteProvider: &statepb.DeleteProvider{Name: name, Expected: expected}}}
	}))
}

func showProvider(ctx context.Context) endpoint.ShowFunc[state.Provider, ProviderBody] {
	origin := endpoint.CallerOf(ctx).Origin()
	return func(view *catalog.View, p *state.Provider) (ProviderBody, error) {
		body := ProviderBody{Name: p.GetName(), HasSecret: len(p.GetSecret()) > 0, Redirect: redirectOf(origin, p.GetName()), Changed: endpoint.ChangedOf(view.Actors, p, p.Revision), ProviderFields: ProviderFields{
			Title: p.GetTitle(), Issuer: p.GetIssuer(), ClientID: p.GetClient(), Scopes: p.GetScopes(), Groups: p.GetGroups(), Trusted: p.GetTrusted(), Only: p.GetOnly(), Header: p.GetHeader(), Networks: p.GetNetworks(),
		}}
		body.NeedsApproval = needsApproval(p.Provider)
		for _, g := range p.GetRoles() {
			body.Roles = append(body.Roles, GroupRole{g.GetGroup(), showRole(g.GetRole())})
		}
		return body, nil
	}
}

func (s *Service) putProvider(ctx context.Context, in *endpoint.PutInput[putProviderInputBody], expected *feedpb.Revision) (*statepb.Operation, error) {
	f := &in.Body
	p := &statepb.Provider{
		Name: in.Name, Issuer: f.Issuer, Client: f.ClientID, Scopes: f.Scopes, Groups: f.Groups, Trusted: f.Trusted, Only: f.Only, Header: f.Header,
	}
	title, wrong := link.CleanText("title", f.Title, 100)
	if wrong != nil {
		return nil, wrong
	}
	p.Title = title
	if err := s.checkProvider(f, p); err != nil {
		return nil, err
	}
	d, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		for _, g := range f.Roles {
			roles, err := s.roles(d, r, "", []RoleFields{g.RoleFields})
			if err != nil {
				return err
			}
			p.Roles = append(p.Roles, &statepb.GroupRole{Group: g.Group, Role: roles[0]})
		}
		old, err := state.GetProvider(r, in.Name)
		if err == nil && f.Secret == nil && old != nil && len(old.GetSecret()) > 0 && old.GetIssuer() != p.GetIssuer() {
			err = endpoint.FieldProblem(http.StatusUnprocessableEntity, "client_secret", "", "was saved for the previous address; enter the one for the new address")
		}
		return err
	}); err != nil {
		return nil, err
	}
	if f.Secret != nil {
		if p.Secret, err = s.seal(ctx, "provider "+in.Name, *f.Secret); err != nil {
			return nil, err
		}
	}
	return &statepb.Operation{Operation: &statepb.Operation_PutProvider{PutProvider: &statepb.PutProvider{Provider: p, Expected: expected, KeepSecret: f.Secret == nil}}}, nil
}

// checkProvider checks the fields that say how people are signed in.
func (s *Service) checkProvider(f *putProviderInputBody, p *statepb.Provider) error {
	wrong := func(field, value, message string) error {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, field, value, message)
	}
	for i, g := range f.Roles {
		if strings.HasPrefix(g.Group, domainGroup) && domainOf(g.Group) == "" {
			return wrong(fmt.Sprintf("roles[%d].group", i), g.Group, "is not a domain of e-mail addresses; write it like *@example.com")
		}
	}
	if (f.Issuer == "") == (f.Header == "") {
		return wrong("issuer", f.Issuer, "or header must be specified, but not both")
	}
	if f.Issuer != "" {
		at, err := url.Parse(f.Issuer)
		switch {
		case err != nil || at.Host == "" || at.User != nil || at.RawQuery != "" || at.Fragment != "" || at.Scheme != "https" && at.Scheme != "http":
			return wrong("issuer", f.Issuer, "is not an address like https://login.example.com")
		case at.Scheme == "http" && s.serviceAddresses == nil:
			return wrong("issuer", f.Issuer, "must begin with https://; to allow http:// on your own network, start the nodes with --private-services yes")
		case f.ClientID == "":
			return wrong("client_id", "", "is missing; the provider gives you one when you register this server there")
		case len(f.Networks) > 0:
			return wrong("networks", "", "are only for a proxy; leave them out")
		}
		return nil
	}
	if len(f.Networks) == 0 {
		return wrong("networks", "", "must say where the proxy connects from; otherwise anybody could send the header")
	}
	for _, text := range f.Networks {
		network, err := auth.ParseNetwork(text)
		if err != nil {
			return wrong("networks", text, err.Error())
		}
		p.Networks = append(p.Networks, network.String())
	}
	return nil
}
