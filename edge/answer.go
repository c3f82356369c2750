package edge

import (
	"cmp"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"suodi/edge/page"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// answer is the outcome of a visit, as counted in metrics.
type answer uint8

const (
	answerNone       answer = iota
	answerRedirected        // to its destination or a route
	answerGuided
	answerRefused
	answerNotFound
	answerPaused
	answerExpired
	answerRoot
	answerReserved
	answerBad      // malformed, too large
	answerUnusable // a record this program cannot serve
	answerEmpty    // the edge has no data yet
	answerPanic
	answerLimited // over the rate limit
	answerCountdown
	answerPassword  // password form
	answerThrottled // too many wrong passwords
	answerBusy      // too many passwords waiting to be checked
	answerBanned
	answerPreviewed
	answerOffered    // the button that opens an app
	answerCard       // redirected by a page with the link's own preview card
	answerBlocked    // destination on a block list
	answerCircular   // the link redirects to itself
	answerIncomplete // the table has lost changes, which may concern this link
	answerSecured    // redirected to HTTPS
	answerGroup      // the page of a live code
	answerGroupCode  // a group's code on it, or the redirect to the next one
	answerLinks      // a page of links
	answers          = iota
)

var answerNames = [answers]string{
	"none", "redirected", "guided", "refused", "not_found", "paused", "expired", "root", "reserved",
	"bad_request", "unusable_record", "empty_edge", "panic", "limited",
	"countdown", "password", "throttled", "busy", "banned", "previewed", "app_offered", "card", "blocked",
	"circular", "incomplete_table", "to_https", "live_code", "group_code", "link_page",
}

// Header names and values in canonical form, which needs no conversion.
var (
	headerLocation     = []byte("Location")
	headerCacheControl = []byte("Cache-Control")
	valueNoStore       = []byte("no-store")
	valuePermanent     = []byte("private, max-age=90")
)

// retryAfter is the Retry-After of answers that the edge cannot give now, in seconds.
const retryAfter = "5"

// redirect sends the visit to its target, directly or by a page.
func (v *visitState) redirect() bool {
	if isApp(v.target) {
		return v.offerApp()
	}
	if v.slowPath && v.record.HasShown() {
		return v.answerShown()
	}
	return v.redirectToTarget()
}

// redirectToTarget redirects the visit to its target. After a password form the redirect is always
// a 303, which does not resubmit the password.
func (v *visitState) redirectToTarget() bool {
	v.answer = answerRedirected
	response := &v.ctx.Response
	status := v.record.Status()
	if v.post && v.record.PasswordHash() != nil {
		status = fasthttp.StatusSeeOther
	}
	cache := valueNoStore
	if status == fasthttp.StatusMovedPermanently || status == fasthttp.StatusPermanentRedirect {
		cache = valuePermanent
	}
	response.SetStatusCode(status)
	if v.onLoop != nil && !v.slowPath && len(v.subpath) == 0 {
		v.onLoop.redirect(status, v.target, cache)
		return false
	}
	response.Header.SetCanonical(headerLocation, v.target)
	response.Header.SetCanonical(headerCacheControl, cache)
	return false
}

// redirectTo redirects to a fallback, such as the URL of an expired link, or offers it if it
// opens an app. Block lists apply.
func (v *visitState) redirectTo(url []byte, a answer) bool {
	if v.isBlocked(url) {
		return false
	}
	if isApp(url) {
		v.target = url
		v.offerApp()
		v.answer = a
		return false
	}
	v.answer = a
	response := &v.ctx.Response
	response.SetStatusCode(fasthttp.StatusFound)
	response.Header.SetCanonical(headerLocation, url)
	response.Header.SetCanonical(headerCacheControl, valueNoStore)
	return false
}

// sendEmpty answers with a status and nothing else.
func (v *visitState) sendEmpty(status int, a answer) bool {
	v.answer = a
	v.ctx.Response.SetStatusCode(status)
	v.ctx.Response.Header.SetCanonical(headerCacheControl, valueNoStore)
	return false
}

// showPage answers with a page.
func (v *visitState) showPage(kind page.Kind, a answer) bool {
	return v.show(kind, a, page.Data{Lang: v.lang()})
}

// lang is the language of the visitor's pages.
func (v *visitState) lang() page.Lang {
	return page.Language(v.ctx.Request.Header.Peek(fasthttp.HeaderAcceptLanguage))
}

// showUnavailable answers a visit that this edge cannot serve now.
func (v *visitState) showUnavailable(a answer) bool {
	v.ctx.Response.Header.Set("Retry-After", retryAfter)
	return v.showPage(page.Unavailable, a)
}

// showBadRequest answers a request that is not for a link.
func (v *visitState) showBadRequest(status int) bool {
	v.showPage(page.BadRequest, answerBad)
	v.ctx.SetStatusCode(status)
	return false
}

// showVerdict answers a visit that a filter denied or guides. People and crawlers get the same
// page: it names the app the visit comes from, never a crawler.
func (v *visitState) showVerdict(kind page.Kind, a answer) bool {
	lang := v.lang()
	data := page.Data{Lang: lang}
	if kind == page.Refused && v.answerRefusedByLink() {
		return false
	}
	if v.outcome.Code != 0 {
		text := v.outcome.Filter.Manifest().Codes[strconv.FormatUint(uint64(v.outcome.Code), 10)]
		if text.Page == abi.PageNotFound && v.outcome.Action == abi.Deny {
			return v.showPage(page.NotFound, a)
		}
		if data.Reason = text.En; lang == page.Chinese && text.Zh != "" || text.En == "" {
			data.Reason = text.Zh
		}
		if text.Page == abi.PageTooMany && v.outcome.Action == abi.Deny {
			v.setRetryAfter(min(cmp.Or(v.slot.Retry(), time.Minute), 24*time.Hour)) // filters may also count by themselves
			return v.show(page.TooMany, answerLimited, data)
		}
	}
	if kind == page.Refused && v.notAllowed() {
		if v.clickBuf = v.appendAllowed(v.clickBuf[:0], lang); len(v.clickBuf) > 0 {
			data.Reason = text(v.clickBuf) // until the page is rendered
		}
	}
	v.namePlatform(&data)
	data.IPad = kind == page.Refused && v.mayBeIPad()
	if kind == page.Guide {
		v.shortURL = v.appendShortURL(v.shortURL[:0], true)
		// Borrowed until the page is rendered: it is not retained.
		data.ShortURL = text(v.shortURL)
		if v.record.HasShown() && v.record.PasswordHash() == nil {
			app := v.appLink()
			if app != nil && v.appBlocked(app) {
				return false
			}
			data.App = text(app)
		}
	}
	return v.show(kind, a, data)
}

// namePlatform says which app the visit comes from.
func (v *visitState) namePlatform(data *page.Data) {
	for n := range v.routing.names {
		if number := uint8(n); v.routing.apps.Has(number) && v.slot.Visit.Platforms.Has(number) {
			data.Platform = v.routing.names[number].id
			if data.Platform != visit.Browser { // an unknown app: the pages have a generic name
				data.PlatformName = v.routing.names[number].in(data.Lang)
			}
		}
	}
}

// answerRefusedByLink answers a visit outside the link's allow set if the link defines an answer.
func (v *visitState) answerRefusedByLink() (answered bool) {
	url, notFound := v.record.Refused()
	if url == nil && !notFound {
		return false
	}
	if !v.notAllowed() {
		return false // refused for another reason
	}
	switch {
	case notFound:
		v.showNotFound(answerRefused)
	case !v.mayBeIPad():
		v.redirectTo(url, answerRefused)
	case !v.isBlocked(url): // the page's script leads everybody there but iPads
		v.show(page.Refused, answerRefused, page.Data{Lang: v.lang(), IPad: true, Target: text(url)})
	}
	return true
}

// notAllowed reports whether the visit is outside the link's allow set.
func (v *visitState) notAllowed() bool {
	allow, platforms := v.record.Allow(), &v.slot.Visit.Platforms
	for i := range allow {
		if allow[i]&platforms[i] != 0 {
			return false
		}
	}
	return true
}

// appendAllowed appends in which apps and on which devices the link opens; nothing if that is not limited.
func (v *visitState) appendAllowed(b []byte, lang page.Lang) []byte {
	allow, before, between := abi.Set(v.record.Allow()), "It opens in: ", ", "
	if lang == page.Chinese {
		before, between = "可以这样打开：", "、"
	}
	for n := range v.routing.names {
		if name := v.routing.names[n].in(lang); name != "" && allow.Has(uint8(n)) {
			b = append(append(b, before...), name...)
			before = between
		}
	}
	return b
}

// showNotFound answers as if the link did not exist.
func (v *visitState) showNotFound(a answer) bool {
	if len(v.domain.notFound) > 0 {
		return v.redirectTo(v.domain.notFound, a)
	}
	return v.showPage(page.NotFound, a)
}

// showCountdown answers a visit before the link opens.
func (v *visitState) showCountdown(at int64) bool {
	left := time.Unix(at, 0).Sub(v.clock())
	when := time.Unix(at, 0).In(v.domain.location).AppendFormat(v.when[:0], time.RFC3339)
	n := len(when)
	when = time.Unix(at, 0).In(v.domain.location).AppendFormat(when, "2006-01-02 15:04 (")
	when = append(append(when, v.domain.location.String()...), ')')
	return v.show(page.Countdown, answerCountdown, page.Data{Lang: v.lang(), Opens: text(when[n:]), Instant: text(when[:n]), Left: left})
}

func (v *visitState) show(kind page.Kind, a answer, data page.Data) bool {
	v.answer = a
	if v.domain != nil {
		data.Brand = v.domain.brand
	}
	response := &v.ctx.Response
	response.SetStatusCode(page.Status(kind))
	for _, h := range v.server.pages.Headers(kind) {
		response.Header.Set(h.Name, h.Value)
	}
	v.page = v.server.pages.Render(v.page[:0], kind, data)
	response.SetBody(v.page)
	return false
}

// tally counts the visit. A visit that was answered before its platform was needed is classified
// first, so that visits to missing or paused links are counted by platform, too.
func (v *visitState) tally() {
	v.count.answers[v.answer].Add(1)
	if v.count.timed++; v.count.timed%timedEvery == 0 {
		took := &v.count.others
		if v.answer == answerRedirected {
			took = &v.count.redirects
		}
		took.add(time.Since(v.ctx.Time()))
		v.noteProxy()
	}
	if v.slot.Visit.Facts&abi.FactPlatforms == 0 {
		v.server.classifier.Classify(&v.evidence, abi.FactPlatforms, &v.slot.Visit)
	}
	v.count.platforms[v.slot.Visit.Platform].Add(1)
}
