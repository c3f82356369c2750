package filters

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/rollout"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
	"suodi/wasm/rules"
)

// maxInline is the largest total size of a module, its source and its manifest, in bytes, that is
// stored in the Raft entry that stages them. Larger modules are uploaded in chunks first.
const maxInline = 384 << 10

type pushFilterInput struct {
	FilterPath
	endpoint.WriteInput
	ContentType string  `header:"Content-Type"`
	IfMatch     string  `header:"If-Match" doc:"Fail with 412 unless this is the filter's current ETag."`
	Promote     string  `query:"promote" enum:"all,canary" doc:"all: also activate it everywhere; canary: also run it on a share of visits."`
	Percent     float64 `query:"percent" minimum:"0.01" maximum:"100" doc:"With promote=canary: percentage of visits that it runs on; default 5."`
	Chain       string  `query:"chain" enum:"no,yes" doc:"With promote. no: never append the filter to the chain; it runs only where it is bound by name. yes: append it. Default: append it when its first version is activated, unless it is bound by name, was removed from the chain, or no was set before."`
	Confirm     string  `query:"confirm" maxLength:"63" doc:"With promote: the filter's name, to activate it for everybody even though it refuses or diverts many visitors."`
	Forecast    string  `query:"forecast" enum:"0,1" doc:"Whether to report how it would have changed the outcome of recent visits. Default: if an edge can supply visits; 1: always, with the reason if it is unavailable; 0: never."`
	RawBody     []byte
}

// pushed is a version that has passed all checks and can be staged.
type pushed struct {
	number         uint32              // of a stored version
	module, source []byte              // the source of a rule set
	manifest       []byte              // JSON; empty for a module without one
	memory         uint32              // pages that one instance takes
	warnings       []*huma.ErrorDetail // of a rule set
	needs          abi.Facts
	set            *rollout.RuleSet // nil: a module
}

func (s *Service) pushFilter(ctx context.Context, in *pushFilterInput) (*endpoint.Created[filterBody], error) {
	if !abi.ValidName(in.Name) {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, fmt.Sprintf("filter name %q: must be lower-case letters, digits, - and _, starting with a letter, at most 63 characters", in.Name))
	}
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	switch {
	case in.Percent != 0 && in.Promote != "canary":
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "percent is the share of visits for a canary; use it only with promote=canary")
	case in.Chain != "" && in.Promote == "":
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "chain says where a promoted filter runs; use it with promote, or send it to POST /v1/filters/{name}/promote")
	case in.Confirm != "" && in.Promote == "":
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "confirm can only be used with promote")
	case in.Percent == 0:
		in.Percent = 5
	}
	guarded := (in.Promote == "all" || in.Promote == "canary" && in.Percent == 100) && in.Confirm != in.Name
	p, err := s.admit(ctx, in)
	if err != nil {
		return nil, err
	}
	wanted := in.Forecast
	if guarded && wanted == "0" {
		wanted = "" // for the check, not for the answer
	}
	forecast := s.startForecast(ctx, in.Name, p, wanted)
	defer forecast.stop()
	if guarded {
		if err := s.unsurprising(ctx, in.Name, p, forecast.wait()); err != nil {
			return nil, err
		}
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/filters", in.Name, in.Promote,
		fmt.Sprint(in.Percent), in.Chain, in.IfMatch, string(in.RawBody))
	out, err := s.filterChange(ctx, r, in.Name, func() (*statepb.Operation, error) {
		stage := &statepb.StageFilter{Name: in.Name, Source: p.source, Manifest: p.manifest, Memory: p.memory, Promote: in.Promote != "", Expected: expected}
		if len(p.module)+len(p.source)+len(p.manifest) <= maxInline {
			stage.Module = p.module
		} else if err := s.unchanged(ctx, in.Name, expected); err != nil {
			return nil, err
		} else if stage.ModuleHash, err = s.upload(ctx, p.module); err != nil {
			return nil, err
		}
		if in.Promote != "" {
			stage.Placing = &statepb.Placing{Named: in.Chain == "no", Append: in.Chain == "yes"}
			if err := s.place(ctx, in.Name, p.manifest, stage.Placing); err != nil {
				return nil, err
			}
		}
		if in.Promote == "canary" {
			if stage.Canary, err = (&CanaryFields{Percent: in.Percent}).trial(); err != nil {
				return nil, err
			}
		}
		return &statepb.Operation{Operation: &statepb.Operation_StageFilter{StageFilter: stage}}, nil
	})
	if err != nil {
		return nil, err
	}
	out.Body.Warnings = endpoint.MistakesToReader(ctx, p.warnings)
	if in.Forecast != "0" {
		out.Body.Forecast = forecast.wait()
	}
	w := endpoint.ChangeResult{Status: out.Status, ETag: out.ETag, Behind: out.Behind}
	return endpoint.AnswerCreated(w, out.Body, "filters", in.Name, "versions", strconv.Itoa(out.Body.Newest)), nil
}

// admit compiles a rule set, or takes a module as uploaded, and validates it as edges do.
func (s *Service) admit(ctx context.Context, in *pushFilterInput) (*pushed, error) {
	p := &pushed{}
	var options meter.Options
	switch kind, _, _ := mime.ParseMediaType(in.ContentType); kind {
	case "application/yaml", "application/x-yaml", "text/yaml", "text/x-yaml":
		if len(in.RawBody) > rules.MaxSource {
			return nil, endpoint.Problem(http.StatusRequestEntityTooLarge, fmt.Sprintf("the rule set is %d bytes long; the limit is %d", len(in.RawBody), rules.MaxSource))
		}
		platforms, err := endpoint.Latest(ctx, s.Core, state.Platforms)
		if err != nil {
			return nil, err
		}
		if p.set, err = compile(ctx, in.Name, in.RawBody, platforms); err != nil {
			return nil, err
		}
		p.module, p.source, p.warnings = p.set.Module.Wasm, in.RawBody, mistakeDetails(p.set.Module.Warnings)
	case "application/wasm":
		p.module = in.RawBody
		options.Limits.Weight = meter.UploadWeight
	default:
		return nil, endpoint.Problem(http.StatusUnsupportedMediaType,
			fmt.Sprintf("Content-Type is %q; send a rule set as application/yaml or a module as application/wasm", in.ContentType))
	}
	module, err := meter.Admit(p.module, options)
	if err != nil {
		return nil, admitProblem(err)
	}
	// This also runs it on an empty visit when it is loaded, as edges do.
	if _, err := s.runner.Run(ctx, p.module, nil, nil); err != nil {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "the module fails its first test: "+err.Error())
	}
	p.memory = rollout.Memory(module)
	p.needs = abi.AllFacts
	if !module.HasManifest {
		return p, nil
	}
	if module.Manifest.Name != in.Name {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity,
			fmt.Sprintf("the module's manifest names it %q, but it was pushed as %q; use the same name in both places", module.Manifest.Name, in.Name))
	}
	p.needs = module.Manifest.Facts()
	missing, err := s.listWarnings(ctx, p.source, module.Manifest.Asked())
	if err != nil {
		return nil, err
	}
	p.warnings = append(append(p.warnings, missing...), s.unknownWarnings(ctx, p.source, module.Manifest.Facts())...)
	if p.manifest, err = json.Marshal(module.Manifest); err != nil {
		return nil, fmt.Errorf("encode manifest: %w", err)
	}
	return p, nil
}

// placeInModule is the location of an error in a module.
type placeInModule struct {
	Section  string `json:"section"`
	Offset   int    `json:"offset"`
	Function *int   `json:"function,omitempty"`
}

// admitProblem reports why a module is not admitted, and where.
func admitProblem(err error) *huma.ErrorModel {
	model := endpoint.Problem(http.StatusUnprocessableEntity, "the module was refused: "+err.Error())
	var wrong *meter.Error
	if errors.As(err, &wrong) {
		at := placeInModule{Section: wrong.Section, Offset: wrong.Offset}
		if wrong.Function >= 0 {
			at.Function = &wrong.Function
		}
		model.Errors = append(model.Errors, &huma.ErrorDetail{
			Location: fmt.Sprintf("body:%#x", wrong.Offset), Message: wrong.Message, Value: endpoint.Finding{Found: at},
		})
	}
	return model
}

// unchanged refuses a push for another revision of the filter before anything is uploaded. The
// state checks the revision again.
func (s *Service) unchanged(ctx context.Context, name string, expected *feedpb.Revision) error {
	if expected == nil {
		return nil
	}
	var f state.Filter
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		f, _, err = state.GetFilter(r, name)
		return err
	})
	switch {
	case err != nil:
		return err
	case f.Revision != feed.ToRevision(expected):
		return state.Refused(&statepb.Outcome{Refusal: statepb.Refusal_REFUSAL_CHANGED})
	}
	return nil
}

// upload stores content in chunks, ahead of the command that refers to it by the returned
// hash. Chunks that are stored already are skipped.
func (s *Service) upload(ctx context.Context, whole []byte) ([]byte, error) {
	if len(whole) > state.MaxUpload {
		return nil, endpoint.Problem(http.StatusRequestEntityTooLarge, fmt.Sprintf("the module is %d bytes long; the limit is %d", len(whole), state.MaxUpload))
	}
	hash := sha256.Sum256(whole)
	for at := 0; at < len(whole); at += state.MaxChunk {
		result, err := s.Backend.Propose(ctx, &statepb.Command{Actor: endpoint.Actor(ctx), Operations: []*statepb.Operation{
			{Operation: &statepb.Operation_PutChunk{PutChunk: &statepb.PutChunk{
				Hash: hash[:], Size: uint32(len(whole)), Offset: uint32(at), Data: whole[at:min(at+state.MaxChunk, len(whole))],
			}}},
		}})
		if err != nil {
			return nil, err
		}
		if err := state.Refused(result.GetOutcomes()[0]); err != nil {
			return nil, err
		}
	}
	return hash[:], nil
}

// place sets the parameters that a version with this manifest gets in the chain: the filter's
// current ones, completed with the version's defaults. A filter that requires parameters and
// has none in the chain runs only where it is bound by name.
func (s *Service) place(ctx context.Context, name string, manifest []byte, placing *statepb.Placing) error {
	var chain state.Chain
	var f state.Filter
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		if chain, err = state.GetChain(r); err != nil {
			return err
		}
		f, _, err = state.GetFilter(r, name)
		return err
	})
	if err != nil {
		return err
	}
	params, err := catalog.DeclaredParams(manifest, f.GetSecrets())
	if err != nil {
		return err
	}
	placing.Chain = feed.FromRevision(chain.Revision)
	place := chain.Place(name)
	placing.Params, err = catalog.CompleteParams(params, place.GetParams())
	var one *abi.ParamError
	switch {
	case err == nil:
	case place == nil && !placing.GetAppend() && errors.As(err, &one):
		placing.Params, placing.Lacking = nil, true
	case place == nil:
		return endpoint.Problem(http.StatusConflict,
			"the filter cannot be appended to the chain without its required parameters ("+err.Error()+"); use PUT /v1/chain with the filter and its params")
	case errors.As(err, &one) && gives(place.GetParams(), one.Name):
		return endpoint.Problem(http.StatusConflict,
			"the filter's parameters in the chain do not fit this version ("+err.Error()+"); rename parameters whose type has changed, or remove the filter from the chain with PUT /v1/chain while you promote it")
	default:
		return endpoint.Problem(http.StatusConflict,
			"the filter's parameters in the chain do not fit this version ("+err.Error()+"); correct them with PUT /v1/chain, then promote it")
	}
	return nil
}

// gives reports whether stored parameters contain the one with this name.
func gives(stored []byte, name string) bool {
	values := map[string]json.RawMessage{}
	if len(stored) > 0 && json.Unmarshal(stored, &values) != nil {
		return false
	}
	_, ok := values[name]
	return ok
}
