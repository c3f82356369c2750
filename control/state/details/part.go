package details

import (
	"encoding/binary"
	"hash/crc32"
	"math/bits"
	"slices"
	"sort"
	"strings"
	"unsafe"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
)

const (
	magic       = "SUODIROW"
	version     = 2
	headSize    = 40
	keySize     = 17
	minuteBits  = 11
	minuteMask  = 1<<minuteBits - 1
	rankedWords = 8 // for how many words of 64 clicks a column has one rank
	// maxRows is how many clicks a part has at most, so that a click with its visitor fits 32 bits.
	maxRows = 1 << 20
	columns = clicks.RowTables - clicks.ReferrerTable
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// part is some clicks of a day, in memory or in a mapped file. It is immutable.
type part struct {
	data []byte
	day  clicks.Day
	last []byte // key of the last block in it

	clicks, hashes                          []uint32
	groups, clients, places, links, domains packed
	names                                   list // of domains
	texts                                   [clicks.RowTables]list
	columns                                 [columns]column
	people                                  uint32 // how many visitors are no bots, who follow them

	name  string // of its file; empty: in memory
	stamp string // of the file when it was checked
}

// list is texts in order.
type list struct {
	ends packed
	text packed
}

// at returns a text, which must be copied if it is to outlive the part.
func (l *list) at(i int) string {
	begin := 0
	if i > 0 {
		begin = int(l.ends.at(i - 1))
	}
	b := l.text.data[begin:l.ends.at(i)]
	return unsafe.String(unsafe.SliceData(b), len(b))
}

// find returns the index of a text between two others, or where it would be.
func (l *list) find(text string, from, to int) (int, bool) {
	i := from + sort.Search(to-from, func(i int) bool { return l.at(from+i) >= text })
	return i, i < to && l.at(i) == text
}

// column is a property that many clicks lack.
type column struct {
	has    []uint64
	ranks  packed
	values packed
}

// rank returns how many clicks before a word have a value.
func (c *column) rank(word int) int {
	n := int(c.ranks.at(word / rankedWords))
	for _, w := range c.has[word&^(rankedWords-1) : word] {
		n += bits.OnesCount64(w)
	}
	return n
}

// parse checks a part and returns it.
func parse(b []byte) (*part, error) {
	if len(b) < headSize || string(b[:8]) != magic || binary.LittleEndian.Uint32(b[8:]) != version || binary.LittleEndian.Uint32(b[12:]) != crc32.Checksum(b[16:], castagnoli) {
		return nil, errDamaged
	}
	p := &part{data: b, day: clicks.Day(binary.LittleEndian.Uint32(b[16:])), last: b[20 : 20+keySize]}
	rest, err := b[headSize:], error(nil)
	next := func() (section packed) {
		if err == nil {
			section, rest, err = cutPacked(rest)
		}
		return section
	}
	all, hashes := next(), next()
	p.groups, p.clients, p.places, p.links, p.domains = next(), next(), next(), next(), next()
	p.names = list{next(), next()}
	for i := range p.texts {
		p.texts[i] = list{next(), next()}
	}
	var has [columns]packed
	for i := range p.columns {
		has[i], p.columns[i].ranks, p.columns[i].values = next(), next(), next()
	}
	if err != nil {
		return nil, err
	}
	p.clicks, p.hashes = view[uint32](all), view[uint32](hashes)
	for i := range p.columns {
		p.columns[i].has = view[uint64](has[i])
	}
	p.people = p.groups.at(sort.Search(p.clients.n, func(group int) bool { return ofBots(p.texts[clicks.ClientTable].at(int(p.clients.at(group)))) == 1 }))
	return p, nil
}

// ofBots returns 1 for a client of bots, else 0.
func ofBots(client string) (is int) {
	clicks.RowValues(clicks.ClientTable, client, func(d clicks.Dimension, value string) {
		if d == clicks.Bot && value != "" {
			is = 1
		}
	})
	return is
}

// rows appends all clicks of a part.
func (p *part) rows(to []clicks.Row, t *clicks.RowTexts) []clicks.Row {
	to = slices.Grow(to, len(p.clicks))
	var numbers [clicks.RowTables][]uint32
	for table := range numbers {
		numbers[table] = make([]uint32, p.texts[table].ends.n)
		for i := range numbers[table] {
			text := p.texts[table].at(i)
			if table == clicks.LinkTable {
				text = p.domainOf(i) + "\x00" + text
			}
			numbers[table][i] = t.Number(table, text)
		}
	}
	groups := make([]uint32, len(p.hashes))
	for group := range p.clients.n {
		for v := p.groups.at(group); v < p.groups.at(group+1); v++ {
			groups[v] = uint32(group)
		}
	}
	link, values := 0, [columns]int{}
	for i, x := range p.clicks {
		for i >= int(p.links.at(link+1)) {
			link++
		}
		visitor := x >> minuteBits
		row := clicks.Row{Minute: uint16(x & minuteMask), Visitor: p.hashes[visitor]}
		row.Texts[clicks.LinkTable], row.Texts[clicks.PlaceTable] = numbers[clicks.LinkTable][link], numbers[clicks.PlaceTable][p.places.at(int(groups[visitor]))]
		row.Texts[clicks.ClientTable] = numbers[clicks.ClientTable][p.clients.at(int(groups[visitor]))]
		for c := range p.columns {
			if p.columns[c].has[i>>6]>>(i&63)&1 != 0 {
				table := clicks.ReferrerTable + c
				row.Texts[table] = numbers[table][p.columns[c].values.at(values[c])]
				values[c]++
			}
		}
		to = append(to, row)
	}
	return to
}

func (p *part) domainOf(link int) string { return p.names.at(p.domains.find(link)) }

// linksOf returns the first link of a subject in the part, and the one after its last; without any, twice the next one.
func (p *part) linksOf(of clicks.Subject, from int) (first, end int) {
	domain, found := p.names.find(string(of.Domain), 0, p.names.ends.n)
	if !found {
		at := int(p.domains.at(domain))
		return at, at
	}
	first, end = int(p.domains.at(domain)), int(p.domains.at(domain+1))
	if of.Kind == clicks.OfLink {
		at, found := p.texts[clicks.LinkTable].find(of.Name, min(max(first, from), end), end)
		if !found {
			return at, at
		}
		return at, at + 1
	}
	return first, end
}

// read returns the click with a number.
func (p *part) read(i int) (domain link.Domain, values [clicks.Dimensions]string) {
	slug, group := p.links.find(i), p.groups.find(int(p.clicks[i]>>minuteBits))
	for table, at := range [clicks.ReferrerTable]int{slug, int(p.clients.at(group)), int(p.places.at(group))} {
		clicks.RowValues(table, strings.Clone(p.texts[table].at(at)), func(d clicks.Dimension, value string) { values[d] = value })
	}
	for c := range p.columns {
		text, column := "", &p.columns[c]
		if has := column.has[i>>6]; has>>(i&63)&1 != 0 {
			text = strings.Clone(p.texts[clicks.ReferrerTable+c].at(int(column.values.at(column.rank(i>>6) + bits.OnesCount64(has&(1<<(i&63)-1))))))
		}
		clicks.RowValues(clicks.ReferrerTable+c, text, func(d clicks.Dimension, value string) { values[d] = value })
	}
	return link.Domain(strings.Clone(p.domainOf(slug))), values
}
