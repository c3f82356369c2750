package feed

import (
	"context"
	"encoding/binary"
	"errors"
	"sync"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/link"
)

// Root returns the hash of all buckets' hashes: the sum of EntryHash of each
// bucket's number and hash, both little-endian, 2 and 8 bytes. Buckets whose
// hash is 0 are skipped, so the number of empty buckets does not matter.
func Root(hashes []uint64) (root uint64) {
	for n, hash := range hashes {
		if hash != 0 {
			root += EntryHash(binary.LittleEndian.AppendUint16(nil, uint16(n)), binary.LittleEndian.AppendUint64(nil, hash))
		}
	}
	return root
}

// The share of one CPU that is spent on reading buckets for their digests: 1/20
// while there are changes, 1/4 when there are none.
const (
	digestShareBusy = 20
	digestShareIdle = 4
	// digestIdleAfter is the time without changes after which the source counts
	// as idle.
	digestIdleAfter = time.Second
)

// bucketDigests keeps the anti-entropy digests of a source: a hash for every bucket. Changed
// buckets are read again in the background, so digests may be unknown while much changes.
type bucketDigests struct {
	source Source
	wake   chan struct{} // of capacity 1

	mu         sync.Mutex
	head       link.Revision // changes up to here are marked
	hashes     []uint64
	read       []link.Revision // revision at which each bucket was read; zero: not yet
	stale      []bool
	queue      []uint16 // stale buckets to read
	lastChange time.Time
}

func newBucketDigests(source Source) *bucketDigests {
	return &bucketDigests{
		source: source, wake: make(chan struct{}, 1),
		hashes: make([]uint64, Buckets), read: make([]link.Revision, Buckets), stale: make([]bool, Buckets),
	}
}

// restart marks every bucket as changed up to a revision, unless the last change already led
// to it.
func (s *bucketDigests) restart(at link.Revision) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at == s.head && !at.IsZero() {
		return
	}
	s.head = at
	for n := range uint16(Buckets) {
		s.mark(n)
	}
}

// changed marks the buckets that changed up to a revision.
func (s *bucketDigests) changed(revision link.Revision, buckets []uint16) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.head, s.lastChange = revision, time.Now()
	for _, n := range buckets {
		s.mark(n)
	}
}

// mark queues a bucket to be read again. The mutex is held.
func (s *bucketDigests) mark(n uint16) {
	if int(n) < len(s.stale) && !s.stale[n] {
		s.stale[n], s.queue = true, append(s.queue, n)
		select {
		case s.wake <- struct{}{}:
		default:
		}
	}
}

// run reads queued buckets until ctx ends.
func (s *bucketDigests) run(ctx context.Context) {
	for {
		s.mu.Lock()
		if len(s.queue) == 0 {
			s.mu.Unlock()
			select {
			case <-s.wake:
				continue
			case <-ctx.Done():
				return
			}
		}
		n := s.queue[0]
		share := time.Duration(digestShareIdle)
		if time.Since(s.lastChange) < digestIdleAfter {
			share = digestShareBusy
		}
		s.mu.Unlock()
		began := time.Now()
		err := s.readBucket(n)
		rest := (share - 1) * time.Since(began)
		if err != nil {
			rest = time.Second // the hub logs that the source cannot be read
		}
		if !repeat.Sleep(ctx, rest) {
			return
		}
	}
}

func (s *bucketDigests) readBucket(n uint16) error {
	s.mu.Lock()
	s.queue, s.stale[n] = s.queue[1:], false // later changes mark it again
	s.read[n] = link.Revision{}
	s.mu.Unlock()
	hash, empty, revision, err := readDigest(s.source, n)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		s.mark(n)
		return err
	}
	s.hashes[n], s.read[n] = hash, revision
	if s.head.Compare(revision) <= 0 { // the view includes every change that marked one of them
		for m := n + 1; m <= n+empty; m++ {
			s.hashes[m], s.read[m], s.stale[m] = 0, revision, false
		}
	}
	for len(s.queue) > 0 && !s.stale[s.queue[0]] {
		s.queue = s.queue[1:]
	}
	return nil
}

// readDigest returns the hash of a bucket and how many buckets right after it
// are empty.
func readDigest(source Source, n uint16) (hash uint64, empty uint16, revision link.Revision, err error) {
	snapshot, err := source.Snapshot()
	if err != nil {
		return 0, 0, revision, err
	}
	defer func() { err = errors.Join(err, snapshot.Close()) }()
	hash, err = hashBucket(snapshot, n)
	if err == nil {
		empty, err = emptyAfter(snapshot, n)
	}
	return hash, empty, snapshot.Revision(), err
}

func hashBucket(snapshot Snapshot, n uint16) (hash uint64, err error) {
	err = snapshot.Bucket(n, func(key, value []byte) bool {
		hash += EntryHash(key, value)
		return true
	})
	return hash, err
}

// all returns the digests of all buckets at a revision; known is false while some are missing.
func (s *bucketDigests) all() (revision link.Revision, hashes []uint64, known bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.queue) > 0 {
		return s.head, nil, false
	}
	for _, read := range s.read {
		// A view newer than the head may include a change that is in no frame
		// yet.
		if read.IsZero() || read.Compare(s.head) > 0 {
			return s.head, nil, false
		}
	}
	return s.head, append([]uint64(nil), s.hashes...), true
}

func (s *bucketDigests) root() (revision link.Revision, root uint64, known bool) {
	revision, hashes, known := s.all()
	if !known {
		return revision, 0, false
	}
	return revision, Root(hashes), true
}
