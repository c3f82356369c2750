package answer

import (
	"cmp"
	"net/url"

	"suodi/control/protocol/link"
	"suodi/edge/page"
)

// showSuccessor shows a closed live code's farewell message with a link to the one that follows it, if there is one.
func (v *visit) showSuccessor(code link.LiveCode) flow {
	slug, message := code.Next()
	if len(slug) == 0 {
		return proceed
	}
	record, found := v.config.Links.Lookup(v.appendKey(nil, slug))
	if !found { // it was deleted
		return proceed
	}
	var title []byte
	if record != nil { // a damaged link has no title to show
		if successor, isLiveCode := record.LiveCode(); isLiveCode {
			title, _ = successor.Texts()
		}
	}
	return v.show(page.Closed, outcomeExpired, &page.Data{
		Lang:   v.language(),
		Title:  borrowString(title),
		Reason: borrowString(message),
		Target: v.domain.baseURL + "/" + link.Slug(slug).Escaped(),
	})
}

// sayFarewell shows the farewell message of a closed live code without a successor, with a link to its destination.
// Visitors who came for one topic are also told that they cannot join, and so is everybody if the live code has no
// destination.
func (v *visit) sayFarewell() flow {
	code, isLiveCode := v.record.LiveCode()
	if !isLiveCode {
		return proceed
	}
	data := page.Data{Lang: v.language(), Reason: v.farewellReason}
	result := v.farewell
	if result == outcomeNone && v.isLinkOver() {
		_, message := code.Next()
		data.Reason = borrowString(message)
		result = outcomeExpired
	}
	if v.domain.isHome(v.target) { // that stands for no destination
		g := groupVisit{visit: v, code: code}
		if data.Reason == "" && !v.isLinkOver() && !g.mayEnter() {
			data.Reason = page.ByInvitation[data.Lang]
		}
		return v.show(page.Closed, cmp.Or(result, outcomeLiveCode), &data)
	}
	if v.farewell == outcomeNone && data.Reason == "" {
		return proceed
	}
	data.Target = borrowString(v.target)
	return v.show(page.Closed, result, &data)
}

// isHome reports whether a URL is the bare domain, by any scheme.
func (d *domain) isHome(target []byte) bool {
	home, err := url.Parse(d.baseURL)
	if err != nil {
		return false
	}
	parsed, err := url.Parse(string(target))
	if err != nil {
		return false
	}
	sameHost := parsed.Hostname() == home.Hostname() && link.ServesAt(d.baseURL, parsed.Port())
	return sameHost && len(parsed.Path) <= len("/")
}
