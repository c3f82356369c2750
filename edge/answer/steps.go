package answer

import "time"

// flow says how a visit goes on after a step.
type flow bool

const (
	proceed flow = true  // with the next step
	stop    flow = false // the visit is answered, or has to wait
)

// step is a step of a visit.
type step struct {
	name string // in explanations
	take func(*visit) flow
	// slow steps are taken only if the link has more than a destination, or the visit asks for more than a redirect.
	slow bool
}

// steps are the steps of a visit in order. The first that stops it decides the answer.
var steps = [...]step{
	{name: "rate", take: (*visit).checkRate},                   // client.go: the rate limits
	{name: "key", take: (*visit).readKey},                      // request.go: domain and slug; reserved paths
	{name: "link", take: (*visit).lookUp},                      // lookup.go: the link's record
	{name: "state", take: (*visit).checkState},                 // state.go: paused, banned, not open, expired
	{name: "facts", take: (*visit).gatherFacts},                // facts.go: what filters and routes need
	{name: "filters", take: (*visit).runFilters},               // filters.go: until one does not pass the visit
	{name: "password", take: (*visit).askPassword, slow: true}, // password.go: the form, or what was typed
	{name: "group", take: (*visit).showGroup, slow: true},      // group.go: a live code
	{name: "page", take: (*visit).showLinkPage, slow: true},    // linkpage.go: a page of links
	{name: "number", take: (*visit).takeNumber, slow: true},    // quota.go: if routes ask for it
	{name: "target", take: (*visit).chooseTarget},              // target.go: the URL to redirect to
	{name: "blocked", take: (*visit).checkTarget},              // blocked.go: block lists, and loops
	{name: "app", take: (*visit).findDeepLink, slow: true},     // app.go: opens the target in an app
	{name: "quota", take: (*visit).takeQuota, slow: true},      // quota.go: takes one visit
	{name: "preview", take: (*visit).showPreview, slow: true},  // preview.go: only shows the target
	{name: "farewell", take: (*visit).sayFarewell, slow: true}, // farewell.go: a live code that is closed
	{name: "redirect", take: (*visit).redirect},                // status.go
}

// stepsToLink is how many steps there are until the link is found.
const stepsToLink = 3

// takeSteps takes the steps from an index on, until one stops the visit.
func (v *visit) takeSteps(from int) {
	if v.trace != nil {
		v.traceSteps(from)
		return
	}
	for i := from; i < len(steps); i++ {
		step := &steps[i]
		if step.slow && !v.slowPath {
			continue
		}
		if step.take(v) == stop {
			break
		}
	}
	reachedFilters := v.slot.Visit.Facts != 0
	if reachedFilters && !v.awaits() {
		v.answerer.samples.take(v)
	}
}

// traceSteps is takeSteps for a visit that is explained: it records how long each step took.
func (v *visit) traceSteps(from int) {
	for _, step := range steps[from:] {
		if step.slow && !v.slowPath {
			continue
		}
		if v.traceStep(step) == stop {
			return
		}
	}
}

func (v *visit) traceStep(s step) flow {
	defer v.trace.addStep(s.name, time.Now())
	return s.take(v)
}
