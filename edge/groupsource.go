package edge

import (
	"bytes"
	"net/url"
	"strconv"

	counted "suodi/edge/click"
)

// shownCookie contains the group that the visitor was last shown on the domain, escaped and in
// the form that links posted in the group use. Clicks without a source of their own are
// attributed to it.
const shownCookie = "suodi-shown"

// rememberShown attributes the visitor's next clicks on the domain to a group.
func (g *groupVisit) rememberShown(id uint32) {
	_, slug, _ := bytes.Cut(g.key, []byte{0})
	b := append(g.cookieBuf[:0], shownCookie+"="...)
	b = append(b, url.QueryEscape(string(slug))...)
	b = strconv.AppendUint(append(b, '.'), uint64(id), 10)
	g.addCookie(b, []byte{'/'}, int(g.code.Keep().Seconds()))
}

// clickQuery is the visitor's query for the click, preceded by the group that the visitor was
// shown if both fit: a query that long has a source of its own. Visits to the live code's page
// do not come from a group.
func (v *visitState) clickQuery() []byte {
	more := len(counted.ShownKey) + len(v.claims.shown) + len("=&")
	if len(v.claims.shown) == 0 || v.answer == answerGroup || more+len(v.query) > counted.MaxQuery {
		return v.query
	}
	v.clickBuf = append(append(v.clickBuf[:0], counted.ShownKey+"="...), v.claims.shown...)
	if len(v.query) > 0 {
		v.clickBuf = append(append(v.clickBuf, '&'), v.query...)
	}
	return v.clickBuf
}

// findShown returns the value of shownCookie in a request's cookies, or nil.
func findShown(cookies []byte) []byte {
	for len(cookies) > 0 {
		var one []byte
		one, cookies, _ = bytes.Cut(cookies, []byte{';'})
		if name, value, _ := bytes.Cut(bytes.TrimLeft(one, " "), []byte{'='}); string(name) == shownCookie {
			if bytes.ContainsAny(value, "&=") {
				return nil
			}
			return value
		}
	}
	return nil
}
