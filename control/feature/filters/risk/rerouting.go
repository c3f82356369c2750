package risk

import (
	"context"
	"strings"

	"suodi/control/feature/filters/rollout"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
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
	var losses []cause
	err := a.Stage.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := a.Catalog.Read(r)
		if err != nil {
			return err
		}
		losses, err = change.losses(r, view, recent)
		return err
	})
	if err != nil {
		return nil, err
	}
	return change.findings(recent, losses), nil
}

// losses returns for each visit why it would find no link; the zero cause if it would find one.
func (c Rerouting) losses(r raftstore.Reader, view *catalog.View, visits []rollout.Sample) ([]cause, error) {
	causes := make([]cause, len(visits))
	for i := range visits {
		sample := &visits[i]
		if c.StopsFolding && sample.Link.Domain == c.Domain && needsFolding(sample) {
			causes[i].noFilter = otherCase
		}
		if !c.takesOver(view, sample.UnregisteredHost) {
			continue
		}
		found, err := state.GetLink(r, link.Key{Domain: c.Domain, Slug: soughtSlug(sample)})
		if err != nil {
			return nil, err
		}
		if found == nil {
			causes[i].noFilter = otherDomain
		}
	}
	return causes, nil
}

// takesOver reports whether the visits by a host, which was not registered when they came, would go to the domain.
func (c Rerouting) takesOver(view *catalog.View, host link.Domain) bool {
	_, isRegisteredNow := view.Domains[host]
	return host != "" && !isRegisteredNow && (host == c.Domain || c.BecomesDefault)
}

// findings judges the losses among all visits, and then among those to the domain itself.
func (c Rerouting) findings(visits []rollout.Sample, losses []cause) []Finding {
	everybody := crowd{visits: visits, isFew: len(visits) < rollout.LeastPeople}
	ofAll, ofDomain := newToll(everybody), newToll(everybody.of(c.Domain))
	for i, why := range losses {
		if why == (cause{}) {
			continue
		}
		ofAll.add(refused, why)
		if visits[i].Link.Domain == c.Domain {
			ofDomain.add(refused, why)
		}
	}
	switch {
	case ofAll.isHeavy():
		return []Finding{ofAll.finding("")}
	case ofDomain.visits >= rollout.LeastPeople && ofDomain.isHeavy():
		return about([]Finding{ofDomain.finding("")}, aboutDomain(c.Domain))
	}
	return nil
}

// soughtSlug returns the slug by which a visit has found its link: the link's own, or else an alias.
func soughtSlug(sample *rollout.Sample) link.Slug {
	requested := link.Slug(sample.Visit.Slug)
	own := &link.Link{Slug: sample.Link.Slug, Forward: link.Forward{Path: true}}
	if requested == "" || isFoundBy(own, string(requested.Fold())) {
		return sample.Link.Slug
	}
	return requested
}

// needsFolding reports whether a visit has asked for its slug in another case. What follows the first slash may be a
// path that is only forwarded.
func needsFolding(sample *rollout.Sample) bool {
	first, _, _ := strings.Cut(string(sample.Visit.Slug), "/")
	return link.Slug(first).Fold() != link.Slug(first)
}
