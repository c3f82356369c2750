package answer

import (
	"bytes"
	"slices"
	"strings"

	"suodi/control/protocol/link"
	"suodi/wasm"
	"suodi/wasm/abi"
)

// PlatformFilter is the name of the filter that enforces links' allow and guard sets.
const PlatformFilter = "platform"

// boundFilter is a filter that the visit's domain or link binds.
type boundFilter struct {
	place  int // in the chain
	params []byte
}

// filterRoute is the URL to which a filter last routed a visit in this slot. Most filters use few URLs, so it is not
// validated again while the domains stay the same.
type filterRoute struct {
	url         []byte       // validated, in canonical form
	asGiven     []byte       // by the filter
	validatedBy *Routing     // nil: it must be validated
	answer      *wasm.Answer // of that verdict, which says what kind of URL it may be
}

// bindFilters finds the filters that the domain and the link bind, and returns the facts that they need.
func (v *visit) bindFilters() (need abi.Facts) {
	v.boundFilters = v.buffers.boundFilters[:0]
	for _, filter := range v.domain.filters {
		need |= v.bindFilter(filter.name, filter.params)
	}
	if v.record.HasFilters() {
		for filter := v.record.Filters(); filter.Next(); {
			need |= v.bindFilter(filter.Name(), filter.Params())
		}
	}
	return need
}

// bindFilter binds one filter. A name without an active filter passes all visits.
func (v *visit) bindFilter(name, params []byte) (need abi.Facts) {
	place, active := v.chain.Named(name)
	if !active || len(v.boundFilters) == cap(v.boundFilters) {
		return 0
	}
	v.boundFilters = append(v.boundFilters, boundFilter{place: place, params: params})
	return v.chain.NeedsAt(place)
}

// runFilters runs the cluster's chain, then the domain's filters, then the link's, and answers visits that they deny
// or guide.
func (v *visit) runFilters() flow {
	if decided := v.runChain(); !decided {
		v.runBound()
	}
	return v.answerVerdict()
}

// answerVerdict answers a visit that the filters have denied or guided.
func (v *visit) answerVerdict() flow {
	switch {
	case v.awaits(): // a limit needs a lease
		return stop
	case v.verdict.Err == abi.ErrTooLarge: //nolint:errorlint // Every visit passes here, and the host never wraps it.
		return v.showBadRequest(statusHeadersTooLarge)
	case v.verdictNeedsMissing() && !v.isKnownMissing():
		return v.askOriginBeforeVerdict()
	case v.verdict.Action == abi.Deny:
		return v.answerDenied()
	case v.verdict.Action == abi.Guide:
		return v.showGuide()
	}
	return proceed
}

// runChain runs the cluster's chain until a filter decides.
func (v *visit) runChain() (decided bool) {
	for from := 0; ; from = v.verdict.At + 1 {
		switch {
		case v.trace != nil:
			v.verdict = v.traceChain(from)
		case v.foresight != nil:
			v.verdict = v.foreseeChain(from)
		default:
			v.verdict = v.slot.Run(v.chain, from)
		}
		if v.verdict.At >= v.chain.Len() {
			return false
		}
		v.checkVerdict()
		if v.verdict.Action != abi.Pass && !v.isHarmlessFailure() {
			return true
		}
	}
}

// isHarmlessFailure reports whether the platform filter has failed on a link without sets: it would pass the visit.
func (v *visit) isHarmlessFailure() bool {
	name, _ := v.chain.At(v.verdict.At)
	return v.verdict.Err != nil && name == PlatformFilter && !v.record.HasSets()
}

// runBound runs the filters that the domain and the link bind, until one decides.
func (v *visit) runBound() {
	for _, filter := range v.boundFilters {
		if v.runOne(filter) {
			return
		}
	}
}

func (v *visit) runOne(filter boundFilter) (decided bool) {
	switch {
	case v.trace != nil:
		v.verdict = v.traceFilter(filter.place, filter.params)
	case v.foresight != nil:
		v.verdict = v.foreseeFilter(filter.place, filter.params)
	default:
		v.verdict = v.slot.Call(v.chain, filter.place, filter.params)
	}
	v.checkVerdict()
	return v.verdict.Action != abi.Pass
}

// checkVerdict validates a filter's verdict. The first failure of a filter is logged; the host counts all.
func (v *visit) checkVerdict() {
	if v.verdict.Action == abi.Route {
		v.checkRoute()
	}
	if v.verdict.Answer != nil {
		v.keepAnswer()
	}
	if isFilterFailure(v.verdict.Err) && v.verdict.Filter.Failures() == 1 && v.trace == nil {
		v.config.Logger.Error("filter failed on a visit", "error", v.verdict.Err)
	}
}

// notCalled are the errors of verdicts for which no filter was called to its end. The host never wraps them.
var notCalled = []error{abi.ErrTooLarge, wasm.ErrWaits, wasm.ErrTripped, wasm.ErrNoInstance}

// isFilterFailure reports whether a verdict's error comes from a filter that was called.
func isFilterFailure(err error) bool {
	return err != nil && !slices.Contains(notCalled, err)
}

// checkRoute validates the URL to which a filter routes the visit. An invalid one is the filter's failure.
func (v *visit) checkRoute() {
	route := &v.filterRoute
	isKnown := route.validatedBy == v.routing && route.answer == v.verdict.Answer
	if v.trace == nil && isKnown && bytes.Equal(v.verdict.URL, route.asGiven) {
		v.slot.Accept(v.chain, &v.verdict)
		return
	}
	route.validatedBy = nil
	url, err := v.parseRoute(string(v.verdict.URL))
	if err != nil {
		v.failVerdict(err)
		return
	}
	route.url = append(route.url[:0], url...)
	if v.trace == nil {
		route.validatedBy = v.routing
		route.answer = v.verdict.Answer
		route.asGiven = append(route.asGiven[:0], v.verdict.URL...)
		v.slot.Accept(v.chain, &v.verdict)
	}
}

// parseRoute returns the canonical form of a filter's URL. Only a verdict with an answer can lead to a path or into an
// app: for filters without answers, such URLs have always been failures.
func (v *visit) parseRoute(url string) (string, error) {
	policy := link.DestinationPolicy{OwnDomains: v.routing.owns}
	switch {
	case v.filterOpensApp():
		scheme, _, _ := strings.Cut(url, ":")
		policy.Schemes = []string{scheme}
	case v.verdict.Answer != nil && strings.HasPrefix(url, "/"):
		return link.ParsePath(url)
	}
	destination, err := link.ParseDestination(url, policy)
	return destination.URL, err
}

// failVerdict replaces an invalid verdict by that of the filter's fail mode.
func (v *visit) failVerdict(err error) {
	if v.trace == nil {
		v.verdict = v.slot.Fail(v.chain, v.verdict, err)
	} else {
		v.verdict = v.traceFailure(err)
	}
	if v.foresight != nil {
		v.foresight.fate.Rejected = v.verdict
	}
}

// isRoutedByFilter reports whether a filter has chosen the target.
func (v *visit) isRoutedByFilter() bool { return v.verdict.Action == abi.Route && !v.filterOpensApp() }
