// Package posting says which entries of a week are due today, in which chat groups they are posted, and what has been
// done with them there. A week is a link's schedule. People see the weeks of links that they may see; of other weeks
// they see today's entries, if these are posted in their groups. It knows no HTTP and reads no clock.
package posting

import (
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// Week is a link's week as one person sees it.
type Week struct {
	Link *link.Link
	ID   uint64 // of the link
	// Open says that the link is active, and Whole that the person may see it, and so all of its entries.
	Open, Whole bool
	// Groups are those of the person's groups that it is posted in, each as the value of from= in its links.
	Groups []string
	// For are those of Groups whose live code has one of the link's tags, or all if no live code has one.
	For []string
	// Entries has the next entry first, and past ones last.
	Entries []Entry
}

// Entry is an entry of a week with its next time.
type Entry struct {
	link.Entry
	Number int // in the link's week
	// Begins and Ends are those of the present or next occurrence; nil: there is none.
	Begins, Ends *time.Time
	// Today says that it is due: it is today in the domain's zone, or continues from yesterday.
	Today bool
	// Day is that on which it begins, if it is due.
	Day   int64
	Posts []Post
}

// Post says that an entry was posted, or skipped, in a group.
type Post struct {
	*statepb.PostToGroup
	Source string // the group, as in Week.Groups
}

// Due returns today's entry with some hours; nil: there is none.
func (w *Week) Due(hours string) *Entry {
	for i := range w.Entries {
		if entry := &w.Entries[i]; entry.Today && entry.Hours == hours {
			return entry
		}
	}
	return nil
}

// Find returns the week of a link; nil: it is not among these.
func Find(weeks []Week, key link.Key) *Week {
	at := slices.IndexFunc(weeks, func(week Week) bool { return week.Link.Key() == key })
	if at < 0 {
		return nil
	}
	return &weeks[at]
}

// Entries returns the entries of a week, the next first and past ones last. The time is in the domain's zone.
func Entries(week *link.Week, now time.Time) []Entry {
	today := link.DayOf(now)
	todays := week.On(today)
	entries := make([]Entry, len(week.Entries))
	for i, stored := range week.Entries {
		entry := Entry{Entry: stored, Number: i, Today: slices.Contains(todays, i), Day: today}
		if begins, ends, ok := week.Next(i, now); ok {
			entry.Begins, entry.Ends = &begins, &ends
			if !begins.After(now) { // It may have begun yesterday.
				entry.Today = true
				entry.Day = link.DayOf(begins)
			}
		}
		entries[i] = entry
	}
	slices.SortStableFunc(entries, nextFirst)
	return entries
}

func nextFirst(a, b Entry) int {
	switch {
	case a.Begins == nil && b.Begins == nil:
		return 0
	case a.Begins == nil:
		return 1
	case b.Begins == nil:
		return -1
	}
	return a.Begins.Compare(*b.Begins)
}

// addPosts adds what was done with today's entries in a group.
func (w *Week) addPosts(group group, posts []*statepb.PostToGroup) {
	for _, post := range posts {
		if post.GetWeek() != w.ID || post.GetLive() != group.liveID || post.GetSlot() != group.slotID {
			continue
		}
		for i := range w.Entries {
			entry := &w.Entries[i]
			if entry.Today && entry.Day == post.GetDay() && entry.Hours == post.GetHours() {
				entry.Posts = append(entry.Posts, Post{PostToGroup: post, Source: group.source})
			}
		}
	}
}
