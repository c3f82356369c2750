package campaigns

import (
	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/stats"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	links     *links.Service
	stats     *stats.Service
	pageLocks pageLocks
	shared    sharedPages
	sold      soldDays
	// said has the days on which this node looked at announcements. Only AnnounceUntil uses it.
	said map[string]int64
}

// New returns the feature for one node.
func New(core *endpoint.Core, links *links.Service, stats *stats.Service) *Service {
	return &Service{Core: core, links: links, stats: stats, said: map[string]int64{}}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	s.registerCampaigns(to)
	s.registerResults(to)
	s.registerShares(to)
}
