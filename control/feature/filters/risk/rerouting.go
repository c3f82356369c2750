package risk

import (
	"context"
	"strings"

	"suodi/control/feature/filters/rollout"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// Rerouting is a change of a domain after which visits may look for their links elsewhere. No filter has a part in it.
type Rerouting struct {
	Domain link.Domain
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
	lost := newToll(crowd{visits: recent, isFew: len(recent) < rollout.LeastPeople})
	err := a.Stage.Backend.ReadLatest(ctx, func(r raftstore.Reader) error { return change.count(r, recent, lost) })
	if err != nil || !lost.isHeavy() {
		return nil, err
	}
	return []Finding{lost.finding("")}, nil
}

// count adds to a toll the visits that would find no link.
func (c Rerouting) count(r raftstore.Reader, visits []rollout.Sample, lost *toll) error {
	var sought []link.Key // where the visits that come to this domain instead of the default one will look
	for i := range visits {
		sample := &visits[i]
		switch host := sample.UnregisteredHost; {
		case host != "" && (host == c.Domain || c.BecomesDefault):
			sought = append(sought, link.Key{Domain: c.Domain, Slug: sample.Link.Slug})
		case c.StopsFolding && sample.Link.Domain == c.Domain && needsFolding(sample):
			lost.add(refused, cause{noFilter: otherCase})
		}
	}
	missing := len(sought)
	if err := state.GetLinks(r, sought, func(int, *link.Link) { missing-- }); err != nil {
		return err
	}
	for range missing {
		lost.add(refused, cause{noFilter: otherDomain})
	}
	return nil
}

// needsFolding reports whether a visit has asked for its slug in another case. What follows the first slash may be a
// path that is only forwarded.
func needsFolding(sample *rollout.Sample) bool {
	first, _, _ := strings.Cut(string(sample.Visit.Slug), "/")
	return link.Slug(first).Fold() != link.Slug(first)
}
