package guard

import (
	"maps"
	"slices"

	"suodi/control/feature/filters/forecast"
)

// judge returns the finding about what a change does to an audience, or else to the visitors of one of its domains. The
// occasion is nil for the present.
func (c *comparison) judge(a audience, effects []effect, o *occasion) Finding {
	if found := c.judgeTogether(a, effects, o); found != "" {
		return found.with(a.about)
	}
	busy := a.busyDomains()
	for _, domain := range slices.Sorted(maps.Keys(busy)) {
		var own []effect
		for _, i := range busy[domain] {
			own = append(own, effects[i])
		}
		if found := c.judgeTogether(a, own, o); found != "" {
			return found.with(aboutDomain(domain))
		}
	}
	return ""
}

func (c *comparison) judgeTogether(a audience, effects []effect, o *occasion) Finding {
	total := newToll(a)
	for i := range effects {
		total.count(&effects[i])
	}
	if total.harmed() == 0 {
		return ""
	}
	total.assumptions = c.assumptionsOf(total.mainCause().filter, o)
	var clauses []string
	if o != nil {
		clauses = o.clauses
		total.isAtMost = o.addresses != nil || o.sharesAddress
	}
	switch {
	case total.isHeavy():
		return total.finding(clauses...)
	case (o == nil || o.mayBeNow()) && total.tipsBalance():
		return total.finding(append([]string{total.inAll()}, clauses...)...)
	}
	return ""
}

// assumptionsOf returns the clauses about what a filter reads and edges do not record. The occasion may be nil.
func (c *comparison) assumptionsOf(name string, o *occasion) []string {
	versions := slices.Concat(c.before.filters, c.after.filters).named(name)
	facts := versions.askedFacts()
	if o != nil && o.setsScheme {
		facts = slices.DeleteFunc(facts, isScheme)
	}
	clauses := forecast.AssumedFacts(facts)
	if forecast.ReadsHeaders(versions.asks()) {
		clauses = append(clauses, forecast.AssumedHeaders)
	}
	return clauses
}

// aboutPlatforms returns the finding about visitors who would be taken for another platform, system or device.
func (c *comparison) aboutPlatforms(a audience, effects []effect) Finding {
	total := newToll(a)
	for _, e := range effects {
		was, is := e.before.recognisedAs, e.after.recognisedAs
		if a.isMadeUp && was.app != c.browser { // Most of the known agents are apps, but most people are in browsers.
			continue
		}
		total.visits++
		if was != is {
			total.add(relabelled, cause{})
		}
	}
	if !total.isHeavy() {
		return ""
	}
	return total.finding()
}
