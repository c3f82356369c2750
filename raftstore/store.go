package raftstore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	// failingTimeout bounds each wait of a store that ends while its disk fails.
	failingTimeout = time.Second
	// closeTimeout bounds how long Close waits for a disk that does not answer. Saving the state
	// may take long on a slow one, and is not needed.
	closeTimeout = time.Minute
)

// progress is how far the log has been applied.
type progress struct {
	state   state
	settled uint64 // everything up to here is applied or without effect
}

// Store is one node's replicated state. It is safe for concurrent use.
type Store struct {
	config  Config
	logger  *slog.Logger
	metrics *metrics

	// Made by Open, until Close.
	bolt      *raftboltdb.BoltStore
	log       *logStore
	databases databases
	snapshots *snapshots
	fsm       *fsm
	transport raft.Transport
	stream    *streamLayer // below transport; nil: Config.Transport is used
	raft      *raft.Raft
	raftLog   *raftLogger

	progress   watch[progress]
	leadership watch[leadership]
	halted     watch[error] // nil until halt
	fatal      chan struct{}
	writes     pendingWrites
	hang       watch[hang]
	slow       atomic.Bool
	distrust   watch[error]
	skipped    atomic.Uint64 // the damaged entry that was reported last

	started  chan struct{} // closed when raft is set; the library calls back before
	inflight gate          // calls that wait on the Raft library
	closing  chan struct{} // closed when stop begins
	closed   chan struct{} // closed when Close has saved the state, or given up
	snapshot chan struct{} // requests for snapshots that are due by size; buffers one
	shorten  atomic.Bool   // the next truncation keeps as few entries as possible
	notify   chan bool     // leadership changes, from the Raft library

	ctx       context.Context // ends when Raft has been stopped
	cancel    context.CancelFunc
	owned     sync.WaitGroup // goroutines of the store
	watchers  sync.WaitGroup // those that watch the disk, also while the store closes
	stopOnce  sync.Once
	closeOnce sync.Once
	closeErr  error
	stuck     error // errStuck once a part of the store did not end; set by stop and Close

	watermarkMu sync.Mutex
	watermark   watermark
}

// Open opens the store in config.Dir, creating it when it is missing.
//
// A node that is the only voter is its leader when Open returns: the cluster id
// is known and every committed entry applied. Other nodes start without waiting
// for each other, since none of them could be ready alone; use Ready. A node
// that joins learns the cluster id from its first entries or snapshot.
func Open(ctx context.Context, config Config) (*Store, error) {
	config = config.withDefaults()
	s := &Store{
		config: config, logger: config.Logger,
		fatal: make(chan struct{}), started: make(chan struct{}), closing: make(chan struct{}),
		snapshot: make(chan struct{}, 1), notify: make(chan bool, 1), closed: make(chan struct{}),
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.snapshots = &snapshots{store: s}
	s.fsm = &fsm{store: s}
	s.fsm.marker = marker{s.fsm}
	s.raftLog = newRaftLogger(config.Logger)
	s.metrics = newMetrics(s)
	err := s.open(ctx)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open store %s: %w", config.Dir, err), s.Close())
	}
	return s, nil
}

func (s *Store) open(ctx context.Context) error {
	if s.transport = s.config.Transport; s.transport == nil && s.config.Stream != nil {
		s.transport = s.newTransport(s.config.Stream)
	}
	if err := s.config.validate(); err != nil {
		return err
	}
	if err := os.MkdirAll(s.config.Dir, 0o700); err != nil {
		return err
	}
	if err := s.openLog(); err != nil {
		return err
	}
	if err := s.openState(); err != nil {
		return err
	}
	if err := s.startRaft(); err != nil {
		return err
	}
	if err := s.metrics.register(s.config.Registerer); err != nil {
		return err
	}
	if s.soleVoter() {
		return s.electNow(ctx)
	}
	return nil
}

// openLog locks the directory, opens the log and checks that it is this node's.
func (s *Store) openLog() (err error) {
	path := filepath.Join(s.config.Dir, "raft.db")
	if s.bolt, err = openBolt(path); err != nil {
		return err
	}
	s.log = &logStore{
		bolt: s.bolt, budget: s.config.LogCacheSize, writes: &s.writes,
		step: s.config.Step, halt: s.halt, closing: s.closing, running: s.isStarted, canSkip: s.canSkipEntry,
	}
	node, m, err := readWatermark(s.bolt)
	if err != nil {
		return &DamageError{Path: path, Err: err}
	}
	s.watermark = m
	if node == s.config.NodeID {
		return nil
	}
	if node != "" {
		return fmt.Errorf("%w: %s belongs to node %s, not %s", ErrWrongNode, path, node, s.config.NodeID)
	}
	last, err := s.log.LastIndex()
	if err != nil {
		return err
	}
	if last > 0 {
		return fmt.Errorf("%w: %s contains a log that this program did not write", ErrCorrupt, path)
	}
	return nil
}

// openState opens the state, checks that it and the log fit together, and marks
// the directory as this node's.
func (s *Store) openState() error {
	s.databases = databases{
		dir: filepath.Join(s.config.Dir, "state"), logger: pebbleLogger{to: s.logger, halt: s.halt, started: s.started}, closing: s.closing,
		memTableSize: s.config.MemTableSize, cacheSize: s.config.CacheSize,
	}
	db, err := s.databases.load()
	if err != nil {
		return err
	}
	if db != nil {
		s.databases.set(db)
		if err := s.fsm.adopt(db); err != nil {
			return stateDamage(db.dir, err)
		}
	}
	if err := s.checkState(); err != nil {
		return err
	}
	if err := s.databases.tidy(); err != nil {
		return err
	}
	if db == nil {
		if db, err = s.databases.create(); err != nil {
			return err
		}
		s.databases.set(db)
	}
	if id := s.ClusterID(); id != "" {
		if err := s.checkCluster(id); err != nil {
			return err
		}
	}
	if node, _, err := readWatermark(s.bolt); err != nil || node != "" {
		return err
	}
	return s.bolt.Set(keyNode, []byte(s.config.NodeID))
}

// checkState refuses a state that the log cannot bring up to date.
func (s *Store) checkState() error {
	at := s.fsm.position()
	if at.Index > 0 && at.Index == s.watermark.Installing && s.watermark.Floor < at.Index {
		if err := s.finishInstall(at); err != nil { // the node crashed right after the swap
			return err
		}
	}
	first, err := s.log.FirstIndex()
	if err != nil {
		return err
	}
	last, err := s.log.LastIndex()
	if err != nil {
		return err
	}
	if err := checkGap(at.Index, first, last, s.watermark); err != nil {
		return err
	}
	return s.checkLog(at, first, last)
}

// isStarted reports whether Open has started the Raft library.
func (s *Store) isStarted() bool {
	select {
	case <-s.started:
		return true
	default:
		return false
	}
}

// passStep calls Config.Step with a step's name, if that is set.
func passStep(step func(name string) error, name string) error {
	if step == nil {
		return nil
	}
	return step(name)
}

// updateWatermark changes the watermark in raft.db durably.
func (s *Store) updateWatermark(change func(*watermark)) error {
	s.watermarkMu.Lock()
	defer s.watermarkMu.Unlock()
	next := s.watermark
	change(&next)
	if next == s.watermark {
		return nil
	}
	if err := s.bolt.Set(keyWatermark, next.encode()); err != nil {
		return fmt.Errorf("write watermark: %w", err)
	}
	s.watermark = next
	return nil
}

// halt stops the node for good: it could not apply an entry or install a
// snapshot, so its state must not be served nor changed; or its disk does not work.
func (s *Store) halt(err error) {
	first := false
	s.halted.update(func(e *error) {
		if *e == nil {
			*e, first = err, true
		}
	})
	if !first {
		return
	}
	close(s.fatal)      // its reader reports the error
	s.owned.Go(func() { // not here: the caller is one of Raft's goroutines
		<-s.started
		s.stop()
	})
}

// Fatal is closed when the store has halted; Err says why. The process should
// report it and end.
func (s *Store) Fatal() <-chan struct{} { return s.fatal }

// Err is nil while the store works, and an ErrHalted or ErrClosed after.
func (s *Store) Err() error {
	if err := s.halted.load(); err != nil {
		return fmt.Errorf("%w: %w", ErrHalted, err)
	}
	select {
	case <-s.closing:
		return ErrClosed
	default:
		return nil
	}
}

// stop shuts Raft down: calls in flight finish or time out, and leadership is
// handed over.
func (s *Store) stop() {
	s.stopOnce.Do(func() {
		drained, limit := s.inflight.close(), s.config.CloseTimeout
		if s.isFailing() {
			limit = min(limit, failingTimeout)
		}
		select {
		case <-drained:
		case <-time.After(limit):
			s.logger.Warn("gave up waiting for calls in flight")
		}
		if s.raft != nil {
			s.handOver()
		}
		close(s.closing)
		s.cancel()
		var stopped raft.Future
		if s.raft != nil {
			stopped = s.raft.Shutdown()
		}
		// Connections are closed first: a snapshot on its way would hold up the
		// library's goroutines.
		if t, ok := s.transport.(raft.WithClose); ok {
			if err := t.Close(); err != nil {
				s.logger.Debug("cannot close transport", "error", err)
			}
		}
		if stopped != nil {
			// An entry may wait for the disk for ever.
			if s.stuck = s.end(stopped.Error); s.stuck != nil {
				s.logger.Warn("cannot stop Raft", "error", s.stuck)
			}
		}
		s.progress.update(func(*progress) {}) // wake waiting callers
		s.leadership.update(func(l *leadership) { *l = leadership{} })
	})
}

// Close stops the node, saves its state and releases the directory. A
// leader first hands over to another voter if there is one. Calls in flight are
// given CloseTimeout. Views stay valid until they are closed, and should be
// before the directory is opened again. Close is idempotent.
//
// With a disk that is full or does not work, the state is not saved, which only makes the next
// start apply more entries of the log again. If the disk does not even answer, the directory stays in
// use until the process ends.
func (s *Store) Close() error {
	s.closeOnce.Do(func() {
		s.stop()
		var errs []error
		s.metrics.unregister()
		if s.stuck == nil {
			s.stuck = s.end(func() error {
				s.owned.Wait()
				return s.closeState()
			})
		}
		close(s.closed)
		if s.stuck == nil {
			s.stuck = s.end(func() error {
				s.watchers.Wait()
				return nil
			})
		}
		if s.bolt != nil && s.stuck == nil {
			errs = append(errs, s.bolt.Close())
		}
		if err := errors.Join(errs...); err != nil {
			s.closeErr = fmt.Errorf("close store: %w", err)
		}
	})
	return s.closeErr
}

// closeState saves and closes the state. It returns an error only if the state is still open.
func (s *Store) closeState() error {
	var err error
	if in := s.snapshots.takeReceived(); in != nil {
		err = in.discard()
	}
	if db := s.databases.set(nil); db != nil {
		err = errors.Join(err, db.flush(), db.release())
	}
	if err != nil && s.halted.load() == nil {
		s.logger.Warn("cannot save the state, the next start applies the log again", "error", err)
	}
	return nil
}
