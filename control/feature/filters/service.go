package filters

import (
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/risk"
	"suodi/control/feature/filters/rollout"
	"suodi/control/feature/filters/staging"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	// Guard checks the changes that decide visits, also those of other features.
	Guard *Guard

	stage *staging.Stage
}

// Config configures a Service.
type Config struct {
	// Runner runs filters for forecasts; nil: on a host of this process.
	Runner rollout.Runner
	// Patience is the least time that each step of a forecast gets; 0: a few seconds.
	Patience time.Duration
}

// New returns the feature for one node.
func New(core *endpoint.Core, config Config) *Service {
	if config.Runner == nil {
		config.Runner = rollout.HostRunner{}
	}
	stage := &staging.Stage{Backend: core.Backend, Runner: config.Runner, Patience: config.Patience}
	assessor := &risk.Assessor{Stage: stage, Catalog: core.Catalog, Now: core.Now}
	return &Service{Core: core, Guard: &Guard{Core: core, Assessor: assessor}, stage: stage}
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
