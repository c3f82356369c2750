package control

import (
	"context"
	"time"

	"suodi/control/feature/stats/report"
	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
	"suodi/raftstore"
)

const (
	// keepDetailsEvery is how often a node reads the newest clicks, so that questions find few new ones.
	keepDetailsEvery = 10 * time.Second
	// openDays is how many days before today stay in memory if they have few clicks.
	openDays = 2
	// fetchDetailsEvery is how often a node looks for clicks that only others have, at first more often, as it may be
	// new. All have written those of days before closedDays to files.
	fetchDetailsEvery = time.Hour
	closedDays        = openDays + 2
)

// keepRows writes the clicks of days before one to files.
func (s *Server) keepRows(ctx context.Context, before clicks.Day) error {
	err := s.node.ReadLocal(ctx, func(r raftstore.Reader) error { return report.UpdateDetails(r, s.details) })
	if err == nil {
		err = s.details.Keep(before)
	}
	return err
}

// keepDetails keeps this node's details of clicks until ctx ends.
func (s *Server) keepDetails(ctx context.Context) {
	fetched, wait := time.Time{}, keepDetailsEvery
	repeat.NowAndEvery(ctx, keepDetailsEvery, func() {
		today, _ := clicks.DayOf(s.node.Now().UTC())
		if err := s.keepRows(ctx, today-openDays); err != nil && ctx.Err() == nil {
			s.config.Logger.Warn("cannot store click details, retrying", "part", "clicks", "error", err)
		}
		if time.Since(fetched) >= wait && s.config.DetailDays > 0 {
			if err := s.node.FetchClickFiles(ctx, today-closedDays); err != nil && ctx.Err() == nil {
				s.config.Logger.Warn("cannot copy click details from other nodes, retrying", "part", "clicks", "error", err)
			}
			fetched, wait = time.Now(), min(2*wait, fetchDetailsEvery)
		}
	})
}
