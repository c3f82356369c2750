package customers

import (
	"sync/atomic"

	"suodi/control/api/endpoint"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	audiences audiences
	// reporting counts the requests with an order that are being answered.
	reporting atomic.Int64
}

// New returns the feature for one node.
func New(core *endpoint.Core) *Service {
	return &Service{Core: core, audiences: audiences{wanted: make(chan struct{}, 1)}}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	s.registerConversions(to)
	s.registerCustomers(to)
}
