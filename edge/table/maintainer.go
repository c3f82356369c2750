package table

import (
	"errors"
	"fmt"
	"sync"
	"time"
)

// maintainer is the goroutine that maintains the files: it compacts, verifies and falls back.
type maintainer struct {
	wake       chan struct{}
	stop       chan struct{}
	once       sync.Once
	done       sync.WaitGroup
	unverified *segment  // to be verified; used by the goroutine only
	retryAt    time.Time // when a failed compaction is retried; guarded by the table's mutex
}

func (m *maintainer) start(t *Table) {
	m.wake, m.stop = make(chan struct{}, 1), make(chan struct{})
	m.unverified = t.contents.state.segment
	t.counts.verifying.Store(m.unverified != nil)
	m.notify()
	m.done.Go(func() { m.run(t) })
}

// notify wakes the goroutine.
func (m *maintainer) notify() {
	select {
	case m.wake <- struct{}{}:
	default: // already notified
	}
}

func (m *maintainer) close() {
	m.once.Do(func() { close(m.stop) })
	m.done.Wait()
}

func (m *maintainer) run(t *Table) {
	retry := time.NewTimer(t.config.RetryEvery)
	defer retry.Stop()
	for {
		select {
		case <-m.stop:
			return
		case <-m.wake:
		case <-retry.C:
		}
		t.closeRetired()
		t.checkFiles()
		t.judgeDamage()
		t.fallBack()
		if err := t.compactIfDue(); err != nil && !errors.Is(err, errStopped) {
			t.config.Logger.Error("cannot compact table", "error", err)
		}
		t.mu.Lock()
		if !t.closed {
			t.noteGaps()
		}
		t.mu.Unlock()
		t.closeRetired()
		if err := m.verify(t); !errors.Is(err, errStopped) {
			t.judgeDamage()
			t.fallBack()
		}
		t.counts.verifying.Store(m.unverified != nil)
		retry.Reset(t.config.RetryEvery)
	}
}

// closeRetired closes replaced segments when they have no readers.
func (t *Table) closeRetired() {
	if t.config.Wait == nil {
		return
	}
	t.mu.Lock()
	retired := t.retired
	t.retired = nil
	t.mu.Unlock()
	if len(retired) == 0 {
		return
	}
	t.config.Wait()
	for _, b := range retired {
		t.releaseSegment(b)
	}
	t.mu.Lock()
	t.counts.note(t)
	t.mu.Unlock()
}

// verify reads a newly opened segment once, or the current one while the digests are not
// known.
func (m *maintainer) verify(t *Table) error {
	b := m.unverified
	m.unverified = nil
	t.mu.Lock()
	if b == nil && t.contents.digests == nil { // the segment was replaced while it was read
		b = t.contents.state.segment
	}
	t.mu.Unlock()
	if b == nil || !b.retain() {
		return nil
	}
	defer t.releaseSegment(b)
	p := newPace(m.stop, true)
	sums, err := b.verify(p)
	err = errors.Join(err, p.close())
	switch {
	case errors.Is(err, errDamaged):
		t.damaged(b, err)
	case err == nil:
		t.mu.Lock()
		defer t.mu.Unlock()
		if t.contents.state.segment == b {
			t.computeDigests(sums)
		}
	}
	return err
}

// fallBack quarantines a damaged segment and loads the previous one with the changes since.
// If those end at an earlier revision, Held says where the feed has to continue.
func (t *Table) fallBack() {
	t.mu.Lock()
	defer t.mu.Unlock()
	b := t.contents.state.segment
	if b == nil || b.damaged.Load() == nil || t.closed {
		return
	}
	before := t.contents.revision
	reason := *b.damaged.Load()
	t.compaction = nil
	t.replaceLog(nil)
	err := t.dir.quarantine(b.generation)
	l := &loaded{contents: &contents{state: emptyState()}}
	if err == nil {
		var older *loaded
		if older, err = load(t.dir, t.config); err == nil {
			l = older
		}
	}
	switch {
	case !t.Complete():
		l.gaps = gapsNote{missing: true, completeAt: laterRevision(t.completeAt, before)}
	case l.contents.revision.Compare(before) < 0:
		l.gaps = gapsNote{missing: true, completeAt: before}
	default: // nothing is missing
		l.gaps = gapsNote{}
	}
	l.damaged = append([]error{fmt.Errorf("table segment %s: %w", b.path, errors.Join(reason, err))}, l.damaged...)
	t.retired = append(t.retired, b)
	t.maintainer.unverified = l.contents.state.segment
	t.counts.verifying.Store(t.maintainer.unverified != nil)
	t.adopt(l)
	t.config.Logger.Warn("fell back to the previous table segment", "revision", t.contents.revision, "before", before)
	t.maintainer.notify()
}
