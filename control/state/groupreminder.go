package state

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Daily reminders for staff: groups that are due, and today's entries of links' weeks.

const (
	// remindAt is the hour of the day at which staff are reminded.
	remindAt = 9
	// maxReminder is the size of one command's reminders, in bytes; the last link may exceed it.
	maxReminder = 256 << 10
)

// remindedKey is the key of the last reminder for a time zone.
func remindedKey(zone string) []byte { return key(prefixCluster, []byte{'d'}, []byte(zone)) }

// reminded returns the last reminder for a zone, without its links.
func reminded(r raftstore.Reader, zone string) (*statepb.RemindLive, error) {
	last := &statepb.RemindLive{}
	_, err := getPlain(r, remindedKey(zone), last)
	return last, err
}

// Reminder returns the next reminder for the domains of one time zone, with groups that are due and
// today's entries of links' weeks. It is nil if no zone has reached remindAt without having had its
// reminder, or if there are no links that staff maintain.
func Reminder(r raftstore.Reader, now time.Time) (*statepb.RemindLive, error) {
	domains, err := Domains(r)
	if err != nil {
		return nil, err
	}
	of := map[string]*statepb.Domain{}
	var due *statepb.RemindLive
	for _, d := range domains {
		of[d.GetName()] = d.Domain
		if due != nil {
			continue
		}
		zone := zoneOf(d.Domain)
		last, err := reminded(r, zone.String())
		if err != nil {
			return nil, err
		}
		local := now.In(zone)
		day := link.DayOf(local)
		if local.Hour() >= remindAt && (day != last.GetDay() || last.GetNext() != "") {
			due = &statepb.RemindLive{Zone: zone.String(), Day: day}
			if day == last.GetDay() {
				due.From = last.GetNext()
			}
		}
	}
	if due == nil {
		return nil, nil
	}
	links, err := MaintainedLinks(r)
	if err != nil || len(links) == 0 {
		return nil, err
	}
	size := 0
	for _, l := range links {
		d, name := of[string(l.Domain)], string(l.Key().Bytes())
		if d == nil || zoneOf(d).String() != due.GetZone() || due.GetFrom() != "" && name <= due.GetFrom() {
			continue
		}
		if size > maxReminder {
			break
		}
		due.Next = name
		about := &statepb.EventLink{Domain: string(l.Domain), Slug: string(l.Slug), Title: l.Title, TimeZone: due.GetZone()}
		if l.Live == nil {
			about.Posts = postsOf(l, cmp.Or(d.GetBaseUrl(), "https://"+d.GetName()), now.In(zoneOf(d)))
		} else if about.Slots, err = Due(r, l, now); err != nil {
			return nil, err
		}
		if len(about.GetPosts())+len(about.GetSlots()) > 0 {
			due.Links = append(due.Links, about)
			size += proto.Size(about)
		}
	}
	if size <= maxReminder {
		due.Next = ""
	}
	slices.SortStableFunc(due.Links, func(x, y *statepb.EventLink) int {
		if len(x.GetSlots()) == 0 || len(y.GetSlots()) == 0 {
			return cmp.Compare(len(y.GetSlots()), len(x.GetSlots()))
		}
		return byUrgency(now)(x.GetSlots()[0], y.GetSlots()[0])
	})
	return due, nil
}

// zoneOf returns the time zone of a domain, UTC by default.
func zoneOf(d *statepb.Domain) *time.Location {
	if zone, err := time.LoadLocation(d.GetTimeZone()); err == nil {
		return zone
	}
	return time.UTC
}

// remindLive adds the events of a reminder, once a day even if the leader changes.
func (a *applier) remindLive(op *statepb.RemindLive) (*statepb.Outcome, error) {
	last, err := reminded(a.batch, op.GetZone())
	if err != nil {
		return nil, err
	}
	goesOn := op.GetDay() == last.GetDay() && last.GetNext() != "" // a later day in last came from a wrong clock
	if goesOn && op.GetFrom() != last.GetNext() || !goesOn && (op.GetFrom() != "" || op.GetDay() == last.GetDay()) {
		return a.done(), nil
	}
	for _, l := range op.GetLinks() {
		_, stored, _, err := linkOf(a.batch, flatKey(l.GetDomain(), l.GetSlug()))
		if err != nil {
			return nil, err
		}
		if stored != nil && stored.GetDeletedAt() == 0 {
			kind := EventDue
			if len(l.GetPosts()) > 0 {
				kind = EventWeek
			}
			a.events = append(a.events, event{kind: kind, link: stored, slots: l.GetSlots(), posts: l.GetPosts(), zone: l.GetTimeZone()})
		}
	}
	a.batch.DeleteRange(groupPostKey(0), groupPostKey(op.GetDay()-keepPosts))
	return a.done(), a.setPlain(remindedKey(op.GetZone()), &statepb.RemindLive{Day: op.GetDay(), Next: op.GetNext()})
}
