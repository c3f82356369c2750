package details

import (
	"cmp"
	"encoding/binary"
	"maps"
	"math/bits"
	"runtime"
	"slices"
	"strings"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
)

// Answer has the clicks that a question selects.
type Answer struct {
	// Days are those of domains. Visitors are with only one domain of each day, and lists in none.
	Days map[clicks.Head]*Day
	// Lists are the clicks by the values of each wanted dimension, which may include clicks.Rest. Slugs follow their domain and 0.
	Lists [clicks.Dimensions]map[string]*clicks.Count
	// Total is how many clicks on the links there are, whether the filter selects them or not.
	Total uint64

	links map[link.Domain][]linkCount // in order of their slugs; merge puts them into lists
}

func newAnswer() *Answer {
	return &Answer{Days: map[clicks.Head]*Day{}, links: map[link.Domain][]linkCount{}}
}

// size returns about how many bytes of memory the answer takes.
func (a *Answer) size() (bytes int) {
	for _, day := range a.Days {
		bytes += 10<<10 + 16*len(day.Minutes) // most of it are visitors
	}
	for _, values := range a.Lists {
		for value := range values {
			bytes += 64 + len(value)
		}
	}
	return bytes
}

// Day is a day of a domain.
type Day struct {
	clicks.Body
	Minutes []clicks.Count // of the day, if wanted
}

// The dimensions that are counted together, as somebody who asks for one often wants the others as well.
const (
	ofVisitors = 1<<clicks.Platform | 1<<clicks.OS | 1<<clicks.Browser | 1<<clicks.Device | 1<<clicks.Bot | 1<<clicks.Country | 1<<clicks.Region | 1<<clicks.Language
	ofColumns  = 1<<clicks.Referrer | 1<<clicks.Campaign | 1<<clicks.Source | 1<<clicks.Route | 1<<clicks.Group | 1<<clicks.Status
	ofLinks    = 1 << clicks.Slug
	// AllLists wants the values of all dimensions.
	AllLists = ofVisitors | ofColumns | ofLinks
)

// maxValues is how many values of a dimension an answer tells apart.
const maxValues = 1 << 19

// wide returns the lists that are counted together with some. Those of visitors cost nothing beside totals.
func wide(lists uint32) (all uint32) {
	if lists == 0 {
		return ofVisitors
	}
	for _, some := range [...]uint32{ofVisitors, ofColumns, ofLinks} {
		if lists&some != 0 {
			all |= some
		}
	}
	return all
}

// A pair is a number of people, and above 32 bits one of bots.
func unpair(n uint64) clicks.Count { return clicks.Count{People: n & (1<<32 - 1), Bots: n >> 32} }

// add counts clicks with a text of a table.
func (a *Answer) add(lists uint32, table int, text string, pair uint64) {
	if pair == 0 {
		return
	}
	clicks.RowValues(table, text, func(d clicks.Dimension, value string) {
		if value != "" && lists>>d&1 != 0 {
			a.count(d, value, unpair(pair))
		}
	})
}

func (a *Answer) count(d clicks.Dimension, value string, more clicks.Count) {
	if a.Lists[d] == nil {
		a.Lists[d] = map[string]*clicks.Count{}
	}
	count := a.Lists[d][value]
	if count == nil && len(a.Lists[d]) > maxValues && d != clicks.Slug {
		value = clicks.Rest
		count = a.Lists[d][value]
	}
	if count == nil {
		count = &clicks.Count{}
		a.Lists[d][strings.Clone(value)] = count
	}
	count.Add(more)
}

// merge adds an answer about other days.
func (a *Answer) merge(other *Answer) {
	maps.Copy(a.Days, other.Days)
	a.Total += other.Total
	for domain, links := range other.links {
		for i := range links {
			if links[i].slug != "" { // not the bare domain
				a.count(clicks.Slug, string(domain)+"\x00"+links[i].slug, links[i].Count)
			}
		}
	}
	for d, values := range other.Lists {
		if a.Lists[d] == nil {
			a.Lists[d] = values
			continue
		}
		for value, count := range values {
			a.count(clicks.Dimension(d), value, *count)
		}
	}
}

// addDay counts the selected clicks of a day.
func (a *Answer) addDay(s *scan, day clicks.Day, parts []*part) {
	visitors, last := clicks.Visitors{}, (*Day)(nil)
	for _, p := range parts {
		a.Total += s.choose(day, p)
		runtime.Gosched() // others wait for a millisecond or two
		total := uint64(0)
		if s.Lists&ofVisitors != 0 {
			s.visits, s.rounds = slices.Grow(s.visits[:0], len(p.hashes))[:len(p.hashes)], s.rounds[:0]
			clear(s.visits)
		}
		clear(s.bots[:(len(p.clicks)+63)>>6])
		for _, of := range s.spans {
			if d, pair := a.addHours(s, p, of); pair != 0 {
				last, total = d, total+pair
			}
		}
		if total == 0 {
			continue
		}
		if s.Lists&ofVisitors != 0 {
			a.addVisitors(s, p, &visitors)
		}
		for c := range p.columns {
			if s.Lists&ofColumns != 0 {
				a.addColumn(s, p, c, total)
			}
		}
		for _, of := range s.spans {
			if s.Lists&ofLinks != 0 {
				a.addLinks(s, p, of)
			}
		}
	}
	if last != nil {
		last.Visitors = visitors
	}
}

// addHours counts the clicks of a domain by their time, notes who made them, and returns how many there are.
func (a *Answer) addHours(s *scan, p *part, of span) (d *Day, total uint64) {
	var hours hours
	for word, set := range s.words(of) {
		if d == nil {
			if d = a.Days[of.of]; d == nil {
				d = &Day{}
				a.Days[of.of] = d
			}
			if s.Minutes && d.Minutes == nil {
				d.Minutes = make([]clicks.Count, clicks.Hours*60)
			}
		}
		rows := p.clicks[word<<6:]
		s.bots[word] |= hours.add(rows, set, p.people)
		if s.Lists&ofVisitors != 0 {
			s.visit(rows, set)
		}
		for ; s.Minutes && set != 0; set &= set - 1 {
			i := bits.TrailingZeros64(set)
			d.Minutes[rows[i]&minuteMask].Add(unpair(1 << (s.bots[word] >> i & 1 << 5)))
		}
	}
	for i, n := range hours {
		if n != 0 {
			pair := uint64(n) << (i >> hourBits & 1 << 5)
			d.Hours[i&(1<<hourBits-1)].Add(unpair(pair))
			total += pair
		}
	}
	return d, total
}

// hours are numbers of clicks by hour, of people and of bots. There are several of each, as adding to the same one
// again has to wait.
type hours [4 << (hourBits + 1)]uint32

const hourBits = 6

// add counts selected clicks, and returns those that bots made. Those by people have lower visitors.
func (h *hours) add(rows []uint32, set uint64, people uint32) (bots uint64) {
	for ; set != 0; set &= set - 1 {
		i := bits.TrailingZeros64(set)
		bot := (people - 1 - rows[i]>>minuteBits) >> 31
		bots |= uint64(bot) << i
		h[rows[i]&minuteMask/60|(bot|uint32(i)&3<<1)<<hourBits]++
	}
	return bots
}

// visit notes who made selected clicks.
func (s *scan) visit(rows []uint32, set uint64) {
	for ; set != 0; set &= set - 1 {
		visitor := rows[bits.TrailingZeros64(set)] >> minuteBits
		if s.visits[visitor]++; s.visits[visitor] == 0 {
			s.visits[visitor], s.rounds = 1, append(s.rounds, visitor)
		}
	}
}

// addVisitors counts the properties of those who made the selected clicks.
func (a *Answer) addVisitors(s *scan, p *part, visitors *clicks.Visitors) {
	clients, places := make([]uint64, p.texts[clicks.ClientTable].ends.n), make([]uint64, p.texts[clicks.PlaceTable].ends.n)
	add := func(group int, n uint64) {
		if p.groups.at(group) >= p.people {
			n <<= 32
		}
		clients[p.clients.at(group)] += n
		places[p.places.at(group)] += n
	}
	for group := range p.clients.n {
		first, end, here := p.groups.at(group), p.groups.at(group+1), uint64(0)
		if s.visitors[first>>6]>>(first&63)&1 == 0 {
			continue
		}
		for i, n := range s.visits[first:end] {
			if here += uint64(n); n != 0 && first < p.people {
				visitors.Add(p.hashes[int(first)+i])
			}
		}
		if here != 0 {
			add(group, here)
		}
	}
	for _, visitor := range s.rounds {
		add(p.groups.find(int(visitor)), 1<<8-1)
	}
	for i, pair := range clients {
		a.add(s.Lists, clicks.ClientTable, p.texts[clicks.ClientTable].at(i), pair)
	}
	for i, pair := range places {
		a.add(s.Lists, clicks.PlaceTable, p.texts[clicks.PlaceTable].at(i), pair)
	}
}

// addColumn counts the texts that the selected clicks have in a column.
func (a *Answer) addColumn(s *scan, p *part, c int, total uint64) {
	texts, column := &p.texts[clicks.ReferrerTable+c], &p.columns[c]
	from, to := s.spans[0].from>>6, (s.spans[len(s.spans)-1].to+63)>>6
	pairs := make([]uint64, texts.ends.n)
	for word, rank := from, column.rank(from); word < to && len(pairs) > 0; word++ {
		has := column.has[word]
		for set := has & s.set[word]; set != 0; set &= set - 1 {
			i := bits.TrailingZeros64(set)
			pairs[column.values.at(rank+bits.OnesCount64(has&(1<<i-1)))] += 1 << (s.bots[word] >> i & 1 << 5)
		}
		rank += bits.OnesCount64(has)
	}
	for i, pair := range pairs {
		total -= pair
		a.add(s.Lists, clicks.ReferrerTable+c, texts.at(i), pair)
	}
	a.add(s.Lists, clicks.ReferrerTable+c, "", total)
}

// linkCount is the selected clicks on a link.
type linkCount struct {
	first uint64 // letters, in their order
	slug  string
	clicks.Count
}

func countOf(slug string, pair uint64) linkCount {
	var first [8]byte
	copy(first[:], slug)
	return linkCount{binary.BigEndian.Uint64(first[:]), slug, unpair(pair)}
}

// compare compares slugs. Most differ in their first letters, which are at hand.
func (l *linkCount) compare(other *linkCount) int {
	if l.first != other.first {
		return cmp.Compare(l.first, other.first)
	}
	return strings.Compare(l.slug, other.slug)
}

// addLinks counts the links of the selected clicks of a domain. All are in order: looking each up would take longer
// than all else.
func (a *Answer) addLinks(s *scan, p *part, of span) {
	known, fresh := a.links[of.of.Domain], []linkCount(nil)
	link, end, at, pair := -1, 0, 0, uint64(0)
	add := func() {
		if pair == 0 {
			return
		}
		one, order := countOf(p.texts[clicks.LinkTable].at(link), pair), -1
		for ; at < len(known); at++ {
			if order = known[at].compare(&one); order >= 0 {
				break
			}
		}
		if order == 0 {
			known[at].Add(one.Count)
		} else {
			one.slug = strings.Clone(one.slug)
			fresh = append(fresh, one)
		}
		pair = 0
	}
	for word, set := range s.words(of) {
		for set != 0 {
			if i := word<<6 + bits.TrailingZeros64(set); i >= end {
				add()
				if link < 0 {
					link = p.links.find(i) - 1
				}
				for ; i >= end; link++ {
					end = int(p.links.at(link + 2))
				}
			}
			some := set
			if rest := end - word<<6; rest < 64 {
				some &= 1<<rest - 1
			}
			bots := uint64(bits.OnesCount64(some & s.bots[word]))
			pair += uint64(bits.OnesCount64(some)) - bots + bots<<32
			set &^= some
		}
	}
	add()
	at = len(known) - 1
	known = append(known, fresh...)
	for i := len(known) - 1; len(fresh) > 0; i-- { // merges from the end on
		if last := len(fresh) - 1; at >= 0 && known[at].compare(&fresh[last]) > 0 {
			known[i], at = known[at], at-1
		} else {
			known[i], fresh = fresh[last], fresh[:last]
		}
	}
	a.links[of.of.Domain] = known
}
