package clicks

import "suodi/control/protocol/clicks"

// maxBlock is the size at which a block of rows ends, in bytes: the control plane writes it at once.
const maxBlock = 32 << 10

// Whether the control plane accepts rows. Until it has said so, they are written to journals, but not sent.
const (
	rowsUnknown = iota
	rowsAccepted
	rowsRefused // it is older, or keeps none
)

// noteRows records whether the control plane accepts rows.
func (s *shipper) noteRows(receipt *clicks.Receipt) {
	now := int32(rowsRefused)
	if receipt.Rows {
		now = rowsAccepted
	}
	if s.recorder.spool.rows.Swap(now) != now && now == rowsRefused {
		for _, spool := range s.all() {
			spool.sending = sending{} // it may have rows
		}
	}
}

// rows encodes the clicks of a spool one by one. The control plane remembers the texts of a day.
type rows struct {
	days   map[clicks.Day]*clicks.RowWriter
	number uint64 // of a click, by which the next block is named
}

// of returns the encoder of a day. Days end, and clicks of a past one are rare.
func (r *rows) of(day clicks.Day) *clicks.RowWriter {
	w := r.days[day]
	if w == nil || w.IsFull() {
		for other := range r.days {
			if other+2 < day {
				delete(r.days, other)
			}
		}
		w = &clicks.RowWriter{}
		r.days[day] = w
	}
	return w
}

// rowsFrom returns the encoder for the window that begins with a click; nil: the control plane accepts
// no rows, or they would take the space for sums.
func (c *collector) rowsFrom(number uint64) *rows {
	r := c.recorder
	_, size := r.shipper.holds()
	if r.spool.rows.Load() == rowsRefused || size > r.config.MaxBytes/2 {
		c.rows = nil
		return nil
	}
	if lost := r.counts.lost.Load(); c.rows == nil || lost != c.lost { // texts may be among what was lost
		c.rows, c.lost = &rows{days: map[clicks.Day]*clicks.RowWriter{}}, lost
	}
	c.rows.number = number
	return c.rows
}

// appendRows appends the rows of a day's clicks.
func (s *windowEncoder) appendRows(domains []*day) {
	w, count := s.rows.of(domains[0].day), uint64(0)
	end := func() {
		if w.Size() > 0 {
			s.sum = w.AppendBlock(clicks.RowsHead(domains[0].day, s.rows.number).Append(s.sum[:0]))
			s.appendEncoded()
			s.rows.number, count = s.rows.number+count, 0
		}
	}
	texts := make([][clicks.RowTables]uint32, len(s.adder.groups))
	for _, d := range domains {
		for name, link := range d.links.each {
			s.text = append(append(append(s.text[:0], d.domain...), 0), name...)
			number := w.Number(clicks.LinkTable, s.text)
			for at := link.last; at != 0; {
				n := s.notes.at(at - 1)
				row := clicks.Row{Visitor: n.visitor, Texts: texts[n.group()]}
				g := &s.adder.groups[n.group()]
				if row.Texts[clicks.LinkTable] == 0 {
					row.Texts = s.textsOf(g, w)
					row.Texts[clicks.LinkTable] = 1 // known
					texts[n.group()] = row.Texts
				}
				row.Texts[clicks.LinkTable] = number
				row.Minute = uint16(s.values.all[g.values[0]]&(1<<dimensionShift-1)*60 + n.within>>groupBits)
				w.Add(&row)
				if at, count = n.before, count+1; w.Size() > maxBlock {
					end()
				}
				s.addWork(workOfNote)
			}
		}
	}
	end()
}

// textsOf returns the numbers of the texts with a group's values.
func (s *windowEncoder) textsOf(g *group, w *clicks.RowWriter) (numbers [clicks.RowTables]uint32) {
	var values [clicks.Dimensions]string
	for _, number := range g.values[1:] { // the first one is the hour
		value := s.values.all[number]
		values[value>>dimensionShift] = s.texts.names[value&(1<<dimensionShift-1)]
	}
	for table := clicks.ClientTable; table < clicks.RowTables; table++ {
		s.text = clicks.AppendRowText(s.text[:0], table, func(d clicks.Dimension) string { return values[d] })
		numbers[table] = w.Number(table, s.text)
	}
	return numbers
}
