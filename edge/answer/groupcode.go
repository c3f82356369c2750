package answer

import (
	"net/url"
	"strconv"

	"suodi/control/protocol/link"
	"suodi/edge/page"
)

// shownCookie has the group that the visitor was last shown on the domain, as the live code's escaped slug, a dot and
// the group's id, which is how links posted in the group name it. Clicks without a source of their own are
// attributed to it.
const shownCookie = "suodi-shown"

// answerCode answers with the code of the visitor's group, or of the first group with a free place, which is taken.
// Without one, it is the code of a group that the visitor could not join, or else, unless the groups
// have topics, one with the link's destination.
func (g *groupVisit) answerCode() flow {
	group := g.findGroup(g.keptGroup)
	if group == nil {
		group = g.takePlace()
	}
	if g.awaits() {
		return stop
	}
	for i := 0; group == nil && i < len(g.skipped); i++ {
		group = g.findGroup(g.skipped[i]) // the visitor took a place when it was first shown
	}
	if group == nil && (g.hasTopics || g.topic != 0) && string(g.ask) != askOpen {
		return g.answerNoCode()
	}
	codeURL := g.record.Destination()
	if group != nil {
		codeURL = group.URL
	}
	codeURL = g.fillSource(codeURL)
	if group != nil && g.takesPlace() {
		g.rememberGroup(group)
	}
	if string(g.ask) == askOpen {
		return g.redirectToFallback(codeURL, outcomeGroupCode)
	}
	picture, err := g.answerer.codes.picture(codeURL)
	if err != nil { // the URL is too long for a code; the page also has text
		return g.send(statusNotFound, cacheNever, outcomeGroupCode)
	}
	g.response.setBody("image/png", picture)
	return g.send(statusOK, cacheNever, outcomeGroupCode)
}

// answerNoCode answers a visitor whose page has promised the code of a branch's group, of which there is none after
// all. The link's destination is not such a group, and must not pass for one.
func (g *groupVisit) answerNoCode() flow {
	g.response.setBody("image/svg+xml", []byte(page.NoCode[g.language()]))
	return g.send(statusOK, cacheNever, outcomeGroupCode)
}

// findGroup returns a group by its id if it is for this visitor and its code works; else nil.
func (g *groupVisit) findGroup(id uint32) *link.SlotReader {
	for group := g.code.Slots(); id != 0 && group.Next(); {
		if group.ID == id && g.isForVisitor(&group) && g.works(&group) {
			return &group
		}
	}
	return nil
}

// takePlace takes a place in the first group that has one for the visitor. It returns nil if none has, or if the visit
// has to wait to find that out.
func (g *groupVisit) takePlace() *link.SlotReader {
	for group := g.code.Slots(); group.Next(); {
		if !g.isForVisitor(&group) || g.hasSkipped(&group) || !g.mayHavePlaces(&group) {
			continue
		}
		if !isLimited(&group) || !g.takesPlace() {
			return &group
		}
		grant := g.takeLeased(g.placeDemand(&group))
		if grant.Result == LeaseTaken {
			return &group
		}
		if g.awaitLease(grant, MaxGroupWait) {
			return nil
		}
	}
	return nil
}

// rememberGroup shows the visitor the same group next time, and attributes the next clicks on the domain to it.
func (g *groupVisit) rememberGroup(group *link.SlotReader) {
	seconds := int(g.code.Keep().Seconds())
	id := strconv.FormatUint(uint64(group.ID), 10)
	since := strconv.FormatUint(uint64(group.Since), 10)
	g.setLinkCookie(groupCookie, []byte(id+"."+since), seconds)

	shown := shownCookie + "=" + url.QueryEscape(string(g.linkSlug())) + "." + id
	g.setCookie(append(g.buffers.cookie[:0], shown...), []byte{'/'}, seconds)
}
