package search

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"slices"
	"sort"
	"unsafe"
)

const (
	// maxRows is the maximum number of links in a block, so that their numbers in it fit a byte, and
	// maxHaving that of all their terms, whose positions have two.
	maxRows   = 256
	maxHaving = 1<<16 - 1
	gramBits  = 15 // bits of a hash in a signature
)

// row is a link's row in a block.
type row struct {
	id, key uint64
	text    []byte // the slug, a zero byte, and other texts
	terms   []uint32
	signed  bool // the text is in the signature of the block that the row is from
}

// shape is the lengths of a block's columns.
type shape struct{ Rows, Terms, Having, Text uint32 }

// size returns the size of a block in bytes, a multiple of 8.
func (s shape) size() int {
	return (1<<gramBits/8 + 28*int(s.Rows) + 6*int(s.Terms) + int(s.Having) + int(s.Text) + 7) &^ 7
}

// block holds some links in columns, ascending by id. It never changes, so that it may be mapped from
// a file.
type block struct {
	shape
	data      []byte   // all columns
	signature []uint64 // has a bit for the hash of every two, three and four bytes of text
	ids       []uint64
	keys      []uint64 // hashes of keys
	slugs     []uint64 // first bytes of slugs, as numbers with the same order
	textEnds  []uint32
	terms     []uint32 // all terms that the links have, ascending
	termEnds  []uint16 // in having
	having    []uint8  // for each term, the links that have it, ascending
	text      []byte
}

// newBlock returns a block whose columns are in data, which must be aligned to 8 bytes.
func newBlock(s shape, data []byte) *block {
	b := &block{shape: s, data: data}
	b.signature, data = column[uint64](data, 1<<gramBits/64)
	b.ids, data = column[uint64](data, s.Rows)
	b.keys, data = column[uint64](data, s.Rows)
	b.slugs, data = column[uint64](data, s.Rows)
	b.textEnds, data = column[uint32](data, s.Rows)
	b.terms, data = column[uint32](data, s.Terms)
	b.termEnds, data = column[uint16](data, s.Terms)
	b.having, data = column[uint8](data, s.Having)
	b.text = data[:s.Text]
	return b
}

// column returns the first n numbers of data, and the rest.
func column[T uint8 | uint16 | uint32 | uint64](data []byte, n uint32) ([]T, []byte) {
	size := int(n) * int(unsafe.Sizeof(T(0)))
	return unsafe.Slice((*T)(unsafe.Pointer(unsafe.SliceData(data[:size]))), n), data[size:]
}

// appendBlocks appends blocks with rows, which ascend by id. Those that are signed are from the block
// was.
func appendBlocks(blocks []*block, rows []row, was *block) []*block {
	for len(rows) > 0 {
		n, having := 0, 0
		for n < min(len(rows), maxRows) && (n == 0 || having+len(rows[n].terms) <= maxHaving) {
			having += len(rows[n].terms)
			n++
		}
		blocks, rows = append(blocks, encode(rows[:n], was)), rows[n:]
	}
	return blocks
}

func encode(rows []row, was *block) *block {
	s := shape{Rows: uint32(len(rows))}
	having := make([]uint64, 0, 8*len(rows)) // term and row
	for i := range rows {
		s.Text += uint32(len(rows[i].text))
		for _, term := range rows[i].terms {
			having = append(having, uint64(term)<<8|uint64(i))
		}
	}
	having = slices.Compact(sorted(having, func(one uint64) uint64 { return one >> 8 })) // their rows ascend already
	for i := range having {
		if i == 0 || having[i]>>8 != having[i-1]>>8 {
			s.Terms++
		}
	}
	s.Having = uint32(len(having))
	words := make([]uint64, s.size()/8)
	b := newBlock(s, unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(words))), s.size()))
	term := -1
	for i, one := range having {
		if i == 0 || one>>8 != having[i-1]>>8 {
			term++
			b.terms[term] = uint32(one >> 8)
		}
		b.having[i], b.termEnds[term] = uint8(one), uint16(i+1)
	}
	at, signed := 0, false
	for i := range rows {
		r := &rows[i]
		at += copy(b.text[at:], r.text)
		b.ids[i], b.keys[i], b.slugs[i], b.textEnds[i] = r.id, r.key, slugPrefix(r.text), uint32(at)
		if signed = signed || r.signed; !r.signed {
			b.sign(r.text)
		}
	}
	if signed { // bits of rows that are gone stay, which may only cause an unnecessary scan
		for i, word := range was.signature {
			b.signature[i] |= word
		}
	}
	return b
}

// sorted returns values in the order of their keys, and of all for equal keys; all is overwritten. A radix sort takes a
// tenth of the time that comparing takes, because the keys differ in few bytes.
func sorted[T any](all []T, key func(T) uint64) []T {
	differ, spare := uint64(0), make([]T, len(all))
	for _, one := range all {
		differ |= key(one) ^ key(all[0])
	}
	for shift := 0; differ>>shift > 0; shift += 8 {
		if byte(differ>>shift) == 0 {
			continue
		}
		var at [256]int // where the next value with each byte goes
		for _, one := range all {
			at[byte(key(one)>>shift)]++
		}
		end := 0
		for i, n := range at {
			at[i], end = end, end+n
		}
		for _, one := range all {
			next := &at[byte(key(one)>>shift)]
			spare[*next] = one
			*next++
		}
		all, spare = spare, all
	}
	return all
}

// rows returns the rows of a block, which share its memory.
func (b *block) rows() []row {
	rows, terms, many := make([]row, b.Rows), make([]uint32, b.Having), [maxRows]int{}
	for _, i := range b.having {
		many[i]++
	}
	for i := range rows {
		rows[i] = row{id: b.ids[i], key: b.keys[i], text: b.textOf(i), terms: terms[:0:many[i]], signed: true}
		terms = terms[many[i]:]
	}
	for t, term := range b.terms {
		for _, i := range b.with(t) {
			rows[i].terms = append(rows[i].terms, term)
		}
	}
	return rows
}

// gram returns the signature bit of n bytes, which are in a number.
func gram(bytes, n uint32) uint32 { return (bytes + n) * 0x9e3779b1 >> (32 - gramBits) }

// sign adds the bits of a text to the signature.
func (b *block) sign(text []byte) {
	var last uint32                                         // four bytes
	signature := (*[1 << gramBits / 64]uint64)(b.signature) // whose bounds the compiler knows
	set := func(bit uint32) { signature[bit/64] |= 1 << (bit % 64) }
	for i, c := range text {
		last = last<<8 | uint32(c)
		if i > 0 {
			set(gram(last&0xffff, 2))
		}
		if i > 1 {
			set(gram(last&0xffffff, 3))
		}
		if i > 2 {
			set(gram(last, 4))
		}
	}
}

// grams returns the signature bits of a text that is searched, the rarest first.
func grams(text []byte) (all []uint32) {
	for n := min(4, len(text)); n >= max(2, min(3, len(text))); n-- {
		for i := range len(text) - n + 1 {
			var bytes uint32
			for _, c := range text[i : i+n] {
				bytes = bytes<<8 | uint32(c)
			}
			all = append(all, gram(bytes, uint32(n)))
		}
	}
	return all
}

// slugPrefix returns the first bytes of a text's slug as a number with the same order.
func slugPrefix(text []byte) uint64 {
	var first [8]byte
	slug, _, _ := bytes.Cut(text[:min(len(text), 9)], []byte{0})
	copy(first[:], slug)
	return binary.BigEndian.Uint64(first[:])
}

// textOf returns the text of link i.
func (b *block) textOf(i int) []byte {
	if i == 0 {
		return b.text[:b.textEnds[0]]
	}
	return b.text[b.textEnds[i-1]:b.textEnds[i]]
}

// slug returns the slug of link i, normalized for searching.
func (b *block) slug(i int) []byte {
	slug, _, _ := bytes.Cut(b.textOf(i), []byte{0})
	return slug
}

// with returns the links that have the t-th term of the block.
func (b *block) with(t int) []uint8 {
	if t == 0 {
		return b.having[:b.termEnds[0]]
	}
	return b.having[b.termEnds[t-1]:b.termEnds[t]]
}

// places is a set of links of a block.
type places [maxRows / 64]uint64

func (p *places) has(i int) bool { return p[i/64]&(1<<(i%64)) != 0 }

func (p *places) count() (n int) {
	for _, word := range p {
		n += bits.OnesCount64(word)
	}
	return n
}

// each yields the links in ascending order.
func (p *places) each(yield func(i int) bool) {
	for n, word := range p {
		for ; word != 0; word &= word - 1 {
			if !yield(64*n + bits.TrailingZeros64(word)) {
				return
			}
		}
	}
}

// addWith adds the links that have a term.
func (p *places) addWith(b *block, term uint32) {
	if t, found := slices.BinarySearch(b.terms, term); found {
		with := b.with(t)
		if len(with) == int(b.Rows) {
			*p = b.all()
			return
		}
		for _, i := range with {
			p[i/64] |= 1 << (i % 64)
		}
	}
}

// match returns the links that match a query.
func (b *block) match(q *query) places { return b.withText(q, b.narrow(q)) }

// narrow returns the links that have the terms of a query; none if the text cannot occur.
func (b *block) narrow(q *query) (found places) {
	for _, bit := range q.bits {
		if b.signature[bit/64]&(1<<(bit%64)) == 0 {
			return found
		}
	}
	found = b.all()
	for _, group := range q.groups {
		var some places
		for _, term := range group {
			some.addWith(b, term)
		}
		left := uint64(0)
		for i := range found {
			found[i] &= some[i]
			left |= found[i]
		}
		if left == 0 {
			return found
		}
	}
	if q.within == nil {
		return found
	}
	var within places
	for _, terms := range q.within {
		some := b.withAll(found, terms)
		for i := range within {
			within[i] |= some[i]
		}
	}
	return within
}

// withAll returns those of some rows that have all terms.
func (b *block) withAll(rows places, terms []uint32) places {
	for _, term := range terms {
		var some places
		some.addWith(b, term)
		for i := range rows {
			rows[i] &= some[i]
		}
	}
	return rows
}

func (b *block) all() (all places) {
	for i := range all {
		all[i] = 1<<max(0, min(64, int(b.Rows)-64*i)) - 1
	}
	return all
}

// fewTexts is up to how many texts are faster to search one by one than all of a block.
const fewTexts = 32

// withText returns those of some links that have the text of a query.
func (b *block) withText(q *query, some places) (found places) {
	many := some.count()
	if len(q.text) == 0 || many == 0 {
		return some
	}
	if many <= fewTexts {
		for i := range some.each {
			if bytes.Contains(b.textOf(i), q.text) {
				found[i/64] |= 1 << (i % 64)
			}
		}
		return found
	}
	for at := 0; ; {
		next := bytes.Index(b.text[at:], q.text)
		if next < 0 {
			return found
		}
		at += next
		i := sort.Search(len(b.textEnds), func(i int) bool { return int(b.textEnds[i]) > at })
		if some.has(i) {
			found[i/64] |= 1 << (i % 64)
		}
		at = int(b.textEnds[i])
	}
}
