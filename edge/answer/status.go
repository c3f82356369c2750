package answer

import (
	"runtime/debug"
	"strconv"
	"time"

	"suodi/edge/page"
)

// This file sets the status of every response. In the order of the steps, visits get these:
//
//	429  over a rate limit                                  showTooMany
//	405  a method that the path does not support            refuseMethod
//	400  a malformed host or path; 414: a target too long   showBadRequest
//	503  no data yet, a damaged record, or too much to do   showUnavailable
//	301  a domain that leads to another; 308 for POST       redirectForGood
//	     the same for HTTP where there is to be HTTPS
//	     no link or rule on a site: the origin's status     passToOrigin
//	404  an unknown slug, or the bare domain                showNotFound, showPage
//	302  the same, or an ended link, if there is a fallback redirectToFallback
//	404  paused; 451: banned; 410: expired or used up       show
//	403  refused by a filter or a block list                show
//	     404, 410, 451 or 503 if the filter says so         showChosenRefusal
//	200  guides, countdowns, password forms, live codes,    show
//	     pages of links, previews, buttons that open apps
//	302  a password form that was asked for without HTTPS   redirectPasswordFormToHTTPS
//	3xx  a filter's or the link's; 303 after a password     redirectToTarget
//	500  a panic                                            answerPanic
//
// A page's status is that of its kind, in the table statuses of edge/page/page.go. A shop's own pages also send
// requests to an edge, to report sales; sale.go answers those.

// The statuses that are not those of pages. This package must not link net/http for them.
const (
	statusOK                = 200
	statusNoContent         = 204
	statusMovedPermanently  = 301
	statusFound             = 302
	statusSeeOther          = 303
	statusTemporaryRedirect = 307
	statusPermanentRedirect = 308
	statusBadRequest        = 400
	statusNotFound          = 404
	statusMethodNotAllowed  = 405
	statusTargetTooLong     = 414
	statusTooManyRequests   = 429
	statusHeadersTooLarge   = 431
	statusInternalError     = 500
	statusBadGateway        = 502
	statusUnavailable       = 503
)

// The values of Cache-Control. Browsers keep permanent redirects only briefly, so that links can still be changed.
const (
	cacheNever     = "no-store"
	cachePermanent = "private, max-age=90"
)

// RetryAfter is the Retry-After of answers that the edge cannot give now, in seconds.
const RetryAfter = "5"

// redirect is the last step: it sends the visit to its target, directly or by a page.
func (v *visit) redirect() flow {
	if v.filterOpensApp() {
		return v.offerFilterApp()
	}
	if opensApp(v.target) {
		return v.offerApp(outcomeAppOffered)
	}
	if !v.slowPath || !v.record.HasCardOrDeepLinks() {
		return v.redirectToTarget()
	}
	switch {
	case v.hasCard():
		return v.showCard()
	case v.deepLink == nil:
	case v.isInApp():
		return v.offerDeepLink()
	default:
		v.target = v.deepLink
	}
	return v.redirectToTarget()
}

// redirectToTarget redirects with the link's status. After a password form that is always 303, which does not submit
// the password again.
func (v *visit) redirectToTarget() flow {
	status := v.record.Status()
	if len(v.answers) > 0 {
		status = v.redirectStatus(status)
	}
	if v.post && v.record.PasswordHash() != nil {
		status = statusSeeOther
	}
	v.response.IsBareRedirect = !v.slowPath && len(v.subpath) == 0
	return v.sendRedirect(status, v.target, outcomeRedirected)
}

// redirectToFallback redirects to another URL than the link's target, such as that for an expired link, or offers it
// if it opens an app. Block lists apply.
func (v *visit) redirectToFallback(url []byte, result outcome) flow {
	if v.checkURL(url) == stop {
		return stop
	}
	if opensApp(url) {
		v.target = url
		return v.offerApp(result)
	}
	return v.sendRedirect(statusFound, url, result)
}

// redirectForGood redirects to the same path and query at another scheme or host.
func (v *visit) redirectForGood(schemeAndHost string, result outcome) flow {
	status := statusMovedPermanently
	if v.post {
		status = statusPermanentRedirect
	}
	return v.sendRedirect(status, append([]byte(schemeAndHost), v.request.Target...), result)
}

// redirectPasswordFormToHTTPS redirects a visitor who is about to type a password to the link's HTTPS address.
func (v *visit) redirectPasswordFormToHTTPS() flow {
	status := statusFound
	if v.post { // the password must not be submitted again
		status = statusSeeOther
	}
	return v.sendRedirect(status, v.shortURL(v.request.Target), outcomePassword)
}

// sendRedirect answers with a redirect.
func (v *visit) sendRedirect(status int, url []byte, result outcome) flow {
	cache := cacheNever
	if isPermanent(status) {
		cache = cachePermanent
	}
	v.response.add(fieldLocation, borrowString(url))
	return v.send(status, cache, result)
}

// send answers with a status. The caller may add headers and a body.
func (v *visit) send(status int, cache string, result outcome) flow {
	v.outcome = result
	v.response.Status = status
	v.response.add(fieldCacheControl, cache)
	return stop
}

// keepsMethod reports whether clients repeat a POST with its body after a redirect with this status.
func keepsMethod(status int) bool {
	return status == statusTemporaryRedirect || status == statusPermanentRedirect
}

// refuseMethod answers a method that the path does not support.
func (v *visit) refuseMethod() flow {
	v.response.add("Allow", "GET, HEAD")
	return v.showBadRequest(statusMethodNotAllowed)
}

// showBadRequest answers a request that is not for a link.
func (v *visit) showBadRequest(status int) flow {
	v.showPage(page.BadRequest, outcomeBadRequest)
	v.response.Status = status
	return stop
}

// showUnavailable answers a visit that this edge cannot serve now.
func (v *visit) showUnavailable(result outcome) flow {
	v.response.add(fieldRetryAfter, RetryAfter)
	return v.showPage(page.Unavailable, result)
}

// showTooMany answers a visit that is over a rate limit.
func (v *visit) showTooMany(wait time.Duration) flow {
	v.setRetryAfter(wait)
	return v.showPage(page.TooMany, outcomeLimited)
}

// setRetryAfter tells the visitor how long to wait, in whole seconds.
func (v *visit) setRetryAfter(wait time.Duration) {
	seconds := (wait + time.Second - 1) / time.Second
	v.response.add(fieldRetryAfter, strconv.Itoa(int(seconds)))
}

// showNotFound answers as if the link did not exist.
func (v *visit) showNotFound(result outcome) flow {
	if len(v.domain.notFoundURL) > 0 {
		return v.redirectToFallback(v.domain.notFoundURL, result)
	}
	return v.showPage(page.NotFound, result)
}

// showPage answers with a page that has only its own texts.
func (v *visit) showPage(kind page.Kind, result outcome) flow {
	return v.show(kind, result, &page.Data{Lang: v.language()})
}

// show answers with a page, in the domain's brand.
func (v *visit) show(kind page.Kind, result outcome, data *page.Data) flow {
	v.outcome = result
	if v.domain != nil {
		data.Brand = v.domain.brand
		data.Target = v.wholeURL(data.Target)
	}
	v.answerer.render(v.response, kind, data)
	return stop
}

// render makes a page the response, with the status of its kind. It does not retain the data.
func (a *Answerer) render(response *Response, kind page.Kind, data *page.Data) {
	response.Status = page.Status(kind)
	for _, header := range a.pages.Headers(kind) {
		response.add(header.Name, header.Value)
	}
	response.Body = a.pages.Render(response.Body[:0], kind, *data)
}

// answerPanic replaces the response of a visit that panicked: by 503 if its link is damaged on disk, else by 500.
func (v *visit) answerPanic(reason any) {
	v.response.reset()
	isDamaged := v.config.Links.Fault(reason)
	if isDamaged {
		v.record = nil // reading it would fault again
		v.showUnavailable(outcomeUnusable)
		return
	}
	v.config.Logger.Error("visit panicked", "reason", reason, "stack", string(debug.Stack()))
	v.response.Status = statusInternalError
	v.outcome = outcomePanic
}
