package links

import (
	"cmp"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// LinkBody is a link as the API returns it.
type LinkBody struct {
	link.Link
	CreatedByName string      `json:"created_by_name" doc:"Name of the person who created the link, even after they have left; empty: the name has been erased."`
	ShortURL      string      `json:"short_url" doc:"URL that visitors open."`
	URLHost       string      `json:"url_host" doc:"Host of the destination, with internationalised names in Unicode."`
	VisitsLeft    *uint64     `json:"visits_left,omitempty" doc:"Remaining visits that no edge has reserved; returned only when you fetch a single link that has a quota. The remaining visits are split evenly among the edges; each reserves up to a quarter of its share, and releases them a minute after its last visit."`
	Dead          *deadBody   `json:"dead,omitempty" doc:"Only when links are read or listed: present if the domain has check_destinations, and several checks in a row found that the destination no longer exists. The link still redirects."`
	Clicks        *linkClicks `json:"clicks,omitempty" doc:"Only when links or uses of kits are listed: clicks in the last 30 days, under all of the link's slugs."`
	MixedHosts    bool        `json:"mixed_script" doc:"Whether the destination's host mixes scripts in one word, and so may imitate another."`
	Warnings      []string    `json:"warnings" doc:"Why the destination's host is suspicious: mixed_script (it mixes scripts in one word) or look_alike (it has letters that look like other letters)."`
	LooksLike     string      `json:"looks_like,omitempty" doc:"Registered domain or well-known host that the destination's host could be mistaken for."`
}

// linkClicks are the clicks on a link in the last 30 days.
type linkClicks struct {
	People uint64   `json:"people"`
	Bots   uint64   `json:"bots" doc:"Clicks by crawlers, previews and other programs, not included in \"people\"."`
	Before uint64   `json:"before" doc:"Clicks by people in the previous 30 days, the last of which is counted only up to the current hour."`
	Days   []uint64 `json:"days" doc:"Clicks by people on each of the 30 days, today last."`
}

// ShowClicks sets Clicks. now is in the domain's time zone. As wherever periods are compared, the day before the
// 30 ends at this hour, like today.
func (l *LinkBody) ShowClicks(r raftstore.Reader, days state.ClickDays, now time.Time) error {
	id, err := state.ParseID(l.ID)
	if err != nil {
		return err
	}
	today, hour := clicks.DayOf(now)
	l.Clicks = &linkClicks{Days: make([]uint64, listedDays)}
	var part uint64 // of Before, on its last day
	err = state.EachRecentDay(r, id, func(day clicks.Day, count clicks.Count) {
		switch ago := int(today) - int(day); {
		case ago >= 2*listedDays:
		case ago >= listedDays:
			l.Clicks.Before += count.People
			if ago == listedDays {
				part = count.People
			}
		default:
			l.Clicks.People, l.Clicks.Bots = l.Clicks.People+count.People, l.Clicks.Bots+count.Bots
			l.Clicks.Days[listedDays-1-max(0, ago)] += count.People
		}
	})
	if err != nil || part == 0 {
		return err
	}
	for _, subject := range l.Subjects() {
		body, err := days.Read(clicks.Head{Day: today - listedDays, Subject: subject}, clicks.Part{})
		if err != nil {
			return err
		}
		for _, count := range body.Hours[hour+1:] {
			later := min(count.People, part)
			part, l.Clicks.Before = part-later, l.Clicks.Before-later
		}
	}
	return nil
}

// Subjects returns the subjects that count the link's clicks at present.
func (l *LinkBody) Subjects() (subjects []clicks.Subject) {
	for _, slug := range append([]string{string(l.Slug)}, l.Aliases...) {
		subjects = append(subjects, clicks.Subject{Kind: clicks.OfLink, Domain: l.Domain, Name: slug})
	}
	return subjects
}

// deadBody is since when and why a destination is considered dead.
type deadBody struct {
	Since  time.Time `json:"since"`
	Reason string    `json:"reason" doc:"Result of the last failed check."`
}

// showDead sets Dead if the link's destination is dead. Old results are ignored once the
// domain's checks are turned off.
func (l *LinkBody) showDead(r raftstore.Reader, v *catalog.View) error {
	if !v.Domains[l.Domain].GetCheckDestinations() {
		return nil
	}
	h, err := state.Health(r, l.ID)
	if h.GetFailures() >= state.DeadAfter {
		l.Dead = &deadBody{Since: time.Unix(0, h.GetSince()).UTC(), Reason: h.GetReason()}
	}
	return err
}

// ShowLink returns a link as the API returns it.
func ShowLink(v *catalog.View, l *link.Link) LinkBody {
	body := LinkBody{Link: *l, Warnings: []string{}}
	body.Filters, body.Space, body.CreatedByName = v.ShowBindings(l.Filters), v.ShowSpace(l.Space), v.Actors[l.CreatedBy]
	body.ShortURL = v.BaseURL(l.Domain) + "/" + l.Slug.Escaped()
	if destination, err := link.ParseDestination(l.URL, link.DestinationPolicy{}); err == nil {
		body.URLHost, body.MixedHosts = destination.HostUnicode, destination.MixedScript
		body.Warnings, body.LooksLike = v.Warnings(destination)
	}
	return body
}

// named adds the name of who made the link, if that is the caller: the view that it was checked against may
// be older than they are.
func (l *LinkBody) named(c endpoint.Caller) {
	if l.CreatedBy == c.ID() && l.CreatedByName == "" {
		l.CreatedByName = cmp.Or(c.User().GetName(), c.TokenName())
	}
}
