package campaigns

import (
	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/evaluator"
	"suodi/control/feature/stats"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	stats     *stats.Service
	evaluator *evaluator.Evaluator
	pageLocks pageLocks
	pages     pageCache

	mailedReports auth.Limiter
}

// New returns the feature for one node.
func New(core *endpoint.Core, stats *stats.Service) *Service {
	return &Service{Core: core, stats: stats, evaluator: evaluator.New(stats.Asker(), core.Search)}
}

// Register adds the feature's operations to the API. The errors of its rules are those of questions about clicks, which
// package stats explains.
func (s *Service) Register(to *endpoint.Operations) {
	s.registerCampaigns(to)
	s.registerReports(to)
	s.registerRecipients(to)
	s.registerResults(to)
	s.registerShares(to)
	s.registerSharedPages(to)
}
