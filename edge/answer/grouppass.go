package answer

import (
	"crypto/sha256"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
)

// passCookie begins the name of the cookie that keeps a pass for the next visit. The page also has the pass in its
// queries, for visitors who refuse cookies.
const passCookie = "suodi-entry-"

// mayEnter reports whether the visitor may see the groups of a live code: it needs no pass, or the visitor has one.
func (g *groupVisit) mayEnter() bool {
	key := g.code.PassKey()
	if len(key) == 0 {
		return true
	}
	for p := parametersOf(g.query); p.next(); {
		name := string(p.name())
		if (name == link.PassParameter || name == clicks.OwnParameter) && g.acceptPass(key, p.value()) {
			g.keptQuery = append([]byte{'&'}, p.pair...) // by its own name: destinations do not get customers' ids
			return true
		}
	}
	if g.passEnds(key, g.linkCookie(passCookie)) > g.now().Unix() {
		return true
	}
	// Older edges keep passes in unlockCookie, which the link's password replaces.
	return g.acceptPass(key, g.linkCookie(unlockCookie))
}

// passEnds returns when a pass expires, in Unix seconds; 0: it is not valid. Customers' own links are passes, too.
func (g *groupVisit) passEnds(key, pass []byte) int64 {
	if keys := g.keys(); keys != nil && len(pass) < sha256.Size {
		return keys.OwnLinks.PassEnds(key, pass)
	}
	return link.PassEnds(key, pass)
}

// acceptPass keeps a pass for the next visit, if it is valid.
func (g *groupVisit) acceptPass(key, pass []byte) (valid bool) {
	secondsLeft := g.passEnds(key, pass) - g.now().Unix()
	if secondsLeft <= 0 {
		return false
	}
	if g.takesPlace() {
		g.setLinkCookie(passCookie, pass, int(secondsLeft))
	}
	return true
}
