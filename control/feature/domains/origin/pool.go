package origin

import (
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// Limits of one site.
const (
	maxServers = 64
	maxPaths   = 31
	maxPath    = 300 // bytes
)

// Pool is the servers that share the requests for a site or a path, as an admin gave them.
type Pool struct {
	Path   string
	URLs   []string
	Host   string // that they are asked for
	Health string // a request target
}

// poolFields are what errors call the settings of a pool.
type poolFields struct{ urls, host, health string }

// checkPools returns the pools of a site, sorted by path.
func (s Settings) checkPools(baseURL string) ([]*feedpb.Pool, error) {
	if len(s.Paths) > maxPaths {
		return nil, link.Refuse("origin_paths", "", "has more than 31 paths", "remove some")
	}
	fields := poolFields{"origin", "origin_host", "origin_health"}
	if len(s.URLs) > 1 {
		fields.urls = "origins"
	}
	whole, err := s.check(fields, baseURL)
	if err != nil {
		return nil, err
	}
	pools, servers := []*feedpb.Pool{whole}, len(whole.GetUrls())
	for i, given := range s.Paths {
		field := fmt.Sprintf("origin_paths[%d]", i)
		pool, err := given.checkForPath(field, baseURL)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(pools, func(other *feedpb.Pool) bool { return other.GetPath() == pool.GetPath() }) {
			return nil, link.Refuse(field+".path", given.Path, "is given twice", "list all its servers in one entry")
		}
		pools = append(pools, pool)
		servers += len(pool.GetUrls())
	}
	if servers > maxServers {
		return nil, link.Refuse("origins", "", "has more than 64 servers, with those of paths", "remove some")
	}
	slices.SortFunc(pools, func(a, b *feedpb.Pool) int { return strings.Compare(a.GetPath(), b.GetPath()) })
	return pools, nil
}

func (p Pool) checkForPath(field, baseURL string) (*feedpb.Pool, error) {
	decoded, err := url.PathUnescape(strings.TrimSuffix(p.Path, "/"))
	if err != nil || !isWholeSegments(decoded) {
		return nil, link.Refuse(field+".path", p.Path, "is not a path of whole segments",
			"write it like /blog, which includes everything below it")
	}
	if len(p.URLs) == 0 {
		return nil, link.Refuse(field+".origins", "", "needs a server", "add one, or remove the path")
	}
	pool, err := p.check(poolFields{field + ".origins", field + ".host", field + ".health"}, baseURL)
	if err != nil {
		return nil, err
	}
	pool.Path = decoded
	return pool, nil
}

// isWholeSegments reports whether a decoded path is below the root, and neither a pattern nor to be decoded again.
func isWholeSegments(decoded string) bool {
	isPlain := utf8.ValidString(decoded) && !strings.ContainsAny(decoded, `?#*%\`) &&
		!strings.ContainsFunc(decoded, unicode.IsControl)
	return isPlain && len(decoded) > 1 && len(decoded) <= maxPath && decoded == path.Clean("/"+decoded)
}

// check returns a pool without its path. A server that is given twice counts once.
func (p Pool) check(fields poolFields, baseURL string) (*feedpb.Pool, error) {
	pool := &feedpb.Pool{HealthPath: p.Health}
	for _, text := range p.URLs {
		address, err := parseURL(fields.urls, text)
		if err != nil {
			return nil, err
		}
		if leadsTo(address, baseURL) {
			return nil, link.Refuse(fields.urls, text, "is the domain itself, which leads to the edges",
				"specify the address of the site's own server")
		}
		if !slices.Contains(pool.GetUrls(), address.String()) {
			pool.Urls = append(pool.Urls, address.String())
		}
	}
	if p.Health != "" && !isTarget(p.Health) {
		return nil, link.Refuse(fields.health, p.Health, "is not a path", "write it like /healthz")
	}
	if p.Host == "" {
		return pool, nil
	}
	address, err := parseURL(fields.host, "http://"+p.Host)
	if err != nil {
		return nil, link.Refuse(fields.host, p.Host, "is not a host", "write it like blog.example.net")
	}
	pool.Host = address.Host
	return pool, nil
}

// isTarget reports whether a text can stand in a request line as it is.
func isTarget(text string) bool {
	isOdd := func(r rune) bool { return r <= ' ' || r > '~' || r == '#' }
	_, err := url.ParseRequestURI(text)
	return err == nil && strings.HasPrefix(text, "/") && len(text) <= maxPath && !strings.ContainsFunc(text, isOdd)
}

func hasSecureServer(pool *feedpb.Pool) bool {
	return slices.ContainsFunc(pool.GetUrls(), func(url string) bool { return strings.HasPrefix(url, "https://") })
}

// Servers are the two fields that name the servers of a site: its first, which is all that older clients know, and all
// of them.
type Servers struct {
	First string
	All   []string
	// These say whether a request has the fields at all.
	NamesFirst, NamesAll bool
}

// Replacing returns the servers that a site has after a request. A client that has read both fields may have changed
// either, and the one that it has changed decides. The error is a *link.FieldError.
func (s Servers) Replacing(had []string) ([]string, error) {
	keepsOthers := !s.NamesAll || s.NamesFirst && slices.Equal(s.All, had)
	switch {
	case keepsOthers && s.First == "", len(s.All) == 0 && s.First == "":
		return nil, nil
	case keepsOthers && len(had) > 0:
		return append([]string{s.First}, had[1:]...), nil
	case keepsOthers, len(s.All) == 0:
		return []string{s.First}, nil
	case s.First == "", s.First == s.All[0], len(had) > 0 && s.First == had[0]:
		return s.All, nil
	}
	return nil, link.Refuse("origin", s.First, "is not the first of origins", "leave it out")
}
