package answer

import (
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
	classify "suodi/wasm/visit"
)

// chooseTarget chooses the target, and leads past other links that it names.
func (v *visit) chooseTarget() flow {
	v.chooseOwnTarget()
	if isPath(v.target) {
		v.shortenChain()
	}
	return proceed
}

// chooseOwnTarget chooses a filter's route, else the link's first matching route, else its share of a split, else the
// destination. Forwarded paths and parameters are added to the link's own targets only.
func (v *visit) chooseOwnTarget() {
	v.target = v.record.Destination()
	switch {
	case v.isRoutedByFilter():
		v.divertTo(v.filterRoute.url)
	case v.slowPath || len(v.subpath) > 0:
		if v.record.HasTargets() && !v.chooseRoute() {
			v.chooseShare()
		}
		if v.record.HasForwarding() || len(v.subpath) > 0 {
			filled := v.fillPlaceholders(v.target)
			v.buffers.target = v.forwarding().appendTarget(v.buffers.target[:0], filled)
			v.target = v.buffers.target
		}
	}
	if len(v.added) > 0 && !v.isRoutedByFilter() {
		v.addToTarget()
	}
	if v.trace != nil {
		v.explainTarget()
	}
}

// divertTo chooses another target than the link's destination.
func (v *visit) divertTo(target []byte) {
	v.target = target
	v.diverted = true
}

// routeNeeds returns the facts that the link's routes need.
func (v *visit) routeNeeds() (need abi.Facts) {
	if !v.record.HasTargets() {
		return 0
	}
	needs := v.record.Routes().Needs()
	if needs&link.NeedCountry != 0 {
		need |= abi.FactCountry
	}
	if needs&link.NeedLanguage != 0 {
		need |= abi.FactLanguage
	}
	return need
}

// routesByNumber reports whether a route of the link asks which of its visits this is.
func (v *visit) routesByNumber() bool { return v.record.Routes().Needs()&link.NeedNumber != 0 }

// chooseRoute chooses the target of the link's first route that matches, if there is one.
func (v *visit) chooseRoute() (chosen bool) {
	routes := v.record.Routes()
	if routes.Len() == 0 {
		return false
	}
	facts := &v.slot.Visit
	v.buffers.routeFacts = link.Facts{
		Platforms: link.Platforms(facts.Platforms),
		Country:   facts.Country,
		Language:  facts.Language,
		Time:      v.now().Unix(),
		Zone:      v.domain.zoneName,
		Zones:     &v.answerer.zones,
		Number:    v.number,
	}
	index, target := routes.Match(&v.buffers.routeFacts)
	if index < 0 {
		return false
	}
	v.routeNumber = index + 1
	v.divertTo(target)
	return true
}

// chooseShare chooses the visitor's target of the link's split, if it has one.
func (v *visit) chooseShare() {
	split := v.record.Split()
	if split.Len() == 0 {
		return
	}
	index := v.shareOf(split)
	if index < 0 {
		return
	}
	target, _ := split.Target(index)
	v.targetNumber = index + 1
	v.divertTo(target)
}

// splitCookie begins the name of the cookie that keeps a visitor's share of a split as a letter, and splitSeconds is
// its lifetime.
const (
	splitCookie  = "suodi-share-"
	splitSeconds = 30 * 24 * 60 * 60
)

// shareOf returns the index of the visit's share: the one in the visitor's cookie, if the link uses one and that share
// still has a weight, else the one that the visit's hash picks.
func (v *visit) shareOf(split link.Targets) int {
	if !split.ByCookie() {
		return split.Pick(v.hash())
	}
	if letter := v.linkCookie(splitCookie); len(letter) == 1 {
		kept := int(letter[0]) - 'a'
		if _, weight := split.Target(kept); weight > 0 {
			return kept
		}
	}
	index := split.Pick(v.hash())
	if v.trace == nil && !v.preview {
		v.setLinkCookie(splitCookie, []byte{'a' + byte(index)}, splitSeconds)
	}
	return index
}

// hash returns the visit's hash. While the fleet's secret is unknown its key is zero, so that splits still work.
func (v *visit) hash() uint64 {
	var key [16]byte
	if keys := v.keys(); keys != nil {
		key = keys.VisitHash
	}
	return classify.Hash(key, v.key, v.client().As16(), v.headers.evidence.UserAgent)
}

// forwarding returns what the link adds to a target. It is valid until the next call.
func (v *visit) forwarding() *forwarding {
	mode, withPath := v.record.Forward()
	added := &v.buffers.forwarding
	*added = forwarding{mode: mode, utm: v.withClickID(v.record.UTM()), query: v.queryWithoutCustomer()}
	if _, hasPlaceholders := v.record.Default(); !hasPlaceholders { // else the path goes into those
		added.subpath = v.subpath
		added.slash = withPath && v.slashed
	}
	return added
}

// wholeURL returns a target with a scheme and a host, as pages need it.
func (v *visit) wholeURL(target string) string {
	if link.IsPath(target) {
		return v.domain.baseURL + target
	}
	return target
}
