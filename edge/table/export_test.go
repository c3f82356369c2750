package table

import (
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
)

// WithStep returns the configuration with a function that is called before
// each write to disk, whose error becomes the write's.
func WithStep(config Config, step func(name string) error) Config {
	config.Step = step
	return config
}

// Hash returns the hash of a key under a seed of 1, 2, 3 and 4.
func Hash(key []byte) uint64 { return (&seed{1, 2, 3, 4}).hash(key) }

// HeaderSize is where entries begin in a segment.
const HeaderSize = headerSize

// Memory returns the index and the entries of the current segment, for measuring how
// long reading them takes.
func (t *Table) Memory() (index, entries []byte) {
	b := t.state.Load().segment
	return b.index, b.data
}

// SlotOffset is the offset of an index slot's entry.
func SlotOffset(slot uint64) uint64 { return slotOffset(slot) }

// SetSeed gives a new table the seed 1, 2, 3 and 4.
func (t *Table) SetSeed() { t.contents.state.seed = &seed{1, 2, 3, 4} }

// CompactNow starts a compaction, however few changes there are.
func (t *Table) CompactNow() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.freeze(); err != nil {
		panic(err)
	}
	t.maintainer.notify()
}

// PauseByRuntime makes the current snapshot pause by the runtime's clock.
func (t *Table) PauseByRuntime() { t.snapshot.pace.timer = &timer{} }

// Buckets returns the buckets that may have entries, so that reading a small table
// need not visit thousands of empty ones.
func (t *Table) Buckets() (used []uint16) {
	s, done := t.reading()
	defer done()
	for n := range uint16(feed.Buckets) {
		if n >= link.Buckets {
			if len(s.others[n-link.Buckets]) > 0 {
				used = append(used, n)
			}
			continue
		}
		bit := uint64(1) << (n % 64)
		changed := s.active.buckets[n/64].Load()&bit != 0 || s.frozen != nil && s.frozen.buckets[n/64].Load()&bit != 0
		if changed || s.segment != nil && s.segment.extents[n].start < s.segment.extents[n].end {
			used = append(used, n)
		}
	}
	return used
}
