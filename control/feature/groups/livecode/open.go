package livecode

import (
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// ShowsPage reports whether visitors of a link get its page: it is active, has begun and has not ended.
func ShowsPage(l *link.Link, now time.Time) bool {
	hasBegun := l.NotBefore == nil || !now.Before(*l.NotBefore)
	hasEnded := l.NotAfter != nil && !now.Before(*l.NotAfter)
	return l.State == link.StateActive && hasBegun && !hasEnded
}

// HasNext reports whether the link that follows a live code exists and is open.
func HasNext(r raftstore.Reader, l *link.Link, now time.Time) (bool, error) {
	if l.Live.Next == "" {
		return false, nil
	}
	next, err := state.GetLink(r, link.Key{Domain: l.Domain, Slug: l.Live.Next})
	return next != nil && ShowsPage(next, now), err
}

// takesVisitors reports whether any group of a live code takes visitors.
func takesVisitors(live *link.Live, now time.Time) bool {
	return slices.ContainsFunc(live.Slots, func(slot link.Slot) bool { return state.TakesVisitors(&slot, now) })
}

// closeIfEmptied closes a live code whose last group was given up, if it has an open successor: its page then leads
// there, with the farewell.
func closeIfEmptied(r raftstore.Reader, l *link.Link, now time.Time) error {
	if l.State != link.StateActive || takesVisitors(l.Live, now) {
		return nil
	}
	hasNext, err := HasNext(r, l, now)
	if hasNext {
		l.State = link.StateArchived
	}
	return err
}

// closedItself reports whether closeIfEmptied has closed a live code, rather than a person: the change that closed it
// also gave up a group.
func closedItself(r raftstore.Reader, l *link.Link, now time.Time) (bool, error) {
	if l.State != link.StateArchived || takesVisitors(l.Live, now) {
		return false, nil
	}
	versions, err := state.LinkVersions(r, l.Key(), state.MaxVersions)
	if err != nil {
		return false, err
	}
	closed := l.Live
	for _, version := range versions {
		if version.Link.State != link.StateArchived {
			return givesUpGroup(version.Link.Live, closed), nil
		}
		closed = version.Link.Live
	}
	return false, nil
}

// givesUpGroup reports whether a change of a live code gave up a group.
func givesUpGroup(before, after *link.Live) bool {
	if before == nil || after == nil {
		return false
	}
	return slices.ContainsFunc(after.Slots, func(slot link.Slot) bool {
		if !slot.Paused || !endsGroup(slot.Care) {
			return false
		}
		old := before.FindSlot(slot.ID)
		if old == nil || !old.Paused || old.Care != slot.Care {
			return true
		}
		return slot.Cared != nil && (old.Cared == nil || !old.Cared.Equal(*slot.Cared))
	})
}
