package table

import (
	"errors"
	"fmt"
	"math/bits"
	"os"
	"slices"
	"sync/atomic"

	"suodi/control/protocol/link"
	"suodi/edge/stall"
)

// maxDamagedBuckets is how many buckets of a segment may have damaged entries. With more, it is not
// a few links that are missing, and the segment is given up.
const maxDamagedBuckets = 64

// bucketSet is a set of buckets of links. It is safe for concurrent use.
type bucketSet [link.Buckets / 64]atomic.Uint64

// add adds a bucket, and reports whether it is new.
func (s *bucketSet) add(bucket uint16) bool {
	bit := uint64(1) << (bucket % 64)
	return s[bucket/64].Or(bit)&bit == 0
}

func (s *bucketSet) has(bucket uint16) bool {
	return s[bucket/64].Load()&(1<<(bucket%64)) != 0
}

// list returns the buckets in ascending order.
func (s *bucketSet) list() (buckets []uint16) {
	for i := range s {
		for word := s[i].Load(); word != 0; word &= word - 1 {
			buckets = append(buckets, uint16(64*i+bits.TrailingZeros64(word)))
		}
	}
	return buckets
}

// DamagedBuckets returns the buckets with an entry that cannot be read. Their other links are
// served. Replacing them with Bucket repairs the table.
func (t *Table) DamagedBuckets() []uint16 { return t.state.Load().damagedBuckets() }

func (s *state) damagedBuckets() []uint16 {
	if s.segment == nil {
		return nil
	}
	return slices.DeleteFunc(s.segment.damagedBuckets.list(), s.replaces)
}

// replaces reports whether the memtables hold all of a bucket, so that the segment's part of it is
// not needed.
func (s *state) replaces(bucket uint16) bool {
	return s.active.replaced.has(bucket) || s.frozen != nil && s.frozen.replaced.has(bucket)
}

// findDamaged is the end of find for a key whose entry in the segment is damaged.
func (s *state) findDamaged(hash uint64, key []byte) ([]byte, knowledge) {
	if !s.replaces(link.Bucket(key)) {
		return nil, damaged
	}
	// The bucket may have been replaced since the memtables were searched.
	value, known := s.active.find(hash, key)
	if known == absent && s.frozen != nil {
		return s.frozen.find(hash, key)
	}
	return value, known
}

// linksOfDamaged returns the number of links in a bucket of DamagedBuckets, including those that
// cannot be read. The mutex is held.
func (t *Table) linksOfDamaged(bucket uint16) uint64 {
	s := t.contents.state
	below := newState(s.segment)
	links := uint64(len(s.segment.offsets(s.segment.extents[bucket])))
	s.eachChange(bucket, func(key, _ []byte, known knowledge) {
		if _, was := t.peek(below, key); was != absent {
			links--
		}
		if known != gone {
			links++
		}
	})
	return links
}

// checkFiles compares the files with what the table has written to them: another program may have
// truncated or removed them.
func (t *Table) checkFiles() {
	t.mu.Lock()
	defer t.mu.Unlock()
	b := t.contents.state.segment
	if b == nil || t.closed {
		return
	}
	info, err := stall.Get(t.guard, func() (os.FileInfo, error) {
		if err := t.config.Step("check files"); err != nil {
			return nil, err
		}
		return b.file.Stat()
	}, nil)
	if err == nil && info.Size() < int64(len(b.data)) {
		t.damaged(b, damage("truncated to %d of %d bytes", info.Size(), b.size))
		return
	}
	if t.unsaved.Load() != nil {
		return
	}
	if t.log.broken == nil {
		t.log.broken = t.checkSizeInTime(t.log.path, t.log.size)
	}
	// All links can still be read, so a compaction saves them again.
	if err := errors.Join(t.checkSizeInTime(b.path, b.size), t.log.broken); err != nil {
		t.saveFailed(err)
	}
}

// checkSizeInTime is checkSize for the holder of the mutex. A disk that hangs says nothing about the file.
func (t *Table) checkSizeInTime(path string, size int64) error {
	err := t.guard.Do(func() error { return checkSize(path, size) })
	if errors.Is(err, stall.ErrStalled) {
		return nil
	}
	return err
}

func checkSize(path string, size int64) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if info.Size() != size {
		return fmt.Errorf("%s has %d bytes, but %d were written", path, info.Size(), size)
	}
	return nil
}

// judgeDamage decides what to do about newly found damaged entries. The segment is given up if that
// loses nothing, or if little of it can be trusted. Otherwise it stays in use.
func (t *Table) judgeDamage() {
	t.mu.Lock()
	defer t.mu.Unlock()
	b := t.contents.state.segment
	buckets := t.contents.state.damagedBuckets()
	if t.closed || len(buckets) == 0 || b.damaged.Load() != nil || slices.Equal(buckets, b.judged) {
		return
	}
	first := b.judged == nil
	b.judged = buckets
	if len(buckets) > maxDamagedBuckets || !b.hasHeader() || first && t.canFallBack() {
		t.damaged(b, damage("entries of %d buckets fail their checksums", len(buckets)))
		return
	}
	t.config.Logger.Error("damaged links get a 503 until the control plane has sent them again",
		"file", b.path, "buckets", buckets)
	if first { // damage rarely comes alone
		t.maintainer.unverified = b
		t.maintainer.notify()
	}
}

// canFallBack reports whether the previous segment and the changes since then lead to the table's
// revision. The mutex is held.
func (t *Table) canFallBack() bool {
	segments, logs, err := t.dir.list()
	current := slices.Index(segments, t.contents.state.segment.generation)
	if err != nil || current < 1 || t.unsaved.Load() != nil {
		return false
	}
	previous, err := openSegment(t.dir.segmentPath(segments[current-1]))
	if err != nil {
		return false
	}
	defer t.releaseSegment(previous)
	reached := logStart{cluster: previous.cluster, revision: previous.revision}
	for _, generation := range logs {
		if generation < previous.generation {
			continue
		}
		reached.generation = generation
		reached.revision, err = lastRevision(t.dir.logPath(generation), reached)
		if err != nil {
			return false
		}
	}
	return reached.revision == t.contents.revision
}

// lastRevision returns the revision that a log leads to. It fails unless the log has the wanted
// start and is intact.
func lastRevision(path string, want logStart) (link.Revision, error) {
	log, start, err := openLog(path, nil)
	if err != nil {
		return link.Revision{}, err
	}
	if start != want {
		return link.Revision{}, errors.Join(damage("%s does not follow %s", path, want.revision), log.close())
	}
	revision := start.revision
	err = log.replay(func(ch *change) error {
		if ch.kind == changeDelta {
			revision = ch.revision
		}
		return nil
	})
	return revision, errors.Join(err, log.close())
}
