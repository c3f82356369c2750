package groups

import (
	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	links *links.Service
}

// New returns the feature for one node.
func New(core *endpoint.Core, links *links.Service) *Service {
	return &Service{Core: core, links: links}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	s.registerLiveCodes(to)
	s.registerLiveSlots(to)
	s.registerPasses(to)
	s.registerLadders(to)
	s.registerCare(to)
	s.registerWeeks(to)
	s.registerWeekPictures(to)
	s.registerGroupMembers(to)
}
