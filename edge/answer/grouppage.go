package answer

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"suodi/control/protocol/link"
	"suodi/edge/page"
)

// showLivePage shows a live code's page while a group is open that may have places, or else one that the visitor could
// not join: that is better than none.
func (g *groupVisit) showLivePage() flow {
	title, notice := g.code.Texts()
	data := page.Data{
		Lang:   g.language(),
		Title:  string(title),
		Text:   string(notice),
		WeChat: g.allWeChat,
		Pass:   string(g.keptQuery),
	}
	g.setCard(&data)
	mayChoose := g.hasTopics && !g.byPoster
	if mayChoose && (g.topic == 0 || string(g.ask) == askChoose) {
		if topics := g.offeredTopics(); len(topics) > 0 {
			data.Choices = page.NewChoices(topics)
			return g.show(page.Live, g.pageOutcome(), &data)
		}
	}
	hasOpen, hasSkipped := g.availableGroups()
	if !hasOpen && !hasSkipped {
		if g.byPoster || g.topic != 0 && g.ask != nil {
			g.farewell = g.pageOutcome()
			g.farewellReason = page.CannotJoin(data.Lang, g.topicName(), g.hasWorkingGroup())
		}
		return proceed
	}
	if branch := g.topicName(); branch != "" {
		data.Title = strings.TrimSuffix(branch+" · "+data.Title, " · ")
	}
	data.Again = !hasOpen
	data.Code = groupQuery(askCode, g.topic)
	if g.opensByTap {
		data.Join = groupQuery(askOpen, g.topic)
	}
	if mayChoose {
		data.Choose = groupQuery(askChoose, 0)
	}
	return g.show(page.Live, g.pageOutcome(), &data)
}

// offeredTopics returns the topics to choose from, or none if there is no code to show for any. Those whose groups are
// full are among them, so that their visitors are told so instead of missing their branch.
func (g *groupVisit) offeredTopics() (topics []page.Choice) {
	hasCode := false
	for group := g.code.Slots(); group.Next(); {
		topic := string(group.Topic)
		if topic == "" || !g.works(&group) {
			continue
		}
		hasCode = hasCode || g.hasSkipped(&group) || g.mayHavePlaces(&group)
		if !slices.ContainsFunc(topics, func(choice page.Choice) bool { return choice.Text == topic }) {
			query := groupQuery("", topicOf(group.Topic)) + string(g.keptQuery)
			topics = append(topics, page.Choice{Text: topic, Query: query})
		}
	}
	if !hasCode {
		return nil
	}
	return topics
}

// availableGroups reports whether a group for the visitor may have places, and whether the code of one that the visitor
// could not join still works.
func (g *groupVisit) availableGroups() (hasOpen, hasSkipped bool) {
	for group := g.code.Slots(); group.Next(); {
		switch {
		case !g.isForVisitor(&group):
		case g.hasSkipped(&group):
			hasSkipped = hasSkipped || g.works(&group)
		case group.ID == g.keptGroup, g.mayHavePlaces(&group):
			hasOpen = true
		}
	}
	return hasOpen, hasSkipped
}

// hasWorkingGroup reports whether the code of a group for the visitor works, whether the group has places or not.
func (g *groupVisit) hasWorkingGroup() bool {
	for group := g.code.Slots(); group.Next(); {
		if g.isForVisitor(&group) && g.works(&group) {
			return true
		}
	}
	return false
}

// pageOutcome makes the page count as a click on the visitor's first request, and not on later steps.
func (g *groupVisit) pageOutcome() outcome {
	if g.ask != nil {
		return outcomeGroupCode
	}
	return outcomeLiveCode
}

// groupQuery returns the query of a request of the page, as groupKey describes it. Both parts are optional.
func groupQuery(ask string, topic uint32) string {
	query := "?" + groupKey + "=" + ask
	if topic == 0 {
		return query
	}
	if ask != "" {
		query += "."
	}
	return query + strconv.FormatUint(uint64(topic), 10)
}

// skipGroup counts that the visitor could not join by the code that was shown. It redirects to the page, which then
// shows another group's code, if one is open.
func (g *groupVisit) skipGroup() flow {
	if g.keptGroup == 0 || !g.takesPlace() {
		return g.redirectToPage(0)
	}
	if g.reportGroup() == stop {
		return stop
	}
	skipped := slices.DeleteFunc(g.skipped, func(id uint32) bool { return id == g.keptGroup })
	if len(skipped) >= maxSkipped {
		skipped = skipped[1:]
	}
	var value []byte
	for _, id := range append(skipped, g.keptGroup) {
		value = append(value, '-')
		value = strconv.AppendUint(value, uint64(id), 10)
	}
	g.setLinkCookie(skippedCookie, value, skippedSeconds)
	g.setLinkCookie(groupCookie, nil, 0)
	return g.redirectToPage(g.topic)
}

// maxReportWaits is how often a visit waits for the lease by which its report is counted.
const maxReportWaits = 2

// reportGroup counts a report about the group that the visitor was shown, once for each visitor.
func (g *groupVisit) reportGroup() flow {
	for group := g.code.Slots(); group.Next(); {
		if group.ID != g.keptGroup || g.hasSkipped(&group) {
			continue
		}
		grant := g.takeLeased(Demand{
			Key:     link.AppendReports(bytes.Clone(g.key), group.ID, group.URL),
			Total:   link.SlotReports,
			Created: g.record.Created(),
			Single:  true,
		})
		if g.waits.times < maxReportWaits && g.awaitLease(grant, MaxGroupWait) {
			return stop
		}
	}
	return proceed
}

// redirectToPage redirects to the page for a topic. The location is only a query, which keeps host and path: browsers
// would read a path that begins with two slashes as a host.
func (g *groupVisit) redirectToPage(topic uint32) flow {
	location := append([]byte(groupQuery("", topic)), g.keptQuery...)
	return g.sendRedirect(statusSeeOther, location, outcomeGroupCode)
}
