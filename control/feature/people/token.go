package people

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"time"
	"unicode/utf8"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/state"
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

func showToken(token *statepb.Token, names map[string]string) TokenBody {
	return TokenBody{
		ID:          token.GetId(),
		Name:        token.GetName(),
		CreatedAt:   endpoint.Time(token.GetCreatedAt()),
		CreatedBy:   token.GetCreatedBy(),
		Creator:     names[token.GetCreatedBy()],
		User:        token.GetUser(),
		UserName:    names[token.GetUser()],
		TokenRights: rightsOf(token, state.GrantOf(token)),
		ExpiresAt:   endpoint.OptionalTime(token.GetExpiresAt()),
		LastUsedAt:  endpoint.OptionalTime(token.GetLastUsedAt()),
		Rotated:     token.GetId() != auth.ID(token.GetHash()),
	}
}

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
	token, text, err := s.newToken(ctx, &in.Body)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusCreated)
	build := func() ([]*statepb.Operation, error) { return s.replaceToken(ctx, token) }
	result, err := s.ProposeFor(ctx, request, 0, build)
	if err != nil {
		return nil, err
	}
	for _, outcome := range result.GetOutcomes() {
		if err := state.Refused(outcome); err != nil {
			return nil, err
		}
	}
	answer := s.Finish(ctx, request, feed.ToRevision(result.GetOutcomes()[0].GetRevision()))
	answer.ETag = ""
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	// This is approximately what the state has stored.
	token.CreatedAt = time.Now().UnixNano()
	token.CreatedBy = endpoint.Actor(ctx)
	body := newTokenBody{TokenBody: showToken(token, names), Token: text}
	return endpoint.AnswerCreated(answer, body, "tokens", token.GetId()), nil
}

// newToken returns the token that the caller asks for, and its text.
func (s *Service) newToken(ctx context.Context, fields *TokenFields) (*statepb.Token, string, error) {
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, "", err
	}
	token, err := fields.token(checker, time.Now())
	if err != nil {
		return nil, "", err
	}
	caller := endpoint.CallerOf(ctx)
	if caller.User() == nil && fields.Own {
		return nil, "", endpoint.InvalidField("own", "true", "is for users who have signed in; leave it out")
	}
	if caller.User() != nil && (fields.Own || !caller.Grant().Has(auth.Admin)) {
		token.User = caller.ID()
	}
	text := cmp.Or(fields.Token, auth.NewToken())
	if err := auth.CheckChosen(text); err != nil {
		return nil, "", endpoint.InvalidField("token", "", "cannot be used: "+err.Error())
	}
	token.Hash = auth.Hash(text)
	token.Id = auth.ID(token.GetHash())
	return token, text, nil
}

// replaceToken returns the operations that store a token, in place of the one that has the same text.
func (s *Service) replaceToken(ctx context.Context, token *statepb.Token) ([]*statepb.Operation, error) {
	old, err := s.findToken(ctx, token.GetId())
	if err != nil || old == nil {
		return []*statepb.Operation{putTokenOperation(token)}, err
	}
	if !bytes.Equal(old.GetHash(), token.GetHash()) || old.GetSession() != nil || old.GetUser() != token.GetUser() {
		return nil, endpoint.Problem(http.StatusConflict,
			"the token's value was used before and has been replaced since, or belongs to somebody else; choose another")
	}
	token.LastUsedAt = old.GetLastUsedAt()
	return []*statepb.Operation{deleteTokenOperation(old.GetId()), putTokenOperation(token)}, nil
}

func putTokenOperation(token *statepb.Token) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PutToken{PutToken: &statepb.PutToken{Token: token}}}
}

func deleteTokenOperation(id string) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_DeleteToken{DeleteToken: &statepb.DeleteToken{Id: id}}}
}

func (s *Service) listTokens(ctx context.Context, _ *struct{}) (*listTokensOutput, error) {
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	tokens, err := endpoint.Latest(ctx, s.Core, state.Tokens)
	if err != nil {
		return nil, err
	}
	out := &listTokensOutput{}
	out.Body.Tokens = []TokenBody{}
	for _, token := range tokens {
		if token.GetSession() == nil && mayManage(ctx, token) {
			out.Body.Tokens = append(out.Body.Tokens, showToken(token, names))
		}
	}
	return out, nil
}

// errShownOnce refuses idempotency keys: repeating the request could not show the token again.
var errShownOnce = endpoint.Problem(http.StatusBadRequest,
	"Idempotency-Key: a token is shown only once, so creating it cannot be retried; leave the header out")

// mayManage reports whether a token is the caller's own, or they manage all.
func mayManage(ctx context.Context, token *statepb.Token) bool {
	caller := endpoint.CallerOf(ctx)
	return caller.Grant().Has(auth.Admin) || caller.User() != nil && token.GetUser() == caller.ID()
}

// findToken returns the token with an id, whoever it belongs to, or nil.
func (s *Service) findToken(ctx context.Context, id string) (*statepb.Token, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*statepb.Token, error) {
		return state.FindToken(r, id)
	})
}

// readToken returns an API token that the caller manages.
func (s *Service) readToken(ctx context.Context, id string) (*statepb.Token, error) {
	token, err := s.findToken(ctx, id)
	if err != nil {
		return nil, err
	}
	if token == nil || token.GetSession() != nil || !mayManage(ctx, token) {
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
	rotate := &statepb.RotateToken{Id: in.ID, Hash: auth.Hash(text)}
	operation := &statepb.Operation{Operation: &statepb.Operation_RotateToken{RotateToken: rotate}}
	result, err := s.ChangeWithoutBody(ctx, endpoint.NewRequest(in.WriteInput, http.StatusOK), operation)
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(*result, newTokenBody{TokenBody: showToken(token, names), Token: text}), nil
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
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/tokens", in.ID)
	return s.ChangeWithoutBody(ctx, request, deleteTokenOperation(in.ID))
}
