package state

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// countedOf resolves the name of a visit counter: it returns the counter's key, its link and the
// total number of visits. A counter counts a link's visits, the places of a group of a live code,
// or reports about the group's code. See link.AppendPlaces.
func countedOf(r raftstore.Reader, name []byte) (flat []byte, stored *statepb.Link, total uint64, err error) {
	of, slot := link.CutSlot(name)
	if bytes.HasPrefix(of, []byte{0}) {
		return limitOf(r, name, string(of[1:]), slot)
	}
	flat, stored, _, err = linkOf(r, of)
	if len(slot) == 0 {
		return flat, stored, counted(stored), err
	}
	flat = append(bytes.Clone(flat), slot...)
	if s, reports := slotOf(stored, slot); reports {
		total = link.SlotReports
	} else if s.GetDaily() > 0 {
		total = uint64(s.GetDaily())
	} else if s != nil {
		total = uint64(s.GetSize() - min(s.GetSize(), s.GetMembers()))
	}
	return flat, stored, total, err
}

// limitOf resolves the name of a limit that the edges share for a rule of a filter, as if a link had it.
func limitOf(r raftstore.Reader, name []byte, of string, slot []byte) (flat []byte, stored *statepb.Link, total uint64, err error) {
	version, err := ClusterVersion(r)
	limit, _, _ := bytes.Cut(slot, []byte{'d'})
	if err != nil || version < labelsVersion || len(limit) < 2 {
		return name, nil, 0, err
	}
	filter, _, _ := strings.Cut(of, ".")
	if _, found, err := r.Get(key(prefixFilter, []byte(filter))); err != nil || !found {
		return name, nil, 0, err
	}
	if total, err = strconv.ParseUint(string(limit[1:]), 10, 32); err != nil {
		return name, nil, 0, nil // not the name of a limit
	}
	return bytes.Clone(name), &statepb.Link{}, total, nil
}

// slotOf returns the group that the slot part of a counter's name refers to, nil when its code or
// its count has been replaced since, and whether the counter is for reports.
func slotOf(stored *statepb.Link, slot []byte) (found *statepb.Slot, reports bool) {
	digits := slot[1:]
	end := bytes.IndexAny(digits, ".!d")
	if end < 0 {
		return nil, false
	}
	id, err := strconv.ParseUint(string(digits[:end]), 10, 32)
	if err != nil {
		return nil, false
	}
	for _, s := range stored.GetLive().GetSlots() {
		switch {
		case uint64(s.GetId()) != id:
		case s.GetDaily() > 0 && digits[end] == 'd':
			return s, false
		case bytes.Equal(slot, link.AppendPlaces(nil, s.GetId(), uint32(s.GetCounted()))):
			return s, false
		case bytes.Equal(slot, link.AppendReports(nil, s.GetId(), []byte(s.GetUrl()))):
			return s, true
		}
	}
	return nil, false
}

// noteReports adds an event when the last counted report about a code has been leased.
func (a *applier) noteReports(name []byte, stored *statepb.Link, to uint64) {
	if _, slot := link.CutSlot(name); len(slot) > 0 && to == link.SlotReports {
		if s, reports := slotOf(stored, slot); reports {
			a.events = append(a.events, event{kind: EventUnreachable, link: stored, slots: []*statepb.EventSlot{eventSlot(s)}})
		}
	}
}

// noteFull adds an event when the last places of a live code are taken: visitors who scan it cannot
// join any group until staff add a code or count members. There is one event for each count, and
// none for a closed live code or a paused group. The counter is that of one of its groups, and not
// stored yet; a link's own counter is ignored.
func (a *applier) noteFull(flat []byte, stored *statepb.Link, counter *statepb.VisitCounter, total uint64) error {
	of, slot := link.CutSlot(flat)
	if len(slot) == 0 || counter.GetTold() >= total || remaining(counter, total) > 0 {
		return nil
	}
	s, reports := slotOf(stored, slot)
	if s.GetSize() == 0 || reports {
		return nil
	}
	l, now := ToLink(stored, link.Revision{}), time.Unix(0, a.command.GetTime())
	if s.GetPaused() || isClosed(l, now) {
		return nil
	}
	live := l.Live
	full := live.FindSlot(s.GetId())
	slots := []*statepb.EventSlot{{Id: full.ID, Name: full.Name, Counted: true}}
	type spent struct {
		name    []byte
		counter *statepb.VisitCounter
	}
	var others []spent
	for i := range live.Slots {
		other := &live.Slots[i]
		if other == full || !takesOver(other, full, now) {
			continue
		}
		if other.Size == 0 {
			return nil // its places are unlimited, or renewed each day
		}
		name := link.AppendPlaces(bytes.Clone(of), other.ID, uint32(seconds(other.Counted)))
		places := uint64(other.Places())
		c, err := a.counter(name, stored.GetId())
		if err != nil || remaining(c, places) > 0 {
			return err
		}
		if c.GetTold() < places {
			c.Told = places
			others = append(others, spent{name, c})
		}
		slots = append(slots, &statepb.EventSlot{Id: other.ID, Name: other.Name, Counted: true})
	}
	for _, o := range others {
		if err := a.set(counterKey(o.name), o.counter); err != nil {
			return err
		}
	}
	counter.Told = total
	a.events = append(a.events, event{kind: EventDue, link: stored, slots: slots})
	return nil
}

func eventSlot(s *statepb.Slot) *statepb.EventSlot {
	return &statepb.EventSlot{Id: s.GetId(), Name: s.GetName(), Ends: s.GetEnds()}
}

// slotCounters returns the key prefix of the counters of a link's groups.
func slotCounters(flat []byte) []byte { return counterKey(append(bytes.Clone(flat), 0)) }

func (a *applier) deleteSlotCounters(flat []byte) {
	first := slotCounters(flat)
	a.batch.DeleteRange(first, end(first))
}

// keepSlotCounters is how many obsolete group counters of a link are tolerated.
const keepSlotCounters = 16

// trimSlotCounters deletes obsolete group counters once there are more than keepSlotCounters: those
// that neither the link nor any of its stored versions refers to. Each count of members and each
// new code begins a new counter.
func (a *applier) trimSlotCounters(flat []byte, stored *statepb.Link) error {
	if stored.GetLastSlot() == 0 {
		return nil
	}
	first := slotCounters(flat)
	var over [][]byte // slot parts of the obsolete counters' names
	forget := func(l *statepb.Link) {
		over = slices.DeleteFunc(over, func(slot []byte) bool { s, _ := slotOf(l, slot); return s != nil })
	}
	if err := each(a.batch, first, func(k, _ []byte) error {
		over = append(over, bytes.Clone(k[len(first)-1:]))
		return nil
	}); err != nil {
		return err
	}
	if forget(stored); len(over) <= keepSlotCounters {
		return nil
	}
	versions := versionsPrefix(flat)
	for item, err := range a.batch.Scan(append(bytes.Clone(versions), 0), end(versions)) {
		if err != nil {
			return err
		}
		version := &statepb.LinkVersion{}
		if err := proto.Unmarshal(item.Value, version); err != nil {
			return err
		}
		forget(version.GetLink())
	}
	for _, slot := range over {
		a.batch.Delete(append(bytes.Clone(first), slot[1:]...))
	}
	return nil
}

// deletePastDays deletes the counters of a group's places on earlier days, when the first places of a
// new day are taken. That of the previous day stays: its places may still be returned.
func (a *applier) deletePastDays(flat []byte) {
	of, slot := link.CutSlot(flat)
	id, day, found := bytes.Cut(slot, []byte{'d'})
	n, err := strconv.ParseUint(string(day), 10, 32)
	if !found || err != nil || n == 0 {
		return
	}
	first := append(append(bytes.Clone(of), id...), 'd')
	a.batch.DeleteRange(counterKey(first), counterKey(strconv.AppendUint(bytes.Clone(first), n-1, 10)))
}

func (a *applier) moveSlotCounters(flat, target []byte) error {
	from, to := slotCounters(flat), slotCounters(target)
	var counters []raftstore.Item
	for item, err := range a.batch.Scan(from, end(from)) {
		if err != nil {
			return err
		}
		counters = append(counters, raftstore.Item{Key: append(bytes.Clone(to), item.Key[len(from):]...), Value: bytes.Clone(item.Value)})
	}
	if len(counters) == 0 {
		return nil
	}
	for _, c := range counters {
		a.batch.Set(c.Key, c.Value)
	}
	a.deleteSlotCounters(flat)
	return nil
}

// fillPlaces takes places for members who joined a group without being shown its code, such as
// those invited by friends. Visitors who were shown the code may still join: their places are taken
// already. The count continues, and places stay taken until staff count the members again. It returns how many
// visitors were shown the code since then.
func (a *applier) fillPlaces(flat []byte, stored *statepb.Link, s *statepb.Slot, members uint64) (shown uint64, err error) {
	flat, _, total, err := countedOf(a.batch, link.AppendPlaces(bytes.Clone(flat), s.GetId(), uint32(s.GetCounted())))
	if err != nil || s.GetSize() == 0 {
		return 0, err
	}
	counter, err := a.counter(flat, stored.GetId())
	if err != nil {
		return 0, err
	}
	shown, _ = placesOf(counter, total)
	known := uint64(s.GetMembers()) + shown + counter.GetInvited()
	if members <= known {
		return shown, nil
	}
	for more := members - known; more > 0; {
		from, to := take(counter, total, more)
		if from == to {
			break
		}
		more -= to - from
		counter.Invited += to - from
	}
	return shown, errors.Join(a.noteFull(flat, stored, counter, total), a.setCounter(flat, counter))
}

// placesOf returns how many of a group's places edges have shown or leased, and how many are left.
func placesOf(counter *statepb.VisitCounter, total uint64) (shown, free uint64) {
	free = remaining(counter, total)
	return total - free - min(total-free, counter.GetInvited()), free
}

// SlotShown returns how often the code of a group has been shown since its members were counted,
// and to how many more visitors it can be. For a group with daily places, both are for a day,
// numbered from 1970-01-01. Places that edges have leased are left until they say that they have shown the code or their
// lease ends, as that of a lost edge does; before spentVersion they count as shown.
func SlotShown(r raftstore.Reader, l *link.Link, s *link.Slot, day int64, now time.Time) (shown, free uint64, err error) {
	counter := &statepb.VisitCounter{}
	name := link.AppendPlaces(l.Key().Bytes(), s.ID, uint32(seconds(s.Counted)))
	total := uint64(s.Places())
	if s.Daily > 0 {
		name, total = link.AppendDaily(l.Key().Bytes(), s.ID, uint32(day)), uint64(s.Daily)
	}
	_, found, err := get(r, counterKey(name), counter)
	if id, wrong := ParseID(l.ID); err != nil || wrong != nil || !found || counter.GetLink() != id {
		return 0, total, err
	}
	shown, free = placesOf(counter, total)
	if version, err := ClusterVersion(r); err != nil || version < spentVersion {
		return shown, free, err
	}
	for _, l := range counter.GetLeases() {
		if l.GetExpiresAt() <= now.UnixNano() {
			continue
		}
		held := min(shown, min(l.GetTo(), total)-min(max(l.GetFrom(), l.GetNext()), total))
		shown, free = shown-held, free+held
	}
	return shown, free, nil
}
