package kits

import (
	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns"
	"suodi/control/feature/links"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	links     *links.Service
	campaigns *campaigns.Service
}

// New returns the feature for one node.
func New(core *endpoint.Core, links *links.Service, campaigns *campaigns.Service) *Service {
	return &Service{Core: core, links: links, campaigns: campaigns}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	s.registerKits(to)
	s.registerExport(to)
	s.registerUses(to)
	s.registerUndo(to)
}
