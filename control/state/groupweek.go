package state

import (
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// How links' weeks are stored, and the posts that staff are reminded of.

func fromWeek(w *link.Week) *statepb.Week {
	if w == nil {
		return nil
	}
	stored := &statepb.Week{}
	for _, e := range w.Entries {
		stored.Entries = append(stored.Entries, &statepb.Entry{Days: e.Days, Date: e.Date, Hours: e.Hours, Title: e.Title, Url: e.URL, Text: e.Text, Picture: e.Picture})
	}
	return stored
}

func toWeek(stored *statepb.Week) *link.Week {
	if stored == nil {
		return nil
	}
	w := &link.Week{Entries: make([]link.Entry, 0, len(stored.GetEntries()))}
	for _, e := range stored.GetEntries() {
		w.Entries = append(w.Entries, link.Entry{
			Days: e.GetDays(), Date: e.GetDate(), Hours: e.GetHours(), Title: e.GetTitle(), URL: e.GetUrl(), Text: e.GetText(), Picture: e.GetPicture(),
		})
	}
	return w
}

// postsOf returns the entries of a link's week to be posted between now, in the domain's time zone,
// and the next reminder. A link that is not active has none.
func postsOf(l *link.Link, address string, now time.Time) (posts []*statepb.EventPost) {
	if l.State != link.StateActive || l.NotAfter != nil && !now.Before(*l.NotAfter) || l.NotBefore != nil && now.Before(*l.NotBefore) {
		return nil
	}
	add := func(entry int, tomorrow bool) {
		e := &l.Week.Entries[entry]
		posts = append(posts, &statepb.EventPost{Title: e.Title, Hours: e.Hours, Text: e.Post(address + "/" + l.Slug.Escaped()), Tomorrow: tomorrow})
	}
	today := link.DayOf(now)
	for _, i := range l.Week.On(today) {
		begins, ends, ok := l.Week.Next(i, now)
		if ok && link.DayOf(begins) < today { // last night's has not ended yet
			begins, _, ok = l.Week.Next(i, ends)
		}
		if ok && link.DayOf(begins) == today {
			add(i, false) // otherwise it is over
		}
	}
	for _, i := range l.Week.On(today + 1) {
		if from, _ := l.Week.Entries[i].Span(); l.Week.Entries[i].Hours != "" && from < remindAt*60 {
			add(i, true)
		}
	}
	return posts
}
