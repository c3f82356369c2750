package guard

import (
	"suodi/control/feature/filters/model"
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

// harm is what a change does to a visit.
type harm int

const (
	unharmed harm = iota
	refused
	diverted
	broken // it meets a filter that fails
	relabelled
	mixed // several visits have different ones
)

// cause is the filter, and its rule if that is known, by which visits are harmed.
type cause struct {
	filter, rule string
	// noFilter is the clause for a cause that comes before any filter is asked.
	noFilter string
}

// The causes that come before filters.
const (
	deletedLink  = "the cause is that links are deleted"
	inactiveLink = "the cause is that links are paused or banned"
	endedLink    = "the cause is that links are archived or have expired"
	earlyLink    = "the cause is that links open only later"
	otherPath    = "the cause is that links lose an alias or stop forwarding paths"
	otherCase    = "the cause is that visitors write slugs with capitals"
	otherDomain  = "the cause is that visitors come by a host that is not registered, and get the default domain's links today"
)

// fate is what a visit gets, as far as the guard minds it.
type fate struct {
	link     link.Key
	location string

	isRefused, isGuided bool
	// detour is where it is sent in place of the link's own targets.
	detour string
	by     cause
	// broken names a filter that failed on the way.
	broken string

	recognisedAs recognition
}

// recognition is what a visitor is taken for.
type recognition struct {
	platform, app, system uint8
	device                abi.Device
}

func fateOf(result *model.Result) fate {
	facts := result.Facts
	f := fate{
		link: result.Link, location: result.Location, broken: result.Broken, detour: result.Verdict.URL,
		recognisedAs: recognition{facts.Platform, facts.App, facts.OS, facts.Device},
	}
	if verdict := &result.Verdict; verdict.Action != abi.Pass {
		f.by = cause{filter: verdict.Filter, rule: verdict.RuleName}
	}
	switch result.Outcome {
	case model.Refused, model.Limited, model.NotFound, model.Blocked, model.Circular, model.BadRequest:
		f.isRefused = true
	case model.Guided:
		f.isGuided = true
	case model.Paused, model.Banned:
		f.isRefused, f.by = true, cause{noFilter: inactiveLink}
	case model.Countdown:
		f.isRefused, f.by = true, cause{noFilter: earlyLink}
	case model.Expired:
		f.isRefused, f.detour, f.by = result.Location == "", result.Location, cause{noFilter: endedLink}
	}
	return f
}

// isOrdinary reports whether no filter has got in the visitor's way.
func (f *fate) isOrdinary() bool {
	return !f.isRefused && !f.isGuided && f.detour == "" && f.broken == ""
}

// effect is what a change does to one visit.
type effect struct {
	before, after fate
	harm          harm
	cause         cause
}

// harmOf compares a visit's fates. Guiding somebody out of an app is ordinary, but leads nowhere in a browser.
func (c *comparison) harmOf(before, after *fate) (harm, cause) {
	switch {
	case after.broken != "" && before.broken == "":
		return broken, cause{filter: after.broken}
	case before.isRefused: // Anything is better.
	case losesLink(before, after):
		return c.harmOfLoss(before, after)
	case after.isRefused:
		return refused, after.by
	case after.detour != "" && after.detour != before.detour:
		return diverted, after.by
	case after.isGuided && !before.isGuided && before.recognisedAs.app == c.browser:
		return diverted, after.by
	}
	return unharmed, cause{}
}

// losesLink reports whether a visit does not find its link any more, and is not led to the same address in another way.
func losesLink(before, after *fate) bool {
	arrivesAlike := before.location != "" && after.location == before.location
	return before.link != link.Key{} && after.link != before.link && !arrivesAlike
}
