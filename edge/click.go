package edge

import (
	"bytes"

	"github.com/valyala/fasthttp"

	"suodi/control/protocol/link"
	counted "suodi/edge/click"
	"suodi/edge/clicks"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// uncounted is the outcome of visits that are not clicks.
const uncounted counted.Outcome = 0xff

// outcomes maps answers to the outcomes of clicks.
var outcomes = func() (o [answers]counted.Outcome) {
	for a := range o {
		o[a] = uncounted
	}
	for a, outcome := range map[answer]counted.Outcome{
		answerRedirected: counted.Redirected, answerOffered: counted.Redirected, answerCard: counted.Redirected, answerGroup: counted.Redirected, answerLinks: counted.Redirected, answerRoot: counted.Redirected,
		answerGuided: counted.Guided, answerRefused: counted.Refused, answerBlocked: counted.Refused, answerCircular: counted.Refused,
		answerNotFound: counted.NotFound, answerExpired: counted.Ended, answerPassword: counted.Asked,
		answerPaused: counted.Withheld, answerBanned: counted.Withheld, answerCountdown: counted.Withheld,
	} {
		o[a] = outcome
	}
	return o
}()

// claims are request headers that only the click needs, beside the evidence.
type claims struct {
	referrer, language []byte
	expects            bool   // the client wants something else before the response
	prefetch           bool   // a browser fetches the link before anybody follows it
	optedOut           bool   // the browser is not counted, see answerOptOut
	shown              []byte // the group that the visitor was shown, see shownCookie
}

// read records a header if it is one of these.
func (c *claims) read(name, value []byte) {
	switch string(name) {
	case fasthttp.HeaderReferer:
		if c.referrer == nil {
			c.referrer = value
		}
	case fasthttp.HeaderExpect:
		c.expects = true
	case fasthttp.HeaderAcceptLanguage:
		if c.language == nil {
			c.language = value
		}
	case "Sec-Purpose", "Purpose", "X-Purpose", "X-Moz":
		c.prefetch = c.prefetch || bytes.HasPrefix(value, []byte("prefetch")) || bytes.HasPrefix(value, []byte("preview"))
	case fasthttp.HeaderCookie:
		c.optedOut = bytes.Contains(value, []byte(optOutCookie+"=1"))
		c.shown = findShown(value)
	}
}

// followsLink reports whether a visit to a link counts: programs may fetch it for somebody, and operators leave themselves out.
func (v *visitState) followsLink() bool {
	return v.server.clicks != nil && !v.server.config.ClicksOff && !v.claims.prefetch && !v.claims.optedOut && !v.ctx.Request.Header.IsHead()
}

// recordClick counts the visit if somebody followed a link.
func (v *visitState) recordClick() {
	outcome := outcomes[v.answer]
	if outcome == uncounted || !v.followsLink() {
		return
	}
	if v.post && v.record != nil && v.record.PasswordHash() != nil { // counted when the password form was shown
		return
	}
	status := v.ctx.Response.StatusCode()
	key := v.key
	switch v.answer {
	case answerRoot:
		if status != fasthttp.StatusFound { // the domain's own page, not a link
			return
		}
		key = link.AppendKey(v.keyBuf[:0], v.domain.name, nil)
	case answerNotFound:
		if len(v.slug) == 0 || len(v.slug) > link.MaxSlug {
			return
		}
		key = v.appendKey(v.keyBuf[:0], v.slug)
	}
	v.click = v.describeClick(outcome, status, key)
	v.server.clicks.Record(&v.click)
}

// describeClick returns the visit as a click. Its id and what is recorded say the same about bots.
func (v *visitState) describeClick(outcome counted.Outcome, status int, key []byte) clicks.Click {
	facts := &v.slot.Visit
	click := clicks.Click{
		Time: v.server.clock.at(v.ctx.Time()).Unix(), Address: v.client().As16(), Status: uint16(status), Outcome: outcome,
		Platform: facts.Platform, OS: facts.OS, Device: facts.Device, Bot: visit.BotReason(facts.BotReason),
		Key: key, UserAgent: v.evidence.UserAgent, Referrer: v.claims.referrer, Language: v.claims.language, Query: v.clickQuery(),
	}
	if outcome == counted.Redirected && v.answer != answerRoot {
		click.Route, click.Share = uint8(v.routeNumber), uint8(v.share+1)
		if v.outcome.Action == abi.Route {
			click.Route = counted.RouteByFilter
		}
	}
	if click.Bot == visit.NotABot && v.followsLink() {
		if !v.judged {
			v.judged, v.many = true, v.server.clicks.OpensMany(&click) && !v.isHidden()
		}
		if v.many {
			click.Bot = visit.ManyLinks
		}
	}
	return click
}
