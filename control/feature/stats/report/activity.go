package report

import (
	"context"
	"slices"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/raftstore"
)

const (
	// weekDays is how long a week is in days, and usualWeeks how many weeks the last one is
	// compared with.
	weekDays, usualWeeks = 7, 4
	// rememberedDays is how far back clicks are looked for: a group without any is new, not silent.
	rememberedDays = 182
	// maxSources is how many groups of a domain are told apart.
	maxSources = 1000
)

// Groups compares groups of live codes with their own last weeks, by how often their members
// follow the links that are posted there. It caches what it reads, so it serves one request.
type Groups struct {
	reader raftstore.Reader
	cache  map[period]*sourceCounts
}

// NewGroups returns a Groups that reads from r.
func NewGroups(r raftstore.Reader) *Groups {
	return &Groups{reader: r, cache: map[period]*sourceCounts{}}
}

// Group is a group of a live code.
type Group struct {
	Domain  link.Domain
	Slot    *link.Slot
	Sources []string // that clicks on links posted in the group have, one for each slug of its live code
	Open    bool     // visitors get the page of its live code
	LeadsOn bool     // its members have another group or link to go to
}

// Activity is how active a group is, compared with its own last weeks.
type Activity struct {
	Clicks uint64 // of people, in the last 7 days
	Others uint64 // more that it may have had, on a day with too many sources to tell apart
	Usual  uint64 // median of the 4 weeks before
	Level  string // new, active, quiet or silent
	// Suggest is what may help, one of link.Cares; empty: nothing is needed, something was done
	// less than a week ago, or the group is younger than two weeks.
	Suggest string
	Done    *Care // what was done last; nil: nothing in the last weeks
}

// Care is what was done for a group, and its effect.
type Care struct {
	Care   string // one of link.Cares
	At     time.Time
	Before uint64 // clicks of people in the 7 days before
	After  uint64 // the same from that day on, for 7 days
	Over   bool   // these 7 days are over
}

// period is some days of a domain.
type period struct {
	domain     link.Domain
	from, days clicks.Day
}

// sourceCounts are the clicks of people by source, and those without one by the group whose code
// was shown.
type sourceCounts struct {
	people map[clicks.Dimension]map[string]uint64
	others uint64 // by sources and groups beyond those that a day tells apart
}

// read returns the clicks of a period.
func (g *Groups) read(ctx context.Context, in period) (*sourceCounts, error) {
	if g.cache[in] != nil {
		return g.cache[in], nil
	}
	q := Question{Subjects: []Subject{Always(clicks.Subject{Kind: clicks.OfDomain, Domain: in.domain})}, From: in.from, To: in.from + in.days - 1}
	counts := &sourceCounts{people: map[clicks.Dimension]map[string]uint64{}}
	for _, by := range []clicks.Dimension{clicks.Source, clicks.Group} {
		top, err := q.Top(ctx, g.reader, by, maxSources)
		if err != nil {
			return nil, err
		}
		people := make(map[string]uint64, len(top.Rows))
		for _, row := range top.Rows {
			people[row.Value] = row.People
		}
		counts.people[by], counts.others = people, counts.others+top.Other.People
	}
	g.cache[in] = counts
	return counts, nil
}

// Activity compares a group with its own last weeks. now is in the time zone of its domain.
func (g *Groups) Activity(ctx context.Context, group Group, now time.Time) (Activity, error) {
	slot := group.Slot
	today, _ := clicks.DayOf(now)
	activity := Activity{Level: "active"}
	begins := clicks.Day(0) // of this group: before, another one had its sources
	if slot.Since != nil {
		begins, _ = clicks.DayOf(slot.Since.In(now.Location()))
	}
	// count returns the group's clicks in some days, and how many more it may have had.
	count := func(from, days clicks.Day) (people, others uint64, err error) {
		if from+days <= begins {
			return 0, 0, nil
		}
		if from < begins {
			from, days = begins, from+days-begins
		}
		counts, err := g.read(ctx, period{group.Domain, from, days})
		if err != nil {
			return 0, 0, err
		}
		for _, name := range group.Sources {
			// The text's link, the picture's code, and links without a source, by the group that
			// their visitors were shown.
			people += counts.people[clicks.Source][name] + counts.people[clicks.Source]["qr:"+name] + counts.people[clicks.Group][name]
		}
		return people, counts.others, nil
	}
	var weeks, others [1 + usualWeeks]uint64
	for i := range weeks {
		var err error
		if weeks[i], others[i], err = count(today+1-clicks.Day(weekDays*(i+1)), weekDays); err != nil {
			return activity, err
		}
	}
	before := slices.Sorted(slices.Values(weeks[1:]))
	activity.Clicks, activity.Others, activity.Usual = weeks[0], others[0], (before[usualWeeks/2-1]+before[usualWeeks/2])/2
	giveUp := "close"
	if group.LeadsOn {
		giveUp = "migrate"
	}
	if none := [1 + usualWeeks]uint64{}; weeks == none && others == none {
		ever, _, err := count(today+1-rememberedDays, rememberedDays)
		if err != nil {
			return activity, err
		}
		if ever == 0 {
			activity.Level = "new"
		}
	}
	switch {
	case activity.Level == "new", today < begins+2*weekDays: // too little is known to judge
	case weeks[0]+others[0]+weeks[1]+others[1] == 0:
		activity.Level, activity.Suggest = "silent", giveUp
	case 2*(weeks[0]+others[0]) < activity.Usual:
		activity.Level, activity.Suggest = "quiet", "revive"
	}
	if slot.Paused || !group.Open {
		activity.Suggest = ""
	}
	if slot.Cared == nil || now.Sub(*slot.Cared) > weekDays*(1+usualWeeks)*24*time.Hour {
		return activity, nil
	}
	day, _ := clicks.DayOf(slot.Cared.In(now.Location()))
	done := &Care{Care: slot.Care, At: *slot.Cared, Over: today >= day+weekDays}
	var err error
	if done.Before, _, err = count(day-weekDays, weekDays); err == nil {
		done.After, _, err = count(day, weekDays)
	}
	if activity.Done = done; !done.Over {
		activity.Suggest = ""
	} else if activity.Suggest == "revive" && done.Care == "revive" && done.After <= done.Before {
		activity.Suggest = giveUp // reviving it did not help
	}
	return activity, err
}
