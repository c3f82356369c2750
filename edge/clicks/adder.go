package clicks

import (
	"bytes"
	"strconv"

	"suodi/control/protocol/clicks"
	"suodi/edge/click"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// The limits of aggregation in memory.
const (
	// maxAdded is the approximate size of a window's aggregated clicks, in bytes. A larger
	// window ends early.
	maxAdded = 32 << 20
	// maxCampaigns is how many campaigns, the most frequent ones, have their own sums.
	maxCampaigns = 500
)

// adder aggregates the clicks of a window. Most clicks have the same values as a recent one:
// clicks with equal values form a group, whose values are looked up once. Each click is kept
// as a note in the list of its link. Sums are computed from groups and notes when the window
// ends.
type adder struct {
	site     Site
	visited  func(uint32, *Click) // Config.Visited
	pause    func()               // yields to visits
	size     int                  // approximate, in bytes, without texts
	texts    texts
	visitors visitors

	domains map[string]*domain
	domain  *domain // of the last click
	days    []*day
	numbers map[traits]uint32 // of groups
	groups  []group
	values  values
	notes   notes
	headers headers
	rows    *rows // encode the clicks one by one, too; nil: the control plane does not want that
}

// traits are the counted values of a click, except for its slug and visitor. The struct has no
// padding, so that comparing it is fast.
type traits struct {
	attribution
	day                      uint32 // in adder.days
	browser, country, region uint32 // numbers of texts

	status  uint32
	missing bool // the link does not exist
	bot     visit.BotReason
	device  abi.Device

	platform, os, hour, route, share uint8
}

// group is the clicks with the same traits.
type group struct {
	values   []uint32 // numbers in adder.values
	count    uint32
	bot      bool
	subject  *subject // that it counts for, beside the link
	day      *day
	named    uint32   // number of its campaign; 0: none
	campaign *subject // set when sums are computed; nil: no campaign with its own sum
}

// note is a click. The notes of a slug form a linked list, the latest first.
type note struct {
	before  uint32 // index of the previous one, plus 1; 0: none
	within  uint32 // the group, and above groupBits the minute of the hour
	visitor uint32
}

// groupBits is the number of bits for a group: maxAdded keeps them far below.
const groupBits = 26

func (n *note) group() uint32 { return n.within & (1<<groupBits - 1) }

// notes is allocated in pieces, so that growing needs no copying.
type notes struct {
	pieces []*[notesInPiece]note
	count  uint32
}

const notesInPiece = 4096

func (n *notes) at(i uint32) *note { return &n.pieces[i/notesInPiece][i%notesInPiece] }

func newAdder(site Site, pause func()) *adder {
	return &adder{
		site: site, pause: pause, texts: newTexts(), visitors: newVisitors(site),
		domains: map[string]*domain{}, numbers: map[traits]uint32{}, values: newValues(),
	}
}

// isFull reports whether the window should end early.
func (a *adder) isFull() bool { return a.size+a.texts.size > maxAdded }

// sums returns the approximate number of sums.
func (a *adder) sums() (n int) {
	for _, d := range a.days {
		n += len(d.links.names) + 2
	}
	return n
}

// add adds a click that was read from a segment.
func (a *adder) add(c *storedClick, from *segment) {
	name, slug, found := bytes.Cut(c.Key, []byte{0})
	if !found || len(name) == 0 || a.site.Uncounted(c.Address) {
		return
	}
	at, agent, place := a.enter(name, c.Time), a.visitors.agent(c, from, &a.texts), a.visitors.place(&c.Click, &a.texts)
	visitor := uint32(0)
	if c.Bot == visit.NotABot {
		visitor = visitorOf(at.day.key, c.Address, agent)
	}
	t := traits{
		attribution: a.attributionOf(&c.Click), day: at.day.number, hour: uint8(at.hour), browser: agent.browser, country: place.country, region: place.region,
		status: uint32(c.Status), missing: c.Outcome == click.NotFound, bot: c.Bot,
		platform: c.Platform, os: c.OS, device: c.Device, route: c.Route, share: c.Share,
	}
	number, found := a.numbers[t]
	if !found {
		number = a.newGroup(&t, at.day)
	}
	table, most := &at.day.links, maxAdded
	if t.missing {
		table, most = &at.day.absent, maxCounters
	}
	visited := a.slug(table, slug, most)
	// Nothing is counted before this point: the texts of the click may be on a page that
	// cannot be read from disk.
	g := &a.groups[number]
	g.count++
	if g.bot {
		visitor = 0
		visited.bots++
	} else {
		visited.people++
		g.subject.visitors.Add(visitor)
		if a.visited != nil && c.Outcome != click.NotFound {
			if number := a.site.Customer(c.Query); number != 0 {
				a.visited(number, &c.Click)
			}
		}
	}
	visited.last = a.note(note{before: visited.last, within: number | at.minute(c.Time)<<groupBits, visitor: visitor})
}

// note stores a click and returns its index plus 1.
func (a *adder) note(n note) uint32 {
	at := a.notes.count
	if at%notesInPiece == 0 {
		a.notes.pieces = append(a.notes.pieces, new([notesInPiece]note))
		a.size += notesInPiece * 12
	}
	*a.notes.at(at) = n
	a.notes.count++
	return a.notes.count
}

// newGroup creates the group of new traits.
func (a *adder) newGroup(t *traits, today *day) uint32 {
	g := group{subject: &today.total, bot: t.bot != visit.NotABot, day: today, named: t.campaign}
	if t.missing {
		g.subject, g.named = &today.missing, 0
	}
	g.values = append(make([]uint32, 0, 12), a.values.number(hourDimension, uint32(t.hour)))
	put := func(dimension clicks.Dimension, text uint32) {
		if text != 0 {
			g.values = append(g.values, a.values.number(uint32(dimension), text))
		}
	}
	put(clicks.Platform, a.texts.text(a.site.Platform(t.platform)))
	put(clicks.OS, a.texts.text(a.site.Platform(t.os)))
	put(clicks.Browser, t.browser)
	put(clicks.Device, a.texts.text(deviceName(t.device)))
	put(clicks.Country, t.country)
	put(clicks.Region, t.region)
	put(clicks.Language, t.language)
	put(clicks.Referrer, t.referrer)
	put(clicks.Campaign, t.campaign)
	put(clicks.Source, t.source)
	put(clicks.Route, a.texts.text(routeName(t.route, t.share)))
	put(clicks.Status, a.texts.text(strconv.Itoa(int(t.status))))
	if g.bot {
		put(clicks.Bot, a.texts.text(t.bot.String()))
	}
	put(clicks.Group, t.shown)
	number := uint32(len(a.groups))
	g.subject.groups = append(g.subject.groups, number)
	a.groups, a.numbers[*t] = append(a.groups, g), number
	a.size += 270
	return number
}

// deviceName returns the counted value of a device.
func deviceName(device abi.Device) string {
	switch device {
	case abi.DeviceMobile:
		return "mobile"
	case abi.DeviceTablet:
		return "tablet"
	case abi.DeviceDesktop:
		return "desktop"
	}
	return ""
}

// routeName names what chose the destination; empty: the link's own destination.
func routeName(route, share uint8) string {
	switch {
	case route == click.RouteByFilter:
		return "filter"
	case route == click.RouteByButton:
		return "button-" + strconv.Itoa(int(share))
	case route > 0:
		return "route-" + strconv.Itoa(int(route))
	case share > 0:
		return "split-" + strconv.Itoa(int(share))
	}
	return ""
}
