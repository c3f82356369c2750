package table

import (
	"cmp"
	"errors"
	"log/slog"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/protocol/link"
	"suodi/edge/stall"
)

// diskPatience is how long a change waits for the disk.
const diskPatience = 2 * time.Second

// Config says how a Table works; zero means the default.
type Config struct {
	Dir    string       // holds the table's files; created when missing
	Logger *slog.Logger // nil discards
	// Wait returns when every caller of Lookup that started before Wait was
	// called has stopped using its record; replaced segments are then unmapped.
	// Nil: they stay mapped until Close, when no record may be in use.
	Wait func()
	// RewriteBytes is the least number of bytes of changes that is compacted into
	// a new segment; default 16 MiB. The threshold is an eighth of the segment
	// when that is more, and at most 128 MiB.
	RewriteBytes int64
	// RetryEvery is the pause before a failed save is retried; default 5 s.
	RetryEvery time.Duration

	// Step is called with the name of each step before a write and before another
	// segment is installed ("swap segment"); its error makes the step fail. Nil
	// outside of tests.
	Step func(name string) error
}

func (c Config) withDefaults() Config {
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.RewriteBytes == 0 {
		c.RewriteBytes = 16 << 20
	}
	if c.RetryEvery == 0 {
		c.RetryEvery = 5 * time.Second
	}
	if c.Step == nil {
		c.Step = func(string) error { return nil }
	}
	return c
}

// Table is an edge's copy of the feed. Lookup, Get, Each, Links, Held, Saving and
// Stats may be called from any goroutine and never wait for changes; the methods
// that apply messages are called from one goroutine at a time.
type Table struct {
	config   Config
	state    atomic.Pointer[state]
	_        [64]byte // visits read the line above; the writer's are below
	position atomic.Pointer[position]
	unsaved  atomic.Pointer[error] // why the files are behind the memory; nil = they are not
	counts   counts
	// guard runs the writes that changes would wait for. A disk that hangs is then treated like a full one.
	guard *stall.Guard

	maintainer maintainer

	mu         sync.Mutex
	dir        *directory
	contents   *contents
	log        *logFile // nil without a segment
	next       uint64   // generation of the next segment
	snapshot   *snapshot
	completeAt link.Revision // revision at which gaps are filled; zero: not known yet
	noted      *gapsNote     // what the directory records of them; nil: not known
	compaction *compaction   // in progress
	retired    []*segment    // to be closed when they have no readers
	closed     bool
	released   bool // closed, except for reading
}

// position is how far the table is, for readers without the mutex.
type position struct {
	cluster  string
	revision link.Revision
	links    uint64
}

// Open reads the table of a directory, or starts an empty one. It fails when
// the directory cannot be used or another process has locked it.
func Open(config Config) (*Table, error) {
	t := &Table{config: config.withDefaults(), guard: stall.NewGuard(diskPatience)}
	dir, err := openDirectory(t.config.Dir)
	if err != nil {
		return nil, err
	}
	t.dir = dir
	if err := dir.remove(compactionName); err != nil { // of a killed process
		t.config.Logger.Warn("cannot remove temporary file", "error", err)
	}
	l, err := load(dir, t.config)
	if err != nil {
		return nil, errors.Join(err, dir.close())
	}
	t.adopt(l)
	t.maintainer.start(t)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.resumeSnapshot()
	return t, nil
}

// adopt installs what was loaded. The mutex is held, or the table is not shared
// yet.
func (t *Table) adopt(l *loaded) {
	for _, reason := range l.damaged {
		t.config.Logger.Error("damaged table file quarantined", "error", reason)
	}
	t.contents, t.log, t.next = l.contents, l.log, max(t.next, l.next)
	noted, _ := t.dir.readGaps() // load has reported damage
	t.contents.state.gaps, t.completeAt, t.noted = l.gaps.missing, l.gaps.completeAt, &noted
	t.setUnsaved(nil)
	if t.log != nil && t.log.broken != nil {
		t.saveFailed(t.log.broken)
	}
	t.noteGaps()
	t.publish()
	t.counts.quarantines.Add(uint64(len(l.damaged))) // last: whoever sees the count may expect the new state
}

// publish makes the contents visible to readers. The mutex is held.
func (t *Table) publish() {
	c := t.contents
	if t.state.Load() != c.state {
		t.state.Store(c.state)
	}
	t.position.Store(&position{cluster: c.cluster, revision: c.revision, links: c.links})
	t.counts.note(t)
}

// Lookup returns the record of a flat link key. A link that cannot be served by
// this program, or not at the moment, is found with a nil record. While the table
// is not Complete, no link is found: any may have changed. The record is borrowed:
// it is valid until the caller has left, in the sense of Config.Wait. Lookup
// neither waits nor allocates.
//
// The record is part of a mapped file. When the disk fails, or the file is
// truncated, between Lookup and its use, reading it panics, as all memory faults
// of the calling goroutine do after this call; Fault tells such a panic from
// others.
func (t *Table) Lookup(key []byte) (record link.Record, found bool) {
	s := t.state.Load()
	if s.gaps {
		return nil, false
	}
	debug.SetPanicOnFault(true)
	defer t.recoverFault(s.segment, &record, &found)
	value, known := s.find(s.seed.hash(key), key)
	switch known {
	case usable:
		return value, true
	case absent, gone:
		return nil, false
	case damaged:
		if s.segment.damagedBuckets.add(link.Bucket(key)) {
			t.maintainer.notify()
		}
	}
	return nil, true
}

// recoverFault sets the result of a look-up that faulted while reading the
// segment.
func (t *Table) recoverFault(b *segment, record *link.Record, found *bool) {
	if reason := recover(); reason != nil {
		if !t.faulted(b, reason) {
			panic(reason)
		}
		*record, *found = nil, true
	}
}

// Fault reports whether a recovered panic is a fault of a mapped file. If the
// file is the current segment, it is quarantined and replaced by an older one or
// from the feed.
func (t *Table) Fault(recovered any) bool { return t.faulted(t.state.Load().segment, recovered) }

func (t *Table) faulted(b *segment, reason any) bool {
	fault, ok := reason.(interface {
		runtime.Error
		Addr() uintptr
	})
	if ok && b != nil && b.maps(fault.Addr()) {
		t.damaged(b, damage("cannot read it: %v", fault))
	}
	return ok
}

// damaged notes that a segment cannot be read; the maintainer does the rest.
func (t *Table) damaged(b *segment, reason error) {
	if b != nil && b.markDamaged(reason) {
		t.maintainer.notify()
	}
}

// reading returns the state with a reference to its segment, for readers that
// Wait does not cover.
func (t *Table) reading() (s *state, done func()) {
	for {
		s := t.state.Load()
		if s.segment == nil {
			return s, func() {}
		}
		if s.segment.retain() {
			return s, func() { t.releaseSegment(s.segment) }
		}
	}
}

func (t *Table) releaseSegment(b *segment) {
	if err := b.release(); err != nil {
		t.config.Logger.Warn("cannot close table file", "error", err)
	}
}

// Each calls yield with every intact key and value of a bucket, in no order, until
// it returns false. The value is valid during the call and must not be changed.
func (t *Table) Each(number uint16, yield func(key string, value []byte) bool) {
	s, done := t.reading()
	defer done()
	if number >= link.Buckets {
		for key, value := range s.others[number-link.Buckets] {
			if !yield(key, value) {
				return
			}
		}
		return
	}
	err := s.eachLink(number, func(key, value []byte) bool { return yield(string(key), value) })
	if err != nil {
		t.damaged(s.segment, err)
	}
}

// Get returns the value of a key in any bucket. It must not be changed.
func (t *Table) Get(number uint16, key []byte) (value []byte, found bool) {
	s, done := t.reading()
	defer done()
	if number >= link.Buckets {
		value, found = s.others[number-link.Buckets][string(key)]
		return value, found
	}
	value, known := t.peek(s, key)
	if known != usable && known != unusable {
		return nil, false
	}
	return append([]byte{}, value...), true
}

// peek is find for callers that may wait; a fault counts as damage.
func (t *Table) peek(s *state, key []byte) (value []byte, known knowledge) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if reason := recover(); reason != nil {
			if !t.faulted(s.segment, reason) {
				panic(reason)
			}
			value, known = nil, damaged
		}
	}()
	return s.find(s.seed.hash(key), key)
}

// Links returns how many links the table holds.
func (t *Table) Links() int { return int(t.position.Load().links) }

// Held returns the cluster and the revision of the table, zero when empty. The
// revision goes back when a damaged file had to be given up: the feed then
// resends what is missing.
func (t *Table) Held() (cluster string, revision link.Revision) {
	p := t.position.Load()
	return p.cluster, p.revision
}

// Saving returns why the table on disk is behind the one in memory, or nil.
func (t *Table) Saving() error {
	if reason := t.unsaved.Load(); reason != nil {
		return *reason
	}
	return nil
}

func (t *Table) setUnsaved(reason error) {
	if reason == nil {
		t.unsaved.Store(nil)
	} else {
		t.unsaved.Store(&reason)
	}
}

func (t *Table) saveFailed(reason error) {
	first := t.unsaved.Load() == nil
	t.setUnsaved(reason)
	if first {
		t.config.Logger.Error("cannot save table, continuing in memory", "error", reason)
		t.noteGaps()
	}
}

var (
	errClosed  = errors.New("table is closed")
	errStopped = errors.New("stopped")
)

// Close stops writing and unlocks the directory. Records may no longer be in use
// by callers that Config.Wait does not cover; look-ups find no record. It is
// idempotent.
func (t *Table) Close() error {
	t.maintainer.close()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed && !t.released {
		return nil
	}
	freed := t.released
	t.closed, t.released = true, false
	last := t.contents.state
	closing := emptyState()
	closing.gaps = true
	t.state.Store(closing)
	if t.config.Wait != nil {
		t.config.Wait()
	}
	var errs []error
	if last.segment != nil {
		t.retired = append(t.retired, last.segment)
	}
	for _, b := range t.retired {
		errs = append(errs, b.release())
	}
	t.retired = nil
	errs = append(errs, t.leave())
	if t.log != nil {
		errs = append(errs, t.log.close())
	}
	if !freed {
		errs = append(errs, t.dir.close())
	}
	return errors.Join(errs...)
}
