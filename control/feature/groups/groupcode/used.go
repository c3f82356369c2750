package groupcode

import (
	"strings"
	"time"

	"suodi/control/feature/groups/livecode"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// checkUnused refuses a code that another group of the live code has, or that one of them had until it expired. The
// time is in the domain's zone.
func checkUnused(r raftstore.Reader, l *link.Link, url string, now time.Time) error {
	for _, other := range l.Live.Slots {
		if other.URL == url {
			return refusal(OtherGroup, "this is the code of "+other.Name)
		}
	}
	versions, err := state.LinkVersions(r, l.Key(), state.MaxVersions)
	if err != nil {
		return err
	}
	for _, version := range versions {
		if version.Link.Live == nil {
			continue
		}
		for _, old := range version.Link.Live.Slots {
			if old.URL == url && old.Ends != nil && old.Ends.Before(now) {
				day := old.Ends.In(now.Location()).Format(time.DateOnly)
				return refusal(Ended, "this code expired on "+day+"; save the group's new code and choose that picture")
			}
		}
	}
	return nil
}

// Use is a group of another live code that has the same code. That is allowed, but often a mistake.
type Use struct {
	Link *link.Link
	Slot link.Slot
}

// Name returns the group's name, with the title of its live code unless the name contains that.
func (u Use) Name() string {
	if strings.Contains(u.Slot.Name, u.Link.Title) {
		return u.Slot.Name
	}
	return u.Link.Title + " " + u.Slot.Name
}

// UsesElsewhere returns the groups that have a code in open live codes other than l, even in those that the caller
// may not see. Personal codes, which have a daily limit, do not count: colleagues add people from several posters.
func UsesElsewhere(r raftstore.Reader, l *link.Link, url string, now time.Time) ([]Use, error) {
	others, err := state.AllMaintainedLinks(r)
	if err != nil {
		return nil, err
	}
	var uses []Use
	for _, other := range others {
		if other.Live == nil || other.ID == l.ID || !livecode.ShowsPage(other, now) {
			continue
		}
		for _, slot := range other.Live.Slots {
			if slot.URL == url && slot.Daily == 0 {
				uses = append(uses, Use{Link: other, Slot: slot})
			}
		}
	}
	return uses, nil
}
