package control

import (
	"context"

	"suodi/control/feature/stats/report"
	"suodi/control/state/details"
	"suodi/raftstore"
)

// detailsKeeper returns what keeps this node's details of clicks.
func (s *Server) detailsKeeper() details.Keeper {
	keeper := details.Keeper{
		Store:  s.details,
		Now:    s.node.Now,
		Logger: s.config.Logger.With("part", "clicks"),
		Update: func(ctx context.Context) error {
			return s.node.ReadLocal(ctx, func(r raftstore.Reader) error { return report.UpdateDetails(r, s.details) })
		},
	}
	if s.config.DetailDays > 0 {
		keeper.Fetch = s.node.FetchClickFiles
	}
	return keeper
}
