package risk

import (
	"context"

	"suodi/control/feature/filters/rollout"
	"suodi/control/protocol/link"
)

// AssessLeavingDefault returns the findings about another domain becoming the default one. Visits by a host that is not
// registered then look for their links there, and edges record them like those by the domain's own name.
func (a *Assessor) AssessLeavingDefault(ctx context.Context, present link.Domain) []Finding {
	recent, unheard := a.recentPeople(ctx)
	if unheard != nil {
		return []Finding{unknown(unheard)}
	}
	if len(recent) < leastFew {
		return nil
	}
	everybody := crowd{visits: recent, isFew: len(recent) < rollout.LeastPeople}
	lost := newToll(everybody)
	lost.isAtMost = true
	for range everybody.of(present).visits {
		lost.add(refused, cause{})
	}
	if !lost.isHeavy() {
		return nil
	}
	return []Finding{Finding(lost.amount() + "; " + byUnregisteredHost)}
}

const byUnregisteredHost = "that happens if they come by a host that is not registered, which edges do not record; " +
	"such hosts lead to the default domain"
