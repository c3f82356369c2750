package table

import (
	"encoding/binary"
	"slices"
	"sync/atomic"

	"suodi/control/protocol/link"
)

// memtable holds recent changes of links in memory: an index over append-only entries in
// large chunks without pointers. One writer changes it while others read without a lock.
type memtable struct {
	seed   *seed
	index  atomic.Pointer[[]atomic.Uint64] // nil while empty
	chunks atomic.Pointer[[][]byte]        // each of chunkSize; the first grows up to it

	buckets  bucketSet // those that have entries
	replaced bucketSet // those of which it has all links

	// The rest is used by the writer only.
	end     uint64 // offset of the next entry
	garbage int64  // bytes of replaced entries

	entries atomic.Int64 // keys, including deleted ones
	size    atomic.Int64 // bytes of index and chunks
}

// An entry of a memtable, padded to entryUnit:
//
//	0  2 key length
//	2  2 value length
//	4  1 knowledge of the key
//	5  3 zero
//	8    key, value
const (
	chunkBits     = 20
	chunkSize     = 1 << chunkBits
	memtableHead  = 8
	firstMemtable = 64 // slots of the smallest index
	firstChunk    = 16 << 10
)

func newMemtable(s *seed) *memtable { return &memtable{seed: s, end: entryUnit} }

// find returns the entry of a key; the value is not copied.
func (m *memtable) find(hash uint64, key []byte) ([]byte, knowledge) {
	index := m.index.Load()
	if index == nil {
		return nil, absent
	}
	slots := *index
	mask := uint64(len(slots) - 1)
	for at := hash >> 24 & mask; ; at = (at + 1) & mask {
		slot := slots[at].Load()
		if slot == 0 {
			return nil, absent
		}
		if slotMatches(slot, hash) {
			if k, value, known := m.entry(slotOffset(slot)); string(k) == string(key) {
				return value, known
			}
		}
	}
}

// entry reads the entry at an offset.
func (m *memtable) entry(offset uint64) (key, value []byte, known knowledge) {
	chunk := (*m.chunks.Load())[offset>>chunkBits]
	b := chunk[offset&(chunkSize-1):]
	k := memtableHead + int(binary.LittleEndian.Uint16(b))
	v := k + int(binary.LittleEndian.Uint16(b[2:]))
	return b[memtableHead:k:k], b[k:v:v], knowledge(b[4])
}

// put adds or replaces the entry of a key.
func (m *memtable) put(hash uint64, key, value []byte, known knowledge) {
	if index := m.index.Load(); index == nil || 4*(m.entries.Load()+1) > 3*int64(len(*index)) {
		m.grow()
	}
	m.buckets.add(link.Bucket(key))
	slot := newSlot(hash, m.append(key, value, known))
	slots := *m.index.Load()
	mask := uint64(len(slots) - 1)
	for at := hash >> 24 & mask; ; at = (at + 1) & mask {
		old := slots[at].Load()
		if old == 0 {
			m.entries.Add(1)
			slots[at].Store(slot)
			return
		}
		if slotMatches(old, hash) {
			if k, v, _ := m.entry(slotOffset(old)); string(k) == string(key) {
				m.garbage += int64(memtableEntrySize(len(k), len(v)))
				slots[at].Store(slot)
				return
			}
		}
	}
}

func memtableEntrySize(key, value int) uint64 {
	return uint64(memtableHead+key+value+entryUnit-1) &^ (entryUnit - 1)
}

// append writes an entry that is not indexed yet and returns its offset.
func (m *memtable) append(key, value []byte, known knowledge) (offset uint64) {
	size := memtableEntrySize(len(key), len(value))
	if m.end>>chunkBits != (m.end+size-1)>>chunkBits { // an entry lies in one chunk
		m.end = (m.end + chunkSize - 1) &^ (chunkSize - 1)
	}
	chunks := m.chunkFor(m.end, size)
	b := chunks[m.end>>chunkBits][m.end&(chunkSize-1):]
	binary.LittleEndian.PutUint16(b, uint16(len(key)))
	binary.LittleEndian.PutUint16(b[2:], uint16(len(value)))
	b[4] = byte(known)
	copy(b[memtableHead:], key)
	copy(b[memtableHead+len(key):], value)
	offset = m.end
	m.end += size
	return offset
}

// chunkFor returns the chunks with room for an entry at an offset.
func (m *memtable) chunkFor(offset, size uint64) [][]byte {
	var chunks [][]byte
	if c := m.chunks.Load(); c != nil {
		chunks = *c
	}
	at, end := int(offset>>chunkBits), int(offset&(chunkSize-1)+size)
	switch {
	case at == len(chunks): // readers may hold the old list: only append behind its end
		length := chunkSize
		if at == 0 {
			length = max(firstChunk, end)
		}
		chunks = append(chunks, make([]byte, length))
		m.size.Add(int64(length))
	case end > len(chunks[at]): // readers may hold the old chunk: leave it unchanged
		grown := make([]byte, min(chunkSize, max(4*len(chunks[at]), end)))
		m.size.Add(int64(len(grown) - len(chunks[at])))
		copy(grown, chunks[at])
		chunks = slices.Clone(chunks)
		chunks[at] = grown
	default:
		return chunks
	}
	m.chunks.Store(&chunks)
	return chunks
}

// grow doubles the index.
func (m *memtable) grow() {
	size := firstMemtable
	if index := m.index.Load(); index != nil {
		size = 2 * len(*index)
	}
	slots := make([]atomic.Uint64, size)
	mask := uint64(size - 1)
	m.each(func(offset uint64, key, _ []byte, _ knowledge) {
		hash := m.seed.hash(key)
		at := hash >> 24 & mask
		for slots[at].Load() != 0 {
			at = (at + 1) & mask
		}
		slots[at].Store(newSlot(hash, offset))
	})
	m.index.Store(&slots)
	m.size.Add(int64(size * slotSize / 2))
	if size == firstMemtable {
		m.size.Add(int64(size * slotSize / 2))
	}
}

// each calls yield with every entry, in no order.
func (m *memtable) each(yield func(offset uint64, key, value []byte, known knowledge)) {
	index := m.index.Load()
	if index == nil {
		return
	}
	for i := range *index {
		if slot := (*index)[i].Load(); slot != 0 {
			key, value, known := m.entry(slotOffset(slot))
			yield(slotOffset(slot), key, value, known)
		}
	}
}

// eachOf calls yield with every entry of a bucket, in no order.
func (m *memtable) eachOf(bucket uint16, yield func(key, value []byte, known knowledge)) {
	if !m.buckets.has(bucket) {
		return
	}
	m.each(func(_ uint64, key, value []byte, known knowledge) {
		if link.Bucket(key) == bucket {
			yield(key, value, known)
		}
	})
}

// withoutGarbage returns a copy without replaced entries.
func (m *memtable) withoutGarbage() *memtable {
	c := newMemtable(m.seed)
	m.each(func(_ uint64, key, value []byte, known knowledge) {
		c.put(c.seed.hash(key), key, value, known)
	})
	for _, bucket := range m.replaced.list() {
		c.replaced.add(bucket)
	}
	return c
}
