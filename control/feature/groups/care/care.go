// Package care finds chat groups that have gone quiet, and suggests what to do about them. Suodi sees no messages, only
// clicks on the links that are posted in a group. Package report compares a group with its own last weeks; this
// package chooses the groups, and compares them with each other. It knows no HTTP and reads no clock.
package care

import (
	"context"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/feature/groups/livecode"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// Group is a chat group with its activity, and what is suggested for it.
type Group struct {
	report.Activity
	Link *link.Link // its live code
	Slot *link.Slot
	// Source is the value of from= in links that are posted in it.
	Source string
	// Days is on how many days of the last week it existed.
	Days uint64
	// People are its known members and the visitors who were shown its code; 0: unknown.
	People uint64
	// Open says that its live code is open, and that it is not paused.
	Open bool
}

// Survey returns the groups on a grant's domains, those with a suggestion first.
func Survey(
	ctx context.Context, r raftstore.Reader, view *catalog.View, grant auth.Grant, now time.Time,
) ([]Group, error) {
	codes, err := state.LiveCodes(r)
	if err != nil {
		return nil, err
	}
	reader := groupReader{state: r, clicks: report.NewGroups(r)}
	var groups []Group
	for _, l := range codes {
		if !grant.Reaches(string(l.Domain)) {
			continue
		}
		more, err := reader.groupsOf(ctx, l, now.In(view.TimeZones()(l.Domain)))
		if err != nil {
			return nil, err
		}
		groups = append(groups, more...)
	}
	return Compare(groups), nil
}

// groupReader reads the activity of groups from one view of the state.
type groupReader struct {
	state  raftstore.Reader
	clicks *report.Groups
}

// groupsOf returns the groups of a live code that may need care, or have had some. The time is in the domain's zone.
func (g groupReader) groupsOf(ctx context.Context, l *link.Link, now time.Time) ([]Group, error) {
	var groups []Group
	for i := range l.Live.Slots {
		slot := &l.Live.Slots[i]
		if slot.URL == "" || slot.Daily > 0 { // A code with a daily limit is a colleague's, not a group's.
			continue
		}
		group, err := g.read(ctx, l, slot, now)
		if err != nil {
			return nil, err
		}
		if group.Done != nil || livecode.ShowsPage(l, now) {
			groups = append(groups, group)
		}
	}
	return groups, nil
}

func (g groupReader) read(ctx context.Context, l *link.Link, slot *link.Slot, now time.Time) (Group, error) {
	leadsOn, err := g.leadsOn(l, slot, now)
	if err != nil {
		return Group{}, err
	}
	sources := question.GroupSources(l, slot.ID)
	showsPage := livecode.ShowsPage(l, now)
	subject := report.Group{Domain: l.Domain, Slot: slot, Sources: sources, Open: showsPage, LeadsOn: leadsOn}
	activity, err := g.clicks.Activity(ctx, subject, now)
	if err != nil {
		return Group{}, err
	}
	shown, _, err := state.SlotShown(g.state, l, slot, 0, now)
	if err != nil {
		return Group{}, err
	}
	return Group{
		Activity: activity,
		Link:     l,
		Slot:     slot,
		Source:   sources[0],
		Days:     daysOfLastWeek(slot, now),
		People:   uint64(slot.Members) + shown,
		Open:     showsPage && !slot.Paused,
	}, nil
}

// leadsOn reports whether the members of a group have somewhere else to go: another group of the live code, or the
// link that follows it.
func (g groupReader) leadsOn(l *link.Link, slot *link.Slot, now time.Time) (bool, error) {
	isAlternative := func(other link.Slot) bool { return other.ID != slot.ID && state.TakesVisitors(&other, now) }
	if slices.ContainsFunc(l.Live.Slots, isAlternative) {
		return true, nil
	}
	return livecode.HasNext(g.state, l, now)
}

// daysOfLastWeek returns on how many of the last seven days a group existed.
func daysOfLastWeek(slot *link.Slot, now time.Time) uint64 {
	const weekDays = 7
	if slot.Since == nil {
		return weekDays
	}
	return min(weekDays, uint64(1+now.Sub(*slot.Since)/(24*time.Hour)))
}
