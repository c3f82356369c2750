package guard

import (
	"context"
	"errors"
	"slices"
	"time"

	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// runTimeout is how long the filters may take on all visits and occasions.
const runTimeout = 15 * time.Second

// Assessor assesses changes. It is safe for concurrent use.
type Assessor struct {
	Forecaster *forecast.Forecaster
	Catalog    *catalog.Cache
}

// Assess returns the findings about a change. One that the state would refuse has none.
func (a *Assessor) Assess(ctx context.Context, change Change) ([]Finding, error) {
	recent, unheard := a.recentPeople(ctx)
	if unheard == nil && change.missesAll(recent) {
		return nil, nil
	}
	var found []Finding
	var failure error // of the forecast, not of the request
	err := a.rehearse(ctx, change, recent, func(c *comparison) {
		limited, cancel := a.Forecaster.Admitter.Within(ctx, runTimeout)
		defer cancel()
		found, failure = c.run(limited, recent)
	})
	switch {
	case err != nil:
		return nil, err
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case change.IsUrgent:
	case errors.Is(failure, context.DeadlineExceeded):
		found = append(found, unknown(forecast.ErrTooSlow))
	case failure != nil:
		found = append(found, unknown(failure))
	case unheard != nil:
		found = append(found, unknown(unheard))
	}
	return found, nil
}

// recentPeople returns recent visits by people, or why edges that may have some do not tell.
func (a *Assessor) recentPeople(ctx context.Context) ([]forecast.Sample, error) {
	if !a.Forecaster.CanForecast() {
		return nil, nil
	}
	recent, err := a.Forecaster.Recent(ctx)
	return slices.DeleteFunc(recent, func(sample forecast.Sample) bool { return sample.Visit.Bot }), err
}

// rehearse makes a change on a draft, and calls judge while both states can be read. If the change would be refused,
// there is nothing to judge.
func (a *Assessor) rehearse(
	ctx context.Context, change Change, recent []forecast.Sample, judge func(*comparison),
) error {
	err := a.Forecaster.Admitter.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		c, err := a.newComparison(ctx, r, change, recent)
		if err == nil {
			judge(c)
		}
		return err
	})
	if _, isRefused := errors.AsType[*state.RefusedError](err); isRefused {
		return nil
	}
	return err
}

func (a *Assessor) newComparison(
	ctx context.Context, r raftstore.Reader, change Change, recent []forecast.Sample,
) (c *comparison, err error) {
	admitter := a.Forecaster.Admitter
	c = &comparison{
		change: change, now: a.Forecaster.Now(),
		unknownOf: func(facts abi.Facts) abi.Facts { return admitter.UnknownEverywhere(ctx, facts) },
	}
	if c.view, err = a.Catalog.Read(r); err != nil {
		return nil, err
	}
	// Like the draft, this has the links that the caller may not see: their visitors count, too.
	unchanged, err := state.Rehearse(r)
	if err != nil {
		return nil, err
	}
	draft, err := state.Rehearse(r)
	if err != nil {
		return nil, err
	}
	if err := c.make(ctx, rehearsal{draft, c.now}, recent); err != nil {
		return nil, err
	}
	sources := model.Sources{Lists: &a.Forecaster.Lists, Edges: len(admitter.Backend.Edges())}
	if sources.Blocked, err = a.Catalog.Blocked(r); err != nil {
		return nil, err
	}
	if c.before, err = readSide(unchanged, sources); err != nil {
		return nil, err
	}
	sources.Lists = sources.Lists.Copy()
	c.after, err = readSide(draft, sources)
	return c, err
}
