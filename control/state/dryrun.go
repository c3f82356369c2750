package state

import (
	"bytes"
	"iter"
	"maps"
	"slices"
	"strings"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// DryRun returns the result that a command would have, and changes nothing but the command.
func DryRun(r raftstore.Reader, command *statepb.Command) (*statepb.Result, error) {
	rehearsal, err := Rehearse(r)
	if err != nil {
		return nil, err
	}
	return rehearsal.Apply(command)
}

// Rehearsal reads the state as it would be after some commands. It is valid as long as the view that it began with.
type Rehearsal struct {
	raftstore.Reader
	batch *draft
	last  link.Revision
}

// Rehearse begins a rehearsal.
func Rehearse(r raftstore.Reader) (*Rehearsal, error) {
	head, err := Head(r)
	batch := &draft{Reader: whole(r), written: map[string][]byte{}}
	return &Rehearsal{Reader: batch, batch: batch, last: head}, err
}

// Apply returns the result that a command would have after the earlier ones. It may change the command.
func (r *Rehearsal) Apply(command *statepb.Command) (*statepb.Result, error) {
	r.last.Index++
	a := &applier{batch: r.batch, revision: r.last}
	return a.applyOne(command)
}

// draft is a Batch that is never written.
type draft struct {
	raftstore.Reader
	written map[string][]byte // nil: deleted
	cleared [][2][]byte       // ranges that were deleted, without what was written since
}

func inRange(k, from, to []byte) bool {
	return bytes.Compare(k, from) >= 0 && (to == nil || bytes.Compare(k, to) < 0)
}

func (d *draft) isCleared(k []byte) bool {
	return slices.ContainsFunc(d.cleared, func(one [2][]byte) bool { return inRange(k, one[0], one[1]) })
}

func (d *draft) Get(k []byte) ([]byte, bool, error) {
	if value, ok := d.written[string(k)]; ok || d.isCleared(k) {
		return bytes.Clone(value), value != nil, nil
	}
	return d.Reader.Get(k)
}

func (d *draft) GetEach(keys [][]byte, found func(i int, value []byte) error) error {
	for i, k := range keys {
		value, ok, err := d.Get(k)
		if ok && err == nil {
			err = found(i, value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (d *draft) Set(k, value []byte) { d.written[string(k)] = append([]byte{}, value...) }

func (d *draft) Delete(k []byte) { d.written[string(k)] = nil }

func (d *draft) DeleteRange(from, to []byte) {
	maps.DeleteFunc(d.written, func(k string, _ []byte) bool { return inRange([]byte(k), from, to) })
	d.cleared = append(d.cleared, [2][]byte{bytes.Clone(from), bytes.Clone(to)})
}

func (d *draft) Scan(from, to []byte) iter.Seq2[raftstore.Item, error] {
	return d.merge(d.Reader.Scan(from, to), d.between(from, to), bytes.Compare)
}

func (d *draft) ScanReverse(from, to []byte) iter.Seq2[raftstore.Item, error] {
	written := d.between(from, to)
	slices.Reverse(written)
	return d.merge(d.Reader.ScanReverse(from, to), written, func(x, y []byte) int { return bytes.Compare(y, x) })
}

// between returns what was written in a range, in order; deleted keys have a nil value.
func (d *draft) between(from, to []byte) (items []raftstore.Item) {
	for k, value := range d.written {
		if inRange([]byte(k), from, to) {
			items = append(items, raftstore.Item{Key: []byte(k), Value: value})
		}
	}
	slices.SortFunc(items, func(x, y raftstore.Item) int { return strings.Compare(string(x.Key), string(y.Key)) })
	return items
}

// merge yields stored and written items in order. A written one replaces the stored one of the same key.
func (d *draft) merge(stored iter.Seq2[raftstore.Item, error], written []raftstore.Item, compare func(x, y []byte) int) iter.Seq2[raftstore.Item, error] {
	return func(yield func(raftstore.Item, error) bool) {
		rest := written
		// next yields the written items before k, nil for all.
		next := func(k []byte) bool {
			for len(rest) > 0 && (k == nil || compare(rest[0].Key, k) < 0) {
				item := rest[0]
				rest = rest[1:]
				if item.Value != nil && !yield(item, nil) {
					return false
				}
			}
			return true
		}
		for item, err := range stored {
			if err != nil {
				yield(item, err)
				return
			}
			if !next(item.Key) {
				return
			}
			if len(rest) > 0 && bytes.Equal(rest[0].Key, item.Key) || d.isCleared(item.Key) {
				continue // yielded with the next ones
			}
			if !yield(item, nil) {
				return
			}
		}
		next(nil)
	}
}
