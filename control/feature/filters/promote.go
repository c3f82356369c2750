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
	"suodi/control/feature/filters/rollout"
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

// trial returns the fields as they are stored.
func (c *CanaryFields) trial() (*statepb.Trial, error) {
	if c == nil {
		return nil, nil // everywhere
	}
	t := &statepb.Trial{
		Share:       uint32(math.Round(c.Percent * state.FullShare / 100)),
		MaxFailures: rollout.DefaultMaxFailures, MaxChange: rollout.DefaultMaxChange, MinVisits: rollout.DefaultMinVisits,
	}
	for i, edge := range c.Edges {
		if edge = strings.TrimSpace(edge); edge == "" || len(edge) > 128 {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, fmt.Sprintf("canary.edges[%d]", i), edge, "is not the id of an edge; GET /v1/fleet lists the connected edges")
		}
		t.Edges = append(t.Edges, edge)
	}
	slices.Sort(t.Edges)
	t.Edges = slices.Compact(t.Edges)
	if (len(t.Edges) == 0) == (t.GetShare() == 0) {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "canary", "", "must have either percent or edges")
	}
	if c.MaxFailures != nil {
		t.MaxFailures = *c.MaxFailures
	}
	if c.MaxChange != nil {
		t.MaxChange = *c.MaxChange
	}
	if c.MinVisits != nil {
		t.MinVisits = uint32(*c.MinVisits)
	}
	return t, nil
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
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the filter's current ETag."`
	Body    *promoteFields
}

func (s *Service) promoteFilter(ctx context.Context, in *promoteInput) (*filterOutput, error) {
	if in.Body == nil {
		in.Body = &promoteFields{}
	}
	body, err := json.Marshal(in.Body)
	if err != nil {
		return nil, err
	}
	trial, err := in.Body.Canary.trial()
	if err != nil {
		return nil, err
	}
	expected, err := s.toMove(&in.FilterPath, in.IfMatch)
	if err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/filters", in.Name, "promote", in.IfMatch, string(body))
	version, err := s.toPromote(ctx, in.Name, uint32(in.Body.Version))
	if err != nil {
		return nil, err
	}
	if version != nil && s.isForAll(trial) && in.Body.Confirm != in.Name {
		if version.set, err = s.setOf(ctx, version.source); err != nil {
			return nil, err
		}
		forecast := s.startForecast(ctx, in.Name, version, "")
		defer forecast.stop()
		if err := s.unsurprising(ctx, in.Name, version, forecast.wait()); err != nil {
			return nil, err
		}
	}
	return s.filterChange(ctx, r, in.Name, func() (*statepb.Operation, error) {
		op := &statepb.PromoteFilter{Name: in.Name, Expected: expected, Canary: trial, Version: uint32(in.Body.Version)}
		if version != nil { // otherwise the state refuses the operation
			op.Version = cmp.Or(op.Version, version.number) // that was checked, even if another has been pushed since
			chain := in.Body.Chain
			op.Placing = &statepb.Placing{Named: chain != nil && !*chain, Append: chain != nil && *chain}
			if err := s.place(ctx, in.Name, version.manifest, op.Placing); err != nil {
				return nil, err
			}
		}
		return &statepb.Operation{Operation: &statepb.Operation_PromoteFilter{PromoteFilter: op}}, nil
	})
}

// isForAll reports whether a canary leaves the active version no visits to be compared with, so that
// nothing would halt it; nil: there is no canary.
func (s *Service) isForAll(canary *statepb.Trial) bool {
	return canary == nil || canary.GetShare() == state.FullShare || len(canary.GetEdges()) > 0 &&
		!slices.ContainsFunc(s.Backend.Edges(), func(e feed.Edge) bool { return !slices.Contains(canary.GetEdges(), e.ID) })
}

// toPromote returns the version that would be promoted, nil when there is none. Number 0 is the canary,
// else the staged one.
func (s *Service) toPromote(ctx context.Context, name string, number uint32) (p *pushed, err error) {
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		f, ok, err := state.GetFilter(r, name)
		if err != nil || !ok {
			return err
		}
		if number == 0 {
			number = state.ToPromote(f.Filter)
		}
		versions, err := state.Versions(r, name)
		if err != nil {
			return err
		}
		for _, v := range versions {
			if v.GetNumber() == number {
				p, err = storedVersion(r, v)
			}
		}
		if err != nil || p == nil {
			return err
		}
		version, err := state.ClusterVersion(r)
		if version < state.FilterReturnVersion {
			p.number = 0 // older nodes only know how to promote the canary or the staged version
		}
		return err
	})
	return p, err
}

// setOf compiles the source of a stored rule set again; nil for a module, or if the catalog has changed too much since.
func (s *Service) setOf(ctx context.Context, source []byte) (*rollout.RuleSet, error) {
	if source == nil {
		return nil, nil
	}
	known, err := s.readCatalog(ctx)
	if err != nil {
		return nil, err
	}
	set, err := rollout.Compile(source, known)
	if err != nil {
		return nil, nil //nolint:nilerr // the stored module still runs
	}
	return set, nil
}

// storedVersion returns a stored version as it was pushed.
func storedVersion(r raftstore.Reader, v *statepb.FilterVersion) (*pushed, error) {
	p := &pushed{number: v.GetNumber(), manifest: v.GetManifest(), memory: v.GetMemory(), needs: abi.AllFacts}
	if len(p.manifest) > 0 {
		manifest := &abi.Manifest{}
		if err := json.Unmarshal(p.manifest, manifest); err != nil {
			return nil, fmt.Errorf("manifest of version %d: %w", v.GetNumber(), err)
		}
		p.needs = manifest.Facts()
	}
	var err error
	if len(v.GetSourceHash()) > 0 {
		if p.source, err = state.Module(r, v.GetSourceHash()); err != nil {
			return nil, err
		}
	}
	p.module, err = state.Module(r, v.GetHash())
	return p, err
}

type rollbackInput struct {
	FilterPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the filter's current ETag."`
}

func (s *Service) rollbackFilter(ctx context.Context, in *rollbackInput) (*filterOutput, error) {
	expected, err := s.toMove(&in.FilterPath, in.IfMatch)
	if err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/filters", in.Name, "rollback", in.IfMatch)
	return s.filterChange(ctx, r, in.Name, func() (*statepb.Operation, error) {
		return &statepb.Operation{Operation: &statepb.Operation_RollbackFilter{
			RollbackFilter: &statepb.RollbackFilter{Name: in.Name, Expected: expected},
		}}, nil
	})
}

func (*Service) toMove(in *FilterPath, header string) (*feedpb.Revision, error) {
	if !abi.ValidName(in.Name) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no such filter")
	}
	return endpoint.IfMatch(header)
}

// filterChange proposes a change of a filter. It retries when the chain has changed in between, or
// uploaded chunks have expired.
func (s *Service) filterChange(ctx context.Context, r *endpoint.Request, name string, build func() (*statepb.Operation, error)) (*filterOutput, error) {
	for try := 0; ; try++ {
		result, err := s.ProposeFor(ctx, r, try, func() ([]*statepb.Operation, error) {
			op, err := build()
			return []*statepb.Operation{op}, err
		})
		if err != nil {
			return nil, err
		}
		out := result.GetOutcomes()[0]
		stale := out.GetRefusal() == statepb.Refusal_REFUSAL_CHANGED && out.GetDetail() == "chain" ||
			out.GetRefusal() == statepb.Refusal_REFUSAL_UNKNOWN_MODULE
		if stale && try < endpoint.UpdateTries {
			continue
		}
		if err := state.Refused(out); err != nil {
			return nil, err
		}
		w := s.Finish(ctx, r, feed.ToRevision(out.GetRevision()))
		body, err := s.readFilter(ctx, name)
		return endpoint.Answer(w, body), err
	}
}
