package exchange

import (
	"cmp"
	"crypto/sha256"
	"io"
	"math/rand/v2"
	"net/url"
	"regexp"
	"strings"

	"suodi/control/protocol/link"
)

// derivedLength is the length of a slug that is derived from a destination: of imports
// with a million links, one in 200 has a collision, which is reported with the second
// row.
const derivedLength = 8

// deriveSlug returns the slug of a link without one in its file. It only depends
// on the destination, so that importing a file again creates no new links.
func deriveSlug(destination string) (link.Slug, error) {
	return link.GenerateSlug(io.Reader(rand.NewChaCha8(sha256.Sum256([]byte(destination)))), derivedLength)
}

// setSite resolves relative destinations against the site, and completes those that people wrote without https://.
func (r *Reader) setSite(l *link.Link) error {
	for _, destination := range []struct {
		field string
		url   *string
	}{{"url", &l.URL}, {"fallback_url", &l.FallbackURL}} {
		*destination.url = narrowScheme(*destination.url)
		if r.format.isTable() && bareHost.MatchString(*destination.url) {
			*destination.url = "https://" + *destination.url
		}
		*destination.url = r.withinSite(*destination.url, l.Domain)
		relative := *destination.url
		if strings.Count(relative, "://") > 1 && several.MatchString(relative) {
			return link.Refuse(destination.field, relative, "has several addresses", "keep one; if the space belongs to the address, write it as %20")
		}
		if !strings.HasPrefix(relative, "/") || strings.HasPrefix(relative, "//") {
			continue
		}
		domain := cmp.Or(canonical(l.Domain), r.options.Default)
		if !r.format.hasColumns() && !r.takesPaths(domain) && r.options.Site == nil {
			return refuseRelative(destination.field, relative)
		}
		if _, err := url.Parse(strings.ReplaceAll(relative, link.Placeholder, "")); err != nil {
			return link.Refuse(destination.field, relative, "is not a path", "write it like /places/barn")
		}
		*destination.url = r.siteFor(domain) + relative
	}
	return nil
}

func refuseRelative(field, path string) error {
	return link.Refuse(field, path, "is relative",
		"specify the site that it belongs to, such as site=https://www.example.com, "+
			"or import into a domain that has an origin")
}

func (r *Reader) isSite(domain link.Domain) bool {
	return r.options.IsSite != nil && r.options.IsSite(domain)
}

// siteFor returns the scheme and host that paths lead to from a domain, or "" if they stay on it.
func (r *Reader) siteFor(domain link.Domain) string {
	site := r.options.Site
	if site == nil || canonical(link.Domain(strings.ToLower(site.Host))) == domain {
		return ""
	}
	return (&url.URL{Scheme: site.Scheme, Host: site.Host}).String()
}

// takesPaths reports whether another server's paths are meant to stay on a domain: it is a site, or has been named as
// the one that they belong to.
func (r *Reader) takesPaths(domain link.Domain) bool {
	return r.siteFor(domain) == "" && (r.options.Site != nil || r.isSite(domain))
}

// withinSite returns the path of a destination that is on the site of its own link, and other destinations as they are.
func (r *Reader) withinSite(destination string, host link.Domain) string {
	if r.format.HoldsAll() || r.options.IsSite == nil {
		return destination
	}
	domain := cmp.Or(canonical(host), r.options.Default)
	_, address, _ := strings.Cut(destination, "://")
	path, isOwn := strings.CutPrefix(address, string(domain))
	if !isOwn || !r.isSite(domain) || !r.takesPaths(domain) || path != "" && path[0] != '/' {
		return destination
	}
	return "/" + strings.TrimLeft(path, "/")
}

// bareHost matches an address without its scheme. A name without www, a path or a common ending could be a file's.
var bareHost = regexp.MustCompile(
	`(?i)^(?:www\.[\pL\d.-]+(?:[/?#]|$)|(?:[\pL\d-]+\.)+(?:\pL{2,}(?::\d+)?/|(?:com|org|net|cn)$))`)

// several matches the beginning of a second address.
var several = regexp.MustCompile(`[\s\x{a0}\x{3000}，、；][a-zA-Z][a-zA-Z0-9+.-]*://`)

// wideScheme matches the scheme of an address in full-width characters, as input
// methods write it.
var wideScheme = regexp.MustCompile(`^[a-zA-Zａ-ｚＡ-Ｚ]+[:：][/／]{2}`)

// narrowScheme converts such a scheme to ASCII.
func narrowScheme(address string) string {
	if strings.Contains(address[:min(len(address), len("https://"))], "://") {
		return address
	}
	scheme := wideScheme.FindString(address)
	return narrow(scheme) + address[len(scheme):]
}

// narrow converts full-width characters to ASCII.
func narrow(text string) string {
	return strings.Map(func(c rune) rune {
		if c >= '！' && c <= '～' {
			return c - '！' + '!'
		}
		return c
	}, text)
}
