package answer

import (
	"slices"
	"time"
)

// flow says how a visit goes on after a step.
type flow bool

const (
	proceed flow = true  // with the next step
	stop    flow = false // the visit is answered, or has to wait
)

// step is a step of a visit.
type step struct {
	name string // as `suodi link explain` shows it
	take func(*visit) flow
	// slow steps are taken only if the link has more than a destination, or the visit asks for more than a redirect.
	slow bool
}

// steps are the steps of a visit in order. The first that stops it decides the answer.
var steps = [...]step{
	{name: "rate", take: (*visit).checkRate},                     // client.go: the rate limits
	{name: "key", take: (*visit).readKey},                        // request.go: domain and slug; reserved paths
	{name: "link", take: (*visit).lookUp},                        // lookup.go: the link's record
	{name: "state", take: (*visit).checkState},                   // state.go: paused, banned, not open, expired
	{name: "facts", take: (*visit).gatherFacts},                  // facts.go: what filters and routes need
	{name: "filters", take: (*visit).runFilters},                 // filters.go: until one does not pass the visit
	{name: "password", take: (*visit).askPassword, slow: true},   // password.go: the form, or what was typed
	{name: "group", take: (*visit).showGroup, slow: true},        // group.go: a live code
	{name: "page", take: (*visit).showLinkPage, slow: true},      // linkpage.go: a page of links
	{name: "number", take: (*visit).takeVisitNumber, slow: true}, // quota.go: for routes by visit number
	{name: "target", take: (*visit).chooseTarget},                // target.go: the URL to redirect to
	{name: "blocked", take: (*visit).checkTarget},                // blocked.go: block lists, and loops
	{name: "app", take: (*visit).findDeepLink, slow: true},       // app.go: opens the target in an app
	{name: "quota", take: (*visit).takeQuota, slow: true},        // quota.go: uses up one visit
	{name: "preview", take: (*visit).showPreview, slow: true},    // preview.go: only shows the target
	{name: "farewell", take: (*visit).sayFarewell, slow: true},   // farewell.go: a live code that is closed
	{name: "redirect", take: (*visit).redirect},                  // status.go
}

// The steps are cut where the link is found: from then on it is known whether the slow ones are taken.
var (
	stepsToLink   = steps[:3]
	slowAfterLink = steps[3:]
	fastAfterLink = slices.DeleteFunc(slices.Clone(slowAfterLink), func(s step) bool { return s.slow })
)

// takeSteps takes the steps until one stops the visit.
func (v *visit) takeSteps() {
	if v.take(stepsToLink) == proceed {
		v.takeStepsAfterLink()
	}
}

// takeStepsAfterLink takes the steps of a visit whose link has been found, or that filters are to see without one.
func (v *visit) takeStepsAfterLink() {
	switch {
	case v.vacancy != vacancyNone:
		v.take(stepsWithoutLink) // nolink.go
	case v.slowPath:
		v.take(slowAfterLink)
	default:
		v.take(fastAfterLink)
	}
	if len(v.answers) > 0 && !v.awaits() {
		v.addFilterHeaders()
	}
	// Facts has a bit for each fact about the visitor that has been gathered, which begins just before filters run.
	reachedFilters := v.slot.Visit.Facts != 0 && v.vacancy == vacancyNone
	if reachedFilters && v.trace == nil && !v.awaits() {
		v.answerer.samples.take(v) // New versions of filters are tried on recent visits.
	}
}

// take takes some steps until one stops the visit.
func (v *visit) take(some []step) flow {
	if v.trace != nil {
		return v.takeTraced(some)
	}
	for i := range some {
		if some[i].take(v) == stop {
			return stop
		}
	}
	return proceed
}

// takeTraced is take for a visit that is explained: it records how long each step took.
func (v *visit) takeTraced(some []step) flow {
	for _, step := range some {
		if v.traceStep(step) == stop {
			return stop
		}
	}
	return proceed
}

func (v *visit) traceStep(s step) flow {
	defer v.trace.addStep(s.name, time.Now())
	return s.take(v)
}
