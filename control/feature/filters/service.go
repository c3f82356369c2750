package filters

import (
	"sync/atomic"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/rollout"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	runner rollout.Runner
	// builtLists is what listsOf keeps: a map[string]builtList.
	builtLists atomic.Value
}

// New returns the feature for one node. Without a runner, forecasts run filters on a host of this process.
func New(core *endpoint.Core, runner rollout.Runner) *Service {
	if runner == nil {
		runner = rollout.HostRunner{}
	}
	return &Service{Core: core, runner: runner}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	s.registerBlocklists(to)
	s.registerLists(to)
	s.registerPlatforms(to)
	s.registerFilters(to)
	s.registerChain(to)
}
