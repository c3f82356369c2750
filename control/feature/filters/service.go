package filters

import (
	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/rollout"
	"suodi/control/feature/filters/staging"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	stage *staging.Stage
}

// New returns the feature for one node. Without a runner, forecasts run filters on a host of this process.
func New(core *endpoint.Core, runner rollout.Runner) *Service {
	if runner == nil {
		runner = rollout.HostRunner{}
	}
	return &Service{Core: core, stage: &staging.Stage{Backend: core.Backend, Runner: runner}}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(problemOf)
	s.registerBlocklists(to)
	s.registerLists(to)
	s.registerPlatforms(to)
	s.registerFilters(to)
	s.registerChain(to)
}
