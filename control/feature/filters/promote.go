package filters

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/canary"
	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// CanaryFields select the visits that a canary runs on, and when it is halted.
type CanaryFields struct {
	Percent     float64  `json:"percent,omitempty" minimum:"0.01" maximum:"100" doc:"Percentage of all visits. Visitors are chosen by a hash, so that each always gets the same version. Use either this or edges."`
	Edges       []string `json:"edges,omitempty" maxItems:"1000" doc:"Ids of edges that run it on all of their visits."`
	MaxFailures *float64 `json:"max_failures,omitempty" minimum:"0" maximum:"1" doc:"Halt it when its failure rate exceeds that of the active version by more than this; default 0.01."`
	MaxChange   *float64 `json:"max_change,omitempty" minimum:"0" maximum:"1" doc:"Halt it when the share of any verdict differs from the active version's by more than this; default 0.1."`
	MinVisits   *int     `json:"min_visits,omitempty" minimum:"1" maximum:"1000000000" doc:"Number of visits that each version needs before they are compared; default 100."`
}

// promoteFields are the options of a promotion.
type promoteFields struct {
	Version int           `json:"version,omitempty" minimum:"1" maximum:"4294967295" doc:"Which version to activate: any that is kept, as listed by GET /v1/filters/{name}/versions. Default: the canary, or else the staged version."`
	Confirm string        `json:"confirm,omitempty" maxLength:"63" doc:"The filter's name, to activate a version even though it refuses or diverts many visitors, or was halted as a canary."`
	Canary  *CanaryFields `json:"canary,omitempty" doc:"Run it as a canary on some visits first; default: activate it everywhere."`
	Chain   *bool         `json:"chain,omitempty" doc:"false: never append the filter to the chain; it runs only where it is bound by name. true: append it. Default: append it when its first version is activated, unless it is bound by name, was removed from the chain, or false was set before."`
}

// trial returns the fields as they are stored. Without a canary, that is nil.
func (c *CanaryFields) trial() (*statepb.Trial, error) {
	if c == nil {
		return nil, nil
	}
	trial := &statepb.Trial{
		Share:       uint32(math.Round(c.Percent * state.FullShare / 100)),
		MaxFailures: canary.DefaultMaxFailures,
		MaxChange:   canary.DefaultMaxChange,
		MinVisits:   canary.DefaultMinVisits,
	}
	for i, given := range c.Edges {
		edge := strings.TrimSpace(given)
		if edge == "" || len(edge) > 128 {
			return nil, endpoint.InvalidField(fmt.Sprintf("canary.edges[%d]", i), edge,
				"is not the id of an edge; GET /v1/fleet lists the connected edges")
		}
		trial.Edges = append(trial.Edges, edge)
	}
	slices.Sort(trial.Edges)
	trial.Edges = slices.Compact(trial.Edges)
	if (len(trial.Edges) == 0) == (trial.GetShare() == 0) {
		return nil, endpoint.InvalidField("canary", "", "must have either percent or edges")
	}
	if c.MaxFailures != nil {
		trial.MaxFailures = *c.MaxFailures
	}
	if c.MaxChange != nil {
		trial.MaxChange = *c.MaxChange
	}
	if c.MinVisits != nil {
		trial.MinVisits = uint32(*c.MinVisits)
	}
	return trial, nil
}

// showTrial is the inverse of trial.
func showTrial(t *statepb.Trial) *CanaryFields {
	if t == nil {
		return nil
	}
	visits := int(t.GetMinVisits())
	return &CanaryFields{
		Percent: float64(t.GetShare()) * 100 / state.FullShare, Edges: t.GetEdges(),
		MaxFailures: &t.MaxFailures, MaxChange: &t.MaxChange, MinVisits: &visits,
	}
}

type promoteInput struct {
	FilterPath
	endpoint.WriteInput
	GuardInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the filter's current ETag."`
	Body    *promoteFields
}

type rollbackInput struct {
	FilterPath
	endpoint.WriteInput
	GuardInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the filter's current ETag."`
}

func (s *Service) promoteFilter(ctx context.Context, in *promoteInput) (*filterOutput, error) {
	fields := cmp.Or(in.Body, &promoteFields{})
	sent, err := json.Marshal(fields)
	if err != nil {
		return nil, err
	}
	canary, err := fields.Canary.trial()
	if err != nil {
		return nil, err
	}
	expected, err := expectedRevision(in.Name, in.IfMatch)
	if err != nil {
		return nil, err
	}
	candidate, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*vetting.Candidate, error) {
		return vetting.ToPromote(r, in.Name, uint32(fields.Version))
	})
	if err != nil {
		return nil, err
	}
	in.Confirm = cmp.Or(fields.Confirm, in.Confirm)
	check := s.Guard.For(in.GuardInput)
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"POST /v1/filters", in.Name, "promote", in.IfMatch, string(sent))
	result, body, err := s.changeFilter(ctx, request, in.Name, func() (*statepb.Operation, error) {
		if err := s.checkStored(ctx, candidate, canary, in.Confirm); err != nil {
			return nil, err
		}
		promote := &statepb.PromoteFilter{
			Name: in.Name, Expected: expected, Canary: canary, Version: uint32(fields.Version),
		}
		operation := &statepb.Operation{Operation: &statepb.Operation_PromoteFilter{PromoteFilter: promote}}
		if candidate == nil {
			return operation, nil // The state refuses it.
		}
		// It is the version that was checked, even if another has been pushed since.
		promote.Version = cmp.Or(promote.Version, candidate.Number)
		promote.Placing = fields.placing()
		if err := s.place(ctx, candidate, promote.Placing); err != nil {
			return nil, err
		}
		return operation, s.assessVersion(ctx, check, candidate, "", operation)
	})
	if err != nil {
		return nil, err
	}
	body.Warnings = check.Finish(ctx).Warnings
	return endpoint.Answer(result, body), nil
}

func (f *promoteFields) placing() *statepb.Placing {
	if f.Chain == nil {
		return &statepb.Placing{}
	}
	return &statepb.Placing{Append: *f.Chain, Named: !*f.Chain}
}

// checkStored refuses to promote a stored version that edges cannot run, or for all visits if that is probably a
// mistake and not confirmed.
func (s *Service) checkStored(
	ctx context.Context, candidate *vetting.Candidate, canary *statepb.Trial, confirm string,
) error {
	if candidate == nil {
		return nil
	}
	if err := s.admitter.CheckEdgesRun(candidate); err != nil || confirm == candidate.Name {
		return err
	}
	if err := s.admitter.Recompile(ctx, candidate); err != nil || !s.admitter.IsForAll(canary) {
		return err
	}
	var pending *forecast.Pending
	if s.forecaster.CanForecast() {
		pending = s.forecaster.Start(ctx, candidate)
		defer pending.Stop()
	}
	return s.Guard.Assessor.CheckVersion(ctx, candidate, awaitForecast(ctx, pending))
}

func (s *Service) rollbackFilter(ctx context.Context, in *rollbackInput) (*filterOutput, error) {
	expected, err := expectedRevision(in.Name, in.IfMatch)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/filters", in.Name, "rollback", in.IfMatch)
	check := s.Guard.For(in.GuardInput)
	result, body, err := s.changeFilter(ctx, request, in.Name, func() (*statepb.Operation, error) {
		rollback := &statepb.RollbackFilter{Name: in.Name, Expected: expected}
		operation := &statepb.Operation{Operation: &statepb.Operation_RollbackFilter{RollbackFilter: rollback}}
		return operation, s.assessRollback(ctx, check, in.Name, operation)
	})
	if err != nil {
		return nil, err
	}
	body.Warnings = check.Finish(ctx).Warnings
	if body.Halted != nil { // It would be absent if a version had been rolled back.
		body.Note = endpoint.ToReader(ctx,
			"the canary had already ended, so the active version stays; roll back again to leave that too")
	}
	return endpoint.Answer(result, body), nil
}

// expectedRevision returns the revision in the If-Match of a request about a filter whose name may be any text.
func expectedRevision(name, ifMatch string) (*feedpb.Revision, error) {
	if !abi.ValidName(name) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no such filter")
	}
	return endpoint.IfMatch(ifMatch)
}

// changeFilter proposes a change of a filter, and returns the filter as it is then. It tries again when the chain has
// changed in between, or uploaded chunks have expired.
func (s *Service) changeFilter(
	ctx context.Context, request *endpoint.Request, name string, build func() (*statepb.Operation, error),
) (endpoint.ChangeResult, filterBody, error) {
	for try := 0; ; try++ {
		result, err := s.ProposeFor(ctx, request, try, func() ([]*statepb.Operation, error) {
			operation, err := build()
			return []*statepb.Operation{operation}, err
		})
		if err != nil {
			return endpoint.ChangeResult{}, filterBody{}, err
		}
		outcome := result.GetOutcomes()[0]
		chainChanged := outcome.GetRefusal() == statepb.Refusal_REFUSAL_CHANGED && outcome.GetDetail() == "chain"
		chunksExpired := outcome.GetRefusal() == statepb.Refusal_REFUSAL_UNKNOWN_MODULE
		if (chainChanged || chunksExpired) && try < endpoint.UpdateTries {
			continue
		}
		if err := state.Refused(outcome); err != nil {
			return endpoint.ChangeResult{}, filterBody{}, err
		}
		finished := s.Finish(ctx, request, feed.ToRevision(outcome.GetRevision()))
		body, err := s.readFilter(ctx, name)
		return finished, body, err
	}
}
