package answer

import (
	"net/netip"
	"sync/atomic"
	"time"

	"suodi/control/protocol/link"
	"suodi/edge/page"
)

// Answerer answers visits. It is safe for concurrent use.
type Answerer struct {
	config Config
	visits []visit // one for each slot of the filter host

	pages      *page.Set
	blank      link.Record // stands for the link of a visit that has found none
	zones      link.Zones  // of routes
	codes      codeCache   // of groups
	rates      rateLimits
	orders     orderLimits
	passwords  *passwordChecker
	samples    samples
	recent     recentRedirects
	explaining chan struct{} // holds one for each visit that is being explained

	hidingProxy atomic.Pointer[netip.Addr] // nil: none was seen
	// failedPassages counts the passed requests that have ended with a status of 500 or more, or were cut off.
	failedPassages atomic.Uint64
}

// New returns an Answerer.
func New(config Config) *Answerer {
	a := &Answerer{
		config:     config.withDefaults(),
		visits:     make([]visit, config.Filters.Slots()),
		pages:      page.Shared(),
		blank:      link.BlankRecord(),
		rates:      newRateLimits(config),
		orders:     newOrderLimits(),
		passwords:  newPasswordChecker(),
		explaining: make(chan struct{}, maxExplained),
	}
	for i := range a.visits {
		a.visits[i].answerer = a
		a.visits[i].config = &a.config
	}
	return a
}

// Answer answers a request. It may wait for a password to be checked or for a lease. The visit then begins again, so
// that it occupies no slot while it waits.
func (a *Answerer) Answer(request *Request, response *Response) {
	if a.supplies(request, response) {
		return
	}
	var past history
	for {
		next := a.answerOnce(request, response, &past, nil)
		switch {
		case next.password != nil:
			a.passwords.check(next.password)
			past.password = next.password
		case next.lease != nil:
			past.waits.await(next.lease)
		case next.body:
			request.Body, request.ReadBody = request.ReadBody(), nil
			request.isRepeated = true
		default:
			return
		}
	}
}

// answerOnce takes a visit's steps once. If it returns something to wait for, the visit is not answered yet. With a
// trace the visit is explained, even if it does not ask for that.
func (a *Answerer) answerOnce(request *Request, response *Response, past *history, explained *trace) awaited {
	slot := a.config.Filters.Acquire(request.Affinity)
	v := &a.visits[slot.Index]
	v.begin(slot, request, response)
	defer v.end()

	v.trace = explained
	if explained == nil && len(v.headers.explain) > 0 {
		v.trace = a.startTrace(v.headers.explain)
	}
	v.recall(past)
	v.takeSteps()
	if v.awaits() {
		v.remember(past)
	}
	return v.awaited
}

// AnswerAtOnce is Answer for a door that serves many connections on one goroutine. It declines a visit that may wait,
// store something, take long or go to an origin; nothing has happened then, and the door must pass it to Answer on
// another goroutine.
//
// The time that one visit can take is bounded by the fuel of a filter that has been brief so far, once for each in the
// chain: wasm/DESIGN.md says how long that lasts. A part of the link table that
// is not in memory has to be read from the disk.
func (a *Answerer) AnswerAtOnce(request *Request, response *Response) (answered bool) {
	if string(request.Method) != methodGet || !isOrdinaryPath(request.Target) {
		return false
	}
	slot := a.config.Filters.TryAcquire(int(request.Affinity))
	if slot == nil {
		return false
	}
	v := &a.visits[slot.Index]
	v.begin(slot, request, response)
	answered = true // also if a step panics
	defer v.end()

	if len(v.headers.explain) > 0 || v.headers.expects || v.mayTakeLong() {
		v.declined = true
		return false
	}
	if v.outcome == outcomeNone && v.checkRate() == proceed {
		v.takeStepsAfterLink()
	}
	return true
}

// mayTakeLong takes the steps that find the link, which have no effect but an answer, and reports whether the others
// may wait or take long.
func (v *visit) mayTakeLong() bool {
	if v.readKey() == stop || v.lookUp() == stop {
		return v.outcome == outcomePassed || v.answerer.rates.any() // the rate limits come before these answers
	}
	if v.vacancy != vacancyNone && v.domain.site != nil { // filters would count it before it turns out to be passed
		return true
	}
	if !v.chain.IsBrief() || len(v.domain.filters) > 0 || v.record.HasFilters() {
		return true
	}
	if !v.slowPath {
		return false
	}
	quota, _ := v.record.Quota()
	_, isLiveCode := v.record.LiveCode()
	_, isLinkPage := v.record.Page()
	return v.preview || quota > 0 || isLiveCode || isLinkPage || v.record.PasswordHash() != nil || v.routesByNumber()
}

// Refuse answers a request that the door could not read, with a page and the door's status.
func (a *Answerer) Refuse(status int, response *Response) {
	response.reset()
	a.render(response, page.BadRequest, &page.Data{})
	response.Status = status
}

// now returns the cluster's time.
func (a *Answerer) now() time.Time { return a.config.Clock.At(time.Now()) }
