package raftstore

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// A disk that does not work halts the store, because it could neither vote nor keep what it
// acknowledges. One that is only full, and a process that has too few file descriptors, recover: the
// store waits for them and retries.

// shortages are errors that pass without a restart.
var shortages = []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM, syscall.EINTR, syscall.EAGAIN}

func isShortage(err error) bool {
	return slices.ContainsFunc(shortages, func(short error) bool { return errors.Is(err, short) })
}

// isBroken reports whether an error of a file operation says that the disk does not work.
func isBroken(err error) bool {
	var number syscall.Errno
	return errors.As(err, &number) && !isShortage(err)
}

// diskInterval is how often the disk is checked, also while nothing is written.
const diskInterval = 2 * time.Second

// watchDisk halts the store when the directory has gone or cannot be written. Its writes also show
// a disk that hangs while nothing else is written. It ends when the store is closed.
func (s *Store) watchDisk() {
	path := filepath.Join(s.config.Dir, "raft.db")
	opened, err := os.Stat(path)
	ticker := time.NewTicker(diskInterval)
	defer ticker.Stop()
	for err == nil || !isBroken(err) {
		select {
		case <-ticker.C:
		case <-s.closed:
			return
		}
		err = s.writes.do(func() error { return checkFile(path, opened) })
	}
	if s.ctx.Err() == nil { // otherwise it has stopped already
		s.halt(fmt.Errorf("the disk has failed: %w", err))
	}
}

// checkFile writes a file's times, which needs neither space nor a file descriptor, and checks that it
// is the one that was opened.
func checkFile(path string, opened os.FileInfo) error {
	now := time.Now()
	if err := os.Chtimes(path, now, now); err != nil && !errors.Is(err, syscall.EPERM) { // only its owner may set them
		var at *os.PathError
		if errors.As(err, &at) {
			at.Op = "write"
		}
		return err
	}
	is, err := os.Stat(path)
	if err == nil && !os.SameFile(is, opened) {
		err = &os.PathError{Op: "open", Path: path, Err: syscall.ESTALE}
	}
	return err
}

// diskPause is how long Pebble waits after a failed flush or compaction. It would repeat that at once.
const diskPause = time.Second

// stateDisk is the file system of a state database. It notices failures of Pebble's background work.
type stateDisk struct {
	vfs.FS
	closing <-chan struct{} // ends pauses; nil: never
	failure watch[error]    // the last one

	mu    sync.Mutex
	until time.Time // when the work may be tried again
}

// failed records a failure. Pebble calls it with its own mutex held.
func (d *stateDisk) failed(err error) {
	d.mu.Lock()
	d.until = time.Now().Add(diskPause)
	d.mu.Unlock()
	d.failure.update(func(last *error) { *last = err })
}

// Create implements vfs.FS. Flushes and compactions begin with it.
func (d *stateDisk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	d.mu.Lock()
	pause := time.Until(d.until)
	d.mu.Unlock()
	if pause > 0 {
		select {
		case <-time.After(pause):
		case <-d.closing:
		}
	}
	return d.FS.Create(name, category)
}

// flush writes the state to disk. Unlike Pebble's own method it returns when that fails.
func (d *database) flush() error {
	_, failed := d.disk.failure.wait()
	flushed, err := d.pebble.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
		return nil
	case <-failed:
		return d.disk.failure.load()
	}
}

// votes holds the node's term and vote for the Raft library, which panics when it cannot save a term.
type votes struct {
	*raftboltdb.BoltStore
	store *Store
}

// SetUint64 waits while the disk is full. When the store stops meanwhile, the term is not saved: the
// node then refuses entries, and has not voted in it.
func (v votes) SetUint64(key []byte, value uint64) error {
	for {
		err := v.store.writes.do(func() error {
			if err := passStep(v.store.config.Step, "save term"); err != nil {
				return err
			}
			return v.BoltStore.SetUint64(key, value)
		})
		if err == nil || string(key) != string(keyTerm) {
			return err
		}
		v.store.log.noteWrite(err)
		if isBroken(err) {
			v.store.halt(fmt.Errorf("save term: %w", err))
			<-v.store.closing
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-v.store.closing:
			v.store.log.unsaved.Store(true)
			return nil
		}
	}
}

// isFailing reports whether the disk does not work, hangs or is full at present.
func (s *Store) isFailing() bool {
	if s.halted.load() != nil || s.Hung() != nil || s.log != nil && s.log.writeError.load() != nil {
		return true
	}
	db := s.databases.acquire()
	if db == nil {
		return false
	}
	defer func() { _ = db.release() }()
	db.disk.mu.Lock()
	defer db.disk.mu.Unlock()
	return time.Since(db.disk.until) < 5*diskPause
}

// errStuck says that a part of the store did not end in time. The process should end.
var errStuck = errors.New("the disk is not responding")

// end calls a function that ends a part of the store. It returns the function's error, or errStuck
// if that takes too long.
func (s *Store) end(part func() error) error {
	ended := make(chan error, 1)
	go func() { ended <- part() }()
	for waited := time.Duration(0); waited < closeTimeout; waited += failingTimeout {
		select {
		case err := <-ended:
			return err
		case <-time.After(failingTimeout):
		}
		if waited > 0 && s.isFailing() {
			break
		}
	}
	return errStuck
}
