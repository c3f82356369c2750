package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
)

// indexing buffers writes to the indexes of links, to make them in key order: a memtable starts the
// search for a key's position at the previous one, so that sorted keys cost a fraction of unsorted
// ones.
type indexing struct{ writes []indexWrite }

type indexWrite struct {
	key, value []byte
	remove     bool
	number     int // of earlier writes
	head       keyHead
}

func (i *indexing) add(w indexWrite) {
	w.number, w.head = len(i.writes), headOf(w.key)
	i.writes = append(i.writes, w)
}

// index writes an index entry.
func (a *applier) index(k, value []byte) {
	if a.indexing == nil {
		a.batch.Set(k, value)
		return
	}
	a.indexing.add(indexWrite{key: k, value: value})
}

func (a *applier) unindex(k []byte) {
	if a.indexing == nil {
		a.batch.Delete(k)
		return
	}
	a.indexing.add(indexWrite{key: k, remove: true})
}

// writeIndexes applies the buffered writes. The last write to a key wins.
func (a *applier) writeIndexes() {
	gathered := a.indexing
	a.indexing = nil
	slices.SortFunc(gathered.writes, func(x, y indexWrite) int {
		if x.head != y.head {
			return cmp.Compare(x.head, y.head)
		}
		return cmp.Or(bytes.Compare(x.key, y.key), cmp.Compare(x.number, y.number))
	})
	for _, w := range gathered.writes {
		if w.remove {
			a.batch.Delete(w.key)
		} else {
			a.batch.Set(w.key, w.value)
		}
	}
}

// keyHead is the beginning of a key. Keys with different heads are in the order of these, which saves sorting from
// reading most keys.
type keyHead uint64

func headOf(key []byte) keyHead {
	var head [8]byte
	copy(head[:], key)
	return keyHead(binary.BigEndian.Uint64(head[:]))
}
