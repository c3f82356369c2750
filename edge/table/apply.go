package table

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// snapshot is a segment being received from the feed.
type snapshot struct {
	cluster string
	builder *builder
	pace    *pace
	next    int           // all buckets before it were received
	oldest  link.Revision // of them
	sums    digests
	dir     *directory
	number  uint64    // its file was created with
	saved   time.Time // when its progress was last saved
}

func (s *snapshot) discard() error {
	return errors.Join(s.dir.remove(unfinishedName), s.builder.discard(), s.pace.close())
}

// Begin starts a whole snapshot of a cluster: buckets, in any order, and End
// follow. Until then the table serves its previous contents.
func (t *Table) Begin(cluster string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return errClosed
	}
	if err := t.abandon(); err != nil {
		t.config.Logger.Warn("cannot remove unfinished snapshot", "error", err)
	}
	p := newPace(t.maintainer.stop, t.contents.links > 0)
	b, err := newBuilder(t.dir.file(snapshotName), *t.contents.state.seed, t.next, p, t.config.Step)
	if err != nil {
		return errors.Join(fmt.Errorf("begin snapshot: %w", err), p.close())
	}
	t.snapshot = &snapshot{cluster: cluster, builder: b, pace: p, dir: t.dir, number: t.next, saved: time.Now()}
	t.next++
	return nil
}

// abandon discards an unfinished snapshot, if there is one.
func (t *Table) abandon() error {
	s := t.snapshot
	t.snapshot = nil
	if s == nil {
		return nil
	}
	return s.discard()
}

// Unfinished returns the progress of the snapshot that was begun: the next
// expected bucket, 0 without a snapshot, and the oldest revision of those
// received.
func (t *Table) Unfinished() (cluster string, next uint16, oldest link.Revision) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.snapshot == nil {
		return "", 0, oldest
	}
	return t.snapshot.cluster, uint16(t.snapshot.next), t.snapshot.oldest
}

// Abandon discards the unfinished snapshot, if there is one.
func (t *Table) Abandon() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.abandon()
}

// Bucket adds a bucket to the snapshot that was begun. Without one, it replaces
// the bucket's entries by those of a revision.
func (t *Table) Bucket(number uint16, revision link.Revision, entries []*feedpb.Entry) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return errClosed
	}
	ch := &change{kind: changeBucket, bucket: number, previous: t.contents.revision, revision: revision}
	for _, e := range entries {
		ch.entries = append(ch.entries, entry{bucket: number, key: e.GetKey(), value: e.GetValue()})
	}
	if err := ch.check(); err != nil {
		return err
	}
	if t.snapshot == nil {
		return t.applyChange(ch)
	}
	if err := t.snapshot.take(ch, t.config); err != nil {
		return errors.Join(fmt.Errorf("save snapshot: %w", err), t.abandon())
	}
	return nil
}

func (s *snapshot) take(ch *change, config Config) error {
	s.pace.resume() // waiting for the bucket does not count as work
	defer s.pace.rest()
	if err := s.builder.begin(ch.bucket, ch.revision); err != nil {
		return err
	}
	for _, e := range ch.entries {
		if e.bucket >= link.Buckets {
			s.builder.others.put(e)
			s.sums[e.bucket] += feed.EntryHash(e.key, e.value)
			continue
		}
		if len(e.value) > maxValue { // no record is that long
			e.value = nil
		}
		known := knowledgeOf(e.value)
		reportUnusable(config.Logger, e.key, known)
		s.sums[e.bucket] += feed.EntryHash(e.key, e.value)
		if err := s.builder.add(e.key, e.value, known); err != nil {
			return err
		}
	}
	if int(ch.bucket) == s.next {
		s.next++
	}
	if s.oldest.IsZero() || ch.revision.Compare(s.oldest) < 0 {
		s.oldest = ch.revision
	}
	if time.Since(s.saved) >= saveEvery && s.resumable() {
		return s.save()
	}
	return nil
}

// End completes the snapshot at a revision and installs it.
func (t *Table) End(revision link.Revision) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.closed:
		return errClosed
	case t.snapshot == nil:
		return errors.New("a snapshot ended without having started")
	}
	s := t.snapshot
	t.snapshot = nil
	if err := t.dir.remove(unfinishedName); err != nil {
		return errors.Join(fmt.Errorf("save snapshot: %w", err), s.discard())
	}
	b, err := s.builder.finish(t.next, s.cluster, revision)
	if err = errors.Join(err, s.pace.close()); err != nil {
		return fmt.Errorf("save snapshot: %w", err)
	}
	log, err := t.install(b)
	if err != nil {
		return errors.Join(fmt.Errorf("save snapshot: %w", err), b.release())
	}
	t.next++
	t.compaction = nil // it works on the previous contents
	t.replaceLog(log)
	t.setUnsaved(nil)
	if held := t.contents.cluster; held != "" && held != s.cluster {
		t.completeAt = link.Revision{} // another cluster may never reach it
	}
	c := newContents(b, t.config.Logger)
	c.digests, c.state.gaps = &s.sums, t.contents.state.gaps
	t.prune(t.replaceSegment(c))
	return nil
}

// install gives a finished segment its final name and a log.
func (t *Table) install(b *segment) (*logFile, error) {
	log, err := createLog(t.dir.logPath(b.generation), logStart{generation: b.generation, cluster: b.cluster, revision: b.revision}, t.config.Step)
	if err != nil {
		return nil, err
	}
	err = t.rename(b)
	if err == nil {
		return log, nil
	}
	if b.path != t.dir.segmentPath(b.generation) { // a log without its segment would look like a loss
		err = errors.Join(err, os.Remove(log.path))
	}
	return nil, errors.Join(err, log.close())
}

// rename gives a finished segment its final name.
func (t *Table) rename(b *segment) error {
	if err := t.config.Step("rename segment"); err != nil {
		return err
	}
	if err := renameFile(b, t.dir.segmentPath(b.generation)); err != nil {
		return err
	}
	if err := t.config.Step("sync directory"); err != nil {
		return err
	}
	return t.dir.sync()
}

func (t *Table) replaceLog(log *logFile) {
	if t.log != nil {
		if err := t.log.close(); err != nil {
			t.config.Logger.Warn("cannot close log", "error", err)
		}
	}
	t.log = log
}

// replaceSegment installs contents with another segment. The mutex is held.
func (t *Table) replaceSegment(c *contents) neededFiles {
	if err := t.config.Step("swap segment"); err != nil {
		t.config.Logger.Error("injected failure ignored: the segment is already in use", "error", err)
	}
	old := t.contents.state.segment
	t.contents = c
	t.publish()
	previous := c.state.segment.generation
	if old != nil {
		previous = old.generation
		t.retired = append(t.retired, old)
	}
	t.maintainer.notify()
	return neededFiles{current: c.state.segment.generation, previous: previous, next: t.next}
}

// prune removes the files that a new segment has made obsolete. It does not need the mutex.
func (t *Table) prune(needed neededFiles) {
	if err := t.config.Step("prune"); err != nil {
		return // injected by a test
	}
	if err := t.dir.prune(needed); err != nil {
		t.config.Logger.Warn("cannot remove old table files", "error", err)
	}
}

// Delta applies a change. The caller has checked that it follows Held.
func (t *Table) Delta(delta *feedpb.Delta) error {
	ch := &change{kind: changeDelta, revision: feed.ToRevision(delta.GetRevision())}
	for _, e := range delta.GetEntries() {
		if err := checkBucket(e.GetBucket()); err != nil {
			return fmt.Errorf("delta %s: %w", ch.revision, err)
		}
		ch.entries = append(ch.entries, entry{bucket: uint16(e.GetBucket()), gone: e.Value == nil, key: e.GetKey(), value: e.GetValue()})
	}
	if err := ch.check(); err != nil {
		return fmt.Errorf("delta %s: %w", ch.revision, err)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return errClosed
	}
	ch.previous = t.contents.revision
	return t.applyChange(ch)
}

func checkBucket(number uint32) error {
	if number >= feed.Buckets {
		return damage("bucket %d is out of range; there are %d buckets", number, feed.Buckets)
	}
	return nil
}

// check reports what of a change the table cannot hold.
func (c *change) check() error {
	if c.kind == changeBucket {
		if err := checkBucket(uint32(c.bucket)); err != nil {
			return err
		}
	}
	for _, e := range c.entries {
		switch err := checkBucket(uint32(e.bucket)); {
		case err != nil:
			return err
		case c.kind == changeBucket && e.bucket != c.bucket:
			return damage("bucket %d contains a key that belongs to bucket %d", c.bucket, e.bucket)
		case e.bucket >= link.Buckets:
		case len(e.key) > maxKey:
			return damage("key of %d bytes; the limit for links is %d", len(e.key), maxKey)
		case link.Bucket(e.key) != e.bucket:
			return damage("link %q does not belong to bucket %d", e.key, e.bucket)
		}
	}
	return nil
}

// applyChange logs a change and then applies it. The mutex is held.
func (t *Table) applyChange(ch *change) error {
	if t.log == nil {
		return errors.New("change received before the first snapshot")
	}
	ch.links = t.count(ch)
	if err := t.log.append(ch, t.guard); err != nil {
		t.saveFailed(err)
	}
	t.adjust(ch)
	if err := t.contents.apply(ch); err != nil {
		t.contents.digests = nil
		t.damaged(t.contents.state.segment, err)
	}
	t.collectGarbage()
	t.publish()
	if t.compactionIsDue() {
		t.maintainer.notify()
	}
	return nil
}

// count returns the number of links after a change.
func (t *Table) count(ch *change) uint64 {
	links := t.contents.links
	if ch.kind == changeBucket && ch.bucket >= link.Buckets {
		return links
	}
	exists := map[string]bool{} // by key, after the entries so far
	if ch.kind == changeBucket {
		links -= t.linksOf(ch.bucket)
	}
	for _, e := range ch.entries {
		if e.bucket >= link.Buckets || ch.kind == changeDelta && t.contents.skips(ch, e) {
			continue
		}
		existed, seen := exists[string(e.key)]
		if !seen && ch.kind == changeDelta {
			_, known := t.peek(t.contents.state, e.key)
			existed = known != absent && known != gone
		}
		switch {
		case existed && e.gone:
			links--
		case !existed && !e.gone:
			links++
		}
		if len(ch.entries) > 1 {
			exists[string(e.key)] = !e.gone
		}
	}
	return links
}

// linksOf returns the number of links in a bucket. The mutex is held.
func (t *Table) linksOf(bucket uint16) (links uint64) {
	s := t.contents.state
	err := s.eachLink(bucket, func(_, _ []byte) bool {
		links++
		return true
	})
	if err != nil {
		t.damaged(s.segment, err)
	}
	if slices.Contains(s.damagedBuckets(), bucket) {
		return t.linksOfDamaged(bucket)
	}
	return links
}

// collectGarbage frees replaced entries of the memtable. It keeps memory bounded
// while the same links keep changing and nothing can be compacted.
func (t *Table) collectGarbage() {
	active := t.contents.state.active
	if active.garbage < t.config.RewriteBytes || 2*active.garbage < active.size.Load() {
		return
	}
	s := *t.contents.state
	s.active = active.withoutGarbage()
	t.contents.state = &s
}
