package fleet

import (
	"suodi/control/api/endpoint"
	"suodi/control/feature/domains"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	domains *domains.Service
	nodes   Cluster
}

// New returns the feature for one node. Without nodes, the operations on the cluster are not served.
func New(core *endpoint.Core, domains *domains.Service, nodes Cluster) *Service {
	return &Service{Core: core, domains: domains, nodes: nodes}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	s.registerJoinTokens(to)
	s.registerIdentities(to)
	s.registerAuditLog(to)
	s.registerFleet(to)
	s.registerWorkers(to)
	if s.nodes != nil {
		s.registerCluster(to)
	}
}
