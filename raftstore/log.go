package raftstore

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// logCacheSlots bounds the number of entries kept in memory; a power of two.
const logCacheSlots = 4096

// logStore is the Raft log: raft-boltdb behind a cache of the newest entries
// that is bounded in bytes, where the library's LogCache counts entries and so
// would pin 512 times the largest one.
type logStore struct {
	bolt    *raftboltdb.BoltStore
	budget  int64                   // bytes
	writes  *pendingWrites          // the store's
	step    func(name string) error // Config.Step
	halt    func(error)             // stops the store for good
	closing <-chan struct{}         // closed when the store stops
	running func() bool             // the Raft library has been started
	// canSkip reports whether the node can do without a damaged entry.
	canSkip func(index uint64, damage error) bool
	// cut is set while the newest entries are deleted and their replacements not yet
	// stored.
	cut atomic.Bool
	// unsaved is set when the store stops before it could save its term: it must not
	// acknowledge entries in that.
	unsaved atomic.Bool
	// writeError is why the last entries or snapshot that the node was sent could
	// not be written; nil: they were.
	writeError watch[error]
	// reading is held, shared, during every read of raft.db while the store runs; see zeroPages.
	reading sync.RWMutex

	mu        sync.RWMutex
	slots     [logCacheSlots]*raft.Log // the entry with index i is in slot i % logCacheSlots
	low, next uint64                   // cached are low ≤ index < next
	bytes     int64                    // of the cached entries
}

func (l *logStore) FirstIndex() (uint64, error) { return l.readIndex(l.bolt.FirstIndex) }

func (l *logStore) LastIndex() (uint64, error) { return l.readIndex(l.bolt.LastIndex) }

func (l *logStore) readIndex(read func() (uint64, error)) (index uint64, err error) {
	l.reading.RLock()
	defer l.reading.RUnlock()
	err = guardBolt(l.bolt, func() error {
		index, err = read()
		return err
	})
	return index, err
}

// read returns an entry from the cache or, with its checksum verified, from the file.
func (l *logStore) read(index uint64, entry *raft.Log) error {
	l.mu.RLock()
	if index >= l.low && index < l.next {
		*entry = *l.slots[index%logCacheSlots]
		l.mu.RUnlock()
		return nil
	}
	l.mu.RUnlock()
	l.reading.RLock()
	defer l.reading.RUnlock()
	return readEntry(l.bolt, index, entry)
}

func (l *logStore) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs stores entries. When it cannot, as on a full disk, the library makes a
// leader step down, and the others elect another. If the disk does not work, the store halts. It
// does so, too, if entries were deleted for the new ones: the library still treats the deleted ones as its newest, and would neither
// accept entries nor vote correctly until a restart.
func (l *logStore) StoreLogs(entries []*raft.Log) error {
	cut := l.cut.Load()
	if (cut || l.unsaved.Load()) && l.stopped() {
		return ErrClosed
	}
	if err := l.writes.do(func() error { return l.write(entries) }); err != nil {
		if cut || isBroken(err) || errors.Is(err, ErrCorrupt) {
			l.halt(err)
		}
		if cut {
			<-l.closing
		}
		return err
	}
	l.cut.Store(false)
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range entries {
		kept := *e // e is part of the library's future, which also holds the result of applying it
		l.put(&kept)
	}
	return nil
}

func (l *logStore) stopped() bool {
	select {
	case <-l.closing:
		return true
	default:
		return false
	}
}

func (l *logStore) write(entries []*raft.Log) error {
	err := passStep(l.step, "append log")
	if err == nil {
		err = storeEntries(l.bolt, entries)
	}
	if err == nil {
		err = passStep(l.step, "append log done")
	}
	if err != nil {
		err = fmt.Errorf("store log entries: %w", err)
	}
	l.noteWrite(err)
	return err
}

// noteWrite records the outcome of a write.
func (l *logStore) noteWrite(err error) {
	if err != nil || l.writeError.load() != nil {
		l.writeError.update(func(last *error) { *last = err })
	}
}

func (l *logStore) put(e *raft.Log) {
	if e.Index != l.next {
		l.evict(l.next)
		l.low, l.next = e.Index, e.Index
	}
	if l.next-l.low == logCacheSlots {
		l.evict(l.low + 1)
	}
	size := entrySize(e)
	l.slots[e.Index%logCacheSlots] = e
	l.next = e.Index + 1
	l.bytes += size
	for l.bytes > l.budget {
		l.evict(l.low + 1)
	}
}

// evict removes the entries below index from the cache.
func (l *logStore) evict(index uint64) {
	for ; l.low < index; l.low++ {
		slot := &l.slots[l.low%logCacheSlots]
		l.bytes -= entrySize(*slot)
		*slot = nil
	}
}

// DeleteRange deletes entries for the library.
func (l *logStore) DeleteRange(first, last uint64) error {
	if err := l.discard(first, last); err != nil {
		return err
	}
	newest, err := l.LastIndex()
	if newest < first {
		l.cut.Store(true)
	}
	return err
}

func (l *logStore) discard(first, last uint64) error {
	l.mu.Lock()
	switch {
	case last < l.low || first >= l.next: // not cached
	case first <= l.low:
		l.evict(min(last+1, l.next))
	default:
		l.evict(l.next)
	}
	l.mu.Unlock()
	if err := guardBolt(l.bolt, func() error { return l.bolt.DeleteRange(first, last) }); err != nil {
		return fmt.Errorf("delete log entries: %w", err)
	}
	return nil
}

// samples is how many entries are read to estimate the size of all.
const samples = 256

// size returns the number of entries and their approximate size in bytes. Cached
// entries are counted exactly. The others are estimated from samples along the whole
// log, since those of an import may be a hundred times as large as later ones.
func (l *logStore) size() (entries uint64, bytes float64, err error) {
	first, err := l.FirstIndex()
	if err != nil || first == 0 {
		return 0, 0, err
	}
	last, err := l.LastIndex()
	if err != nil {
		return 0, 0, err
	}
	entries = last - first + 1
	end := last + 1 // of the entries that are not cached
	l.mu.RLock()
	if l.low < l.next {
		end, bytes = max(l.low, first), float64(l.bytes)
	}
	l.mu.RUnlock()
	step := (end - first + samples - 1) / samples
	for index := first; index < end; index += step {
		var entry raft.Log
		err := l.readOrSkip(index, &entry)
		if errors.Is(err, raft.ErrLogNotFound) {
			continue // truncated meanwhile
		}
		if err != nil {
			return 0, 0, fmt.Errorf("read log entry %d: %w", index, err)
		}
		bytes += float64(entrySize(&entry)) * float64(min(step, end-index))
	}
	return entries, bytes, nil
}

// entrySize is about what an entry takes in memory and in the file.
func entrySize(e *raft.Log) int64 { return int64(len(e.Data)+len(e.Extensions)) + 100 }

// alignLog makes the log agree with a snapshot that was installed at p. Where
// the log holds the snapshot's last entry, all of it agrees and stays.
// Otherwise the entries below p are unproven and deleted, and an entry at p
// itself is replaced by one of the right term, so that a follower with a
// diverged tail recognises what the leader sends next (hashicorp/raft#697: it
// would ask for the same snapshot forever).
func (l *logStore) alignLog(p position) error {
	first, err := l.FirstIndex()
	if err != nil || first == 0 {
		return err
	}
	var entry raft.Log
	err = l.read(p.Index, &entry)
	switch {
	case err == nil && entry.Term == p.Term:
		return nil
	case err == nil, errors.Is(err, ErrCorrupt):
		if err := l.StoreLog(&raft.Log{Index: p.Index, Term: p.Term, Type: raft.LogNoop}); err != nil {
			return err
		}
	case !errors.Is(err, raft.ErrLogNotFound):
		return err
	}
	if first >= p.Index {
		return nil
	}
	return l.discard(first, p.Index-1)
}
