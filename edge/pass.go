package edge

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"net/url"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/edge/page"
)

// passCookie begins the name of the cookie that keeps a pass for the next visit. The page also
// has the pass in its queries, for visitors who refuse cookies.
const passCookie = "suodi-entry-"

// mayEnter reports whether the visitor may see the groups of a live code: it needs no pass, or
// the visitor has one.
func (g *groupVisit) mayEnter() bool {
	key := g.code.PassKey()
	if len(key) == 0 {
		return true
	}
	for p := (params{rest: g.query}); p.next(); {
		if string(p.name()) != link.PassParameter && string(p.name()) != clicks.OwnParameter {
			continue
		}
		_, pass, _ := bytes.Cut(p.param, []byte{'='})
		if g.keepPass(key, pass) {
			g.pass = append([]byte{'&'}, p.param...) // by its own name: destinations do not get customers' ids
			return true
		}
	}
	// Older edges keep passes in unlockCookie, which the link's password replaces.
	return g.passEnds(key, g.cookie(passCookie)) > g.now() || g.keepPass(key, g.cookie(unlockCookie))
}

// passEnds returns when a pass expires, in Unix seconds; 0: it is not valid. Customers' own links are passes, too.
func (g *groupVisit) passEnds(key, pass []byte) int64 {
	if keys := g.server.keys.Load(); keys != nil && len(pass) < sha256.Size {
		return keys.own.PassEnds(key, pass)
	}
	return link.PassEnds(key, pass)
}

// keepPass reports whether a pass is valid, and keeps it for the next visit.
func (g *groupVisit) keepPass(key, pass []byte) bool {
	left := g.passEnds(key, pass) - g.now()
	if left > 0 && g.takesPlace() {
		g.setCookie(passCookie, pass, int(left))
	}
	return left > 0
}

// nextGroup returns the URL and the title of the live code that follows a closed one, and the farewell
// message of that; empty: none.
func (v *visitState) nextGroup() (url string, title, farewell []byte) {
	code, ok := v.record.LiveCode()
	if !ok {
		return "", nil, nil
	}
	next, farewell := code.Next()
	if len(next) == 0 {
		return "", nil, nil
	}
	record, found := v.server.links.Lookup(v.appendKey(nil, next))
	if !found {
		return "", nil, nil // it was deleted
	}
	if record != nil { // a damaged link has no title to show
		if following, live := record.LiveCode(); live {
			title, _ = following.Texts()
		}
	}
	return v.domain.baseURL + "/" + link.Slug(next).Escaped(), title, farewell
}

// sayFarewell shows the farewell message of a closed live code, with a link to its destination,
// if no other live code follows it. Visitors who came for one topic are also told that they cannot join, and so is
// everybody where the live code has no destination: it is the bare domain then, by any scheme.
func (v *visitState) sayFarewell() bool {
	code, ok := v.record.LiveCode()
	if !ok {
		return true
	}
	said, farewell := v.farewell, []byte(nil)
	if said == answerNone && v.isOver() {
		_, farewell = code.Next()
		said = answerExpired
	}
	home, err := url.Parse(v.domain.baseURL)
	to, wrong := url.Parse(string(v.target))
	switch {
	case err == nil && wrong == nil && to.Hostname() == home.Hostname() && link.ServesAt(v.domain.baseURL, to.Port()) && len(to.Path) < 2:
		why := text(farewell)
		if why == "" && !v.isOver() && !(&groupVisit{visitState: v, code: code}).mayEnter() {
			why = page.ByInvitation[v.lang()]
		}
		return v.show(page.Closed, cmp.Or(said, answerGroup), page.Data{Lang: v.lang(), Reason: why})
	case v.farewell == answerNone && len(farewell) == 0:
		return true
	}
	return v.show(page.Closed, said, page.Data{Lang: v.lang(), Reason: text(farewell), Target: string(v.target)})
}
