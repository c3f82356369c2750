package api

import (
	"context"

	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// latestChecker returns the Checker for the links of a request, from the latest state.
func (s *service) latestChecker(ctx context.Context) (*catalog.Checker, error) {
	return s.checker(ctx, s.backend.ReadLatest)
}

// localChecker is latestChecker from this node's state, which may lag behind.
func (s *service) localChecker(ctx context.Context) (*catalog.Checker, error) {
	return s.checker(ctx, s.backend.ReadLocal)
}

func (s *service) checker(ctx context.Context, read ReadFunc) (*catalog.Checker, error) {
	var view *catalog.View
	err := read(ctx, func(r raftstore.Reader) (err error) {
		view, err = s.catalog.Read(r)
		return err
	})
	if err != nil {
		return nil, err
	}
	return view.NewChecker(callerOf(ctx).grant), nil
}
