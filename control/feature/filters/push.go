package filters

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"mime"
	"net/http"
	"strconv"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// maxInline is the largest total size of a module, its source and its manifest, in bytes, that is
// stored in the Raft entry that stages them. Larger modules are uploaded in chunks first.
const maxInline = 384 << 10

type pushFilterInput struct {
	FilterPath
	endpoint.WriteInput
	GuardInput
	ContentType string  `header:"Content-Type"`
	IfMatch     string  `header:"If-Match" doc:"Fail with 412 unless this is the filter's current ETag."`
	Promote     string  `query:"promote" enum:"all,canary" doc:"all: also activate it everywhere; canary: also run it on a share of visits."`
	Percent     float64 `query:"percent" minimum:"0.01" maximum:"100" doc:"With promote=canary: percentage of visits that it runs on; default 5."`
	Chain       string  `query:"chain" enum:"no,yes" doc:"With promote. no: never append the filter to the chain; it runs only where it is bound by name. yes: append it. Default: append it when its first version is activated, unless it is bound by name, was removed from the chain, or no was set before."`
	Forecast    string  `query:"forecast" enum:"0,1" doc:"Whether to report how it would have changed the outcome of recent visits. Default: if an edge can supply visits; 1: always, with the reason if it is unavailable; 0: never."`
	RawBody     []byte

	// domain is the only one whose visits the version decides, as those of imports do; empty: any.
	domain link.Domain
}

// Values of a push's parameters.
const (
	promoteAll     = "all"
	promoteCanary  = "canary"
	neverForecast  = "0"
	alwaysForecast = "1"
	// defaultPercent is a canary's share of the visits.
	defaultPercent = 5
)

// check refuses parameters that do not go together.
func (in *pushFilterInput) check() error {
	switch {
	case in.Percent != 0 && in.Promote != promoteCanary:
		return endpoint.Problem(http.StatusUnprocessableEntity,
			"percent is the share of visits for a canary; use it only with promote=canary")
	case in.Chain != "" && in.Promote == "":
		return endpoint.Problem(http.StatusUnprocessableEntity,
			"chain says where a promoted filter runs; use it with promote, or send it to POST /v1/filters/{name}/promote")
	case in.Confirm != "" && in.Promote == "":
		return endpoint.Problem(http.StatusUnprocessableEntity, "confirm can only be used with promote")
	}
	return nil
}

func (in *pushFilterInput) percent() float64 { return cmp.Or(in.Percent, defaultPercent) }

// needsImpactCheck reports whether the version is put in force for all visits, and nobody has confirmed that.
func (in *pushFilterInput) needsImpactCheck() bool {
	isForAll := in.Promote == promoteAll || in.Promote == promoteCanary && in.Percent == 100
	return isForAll && in.Confirm != in.Name
}

func (s *Service) pushFilter(ctx context.Context, in *pushFilterInput) (*endpoint.Created[filterBody], error) {
	if !abi.ValidName(in.Name) {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, fmt.Sprintf(
			"filter name %q: must be lower-case letters, digits, - and _, starting with a letter, at most 63 characters",
			in.Name))
	}
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	if err := in.check(); err != nil {
		return nil, err
	}
	candidate, err := s.admit(ctx, in)
	if err != nil {
		return nil, err
	}
	if err := s.checkPushed(in, candidate); err != nil {
		return nil, err
	}
	pending := s.startForecast(ctx, in, candidate)
	defer pending.Stop()
	request := endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/filters", in.Name, in.Promote,
		fmt.Sprint(in.percent()), in.Chain, in.IfMatch, string(in.RawBody))
	check := s.Guard.For(in.GuardInput)
	result, body, err := s.changeFilter(ctx, request, in.Name, func() (*statepb.Operation, error) {
		if in.needsImpactCheck() { // Not before: a repeated request must get the result of the first.
			if err := s.Guard.Assessor.CheckVersion(ctx, candidate, awaitForecast(ctx, pending)); err != nil {
				return nil, err
			}
		}
		stage, err := s.stageOperation(ctx, in, candidate, expected)
		if err == nil && stage.GetPromote() {
			err = s.assessVersion(ctx, check, candidate, in.domain, rehearsedPush(stage, candidate))
		}
		if err == nil && stage.GetModule() == nil {
			err = s.uploadParts(ctx, stage, candidate)
		}
		return &statepb.Operation{Operation: &statepb.Operation_StageFilter{StageFilter: stage}}, err
	})
	if err != nil {
		return nil, err
	}
	body.Warnings = endpoint.MistakesToReader(ctx, showRemarks(candidate.Warnings))
	body.Warnings = append(body.Warnings, check.Finish(ctx).Warnings...)
	if in.Forecast != neverForecast {
		body.Forecast = awaitForecast(ctx, pending)
	}
	return endpoint.AnswerCreated(result, body, "filters", in.Name, "versions", strconv.Itoa(body.Newest)), nil
}

// startForecast returns the forecast of a push, or nil if none is wanted or can be made.
func (s *Service) startForecast(
	ctx context.Context, in *pushFilterInput, candidate *vetting.Candidate,
) *forecast.Pending {
	isOfUse := in.Forecast != neverForecast || in.needsImpactCheck()
	if in.Forecast == alwaysForecast || isOfUse && s.forecaster.CanForecast() {
		return s.forecaster.Start(ctx, candidate)
	}
	return nil
}

// checkPushed refuses a version that is admitted, but not as it is pushed.
func (s *Service) checkPushed(in *pushFilterInput, candidate *vetting.Candidate) error {
	if in.Promote != "" {
		return s.admitter.CheckEdgesRun(candidate)
	}
	if in.Strict {
		return candidate.CheckFuel()
	}
	return nil
}

// admit returns the version in a request's body, which is a rule set or a module.
func (s *Service) admit(ctx context.Context, in *pushFilterInput) (*vetting.Candidate, error) {
	mediaType, _, _ := mime.ParseMediaType(in.ContentType) // One that cannot be parsed is unknown.
	switch mediaType {
	case "application/yaml", "application/x-yaml", "text/yaml", "text/x-yaml":
		return s.admitter.AdmitRules(ctx, in.Name, in.RawBody)
	case "application/wasm":
		return s.admitter.AdmitModule(ctx, in.Name, in.RawBody)
	}
	return nil, endpoint.Problem(http.StatusUnsupportedMediaType, fmt.Sprintf(
		"Content-Type is %q; send a rule set as application/yaml or a module as application/wasm", in.ContentType))
}

// stageOperation returns the operation that stores a candidate as a push asks. It lacks a module that is too
// large for it.
func (s *Service) stageOperation(
	ctx context.Context, in *pushFilterInput, candidate *vetting.Candidate, expected *feedpb.Revision,
) (_ *statepb.StageFilter, err error) {
	stage := &statepb.StageFilter{
		Name:     in.Name,
		Source:   candidate.Source,
		Manifest: candidate.Manifest,
		Memory:   candidate.Memory,
		Promote:  in.Promote != "",
		Expected: expected,
	}
	if len(candidate.Module)+len(candidate.Source)+len(candidate.Manifest) <= maxInline {
		stage.Module = candidate.Module
	}
	if stage.Promote {
		stage.Placing = &statepb.Placing{Named: in.Chain == "no", Append: in.Chain == "yes"}
		err = s.place(ctx, candidate, stage.Placing)
	}
	if err == nil && in.Promote == promoteCanary {
		stage.Canary, err = (&CanaryFields{Percent: in.percent()}).trial()
	}
	return stage, err
}

func (s *Service) place(ctx context.Context, candidate *vetting.Candidate, placing *statepb.Placing) error {
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error { return vetting.Place(r, candidate, placing) })
}

// uploadParts stores a candidate's module ahead of the operation that stages it, and its source too if that is large.
func (s *Service) uploadParts(ctx context.Context, stage *statepb.StageFilter, candidate *vetting.Candidate) error {
	err := s.checkUnchanged(ctx, candidate.Name, stage.GetExpected())
	if err != nil {
		return err
	}
	stage.ModuleHash, err = s.upload(ctx, candidate.Module)
	if err != nil || len(candidate.Source)+len(candidate.Manifest) <= maxInline {
		return err
	}
	stage.Source = nil
	stage.SourceHash, err = s.upload(ctx, candidate.Source)
	return err
}

// upload stores a module or a source in chunks, ahead of the command that refers to it by the returned hash. Chunks
// that are stored already are skipped.
func (s *Service) upload(ctx context.Context, module []byte) ([]byte, error) {
	if len(module) > state.MaxUpload {
		return nil, endpoint.Problem(http.StatusRequestEntityTooLarge,
			fmt.Sprintf("the module is %d bytes long; the limit is %d", len(module), state.MaxUpload))
	}
	hash := sha256.Sum256(module)
	for offset := 0; offset < len(module); offset += state.MaxChunk {
		data := module[offset:min(offset+state.MaxChunk, len(module))]
		chunk := &statepb.PutChunk{Hash: hash[:], Size: uint32(len(module)), Offset: uint32(offset), Data: data}
		operations := []*statepb.Operation{{Operation: &statepb.Operation_PutChunk{PutChunk: chunk}}}
		result, err := s.Backend.Propose(ctx, &statepb.Command{Actor: endpoint.Actor(ctx), Operations: operations})
		if err != nil {
			return nil, err
		}
		if err := state.Refused(result.GetOutcomes()[0]); err != nil {
			return nil, err
		}
	}
	return hash[:], nil
}

// checkUnchanged refuses a push for another revision of the filter before anything is uploaded. The state checks the
// revision again.
func (s *Service) checkUnchanged(ctx context.Context, name string, expected *feedpb.Revision) error {
	if expected == nil {
		return nil
	}
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		filter, _, err := state.GetFilter(r, name)
		if err != nil || filter.Revision == feed.ToRevision(expected) {
			return err
		}
		return &state.RefusedError{Refusal: statepb.Refusal_REFUSAL_CHANGED}
	})
}
