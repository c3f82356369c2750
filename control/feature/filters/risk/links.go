package risk

import (
	"slices"
	"strings"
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
	switch {
	case l == nil:
		return turnedAway(deletedLink), true
	case l.State == link.StatePaused || l.State == link.StateBanned:
		return turnedAway(inactiveLink), true
	case l.State == link.StateArchived || l.NotAfter != nil && !now.Before(*l.NotAfter):
		if l.FallbackURL != "" {
			return fate{action: abi.Route, url: l.FallbackURL, by: cause{noFilter: endedLink}}, true
		}
		return turnedAway(endedLink), true
	case l.NotBefore != nil && now.Before(*l.NotBefore):
		return turnedAway(earlyLink), true
	}
	return fate{}, false
}

func turnedAway(why string) fate { return fate{action: abi.Deny, by: cause{noFilter: why}} }

// losesItsWay reports whether a visit has found its link by an alias or a forwarded path that the change takes away.
func (c *comparison) losesItsWay(sample *rollout.Sample) bool {
	before, after := c.before.links[sample.Link], c.after.links[sample.Link]
	if before == nil || after == nil {
		return false
	}
	requested := string(link.Slug(sample.Visit.Slug).Fold())
	return isFoundBy(before, requested) && !isFoundBy(after, requested)
}

// isFoundBy reports whether a folded slug is that of a link or of one of its aliases, or a path below that it serves.
func isFoundBy(l *link.Link, requested string) bool {
	return slices.ContainsFunc(append([]string{string(l.Slug)}, l.Aliases...), func(slug string) bool {
		slug = string(link.Slug(slug).Fold())
		if link.Slug(slug).IsPrefix() {
			return strings.HasPrefix(requested+"/", strings.TrimSuffix(slug, "*"))
		}
		return requested == slug || l.Forward.Path && strings.HasPrefix(requested, slug+"/")
	})
}
