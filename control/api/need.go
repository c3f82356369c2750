package api

import (
	"slices"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
)

// need is what an operation requires of a token.
type need struct {
	id string // of the operation
	// scopes are those of which any one suffices; admin always does. None: any token.
	scopes []auth.Scope
	// limited allows tokens that are limited to some domains: the path contains the domain, or
	// the handler checks the token's domains itself.
	limited bool
	// domains is limited for tokens alone, not for people who see or change only some links.
	domains bool
	// slot allows signed links for one group's code: see auth.SlotPass.
	slot bool
	// open allows requests without a token.
	open bool
	// people allows those who manage the people of some domain or space.
	people bool
	// own allows users who have signed in, for things of their own.
	own bool
	// posted allows those in whose groups the link's week is posted, even if they may not see the link.
	posted bool
	// makes allows those who may make links, but change none.
	makes bool
}

func needs(scopes ...auth.Scope) need { return need{scopes: scopes} }
func (n need) withinDomains() need    { n.limited = true; return n }
func (n need) forDomains() need       { n.domains = true; return n }

// bySlot is for operations whose handlers check the group of a signed link.
func (n need) bySlot() need { n.slot = true; return n }

func (n need) withoutToken() need { n.open = true; return n }
func (n need) ofPlaces() need     { n.people = true; return n }
func (n need) ofOneself() need    { n.own = true; return n }
func (n need) ofPosts() need      { n.posted = true; return n }
func (n need) thatMakes() need    { n.makes = true; return n }

func (n need) has(grant auth.Grant) bool {
	return len(n.scopes) == 0 || slices.ContainsFunc(n.scopes, grant.Has) || n.people && grant.Manage != nil
}

// refuses returns why somebody with a grant may not call the operation, for the audit log; empty: they
// may. Handlers refuse what concerns links that they may not see or change.
func (n need) refuses(grant auth.Grant) string {
	if n.own && grant.Person {
		return ""
	}
	sufficesToRead := func(scope auth.Scope) bool { return scope != auth.LinksWrite && grant.Has(scope) }
	writes := len(n.scopes) > 0 && !slices.ContainsFunc(n.scopes, sufficesToRead)
	switch {
	case !n.has(grant):
		return "lacks " + n.lacking()
	case n.people && grant.Manage != nil:
		return ""
	case len(grant.Domains) > 0 && !n.limited && !n.domains:
		return "limited to domains"
	case (grant.See != nil || writes && grant.Change != nil) && !n.limited:
		return "limited to some links"
	case writes && !n.makes && grant.Change != nil && grant.Change.IsEmpty():
		return "changes no links"
	}
	return ""
}
func (n need) lacking() string { return strings.Join(endpoint.Strings(n.scopes), " or ") }

var (
	anyToken   = needs().withinDomains()
	readLinks  = needs(auth.LinksRead).withinDomains()
	writeLinks = needs(auth.LinksWrite).withinDomains()
	// seeLinks is for data that everybody who works with links needs to read.
	seeLinks = needs(auth.LinksRead, auth.LinksWrite, auth.ClicksRead).withinDomains()
	// declare is for those who may own something by a declaration.
	declare     = needs(auth.LinksRead, auth.LinksWrite, auth.FiltersPush, auth.PlatformsWrite).withinDomains()
	pushFilters = needs(auth.FiltersPush)
	readFleet   = needs(auth.FleetRead)
	administer  = needs(auth.Admin)
	// Customers belong to a domain: who sees only some of its links does not see them.
	readCustomers  = needs(auth.CustomersRead).forDomains()
	writeCustomers = needs(auth.CustomersWrite).forDomains()
	// managePeople is also for those who own a domain or a space.
	managePeople = needs(auth.Admin).ofPlaces()
)
