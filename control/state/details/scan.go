package details

import (
	"iter"
	"math/bits"
	"slices"
	"strings"

	"suodi/control/protocol/clicks"
)

// Filter selects clicks by their properties: each must have one of the values; an empty one stands for
// clicks without any.
type Filter map[clicks.Dimension][]string

// accepts reports whether a text of a table has the wanted values. Letter case matters only in
// those that links' makers choose.
func (f Filter) accepts(table int, text string) (ok bool) {
	ok = true
	clicks.RowValues(table, text, func(d clicks.Dimension, value string) {
		if wanted := f[d]; wanted != nil && !slices.ContainsFunc(wanted, func(one string) bool {
			return one == value || table < clicks.ReferrerTable && strings.EqualFold(one, value)
		}) {
			ok = false
		}
	})
	return ok
}

// Links selects the clicks of a link or a domain from one day to another, inclusive.
type Links struct {
	clicks.Subject
	From, To clicks.Day
}

// Question is a query about clicks.
type Question struct {
	Links  []Links // in order of their domains and slugs, each day of one once
	Filter Filter
	// Hours returns the wanted hours of a domain's day, a bit for each; nil: all. Times is a text that
	// distinguishes it from others.
	Hours func(of clicks.Head) uint32
	Times string
	// Lists has a bit for each dimension whose values are counted, and Minutes says that minutes are.
	Lists   uint32
	Minutes bool
}

// scan selects the clicks of one part after the other.
type scan struct {
	*Question
	spans []span

	set, bots [maxRows / 64]uint64               // a bit for each click: selected, and which of these are by bots
	visitors  [1 << (32 - minuteBits - 6)]uint64 // a bit for each visitor: the filter selects them
	visits    []uint8                            // by visitor; after 255 they begin at 1 again
	rounds    []uint32                           // the visitor of each time that this happened
}

// span is the clicks of a domain in a part, from the first wanted link to the last.
type span struct {
	of       clicks.Head // the domain's day
	from, to int
}

// words yields the selected clicks of a span: bits of a word in the scan's set.
func (s *scan) words(of span) iter.Seq2[int, uint64] {
	return func(yield func(int, uint64) bool) {
		for word := of.from >> 6; word<<6 < of.to; word++ {
			set := s.set[word]
			if word<<6 < of.from {
				set = set >> (of.from & 63) << (of.from & 63)
			}
			if rest := of.to - word<<6; rest < 64 {
				set &= 1<<rest - 1
			}
			if set != 0 && !yield(word, set) {
				return
			}
		}
	}
}

// fill sets bits.
func fill(set []uint64, from, to int) {
	for ; from < to; from = from&^63 + 64 {
		some := ^uint64(0) << (from & 63)
		if rest := to - from&^63; rest < 64 {
			some &= 1<<rest - 1
		}
		set[from>>6] |= some
	}
}

// choose selects clicks of a part, and returns how many there are on the question's links.
func (s *scan) choose(day clicks.Day, p *part) (total uint64) {
	s.spans = s.spans[:0]
	clear(s.set[:(len(p.clicks)+63)>>6])
	link := 0
	for i := 0; i < len(s.Links); i++ {
		of := &s.Links[i]
		if day < of.From || day > of.To {
			continue
		}
		first, end := p.linksOf(of.Subject, link)
		if link = end; of.Kind == clicks.OfLink {
			i = s.skip(i, p, link)
		}
		if first == end {
			continue
		}
		from, to := int(p.links.at(first)), int(p.links.at(end))
		total += uint64(to - from)
		fill(s.set[:], from, to)
		if n := len(s.spans); n == 0 || s.spans[n-1].of.Domain != of.Domain {
			s.spans = append(s.spans, span{of: clicks.Head{Day: day, Subject: clicks.Subject{Kind: clicks.OfDomain, Domain: of.Domain}}, from: from})
		}
		s.spans[len(s.spans)-1].to = to
	}
	if len(s.spans) > 0 && !s.filter(p) {
		s.spans = s.spans[:0]
	}
	return total
}

// skip returns the last of the question's links from i on that comes before a link of the part: most days have clicks on
// few of many links.
func (s *scan) skip(i int, p *part, link int) int {
	names := &p.texts[clicks.LinkTable]
	if link >= names.ends.n {
		return len(s.Links)
	}
	domain, name := p.domainOf(link), names.at(link)
	for step := 1; step > 0; {
		if next := i + step; next < len(s.Links) && s.Links[next].before(domain, name) {
			i, step = next, 2*step
		} else {
			step /= 2
		}
	}
	return i
}

// before reports whether the subject comes before a link in the order of parts.
func (l *Links) before(domain, name string) bool {
	return string(l.Domain) < domain || string(l.Domain) == domain && l.Kind == clicks.OfLink && l.Name < name
}

// filter leaves those clicks selected that the question's filter accepts. It returns false if there can be none.
func (s *scan) filter(p *part) bool {
	var accepted [clicks.RowTables][]uint64 // 1 for each such text, and at the end for clicks without one; nil: all
	for d := range s.Filter {
		table := clicks.TableOf(d)
		if accepted[table] != nil {
			continue
		}
		texts, found := &p.texts[table], false
		accepted[table] = make([]uint64, texts.ends.n+1)
		for i := range accepted[table] {
			text := ""
			if i < texts.ends.n {
				text = texts.at(i)
			}
			if s.Filter.accepts(table, text) {
				accepted[table][i], found = 1, true
			}
		}
		if !found {
			return false
		}
	}
	from, to := s.spans[0].from>>6, (s.spans[len(s.spans)-1].to+63)>>6
	for c := range p.columns { // before visitors, as they leave fewer clicks
		if wanted := accepted[clicks.ReferrerTable+c]; wanted != nil {
			p.columns[c].keep(s.set[:to], from, wanted)
		}
	}
	chosen := s.visitors[:len(p.hashes)>>6+1]
	for i := range chosen {
		chosen[i] = ^uint64(0)
	}
	if clients, places := accepted[clicks.ClientTable], accepted[clicks.PlaceTable]; clients != nil || places != nil {
		clear(chosen)
		for group := range p.clients.n {
			if (clients == nil || clients[p.clients.at(group)] != 0) && (places == nil || places[p.places.at(group)] != 0) {
				fill(s.visitors[:], int(p.groups.at(group)), int(p.groups.at(group+1)))
			}
		}
		for word := from; word < to; word++ {
			s.set[word] = s.ofVisitors(s.set[word], p.clicks[word<<6:min(word<<6+64, len(p.clicks))])
		}
	}
	if s.Hours == nil {
		return true
	}
	for _, of := range s.spans {
		hours := s.Hours(of.of)
		for word, set := range s.words(of) {
			for ; set != 0; set &= set - 1 {
				i := bits.TrailingZeros64(set)
				s.set[word] &^= uint64(^hours>>(p.clicks[word<<6+i]&minuteMask/60)&1) << i
			}
		}
	}
	return true
}

// ofVisitors returns those of up to 64 clicks that selected visitors made.
func (s *scan) ofVisitors(set uint64, rows []uint32) uint64 {
	if len(rows) < 64 || bits.OnesCount64(set) < 16 {
		for some := set; some != 0; some &= some - 1 {
			i := bits.TrailingZeros64(some)
			x := rows[i]
			set &^= (s.visitors[x>>(minuteBits+6)]>>(x>>minuteBits&63)&1 ^ 1) << i
		}
		return set
	}
	theirs, all, visitors := uint64(0), (*[64]uint32)(rows), &s.visitors
	for i := 0; i < len(all); i += 4 { // one by one takes half as long again
		a, b, c, d := all[i], all[i+1], all[i+2], all[i+3]
		theirs = theirs>>4 |
			visitors[a>>(minuteBits+6)]>>(a>>minuteBits&63)<<63>>3 | visitors[b>>(minuteBits+6)]>>(b>>minuteBits&63)<<63>>2 |
			visitors[c>>(minuteBits+6)]>>(c>>minuteBits&63)<<63>>1 | visitors[d>>(minuteBits+6)]>>(d>>minuteBits&63)<<63
	}
	return set & theirs
}

// keep leaves those clicks from a word on selected that have a wanted text.
func (c *column) keep(set []uint64, from int, wanted []uint64) {
	without := -wanted[len(wanted)-1]
	for word, rank := from, c.rank(from); word < len(set); word++ {
		has, at := c.has[word], rank
		kept := without &^ has
		if rank += bits.OnesCount64(has); set[word]&has != 0 {
			for ; has != 0; has &= has - 1 {
				kept |= has & -has & -wanted[c.values.at(at)]
				at++
			}
		}
		set[word] &= kept
	}
}
