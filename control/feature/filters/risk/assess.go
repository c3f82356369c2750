package risk

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"suodi/control/feature/filters/rollout"
	"suodi/control/feature/filters/staging"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// runTimeout is how long the filters may take on all visits and occasions.
const runTimeout = 15 * time.Second

// leastFew is how many visits by people tell something if more than half of them are harmed.
const leastFew = 20

// Assessor assesses changes. It is safe for concurrent use.
type Assessor struct {
	Stage   *staging.Stage
	Catalog *catalog.Cache
	Now     func() time.Time
}

// Assess returns the findings about a change. One that the state would refuse has none.
func (a *Assessor) Assess(ctx context.Context, change Change) ([]Finding, error) {
	recent, unheard := a.recentPeople(ctx)
	if unheard == nil && change.missesAll(recent) {
		return nil, nil
	}
	var c *comparison
	err := a.Stage.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		c, err = a.rehearse(ctx, r, change, recent)
		return err
	})
	if _, isRefused := errors.AsType[*state.RefusedError](err); isRefused {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var aboutPlatforms []Finding
	c.later = c.earlier.clone()
	if c.after.platformsAt != c.before.platformsAt {
		var lost *toll
		c.later, lost = c.earlier.relabel(c.before, c.after)
		if lost.isHeavy() {
			aboutPlatforms = append(aboutPlatforms, lost.finding(""))
		}
	}
	if c.earlier.isMadeUp || len(c.sites) > 0 {
		c.unknown = a.Stage.UnknownEverywhere(ctx, c.after.needs&(abi.FactCountry|abi.FactASN))
	}
	limited, cancel := a.Stage.Within(ctx, runTimeout)
	defer cancel()
	found, err := firstOf(limited, c.run, c.onFew, c.onDomains, c.onSites)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case change.IsUrgent:
	case errors.Is(err, context.DeadlineExceeded):
		found = []Finding{unknown(errors.New("the filters are too slow for a forecast"))}
	case err != nil:
		found = []Finding{unknown(err)}
	case unheard != nil:
		found = append(found, unknown(unheard))
	}
	return append(found, aboutPlatforms...), nil
}

// recentPeople returns recent visits by people, or why edges that may have some do not tell.
func (a *Assessor) recentPeople(ctx context.Context) ([]rollout.Sample, error) {
	if !a.Stage.CanForecast() {
		return nil, nil
	}
	recent, err := a.Stage.Recent(ctx)
	return slices.DeleteFunc(recent, func(sample rollout.Sample) bool { return sample.Visit.Bot }), err
}

// rehearse returns the setups before and after a change, with the visits as they are before it.
func (a *Assessor) rehearse(
	ctx context.Context, r raftstore.Reader, change Change, recent []rollout.Sample,
) (*comparison, error) {
	view, err := a.Catalog.Read(r)
	if err != nil {
		return nil, err
	}
	c := &comparison{
		change: change, now: a.Now(), sites: sitesOf(view, change), domains: domainsOf(view, change),
	}
	if change.Domain != "" {
		recent = crowd{visits: recent}.of(change.Domain).visits
	}
	if len(recent) >= leastFew && len(recent) < rollout.LeastPeople {
		c.few = crowd{visits: recent, isFew: true}
	}
	if c.earlier, err = crowdFor(r, change, recent, view.Default); err != nil {
		return nil, err
	}
	draft, err := state.Rehearse(r)
	if err != nil {
		return nil, err
	}
	if change.Make != nil {
		if err := change.Make(ctx, rehearsal{draft, c.now}); err != nil {
			return nil, err
		}
	}
	visited := slices.Concat(c.earlier.links(), c.few.links(), c.sites, c.domains)
	before, after, err := change.readVersions(r, visited)
	if err != nil {
		return nil, err
	}
	edges := len(a.Stage.Backend.Edges())
	if c.before, err = readSetup(r, visited, before, edges, &a.Stage.Sets); err != nil {
		return nil, err
	}
	c.after, err = readSetup(draft, visited, after, edges, a.Stage.Sets.Copy())
	return c, err
}

// crowdFor returns the recent visits that a change is about, or stand-ins if these are too few.
func crowdFor(r raftstore.Reader, change Change, recent []rollout.Sample, usual link.Domain) (crowd, error) {
	if len(recent) >= rollout.LeastPeople {
		return crowd{visits: recent}, nil
	}
	platforms, err := staging.Platforms(r)
	if err != nil {
		return crowd{}, err
	}
	to := link.Key{Domain: cmp.Or(change.Domain, usual), Slug: "example"}
	return crowd{visits: standIns(platforms, to), isMadeUp: true}, nil
}

// run gives the visits the versions that the filters read, and returns the findings.
func (c *comparison) run(ctx context.Context) ([]Finding, error) {
	needs := c.before.needs | c.after.needs
	if err := rollout.AddVersions(c.before.platforms, c.earlier.visits, needs); err != nil {
		return nil, err
	}
	if err := rollout.AddVersions(c.after.platforms, c.later.visits, needs); err != nil {
		return nil, err
	}
	c.earlier.forget(c.unknown)
	c.later.forget(c.unknown)
	return firstOf(ctx, c.findings, c.atExactAddresses, c.fromOneAddress, c.behindProxy, c.overHTTP)
}

// onFew returns the findings about the recent visits for which stand-ins were judged. They know what these cannot:
// where the visitors come from, and what they ask for.
func (c *comparison) onFew(ctx context.Context) ([]Finding, error) {
	if len(c.few.visits) == 0 {
		return nil, nil
	}
	return c.with(c.few).run(ctx)
}

// with returns the comparison for other visits.
func (c *comparison) with(visitors crowd) *comparison {
	other := *c
	other.earlier, other.later = visitors, visitors.clone()
	if c.after.platformsAt != c.before.platformsAt {
		other.later, _ = visitors.relabel(c.before, c.after)
	}
	return &other
}

// firstOf returns the findings of the first trial that has any.
func firstOf(ctx context.Context, trials ...func(context.Context) ([]Finding, error)) ([]Finding, error) {
	for _, trial := range trials {
		if found, err := trial(ctx); err != nil || len(found) > 0 {
			return found, err
		}
	}
	return nil, nil
}
