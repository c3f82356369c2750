package exchange

import (
	"net/url"
	"strings"
	"unicode/utf8"

	"suodi/control/protocol/link"
)

// keepEscaped escapes once more what would mean something else in a slug if it were decoded.
var keepEscaped = strings.NewReplacer("%25", "%2525", "%3F", "%253F", "%3f", "%253F", "%23", "%2523")

// setPlacePath sets the slug from a path, percent-encoded or not, which may have a query.
func setPlacePath(row *Row, name, target string) *link.FieldError {
	slug, err := slugOfTarget(name, target)
	row.Link.Slug = slug
	row.noteSlash(target)
	return err
}

// slugOfTarget returns the slug for a path without the slashes around it. An old address with a query matches only as
// it is written, so it keeps the last one.
func slugOfTarget(name, target string) (link.Slug, *link.FieldError) {
	path, query, hasQuery := strings.Cut(strings.TrimLeft(target, "/"), "?")
	if hasQuery {
		query = "?" + query
	} else {
		path = strings.TrimRight(path, "/")
	}
	plain, err := url.PathUnescape(keepEscaped.Replace(path))
	if err != nil {
		return "", link.Refuse(name, path, "has invalid percent-encoding", "write % as %25")
	}
	if !utf8.ValidString(plain) {
		return "", link.Refuse(name, path, "has percent-encoding that is not UTF-8", "write the letters themselves")
	}
	return link.Slug(plain + query), nil
}

// noteSlash remembers that the slug comes from an address that ends in a slash.
func (row *Row) noteSlash(address string) {
	if strings.HasSuffix(address, "/") && !strings.ContainsAny(address, "?#*") {
		row.withoutSlash = row.Link.Slug
	}
}

// restoreSlash gives a link on a site the slash at its end back: there /tea/ is another path than /tea.
func (r *Reader) restoreSlash(row *Row) {
	l := &row.Link
	if l.Slug != "" && l.Slug == row.withoutSlash && !l.Forward.Path && r.isSite(r.domainOf(l.Domain)) {
		l.Slug += "/"
	}
}
