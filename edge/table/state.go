package table

import (
	"maps"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
)

// knowledge is what a layer knows of a key.
type knowledge uint8

const (
	absent   knowledge = iota // no entry: search the layer below
	usable                    // a value
	unusable                  // a value that this program cannot serve
	gone                      // deleted
	damaged                   // cannot be read
)

// knowledgeOf checks a link's record.
func knowledgeOf(value []byte) knowledge {
	if _, err := link.CheckRecord(value); err != nil {
		return unusable
	}
	return usable
}

// state is what look-ups search, in this order: recent changes, changes being
// compacted, a segment. The struct is immutable; only active changes, by one
// writer.
type state struct {
	seed    *seed
	active  *memtable
	frozen  *memtable // nil: no compaction
	segment *segment  // nil: none yet, or lost
	gaps    bool      // changes were lost: see Complete
	others  *others
}

// newState returns the state of a segment without changes.
func newState(b *segment) *state {
	return &state{seed: &b.seed, active: newMemtable(&b.seed), segment: b, others: b.others}
}

// emptyState returns a state without links.
func emptyState() *state {
	s := newSeed()
	return &state{seed: &s, active: newMemtable(&s), others: &others{}}
}

// find returns the entry of a link's key. Reading the segment may fault.
func (s *state) find(hash uint64, key []byte) ([]byte, knowledge) {
	if value, known := s.active.find(hash, key); known != absent {
		return value, known
	}
	if s.frozen != nil {
		if value, known := s.frozen.find(hash, key); known != absent {
			return value, known
		}
	}
	if s.segment == nil {
		return nil, absent
	}
	value, known := s.segment.find(hash, key)
	if known == damaged {
		return s.findDamaged(hash, key)
	}
	return value, known
}

// others are the buckets that hold no links; immutable once part of a state.
type others [feed.Buckets - link.Buckets]map[string][]byte

// entry is one key of any bucket.
type entry struct {
	bucket     uint16
	gone       bool
	key, value []byte
}

// put changes one key. It is used only before others are part of a state.
func (o *others) put(e entry) {
	n := int(e.bucket) - link.Buckets
	if n < 0 || n >= len(o) {
		return
	}
	if e.gone {
		delete(o[n], string(e.key))
		return
	}
	if o[n] == nil {
		o[n] = map[string][]byte{}
	}
	o[n][string(e.key)] = append([]byte{}, e.value...)
}

// with returns a copy with changes.
func (o *others) with(entries []entry) *others {
	changed := *o
	var cloned [len(changed)]bool
	for _, e := range entries {
		if n := int(e.bucket) - link.Buckets; n >= 0 && n < len(o) && !cloned[n] {
			changed[n], cloned[n] = maps.Clone(o[n]), true
		}
		changed.put(e)
	}
	return &changed
}
