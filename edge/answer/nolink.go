package answer

import (
	"suodi/edge/page"
	"suodi/wasm/abi"
)

// Filters whose manifest asks for all paths also see the visits that find no link. Those are no clicks.

// vacancy says what a visit has found in place of a link.
type vacancy uint8

const (
	vacancyNone    vacancy = iota // it has found a link, or is still looking
	vacancySlug                   // a slug that no link has
	vacancyRoot                   // the bare domain
	vacancyLong                   // a path that is longer than any slug
	vacancyDotPath                // a path that begins with a dot and is not one of the edge's own
	vacancyOwnFile                // a file that the edge has only by default
)

// stepsWithoutLink are the steps of such a visit, once the filters that see it are bound.
var stepsWithoutLink = []step{
	{name: "facts", take: (*visit).gatherWithoutLink},
	{name: "filters", take: (*visit).runWithoutLink},
	{name: "redirect", take: (*visit).answerWithoutLink},
}

// findVacancy answers a visit that has found no link, unless a filter is to see it.
func (v *visit) findVacancy(found vacancy) flow {
	if v.isHop { // The chain ends here.
		return stop
	}
	v.boundFilters = v.buffers.boundFilters[:0]
	for _, place := range v.chain.SeeingAllPaths() {
		v.boundFilters = append(v.boundFilters, boundFilter{place: place, params: v.chain.ParamsAt(place)})
	}
	return v.bindDomainAt(found)
}

// bindDomainAt adds the domain's filters that see such a visit, and answers it if no filter does.
func (v *visit) bindDomainAt(found vacancy) flow {
	for _, filter := range v.domain.filters {
		if place, active := v.chain.Named(filter.name); active && v.chain.SeesAllPathsAt(place) {
			v.boundFilters = append(v.boundFilters, boundFilter{place: place, params: filter.params})
		}
	}
	if len(v.boundFilters) == 0 {
		return v.answerVacancy(found)
	}
	v.vacancy = found
	v.record = v.answerer.blank
	return proceed
}

// answerVacancy answers as a domain does where it has no link.
func (v *visit) answerVacancy(found vacancy) flow {
	switch {
	case v.domain.site != nil && (found != vacancyRoot || v.post || len(v.domain.rootURL) == 0):
		return v.passToOrigin()
	case found == vacancyOwnFile:
		return v.answerReserved(v.request.path())
	case found == vacancySlug:
		return v.showNotFound(outcomeNotFound)
	case found == vacancyLong:
		return v.showPage(page.NotFound, outcomeNotFound)
	case v.post:
		return v.refuseMethod()
	case found == vacancyRoot:
		return v.answerRoot()
	}
	return v.showPage(page.NotFound, outcomeReserved)
}

func (v *visit) gatherWithoutLink() flow {
	need := abi.FactPlatforms
	for _, filter := range v.boundFilters {
		need |= v.chain.NeedsAt(filter.place)
	}
	if v.trace != nil {
		need = abi.KnownFacts
	}
	v.gather(need)
	return proceed
}

func (v *visit) runWithoutLink() flow {
	for _, filter := range v.boundFilters {
		if v.slot.SeesAllPaths(v.chain, filter.place) && v.runOne(filter) {
			break
		}
	}
	v.ignoreRefusalOfFile()
	return v.answerVerdict()
}

func (v *visit) answerWithoutLink() flow {
	if v.verdict.Action != abi.Route {
		return v.answerVacancy(v.vacancy)
	}
	v.divertTo(v.filterRoute.url)
	if v.trace != nil {
		v.explainTarget()
	}
	if v.checkTarget() == stop {
		return stop
	}
	if v.filterOpensApp() {
		return v.offerApp(outcomeAppOffered)
	}
	return v.sendRedirect(v.redirectStatus(statusFound), v.target, outcomeRedirected)
}
