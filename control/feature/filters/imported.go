package filters

import (
	"context"
	"errors"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/namedlist"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// Imports make rule sets, which are checked and pushed like any other.

// SourceInForce returns the rule set of a filter's active version, or nil if it has none.
func (s *Service) SourceInForce(ctx context.Context, name string) (source []byte, exists bool, err error) {
	source, err = endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]byte, error) {
		filter, found, err := state.GetFilter(r, name)
		exists = found
		if err != nil || filter.GetCurrent() == 0 {
			return nil, err
		}
		version, err := state.GetVersion(r, name, filter.GetCurrent())
		if err != nil {
			return nil, err
		}
		return vetting.SourceOf(r, version)
	})
	return source, exists, err
}

var errNotFinalized = errors.New("the cluster has not finished its upgrade; run `suodi cluster finalize` first")

// AdmitImported returns why a rule set could not be put in force, or nil. It isTooNew if upgrades would change that.
func (s *Service) AdmitImported(ctx context.Context, name string, source []byte) (isTooNew bool, err error) {
	version, err := endpoint.Latest(ctx, s.Core, state.ClusterVersion)
	if err != nil {
		return false, err
	}
	if version < state.AnswersVersion {
		return true, errNotFinalized
	}
	candidate, err := s.admitter.AdmitRules(ctx, name, source)
	if err != nil {
		return false, err
	}
	if version < state.SiteRulesVersion && len(namedlist.ManifestOf(candidate.Manifest).SiteNovelties()) > 0 {
		return true, errNotFinalized
	}
	err = s.admitter.CheckEdgesRun(candidate)
	return err != nil, err
}

// Imported is a rule set that leaves all domains alone but one.
type Imported struct {
	Name   string
	Domain link.Domain
	Source []byte
}

// PushImported puts a rule set in force, in the chain unless it is to be bound. It returns the guard's warnings.
func (s *Service) PushImported(ctx context.Context, set Imported, isBound bool) ([]string, error) {
	in := &pushFilterInput{
		ContentType: "application/yaml",
		Promote:     promoteAll,
		Forecast:    neverForecast,
		RawBody:     set.Source,
		domain:      set.Domain,
	}
	in.Name = set.Name
	if isBound {
		in.Chain = "no"
	}
	pushed, err := s.pushFilter(ctx, in)
	if err != nil {
		return nil, err
	}
	return Warned{Warnings: pushed.Body.Warnings}.Findings(), nil
}

// Findings returns the texts of the warnings that are about visits.
func (w Warned) Findings() (texts []string) {
	for _, warning := range w.Warnings {
		if warning.Location == aboutVisits {
			texts = append(texts, warning.Message)
		}
	}
	return texts
}
