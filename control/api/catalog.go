package api

import (
	"context"

	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// checker returns the Checker for the links of a request.
func (s *service) checker(ctx context.Context, stale bool) (*catalog.Checker, error) {
	var view *catalog.View
	err := s.backend.Read(ctx, stale, func(r raftstore.Reader) (err error) {
		view, err = s.catalog.Read(r)
		return err
	})
	if err != nil {
		return nil, err
	}
	return view.NewChecker(callerOf(ctx).grant), nil
}
