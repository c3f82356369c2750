package clicks

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"time"

	"suodi/control/protocol/clicks"
)

// subject collects the counts of a sum for something other than a link.
type subject struct {
	groups   []uint32    // of its clicks
	slugs    clicks.List // the most frequent
	visitors clicks.Visitors
}

// manySlugs is how many slugs a subject collects before it drops all but the most frequent.
const manySlugs = 1024

// visited counts clicks of a slug. All clicks of a slug are counted consecutively, so the slugs
// that remain in the end are the most frequent of all.
func (s *subject) visited(name string, count clicks.Count) {
	n := len(s.slugs.Values)
	if n > 0 && s.slugs.Values[n-1].Name == name {
		s.slugs.Values[n-1].Add(count)
		return
	}
	if n >= manySlugs {
		s.slugs.Shorten()
	}
	s.slugs.Values = append(s.slugs.Values, clicks.Value{Name: name, Count: count})
}

// countOf returns a count of n people or bots.
func countOf(n uint32, bots bool) clicks.Count {
	if bots {
		return clicks.Count{Bots: uint64(n)}
	}
	return clicks.Count{People: uint64(n)}
}

// windowEncoder computes and encodes the sums of a window.
type windowEncoder struct {
	*adder
	all   []byte
	ranks []uint32 // of values, ordered by dimension, then name
	here  []uint32 // clicks of the current link, by group
	work  int      // since the last pause
	most  int      // work between two pauses

	// Buffers that are reused for each sum.
	sum      []byte
	text     []byte // of a row
	tally    tally
	visitors clicks.Visitors
	groups   []uint32 // of the current link's clicks
	sorted   []uint64
	listed   []clicks.Value
	lists    [clicks.Dimensions]clicks.List
}

// newWindowEncoder returns an encoder for the clicks aggregated so far.
func newWindowEncoder(a *adder) *windowEncoder {
	s := &windowEncoder{adder: a, here: make([]uint32, len(a.groups)), ranks: make([]uint32, len(a.values.all))}
	all := a.sums()*workOfSum + int(a.notes.count)*workOfNote
	s.most = min(max(all/pausesInWindow, shortStep), longStep)
	s.tally.places = make([]uint32, len(a.values.all))
	texts := make([]uint32, len(a.texts.names))
	for rank, name := range s.inOrder(a.texts.names) {
		texts[name.index] = uint32(rank)
	}
	for i, value := range a.values.all {
		dimension, number := value>>dimensionShift, value&(1<<dimensionShift-1)
		if dimension != hourDimension {
			number = texts[number]
		}
		s.ranks[i] = dimension<<dimensionShift | number
	}
	return s
}

// The approximate cost of computing sums, in nanoseconds, and the work between two pauses. Visits on
// the same core wait for a step, but a pause takes a millisecond: only large windows get long steps.
const (
	workOfNote     = 80
	workOfSum      = 1000
	shortStep      = 100_000
	longStep       = 1_000_000
	pausesInWindow = 300
)

// addWork records work, and yields to visits when enough was done.
func (s *windowEncoder) addWork(work int) {
	if s.work += work; s.work > s.most {
		s.work = 0
		s.pause()
	}
}

// pause yields to visits. It sleeps, because with a single processor a goroutine that only
// yields runs again before the network is polled.
func pause() { time.Sleep(50 * time.Microsecond) }

// encode returns the sums sorted by their heads, each preceded by its length as a varint. The
// adder must not be used afterwards.
func (a *adder) encode() []byte {
	s := newWindowEncoder(a)
	s.addCampaigns()
	slices.SortFunc(a.days, (*day).before)
	for rest := a.days; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].day == rest[0].day {
			n++
		}
		s.appendDay(rest[:n])
		rest = rest[n:]
	}
	return s.all
}

// addCampaigns counts the clicks of the most frequent campaigns, which have their own sums.
// Visitors can invent any number of campaigns; the others are only in the domain's sum.
func (s *windowEncoder) addCampaigns() {
	clicked := map[uint32]uint32{}
	for i := range s.adder.groups {
		if g := &s.adder.groups[i]; g.named != 0 {
			clicked[g.named] += g.count
		}
		s.addWork(workOfNote)
	}
	if len(clicked) == 0 {
		return
	}
	if len(clicked) > maxCampaigns {
		numbers := slices.SortedFunc(maps.Keys(clicked), func(x, y uint32) int {
			return cmp.Or(cmp.Compare(clicked[y], clicked[x]), cmp.Compare(x, y))
		})
		for _, number := range numbers[maxCampaigns:] {
			delete(clicked, number)
		}
	}
	for i := range s.adder.groups {
		if g := &s.adder.groups[i]; clicked[g.named] > 0 {
			g.campaign = g.day.campaign(s.texts.names[g.named])
			g.campaign.groups = append(g.campaign.groups, uint32(i))
		}
		s.addWork(workOfNote)
	}
	for i := range s.notes.count {
		n := s.notes.at(i)
		if g := &s.adder.groups[n.group()]; g.campaign != nil && !g.bot {
			g.campaign.visitors.Add(n.visitor)
		}
		s.addWork(workOfNote)
	}
}

// addLinks counts the visited links of a day.
func (s *windowEncoder) addLinks(to *subject, d *day) {
	for name, link := range d.links.each {
		if name != "" { // not the bare domain
			to.visited(name, link.count())
		}
		s.addWork(workOfNote)
	}
}

// addAbsent counts the visited missing slugs of a day.
func (s *windowEncoder) addAbsent(to *subject, d *day) {
	for name, slug := range d.absent.each {
		if name != "" {
			to.visited(name, slug.count())
		} else {
			to.slugs.Other.Add(slug.count())
		}
	}
}

// appendDay appends the sums of a day for several domains.
func (s *windowEncoder) appendDay(domains []*day) {
	for _, d := range domains {
		if len(d.links.names) > 0 {
			s.addLinks(&d.total, d)
			s.appendSubject(clicks.OfDomain, d, "", &d.total)
		}
	}
	for _, d := range domains {
		s.appendLinks(d)
	}
	for _, d := range domains {
		names := make([]string, 0, len(d.campaigns))
		for name := range d.campaigns {
			names = append(names, name)
		}
		slices.Sort(names)
		for _, name := range names {
			s.appendSubject(clicks.OfCampaign, d, name, d.campaigns[name])
		}
	}
	for _, d := range domains {
		if len(d.absent.names) > 0 {
			s.addAbsent(&d.missing, d)
			s.appendSubject(clicks.OfMissing, d, "", &d.missing)
		}
	}
	if s.rows != nil {
		s.appendRows(domains)
	}
}

// appendLinks appends the sums of a domain's links.
func (s *windowEncoder) appendLinks(d *day) {
	last := make([]uint32, len(d.links.names)) // notes of the links, by name
	for _, link := range d.links.each {
		last[link.name] = link.last
	}
	for _, place := range s.inOrder(d.links.names) {
		if name := d.links.names[place.index]; name != "" { // not the bare domain
			s.appendLink(d, name, last[place.index])
		}
	}
}

// appendLink appends the sum of a link, given its last note.
func (s *windowEncoder) appendLink(d *day, name string, last uint32) {
	s.visitors.Reset()
	for at := last; at != 0; {
		n := s.notes.at(at - 1)
		number := n.group()
		if s.here[number] == 0 {
			s.groups = append(s.groups, number)
		}
		s.here[number]++
		if !s.adder.groups[number].bot {
			s.visitors.Add(n.visitor)
		}
		at = n.before
		s.addWork(workOfNote)
	}
	s.tally.reset()
	for _, number := range s.groups {
		g, here := &s.adder.groups[number], s.here[number]
		s.tally.count(g, here, &s.values)
		if g.campaign != nil {
			g.campaign.visited(name, countOf(here, g.bot))
		}
		s.here[number] = 0
	}
	s.groups = s.groups[:0]
	s.append(clicks.OfLink, d, name, s.body(&s.visitors, clicks.List{}))
}

func (s *windowEncoder) appendSubject(kind clicks.Kind, d *day, name string, of *subject) {
	if len(of.slugs.Values) > clicks.MaxValues || of.slugs.Other != (clicks.Count{}) {
		of.slugs.Shorten()
	}
	slices.SortFunc(of.slugs.Values, func(a, b clicks.Value) int { return strings.Compare(a.Name, b.Name) })
	of.slugs.Dimension = clicks.Slug
	s.tally.reset()
	for _, number := range of.groups {
		if g := &s.adder.groups[number]; g.count > 0 { // 0 if its first click was on a lost page
			s.tally.count(g, g.count, &s.values)
		}
		s.addWork(workOfNote)
	}
	s.append(kind, d, name, s.body(&of.visitors, of.slugs))
}

// append appends a sum, preceded by its length.
func (s *windowEncoder) append(kind clicks.Kind, d *day, name string, body *clicks.Body) {
	b := append(s.sum[:0], byte(d.day>>8), byte(d.day), byte(kind))
	b = append(append(append(append(b, d.domain...), 0), name...), 0)
	s.sum = body.Append(b)
	s.appendEncoded()
	s.addWork(workOfSum)
}

// appendEncoded appends the encoded sum, or a block of rows.
func (s *windowEncoder) appendEncoded() {
	if need := binary.MaxVarintLen32 + len(s.sum); need > cap(s.all)-len(s.all) { // doubled: allocating costs more than everything else here
		s.all = slices.Grow(s.all, len(s.all)+need)
	}
	s.all = append(binary.AppendUvarint(s.all, uint64(len(s.sum))), s.sum...)
}

// body converts the tally to a sum's body, valid until the next call.
func (s *windowEncoder) body(visitors *clicks.Visitors, slugs clicks.List) *clicks.Body {
	b := &clicks.Body{Visitors: *visitors}
	s.listed = slices.Grow(s.listed[:0], len(s.tally.counters))
	b.Lists = s.lists[:0]
	for _, place := range s.inPlace(s.tally.counters) {
		c := s.tally.counters[uint32(place)]
		value, count := s.values.all[c.value], clicks.Count{People: uint64(c.people), Bots: uint64(c.bots)}
		dimension, number := clicks.Dimension(value>>dimensionShift), value&(1<<dimensionShift-1)
		if dimension == hourDimension {
			b.Hours[number] = count
			continue
		}
		if n := len(b.Lists); n == 0 || b.Lists[n-1].Dimension != dimension {
			b.Lists = append(b.Lists, clicks.List{Dimension: dimension, Values: s.listed[len(s.listed):len(s.listed)]})
		}
		list := &b.Lists[len(b.Lists)-1]
		if number == other {
			list.Other = count
			continue
		}
		s.listed = append(s.listed, clicks.Value{Name: s.texts.names[number], Count: count})
		list.Values = list.Values[:len(list.Values)+1]
	}
	for i := range b.Lists {
		if len(b.Lists[i].Values) > clicks.MaxValues {
			b.Lists[i].Shorten()
		}
	}
	if len(slugs.Values) > 0 || slugs.Other != (clicks.Count{}) {
		at, _ := slices.BinarySearchFunc(b.Lists, slugs.Dimension, func(l clicks.List, d clicks.Dimension) int { return cmp.Compare(l.Dimension, d) })
		b.Lists = slices.Insert(b.Lists, at, slugs)
	}
	return b
}

// inPlace returns the indexes of counters, in the lower halves, sorted by dimension and name.
func (s *windowEncoder) inPlace(counters []counter) []uint64 {
	s.sorted = s.sorted[:0]
	for i, c := range counters {
		s.sorted = append(s.sorted, uint64(s.ranks[c.value])<<32|uint64(i))
	}
	slices.Sort(s.sorted)
	return s.sorted
}
