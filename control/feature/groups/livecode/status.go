package livecode

import (
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// State says whether a group's code is shown to visitors, or why not.
type State string

// The states of a group. Where several apply, the first in this list counts.
const (
	Paused  State = "paused"
	Waiting State = "waiting" // it has no code yet
	Ended   State = "ended"   // its code has expired
	Blocked State = "blocked" // its code is on a block list
	Full    State = "full"    // the members that were entered or reported have reached its size
	Shown   State = "shown"   // enough visitors to fill it have seen its code
	Open    State = "open"
)

// Status is a group with what follows from its counts and from the time.
type Status struct {
	link.Slot
	State State
	// Joined is how many members an app has reported; nil: none has.
	Joined *uint32
	// Shown and Left are how many visitors have seen the code, and how many more will. Both are nil without a limit.
	Shown *uint64
	Left  *uint32
	// Few says that few places are left, Current that new visitors see its code, and Due that it needs attention.
	Few, Current, Due bool
	// Crowded says that it is due only because few places are left.
	Crowded bool
}

// Statuses returns the status of each group of a live code, in order.
func Statuses(r raftstore.Reader, view *catalog.View, l *link.Link, now time.Time) ([]Status, error) {
	due, err := state.Due(r, l, now)
	if err != nil {
		return nil, err
	}
	statuses := make([]Status, len(l.Live.Slots))
	today := link.DayOf(now.In(view.TimeZones()(l.Domain)))
	servedTopics := map[string]bool{} // A group without a topic serves all of them.
	for i, slot := range l.Live.Slots {
		status := &statuses[i]
		status.Slot = slot
		at := slices.IndexFunc(due, func(other *statepb.EventSlot) bool { return other.GetId() == slot.ID })
		status.Due = at >= 0
		status.Crowded = status.Due && state.IsCrowded(due[at], now)
		if err := status.readCounts(r, l, today, now); err != nil {
			return nil, err
		}
		status.State = status.stateAt(view, now)
		if status.State == Open {
			status.Current = ShowsPage(l, now) && !servedTopics[""] && !servedTopics[slot.Topic]
			servedTopics[slot.Topic] = true
		}
	}
	return statuses, nil
}

func (s *Status) readCounts(r raftstore.Reader, l *link.Link, today int64, now time.Time) error {
	joined, err := state.Joined(r, l, s.ID)
	if err != nil {
		return err
	}
	s.Joined = joined
	if s.Size == 0 && s.Daily == 0 {
		return nil
	}
	shown, left, err := state.SlotShown(r, l, &s.Slot, today, now)
	if err != nil {
		return err
	}
	s.Shown = &shown
	s.Left = new(uint32(left))
	s.Few = state.HasFewPlaces(&s.Slot, *s.Left)
	return nil
}

func (s *Status) stateAt(view *catalog.View, now time.Time) State {
	switch {
	case s.Paused:
		return Paused
	case s.URL == "":
		return Waiting
	case s.Ends != nil && !now.Before(*s.Ends):
		return Ended
	case view.IsBlocked(s.URL):
		return Blocked
	case s.Left == nil:
		return Open
	case s.isFull():
		return Full
	case *s.Left == 0:
		return Shown
	}
	return Open
}

// isFull reports whether a group that has a limit is known to have all the members that it can take.
func (s *Status) isFull() bool {
	reportedFull := *s.Left == 0 && s.Joined != nil && *s.Joined >= s.Size
	return s.Daily == 0 && (s.Places() == 0 || reportedFull)
}
