package domains

import (
	"suodi/control/api/endpoint"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core
}

// New returns the feature for one node.
func New(core *endpoint.Core) *Service {
	return &Service{Core: core}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	s.registerDomains(to)
	s.registerDomainFiles(to)
	s.registerDomainChecks(to)
	s.registerACME(to)
	s.registerCertificates(to)
}
