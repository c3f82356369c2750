package kit

import (
	"cmp"
	"slices"
	"time"

	"suodi/control/protocol/link"
)

// Omission is something of a link or a campaign that a template does not have.
type Omission struct {
	Of   string `json:"of" doc:"Title of the link or campaign."`
	What string `json:"what" enum:"past_post,past_button,group_codes,more_groups,next,password,note,rules,aliases,dates,partner,link" doc:"more_groups: only one group is made for each branch. next: the live code that follows is not included. link: a link of the campaign is not included."`
	Name string `json:"name,omitempty" doc:"Which post, button or link."`
}

func isPastEntry(e link.Entry) bool {
	day, dated := e.Day()
	return dated && day < time.Now().Unix()/(24*60*60)
}

func isPastButton(b link.Button) bool { return b.Until != nil && b.Until.Before(time.Now()) }

// Omissions returns what Pack leaves out of links.
func Omissions(links []*link.Link) (all []Omission) {
	hasDays := len(relativeDays(links)) > 0
	isDropped := func(at *time.Time) bool { return at != nil && (!hasDays || !at.After(time.Now())) }
	for _, l := range links {
		omit := func(what, name string, is bool) {
			if is {
				all = append(all, Omission{Of: cmp.Or(l.Title, string(l.Slug)), What: what, Name: name})
			}
		}
		omitPast(l, omit)
		if live := l.Live; live != nil {
			withTopic := slices.DeleteFunc(slices.Clone(live.Slots), func(s link.Slot) bool { return s.Topic == "" })
			hasNext := slices.ContainsFunc(links, func(other *link.Link) bool { return other.Slug == live.Next })
			omit("group_codes", "", slices.ContainsFunc(live.Slots, func(s link.Slot) bool { return s.URL != "" }))
			omit("more_groups", "", len(withTopic) > len(topicsOf(live)))
			omit("next", string(live.Next), live.Next != "" && !hasNext)
		}
		omit("password", "", l.HasPassword || l.PasswordHash != "")
		omit("note", "", l.Note != "")
		omit("rules", "", len(l.Filters) > 0)
		omit("aliases", "", len(l.Aliases) > 0)
		omit("dates", "", isDropped(l.NotBefore) || isDropped(l.NotAfter))
	}
	return all
}

// omitPast passes a link's posts and buttons to omit, with whether they are past.
func omitPast(l *link.Link, omit func(what, name string, is bool)) {
	if l.Week != nil {
		for _, entry := range l.Week.Entries {
			omit("past_post", entry.Title, isPastEntry(entry))
		}
	}
	if l.Page != nil {
		for _, button := range l.Page.Buttons {
			omit("past_button", button.Title, isPastButton(button))
		}
	}
}
