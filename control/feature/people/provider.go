package people

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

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
	Scopes   []string    `json:"scopes,omitempty" maxItems:"20" doc:"Scopes to request besides openid; default: profile, email, and the scope that is called like the groups' claim if the provider offers one."`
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
		Providers  []ProviderBody `json:"providers" doc:"Sorted by name."`
		ConsoleURL string         `json:"console_url" doc:"What the redirect URLs of all providers begin with."`
	}
}

func (s *Service) registerProviderSettings(to *endpoint.Operations) {
	s.registerApplicants(to)
	s.registerProviderTests(to)
	endpoint.Register(to, endpoint.Operation(
		"list-providers", "GET /v1/providers", "providers",
		"List the providers for single sign-on",
	), func(ctx context.Context, _ *struct{}) (*listProvidersOutput, error) {
		field := func(out *listProvidersOutput) *[]ProviderBody { return &out.Body.Providers }
		out, err := endpoint.ListAll(s.Core, state.Providers, showProvider(ctx), field)(ctx, nil)
		if err != nil {
			return nil, err
		}
		out.Body.ConsoleURL = endpoint.CallerOf(ctx).Origin()
		return out, nil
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
	endpoint.Register(to, remove, endpoint.DeleteOne(s.Core, "DELETE /v1/providers", deleteProvider))
}

func showProvider(ctx context.Context) endpoint.ShowFunc[state.Provider, ProviderBody] {
	origin := endpoint.CallerOf(ctx).Origin()
	return func(view *catalog.View, provider *state.Provider) (ProviderBody, error) {
		return ProviderBody{
			Name:           provider.GetName(),
			ProviderFields: providerFields(provider),
			HasSecret:      len(provider.GetSecret()) > 0,
			Redirect:       redirectOf(origin, provider.GetName()),
			NeedsApproval:  account.NeedsApproval(provider.Provider),
			Changed:        endpoint.ChangedOf(view.Actors, provider, provider.Revision),
		}, nil
	}
}

func providerFields(provider *state.Provider) ProviderFields {
	fields := ProviderFields{
		Title:    provider.GetTitle(),
		Issuer:   provider.GetIssuer(),
		ClientID: provider.GetClient(),
		Scopes:   provider.GetScopes(),
		Groups:   provider.GetGroups(),
		Trusted:  provider.GetTrusted(),
		Only:     provider.GetOnly(),
		Header:   provider.GetHeader(),
		Networks: provider.GetNetworks(),
	}
	for _, entry := range provider.GetRoles() {
		fields.Roles = append(fields.Roles, GroupRole{Group: entry.GetGroup(), RoleFields: showRole(entry.GetRole())})
	}
	return fields
}

func deleteProvider(name string, expected *feedpb.Revision) *statepb.Operation {
	remove := &statepb.DeleteProvider{Name: name, Expected: expected}
	return &statepb.Operation{Operation: &statepb.Operation_DeleteProvider{DeleteProvider: remove}}
}

func (s *Service) putProvider(
	ctx context.Context, in *endpoint.PutInput[putProviderInputBody], expected *feedpb.Revision,
) (*statepb.Operation, error) {
	provider, err := s.checkProvider(in.Name, &in.Body.ProviderFields)
	if err != nil {
		return nil, err
	}
	provider.Roles, err = s.checkGroupRoles(ctx, in.Body.Roles)
	if err != nil {
		return nil, err
	}
	keepsSecret := in.Body.Secret == nil
	if keepsSecret {
		err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error { return checkKeptSecret(r, provider) })
	} else {
		provider.Secret, err = s.seal(ctx, "provider "+in.Name, *in.Body.Secret)
	}
	if err != nil {
		return nil, err
	}
	put := &statepb.PutProvider{Provider: provider, Expected: expected, KeepSecret: keepsSecret}
	return &statepb.Operation{Operation: &statepb.Operation_PutProvider{PutProvider: put}}, nil
}

// checkKeptSecret refuses to send a stored secret to another issuer than the one that it was entered for.
func checkKeptSecret(r raftstore.Reader, provider *statepb.Provider) error {
	old, err := state.GetProvider(r, provider.GetName())
	if err != nil || old == nil || len(old.GetSecret()) == 0 || old.GetIssuer() == provider.GetIssuer() {
		return err
	}
	return endpoint.InvalidField("client_secret", "",
		"was saved for the previous address; enter the one for the new address")
}

func (s *Service) checkGroupRoles(ctx context.Context, given []GroupRole) ([]*statepb.GroupRole, error) {
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]*statepb.GroupRole, error) {
		var entries []*statepb.GroupRole
		for _, entry := range given {
			role, err := entry.check(checker, r, "")
			if err != nil {
				return nil, err
			}
			entries = append(entries, &statepb.GroupRole{Group: entry.Group, Role: role})
		}
		return entries, nil
	})
}

// checkProvider returns a provider as it is stored, without its roles and its secret.
func (s *Service) checkProvider(name string, fields *ProviderFields) (*statepb.Provider, error) {
	title, problem := link.CleanText("title", fields.Title, 100)
	if problem != nil {
		return nil, problem
	}
	for i, entry := range fields.Roles {
		if account.IsMistypedDomain(entry.Group) {
			return nil, endpoint.InvalidField(fmt.Sprintf("roles[%d].group", i), entry.Group,
				"is not a domain of e-mail addresses; write it like *@example.com")
		}
	}
	provider := &statepb.Provider{
		Name:    name,
		Title:   title,
		Issuer:  fields.Issuer,
		Client:  fields.ClientID,
		Scopes:  fields.Scopes,
		Groups:  fields.Groups,
		Trusted: fields.Trusted,
		Only:    fields.Only,
		Header:  fields.Header,
	}
	var err error
	switch {
	case (fields.Issuer == "") == (fields.Header == ""):
		err = endpoint.InvalidField("issuer", fields.Issuer, "or header must be specified, but not both")
	case fields.Issuer != "":
		err = s.checkOpenID(fields)
	default:
		provider.Networks, err = checkProxyNetworks(fields.Networks)
	}
	return provider, err
}

// checkOpenID checks the fields of a provider of OpenID Connect.
func (s *Service) checkOpenID(fields *ProviderFields) error {
	issuer, err := url.Parse(fields.Issuer)
	switch {
	case err != nil || !isPlainWebAddress(issuer):
		return endpoint.InvalidField("issuer", fields.Issuer, "is not an address like https://login.example.com")
	case strings.Contains(issuer.Path, "/.well-known/"):
		return endpoint.InvalidField("issuer", fields.Issuer,
			"is the address of the provider's description; open it, and enter the issuer that it names")
	case issuer.Scheme == "http" && s.serviceAddresses == nil:
		return endpoint.InvalidField("issuer", fields.Issuer,
			"must begin with https://; to allow http:// on your own network, start the nodes with --private-services yes")
	case fields.ClientID == "":
		return endpoint.InvalidField("client_id", "",
			"is missing; the provider gives you one when you register this server there")
	case len(fields.Networks) > 0:
		return endpoint.InvalidField("networks", "", "are only for a proxy; leave them out")
	}
	return nil
}

// isPlainWebAddress reports whether a URL has a host and perhaps a path, and nothing else.
func isPlainWebAddress(address *url.URL) bool {
	isWeb := address.Scheme == "https" || address.Scheme == "http"
	return isWeb && address.Host != "" && address.User == nil && address.RawQuery == "" && address.Fragment == ""
}

// checkProxyNetworks returns the networks that a proxy connects from as they are stored.
func checkProxyNetworks(texts []string) ([]string, error) {
	if len(texts) == 0 {
		return nil, endpoint.InvalidField("networks", "",
			"must say where the proxy connects from; otherwise anybody could send the header")
	}
	var networks []string
	for _, text := range texts {
		network, err := auth.ParseNetwork(text)
		if err != nil {
			return nil, endpoint.InvalidField("networks", text, err.Error())
		}
		networks = append(networks, network.String())
	}
	return networks, nil
}
