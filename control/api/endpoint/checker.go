package endpoint

import (
	"context"

	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// LatestChecker returns the Checker for the links of a request, from the latest state.
func (s *Core) LatestChecker(ctx context.Context) (*catalog.Checker, error) {
	return s.checker(ctx, s.Backend.ReadLatest)
}

// LocalChecker is LatestChecker from this node's state, which may lag behind.
func (s *Core) LocalChecker(ctx context.Context) (*catalog.Checker, error) {
	return s.checker(ctx, s.Backend.ReadLocal)
}

func (s *Core) checker(ctx context.Context, read ReadFunc) (*catalog.Checker, error) {
	var view *catalog.View
	err := read(ctx, func(r raftstore.Reader) (err error) {
		view, err = s.Catalog.Read(r)
		return err
	})
	if err != nil {
		return nil, err
	}
	return view.NewChecker(CallerOf(ctx).grant), nil
}
