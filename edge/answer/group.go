package answer

import (
	"bytes"
	"cmp"
	"hash/crc32"
	"net/url"
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/edge/click"
)

// groupKey is the query key of the requests that a live code's page makes:
//
//	?_g=code              a group's code, as a picture
//	?_g=code.3            the code of a group with topic 3
//	?_g=open, ?_g=open.3  a redirect to the URL in that code
//	?_g=3                 the page for topic 3
//	?_g=choose            the page to choose a topic
//	?_g=next              the visitor cannot join by the code that was shown
//	?_s=TOPIC             the page for a topic, from the code on its own poster
//
// Topics are identified by a checksum of their text, because they outlive groups.
const groupKey = "_g"

// What a live code's page asks for with groupKey.
const (
	askCode   = "code"
	askOpen   = "open"
	askChoose = "choose"
	askNext   = "next"
)

const (
	// groupCookie begins the name of the cookie with the group that a visitor was shown, as id.since. Since is
	// when the group took its slot, so that the cookie does not match a group that takes the slot later.
	groupCookie = "suodi-group-"
	// skippedCookie begins the name of the cookie with the ids of the groups that the visitor could not join, each
	// after a hyphen and the latest last.
	skippedCookie  = "suodi-passed-"
	skippedSeconds = 60 * 60
	maxSkipped     = 8
)

// MaxGroupWait is how long a visit waits in all to find a group with free places. Full groups are discovered one after
// the other.
const MaxGroupWait = 3 * time.Second

// groupVisit is a visit to a live code.
type groupVisit struct {
	*visit
	code link.LiveCode

	ask       []byte   // the value of groupKey, without a topic; nil: the visitor has just arrived
	topic     uint32   // chosen by the visitor, or that of the group that was shown; 0: none
	byPoster  bool     // the visitor came by the poster of one topic, so others are not offered
	keptGroup uint32   // the group that the visitor was shown, if its code still works; 0: none
	skipped   []uint32 // the groups that the visitor could not join, the latest last
	// keptQuery is appended to the queries of the page: a pass, which then works without cookies, and where the visitor
	// found the link.
	keptQuery []byte

	// What is true of the groups whose codes work.
	hasTopics  bool // some have a topic
	opensByTap bool // a tap opens every code
	allWeChat  bool // WeChat reads every code when it is pressed
}

// showGroup answers visits to live codes: with the page, which is the same for everybody and takes no place, and with
// the code on it, which takes one. If no group is open, or the live code is closed, the visit proceeds to the link's
// destination.
func (v *visit) showGroup() flow {
	code, isLiveCode := v.record.LiveCode()
	if !isLiveCode || v.isLinkOver() {
		return proceed
	}
	g := &groupVisit{visit: v, code: code}
	if !g.mayEnter() {
		return proceed
	}
	g.readTopic()
	g.readCookies()
	g.surveyGroups()
	switch string(g.ask) {
	case askNext:
		return g.skipGroup()
	case askCode, askOpen:
		return g.answerCode()
	}
	return g.showLivePage()
}

// readTopic reads what the visitor asks for, and for which of the groups' topics.
func (g *groupVisit) readTopic() {
	chosen, poster, source := g.readQuery()
	poster = string(g.record.CurrentTopic([]byte(poster)))
	for group := g.code.Slots(); group.Next(); {
		if topicOf(group.Topic) == chosen {
			g.topic = chosen
		}
		if len(group.Topic) > 0 && string(group.Topic) == poster {
			g.byPoster = true
		}
	}
	if g.byPoster {
		g.topic = topicOf([]byte(poster))
		source = []byte("&" + click.PlacementKey + "=" + url.QueryEscape(poster))
	}
	g.keptQuery = append(g.keptQuery, source...)
}

// readQuery sets what the visitor asks for. It returns the topic and the poster that the query names, and the
// parameters that say where the visitor found the link, each after an ampersand.
func (g *groupVisit) readQuery() (topic uint32, poster string, source []byte) {
	for p := parametersOf(g.query); p.next(); {
		name := string(p.name())
		if name == groupKey && g.ask == nil {
			ask, digits, _ := bytes.Cut(p.value(), []byte{'.'})
			if len(digits) == 0 {
				digits = ask
			}
			g.ask = ask
			topic = parseID(digits)
		}
		if name == click.PlacementKey {
			poster, _ = url.QueryUnescape(string(p.value())) // it is empty if it is malformed
		}
		if name == click.PlacementKey || name == click.SourceKey {
			source = keepParameter(source, p.pair)
		}
	}
	return topic, poster, source
}

// readCookies reads which groups the visitor could not join, and which was shown last.
func (g *groupVisit) readCookies() {
	if g.trace == nil {
		for digits := range bytes.SplitSeq(g.linkCookie(skippedCookie), []byte{'-'}) {
			if id := parseID(digits); id != 0 {
				g.skipped = append(g.skipped, id)
			}
		}
	}
	id, since, _ := bytes.Cut(g.linkCookie(groupCookie), []byte{'.'})
	shownID, shownSince := parseID(id), parseID(since)
	for group := g.code.Slots(); group.Next(); {
		if group.ID != shownID || group.Since != shownSince || !g.works(&group) {
			continue
		}
		g.topic = cmp.Or(g.topic, topicOf(group.Topic))
		if g.isForVisitor(&group) { // else the visitor has chosen another topic since
			g.keptGroup = group.ID
		}
	}
}

// surveyGroups finds out what the page can say about all codes that work.
func (g *groupVisit) surveyGroups() {
	g.opensByTap, g.allWeChat = true, true
	for group := g.code.Slots(); group.Next(); {
		if g.works(&group) {
			g.hasTopics = g.hasTopics || len(group.Topic) > 0
			g.opensByTap = g.opensByTap && !needsScan(group.URL)
			g.allWeChat = g.allWeChat && isWeChat(group.URL)
		}
	}
}

// topicOf returns the identifier of a topic; 0: none.
func topicOf(text []byte) uint32 {
	if len(text) == 0 {
		return 0
	}
	return max(1, crc32.ChecksumIEEE(text))
}

// topicName returns the text of the visitor's topic, or nothing.
func (g *groupVisit) topicName() string {
	for group := g.code.Slots(); g.topic != 0 && group.Next(); {
		if topicOf(group.Topic) == g.topic {
			return string(group.Topic)
		}
	}
	return ""
}

// needsScan reports whether a browser cannot open a code's URL: WeChat groups can only be joined by scanning the code.
func needsScan(codeURL []byte) bool {
	return bytes.HasPrefix(codeURL, []byte("https://weixin.qq.com/")) ||
		bytes.HasPrefix(codeURL, []byte("https://u.wechat.com/"))
}

// isWeChat reports whether WeChat reads a code when it is pressed, as it does those of WeCom.
func isWeChat(codeURL []byte) bool {
	return needsScan(codeURL) || bytes.HasPrefix(codeURL, []byte("https://work.weixin.qq.com/"))
}

// works reports whether a group's code has neither expired nor been blocked.
func (g *groupVisit) works(group *link.SlotReader) bool {
	expired := group.Ends != 0 && g.now().Unix() >= group.Ends
	return !expired && g.blockedBy(group.URL) == nil
}

// isForVisitor reports whether a group has the visitor's topic. Groups without a topic are for everybody.
func (g *groupVisit) isForVisitor(group *link.SlotReader) bool {
	return len(group.Topic) == 0 || topicOf(group.Topic) == g.topic
}

func (g *groupVisit) hasSkipped(group *link.SlotReader) bool {
	return slices.Contains(g.skipped, group.ID)
}

// takesPlace reports whether the visit counts as somebody who joins.
func (g *groupVisit) takesPlace() bool { return g.trace == nil && g.countsForQuota() }

// isLimited reports whether a group's places are counted.
func isLimited(group *link.SlotReader) bool { return group.Size != 0 || group.Daily != 0 }

// mayHavePlaces reports whether a group is open and not known to be full. Full groups are checked again from time to
// time, because other edges may return places.
func (g *groupVisit) mayHavePlaces(group *link.SlotReader) bool {
	switch {
	case !g.works(group), group.Size != 0 && group.Places() == 0:
		return false
	case !isLimited(group):
		return true
	}
	demand := g.placeDemand(group)
	if !g.config.Leases.UsedUp(demand) {
		return true
	}
	if g.takesPlace() {
		g.config.Leases.Recheck(demand, g.answerer.now())
	}
	return false
}

// placeDemand returns the demand for a place in a limited group.
func (g *groupVisit) placeDemand(group *link.SlotReader) Demand {
	key, created := bytes.Clone(g.key), g.record.Created()
	if group.Daily != 0 {
		day := link.DayOf(g.now().In(g.domain.location))
		return Demand{Key: link.AppendDaily(key, group.ID, uint32(day)), Total: uint64(group.Daily), Created: created}
	}
	// The key contains when the members were last counted, so that each count begins a new stock of places.
	return Demand{Key: link.AppendPlaces(key, group.ID, group.Counted), Total: uint64(group.Places()), Created: created}
}
