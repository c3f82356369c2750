package risk

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"suodi/control/feature/filters/rollout"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/wasm/abi"
)

// A quiet domain can lose all its visitors while they are far less than a fifth of everybody's.

// maxDomains is how many domains a change is tried on, one by one.
const maxDomains = 20

// domainsOf returns the keys of the domains that a change is also tried on, first those whose own filters it may
// concern.
func domainsOf(view *catalog.View, change Change) []link.Key {
	if change.Domain != "" || len(view.Domains) < 2 {
		return nil
	}
	var binding, others []link.Key
	for _, name := range slices.Sorted(maps.Keys(view.Domains)) {
		if change.concerns(view.Domains[name].GetFilters()) {
			binding = append(binding, link.Key{Domain: name})
		} else {
			others = append(others, link.Key{Domain: name})
		}
	}
	all := slices.Concat(binding, others)
	return all[:min(len(all), maxDomains)]
}

// concerns reports whether a change may alter what some bound filters decide. Any of them may read a list.
func (c Change) concerns(bound []*feedpb.FilterBinding) bool {
	return slices.ContainsFunc(bound, func(filter *feedpb.FilterBinding) bool {
		return c.Kind != "filter" || filter.GetName() == c.Name
	})
}

// onDomains returns the findings for the first domain on which many would be harmed.
func (c *comparison) onDomains(ctx context.Context) ([]Finding, error) {
	readsHost := (c.before.needs|c.after.needs)&abi.FactHost != 0
	for _, home := range c.domains {
		if !readsHost && len(c.after.links) == 0 && !c.change.concerns(c.after.bound[home]) {
			continue
		}
		visitors := c.earlier.of(home.Domain)
		subject := aboutDomain(home.Domain)
		if len(visitors.visits) < rollout.LeastPeople {
			if c.change.Make == nil { // It is about links, and other domains' visits do not go to them.
				continue
			}
			visitors = c.earlier.sentTo(home)
			subject = fmt.Sprintf("this is about the domain %s, as if all visits went there", home.Domain)
		}
		found, err := c.with(visitors).run(ctx)
		if err != nil || len(found) > 0 {
			return about(found, subject), err
		}
	}
	return nil, nil
}

func aboutDomain(name link.Domain) string { return fmt.Sprintf("this is about the domain %s", name) }

// of returns the visits to a domain.
func (c crowd) of(domain link.Domain) crowd {
	c.visits = slices.DeleteFunc(
		slices.Clone(c.visits),
		func(sample rollout.Sample) bool { return sample.Link.Domain != domain },
	)
	return c
}

// sentTo returns the same visits, made to another domain.
func (c crowd) sentTo(home link.Key) crowd {
	c.visits = slices.Clone(c.visits)
	for i := range c.visits {
		c.visits[i].Link = home
		c.visits[i].Visit.Host = []byte(home.Domain)
	}
	return c
}
