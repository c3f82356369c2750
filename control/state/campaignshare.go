package state

import (
	"slices"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxShares is how many pages of results may be shared.
const MaxShares = 10_000

// Share is a page of results for people who do not sign in.
type Share struct {
	*statepb.SharedPage
	Revision link.Revision
}

var shares = &kind[statepb.SharedPage, *statepb.SharedPage]{
	one: "share", many: "shares", most: MaxShares, full: statepb.Refusal_REFUSAL_FULL, version: CampaignVersion,
	key:     func(name string) []byte { return key(prefixShare, []byte(name)) },
	stamp:   func(s *statepb.SharedPage) stamped { return stamped{&s.CreatedAt, &s.UpdatedAt, &s.UpdatedBy} },
	authors: func(s *statepb.SharedPage) **statepb.Authorship { return &s.Authorship },
}

func shareVersion(op *statepb.Operation) uint32 {
	if op.GetPutShare().GetShare().GetReach() != nil {
		return PlacesVersion
	}
	return 1
}

// LimitShare stores in a new page which links its maker may change, since it never shows others. It uses the fields
// that older nodes know wherever these can say it.
func LimitShare(page *statepb.SharedPage, maker auth.Grant) {
	page.Domains, page.Limited = maker.Domains, maker.Change != nil
	if !page.Limited {
		return
	}
	for _, place := range maker.Change.Places {
		switch place {
		case auth.Place{Domain: place.Domain}:
			page.SeeDomains = append(page.SeeDomains, place.Domain)
		case auth.Place{Space: place.Space}:
			page.SeeSpaces = append(page.SeeSpaces, place.Space)
		case auth.Place{Maker: place.Maker}:
			page.SeePeople = append(page.SeePeople, place.Maker)
		default:
			page.Reach = storeReach(maker.Change)
		}
	}
}

// limit returns the links that LimitShare stored.
func (s *Share) limit() *auth.Reach {
	onDomains := auth.OnDomains(s.GetDomains())
	if s.GetReach() != nil {
		return onDomains.Intersect(loadReach(s.GetReach()))
	}
	if !s.GetLimited() {
		return onDomains
	}
	var places []auth.Place
	for _, domain := range s.GetSeeDomains() {
		places = append(places, auth.Place{Domain: domain})
	}
	for _, space := range s.GetSeeSpaces() {
		places = append(places, auth.Place{Space: space})
	}
	for _, maker := range s.GetSeePeople() {
		places = append(places, auth.Place{Maker: maker})
	}
	return onDomains.Intersect(auth.NewReach(places...))
}

// PageStanding is what a shared page may show at one moment.
type PageStanding struct {
	// Links are those whose figures it may show.
	Links *auth.Reach
	// Needed are those of them that its authors must see.
	Needed *auth.Reach
	// Campaign is the one whose results it shows; nil: it shows something else.
	Campaign *Campaign
	// Mandate is the page's own. That of its campaign must hold as well.
	Mandate Mandate
	// Orphaned says that one of these mandates does not hold: the page is paused until somebody adopts it.
	Orphaned bool
	// Replaced says that the name of its link now belongs to another one, which ends the page.
	Replaced bool
}

// Opens reports whether the page shows anything.
func (p PageStanding) Opens() bool { return !p.Orphaned && !p.Replaced }

// StandingOf returns what a shared page may show.
func (m *Mandates) StandingOf(s *Share) (PageStanding, error) {
	standing, shown, err := subjectOf(m.r, s)
	if err != nil {
		return standing, err
	}
	needed := withoutMakers(shown)
	standing.Needed = needed
	standing.Mandate = lastingMandate(authorsOf(s.SharedPage, s.GetAuthorship()), func(grant auth.Grant) bool {
		return grant.Has(auth.ClicksRead) && grant.Visible().Covers(needed)
	})
	visible, holds, err := m.judge(standing.Mandate)
	if holds && standing.Campaign != nil {
		holds, err = m.Holds(standing.Campaign.Mandate())
	}
	standing.Orphaned = !holds
	if holds && !visible.Covers(shown) {
		standing.Links = standing.Links.Intersect(visible)
	}
	return standing, err
}

// withoutMakers leaves out the links that are in a set only because of who made them, unless it has no others. Members
// of a space also see their own links elsewhere, and their pages should not pause when they become its editors.
func withoutMakers(links *auth.Reach) *auth.Reach {
	whole := slices.DeleteFunc(slices.Clone(links.All()), func(place auth.Place) bool { return place.Maker != "" })
	if len(whole) == 0 {
		return links
	}
	return auth.NewReach(whole...)
}

// subjectOf returns what is known of a page without its authors, and the narrowest set that has all links it shows.
func subjectOf(r raftstore.Reader, s *Share) (PageStanding, *auth.Reach, error) {
	standing := PageStanding{Links: s.limit()}
	switch {
	case s.GetCampaign() != "":
		campaign, err := GetCampaign(r, s.GetCampaign())
		if campaign != nil {
			standing.Campaign = campaign
			standing.Links = standing.Links.Intersect(campaign.Reach)
		}
		return standing, standing.Links, err
	case s.GetLink() != "":
		domain, slug, _ := strings.Cut(s.GetLink(), "/")
		l, err := GetLink(r, link.Key{Domain: link.Domain(domain), Slug: link.Slug(slug)})
		place := auth.Place{Domain: domain}
		if l != nil {
			standing.Replaced = l.CreatedAt.UnixNano() > s.GetCreatedAt()
			place.Space, place.Maker = l.Space, l.CreatedBy
		}
		return standing, standing.Links.Intersect(auth.NewReach(place)), err
	}
	return standing, standing.Links.Intersect(auth.NewReach(auth.Place{Space: s.GetSpace()})), nil
}

// Shares returns the shared pages that see admits.
func Shares(r raftstore.Reader, see func(*Share) bool) ([]Share, error) {
	var all []Share
	err := shares.page(r, "", 0, func(stored *statepb.SharedPage, at link.Revision) {
		if share := (Share{SharedPage: stored, Revision: at}); see(&share) {
			all = append(all, share)
		}
	})
	return all, err
}

// GetShare returns a shared page, nil when there is none of the name.
func GetShare(r raftstore.Reader, name string) (*Share, error) {
	stored, at, err := shares.find(r, name)
	if stored == nil {
		return nil, err
	}
	return &Share{SharedPage: stored, Revision: at}, err
}
