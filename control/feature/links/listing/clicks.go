package listing

import (
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/search"
	"suodi/raftstore"
)

// listedDays is for how many days lists show clicks.
const listedDays = 30

// Days returns the days whose clicks lists show. They include tomorrow, which has begun on some domains.
func Days(view *catalog.View, now time.Time) search.Days {
	today, _ := clicks.DayOf(now.In(view.TimeZones()(view.Default)))
	return search.Days{From: today - listedDays + 1, To: today + 1}
}

// Clicks are those on a link in the last 30 days.
type Clicks struct {
	People uint64
	Bots   uint64
	Before uint64   // of people, in the 30 days before
	Days   []uint64 // of people, today last
}

// AddToday adds clicks that have not reached the state yet.
func (c *Clicks) AddToday(count clicks.Count) { c.add(0, count) }

func (c *Clicks) add(daysAgo int, count clicks.Count) {
	c.People += count.People
	c.Bots += count.Bots
	c.Days[listedDays-1-daysAgo] += count.People
}

// ClicksOf returns a link's recent clicks. The time is in the domain's zone. As wherever periods are compared, the day
// before the 30 ends at this hour, like today.
func ClicksOf(r raftstore.Reader, days state.ClickDays, l *link.Link, now time.Time) (*Clicks, error) {
	id, err := state.ParseID(l.ID)
	if err != nil {
		return nil, err
	}
	today, hour := clicks.DayOf(now)
	recent := &Clicks{Days: make([]uint64, listedDays)}
	var onLastDayBefore uint64
	err = state.EachRecentDay(r, id, func(day clicks.Day, count clicks.Count) {
		daysAgo := max(0, int(today)-int(day))
		switch {
		case daysAgo < listedDays:
			recent.add(daysAgo, count)
		case daysAgo < 2*listedDays:
			recent.Before += count.People
		}
		if daysAgo == listedDays {
			onLastDayBefore = count.People
		}
	})
	if err != nil || onLastDayBefore == 0 {
		return recent, err
	}
	var afterThisHour uint64
	for _, subject := range Subjects(l) {
		body, err := days.Read(clicks.Head{Day: today - listedDays, Subject: subject}, clicks.Part{})
		if err != nil {
			return nil, err
		}
		for _, count := range body.Hours[hour+1:] {
			afterThisHour += count.People
		}
	}
	recent.Before -= min(afterThisHour, onLastDayBefore) // A slug may have been another link's on that day.
	return recent, nil
}

// Subjects returns the subjects that count a link's clicks at present.
func Subjects(l *link.Link) []clicks.Subject {
	var subjects []clicks.Subject
	for _, slug := range append([]string{string(l.Slug)}, l.Aliases...) {
		subjects = append(subjects, clicks.Subject{Kind: clicks.OfLink, Domain: l.Domain, Name: slug})
	}
	return subjects
}
