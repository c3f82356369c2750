package table

import (
	"slices"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
)

// digests are the hashes of all buckets, as package feed defines them.
type digests [feed.Buckets]uint64

// Digests returns the hash of every bucket at the current revision. They are not
// known until the segment has been read once, in the background, nor while a bucket
// is newer than the revision.
func (t *Table) Digests() (revision link.Revision, hashes []uint64, known bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := t.contents
	if c.digests == nil {
		return c.revision, nil, false
	}
	for _, r := range c.revisions {
		if r.Compare(c.revision) > 0 {
			return c.revision, nil, false
		}
	}
	return c.revision, slices.Clone(c.digests[:]), true
}

// adjust updates the digests for a change. It is called before the change is
// applied. The mutex is held.
func (t *Table) adjust(ch *change) {
	c := t.contents
	if c.digests == nil {
		return
	}
	if ch.kind == changeBucket {
		c.digests[ch.bucket] = 0
		for _, e := range ch.entries {
			c.digests[ch.bucket] += feed.EntryHash(e.key, e.value)
		}
		return
	}
	made := map[string]*entry{} // by the entries so far
	for i, e := range ch.entries {
		if c.skips(ch, e) {
			continue
		}
		if before := made[string(e.key)]; before != nil && before.bucket == e.bucket {
			if !before.gone {
				c.digests[e.bucket] -= feed.EntryHash(before.key, before.value)
			}
		} else if value, known := t.before(e); known == damaged {
			c.digests = nil // until the maintainer has read the segment again
			return
		} else if known == usable || known == unusable {
			c.digests[e.bucket] -= feed.EntryHash(e.key, value)
		}
		if !e.gone {
			c.digests[e.bucket] += feed.EntryHash(e.key, e.value)
		}
		if len(ch.entries) > 1 {
			made[string(e.key)] = &ch.entries[i]
		}
	}
}

// before returns the current value of an entry's key.
func (t *Table) before(e entry) ([]byte, knowledge) {
	if e.bucket < link.Buckets {
		return t.peek(t.contents.state, e.key)
	}
	value, found := t.contents.state.others[e.bucket-link.Buckets][string(e.key)]
	if !found {
		return nil, absent
	}
	return value, usable
}

// computeDigests computes the digests from those of the segment's links. The mutex
// is held: it takes about a microsecond for every change since the segment.
func (t *Table) computeDigests(sums digests) {
	c := t.contents
	below := newState(c.state.segment)
	add := func(o *memtable, hidden func(hash uint64, key []byte) bool) {
		o.each(func(_ uint64, key, value []byte, known knowledge) {
			hash := c.state.seed.hash(key)
			if hidden(hash, key) {
				return
			}
			n := link.Bucket(key)
			if value, was := t.peek(below, key); was == usable || was == unusable {
				sums[n] -= feed.EntryHash(key, value)
			}
			if known != gone {
				sums[n] += feed.EntryHash(key, value)
			}
		})
	}
	add(c.state.active, func(uint64, []byte) bool { return false })
	if c.state.frozen != nil {
		add(c.state.frozen, func(hash uint64, key []byte) bool {
			_, above := c.state.active.find(hash, key)
			return above != absent
		})
	}
	for i, bucket := range c.state.others {
		for key, value := range bucket {
			sums[link.Buckets+i] += feed.EntryHash([]byte(key), value)
		}
	}
	c.digests = &sums
}
