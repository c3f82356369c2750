package auth

import (
	"fmt"
	"slices"
)

// Grant is what a token or a user may do.
type Grant struct {
	Scopes  []Scope
	Domains []string // in canonical form; none: all

	// See and Change are the links within Domains that it gives access to, and Make has the places in
	// which it allows new ones; nil: all.
	See, Change, Make *Reach
	// Home has the places that its roles, or its token, name. A space, and a domain that has an owner of its own, take
	// things only from those who are at home there. Nil: everywhere.
	Home *Reach
	// Manage has the domains and spaces whose people it allows to manage; nil: none, or with the
	// scope admin, all.
	Manage *Reach
	// Tags are those that an owner has prescribed for its links.
	Tags []string
	// Space is the space that a token is limited to; empty: none.
	Space string
	// Person says that a user has signed in, who may manage tokens of their own.
	Person bool
}

// TokenGrant returns what a token may do that has some scopes, and is limited to domains and a space unless these
// are empty.
func TokenGrant(scopes []Scope, domains []string, space string) Grant {
	grant := Grant{Scopes: scopes, Domains: domains, Home: OnDomains(domains), Space: space}
	if space != "" {
		inSpace := NewReach(Place{Space: space})
		grant.See, grant.Change, grant.Make = inSpace, inSpace, inSpace
		grant.Home = grant.Home.Intersect(inSpace)
	}
	return grant
}

// Viewing returns the grant to see the figures of some links, and nothing else.
func Viewing(links *Reach) Grant { return Grant{Scopes: []Scope{ClicksRead}}.Within(links) }

// Check returns an error if the scopes of a grant cannot be limited to domains, but are.
func (g Grant) Check() error {
	if len(g.Domains) == 0 {
		return nil
	}
	for _, s := range g.Scopes {
		if !slices.Contains(limitable, s) {
			return fmt.Errorf("scope %s always applies to all domains, so a token limited to some domains cannot have it; it can have %s", s, list(limitable))
		}
	}
	return nil
}

// FitsSpace reports whether all scopes of a grant can be limited to a space.
func (g Grant) FitsSpace() bool {
	return !slices.ContainsFunc(g.Scopes, func(s Scope) bool { return !slices.Contains(spaceScopes, s) })
}

// Has reports whether the grant includes a scope.
func (g Grant) Has(s Scope) bool {
	return slices.Contains(g.Scopes, s) || slices.Contains(g.Scopes, Admin)
}

// Limited reports whether the grant is for some domains or links only.
func (g Grant) Limited() bool { return len(g.Domains) > 0 || g.See != nil }

// Reaches reports whether the grant is for a domain, given in canonical form.
func (g Grant) Reaches(domain string) bool {
	return len(g.Domains) == 0 || slices.Contains(g.Domains, domain)
}

// Visible returns the links that the grant shows.
func (g Grant) Visible() *Reach { return OnDomains(g.Domains).Intersect(g.See) }

// Changeable returns the links that the grant allows to change.
func (g Grant) Changeable() *Reach { return OnDomains(g.Domains).Intersect(g.Change) }

// PlaceFor returns the links that something can be about that is made with the grant for a place: those in that
// place where the grant allows to make links, and to change them.
func (g Grant) PlaceFor(named Place) *Reach {
	return g.Changeable().Intersect(g.Make).Intersect(NewReach(named))
}

// Within returns the grant as it is if only some links are looked at. If these are whole domains, only Domains
// says so, because a domain's own figures also have deleted links and orders without a click.
func (g Grant) Within(links *Reach) Grant {
	visible := g.Visible().Intersect(links)
	if visible.IsEmpty() {
		g.See = visible
		return g
	}
	g.Domains, g.See = nil, nil
	for _, place := range visible.All() {
		if place != (Place{Domain: place.Domain}) {
			g.See = visible
		}
		if !slices.Contains(g.Domains, place.Domain) {
			g.Domains = append(g.Domains, place.Domain)
		}
	}
	if slices.Contains(g.Domains, "") {
		g.Domains = nil
	}
	return g
}

// SeesSpace reports whether the grant allows to know of a space: it is for its members, for those who make links there,
// and for those who see all links of all domains.
func (g Grant) SeesSpace(name string) bool {
	inSpace := func(place Place) bool { return place.Space == name }
	return !g.Limited() || slices.ContainsFunc(g.See.All(), inSpace) || slices.ContainsFunc(g.Make.All(), inSpace)
}

// InSpace reports whether the grant allows to put things into a space on a domain; without a domain, on any one.
// Being allowed to change all links of the domain is not enough, since the space's members would get these things.
func (g Grant) InSpace(space, domain string) bool {
	if g.Home == nil {
		return true
	}
	return slices.ContainsFunc(g.Home.Places, func(home Place) bool {
		return home.Space == space && (domain == "" || admits(home.Domain, domain))
	})
}

// OnOwnedDomain reports whether the grant allows to put things on a domain that has an owner of its own.
func (g Grant) OnOwnedDomain(domain string) bool {
	if g.Home == nil {
		return true
	}
	return slices.ContainsFunc(g.Home.Places, func(home Place) bool { return home.Domain == domain })
}

// Manages reports whether the grant allows to decide who may do what with the links of a domain, of a
// space, or of a space on a domain; without either, everywhere.
func (g Grant) Manages(domain, space string) bool {
	return g.Has(Admin) || g.Manage != nil && g.Manage.Has(domain, space, "")
}

// Narrow returns the part of a grant that a token leaves of it.
func (g Grant) Narrow(token Grant) Grant {
	narrow := g
	if !slices.Contains(token.Scopes, Admin) { // which stands for all that the user may do
		narrow.Scopes, narrow.Manage, narrow.Person = nil, nil, false
		for _, s := range token.Scopes {
			if g.Has(s) {
				narrow.Scopes = append(narrow.Scopes, s)
			}
		}
	}
	return narrow.inSpace(token.Space).onDomains(token.Domains)
}

// inSpace limits a grant to a space; empty: no limit.
func (g Grant) inSpace(space string) Grant {
	if space == "" {
		return g
	}
	links := NewReach(Place{Space: space})
	g.Space = space
	g.See = g.See.Intersect(links)
	g.Change = g.Change.Intersect(links)
	g.Make = g.Make.Intersect(links)
	return g
}

// onDomains limits a grant to domains; none: no limit.
func (g Grant) onDomains(domains []string) Grant {
	if len(domains) == 0 {
		return g
	}
	domains = slices.DeleteFunc(slices.Clone(domains), func(domain string) bool { return !g.Reaches(domain) })
	if len(domains) == 0 {
		return Nothing() // a list without domains would mean all
	}
	g.Domains = domains
	return g
}

// Nothing returns the grant of somebody who may do nothing.
func Nothing() Grant {
	return Grant{See: &Reach{}, Change: &Reach{}, Make: &Reach{}, Home: &Reach{}}
}
