package clicks

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
)

// sortKey is the index of a name, with a prefix that distinguishes most names.
type sortKey struct {
	prefix uint64
	index  uint32
}

// run is how many names are sorted at once.
const run = 1024

// inOrder returns the indexes of names in sorted order. There may be many, so
// it yields to visits in between, which package slices would not.
func (s *windowEncoder) inOrder(names []string) []sortKey {
	compare := func(a, b sortKey) int {
		if a.prefix != b.prefix {
			return cmp.Compare(a.prefix, b.prefix)
		}
		return strings.Compare(names[a.index], names[b.index])
	}
	order := make([]sortKey, len(names))
	for i := range names {
		var begin [8]byte
		copy(begin[:], names[i])
		order[i] = sortKey{binary.BigEndian.Uint64(begin[:]), uint32(i)}
	}
	for some := range slices.Chunk(order, run) {
		slices.SortFunc(some, compare)
		s.addWork(shortStep / 2)
	}
	merged := make([]sortKey, 0, len(names))
	for size := run; size < len(names); size *= 2 {
		merged = merged[:0]
		for two := range slices.Chunk(order, 2*size) {
			a, b := two[:min(size, len(two))], two[min(size, len(two)):]
			for len(a) > 0 && len(b) > 0 {
				if compare(a[0], b[0]) < 0 {
					merged, a = append(merged, a[0]), a[1:]
				} else {
					merged, b = append(merged, b[0]), b[1:]
				}
				s.addWork(workOfNote)
			}
			merged = append(append(merged, a...), b...)
		}
		order, merged = merged, order
	}
	return order
}
