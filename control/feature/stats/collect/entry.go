package collect

import (
	"bytes"
	"fmt"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/state/statepb"
)

// delivery is a batch that is being counted. Collect owns it until it is queued, then Run
// does until done is closed.
type delivery struct {
	batch    *clicks.Batch
	received time.Time
	sums     []clicks.Outline // of the batch
	next     int              // index of the first sum that is not counted
	at       clicks.Position
	err      error
	done     chan struct{}
}

// newDelivery returns the delivery of a checked batch.
func newDelivery(batch *clicks.Batch, sums []clicks.Outline) *delivery {
	return &delivery{batch: batch, sums: sums, received: time.Now(), at: batch.At, done: make(chan struct{})}
}

// end completes the delivery, for which Collect waits.
func (d *delivery) end(at clicks.Position, err error) {
	d.at, d.err = at, err
	close(d.done)
}

func (d *delivery) isDone() bool {
	select {
	case <-d.done:
		return true
	default:
		return false
	}
}

// position returns the spool's position once the delivery's sums before next are
// counted.
func (d *delivery) position(next int) clicks.Position {
	if next == len(d.sums) {
		return d.batch.End()
	}
	return clicks.Position{From: d.batch.At.From, To: d.batch.At.To, After: d.sums[next-1].Place}
}

// entry is a log entry that counts the next sums of several deliveries, combined by
// head. As all deliveries have their sums in the same order, those that lag behind catch
// up.
type entry struct {
	deliveries []*delivery
	next       []int // index of the next sum of each delivery after the entry
	sums       [][]byte
	rows       []*statepb.ClickRows
	bytes      int
	indexes    map[string]int // indexes in sums, by encoded head
}

// admission determines under which head a sum is counted, if at all; clicked is
// its number of clicks.
type admission func(head *clicks.Head, clicked clicks.Count) bool

// newEntry builds an entry.
func newEntry(deliveries []*delivery, admit admission) *entry {
	e := &entry{indexes: map[string]int{}}
	next := make([]int, len(deliveries))
	for i, d := range deliveries {
		next[i] = d.next
	}
	// When a part of a window ends, its edge sends the next part immediately. The entry ends there, so
	// that other edges' sums for the same links can be combined with it.
	for ended := false; !ended && len(e.sums) < maxEntrySums && e.bytes < maxEntryBytes; {
		var first []*clicks.Outline // the sums with the lowest head
		for i, d := range deliveries {
			if next[i] == len(d.sums) {
				continue
			}
			sum, order := &d.sums[next[i]], 0
			if len(first) > 0 {
				order = bytes.Compare(sum.Place, first[0].Place)
			}
			if order < 0 {
				first = first[:0]
			}
			if order <= 0 {
				first = append(first, sum)
			}
		}
		if len(first) == 0 {
			break
		}
		for i, d := range deliveries {
			if next[i] < len(d.sums) && bytes.Equal(d.sums[next[i]].Place, first[0].Place) {
				if first[0].Kind == clicks.OfRows {
					e.addRows(d.batch.Spool, &d.sums[next[i]], admit)
				}
				next[i]++
				ended = ended || next[i] == len(d.sums) && !d.batch.Last
			}
		}
		if first[0].Kind != clicks.OfRows {
			e.add(first, admit)
		}
	}
	for i, d := range deliveries {
		if next[i] > d.next || len(d.sums) == 0 {
			e.deliveries, e.next = append(e.deliveries, d), append(e.next, next[i])
		}
	}
	return e
}

// addRows adds a block of rows to the entry, unless the edge's clock is wrong.
func (e *entry) addRows(spool clicks.Spool, rows *clicks.Outline, admit admission) {
	if head := rows.Head; admit(&head, clicks.Count{}) && head.Day == rows.Day {
		e.rows = append(e.rows, &statepb.ClickRows{Spool: spool[:], Day: uint32(rows.Day), Block: rows.Body})
		e.bytes += len(rows.Body)
	}
}

// add adds sums with the same head to the entry.
func (e *entry) add(sums []*clicks.Outline, admit admission) {
	var clicked clicks.Count
	for _, sum := range sums {
		clicked.Add(sum.Total)
	}
	all := clicks.Sum{Head: sums[0].Head}
	if !admit(&all.Head, clicked) {
		return
	}
	encoded := all.Head.Append(nil)
	place, found := e.indexes[string(encoded)]
	if found { // an edge's clock is wrong
		there, _ := clicks.Look(e.sums[place]) // all sums were checked
		sums = append(sums, &there)
	} else {
		place = len(e.sums)
		e.indexes[string(encoded)] = place
		e.sums = append(e.sums, nil)
	}
	if len(sums) == 1 {
		encoded = append(encoded, sums[0].Body...)
	} else {
		_ = all.Decode(sums[0].Body)
		for _, sum := range sums[1:] {
			var one clicks.Body
			_ = one.Decode(sum.Body)
			all.Merge(&one)
		}
		encoded = all.Append(nil)
	}
	e.bytes += len(encoded) - len(e.sums[place])
	e.sums[place] = encoded
}

func (e *entry) operation() *statepb.AddClicks {
	op := &statepb.AddClicks{Sums: e.sums, Rows: e.rows}
	for i, d := range e.deliveries {
		op.Spools = append(op.Spools, &statepb.ClickProgress{
			Spool: d.batch.Spool[:], From: feed.FromClickPosition(d.at), To: feed.FromClickPosition(d.position(e.next[i])), Gap: d.batch.Gap && d.next == 0,
		})
	}
	return op
}

// apply applies the outcome of the proposal. It completes deliveries whose sums are all
// counted, and those whose spool has another position.
func (e *entry) apply(out *statepb.Outcome) error {
	switch out.GetRefusal() {
	case statepb.Refusal_REFUSAL_UNSPECIFIED:
		for i, d := range e.deliveries {
			d.next, d.at = e.next[i], d.position(e.next[i])
			if d.next == len(d.sums) {
				d.end(d.at, nil)
			}
		}
		return nil
	case statepb.Refusal_REFUSAL_CHANGED:
		for i, d := range e.deliveries {
			counted := feed.ToClickPosition(out.GetClickPositions()[i])
			if !d.isAt(counted) {
				d.end(counted, nil)
			}
		}
		return nil
	}
	return fmt.Errorf("count clicks: %s: %s", out.GetRefusal(), out.GetDetail())
}

// isAt reports whether the delivery can continue at its spool's position.
func (d *delivery) isAt(counted clicks.Position) bool {
	if d.batch.Gap && d.next == 0 && counted.From < d.at.From {
		return len(d.at.After) == 0
	}
	return counted.Compare(d.at) == 0 && (len(counted.After) == 0 || counted.To == d.at.To)
}

// fail completes the deliveries of an entry with an error, as it is unknown whether it was
// committed. Their edges send them again and get the spool's position.
func (e *entry) fail(err error) {
	for _, d := range e.deliveries {
		if !d.isDone() {
			d.end(d.at, err)
		}
	}
}
