package risk

import (
	"slices"
	"time"

	"suodi/control/feature/filters/rollout"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// LinkChange returns a link as it would be, or nil if it would be deleted. It leaves its argument as it is.
type LinkChange func(*link.Link) *link.Link

// versions has the visited links that a change is about, as they are before it or after it. A deleted one is nil.
type versions map[link.Key]*link.Link

// missesAll reports whether a change is only about links that none of some visits went to.
func (c Change) missesAll(visits []rollout.Sample) bool {
	isHit := slices.ContainsFunc(visits, func(sample rollout.Sample) bool { return c.Links[sample.Link] != nil })
	return c.Make == nil && !isHit
}

// readVersions returns those of the visited links that a change is about, before it and after it.
func (c Change) readVersions(r raftstore.Reader, visited []link.Key) (before, after versions, err error) {
	changed := slices.DeleteFunc(slices.Clone(visited), func(key link.Key) bool { return c.Links[key] == nil })
	before, after = versions{}, versions{}
	err = state.GetLinks(r, changed, func(i int, stored *link.Link) {
		key := changed[i]
		before[key] = stored
		after[key] = c.Links[key](stored)
	})
	return before, after, err
}

// closedFate returns what happens to visits to a link that is deleted, not active, or not open at some time.
func closedFate(l *link.Link, now time.Time) (result fate, isClosed bool) {
	refusal := fate{action: abi.Deny, by: cause{isClosedLink: true}}
	if l == nil || l.State == link.StatePaused || l.State == link.StateBanned {
		return refusal, true
	}
	hasEnded := l.State == link.StateArchived || l.NotAfter != nil && !now.Before(*l.NotAfter)
	if hasEnded && l.FallbackURL != "" {
		return fate{action: abi.Route, url: l.FallbackURL, by: refusal.by}, true
	}
	return refusal, hasEnded || l.NotBefore != nil && now.Before(*l.NotBefore)
}
