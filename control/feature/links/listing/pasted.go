package listing

import (
	"net/url"
	"strings"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
)

// aroundURLs are characters that are often copied along with a URL.
const aroundURLs = " <>()[]\"'.,;:!?“”‘’«»「」『』《》【】（）。，、；：！？"

// pastedLink returns the link whose short URL somebody has searched for; nil: the text is something else.
func (s Source) pastedLink(text string, query state.LinkQuery) (*link.Link, error) {
	if query.After != 0 || query.Dead {
		return nil, nil
	}
	for _, address := range []string{text, strings.Trim(text, aroundURLs)} {
		key, ok := shortURLKey(s.View, address)
		if !ok {
			continue
		}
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

// shortURLKey returns the key of the link whose short URL a text is, with or without a scheme.
func shortURLKey(view *catalog.View, text string) (key link.Key, ok bool) {
	text = strings.TrimSpace(text)
	if _, address, found := strings.Cut(text, "://"); found {
		text = address
	}
	text, _, _ = strings.Cut(text, "#")
	text, _, _ = strings.Cut(text, "?")
	host, path, _ := strings.Cut(text, "/")
	path = strings.TrimRight(path, "/+")
	if path == "" {
		return link.Key{}, false
	}
	domain, ok := domainAt(view, host)
	if !ok {
		return link.Key{}, false
	}
	if decoded, err := url.PathUnescape(path); err == nil {
		path = decoded
	}
	slug, err := link.ParseSlug(path)
	return link.Key{Domain: domain, Slug: slug}, err == nil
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
