package partners

import (
	"sync"

	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns"
	"suodi/control/feature/customers"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	campaigns *campaigns.Service
	customers *customers.Service
	// owed has a *partnerOwed for each partner's name.
	owed sync.Map
}

// New returns the feature for one node.
func New(core *endpoint.Core, campaigns *campaigns.Service, customers *customers.Service) *Service {
	return &Service{Core: core, campaigns: campaigns, customers: customers}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	s.registerPartners(to)
}
