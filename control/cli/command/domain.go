package command

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

// Domains holds the domains that links can be on.
type Domains struct {
	names   []link.Domain
	Default link.Domain // of links named only by their slug; empty: none
	All     []client.Domain
}

// Named returns a domain, nil if it is not registered.
func (r Domains) Named(domain link.Domain) *client.Domain {
	for i := range r.All {
		if r.All[i].Name == string(domain) {
			return &r.All[i]
		}
	}
	return nil
}

func (r Domains) has(domain link.Domain) bool {
	for _, name := range r.names {
		if name == domain {
			return true
		}
	}
	return false
}

// splitShortURL returns the domain of a short URL, and its path with the query.
func splitShortURL(text string, domains Domains) (domain link.Domain, path string, err error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" {
		return "", "", usage.New(fmt.Sprintf("%q is not a link; use SLUG, DOMAIN/SLUG or the short URL", text))
	}
	if domain, err = link.ParseDomain(u.Hostname()); err != nil || !domains.has(domain) {
		return "", "", usage.New(fmt.Sprintf("%q is not a short URL of this cluster: %s is not one of its domains (%s)",
			text, u.Hostname(), joinDomains(domains.names)))
	}
	path = strings.TrimPrefix(u.EscapedPath(), "/")
	if u.RawQuery != "" {
		path += "?" + u.RawQuery
	}
	return domain, path, nil
}

// domainIn returns the domain of a host with or without a port, or "" if it is none.
func domainIn(host string) link.Domain {
	u, err := url.Parse("//" + host)
	if err != nil {
		return ""
	}
	domain, err := link.ParseDomain(u.Hostname())
	if err != nil {
		return ""
	}
	return domain
}

// parseName parses the name of a link: SLUG on the default domain, DOMAIN/SLUG,
// or the short URL. As slugs may contain slashes, the part before the first is
// taken for a domain only if it is registered. Percent-encoding is decoded,
// and a + at the end, which asks for a preview, is ignored. A query is part of
// the name: old addresses have one.
func parseName(text string, domains Domains) (link.Key, error) {
	domain, path := domains.Default, strings.TrimPrefix(text, "/")
	beforeQuery, _, _ := strings.Cut(text, "?")
	if strings.Contains(beforeQuery, "://") {
		var err error
		if domain, path, err = splitShortURL(text, domains); err != nil {
			return link.Key{}, err
		}
	} else if head, rest, found := strings.Cut(path, "/"); found && domains.has(domainIn(head)) {
		domain, path = domainIn(head), rest
	}
	slug, err := link.ParseSlug(strings.TrimSuffix(path, "+"))
	if err != nil {
		return link.Key{}, usage.New(fmt.Sprintf("%q is not a link: %s", text, err))
	}
	if domain == "" {
		return link.Key{}, usage.New(fmt.Sprintf("%q needs a domain; use DOMAIN/%s, because the token is valid for %s",
			text, slug, joinDomains(domains.names)))
	}
	return link.Key{Domain: domain, Slug: slug}, nil
}

func joinDomains(names []link.Domain) string {
	texts := make([]string, len(names))
	for i, name := range names {
		texts[i] = string(name)
	}
	return strings.Join(texts, ", ")
}

// Domains returns the domains that the token is for. If it is only one, that is
// the default.
func (s *Session) Domains(ctx context.Context) (known Domains, err error) {
	list, _, err := s.ListDomains(ctx)
	if err != nil {
		return known, s.Explain(err)
	}
	known.All = list.Domains
	for _, d := range list.Domains {
		known.names = append(known.names, link.Domain(d.Name))
		if d.Default || len(list.Domains) == 1 {
			known.Default = link.Domain(d.Name)
		}
	}
	return known, nil
}

// Find resolves the name of a link to its key.
func (s *Session) Find(ctx context.Context, name string) (link.Key, error) {
	known, err := s.Domains(ctx)
	if err != nil {
		return link.Key{}, err
	}
	key, err := parseName(name, known)
	if err != nil || !key.Slug.HasQuery() || !strings.Contains(name, "://") {
		return key, err
	}
	// A short URL may have been copied with a query that does not belong to the link.
	_, _, err = s.GetLink(ctx, client.GetLinkRequest{Domain: key.Domain, Slug: key.Slug})
	if problem, refused := errors.AsType[*client.Problem](err); refused && problem.Status == http.StatusNotFound {
		return s.withoutQuery(ctx, key), nil
	}
	return key, nil
}

// withoutQuery returns the key of the link at the path of an old address that does not exist. It returns the address
// itself if that is in the trash or has no path.
func (s *Session) withoutQuery(ctx context.Context, key link.Key) link.Key {
	path, _, _ := strings.Cut(string(key.Slug), "?")
	slug, err := link.ParseSlug(strings.TrimSuffix(path, "%2B"))
	if err != nil {
		return key
	}
	if _, _, err := s.GetTrashedLink(
		ctx,
		client.GetTrashedLinkRequest{Domain: key.Domain, Slug: key.Slug},
	); err == nil {
		return key
	}
	return link.Key{Domain: key.Domain, Slug: slug}
}

// FindSlug parses another slug for a link of a domain.
func (s *Session) FindSlug(ctx context.Context, domain link.Domain, name string) (link.Slug, error) {
	known, err := s.Domains(ctx)
	if err != nil {
		return "", err
	}
	return parseSlug(name, domain, known)
}

// parseSlug is parseName for another slug of a link, which must be on the same
// domain.
func parseSlug(text string, domain link.Domain, domains Domains) (link.Slug, error) {
	domains.Default = domain
	key, err := parseName(text, domains)
	if err == nil && key.Domain != domain {
		err = usage.New(fmt.Sprintf("%q is on %s, but the link must stay on %s; choose a slug there", text, key.Domain.Unicode(), domain.Unicode()))
	}
	return key.Slug, err
}

// FindLink connects and resolves the name of a link to its key.
func (c *Line) FindLink(ctx context.Context, name string) (*Session, link.Key, error) {
	s, err := c.Connect()
	if err != nil {
		return nil, link.Key{}, err
	}
	key, err := s.Find(ctx, name)
	return s, key, err
}

// LinkPath returns a link's path in the API.
func LinkPath(key link.Key) string { return PathOf("/v1/links", key) }

// PathOf returns a link's path in a collection of the API.
func PathOf(collection string, key link.Key) string {
	return collection + "/" + url.PathEscape(string(key.Domain)) + "/" + url.PathEscape(string(key.Slug))
}
