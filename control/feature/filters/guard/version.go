package guard

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"

	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/vetting"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// RiskyVersionError says that putting a version in force is probably a mistake, so that somebody must confirm it.
type RiskyVersionError struct {
	Filter   string
	Reason   string
	Forecast *forecast.Forecast
}

func (e *RiskyVersionError) Error() string { return e.Reason }

// CheckVersion returns a RiskyVersionError if a candidate would refuse or divert a large part of the visitors, if it
// was halted as a canary, or if edges that have visits do not tell. Without enough visits, or without a forecast, known
// browsers and apps stand for the visitors. Unlike a finding, this stops scripts too, so what rests only on assumed
// headers is left to Assess.
func (a *Assessor) CheckVersion(ctx context.Context, candidate *vetting.Candidate, made *forecast.Forecast) error {
	halted, err := a.HaltReason(ctx, candidate)
	if err != nil {
		return err
	}
	if made == nil {
		made = forecast.Empty()
	}
	if made.Unavailable == "" && made.People < forecast.LeastPeople && candidate.Rules != nil {
		if err := a.Forecaster.TryKnown(ctx, candidate, made); err != nil {
			made.Unavailable = err.Error()
		}
	}
	name := candidate.Name
	risk := &RiskyVersionError{Filter: name, Forecast: made}
	switch {
	case made.Refused > 0:
		risk.Reason = fmt.Sprintf(
			"this version of %s would refuse %d of %d known browsers and apps, by which it was judged because there are few recent visits",
			name, made.Refused, made.Known)
	case made.Surprises() && !made.IsAssumed:
		risk.Reason = fmt.Sprintf("this version of %s would refuse or divert %d of the last %d visits by people",
			name, made.Diverted, made.People)
	case halted != "":
		risk.Reason = fmt.Sprintf("this version of %s was halted as a canary: %s", name, halted)
	case made.Unavailable != "":
		risk.Reason = fmt.Sprintf("it is unknown whether this version of %s would refuse many visitors: %s",
			name, made.Unavailable)
	default:
		return nil
	}
	return risk
}

// HaltReason returns why a candidate's module was halted as a canary of its filter. That is empty if it was not, or has
// been promoted since.
func (a *Assessor) HaltReason(ctx context.Context, candidate *vetting.Candidate) (reason string, err error) {
	err = a.Forecaster.Admitter.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		reason, err = haltReason(r, candidate)
		return err
	})
	return reason, err
}

func haltReason(r raftstore.Reader, candidate *vetting.Candidate) (string, error) {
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
