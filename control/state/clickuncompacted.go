package state

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"

	"suodi/control/protocol/clicks"
	"suodi/raftstore"
)

// uncompactedSince returns a day before which all sums have been compacted, and whether it is
// stored; if not, it is the first day.
func uncompactedSince(r raftstore.Reader) (day clicks.Day, noted bool, err error) {
	value, found, err := r.Get(uncompactedKey)
	if err != nil || !found {
		return 0, false, err
	}
	if len(value) != 2 {
		return 0, false, fmt.Errorf("the stored first uncompacted day is damaged: %d bytes instead of 2", len(value))
	}
	return clicks.Day(binary.BigEndian.Uint16(value)), true, nil
}

// noteUncompacted lowers the first uncompacted day to that of new sums.
func (a *applier) noteUncompacted(sums []clicks.Outline) error {
	since, noted, err := uncompactedSince(a.batch)
	if err != nil {
		return err
	}
	if !noted {
		return a.findUncompacted()
	}
	first := since
	for i := range sums {
		first = min(first, sums[i].Day)
	}
	if first < since {
		a.setUncompacted(first)
	}
	return nil
}

// findUncompacted stores the first day that still has uncompacted sums.
func (a *applier) findUncompacted() error {
	since, noted, err := uncompactedSince(a.batch)
	if err != nil {
		return err
	}
	first := clicks.Day(math.MaxUint16)
	for item, err := range a.batch.Scan([]byte{prefixClickSum}, end([]byte{prefixClickSum})) {
		if err != nil {
			return err
		}
		if first, err = sumDay(item.Key); err != nil {
			return err
		}
		break
	}
	if !noted || first != since {
		a.setUncompacted(first)
	}
	return nil
}

func (a *applier) setUncompacted(day clicks.Day) {
	a.batch.Set(uncompactedKey, binary.BigEndian.AppendUint16(nil, uint16(day)))
}

// sumDay returns the day of a sum's key.
func sumDay(k []byte) (clicks.Day, error) {
	if len(k) < 3 {
		return 0, fmt.Errorf("state key %q: too short", k)
	}
	return clicks.Day(binary.BigEndian.Uint16(k[1:])), nil
}

// UncompactedDay is a subject's day with sums that are not compacted yet.
type UncompactedDay struct {
	Head []byte // encoded
	Sums int
}

// UncompactedClicks calls yield with the days that have uncompacted sums, in key order, beginning
// at from, until it returns false.
func UncompactedClicks(r raftstore.Reader, from []byte, yield func(UncompactedDay) bool) error {
	since, _, err := uncompactedSince(r)
	if err != nil {
		return err
	}
	if first := binary.BigEndian.AppendUint16(nil, uint16(since)); bytes.Compare(from, first) < 0 {
		from = first
	}
	var day UncompactedDay
	prefix := []byte{prefixClickSum}
	for item, err := range r.Scan(key(prefixClickSum, from), end(prefix)) {
		if err != nil {
			return err
		}
		if len(item.Key) < 1+revisionSize {
			return fmt.Errorf("state key %q: too short", item.Key)
		}
		head := item.Key[1 : len(item.Key)-revisionSize]
		if day.Sums > 0 && !bytes.Equal(day.Head, head) {
			if !yield(day) {
				return nil
			}
			day = UncompactedDay{}
		}
		if day.Sums++; day.Sums == 1 {
			day.Head = bytes.Clone(head)
		}
	}
	if day.Sums > 0 {
		yield(day)
	}
	return nil
}
