package people

import (
	"math"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// TokenFields are the fields of a token that a request may give.
type TokenFields struct {
	Name      string     `json:"name" minLength:"1" maxLength:"100" doc:"Purpose of the token, for display."`
	Scopes    []string   `json:"scopes,omitempty" minItems:"1" maxItems:"11" uniqueItems:"true" enum:"links:read,links:write,filters:push,platforms:write,fleet:read,clicks:read,sales:write,customers:read,customers:write,backup,admin" doc:"Scopes of the token; default: links:read and links:write. admin includes all others."`
	Domains   []string   `json:"domains,omitempty" maxItems:"100" doc:"Limits the token to these domains, which is possible only with the scopes links:read, links:write, clicks:read, sales:write, customers:read and customers:write; default: all domains."`
	Space     string     `json:"space,omitempty" maxLength:"63" doc:"Limits the token to the links in this space, which is possible only with the scopes links:read, links:write, clicks:read and sales:write. The numbers of the orders that it reports count separately from those of other spaces."`
	ExpiresIn int        `json:"expires_in,omitempty" minimum:"1" maximum:"3153600000" doc:"Seconds until it expires; default: never."`
	ExpiresAt *time.Time `json:"expires_at,omitempty" doc:"When it expires, instead of expires_in."`
	Rate      float64    `json:"rate,omitempty" minimum:"0.01" maximum:"1000000" doc:"Rate limit on each node, in requests per second; requests beyond it get 429; default: none."`
	Burst     int        `json:"burst,omitempty" minimum:"1" maximum:"1000000" doc:"Number of requests allowed at once before the rate applies; default: twice the rate."`
	Token     string     `json:"token,omitempty" minLength:"32" maxLength:"256" doc:"Value of the token, which must be chosen at random; default: a new one is generated. If a token already has this value, its fields are replaced by those of the request."`
	Own       bool       `json:"own,omitempty" doc:"Whether the token is yours rather than a service's. Only owners with access to everything can create tokens for services; for others it is always true."`
}

// maxTokenLife is how far in the future a token may expire.
const maxTokenLife = 100 * 365 * 24 * time.Hour

// token returns the token that the fields describe, without id and hash.
func (f *TokenFields) token(checker *catalog.Checker, now time.Time) (token *statepb.Token, err error) {
	if _, problem := link.CleanText("name", f.Name, 100); problem != nil {
		return nil, problem
	}
	token = &statepb.Token{Name: f.Name, Scopes: f.Scopes, Space: f.Space, Rate: f.Rate, Burst: uint32(f.Burst)}
	if len(f.Scopes) == 0 {
		token.Scopes = endpoint.Strings([]auth.Scope{auth.LinksRead, auth.LinksWrite})
	}
	token.Domains, err = f.domains(checker)
	if err != nil {
		return nil, err
	}
	if err := state.GrantOf(token).Check(); err != nil {
		return nil, endpoint.InvalidField("domains", "", "cannot be combined with the scopes: "+err.Error())
	}
	if err := checkTokenSpace(checker, token); err != nil {
		return nil, err
	}
	token.ExpiresAt, err = f.end(now)
	if err != nil {
		return nil, err
	}
	if f.Burst != 0 && f.Rate == 0 {
		return nil, endpoint.InvalidField("burst", "", "requires a rate")
	}
	if f.Rate != 0 && f.Burst == 0 {
		token.Burst = uint32(max(1, math.Ceil(2*f.Rate)))
	}
	return token, nil
}

// domains returns the domains that the token is limited to, each once.
func (f *TokenFields) domains(checker *catalog.Checker) ([]string, error) {
	var domains []string
	for _, name := range f.Domains {
		domain, err := link.ParseDomain(name)
		if err != nil {
			return nil, err
		}
		if _, known := checker.Domains[domain]; !known {
			return nil, endpoint.InvalidField("domains", name,
				"is not registered; GET /v1/domains lists the registered domains")
		}
		if !slices.Contains(domains, string(domain)) {
			domains = append(domains, string(domain))
		}
	}
	return domains, nil
}

// end returns when the token expires, in Unix nanoseconds; 0 means never.
func (f *TokenFields) end(now time.Time) (int64, error) {
	switch {
	case f.ExpiresIn != 0 && f.ExpiresAt != nil:
		return 0, endpoint.InvalidField("expires_in", "", "and expires_at cannot be used together; choose one")
	case f.ExpiresIn != 0:
		return now.Add(time.Duration(f.ExpiresIn) * time.Second).UnixNano(), nil
	case f.ExpiresAt == nil:
		return 0, nil
	case !f.ExpiresAt.After(now):
		return 0, endpoint.InvalidField("expires_at", f.ExpiresAt.Format(time.RFC3339),
			"is in the past; use a time in the future, or leave it out")
	case f.ExpiresAt.After(now.Add(maxTokenLife)):
		return 0, endpoint.InvalidField("expires_at", f.ExpiresAt.Format(time.RFC3339),
			"is more than 100 years ahead; leave it out for a token that never expires")
	}
	return f.ExpiresAt.UnixNano(), nil
}

// checkTokenSpace refuses to limit a token to a space that its maker does not know, or with scopes that are about more.
func checkTokenSpace(checker *catalog.Checker, token *statepb.Token) error {
	space := token.GetSpace()
	if space == "" {
		return nil
	}
	if checker.ShowSpace(space) == "" || !checker.Grant.SeesSpace(space) {
		return endpoint.InvalidField("space", space, "is not a space; GET /v1/spaces lists them")
	}
	if !state.GrantOf(token).FitsSpace() {
		return endpoint.InvalidField("space", "",
			"cannot be combined with these scopes; a token for a space can only read and change links, see figures and report orders")
	}
	return nil
}
