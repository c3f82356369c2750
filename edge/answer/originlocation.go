package answer

import (
	"cmp"
	"slices"
	"strings"

	"suodi/control/protocol/feed/feedpb"
)

// SiteLocation returns a Location from a server of a pool as the visitor gets it. One that names a server of the pool,
// or the Host that they are asked for, leads to the site instead.
func (p *Passage) SiteLocation(location string, pool *feedpb.Pool) string {
	named, rest, isAbsolute := cutAuthority(location)
	if !isAbsolute || !p.isOrigin(named, pool) {
		return location
	}
	return p.Scheme() + "://" + p.Host + rest
}

// isOrigin reports whether an authority is that of a pool, and not one at which visitors reach the site.
func (p *Passage) isOrigin(named authority, pool *feedpb.Pool) bool {
	site, asked := authorityOf(p.Scheme(), p.Host), authorityOf("", pool.GetHost())
	if named.host == site.host && (named.hasUsualPort() || named.port == site.port) {
		return false // it may lead from HTTP to HTTPS
	}
	if named.host == asked.host && (named.hasUsualPort() || named.port == asked.port) {
		return true
	}
	return slices.ContainsFunc(pool.GetUrls(), func(url string) bool {
		server, _, _ := cutAuthority(url)
		// Web servers put their own port after the name that they were asked for.
		isItsName := named.host == server.host || named.host == site.host || named.host == asked.host
		return isItsName && named.port == server.port
	})
}

// authority is a host in lower case, and a port.
type authority struct{ host, port string }

func (a authority) hasUsualPort() bool { return a.port == "80" || a.port == "443" }

// authorityOf reads a host that may have a port.
func authorityOf(scheme, text string) authority {
	host, port := text, ""
	if colon := strings.LastIndexByte(text, ':'); colon > strings.LastIndexByte(text, ']') {
		host, port = text[:colon], text[colon+1:]
	}
	usual := "80"
	if scheme == "https" {
		usual = "443"
	}
	return authority{host: strings.ToLower(host), port: cmp.Or(port, usual)}
}

// cutAuthority cuts a URL of HTTP, which may lack its scheme, after its authority.
func cutAuthority(url string) (named authority, rest string, isAbsolute bool) {
	prefix, after, found := strings.Cut(url, "//")
	prefix = strings.ToLower(prefix)
	if !found || prefix != "" && prefix != "http:" && prefix != "https:" {
		return authority{}, "", false
	}
	end := strings.IndexAny(after, "/?#")
	if end < 0 {
		end = len(after)
	}
	named = authorityOf(strings.TrimSuffix(prefix, ":"), after[:end])
	return named, after[end:], named.host != ""
}
