package filters

import (
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/guard"
	"suodi/control/feature/filters/vetting"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	// Guard checks the changes that decide visits, also those of other features.
	Guard *Guard

	admitter   *vetting.Admitter
	forecaster *forecast.Forecaster
}

// Config configures a Service.
type Config struct {
	// GoFilters admits modules of class go.
	GoFilters bool
	// Patience is the least time that each step of a forecast gets; 0: a few seconds.
	Patience time.Duration
}

// New returns the feature for one node.
func New(core *endpoint.Core, config Config) *Service {
	admitter := &vetting.Admitter{Backend: core.Backend, GoFilters: config.GoFilters, Patience: config.Patience}
	forecaster := &forecast.Forecaster{Admitter: admitter, Now: core.Now}
	assessor := &guard.Assessor{Forecaster: forecaster, Catalog: core.Catalog}
	return &Service{
		Core: core, Guard: &Guard{Core: core, Assessor: assessor}, admitter: admitter, forecaster: forecaster,
	}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(problemOf)
	s.registerBlocklists(to)
	s.registerLists(to)
	s.registerPlatforms(to)
	s.registerFilters(to)
	s.registerChain(to)
	s.registerGuard(to)
	s.registerTry(to)
}
