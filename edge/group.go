package edge

import (
	"bytes"
	"hash/crc32"
	"net/url"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"suodi/control/protocol/link"
	counted "suodi/edge/click"
)

// groupKey is the query key of the requests that a live code's page makes:
//
//	?_g=code       a group's code, as a picture
//	?_g=code.3     the code of a group with topic 3
//	?_g=open, ?_g=open.3  a redirect to the URL in that code
//	?_g=3          the page for topic 3
//	?_g=choose     the page to choose a topic
//	?_g=next       the visitor cannot join by the code that was shown
//	?_s=TOPIC      the page for a topic, from the code on its own poster
//
// Topics are identified by a checksum of their text, as they outlive groups.
const groupKey = "_g"

const (
	// groupCookie begins the name of the cookie with the group that a visitor was shown, as
	// id.since, and passedCookie that of the cookie with the ids of the groups that the
	// visitor could not join, the latest last.
	groupCookie   = "suodi-group-"
	passedCookie  = "suodi-passed-"
	passedSeconds = 60 * 60
	maxPassed     = 8
	// maxGroupWait is how long a visit waits in total to find a group with free places. Full
	// groups are discovered one after the other.
	maxGroupWait = 3 * time.Second
)

// groupVisit is a visit to a live code.
type groupVisit struct {
	*visitState
	code   link.LiveCode
	passed []byte // the ids in passedCookie, each after a hyphen
	kept   uint32 // the group that the visitor was shown, if its code still works; 0: none
	ask    []byte // the value of groupKey
	topic  uint32 // chosen by the visitor, or that of the group that was shown; 0: none
	topics bool   // some open groups have a topic
	branch bool   // the visitor came by the poster of one topic: others are not offered
	open   bool   // every code can be opened by a tap
	weChat bool   // WeChat reads every code when it is pressed
	pass   []byte // appended to the queries of the page: a pass, which then works without cookies, and where the visitor found the link
}

// showGroup answers visits to live codes: with the page, which is the same for everybody and
// takes no place, and with the code on it, which takes one. If no group is open, or the live
// code is closed, the visit continues to the link's destination.
func (v *visitState) showGroup() bool {
	code, ok := v.record.LiveCode()
	if !ok || v.isOver() {
		return true
	}
	g := &groupVisit{visitState: v, code: code}
	if !g.mayEnter() {
		return true
	}
	g.read()
	switch string(g.ask) {
	case "next":
		return g.passOn()
	case "code", "open":
		return g.answerCode()
	}
	return g.showCode()
}

// read reads the request and the group that the visitor was shown before.
func (g *groupVisit) read() {
	chosen, poster, source := uint32(0), "", []byte(nil)
	for p := (params{rest: g.query}); p.next(); {
		_, value, _ := bytes.Cut(p.param, []byte{'='})
		switch string(p.name()) {
		case groupKey:
			if g.ask != nil {
				continue
			}
			ask, topic, _ := bytes.Cut(value, []byte{'.'})
			if g.ask = ask; len(topic) == 0 {
				topic = ask
			}
			chosen = parseGroup(topic)
		case counted.PlacementKey:
			poster, _ = url.QueryUnescape(string(value)) // empty if it is malformed
		}
		if name := string(p.name()); (name == counted.PlacementKey || name == "utm_source") && len(source)+len(p.param) < maxKept {
			source = append(append(source, '&'), p.param...)
		}
	}
	if g.trace == nil {
		g.passed = bytes.Clone(g.cookie(passedCookie))
	}
	id, since, _ := bytes.Cut(g.cookie(groupCookie), []byte{'.'})
	kept, keptTopic := uint32(0), uint32(0)
	g.open, g.weChat = true, true
	for s := g.code.Slots(); s.Next(); {
		topic := topicOf(s.Topic)
		if g.works(&s) {
			g.topics = g.topics || topic != 0
			g.open, g.weChat = g.open && !needsScan(s.URL), g.weChat && isWeChat(s.URL)
			if s.ID == parseGroup(id) && s.Since == parseGroup(since) {
				kept, keptTopic = s.ID, topic
			}
		}
		if topic == chosen {
			g.topic = topic
		}
		g.branch = g.branch || topic != 0 && string(s.Topic) == poster
	}
	if g.branch {
		g.topic = topicOf([]byte(poster))
		g.pass = append(g.pass, "&"+counted.PlacementKey+"="+url.QueryEscape(poster)...)
	} else {
		g.pass = append(g.pass, source...)
	}
	if g.topic == 0 {
		g.topic = keptTopic
	}
	if keptTopic == 0 || keptTopic == g.topic { // unless the visitor has chosen another topic since
		g.kept = kept
	}
}

func parseGroup(digits []byte) uint32 {
	n, err := strconv.ParseUint(string(digits), 10, 32)
	if err != nil {
		return 0
	}
	return uint32(n)
}

// topicOf returns the identifier of a topic; 0: none.
func topicOf(text []byte) uint32 {
	if len(text) == 0 {
		return 0
	}
	return max(1, crc32.ChecksumIEEE(text))
}

// needsScan reports whether a browser cannot open a code's URL: WeChat groups can only be
// joined by scanning the code.
func needsScan(url []byte) bool {
	return bytes.HasPrefix(url, []byte("https://weixin.qq.com/")) || bytes.HasPrefix(url, []byte("https://u.wechat.com/"))
}

// isWeChat reports whether WeChat reads a code when it is pressed, as it does codes of
// WeCom.
func isWeChat(url []byte) bool {
	return needsScan(url) || bytes.HasPrefix(url, []byte("https://work.weixin.qq.com/"))
}

// works reports whether a group's code is still valid.
func (g *groupVisit) works(s *link.SlotReader) bool {
	return (s.Ends == 0 || g.now() < s.Ends) && !g.isBlockedCode(s.URL)
}

func (g *groupVisit) hasPassed(id uint32) bool {
	for one := range bytes.SplitSeq(g.passed, []byte{'-'}) {
		if len(one) > 0 && parseGroup(one) == id {
			return true
		}
	}
	return false
}

func (g *groupVisit) isBlockedCode(url []byte) bool {
	set := g.server.blocked.Load()
	if set == nil {
		return false
	}
	rule, _, _ := set.Match(url)
	return rule != nil
}

// isFor reports whether a group matches the visitor's topic. Groups without a topic are for
// everybody.
func (g *groupVisit) isFor(s *link.SlotReader) bool {
	return len(s.Topic) == 0 || topicOf(s.Topic) == g.topic
}

// mayHavePlaces reports whether a group is open and not known to be full. Full groups are
// checked again from time to time, because other edges may return places.
func (g *groupVisit) mayHavePlaces(s *link.SlotReader) bool {
	switch {
	case !g.works(s), s.Size != 0 && s.Places() == 0:
		return false
	case s.Size == 0 && s.Daily == 0:
		return true
	}
	places := g.places(s)
	if !g.server.leases.usedUp(places) {
		return true
	}
	if c := g.server.leases.get(places.key); c != nil && g.takesPlace() {
		now := g.server.now()
		c.seenAt.Store(now.Unix())
		g.server.leases.ask(c, places, now.UnixNano())
	}
	return false
}

func (g *groupVisit) places(s *link.SlotReader) leaseDemand {
	if s.Daily != 0 {
		day := link.DayOf(time.Unix(g.now(), 0).In(g.domain.location))
		return leaseDemand{key: link.AppendDaily(bytes.Clone(g.key), s.ID, uint32(day)), total: uint64(s.Daily), created: g.record.Created()}
	}
	key := link.AppendPlaces(bytes.Clone(g.key), s.ID, s.Counted)
	return leaseDemand{key: key, total: uint64(s.Places()), created: g.record.Created()}
}

// passOn counts that the visitor could not join by the code that was shown, and redirects to
// the page, which then shows another group's code, if one is open. The location is only a query,
// which keeps host and path: browsers would read a path that begins with two slashes as a host.
func (g *groupVisit) passOn() bool {
	to := []byte("?" + groupKey + "=")
	if g.kept == 0 || !g.takesPlace() {
		return g.seePage(to)
	}
	for s := g.code.Slots(); s.Next(); {
		if s.ID != g.kept || g.hasPassed(s.ID) { // each visitor is counted once
			continue
		}
		report := leaseDemand{
			key: link.AppendReports(bytes.Clone(g.key), s.ID, s.URL), total: link.SlotReports, created: g.record.Created(), single: true,
		}
		if result, _, c := g.server.leases.take(report, g.server.now()); result == leasePending && g.waits.times < 2 && g.waits.may(maxGroupWait) {
			g.awaitedLease = c
			return false
		}
	}
	var passed []byte
	for one := range bytes.SplitSeq(g.passed, []byte{'-'}) {
		if id := parseGroup(one); id != 0 && id != g.kept {
			passed = strconv.AppendUint(append(passed, '-'), uint64(id), 10)
		}
	}
	if bytes.Count(passed, []byte{'-'}) >= maxPassed {
		passed = passed[1+bytes.IndexByte(passed[1:], '-'):]
	}
	g.setCookie(passedCookie, strconv.AppendUint(append(passed, '-'), uint64(g.kept), 10), passedSeconds)
	g.setCookie(groupCookie, nil, 0)
	if g.topic != 0 {
		to = strconv.AppendUint(to, uint64(g.topic), 10)
	}
	return g.seePage(to)
}

// takesPlace reports whether the visit counts: fetches by programs, previews and prefetching
// browsers do not.
func (g *groupVisit) takesPlace() bool {
	return g.trace == nil && !g.preview && !g.claims.prefetch && g.isCounted()
}

func (g *groupVisit) seePage(to []byte) bool {
	g.ctx.Response.Header.SetCanonical(headerLocation, append(to, g.pass...))
	return g.sendEmpty(fasthttp.StatusSeeOther, answerGroupCode)
}
