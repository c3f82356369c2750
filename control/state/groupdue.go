package state

import (
	"cmp"
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// dueWithin is how long before its code expires a group is due for a new one. Staff are
	// reminded once a day, so they have at least half a day.
	dueWithin = 36 * time.Hour
	// fewPlaces is the number of places left at which a group counts as nearly full, unless a tenth
	// of its size is less.
	fewPlaces = 20
)

// HasFewPlaces reports whether a group is nearly full, so that a new code for it would not be shown
// for long.
func HasFewPlaces(s *link.Slot, left uint32) bool {
	return s.Size > 0 && left <= min(fewPlaces, s.Size/10)
}

// Due returns the groups of a live code that need attention from staff, the most urgent first:
// those without a code, those whose code has expired or expires within dueWithin, and those that
// are nearly full while no other group takes their visitors. A closed link has none.
func Due(r raftstore.Reader, l *link.Link, now time.Time) (due []*statepb.EventSlot, err error) {
	if isClosed(l, now) {
		return nil, nil
	}
	slots := l.Live.Slots
	few := make([]bool, len(slots))
	about := make([]*statepb.EventSlot, len(slots))
	for i := range slots {
		s := &slots[i]
		about[i] = &statepb.EventSlot{Id: s.ID, Name: s.Name, Ends: seconds(s.Ends), Waits: s.URL == ""}
		if s.Size == 0 {
			continue
		}
		_, free, err := SlotShown(r, l, s, 0, now)
		if err != nil {
			return nil, err
		}
		about[i].Left, about[i].Counted = uint32(free), true
		few[i] = HasFewPlaces(s, about[i].GetLeft())
	}
	hasPlacesFor := func(full *link.Slot) bool {
		for i := range slots {
			if !few[i] && takesOver(&slots[i], full, now) {
				return true
			}
		}
		return false
	}
	for i := range slots {
		s := &slots[i]
		isOver := s.URL == "" || s.Ends != nil && s.Ends.Before(now.Add(dueWithin))
		if !s.Paused && (isOver || few[i] && !hasPlacesFor(s)) {
			due = append(due, about[i])
		}
	}
	slices.SortStableFunc(due, byUrgency(now))
	return due, nil
}

// IsCrowded reports whether a group that Due returned is due only because few places are left. It needs a spare group,
// as a new code would not help.
func IsCrowded(s *statepb.EventSlot, now time.Time) bool {
	endsSoon := s.GetEnds() != 0 && time.Unix(s.GetEnds(), 0).Before(now.Add(dueWithin))
	return !s.GetWaits() && !endsSoon && s.GetLeft() > 0
}

func isClosed(l *link.Link, now time.Time) bool {
	return l.State != link.StateActive || l.NotAfter != nil && !now.Before(*l.NotAfter)
}

// takesOver reports whether visitors of a full group are shown the other one instead.
func takesOver(other, full *link.Slot, now time.Time) bool {
	return TakesVisitors(other, now) && (other.Topic == "" || other.Topic == full.Topic)
}

// TakesVisitors reports whether a group accepts visitors while it has places: it has a valid code
// and is not paused.
func TakesVisitors(s *link.Slot, now time.Time) bool {
	return s.URL != "" && !s.Paused && (s.Ends == nil || now.Before(*s.Ends))
}

// byUrgency orders groups that are due: codes that are about to expire, groups that are nearly
// full, codes that have expired, the latest first, and groups without a code.
func byUrgency(now time.Time) func(x, y *statepb.EventSlot) int {
	rank := func(s *statepb.EventSlot) (kind int, order int64) {
		switch ends := s.GetEnds(); {
		case s.GetWaits():
			return 3, 0
		case ends != 0 && ends <= now.Unix():
			return 2, -ends
		case ends != 0 && ends < now.Add(dueWithin).Unix():
			return 0, ends
		}
		return 1, int64(s.GetLeft())
	}
	return func(x, y *statepb.EventSlot) int {
		kindX, orderX := rank(x)
		kindY, orderY := rank(y)
		return cmp.Or(cmp.Compare(kindX, kindY), cmp.Compare(orderX, orderY))
	}
}
