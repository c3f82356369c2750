package table

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/edge/stall"
)

// maxChanges is the most bytes of changes that are kept before they are compacted: every start
// reads them.
const maxChanges = 128 << 20

// compaction builds a new segment from the current one and the changes up to a point.
type compaction struct {
	contents   *contents // at that point; its frozen changes are compacted
	generation uint64
}

// compactionIsDue reports whether enough has changed, or a new segment is needed for another
// reason. The mutex is held.
func (t *Table) compactionIsDue() bool {
	b := t.contents.state.segment
	switch {
	case t.closed || b == nil || b.damaged.Load() != nil || t.guard.IsStalled():
		return false
	case !t.maintainer.retryAt.IsZero() && time.Now().Before(t.maintainer.retryAt):
		return false
	case len(t.contents.state.damagedBuckets()) > 0: // the new segment would lack links
		return false
	case len(b.damagedBuckets.list()) > 0: // all were replaced
		return true
	case t.compaction != nil || t.unsaved.Load() != nil || b.checks != link.RecordChecks:
		return true
	}
	changes := max(t.log.size-logHeader, t.contents.state.active.size.Load()-chunkSize)
	return changes >= max(t.config.RewriteBytes, min(int64(len(b.data))/8, maxChanges))
}

// compactIfDue compacts the current segment and its changes into a new one if that is due.
func (t *Table) compactIfDue() error {
	t.mu.Lock()
	if !t.compactionIsDue() {
		t.mu.Unlock()
		return nil
	}
	err := t.freeze()
	f := t.compaction
	t.mu.Unlock()
	if err == nil {
		err = t.build(f)
	}
	if err != nil && !errors.Is(err, errStopped) {
		t.mu.Lock()
		t.maintainer.retryAt = time.Now().Add(t.config.RetryEvery)
		t.mu.Unlock()
		t.counts.compactionFailures.Add(1)
	}
	return err
}

// freeze begins a compaction, unless a failed one is to be retried: later changes go to a new
// log and a new memtable. The mutex is held.
func (t *Table) freeze() error {
	if t.compaction != nil {
		return nil
	}
	c := t.contents
	path, start := t.dir.logPath(t.next), logStart{generation: t.next, cluster: c.cluster, revision: c.revision}
	create := func() (*logFile, error) { return createLog(path, start, t.config.Step) }
	log, err := stall.Get(t.guard, create, discardLog)
	if errors.Is(err, stall.ErrStalled) { // the file may still be created and removed
		t.next++
	}
	if err != nil {
		return fmt.Errorf("create log: %w", err)
	}
	s := *c.state
	s.frozen, s.active = s.active, newMemtable(s.seed)
	c.state = &s
	frozen := *c
	t.compaction = &compaction{contents: &frozen, generation: t.next}
	t.next++
	t.replaceLog(log)
	t.publish()
	return nil
}

// discardLog removes a log that was created too late. If it stays, the next start takes the table for incomplete.
func discardLog(late *logFile) { _ = errors.Join(late.close(), os.Remove(late.path)) }

// build writes the segment and installs it. It waits for the disk without the mutex, so that changes do not.
func (t *Table) build(f *compaction) error {
	b, err := t.write(f)
	if err != nil {
		return err
	}
	if err := t.rename(b); err != nil {
		return errors.Join(err, b.release())
	}
	needed, isInstalled := t.installCompacted(f, b)
	if !isInstalled { // the snapshot's generation is higher, so no start prefers this file
		return errors.Join(b.release(), t.dir.remove(filepath.Base(b.path)))
	}
	t.prune(needed)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.compaction = nil
	t.counts.compactions.Add(1)
	t.counts.note(t)
	return nil
}

// installCompacted makes the segment of a compaction the current one, unless a snapshot has replaced its contents.
func (t *Table) installCompacted(f *compaction, b *segment) (needed neededFiles, isInstalled bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.compaction != f || t.closed {
		return needed, false
	}
	c := *t.contents
	s := *c.state
	s.segment, s.frozen = b, nil
	c.state = &s
	t.setUnsaved(t.log.broken)
	return t.replaceSegment(&c), true
}

// write writes the segment of a compaction.
func (t *Table) write(f *compaction) (*segment, error) {
	from := f.contents.state.segment
	if !from.retain() {
		return nil, errStopped
	}
	defer t.releaseSegment(from)
	p := newPace(t.maintainer.stop, true)
	w, err := newBuilder(t.dir.file(compactionName), *f.contents.state.seed, f.generation, p, t.config.Step)
	if err != nil {
		return nil, errors.Join(err, p.close())
	}
	w.others = f.contents.state.others
	if err := f.merge(w, from, p, t.DamagedBuckets); err != nil {
		if errors.Is(err, errDamaged) {
			t.damaged(from, err)
			t.maintainer.notify()
		}
		return nil, errors.Join(err, w.discard(), p.close())
	}
	b, err := w.finish(f.generation, f.contents.cluster, f.contents.revision)
	return b, errors.Join(err, p.close())
}

// merge writes every link, bucket by bucket: the unchanged ones of the segment, then the changed
// ones. It stops at a bucket that awaits its repair.
func (f *compaction) merge(w *builder, from *segment, p *pace, unrepaired func() []uint16) error {
	frozen := f.contents.state.frozen
	changed, err := byBucket(frozen, p)
	if err != nil {
		return err
	}
	for n := range link.Buckets {
		if err := w.begin(uint16(n), f.contents.revisions[n]); err != nil {
			return err
		}
		err := from.scanBucket(uint16(n), nil, func(_ uint64, key, value []byte, known knowledge) error {
			if _, above := frozen.find(frozen.seed.hash(key), key); above != absent {
				return nil
			}
			if from.checks != link.RecordChecks {
				known = knowledgeOf(value)
			}
			return w.add(key, value, known)
		})
		if err != nil {
			return err
		}
		if from.damagedBuckets.has(uint16(n)) && slices.Contains(unrepaired(), uint16(n)) {
			return errStopped
		}
		for _, offset := range changed.of(n) {
			if key, value, known := frozen.entry(offset); known != gone {
				if err := w.add(key, value, known); err != nil {
					return err
				}
			}
		}
	}
	for n := link.Buckets; n < len(w.extents); n++ {
		if err := w.begin(uint16(n), f.contents.revisions[n]); err != nil {
			return err
		}
	}
	return nil
}

// ordered is a memtable's entries, grouped by bucket.
type ordered struct {
	offsets []uint64
	ends    [link.Buckets]int
}

func byBucket(o *memtable, p *pace) (*ordered, error) {
	var counts [link.Buckets]int
	var err error
	o.each(func(_ uint64, key, _ []byte, _ knowledge) {
		counts[link.Bucket(key)]++
		err = errors.Join(err, p.wait())
	})
	by, sum := &ordered{}, 0
	for n, count := range counts {
		by.ends[n] = sum // its start, until the second pass
		sum += count
	}
	by.offsets = make([]uint64, sum)
	o.each(func(offset uint64, key, _ []byte, _ knowledge) {
		n := link.Bucket(key)
		by.offsets[by.ends[n]] = offset
		by.ends[n]++
		err = errors.Join(err, p.wait())
	})
	return by, err
}

func (o *ordered) of(bucket int) []uint64 {
	start := 0
	if bucket > 0 {
		start = o.ends[bucket-1]
	}
	return o.offsets[start:o.ends[bucket]]
}

// renameFile renames a segment's file.
func renameFile(b *segment, name string) error {
	if err := os.Rename(b.path, name); err != nil {
		return err
	}
	b.path = name
	return nil
}
