package answer

import (
	"bytes"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/edge/click"
	classify "suodi/wasm/visit"
)

// countsClicks reports whether this visitor's clicks are counted. Programs may fetch a link for somebody, and those who
// manage links leave themselves out.
func (v *visit) countsClicks() bool {
	if v.config.Clicks == nil || v.headers.prefetch || v.isHead() {
		return false
	}
	return len(v.headers.cookies) == 0 || !bytes.Contains(v.headers.cookies, []byte(optedOut))
}

// recordClick counts the visit if somebody followed a link.
func (v *visit) recordClick() {
	result, isClick := v.outcome.asClick()
	if !isClick || !v.countsClicks() {
		return
	}
	if v.post && v.record != nil && v.record.PasswordHash() != nil { // it was counted when the form was shown
		return
	}
	if key := v.clickKey(); key != nil {
		v.config.Clicks.Record(v.describeClick(result, v.response.Status, key))
	}
}

// clickKey returns the key of the link that a click counts for; nil if there can be no such link.
func (v *visit) clickKey() []byte {
	switch v.outcome {
	case outcomeRoot:
		if v.response.Status != statusFound { // the domain's own page is not a link
			return nil
		}
		return link.AppendKey(v.buffers.key[:0], v.domain.name, nil)
	case outcomeNotFound:
		if len(v.slug) == 0 || len(v.slug) > link.MaxSlug {
			return nil
		}
		return v.appendKey(v.buffers.key[:0], v.slug)
	}
	if v.vacancy != vacancyNone {
		return nil
	}
	return v.key
}

// describeClick returns the visit as a click, which is valid until the next call.
func (v *visit) describeClick(result click.Outcome, status int, key []byte) *click.Click {
	facts := &v.slot.Visit
	c := &v.buffers.click
	c.Time = v.config.Clock.At(v.request.Received).Unix()
	c.Address = v.client().As16()
	c.Country = [2]byte{}
	if v.request.Place != nil {
		c.Country = v.request.Place.Country
	}
	c.Status = uint16(status)
	c.Outcome = result
	c.Platform, c.OS, c.Device = facts.Platform, facts.OS, facts.Device
	c.Key = key
	c.UserAgent = v.headers.evidence.UserAgent
	c.Referrer = v.headers.referrer
	c.Language = v.headers.language
	c.Query = v.clickQuery()
	c.Route, c.Share = 0, 0
	if result == click.Redirected && v.outcome != outcomeRoot {
		c.Route, c.Share = uint8(v.routeNumber), uint8(v.targetNumber)
		if v.isRoutedByFilter() {
			c.Route = click.RouteByFilter
		}
	}
	c.Bot = classify.BotReason(facts.BotReason)
	if c.Bot == classify.NotABot && v.countsClicks() && v.opensManyLinks(c) {
		c.Bot = classify.ManyLinks
	}
	return c
}

// opensManyLinks reports whether the visitor opens more links than a person does. It asks once for each visit, so that
// the click's id and what is recorded say the same.
func (v *visit) opensManyLinks(c *click.Click) bool {
	if !v.burstKnown {
		v.burstKnown = true
		v.inBurst = v.config.Clicks.OpensMany(c) && !v.isHiddenByProxy()
	}
	return v.inBurst
}

// clickQuery returns the visitor's query, preceded by the group that the visitor was shown if both fit: a query that
// long has a source of its own. Visits to a live code's page do not come from a group.
func (v *visit) clickQuery() []byte {
	if len(v.headers.cookies) == 0 {
		return v.query
	}
	shown := v.headers.cookie(shownCookie)
	if len(shown) == 0 || bytes.ContainsAny(shown, "&=") || v.outcome == outcomeLiveCode {
		return v.query
	}
	if len(click.ShownKey+"=")+len(shown)+len("&")+len(v.query) > click.MaxQuery {
		return v.query
	}
	query := append(v.buffers.clickQuery[:0], click.ShownKey+"="...)
	query = append(query, shown...)
	if len(v.query) > 0 {
		query = append(query, '&')
		query = append(query, v.query...)
	}
	v.buffers.clickQuery = query
	return query
}

// withClickID completes a link's UTM parameters, the last of which may be an empty one for the click's id. Explained
// and previewed visits are not clicks, and get no id.
func (v *visit) withClickID(utm []byte) []byte {
	last := bytes.LastIndexByte(utm, '&') + 1
	if !bytes.HasSuffix(utm, []byte{'='}) || bytes.HasPrefix(utm[last:], []byte("utm_")) {
		return utm
	}
	withoutID := utm[:max(last-1, 0)]
	keys := v.keys()
	if keys == nil || v.trace != nil || v.preview {
		return withoutID
	}
	// The origin is what a later order will count for; sealed, it is the click's id.
	origin := v.config.Sales.Origin(v.describeClick(click.Redirected, v.record.Status(), v.key))
	id, err := origin.Seal(keys.Click)
	if err != nil {
		return withoutID
	}
	return append(bytes.Clone(utm), id...)
}

// queryWithoutCustomer returns the visitor's query as destinations may get it: they do not learn who a customer is.
func (v *visit) queryWithoutCustomer() []byte {
	if v.keys().CustomerOf(v.query) == 0 {
		return v.query
	}
	query := v.buffers.forwardedQuery[:0]
	for p := parametersOf(v.query); p.next(); {
		if string(p.name()) != clicks.OwnParameter {
			query = append(query, p.pair...)
			query = append(query, '&')
		}
	}
	v.buffers.forwardedQuery = query
	return bytes.TrimSuffix(query, []byte{'&'})
}
