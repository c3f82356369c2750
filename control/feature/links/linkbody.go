package links

import (
	"cmp"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links/listing"
	"suodi/control/feature/links/reach"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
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
	Chain         *linkChain  `json:"chain,omitempty" doc:"Only when links are read or listed: present if the destination is another link."`
	Clicks        *linkClicks `json:"clicks,omitempty" doc:"Only when links or uses of kits are listed: clicks in the last 30 days, under all of the link's slugs."`
	MixedHosts    bool        `json:"mixed_script" doc:"Whether the destination's host mixes scripts in one word, and so may imitate another."`
	Warnings      []string    `json:"warnings" doc:"Why the destination's host is suspicious: mixed_script (it mixes scripts in one word) or look_alike (it has letters that look like other letters). In the response to a change also reaches_nobody or reaches_some: see reach."`
	Reach         *reach.Gap  `json:"reach,omitempty" doc:"Only in the response to a change: present if visitors, or some of them, will go where they went before. With Suodi-Dry-Run, the same is in the problem's errors."`
	LooksLike     string      `json:"looks_like,omitempty" doc:"Registered domain or well-known host that the destination's host could be mistaken for."`
}

// linkClicks are the clicks on a link in the last 30 days.
type linkClicks struct {
	People uint64   `json:"people"`
	Bots   uint64   `json:"bots" doc:"Clicks by crawlers, previews and other programs, not included in \"people\"."`
	Before uint64   `json:"before" doc:"Clicks by people in the previous 30 days, the last of which is counted only up to the current hour."`
	Days   []uint64 `json:"days" doc:"Clicks by people on each of the 30 days, today last."`
}

// ShowClicks sets Clicks. The time is in the domain's zone.
func (l *LinkBody) ShowClicks(r raftstore.Reader, days state.ClickDays, now time.Time) error {
	recent, err := listing.ClicksOf(r, days, &l.Link, now)
	l.Clicks = (*linkClicks)(recent)
	return err
}

// Subjects returns the subjects that count the link's clicks at present.
func (l *LinkBody) Subjects() []clicks.Subject { return listing.Subjects(&l.Link) }

// deadBody is since when and why a destination is considered dead.
type deadBody struct {
	Since  time.Time `json:"since"`
	Reason string    `json:"reason" doc:"Result of the last failed check."`
}

// showDead sets Dead if the link's destination is dead.
func (l *LinkBody) showDead(r raftstore.Reader, view *catalog.View) error {
	death, err := listing.DeathOf(r, view, &l.Link)
	l.Dead = (*deadBody)(death)
	return err
}

// linkChain is the way from a link's destination through other links.
type linkChain struct {
	Addresses []string `json:"addresses" doc:"From the destination to where visitors arrive."`
	Loop      bool     `json:"loop" doc:"The way repeats itself, so visitors never arrive. Deleting a link can leave others in a loop."`
}

// showChain sets Chain if the link's destination is another link.
func (l *LinkBody) showChain(chains *state.LinkChains) error {
	chain, err := chains.Of(&l.Link)
	l.Chain = (*linkChain)(chain)
	return err
}

// ShowLink returns a link as the API returns it.
func ShowLink(view *catalog.View, l *link.Link) LinkBody {
	body := LinkBody{
		Link:          *l,
		CreatedByName: view.Actors[l.CreatedBy],
		ShortURL:      view.BaseURL(l.Domain) + "/" + l.Slug.Escaped(),
		Warnings:      []string{},
	}
	body.Filters = view.ShowBindings(l.Filters)
	body.Space = view.ShowSpace(l.Space)
	if destination, err := link.ParseDestination(l.URL, link.DestinationPolicy{}); err == nil {
		body.URLHost = destination.HostUnicode
		body.MixedHosts = destination.MixedScript
		body.Warnings, body.LooksLike = view.Warnings(destination)
	}
	return body
}

// showOutcome returns the link that an operation has stored or found.
func showOutcome(view *catalog.View, outcome *statepb.Outcome) LinkBody {
	return ShowLink(view, state.ToLink(outcome.GetLink(), feed.ToRevision(outcome.GetRevision())))
}

// nameCreator adds the name of who made the link, if that is the caller: the view that it was checked against may
// be older than they are.
func (l *LinkBody) nameCreator(caller endpoint.Caller) {
	if l.CreatedBy == caller.ID() && l.CreatedByName == "" {
		l.CreatedByName = cmp.Or(caller.User().GetName(), caller.TokenName())
	}
}
