package links

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links/linkhistory"
	"suodi/control/feature/links/reach"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// fixedFields are the fields of a link that stay as they are when it is changed.
var fixedFields = func() (names []string) {
	for _, field := range link.Fields {
		if field.Set != link.SetAlways && field.Name != "updated_at" && field.Name != "revision" {
			names = append(names, field.Name)
		}
	}
	return names
}()

type updateLinkInput struct {
	LinkChange
	Body    catalog.LinkPatch
	RawBody []byte
}

func (s *Service) updateLink(ctx context.Context, in *updateLinkInput) (*LinkOutput, error) {
	patch := func(l *link.Link, checker *catalog.Checker) error {
		old := *l
		if err := endpoint.KeepFixed(old, in.RawBody, fixedFields...); err != nil {
			return err
		}
		if err := checker.Patch(ctx, l, &in.Body); err != nil {
			return err
		}
		hasNewKind := l.Live != nil && (old.Live == nil || old.Live.Kind != l.Live.Kind)
		if hasNewKind {
			if err := s.groups.FillKind(ctx, l.Live, in.RawBody); err != nil {
				return err
			}
		}
		return checker.Normalize(l, &old)
	}
	return s.ChangeLink(ctx, in.LinkChange, "PATCH /v1/links", in.RawBody, patch)
}

// ChangeFunc changes a link, and validates the result.
type ChangeFunc func(*link.Link, *catalog.Checker) error

// ChangeLink updates a link. It retries when the link has changed in between, unless the request has If-Match. Route
// and body identify the request. The operations in with are part of the same command.
func (s *Service) ChangeLink(
	ctx context.Context, in LinkChange, route string, body []byte, change ChangeFunc, with ...*statepb.Operation,
) (*LinkOutput, error) {
	key, want, err := in.target()
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, route, key.String(), in.IfMatch, string(body))
	request.Aliases = aliasesIn(body)
	var warning *reach.Gap
	outcome, err := s.ProposeUpdate(ctx, request, want, func() ([]*statepb.Operation, error) {
		l, checker, err := s.ReadLink(ctx, key)
		if err != nil {
			return request.FenceEarlierAttempt(key, err)
		}
		old := *l
		before := state.ToLink(state.FromLink(l), l.Revision) // A change may write into what old shares with l.
		if err := change(l, checker); err != nil {
			return nil, err
		}
		warning = reach.Check(before, l)
		return append([]*statepb.Operation{linkhistory.NewVersion(l, &old, want)}, with...), nil
	})
	if errors.Is(err, endpoint.ErrDryRun) && warning != nil {
		return nil, dryRunWith(warning)
	}
	if err != nil {
		return nil, err
	}
	answer, err := s.LinkChanged(ctx, request, key, outcome)
	if err == nil && warning != nil {
		warning.Text = endpoint.ToReader(ctx, warning.Text)
		answer.Body.Reach = warning
		answer.Body.Warnings = append(answer.Body.Warnings, warning.Code)
	}
	return answer, err
}

// dryRunWith returns the answer to a dry run of a change that would be made, with a warning.
func dryRunWith(warning *reach.Gap) error {
	problem := endpoint.FromError(endpoint.ErrDryRun)
	detail := &huma.ErrorDetail{Location: "body." + warning.Field, Message: warning.Text, Value: warning.Code}
	problem.Errors = append(problem.Errors, detail)
	return problem
}

// aliasesIn returns the aliases that a request's body sets, if any.
func aliasesIn(body []byte) []string {
	var fields struct{ Aliases []string }
	_ = json.Unmarshal(body, &fields) // A body that is not JSON sets none.
	return fields.Aliases
}

// LinkChanged returns the response to a change of a link, with its new version.
func (s *Service) LinkChanged(
	ctx context.Context, request *endpoint.Request, key link.Key, outcome *statepb.Outcome,
) (*LinkOutput, error) {
	if outcome.GetRefusal() == statepb.Refusal_REFUSAL_NOT_FOUND {
		return nil, s.missingLink(ctx, key)
	}
	if err := endpoint.RefusedLink(outcome, request.Aliases); err != nil {
		return nil, err
	}
	checker, err := s.LocalChecker(ctx) // This node has applied the change.
	if err != nil {
		return nil, err
	}
	body := showOutcome(checker.View, outcome)
	return endpoint.Answer(s.Finish(ctx, request, body.Revision), body), nil
}

type deleteLinkInput struct {
	LinkChange
	Purge   bool `query:"purge" doc:"Delete the link permanently, even if it is already in the trash; its slug stays reserved."`
	Release bool `query:"release" doc:"Delete the link permanently and free its slug, even if it is already in the trash."`
}

func (s *Service) deleteLink(ctx context.Context, in *deleteLinkInput) (*endpoint.ChangeResult, error) {
	key, want, err := in.target()
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent,
		"DELETE /v1/links", key.String(), in.IfMatch, strconv.FormatBool(in.Release), strconv.FormatBool(in.Purge))
	deletion := &statepb.DeleteLink{
		Domain: string(key.Domain), Slug: string(key.Slug), Expected: want, Release: in.Release, Purge: in.Purge,
	}
	op := &statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: deletion}}
	return s.ChangeWithoutBody(ctx, request, op)
}
