package fleet

import (
	"cmp"
	"context"
	"net/http"
	"time"
	"unicode/utf8"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/identity"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// JoinTokenBody is a join token as the API returns it, without its text.
type JoinTokenBody struct {
	ID        string     `json:"id"`
	Role      string     `json:"role" doc:"Role of the node that joins with it."`
	Node      string     `json:"node,omitempty" doc:"Name of the node that joins with it; absent: any free one."`
	CreatedAt time.Time  `json:"created_at"`
	CreatedBy string     `json:"created_by" doc:"Id of the API token that created it."`
	ExpiresAt time.Time  `json:"expires_at"`
	UsedBy    string     `json:"used_by,omitempty" doc:"Name of the node that joined with it."`
	UsedAt    *time.Time `json:"used_at,omitempty"`
}

type newJoinTokenBody struct {
	JoinTokenBody
	Token string `json:"token" doc:"The join token. It is not shown again."`
}

type createJoinTokenInput struct {
	endpoint.WriteInput
	Body struct {
		Role string `json:"role" enum:"voter,edge,relay" doc:"Role of the node: voter, a control node; edge, a redirect node; relay, a redirect node that also relays the feed to others."`
		Node string `json:"node,omitempty" maxLength:"128" doc:"Name of the node. It replaces an existing node of that name. Default: any free name."`
		TTL  int    `json:"ttl,omitempty" minimum:"1" maximum:"2592000" doc:"Seconds until it expires; default: 3600."`
	}
	RawBody []byte
}

type listJoinTokensOutput struct {
	Body struct {
		JoinTokens []JoinTokenBody `json:"join_tokens" doc:"Oldest first; used and expired ones are kept for a week."`
	}
}

type deleteJoinTokenInput struct {
	endpoint.WriteInput
	ID string `path:"id" doc:"The join token's id."`
}

const defaultJoinTTL = 3600 // seconds

func (s *Service) registerJoinTokens(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-join-token", "POST /v1/join-tokens", "cluster",
		"Create a join token",
	)
	create.DefaultStatus = http.StatusCreated
	endpoint.Register(to, create, s.createJoinToken)
	endpoint.Register(to, endpoint.Operation(
		"list-join-tokens", "GET /v1/join-tokens", "cluster",
		"List the join tokens",
	), s.listJoinTokens)
	remove := endpoint.Operation(
		"delete-join-token", "DELETE /v1/join-tokens/{id}", "cluster",
		"Revoke a join token",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteJoinToken)
}

func (s *Service) createJoinToken(
	ctx context.Context, in *createJoinTokenInput,
) (*endpoint.Created[newJoinTokenBody], error) {
	if in.IdempotencyKey != "" {
		return nil, endpoint.Problem(http.StatusBadRequest,
			"Idempotency-Key: a join token is shown only once, so creating it cannot be retried; leave the header out")
	}
	if in.Body.Node != "" && identity.CheckNode(in.Body.Node) != nil {
		return nil, endpoint.InvalidField("node", "", "must be 1 to 128 bytes of UTF-8 without control characters")
	}
	token, err := endpoint.Latest(ctx, s.Core, newJoinToken)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	life := time.Duration(cmp.Or(in.Body.TTL, defaultJoinTTL)) * time.Second
	stored := &statepb.JoinToken{
		Hash: token.Hash(), Role: in.Body.Role, Node: in.Body.Node, ExpiresAt: now.Add(life).UnixNano(),
	}
	result, err := s.ChangeWithoutBody(ctx, endpoint.NewRequest(in.WriteInput, http.StatusCreated), &statepb.Operation{
		Operation: &statepb.Operation_PutJoinToken{PutJoinToken: &statepb.PutJoinToken{Token: stored}},
	})
	if err != nil {
		return nil, err
	}
	// This is approximately what the state has stored.
	stored.CreatedAt = now.UnixNano()
	stored.CreatedBy = endpoint.Actor(ctx)
	body := newJoinTokenBody{JoinTokenBody: showJoinToken(stored), Token: token.Text()}
	return endpoint.AnswerCreated(*result, body, "join-tokens", body.ID), nil
}

// newJoinToken returns a new token that pins the cluster's certificate authority.
func newJoinToken(r raftstore.Reader) (identity.Token, error) {
	stored, err := state.Authority(r)
	if err != nil {
		return identity.Token{}, err
	}
	if stored == nil {
		return identity.Token{}, endpoint.Problem(http.StatusConflict,
			"this cluster has no certificate authority: like a `suodi dev` cluster, it runs on one machine and needs no join tokens; `suodi cluster init` creates a cluster with a certificate authority")
	}
	authority, err := identity.LoadAuthority(stored.GetCertificate(), stored.GetKey())
	if err != nil {
		return identity.Token{}, err
	}
	return identity.NewToken(authority.Cluster(), authority.Pin())
}

func showJoinToken(token *statepb.JoinToken) JoinTokenBody {
	return JoinTokenBody{
		ID:        identity.TokenID(token.GetHash()),
		Role:      token.GetRole(),
		Node:      token.GetNode(),
		CreatedAt: endpoint.Time(token.GetCreatedAt()),
		CreatedBy: token.GetCreatedBy(),
		ExpiresAt: endpoint.Time(token.GetExpiresAt()),
		UsedBy:    token.GetUsedBy(),
		UsedAt:    endpoint.OptionalTime(token.GetUsedAt()),
	}
}

func (s *Service) listJoinTokens(ctx context.Context, _ *struct{}) (*listJoinTokensOutput, error) {
	out := &listJoinTokensOutput{}
	out.Body.JoinTokens = []JoinTokenBody{}
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		tokens, err := state.JoinTokens(r)
		for _, t := range tokens {
			out.Body.JoinTokens = append(out.Body.JoinTokens, showJoinToken(t))
		}
		return err
	})
	return out, err
}

func (s *Service) deleteJoinToken(ctx context.Context, in *deleteJoinTokenInput) (*endpoint.ChangeResult, error) {
	if !utf8.ValidString(in.ID) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no such join token")
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/join-tokens", in.ID)
	return s.ChangeWithoutBody(ctx, request, &statepb.Operation{
		Operation: &statepb.Operation_DeleteJoinToken{DeleteJoinToken: &statepb.DeleteJoinToken{Id: in.ID}},
	})
}
