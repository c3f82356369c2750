package answer

import (
	"cmp"
	"strconv"
	"time"

	"suodi/edge/page"
	"suodi/wasm/abi"
	classify "suodi/wasm/visit"
)

// People and crawlers get the same page for a verdict: it names the app that the visit comes from, never a crawler.

// answerDenied answers a visit that a filter has denied.
func (v *visit) answerDenied() flow {
	if kind, isChosen := v.refusalPage(); isChosen {
		return v.showChosenRefusal(kind)
	}
	allowed := v.isAllowed()
	if !allowed && v.answerAsLinkSays() == stop {
		return stop
	}
	data := page.Data{Lang: v.language()}
	code := v.verdictCode()
	data.Reason = reasonIn(code.Text, data.Lang)
	switch code.Page {
	case abi.PageNotFound:
		return v.showPage(page.NotFound, outcomeRefused)
	case abi.PageTooMany:
		wait := cmp.Or(v.slot.Retry(), time.Minute) // a filter that counts by itself gives no time
		v.setRetryAfter(min(wait, 24*time.Hour))
		return v.show(page.TooMany, outcomeLimited, &data)
	}
	if !allowed {
		data.Reason = cmp.Or(v.allowedPlatforms(data.Lang), data.Reason)
	}
	v.nameApp(&data)
	data.IPad = v.mayBeIPad()
	return v.show(page.Refused, outcomeRefused, &data)
}

// answerAsLinkSays answers a visit from outside the link's allow set, if the link has an answer of its own for those.
func (v *visit) answerAsLinkSays() flow {
	url, hidden := v.record.Refused()
	switch {
	case hidden:
		return v.showNotFound(outcomeRefused)
	case url == nil:
		return proceed
	case !v.mayBeIPad():
		return v.redirectToFallback(url, outcomeRefused)
	case v.checkURL(url) == stop:
		return stop
	}
	// The page's script leads everybody there but iPads.
	return v.show(page.Refused, outcomeRefused, &page.Data{Lang: v.language(), IPad: true, Target: borrowString(url)})
}

// showGuide tells the visitor how to open the link in a browser.
func (v *visit) showGuide() flow {
	data := page.Data{Lang: v.language(), ShortURL: borrowString(v.shortURL(v.request.Target))}
	data.Reason = reasonIn(v.verdictCode().Text, data.Lang)
	v.nameApp(&data)
	if v.record.HasCardOrDeepLinks() && v.record.PasswordHash() == nil {
		deepLink := v.composeDeepLink()
		if v.checkDeepLink(deepLink) == stop {
			return stop
		}
		data.App = borrowString(deepLink)
	}
	return v.show(page.Guide, outcomeGuided, &data)
}

// verdictCode returns what the filter's manifest says about the code of its verdict; nothing if it has no code.
func (v *visit) verdictCode() abi.Reason {
	if v.verdict.Code == 0 {
		return abi.Reason{}
	}
	return v.verdict.Filter.Manifest().Codes[strconv.FormatUint(uint64(v.verdict.Code), 10)]
}

// reasonIn returns a filter's reason in a language, or else in the other.
func reasonIn(reason abi.Text, language page.Lang) string {
	if language == page.Chinese {
		return cmp.Or(reason.Zh, reason.En)
	}
	return cmp.Or(reason.En, reason.Zh)
}

// nameApp tells a page which app the visit comes from.
func (v *visit) nameApp(data *page.Data) {
	for number := range v.routing.platforms {
		if !v.routing.apps.Has(uint8(number)) || !v.slot.Visit.Platforms.Has(uint8(number)) {
			continue
		}
		app := &v.routing.platforms[number]
		data.Platform = app.id
		if app.id != classify.Browser { // pages have a generic name for unknown apps
			data.PlatformName = app.nameIn(data.Lang)
		}
	}
}

// isAllowed reports whether one of the visit's platforms is in the link's allow set.
func (v *visit) isAllowed() bool {
	allow := abi.Set(v.record.Allow())
	return overlap(&allow, &v.slot.Visit.Platforms)
}

func overlap(a, b *abi.Set) bool {
	for i := range a {
		if a[i]&b[i] != 0 {
			return true
		}
	}
	return false
}

// allowedPlatforms says in which apps and on which devices the link opens, or nothing if that is not limited. The text
// is valid until the visit ends.
func (v *visit) allowedPlatforms(language page.Lang) string {
	before, between := "It opens in: ", ", "
	if language == page.Chinese {
		before, between = "可以这样打开：", "、"
	}
	allow := abi.Set(v.record.Allow())
	text := v.buffers.reason[:0]
	for number := range v.routing.platforms {
		name := v.routing.platforms[number].nameIn(language)
		if name != "" && allow.Has(uint8(number)) {
			text = append(text, before...)
			text = append(text, name...)
			before = between
		}
	}
	v.buffers.reason = text
	return borrowString(text)
}
