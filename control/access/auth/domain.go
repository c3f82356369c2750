package auth

import (
	"fmt"
	"strings"
)

// DomainError refuses access to a domain that a token is not for. It does not reveal whether the
// domain exists.
type DomainError struct {
	Domain string
	Limits []string // the grant's domains
	Person bool     // has signed in, without a token
}

func (e *DomainError) Error() string {
	who := "the token is"
	if e.Person {
		who = "you are"
	}
	return fmt.Sprintf("%s limited to %s; %s is not among them", who, strings.Join(e.Limits, ", "), e.Domain)
}

// OfEditedDomains returns the grant for customers, partners and orders. They belong to a domain, and
// are for those who may change all of its links: who is an editor there may only be a viewer elsewhere.
func (g Grant) OfEditedDomains() Grant {
	if g.Change == nil {
		return g
	}
	var edited []string
	for _, place := range g.Changeable().Places {
		if place == (Place{Domain: place.Domain}) {
			edited = append(edited, place.Domain)
		}
	}
	if len(edited) == 0 {
		edited = []string{""} // no domains at all would mean every domain
	}
	g.Domains = edited
	return g
}

// Permit returns a DomainError if the grant is not for a domain, given in canonical form.
func (g Grant) Permit(domain string) error {
	if g.Reaches(domain) {
		return nil
	}
	return &DomainError{Domain: domain, Limits: g.Domains, Person: g.Person}
}

// PlaceError refuses to put something into a space, on a domain or under a partner's tag that belongs to others.
type PlaceError struct {
	Field string // of the request: space, domain or tags
	Value string
}

func (e *PlaceError) Error() string {
	switch e.Field {
	case "space":
		return "you cannot put anything into the space " + e.Value + "; ask an owner for a role in it, or for a token that is limited to it"
	case "domain":
		return "the domain " + e.Value + " has an owner of its own; choose another domain, or ask for a role on this one"
	default:
		return "the tag " + e.Value + " belongs to a partner whose links you cannot all change; leave it out, or ask an editor to add it"
	}
}
