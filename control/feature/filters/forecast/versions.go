package forecast

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"time"

	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/vetting"
	"suodi/raftstore"
	"suodi/wasm"
	"suodi/wasm/abi"
)

// versions are the active version of a filter and a candidate, with the setup that they are compared in. They are valid
// as long as the view that they were read from.
type versions struct {
	setup     *model.Setup
	active    *vetting.Active
	candidate *vetting.Candidate
	// next is the candidate with the parameters that it would get.
	next wasm.Binding
}

func (f *Forecaster) readVersions(r raftstore.Reader, candidate *vetting.Candidate) (*versions, error) {
	setup, err := model.Read(r, model.Sources{Lists: &f.Lists})
	if err != nil {
		return nil, err
	}
	active, err := vetting.ReadActive(r, candidate.Name)
	if err != nil {
		return nil, err
	}
	params, err := active.ParamsFor(candidate)
	return &versions{setup: setup, active: active, candidate: candidate, next: candidate.Binding(params)}, err
}

// platformID returns the id of the platform that visits have as a number.
func (v *versions) platformID(number uint8) string {
	entry, _ := v.setup.Platforms.ByNumber(number)
	return entry.ID
}

func (v *versions) readHeaders() bool {
	return ReadsHeaders(slices.Concat(v.active.Manifest.Asked(), v.candidate.Asks()))
}

// decide returns what both versions decide about some requests.
func (v *versions) decide(
	ctx context.Context, setup *model.Setup, requests []*model.Request,
) (before, after []Decision, err error) {
	before, err = Decide(ctx, setup, v.active.Binding, requests)
	if err != nil || bytes.Equal(v.active.Module, v.next.Module) {
		return before, before, err
	}
	after, err = Decide(ctx, setup, v.next, requests)
	return before, after, err
}

// forecast compares both versions on samples, each at its own time, and on the links as they are now.
func (v *versions) forecast(ctx context.Context, recent []Sample, now time.Time) (*Forecast, error) {
	visits := make([]abi.Visit, len(recent))
	for i := range recent {
		visits[i] = recent[i].Visit
	}
	before, after, err := v.decide(ctx, v.setup, atOwnTimes(recent, now, (*Sample).Request))
	if err != nil {
		return nil, err
	}
	forecast := Compare(visits, before, after, v.candidate.Needs&^workedOut, v.platformID)
	if len(visits) > 0 {
		forecast.Note = strings.Join(v.caveats(forecast.MissingFacts), "; ")
		forecast.MissingFacts = withUnrecorded(forecast.MissingFacts, v.candidate.Asks())
	}
	if v.candidate.Rules != nil {
		if forecast.Rules, err = v.matched(ctx, visits, before, after); err != nil {
			return nil, err
		}
	}
	if !forecast.Surprises() || !v.readHeaders() {
		return &forecast, nil
	}
	before, after, err = v.decide(ctx, v.setup, atOwnTimes(recent, now, (*Sample).recordedRequest))
	if err != nil {
		return nil, err
	}
	asRecorded := Compare(visits, before, after, 0, v.platformID)
	forecast.IsAssumed = !asRecorded.Surprises()
	return &forecast, nil
}

// workedOut are the facts that a model edge has even if a sample lacks them.
const workedOut = abi.FactLink | abi.FactLabels | abi.FactVersions | abi.FactFullVersions | abi.FactMinute

func atOwnTimes(recent []Sample, now time.Time, requestOf func(*Sample, time.Time) *model.Request) []*model.Request {
	requests := make([]*model.Request, len(recent))
	for i := range recent {
		requests[i] = requestOf(&recent[i], now)
		requests[i].Time = recent[i].when(now)
	}
	return requests
}
