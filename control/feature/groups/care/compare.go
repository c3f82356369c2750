package care

import (
	"suodi/control/feature/groups/livecode"
)

// The levels of report.Activity that the comparison knows.
const (
	levelNew    = "new"
	levelActive = "active"
	levelQuiet  = "quiet"
)

// Smaller differences between groups than these are chance.
const (
	// farMore is how many times as many clicks or people its peers must have for a group to have next to none.
	farMore = 4
	// leastClicks is how many clicks a group's peers must have on average for it to be quiet.
	leastClicks = 4
)

// Compare returns the groups, those with a suggestion first. A group that seems active by itself is quiet if it has
// next to no clicks beside others of its kind: new groups have no weeks of their own to compare with, and others may
// always have been quiet.
func Compare(groups []Group) []Group {
	var needy, rest []Group
	for _, group := range groups {
		if group.Level == levelActive && group.lagsBehind(groups) {
			group.Level = levelQuiet
			if group.Open && (group.Done == nil || group.Done.Over) {
				group.Suggest = livecode.Revive
			}
		}
		if group.Suggest != "" {
			needy = append(needy, group)
		} else {
			rest = append(rest, group)
		}
	}
	return append(needy, rest...)
}

// lagsBehind reports whether a group has next to no clicks compared with its peers, in as many days as it has existed.
func (g *Group) lagsBehind(all []Group) bool {
	var peers, peerClicks, peerPeople uint64
	for i := range all {
		if other := &all[i]; g.hasPeer(other) {
			peers++
			peerClicks += other.Clicks * g.Days / max(other.Days, g.Days)
			peerPeople += other.People
		}
	}
	isFillingUp := g.People > 0 && farMore*g.People*peers < peerPeople
	mostClicks := g.Clicks + g.Others
	return !isFillingUp && peerClicks >= leastClicks*peers && peerClicks > farMore*mostClicks*peers
}

// hasPeer reports whether another group is one to compare with: open, in use, and of the same domain and kind.
func (g *Group) hasPeer(other *Group) bool {
	isAlike := other.Link.Domain == g.Link.Domain && other.Link.Live.Kind == g.Link.Live.Kind
	return isAlike && other.Source != g.Source && other.Open && other.Level != levelNew
}
