package livecode

import (
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/raftstore"
)

// Revive is the one of link.Cares that keeps a quiet group. The others give it up.
const Revive = "revive"

// endsGroup reports whether a measure for a quiet group gives it up.
func endsGroup(care string) bool { return care != "" && care != Revive }

// Change lets edit change a copy of a link's groups, so that copies of the link keep the old ones. A live code that
// has closed itself reopens with the first group that takes visitors; one that was closed by hand stays closed.
func Change(r raftstore.Reader, l *link.Link, now time.Time, edit func(*link.Live) error) error {
	mayReopen, err := closedItself(r, l, now)
	if err != nil {
		return err
	}
	live := *l.Live
	live.Slots = slices.Clone(live.Slots)
	if err := edit(&live); err != nil {
		return err
	}
	l.Live = &live
	if mayReopen && takesVisitors(l.Live, now) {
		l.State = link.StateActive
	}
	return nil
}

// Settings are changes to a group. Those that are nil stay as they are.
type Settings struct {
	Members *uint32 // as counted today
	Size    *uint32
	Paused  *bool
	Daily   *uint32 // above 0, it removes the limit on members
	Care    *string // one of link.Cares
}

// Update changes the settings of a group, which must exist. Giving up the last group may close the live code.
func Update(r raftstore.Reader, l *link.Link, slotID uint32, settings Settings, now time.Time) error {
	err := Change(r, l, now, func(live *link.Live) error {
		settings.apply(live.FindSlot(slotID), now)
		return nil
	})
	if err != nil {
		return err
	}
	if settings.Care != nil && endsGroup(*settings.Care) {
		return closeIfEmptied(r, l, now)
	}
	return nil
}

func (s Settings) apply(slot *link.Slot, now time.Time) {
	now = now.UTC().Truncate(time.Second)
	if s.Members != nil {
		slot.Members = *s.Members
		slot.Counted = new(now)
	}
	if s.Size != nil {
		slot.Size = *s.Size
	}
	if s.Daily != nil {
		slot.Daily = *s.Daily
		if slot.Daily > 0 {
			slot.Size, slot.Members = 0, 0
		}
	}
	if s.Care != nil {
		slot.Care = *s.Care
		slot.Cared = new(now)
		slot.Paused = slot.Paused || endsGroup(slot.Care)
	}
	if s.Paused != nil {
		slot.Paused = *s.Paused
	}
}

// Remove removes a group from a live code.
func Remove(l *link.Link, slotID uint32) {
	live := *l.Live
	live.Slots = slices.DeleteFunc(slices.Clone(live.Slots), func(slot link.Slot) bool { return slot.ID == slotID })
	l.Live = &live
}
