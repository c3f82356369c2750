package filters

import (
	"context"
	"net/http"

	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// GuardSettings say what happens to a change that would refuse or divert many people.
type GuardSettings struct {
	Strict bool `json:"strict" doc:"true: every such change must be confirmed, as if its request had strict=true. false: it is made with warnings, and raises the event rules.risky_change."`
}

type guardOutput struct {
	Body GuardSettings
}

type putGuardInput struct {
	endpoint.WriteInput
	Body    GuardSettings
	RawBody []byte
}

func (s *Service) registerGuard(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"get-guard", "GET /v1/guard", "filters",
		"Show whether risky changes of rules must be confirmed",
	), s.getGuard)
	endpoint.Register(to, endpoint.Operation(
		"put-guard", "PUT /v1/guard", "filters",
		"Set whether risky changes of rules must be confirmed",
	), s.putGuard)
	endpoint.Register(to, endpoint.Operation(
		"announce-link-changes", "POST /v1/guard/links", "filters",
		"Have the guard judge changes of many links together before they are made; the name that confirms them is links",
	), s.announceLinkChanges)
}

func (s *Service) getGuard(ctx context.Context, _ *struct{}) (*guardOutput, error) {
	isStrict, err := endpoint.Latest(ctx, s.Core, state.IsGuardStrict)
	return &guardOutput{Body: GuardSettings{Strict: isStrict}}, err
}

func (s *Service) putGuard(ctx context.Context, in *putGuardInput) (*endpoint.Output[GuardSettings], error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/guard", string(in.RawBody))
	put := &statepb.PutGuard{Strict: in.Body.Strict}
	result, err := s.ChangeWithoutBody(
		ctx,
		request,
		&statepb.Operation{Operation: &statepb.Operation_PutGuard{PutGuard: put}},
	)
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(*result, in.Body), nil
}
