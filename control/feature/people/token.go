package people

import (
	"bytes"
	"cmp"
	"context"
	"math"
	"net/http"
	"slices"
	"time"
	"unicode/utf8"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// TokenBody is a token as the API returns it; its text is never shown again.
type TokenBody struct {
	ID        string    `json:"id"`
	Name      string    `json:"name" doc:"Purpose of the token, for display."`
	CreatedAt time.Time `json:"created_at"`
	CreatedBy string    `json:"created_by" doc:"Id of the user or token that created it."`
	Creator   string    `json:"created_by_name,omitempty" doc:"Name of the user or token, even after removal; absent: the name has been erased."`
	UserName  string    `json:"user_name,omitempty" doc:"Name of the user."`
	User      string    `json:"user,omitempty" doc:"Id of the user that the token belongs to. The token never has more rights than they do, and stops working when they leave. Absent: it belongs to a service."`
	TokenRights
	ExpiresAt  *time.Time `json:"expires_at,omitempty" doc:"When it expires; absent: never."`
	LastUsedAt *time.Time `json:"last_used_at,omitempty" doc:"Accurate to about a minute; absent: not used yet."`
	Rotated    bool       `json:"rotated,omitempty" doc:"Whether its value has been replaced since it was created."`
}

// TokenRights are the rights and limits of a token.
type TokenRights struct {
	Scopes  []string `json:"scopes" doc:"Scopes of the token."`
	Domains []string `json:"domains" doc:"Domains that it is limited to; empty: all."`
	Space   string   `json:"space,omitempty" doc:"Space that it is limited to; absent: none."`
	Rate    float64  `json:"rate,omitempty" doc:"Rate limit on each node, in requests per second; absent: none."`
	Burst   int      `json:"burst,omitempty" doc:"Number of requests allowed at once before the rate applies."`
}

func rightsOf(t *statepb.Token, grant auth.Grant) TokenRights {
	return TokenRights{
		Scopes: endpoint.Strings(grant.Scopes), Domains: append([]string{}, grant.Domains...), Space: grant.Space,
		Rate: t.GetRate(), Burst: int(t.GetBurst()),
	}
}

func showToken(t *statepb.Token, names map[string]string) TokenBody {
	return TokenBody{
		ID: t.GetId(), Name: t.GetName(), CreatedAt: time.Unix(0, t.GetCreatedAt()).UTC(), CreatedBy: t.GetCreatedBy(), Creator: names[t.GetCreatedBy()],
		User: t.GetUser(), UserName: names[t.GetUser()],
		TokenRights: rightsOf(t, state.GrantOf(t)), ExpiresAt: endpoint.OptionalTime(t.GetExpiresAt()), LastUsedAt: endpoint.OptionalTime(t.GetLastUsedAt()),
		Rotated: t.GetId() != auth.ID(t.GetHash()),
	}
}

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

// token returns the token that the fields describe, without id and hash.
func (f *TokenFields) token(d *catalog.Checker, now time.Time) (*statepb.Token, error) {
	if _, wrong := link.CleanText("name", f.Name, 100); wrong != nil {
		return nil, wrong
	}
	t := &statepb.Token{Name: f.Name, Scopes: f.Scopes, Space: f.Space, Rate: f.Rate, Burst: uint32(f.Burst)}
	if len(f.Scopes) == 0 {
		t.Scopes = endpoint.Strings([]auth.Scope{auth.LinksRead, auth.LinksWrite})
	}
	for _, name := range f.Domains {
		domain, err := link.ParseDomain(name)
		if err != nil {
			return nil, err
		}
		if _, ok := d.Domains[domain]; !ok {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "domains", name, "is not registered; GET /v1/domains lists the registered domains")
		}
		if !slices.Contains(t.Domains, string(domain)) {
			t.Domains = append(t.Domains, string(domain))
		}
	}
	if err := state.GrantOf(t).Check(); err != nil {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "domains", "", "cannot be combined with the scopes: "+err.Error())
	}
	if err := checkTokenSpace(d, t); err != nil {
		return nil, err
	}
	expires := f.ExpiresAt
	switch {
	case f.ExpiresIn != 0 && expires != nil:
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "expires_in", "", "and expires_at cannot be used together; choose one")
	case f.ExpiresIn != 0:
		at := now.Add(time.Duration(f.ExpiresIn) * time.Second)
		expires = &at
	case expires != nil && !expires.After(now):
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "expires_at", expires.Format(time.RFC3339), "is in the past; use a time in the future, or leave it out")
	case expires != nil && expires.After(now.Add(maxTokenLife)):
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "expires_at", expires.Format(time.RFC3339), "is more than 100 years ahead; leave it out for a token that never expires")
	}
	if expires != nil {
		t.ExpiresAt = expires.UnixNano()
	}
	if f.Burst != 0 && f.Rate == 0 {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "burst", "", "requires a rate")
	}
	if f.Rate != 0 && f.Burst == 0 {
		t.Burst = uint32(max(1, math.Ceil(2*f.Rate)))
	}
	return t, nil
}

// checkTokenSpace refuses to limit a token to a space that its maker does not know, or with scopes that are about more.
func checkTokenSpace(d *catalog.Checker, t *statepb.Token) error {
	space := t.GetSpace()
	if space == "" {
		return nil
	}
	if d.ShowSpace(space) == "" || !d.Grant.SeesSpace(space) {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, "space", space, "is not a space; GET /v1/spaces lists them")
	}
	if !state.GrantOf(t).FitsSpace() {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, "space", "", "cannot be combined with these scopes; a token for a space can only read and change links, see figures and report orders")
	}
	return nil
}

// maxTokenLife is how far in the future a token may expire.
const maxTokenLife = 100 * 365 * 24 * time.Hour

type listTokensOutput struct {
	Body struct {
		Tokens []TokenBody `json:"tokens" doc:"Oldest first."`
	}
}

type createTokenInput struct {
	endpoint.WriteInput
	Body    TokenFields
	RawBody []byte
}

// newTokenBody is a token that was just created, with its text.
type newTokenBody struct {
	TokenBody
	Token string `json:"token" doc:"The token. It is not shown again."`
}

// TokenPath names one token.
type TokenPath struct {
	ID string `path:"id" maxLength:"64" doc:"The token's id."`
}

type tokenOutput struct {
	Body TokenBody
}

type changeTokenInput struct {
	TokenPath
	endpoint.WriteInput
}

func (s *Service) registerTokens(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-token", "POST /v1/tokens", "tokens",
		"Create a token",
	)
	create.DefaultStatus = http.StatusCreated
	endpoint.Register(to, create, s.createToken)
	endpoint.Register(to, endpoint.Operation(
		"list-tokens", "GET /v1/tokens", "tokens",
		"List the tokens",
	), s.listTokens)
	endpoint.Register(to, endpoint.Operation(
		"get-token", "GET /v1/tokens/{id}", "tokens",
		"Show a token",
	), s.getToken)
	endpoint.Register(to, endpoint.Operation(
		"rotate-token", "POST /v1/tokens/{id}/rotate", "tokens",
		"Replace a token's value; the old one stops working immediately",
	), s.rotateToken)
	revoke := endpoint.Operation(
		"revoke-token", "DELETE /v1/tokens/{id}", "tokens",
		"Revoke a token",
	)
	revoke.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, revoke, s.revokeToken)
}

func (s *Service) createToken(ctx context.Context, in *createTokenInput) (*endpoint.Created[newTokenBody], error) {
	if in.IdempotencyKey != "" {
		return nil, errShownOnce
	}
	d, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	made, err := in.Body.token(d, now)
	if err != nil {
		return nil, err
	}
	if c := endpoint.CallerOf(ctx); c.User() != nil && (in.Body.Own || !c.Grant().Has(auth.Admin)) {
		made.User = c.ID()
	} else if in.Body.Own {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "own", "true", "is for users who have signed in; leave it out")
	}
	text := cmp.Or(in.Body.Token, auth.NewToken())
	if err := auth.CheckChosen(text); err != nil {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "token", "", "cannot be used: "+err.Error())
	}
	made.Hash = auth.Hash(text)
	made.Id = auth.ID(made.GetHash())
	r := endpoint.NewRequest(in.WriteInput, http.StatusCreated)
	result, err := s.ProposeFor(ctx, r, 0, func() ([]*statepb.Operation, error) { return s.putToken(ctx, made) })
	if err != nil {
		return nil, err
	}
	for _, out := range result.GetOutcomes() {
		if err := state.Refused(out); err != nil {
			return nil, err
		}
	}
	w := s.Finish(ctx, r, feed.ToRevision(result.GetOutcomes()[0].GetRevision()))
	w.ETag = ""
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	made.CreatedAt, made.CreatedBy = now.UnixNano(), endpoint.Actor(ctx) // approximately what the state stores
	return endpoint.AnswerCreated(w, newTokenBody{TokenBody: showToken(made, names), Token: text}, "tokens", made.GetId()), nil
}

// putToken returns the operations that store a token, in place of the one that has the same text.
func (s *Service) putToken(ctx context.Context, made *statepb.Token) (ops []*statepb.Operation, err error) {
	put := &statepb.Operation{Operation: &statepb.Operation_PutToken{PutToken: &statepb.PutToken{Token: made}}}
	var old *statepb.Token
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		old, err = state.FindToken(r, made.GetId())
		return err
	})
	if err != nil || old == nil {
		return []*statepb.Operation{put}, err
	}
	if !bytes.Equal(old.GetHash(), made.GetHash()) || old.GetSession() != nil || old.GetUser() != made.GetUser() {
		return nil, endpoint.Problem(http.StatusConflict, "the token's value was used before and has been replaced since, or belongs to somebody else; choose another")
	}
	made.LastUsedAt = old.GetLastUsedAt()
	return []*statepb.Operation{{Operation: &statepb.Operation_DeleteToken{DeleteToken: &statepb.DeleteToken{Id: old.GetId()}}}, put}, nil
}

func (s *Service) listTokens(ctx context.Context, _ *struct{}) (*listTokensOutput, error) {
	out := &listTokensOutput{}
	out.Body.Tokens = []TokenBody{}
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		tokens, err := state.Tokens(r)
		for _, t := range tokens {
			if t.GetSession() == nil && mayManage(ctx, t) {
				out.Body.Tokens = append(out.Body.Tokens, showToken(t, names))
			}
		}
		return err
	})
	return out, err
}

// errShownOnce refuses idempotency keys: repeating the request could not show the token again.
var errShownOnce = endpoint.Problem(http.StatusBadRequest, "Idempotency-Key: a token is shown only once, so creating it cannot be retried; leave the header out")

// mayManage reports whether a token is the caller's own, or they manage all.
func mayManage(ctx context.Context, t *statepb.Token) bool {
	c := endpoint.CallerOf(ctx)
	return c.Grant().Has(auth.Admin) || c.User() != nil && t.GetUser() == c.ID()
}

func (s *Service) readToken(ctx context.Context, id string) (token *statepb.Token, err error) {
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		token, err = state.FindToken(r, id)
		return err
	})
	switch {
	case err != nil:
		return nil, err
	case token == nil || token.GetSession() != nil || !mayManage(ctx, token):
		return nil, endpoint.Problem(http.StatusNotFound, "there is no token "+id+"; GET /v1/tokens lists them")
	}
	return token, nil
}

func (s *Service) getToken(ctx context.Context, in *TokenPath) (*tokenOutput, error) {
	token, err := s.readToken(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	names, err := s.Actors(ctx)
	return &tokenOutput{Body: showToken(token, names)}, err
}

func (s *Service) rotateToken(ctx context.Context, in *changeTokenInput) (*endpoint.Output[newTokenBody], error) {
	if in.IdempotencyKey != "" {
		return nil, errShownOnce
	}
	token, err := s.readToken(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	names, err := s.Actors(ctx) // before the change: the caller may rotate their own token
	if err != nil {
		return nil, err
	}
	text := auth.NewToken()
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK)
	_, w, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_RotateToken{
		RotateToken: &statepb.RotateToken{Id: in.ID, Hash: auth.Hash(text)},
	}})
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	return endpoint.Answer(w, newTokenBody{TokenBody: showToken(token, names), Token: text}), nil
}

func (s *Service) revokeToken(ctx context.Context, in *changeTokenInput) (*endpoint.ChangeResult, error) {
	if !utf8.ValidString(in.ID) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no such token")
	}
	if !endpoint.CallerOf(ctx).Grant().Has(auth.Admin) {
		if _, err := s.readToken(ctx, in.ID); err != nil {
			return nil, err
		}
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/tokens", in.ID)
	_, w, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_DeleteToken{
		DeleteToken: &statepb.DeleteToken{Id: in.ID},
	}})
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	return &w, nil
}
