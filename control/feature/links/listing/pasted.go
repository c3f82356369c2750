package listing

import (
	"slices"
	"strings"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
)

// aroundURLs are characters that are often copied along with a URL.
const aroundURLs = " <>()[]\"'.,;:!?“”‘’«»「」『』《》【】（）。，、；：！？"

// pastedLink returns the link whose short URL somebody has searched for; nil: the text is something else.
func (s Source) pastedLink(text string, query state.LinkQuery) (*link.Link, error) {
	if query.After != 0 || query.Dead || query.Chained {
		return nil, nil
	}
	trimmed := strings.Trim(text, aroundURLs)
	for _, key := range append(shortURLKeys(s.View, text), shortURLKeys(s.View, trimmed)...) {
		l, err := state.GetLink(s.Reader, key)
		if err != nil {
			return nil, err
		}
		if l != nil && query.Admits(l) {
			return l, nil
		}
	}
	return nil, nil
}

// shortURLKeys returns the keys of the links whose short URL a text may be, with or without a scheme: first that of an
// old address, then that of the slug without what follows it.
func shortURLKeys(view *catalog.View, text string) (keys []link.Key) {
	text, _, _ = strings.Cut(strings.TrimSpace(text), "#")
	if scheme, address, found := strings.Cut(text, "://"); found && !strings.Contains(scheme, "/") {
		text = address
	}
	host, target, _ := strings.Cut(text, "/")
	domain, ok := domainAt(view, host)
	if !ok {
		return nil
	}
	path, _, _ := strings.Cut(target, "?")
	for _, written := range slices.Compact([]string{target, path, strings.TrimRight(path, "/+")}) {
		if slug, err := link.ParseSlug(written); err == nil {
			keys = append(keys, link.Key{Domain: domain, Slug: slug})
		}
	}
	return keys
}

// domainAt returns the registered domain whose short URLs have a host, which may include a port.
func domainAt(view *catalog.View, host string) (link.Domain, bool) {
	for name := range view.Domains {
		if _, base, _ := strings.Cut(view.BaseURL(name), "://"); strings.EqualFold(base, host) {
			return name, true
		}
	}
	name, err := link.ParseDomain(host)
	_, isRegistered := view.Domains[name]
	return name, err == nil && isRegistered
}
