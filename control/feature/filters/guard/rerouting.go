package guard

import (
	"context"
	"errors"

	"suodi/control/feature/filters/forecast"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// Rerouting is a change of a domain after which visits may look for their links elsewhere. No filter has a part in it.
type Rerouting struct {
	Domain    link.Domain
	Operation *statepb.Operation
	// IsNew says that its name, which has led to the default domain so far, is being registered.
	IsNew bool
	// BecomesDefault says that all hosts that are not registered will lead to it.
	BecomesDefault bool
	// StopsFolding says that its slugs will match only as they are stored.
	StopsFolding bool
}

// AssessRerouting returns the findings about the recent visits that would not find their links any more.
func (a *Assessor) AssessRerouting(ctx context.Context, change Rerouting) ([]Finding, error) {
	changesExisting := change.BecomesDefault || change.StopsFolding
	if !changesExisting && !change.IsNew {
		return nil, nil
	}
	recent, unheard := a.recentPeople(ctx)
	if unheard != nil && changesExisting { // Domains are added every day, and few of them have visitors already.
		return []Finding{unknown(unheard)}, nil
	}
	if len(recent) < leastFew {
		return nil, nil
	}
	var found Finding
	var failure error
	err := a.rehearse(ctx, Change{Make: By(change.Operation)}, recent, func(c *comparison) {
		c.rerouting = &change
		found, failure = c.runWithoutFilters(ctx, recent)
	})
	if err = errors.Join(err, failure); err != nil || found == "" {
		return nil, err
	}
	return []Finding{found}, nil
}

func (c *comparison) runWithoutFilters(ctx context.Context, recent []forecast.Sample) (_ Finding, err error) {
	c.before.setup, c.after.setup = c.before.setup.WithOnly(), c.after.setup.WithOnly()
	defer func() { err = errors.Join(err, c.close()) }()
	if err := c.open(ctx); err != nil {
		return "", err
	}
	found, _, err := c.atPresent(ctx, []audience{c.audienceOf(recent, "")})
	return found, err
}
