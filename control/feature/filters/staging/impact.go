package staging

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"

	"suodi/control/feature/filters/rollout"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// RiskyChangeError says that putting a version in force is probably a mistake, so that somebody must confirm it.
type RiskyChangeError struct {
	Filter   string
	Reason   string
	Forecast *rollout.Forecast
}

func (e *RiskyChangeError) Error() string { return e.Reason }

// CheckImpact returns a RiskyChangeError if a candidate would refuse or divert a large part of the visitors, if it was
// halted as a canary, or if edges that have visits do not tell. Without enough visits, or without a forecast, known
// browsers and apps stand for the visitors. What rests only on assumed headers is left to package risk, which
// stops no script.
func (s *Stage) CheckImpact(ctx context.Context, candidate *Candidate, forecast *rollout.Forecast) error {
	halted, err := s.HaltReason(ctx, candidate)
	if err != nil {
		return err
	}
	if forecast == nil {
		forecast = emptyForecast()
	}
	if forecast.Unavailable == "" && forecast.People < rollout.LeastPeople && candidate.Rules != nil {
		if err := s.tryKnown(ctx, candidate, forecast); err != nil {
			forecast.Unavailable = err.Error()
		}
	}
	name := candidate.Name
	risk := &RiskyChangeError{Filter: name, Forecast: forecast}
	switch {
	case forecast.Refused > 0:
		risk.Reason = fmt.Sprintf(
			"this version of %s would refuse %d of %d known browsers and apps, by which it was judged because there are few recent visits",
			name, forecast.Refused, forecast.Known)
	case forecast.Surprises() && !forecast.IsAssumed:
		risk.Reason = fmt.Sprintf("this version of %s would refuse or divert %d of the last %d visits by people",
			name, forecast.Diverted, forecast.People)
	case halted != "":
		risk.Reason = fmt.Sprintf("this version of %s was halted as a canary: %s", name, halted)
	case forecast.Unavailable != "":
		risk.Reason = fmt.Sprintf("it is unknown whether this version of %s would refuse many visitors: %s",
			name, forecast.Unavailable)
	default:
		return nil
	}
	return risk
}

// tryKnown adds to a forecast what a candidate's rules do to known browsers and apps.
func (s *Stage) tryKnown(ctx context.Context, candidate *Candidate, forecast *rollout.Forecast) error {
	active, err := s.Active(ctx, candidate.Name)
	if err != nil || bytes.Equal(active.Module, candidate.Module) {
		return err
	}
	runActive := func(visits []abi.Visit) ([]rollout.Decision, error) {
		return s.Runner.Run(ctx, active.Module, active.Params, visits)
	}
	return candidate.Rules.TryKnown(ctx, s.Runner, forecast, runActive, active.platformID)
}

// HaltReason returns why a candidate's module was halted as a canary of its filter. That is empty if it was not, or has
// been promoted since.
func (s *Stage) HaltReason(ctx context.Context, candidate *Candidate) (string, error) {
	return latest(ctx, s, func(r raftstore.Reader) (string, error) { return haltReason(r, candidate) })
}

func haltReason(r raftstore.Reader, candidate *Candidate) (string, error) {
	versions, err := state.Versions(r, candidate.Name)
	if err != nil {
		return "", err
	}
	hash := sha256.Sum256(candidate.Module)
	hasSameModule := map[uint32]bool{}
	for _, version := range versions {
		hasSameModule[version.GetNumber()] = bytes.Equal(version.GetHash(), hash[:])
	}
	events, err := state.Events(r, candidate.Name)
	reason := ""
	for _, event := range events {
		switch {
		case !hasSameModule[event.GetVersion()]:
		case event.GetWhat() == statepb.Happened_HAPPENED_CANARY_HALTED:
			reason = event.GetReason()
		case event.GetWhat() == statepb.Happened_HAPPENED_PROMOTED:
			reason = ""
		}
	}
	return reason, err
}
