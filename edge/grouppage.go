package edge

import (
	"bytes"
	"strconv"

	"github.com/valyala/fasthttp"

	"suodi/control/protocol/link"
	"suodi/edge/page"
)

// showCode shows the page while a group is open that may have places, or else one that the
// visitor could not join: that is better than none.
func (g *groupVisit) showCode() bool {
	title, notice := g.code.Texts()
	data := page.Data{Lang: g.lang(), Title: string(title), Text: string(notice), WeChat: g.weChat, Pass: string(g.pass)}
	g.setCard(&data)
	if g.topics && !g.branch && (g.topic == 0 || string(g.ask) == "choose") {
		var topics []page.Choice
		for s := g.code.Slots(); s.Next(); {
			if len(s.Topic) > 0 && !hasTopic(topics, s.Topic) && (g.hasPassed(s.ID) && g.works(&s) || g.mayHavePlaces(&s)) {
				topics = append(topics, page.Choice{Text: string(s.Topic), Query: groupQuery("", topicOf(s.Topic)) + string(g.pass)})
			}
		}
		if len(topics) > 0 {
			data.Choices = page.NewChoices(topics)
			return g.show(page.Live, g.pageAnswer(), data)
		}
	}
	found := false
	for s := g.code.Slots(); s.Next(); {
		switch {
		case !g.isFor(&s):
		case g.hasPassed(s.ID):
			data.Again = data.Again || g.works(&s)
		case s.ID == g.kept, g.mayHavePlaces(&s):
			found = true
		}
	}
	if data.Again = data.Again && !found; !data.Again && !found {
		if g.branch {
			g.farewell = g.pageAnswer()
		}
		return true
	}
	data.Code = groupQuery("code", g.topic)
	if g.open {
		data.Join = groupQuery("open", g.topic)
	}
	if g.topics && !g.branch {
		data.Choose = groupQuery("choose", 0)
	}
	return g.show(page.Live, g.pageAnswer(), data)
}

// pageAnswer makes the page count as a click on the visitor's first request, and not on
// later steps.
func (g *groupVisit) pageAnswer() answer {
	if g.ask != nil {
		return answerGroupCode
	}
	return answerGroup
}

func hasTopic(topics []page.Choice, topic []byte) bool {
	for _, t := range topics {
		if t.Text == string(topic) {
			return true
		}
	}
	return false
}

func groupQuery(ask string, topic uint32) string {
	query := "?" + groupKey + "=" + ask
	if topic != 0 {
		if ask != "" {
			query += "."
		}
		query += strconv.FormatUint(uint64(topic), 10)
	}
	return query
}

// answerCode answers with the code of the visitor's group, or of the first group with a
// free place, which is taken. Without one, it is the code of a group that the visitor could
// not join, or else a code with the link's destination.
func (g *groupVisit) answerCode() bool {
	counted := g.takesPlace()
	shown := g.findGroup(g.kept)
	for s := g.code.Slots(); shown == nil && s.Next(); {
		if !g.isFor(&s) || g.hasPassed(s.ID) || !g.mayHavePlaces(&s) {
			continue
		}
		if (s.Size != 0 || s.Daily != 0) && counted {
			result, _, c := g.server.leases.take(g.places(&s), g.server.now())
			if result == leasePending && g.waits.may(maxGroupWait) {
				g.awaitedLease = c
				return false
			}
			if result != leaseTaken {
				continue
			}
		}
		shown = &s
	}
	for one := range bytes.SplitSeq(g.passed, []byte{'-'}) { // it took a place when it was first shown
		if shown == nil {
			shown = g.findGroup(parseGroup(one))
		}
	}
	url := g.record.Destination()
	if shown != nil {
		url = shown.URL
	}
	url = g.fillSource(url)
	if shown != nil && counted {
		value := strconv.AppendUint(nil, uint64(shown.ID), 10)
		value = strconv.AppendUint(append(value, '.'), uint64(shown.Since), 10)
		g.setCookie(groupCookie, value, int(g.code.Keep().Seconds()))
		g.rememberShown(shown.ID)
	}
	if string(g.ask) == "open" {
		return g.redirectTo(url, answerGroupCode)
	}
	picture, err := g.server.codes.picture(url)
	if err != nil {
		return g.sendEmpty(fasthttp.StatusNotFound, answerGroupCode) // too long for a code: the page also has text
	}
	g.sendEmpty(fasthttp.StatusOK, answerGroupCode)
	g.ctx.Response.Header.SetContentType("image/png")
	g.ctx.Response.SetBodyRaw(picture)
	return false
}

// findGroup returns a group by its id if it is for this visitor and its code works, else
// nil.
func (g *groupVisit) findGroup(id uint32) *link.SlotReader {
	for s := g.code.Slots(); id != 0 && s.Next(); {
		if s.ID == id && g.isFor(&s) && g.works(&s) {
			return &s
		}
	}
	return nil
}
