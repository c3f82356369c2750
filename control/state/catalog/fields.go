package catalog

import (
	"cmp"
	"context"

	"suodi/control/protocol/link"
)

// DomainOf returns the domain that a new link gets when a request names this one, or none.
func (c *Checker) DomainOf(given string) link.Domain {
	domain := cmp.Or(link.Domain(given), c.Default)
	if only := c.Grant.Domains; given == "" && len(only) == 1 {
		domain = link.Domain(only[0])
	}
	if name, err := link.ParseDomain(string(domain)); err == nil {
		return name
	}
	return domain
}

// NewLink returns a link with the given fields. It still has to be checked: see
// Normalize.
func (c *Checker) NewLink(ctx context.Context, f *LinkFields) (*link.Link, error) {
	l := f.link()
	if err := l.State.UnmarshalText([]byte(f.State)); err != nil {
		return nil, err
	}
	hash, err := c.passwords.hash(ctx, f.Password)
	if err != nil {
		return nil, err
	}
	l.PasswordHash = hash
	l.Domain = c.DomainOf(f.Domain)
	if err := c.setTimes(l, f.times(l)); err != nil {
		return nil, err
	}
	if l.Status == 0 {
		l.Status = int(c.Domains[l.Domain].GetDefaultStatus())
	}
	if l.Slug == "" {
		slug, err := c.randomSlug(l.Domain, 0)
		if err != nil {
			return nil, err
		}
		l.Slug = slug
	}
	return l, nil
}
