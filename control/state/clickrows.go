package state

import (
	"encoding/binary"
	"fmt"

	"suodi/control/protocol/clicks"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// rowsKey is the beginning of the keys of a day's rows.
func rowsKey(day clicks.Day) []byte {
	return binary.BigEndian.AppendUint16([]byte{prefixClickRows}, uint16(day))
}

// keepRows stores blocks of rows as they are: each node writes them to files later.
func (a *applier) keepRows(blocks []*statepb.ClickRows) {
	for i, rows := range blocks {
		k := appendRevision(rowsKey(clicks.Day(rows.GetDay())), a.revision)
		a.batch.Set(binary.BigEndian.AppendUint16(k, uint16(i)), append(append(make([]byte, 0, 16+len(rows.GetBlock())), rows.GetSpool()...), rows.GetBlock()...))
	}
}

// ClickRows calls yield with the blocks of rows in the state by day and, for each spool, in their order. It
// begins after the key that after returns for a day; nil: with its first.
func ClickRows(r raftstore.Reader, after func(clicks.Day) []byte, yield func(day clicks.Day, k []byte, spool clicks.Spool, block []byte) error) error {
	for from := []byte{prefixClickRows}; ; {
		day, found := clicks.Day(0), false
		for item, err := range r.Scan(from, end([]byte{prefixClickRows})) {
			if err != nil {
				return err
			}
			if len(item.Key) < 3 {
				return fmt.Errorf("state key %q: too short", item.Key)
			}
			day, found = clicks.Day(binary.BigEndian.Uint16(item.Key[1:])), true
			break
		}
		if !found {
			return nil
		}
		if from = rowsKey(day); after(day) != nil {
			from = append(append([]byte{}, after(day)...), 0)
		}
		for item, err := range r.Scan(from, end(rowsKey(day))) {
			if err != nil {
				return err
			}
			if len(item.Value) < len(clicks.Spool{}) {
				return fmt.Errorf("state key %q: too short", item.Key)
			}
			if err := yield(day, item.Key, clicks.Spool(item.Value[:16]), item.Value[16:]); err != nil {
				return err
			}
		}
		if from = end(rowsKey(day)); from == nil {
			return nil
		}
	}
}
