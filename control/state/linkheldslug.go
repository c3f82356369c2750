package state

import (
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/raftstore"
)

// HeldSlug is a current or former slug of a link, its own or an alias.
type HeldSlug struct {
	Slug  string
	Since time.Time
	Until time.Time // zero: the link still has it
}

// HeldSlugs returns the current and former slugs of a link, once for each time it got them, as far
// as its stored versions reach back. Slugs of the oldest version count from the link's creation.
func HeldSlugs(r raftstore.Reader, l *link.Link) (held []HeldSlug, err error) {
	var versions []LinkVersion
	if !l.UpdatedAt.Equal(l.CreatedAt) {
		if versions, err = LinkVersions(r, l.Key(), MaxVersions+1); err != nil {
			return nil, err
		}
	}
	since := l.CreatedAt
	hold := func(is *link.Link) {
		slugs := append([]string{string(is.Slug)}, is.Aliases...)
		for i := range held {
			if held[i].Until.IsZero() && !slices.Contains(slugs, held[i].Slug) {
				held[i].Until = since
			}
		}
		for _, slug := range slugs {
			if !slices.ContainsFunc(held, func(h HeldSlug) bool { return h.Slug == slug && h.Until.IsZero() }) {
				held = append(held, HeldSlug{Slug: slug, Since: since})
			}
		}
	}
	for i, version := range slices.Backward(versions) {
		hold(version.Link)
		if since = l.UpdatedAt; i > 0 {
			since = versions[i-1].Link.UpdatedAt
		}
	}
	hold(l)
	return held, nil
}
