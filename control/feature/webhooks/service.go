package webhooks

import (
	"net/netip"

	"suodi/control/api/endpoint"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	webhookAddresses func(netip.AddrPort) bool
}

// New returns the feature for one node. Webhooks must have public addresses, or those that allowed accepts, which
// may be nil.
func New(core *endpoint.Core, allowed func(netip.AddrPort) bool) *Service {
	return &Service{Core: core, webhookAddresses: allowed}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	s.registerWebhooks(to)
	s.registerEvents(to)
}
