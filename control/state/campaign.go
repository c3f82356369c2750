package state

import (
	"cmp"
	"errors"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxCampaigns is how many campaigns there may be.
const MaxCampaigns = 10_000

// Campaign is a saved choice of links.
type Campaign struct {
	*statepb.Campaign
	Revision link.Revision
	// Reach is the campaign's place: whatever it chooses, its figures are those of these links. It is fixed when the
	// campaign is made. One from before PlacesVersion has its author's place.
	Reach *auth.Reach
}

var campaigns = &kind[statepb.Campaign, *statepb.Campaign]{
	one: "campaign", many: "campaigns", owned: true, most: MaxCampaigns, full: statepb.Refusal_REFUSAL_FULL, version: CampaignVersion,
	key:     func(name string) []byte { return key(prefixCampaign, []byte(name)) },
	stamp:   func(c *statepb.Campaign) stamped { return stamped{&c.CreatedAt, &c.UpdatedAt, &c.UpdatedBy} },
	authors: func(c *statepb.Campaign) **statepb.Authorship { return &c.Authorship },
	gone: func(a *applier, name string) error { // the next campaign of the name is not for those who know its pages
		pages, err := Shares(a.batch, func(s *Share) bool { return s.GetCampaign() == name })
		for _, page := range pages {
			_, failed := shares.remove(a, page.GetName(), nil)
			err = errors.Join(err, failed)
		}
		return errors.Join(err, a.withdrawReports(&statepb.Campaign{Name: name}))
	},
}

// OnDomain returns the domain that a campaign names or that its place is on; empty: it may have links on several.
func (c *Campaign) OnDomain() string { return cmp.Or(c.GetDomain(), c.Reach.Bounds().Domain) }

// VisibleWith reports whether somebody may know of a campaign: they see its whole place.
func (c *Campaign) VisibleWith(grant auth.Grant) bool { return grant.Visible().Covers(c.Reach) }

// ChangeableWith reports whether somebody may change a campaign: they may change all links of its place.
func (c *Campaign) ChangeableWith(grant auth.Grant) bool { return grant.Changeable().Covers(c.Reach) }

// Mandate returns what a campaign's reports, alarms and shared pages need.
func (c *Campaign) Mandate() Mandate {
	return lastingMandate(authorsOf(c.Campaign, c.GetAuthorship()), func(grant auth.Grant) bool {
		return grant.Has(auth.ClicksRead) && c.VisibleWith(grant)
	})
}

// namedPlace returns the domain and the space that a campaign's own fields name.
func namedPlace(c *statepb.Campaign) auth.Place {
	return auth.Place{Domain: c.GetDomain(), Space: c.GetSpace()}
}

var putCampaignRow = func() *operation {
	row := putRow(campaigns, (*statepb.Operation).GetPutCampaign, (*statepb.PutCampaign).GetCampaign, keepCampaign)
	store := row.apply
	row.apply = func(a *applier, op *statepb.Operation) (*statepb.Outcome, error) {
		if refused, err := a.placeCampaign(op.GetPutCampaign().GetCampaign()); refused != nil || err != nil {
			return refused, err
		}
		out, err := store(a, op)
		isStored := err == nil && out.GetRefusal() == statepb.Refusal_REFUSAL_UNSPECIFIED
		if isStored && op.GetPutCampaign().GetSetsRecipients() {
			err = a.withdrawReports(op.GetPutCampaign().GetCampaign())
		}
		return out, err
	}
	return row.within(noDomain).needing(putCampaignVersion)
}()

func keepCampaign(a *applier, op *statepb.PutCampaign, old *statepb.Campaign) {
	op.Campaign.CreatedBy = cmp.Or(old.GetCreatedBy(), a.command.GetActor())
	if !op.GetSetsRecipients() {
		op.Campaign.Recipients = old.GetRecipients()
	}
}

// placeCampaign gives a new campaign its place, and a changed one the place that it has. A nil outcome is no refusal.
func (a *applier) placeCampaign(c *statepb.Campaign) (*statepb.Outcome, error) {
	placed, err := a.hasPlaces()
	if err != nil || !placed || c == nil {
		return nil, err
	}
	old, err := GetCampaign(a.batch, c.GetName())
	if err != nil {
		return nil, err
	}
	reach := a.grant.PlaceFor(namedPlace(c))
	if old != nil {
		reach = old.Reach
	}
	if reach.IsEmpty() || !a.grant.Changeable().Covers(reach) {
		return refuse(statepb.Refusal_REFUSAL_NOT_YOURS, "campaign "+c.GetName()), nil
	}
	c.Reach = storeReach(reach)
	return nil, nil
}

// placeCampaigns fixes the places of the campaigns that exist when PlacesVersion comes into force.
func (a *applier) placeCampaigns() error {
	all, err := Campaigns(a.batch, "", 0, func(*Campaign) bool { return true })
	if err != nil {
		return err
	}
	for _, c := range all {
		c.Campaign.Reach = storeReach(c.Reach)
		value, err := encode(nil, c.Revision, c.Campaign) // the revision stays, so that ETags and undoing kits still work
		if err != nil {
			return err
		}
		a.batch.Set(campaigns.key(c.GetName()), value)
	}
	return nil
}

// authorsPlace returns the place of a campaign from before PlacesVersion: the one that its maker would give it. If
// they can no longer make it, it is the part of it that they see, or else what it names.
func authorsPlace(r raftstore.Reader, c *statepb.Campaign) (*auth.Reach, error) {
	named := namedPlace(c)
	if !people.IsID(c.GetCreatedBy()) {
		return auth.NewReach(named), nil // a token that is limited to domains always had to name one
	}
	maker, err := GrantOfMaker(r, c.GetCreatedBy())
	if err != nil {
		return nil, err
	}
	if named.Space != "" && !maker.InSpace(named.Space, named.Domain) && !maker.Visible().HasSpace(named.Space) {
		user, err := GetUser(r, c.GetCreatedBy())
		if err != nil {
			return nil, err
		}
		if user != nil && user.GetUpdatedAt() > c.GetUpdatedAt() {
			return auth.NewReach(named), nil // they may have had a role there, and the campaign must not move with them
		}
		named.Space = ""
	}
	for _, reach := range []*auth.Reach{maker.PlaceFor(named), maker.Visible().Intersect(auth.NewReach(named))} {
		if !reach.IsEmpty() {
			return reach, nil
		}
	}
	return auth.NewReach(namedPlace(c)), nil
}

func loadCampaign(r raftstore.Reader, stored *statepb.Campaign, at link.Revision) (*Campaign, error) {
	c := &Campaign{Campaign: stored, Revision: at}
	if stored.GetReach() != nil {
		c.Reach = loadReach(stored.GetReach())
		return c, nil
	}
	reach, err := authorsPlace(r, stored)
	if err != nil {
		return nil, err
	}
	c.Reach = reach
	return c, nil
}

// Campaigns returns some of the campaigns that see admits, by name: those after the name after, and no more
// than limit. "" and 0 mean all.
func Campaigns(r raftstore.Reader, after string, limit int, see func(*Campaign) bool) ([]Campaign, error) {
	var some []Campaign
	var loadErr error
	err := campaigns.page(r, after, 0, func(stored *statepb.Campaign, at link.Revision) {
		if loadErr != nil || limit != 0 && len(some) == limit {
			return
		}
		var c *Campaign
		c, loadErr = loadCampaign(r, stored, at)
		if loadErr == nil && see(c) {
			some = append(some, *c)
		}
	})
	return some, errors.Join(err, loadErr)
}

// GetCampaign returns a campaign, nil when there is none of the name.
func GetCampaign(r raftstore.Reader, name string) (*Campaign, error) {
	stored, at, err := campaigns.find(r, name)
	if stored == nil {
		return nil, err
	}
	return loadCampaign(r, stored, at)
}
