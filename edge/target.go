package edge

import (
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// chooseTarget chooses the target: a filter's route, else the link's first matching route, else
// its share of a split, else the destination. Forwarded paths and parameters are added to the
// link's own targets only.
func (v *visitState) chooseTarget() bool {
	v.target = v.record.Destination()
	if v.outcome.Action == abi.Route {
		v.target, v.ownDestination = v.route, false
	} else if v.slowPath || len(v.subpath) > 0 {
		if v.record.HasTargets() {
			v.chooseAmong()
		}
		if v.record.HasForwarding() || len(v.subpath) > 0 {
			v.fillPlaceholders()
			v.built = v.forwarding().append(v.built[:0], v.target)
			v.target = v.built
		}
	}
	if v.trace != nil {
		v.explainTarget()
	}
	return true
}

// chooseAmong chooses among a link's targets beside its destination.
func (v *visitState) chooseAmong() {
	if routes := v.record.Routes(); routes.Len() > 0 {
		v.routeFacts()
		if index, target := routes.Match(&v.facts); index >= 0 {
			v.target, v.ownDestination, v.routeNumber = target, false, index+1
			return
		}
	}
	if split := v.record.Split(); split.Len() > 0 {
		if v.share = v.shareOf(split); v.share >= 0 {
			v.target, _ = split.Target(v.share)
			v.ownDestination = false
		}
	}
}

// routeNeeds returns the facts that the link's routes need.
func (v *visitState) routeNeeds() (need abi.Facts) {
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

// routeFacts fills in the facts for routes.
func (v *visitState) routeFacts() {
	facts := &v.slot.Visit
	v.facts = link.Facts{
		Platforms: link.Platforms(facts.Platforms), Country: facts.Country, Language: facts.Language,
		Time: v.now(), Zone: v.domain.zone, Zones: &v.server.zones, Number: v.number,
	}
}

// splitCookie begins the name of the cookie that keeps a visitor's share of a split, and
// splitSeconds is its lifetime.
const (
	splitCookie  = "suodi-share-"
	splitSeconds = 30 * 24 * 60 * 60
)

// shareOf returns the number of the visit's share: the one in the visitor's cookie, if the
// link uses one and the share still has a weight, else the one chosen by the visit hash.
func (v *visitState) shareOf(split link.Targets) int {
	if !split.ByCookie() {
		return split.Pick(v.visitHash())
	}
	if value := v.cookie(splitCookie); len(value) == 1 {
		kept := int(value[0]) - 'a'
		if _, weight := split.Target(kept); weight > 0 {
			return kept
		}
	}
	share := split.Pick(v.visitHash())
	if v.trace == nil && !v.preview {
		v.setCookie(splitCookie, []byte{'a' + byte(share)}, splitSeconds)
	}
	return share
}

// visitHash is the visit's hash, keyed by the fleet's secret, or with a zero key if that is
// unknown, so that splits still work.
func (v *visitState) visitHash() uint64 {
	var key [16]byte
	if k := v.server.keys.Load(); k != nil {
		key = k.visitHash
	}
	return visit.Hash(key, v.key, v.client().As16(), v.evidence.UserAgent)
}

// destination is the link's own, with its placeholders filled in.
func (v *visitState) destination() []byte {
	filler, placeholders := v.record.Default()
	if !placeholders {
		return v.record.Destination()
	}
	if len(v.subpath) > 0 {
		filler = v.subpath
	}
	v.filled = v.fillSource(appendFilled(v.filled[:0], v.record.Destination(), filler))
	return v.filled
}

// fillPlaceholders fills the target's placeholders with the part of the path below the slug.
func (v *visitState) fillPlaceholders() {
	if filler, placeholders := v.record.Default(); placeholders {
		if len(v.subpath) > 0 {
			filler = v.subpath
		}
		v.filled = v.fillSource(appendFilled(v.filled[:0], v.target, filler))
		v.target = v.filled
	}
}

// forwarding returns what the link adds to a target: no path if the target has placeholders.
func (v *visitState) forwarding() *forwarding {
	mode, path := v.record.Forward()
	v.forward = forwarding{mode: mode, utm: v.withClickID(v.record.UTM()), query: v.withoutCustomer(), subpath: v.subpath, slash: path && v.slashed}
	if _, placeholders := v.record.Default(); placeholders {
		v.forward.subpath, v.forward.slash = nil, false
	}
	return &v.forward
}

// explainTarget records how the target was chosen.
func (v *visitState) explainTarget() {
	var room [maxSource]byte
	t := &feed.ExplainedTarget{URL: string(v.target), From: feed.TargetDestination, Route: v.routeNumber, Source: string(placement(room[:], v.query))}
	v.trace.Target = t
	switch {
	case v.outcome.Action == abi.Route:
		t.From = feed.TargetFilter
	case v.routeNumber > 0:
		t.From = feed.TargetRoute
	case v.share >= 0:
		split := v.record.Split()
		_, weight := split.Target(v.share)
		t.From, t.Share, t.Weight, t.Weights = feed.TargetSplit, v.share+1, weight, split.Weights()
	}
	if v.outcome.Action != abi.Route {
		t.Rest = string(v.subpath)
		if isApp(v.target) {
			return
		}
		t.UTM = string(v.record.UTM())
		if mode, _ := v.record.Forward(); mode != link.QueryOff {
			t.Query = mode.String()
		}
	}
}
