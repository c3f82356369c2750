package clicks

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
)

// The tables of texts that rows refer to. Properties of which clicks have few combinations share a
// table. Changing anything here breaks compatibility.
const (
	LinkTable = iota // the domain, 0, the slug
	ClientTable
	PlaceTable
	ReferrerTable // this and all that follow: many clicks have no text
	CampaignTable
	SourceTable
	AnswerTable
	RowTables
)

// rowDimensions are the properties in the texts of each table, in their order.
var rowDimensions = [RowTables][]Dimension{
	{Slug}, {Platform, OS, Browser, Device, Bot}, {Country, Region, Language}, {Referrer}, {Campaign}, {Source}, {Route, Group, Status},
}

// usualStatus is the status that is left out of texts.
const usualStatus = "302"

// TableOf returns the table that has a property.
func TableOf(d Dimension) int {
	for table, dimensions := range rowDimensions {
		for _, one := range dimensions {
			if one == d {
				return table
			}
		}
	}
	return -1
}

// AppendRowText appends the text of a table, other than LinkTable, for a click with some values: they are
// separated by 0, without zeros at the end.
func AppendRowText(b []byte, table int, value func(Dimension) string) []byte {
	begin := len(b)
	for i, d := range rowDimensions[table] {
		if i > 0 {
			b = append(b, 0)
		}
		if text := value(d); d != Status || text != usualStatus {
			b = append(b, text...)
		}
	}
	for len(b) > begin && b[len(b)-1] == 0 {
		b = b[:len(b)-1]
	}
	return b
}

// RowValues yields the values in a table's text, including empty ones.
func RowValues(table int, text string, yield func(Dimension, string)) {
	for _, d := range rowDimensions[table] {
		value, rest, _ := strings.Cut(text, "\x00")
		if text = rest; d == Status && value == "" {
			value = usualStatus
		}
		yield(d, value)
	}
}

// Row is one click of a person or a bot on a link or on the bare domain.
type Row struct {
	Minute  uint16 // of the day
	Visitor uint32 // hash for Visitors; 0 for bots
	Texts   [RowTables]uint32
}

// Rows of a spool's clicks travel among its sums, in blocks with a Head of the kind OfRows:
//
//	block  format(1)=1 texts before it, minute, new texts: their number, and for each its
//	       length·8+table and bytes; then the rows
//	row    flags(1) [minute] [link] client place [referrer] [campaign] [source] [answer] visitor(4)
//
// Texts are numbered from 1 in each table, and a spool's blocks of a day continue the numbers. A block
// that has 0 texts before it begins anew. The flags' lower four bits say which of the texts in brackets follow,
// the next one that the link is that of the row before, and the upper three how many minutes after
// the block's minute the click was: 7: the minute follows.
const (
	rowFormat   = 1
	sameLink    = 1 << 4
	minuteShift = 5
	otherMinute = 7
)

// RowWriter encodes the rows of a spool's day. The zero value is ready for use.
type RowWriter struct {
	numbers     [RowTables]map[string]uint32
	size        int    // of the texts
	known       uint64 // number of texts in earlier blocks
	fresh       uint64 // number of texts in this one
	texts, rows []byte
	minute      uint16
	link        uint32
}

// maxRowTexts is about how much memory the texts of a RowWriter may take, in bytes.
const maxRowTexts = 8 << 20

// Number returns the number of a text for Row.Texts.
func (w *RowWriter) Number(table int, text []byte) uint32 {
	if len(text) == 0 {
		return 0
	}
	number, found := w.numbers[table][string(text)]
	if !found {
		if w.numbers[table] == nil {
			w.numbers[table] = map[string]uint32{}
		}
		number = uint32(len(w.numbers[table]) + 1)
		w.numbers[table][string(text)] = number
		w.texts = append(binary.AppendUvarint(w.texts, uint64(len(text))<<3|uint64(table)), text...)
		w.fresh++
		w.size += 64 + len(text)
	}
	return number
}

// Add adds a row to the block.
func (w *RowWriter) Add(row *Row) {
	if len(w.rows) == 0 {
		w.minute, w.link = row.Minute, 0
	}
	at, flags := len(w.rows), min(row.Minute-w.minute, otherMinute)<<minuteShift
	w.rows = append(w.rows, 0)
	if flags == otherMinute<<minuteShift {
		w.rows = binary.AppendUvarint(w.rows, uint64(row.Minute))
	}
	for table, number := range row.Texts {
		switch {
		case table == LinkTable && number == w.link:
			flags |= sameLink
			continue
		case table >= ReferrerTable && number == 0:
			continue
		case table >= ReferrerTable:
			flags |= 1 << (table - ReferrerTable)
		}
		w.rows = binary.AppendUvarint(w.rows, uint64(number))
	}
	w.rows[at], w.link = byte(flags), row.Texts[LinkTable]
	w.rows = binary.LittleEndian.AppendUint32(w.rows, row.Visitor)
}

// Size returns the size of the block so far, in bytes; 0: it has no rows.
func (w *RowWriter) Size() int {
	if len(w.rows) == 0 {
		return 0
	}
	return len(w.texts) + len(w.rows)
}

// AppendBlock appends the block to b and begins the next one.
func (w *RowWriter) AppendBlock(b []byte) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(append(b, rowFormat), w.known), uint64(w.minute))
	b = append(append(binary.AppendUvarint(b, w.fresh), w.texts...), w.rows...)
	w.known, w.fresh, w.texts, w.rows = w.known+w.fresh, 0, w.texts[:0], w.rows[:0]
	return b
}

// IsFull reports whether the next block should begin anew, with another RowWriter, to free memory.
func (w *RowWriter) IsFull() bool { return w.size > maxRowTexts }

// RowReader decodes the rows of a spool's day, whose blocks it must get in order. The zero value is
// ready for use.
type RowReader struct {
	known   uint64
	numbers [RowTables][]uint32 // as learn returned them, by the spool's numbers
}

// Read decodes a block. It calls learn with each new text, and yield, unless that is nil, with each row, whose
// texts are the numbers that learn returned; 0: none. It fails if an earlier block is missing.
func (r *RowReader) Read(block []byte, learn func(table int, text string) uint32, yield func(*Row)) error {
	in := &reader{rest: block}
	if f := in.byte(); f != rowFormat {
		return fmt.Errorf("%w: unknown row format %d", ErrMalformed, f)
	}
	known, minute, fresh := in.number(), in.number(), in.number()
	if known == 0 {
		*r = RowReader{}
		for table := range r.numbers {
			r.numbers[table] = []uint32{0}
		}
	}
	if known != r.known {
		return fmt.Errorf("%w: the rows need %d earlier texts, but %d are known", ErrMalformed, known, r.known)
	}
	for range fresh {
		head := in.number()
		text, table := in.bytes(head>>3), int(head&7)
		if in.short || table >= RowTables {
			r.known = 0
			return fmt.Errorf("%w: invalid row texts", ErrMalformed)
		}
		r.numbers[table] = append(r.numbers[table], learn(table, string(text)))
		r.known++
	}
	if yield == nil {
		return nil
	}
	var row Row
	for len(in.rest) > 0 && !in.short {
		flags := uint16(in.byte())
		row.Minute = uint16(minute) + flags>>minuteShift
		if flags>>minuteShift == otherMinute {
			row.Minute = uint16(min(in.number(), Hours*60-1))
		}
		for table := range row.Texts {
			switch {
			case table == LinkTable && flags&sameLink != 0:
				continue
			case table >= ReferrerTable && flags>>(table-ReferrerTable)&1 == 0:
				row.Texts[table] = 0
				continue
			}
			number := in.number()
			if in.short || number >= uint64(len(r.numbers[table])) {
				return fmt.Errorf("%w: a row refers to unknown text %d", ErrMalformed, number)
			}
			row.Texts[table] = r.numbers[table][number]
		}
		if visitor := in.bytes(4); visitor != nil && row.Texts[LinkTable] != 0 {
			row.Visitor = binary.LittleEndian.Uint32(visitor)
			yield(&row)
		}
	}
	return in.enough()
}

// RowsHead returns the head of a block whose first click has a number in its spool. Heads are in the order of
// these numbers.
func RowsHead(day Day, number uint64) Head {
	digits := strconv.FormatUint(number, 36)
	return Head{Day: day, Subject: Subject{Kind: OfRows, Name: string(rune('0'+len(digits))) + digits}}
}

var errRows = fmt.Errorf("%w: invalid click rows", ErrMalformed)

// IsRows reports whether an element of Batch.Sums is a block of rows.
func IsRows(encoded []byte) bool {
	return len(encoded) > dayLength && Kind(encoded[dayLength]) == OfRows
}
