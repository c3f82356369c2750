package exchange

import (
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
		relative := *destination.url
		if strings.Count(relative, "://") > 1 && several.MatchString(relative) {
			return link.Refuse(destination.field, relative, "has several addresses", "keep one; if the space belongs to the address, write it as %20")
		}
		if !strings.HasPrefix(relative, "/") || strings.HasPrefix(relative, "//") {
			continue
		}
		if r.options.Site == nil && r.format.hasColumns() { // In our own formats it is a path on the link's domain.
			continue
		}
		if r.options.Site == nil {
			return link.Refuse(destination.field, relative, "is relative", "specify the site that it belongs to, such as site=https://www.example.com")
		}
		if _, err := url.Parse(strings.ReplaceAll(relative, link.Placeholder, "")); err != nil {
			return link.Refuse(destination.field, relative, "is not a path", "write it like /places/barn")
		}
		site := url.URL{Scheme: r.options.Site.Scheme, Host: r.options.Site.Host}
		*destination.url = site.String() + relative
	}
	return nil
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
