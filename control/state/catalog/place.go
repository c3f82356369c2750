package catalog

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// readPlaces reads which domains and tags belong to somebody.
func (v *View) readPlaces(r raftstore.Reader) error {
	owned, err := state.OwnedDomains(r)
	if err != nil {
		return err
	}
	delete(owned, string(v.Default)) // links without a domain go there, so it is everybody's
	partners, err := state.Partners(r, "", 0, func(string) bool { return true })
	if err != nil {
		return err
	}
	v.ownedDomains = owned
	v.partners = make(map[string]auth.Place, len(partners))
	for _, partner := range partners {
		v.partners[state.PartnerTag+partner.GetName()] = partner.Place()
	}
	return nil
}

// CheckPlace refuses to put a link into a space, on a domain or under a partner's tag that belongs to others. A link
// may stay where it is in old, which is empty for a new one.
func (c *Checker) CheckPlace(l, old *link.Link) error {
	if c.Grant.Home == nil {
		return nil
	}
	domain := string(l.Domain)
	if takesSlugs(l, old) && c.isClosed(domain) {
		return &auth.PlaceError{Field: "domain", Value: domain}
	}
	if l.Space != "" && l.Space != old.Space && c.spaces[l.Space] && !c.Grant.InSpace(l.Space, domain) {
		return &auth.PlaceError{Field: "space", Value: l.Space}
	}
	for _, tag := range l.Tags {
		if slices.Contains(old.Tags, tag) || slices.Contains(c.Grant.Tags, tag) {
			continue
		}
		if err := c.checkPartnerTag(tag); err != nil {
			return err
		}
	}
	return nil
}

// takesSlugs reports whether a link gets a slug or an alias that it did not have.
func takesSlugs(l, old *link.Link) bool {
	isNew := func(alias string) bool { return !slices.Contains(old.Aliases, alias) }
	return old.Domain == "" || l.Slug != old.Slug || slices.ContainsFunc(l.Aliases, isNew)
}

// isClosed reports whether a domain belongs to an owner of its own, and the grant names no role there.
func (c *Checker) isClosed(domain string) bool {
	return c.ownedDomains[domain] && !c.Grant.OnOwnedDomain(domain)
}

// SeesDomain reports whether the grant allows to know of a domain: others' own domains are hidden.
func (c *Checker) SeesDomain(name link.Domain) bool {
	domain := string(name)
	if !c.Grant.Reaches(domain) {
		return false
	}
	onDomain := func(place auth.Place) bool { return place.Domain == domain }
	return !c.isClosed(domain) || c.Grant.See == nil || slices.ContainsFunc(c.Grant.See.Places, onDomain)
}

// checkPartnerTag refuses the tag of a partner to those who may not change all links of the partner's place: it makes
// that place owe commissions, and shows the link on the partner's page.
func (c *Checker) checkPartnerTag(tag string) error {
	place, isPartner := c.partners[tag]
	if isPartner && !c.Grant.Changeable().Contains(place) {
		return &auth.PlaceError{Field: "tags", Value: tag}
	}
	return nil
}

// CheckSpace refuses to put something into the space of a place, if it has one, that belongs to others or does not
// exist.
func (c *Checker) CheckSpace(place auth.Place) error {
	switch {
	case place.Space == "":
		return nil
	case !c.Grant.InSpace(place.Space, place.Domain):
		return &auth.PlaceError{Field: "space", Value: place.Space}
	case !c.spaces[place.Space]:
		return link.Refuse("space", place.Space, "is not a space", "GET /v1/spaces lists them")
	}
	return nil
}

// CheckCampaignPlace refuses a new campaign for a place in which the grant allows nothing.
func (c *Checker) CheckCampaignPlace(named auth.Place) error {
	if named.Space != "" && !c.Grant.InSpace(named.Space, named.Domain) {
		return &auth.PlaceError{Field: "space", Value: named.Space}
	}
	return c.CheckDomain(named.Domain)
}

// CheckDomain refuses to put something on a domain that belongs to others.
func (c *Checker) CheckDomain(domain string) error {
	if c.isClosed(domain) {
		return &auth.PlaceError{Field: "domain", Value: domain}
	}
	return nil
}

// CheckNewRoles refuses those of a user's roles that they did not have before, if these would let them put links
// where the grant's own holder cannot.
func (c *Checker) CheckNewRoles(r raftstore.Reader, before, after []*statepb.Role) error {
	for _, role := range after {
		if slices.ContainsFunc(before, func(old *statepb.Role) bool { return proto.Equal(old, role) }) {
			continue
		}
		if err := c.checkRole(r, role); err != nil {
			return err
		}
	}
	return nil
}

func (c *Checker) checkRole(r raftstore.Reader, role *statepb.Role) error {
	if err := c.CheckSpace(auth.Place{Domain: role.GetDomain(), Space: role.GetSpace()}); err != nil {
		return err
	}
	if err := c.CheckDomain(role.GetDomain()); err != nil {
		return err
	}
	if err := c.checkRoleTemplate(r, role.GetTemplate()); err != nil {
		return err
	}
	tags, err := state.PrescribedTags(r, role)
	if err != nil {
		return err
	}
	for _, tag := range tags {
		if err := c.checkPartnerTag(tag); err != nil {
			return err
		}
	}
	return nil
}

// checkRoleTemplate refuses to prescribe a template of another place, which the role's holder could then read.
func (c *Checker) checkRoleTemplate(r raftstore.Reader, name string) error {
	if name == "" {
		return nil
	}
	template, err := state.GetTemplate(r, name)
	if err == nil && (template == nil || !c.SeesTemplate(template)) {
		return link.Refuse("template", name, "is not a template", "GET /v1/templates lists them")
	}
	return err
}

// SeesTemplate reports whether the grant allows to know of a link template. One that puts links into a space or on a
// domain belongs to that place; others are for everybody.
func (c *Checker) SeesTemplate(template *state.Template) bool {
	if !c.Grant.Limited() {
		return true
	}
	place, err := template.Place()
	if err != nil || place.Space != "" && !c.Grant.SeesSpace(place.Space) {
		return false
	}
	return place.Domain == "" || c.SeesDomain(c.canonical(link.Domain(place.Domain)))
}
