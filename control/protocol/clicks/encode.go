package clicks

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
)

// format is the format of encoded bodies. Changing it breaks compatibility.
const format = 1

// MaxSum is the length of the longest encoded sum in bytes.
const MaxSum = 256 << 10

// Append appends the encoded sum to b.
func (s *Sum) Append(b []byte) []byte { return s.Body.Append(s.Head.Append(b)) }

// Append appends the encoded body to b.
func (b *Body) Append(to []byte) []byte {
	to = append(to, format)
	mask := uint32(0)
	for hour, count := range b.Hours {
		if count != (Count{}) {
			mask |= 1 << hour
		}
	}
	to = binary.AppendUvarint(to, uint64(mask))
	for ; mask != 0; mask &= mask - 1 {
		to = b.Hours[bits.TrailingZeros32(mask)].append(to)
	}
	to = binary.AppendUvarint(to, uint64(len(b.Lists)))
	for _, list := range b.Lists {
		to = list.append(to)
	}
	return b.Visitors.append(to)
}

func (c Count) append(b []byte) []byte {
	if c.Bots == 0 {
		return binary.AppendUvarint(b, c.People<<1)
	}
	return binary.AppendUvarint(binary.AppendUvarint(b, c.People<<1|1), c.Bots)
}

func (l *List) append(b []byte) []byte {
	b = append(b, byte(l.Dimension))
	n := uint64(len(l.Values)) << 1
	if l.Other == (Count{}) {
		b = binary.AppendUvarint(b, n)
	} else {
		b = l.Other.append(binary.AppendUvarint(b, n|1))
	}
	for _, v := range l.Values {
		b = v.append(append(binary.AppendUvarint(b, uint64(len(v.Name))), v.Name...))
	}
	return b
}

// Decode decodes a sum from all of b. It does not alias b.
func Decode(b []byte) (*Sum, error) {
	head, rest, err := CutHead(b)
	if err != nil {
		return nil, err
	}
	if head.Kind == OfRows {
		return nil, errRows
	}
	s := &Sum{Head: head}
	return s, s.Decode(rest)
}

// Outline is a summary of an encoded sum.
type Outline struct {
	Head
	Place []byte // the head, encoded
	Body  []byte // the body, encoded
	Total Count  // number of clicks
	most  uint64 // largest number of clicks in its hours or in one dimension
}

// Look returns the outline of a sum. It fails for the same input as Decode, but takes a fraction of
// the time, as it does not build the sum. The outline aliases b.
func Look(b []byte) (o Outline, err error) {
	if o.Head, o.Body, err = CutHead(b); err != nil {
		return o, err
	}
	if o.Place = b[:len(b)-len(o.Body)]; o.Kind == OfRows {
		return o, errRows
	}
	o.Total, o.most, err = walk(o.Body, nil)
	return o, err
}

// TotalOf returns the number of clicks in an encoded body that was checked before.
func TotalOf(body []byte) (Count, error) {
	r := &reader{rest: body}
	total, _, err := r.hours(nil)
	return total, cmp.Or(err, r.enough())
}

// Part selects the parts of a body to decode in addition to its hours. Decoding all of a large
// body takes ten times as long.
type Part struct {
	Lists    uint32 // a bit for each dimension
	Visitors bool
}

// Whole selects all parts.
var Whole = Part{math.MaxUint32, true}

// Of returns the part with only this dimension.
func (d Dimension) Of() Part { return Part{Lists: 1 << d} }

// Decode decodes a body from all of from, which it does not alias. The body must be empty
// before, and is invalid after an error.
func (b *Body) Decode(from []byte) error {
	_, _, err := walk(from, b)
	return err
}

// walk checks an encoded body and decodes it into to, unless that is nil. It returns the number of
// clicks, and the largest number in the hours or in one dimension.
func walk(from []byte, to *Body) (total Count, most uint64, err error) {
	r := &reader{rest: from}
	total, n, err := r.hours(to)
	if err != nil {
		return total, 0, err
	}
	most = total.All()
	var visitors *Visitors
	if to != nil {
		r.text, to.Lists, visitors = string(from), make([]List, n), &to.Visitors
	}
	for i, last := 0, -1; i < int(n) && !r.short; i++ {
		var list *List
		if to != nil {
			list = &to.Lists[i]
		}
		dimension, counted, err := r.list(list)
		if err != nil {
			return total, 0, err
		}
		if dimension >= maxDimensions || int(dimension) <= last {
			return total, 0, fmt.Errorf("%w: dimensions are not in order", ErrMalformed)
		}
		most, last = max(most, counted.All()), int(dimension)
	}
	if err := r.visitors(visitors); err != nil {
		return total, 0, err
	}
	return total, most, r.end()
}

// DecodePart is Decode for parts of a body that was checked before.
func (b *Body) DecodePart(from []byte, part Part) error {
	if part == Whole {
		return b.Decode(from)
	}
	r := &reader{rest: from}
	_, n, err := r.hours(b)
	if err != nil {
		return err
	}
	if part.Lists != 0 {
		r.text = string(from)
	}
	for range n {
		dimension := 0
		if len(r.rest) > 0 {
			dimension = int(r.rest[0] % maxDimensions)
		}
		switch {
		case part.Lists>>dimension == 0 && !part.Visitors:
			return r.enough() // lists are in order
		case part.Lists>>dimension&1 == 0:
			r.skipList()
		default:
			var list List
			if _, _, err := r.list(&list); err != nil {
				return err
			}
			b.Lists = append(b.Lists, list)
		}
	}
	if !part.Visitors {
		return r.enough()
	}
	if err := r.visitors(&b.Visitors); err != nil {
		return err
	}
	return r.end()
}

// reader reads the elements of encoded sums. After the end of the input or an invalid
// number, it returns zeros and short is true.
type reader struct {
	rest  []byte
	text  string // copy of the input, which ends with rest; values alias it
	short bool
}

// hours reads the format, the hours, into to unless it is nil, and the number of lists.
func (r *reader) hours(to *Body) (total Count, lists uint64, err error) {
	if f := r.byte(); f != format && !r.short {
		return total, 0, fmt.Errorf("%w: format %d", ErrMalformed, f)
	}
	mask := r.number()
	if mask >= 1<<Hours {
		return total, 0, fmt.Errorf("%w: it has more than %d hours", ErrMalformed, Hours)
	}
	for ; mask != 0 && !r.short; mask &= mask - 1 {
		count := r.count()
		total.Add(count)
		if to != nil {
			to.Hours[bits.TrailingZeros64(mask)] = count
		}
	}
	if lists = r.number(); lists > maxDimensions {
		return total, 0, fmt.Errorf("%w: %d dimensions", ErrMalformed, lists)
	}
	return total, lists, nil
}

// list reads a list, into to unless it is nil, and returns the number of clicks with a
// value.
func (r *reader) list(to *List) (dimension Dimension, total Count, err error) {
	dimension = Dimension(r.byte())
	n := r.number()
	if n == 0 && !r.short || n>>1 > MaxValues {
		return dimension, total, fmt.Errorf("%w: a dimension has %d values", ErrMalformed, n>>1)
	}
	if n&1 != 0 {
		total = r.count()
	}
	if to != nil {
		*to = List{Dimension: dimension, Other: total, Values: make([]Value, 0, n>>1)}
	}
	var last []byte
	for range n >> 1 {
		name := r.bytes(r.number())
		end := len(r.text) - len(r.rest)
		count := r.count()
		switch {
		case r.short:
			return dimension, total, nil // end returns the error
		case len(name) == 0 || !isClean(name, dimension.maxValue()):
			return dimension, total, fmt.Errorf("%w: value %q", ErrMalformed, name)
		case bytes.Compare(last, name) >= 0:
			return dimension, total, fmt.Errorf("%w: values are not in order", ErrMalformed)
		}
		last = name
		total.Add(count)
		if to != nil {
			to.Values = append(to.Values, Value{r.text[end-len(name) : end], count})
		}
	}
	return dimension, total, nil
}

// skipList skips a list that was checked before.
func (r *reader) skipList() {
	r.byte()
	n := r.number()
	if n&1 != 0 {
		r.count()
	}
	for range n >> 1 {
		if r.bytes(r.number()); r.short {
			return
		}
		r.count()
	}
}

func (r *reader) bytes(n uint64) []byte {
	if r.short || n > uint64(len(r.rest)) {
		r.short = true
		return nil
	}
	b := r.rest[:n]
	r.rest = r.rest[n:]
	return b
}

func (r *reader) byte() byte {
	if b := r.bytes(1); b != nil {
		return b[0]
	}
	return 0
}

func (r *reader) number() uint64 {
	if len(r.rest) > 0 && r.rest[0] < 0x80 && !r.short { // the most common case
		n := r.rest[0]
		r.rest = r.rest[1:]
		return uint64(n)
	}
	n, size := binary.Uvarint(r.rest)
	if r.short || size <= 0 || size > 1 && r.rest[size-1] == 0 { // the last condition: longer than necessary
		r.short = true
		return 0
	}
	r.rest = r.rest[size:]
	return n
}

func (r *reader) count() Count {
	people := r.number()
	c := Count{People: people >> 1}
	if people&1 != 0 {
		c.Bots = r.number()
	}
	switch {
	case c.People > maxCount || c.Bots > maxCount: // Add never exceeds it
		r.short = true
	case c.All() == 0 || people&1 != 0 && c.Bots == 0: // not canonical: a zero count, or explicit zero bots
		r.short = true
	}
	return c
}

// end returns an error unless all input was read.
func (r *reader) end() error {
	r.short = r.short || len(r.rest) > 0
	return r.enough()
}

// enough returns an error if the input was too short or invalid.
func (r *reader) enough() error {
	if r.short {
		return fmt.Errorf("%w: its length is wrong, or a number is too large or badly encoded", ErrMalformed)
	}
	return nil
}
