package filters

import (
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

// New returns the feature for one node. Without a runner, forecasts run filters on a host of this process.
func New(core *endpoint.Core, runner rollout.Runner) *Service {
	if runner == nil {
		runner = rollout.HostRunner{}
	}
	stage := &staging.Stage{Backend: core.Backend, Runner: runner}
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
