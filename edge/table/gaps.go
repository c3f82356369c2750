package table

import "suodi/control/protocol/link"

// A table has gaps after a damaged file held changes of which this machine has no
// other copy. Which links they changed or deleted is not known, so it serves none
// until the feed has sent them again.

// Complete reports whether the table has no gaps.
func (t *Table) Complete() bool { return !t.state.Load().gaps }

// Whole reports whether the table has received a snapshot, has no gaps, and has no entry that is
// known to be damaged.
func (t *Table) Whole() bool {
	s := t.state.Load()
	return s.segment != nil && s.segment.damaged.Load() == nil && !s.gaps && len(s.damagedBuckets()) == 0
}

// ObserveHead takes the cluster's newest revision from a heartbeat. A table with gaps
// is complete again once it reaches the revision it had before, or, where that is
// not known, the cluster's revision at the first heartbeat. Receiving a snapshot
// is not enough: its sender may be behind.
func (t *Table) ObserveHead(head link.Revision) {
	if t.Complete() {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return
	}
	if t.completeAt.IsZero() {
		t.completeAt = head
	}
	if t.contents.revision.Compare(t.completeAt) < 0 {
		return
	}
	s := *t.contents.state
	s.gaps, t.completeAt = false, link.Revision{}
	t.contents.state = &s
	t.publish()
	t.noteGaps()
	t.config.Logger.Info("table fully restored after file corruption")
}

// laterRevision returns the later of two revisions at which gaps are filled; an
// unknown one may be any.
func laterRevision(a, b link.Revision) link.Revision {
	switch {
	case a.IsZero() || b.IsZero():
		return link.Revision{}
	case a.Compare(b) < 0:
		return b
	}
	return a
}

// gapsNote is what the directory records of gaps.
type gapsNote struct {
	missing    bool
	completeAt link.Revision // revision at which they are filled; zero: not known
}

// noteGaps records for the next start whether the files hold less than the table
// once did. The maintainer retries a failed write. The mutex is held, or the
// table is not shared yet.
func (t *Table) noteGaps() {
	note := gapsNote{missing: t.contents.state.gaps, completeAt: t.completeAt}
	if t.unsaved.Load() != nil { // changes that are only in memory keep growing
		note = gapsNote{missing: true}
	}
	if t.noted != nil && note == *t.noted {
		return
	}
	t.noted = nil // a partly written file counts, too
	dir := t.dir
	if err := t.guard.Do(func() error { return dir.writeGaps(note) }); err != nil {
		t.config.Logger.Warn("cannot record whether the table on disk is incomplete", "missing", note.missing, "error", err)
		return
	}
	t.noted = &note
}
