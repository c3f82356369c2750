package stats

import (
	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/state/details"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	links   *links.Service
	details *details.Store
	visits  visitWatch
}

// New returns the feature for one node.
func New(core *endpoint.Core, links *links.Service, details *details.Store) *Service {
	return &Service{Core: core, links: links, details: details}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(ReportProblem)
	s.registerStats(to)
	s.registerRecentVisits(to)
	s.registerClickExports(to)
}
