package clicks

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"suodi/edge/stall"
)

// diskCopy is the file to which a segment is copied, against a power failure. The collector uses it.
type diskCopy struct {
	name       string   // empty: creating it has never been tried
	file       *os.File // nil: it has not been created
	synced     uint64   // the offset up to which clicks are on disk
	hasOldHead bool     // the segment's head has changed since it was copied
}

// copier copies segments to the disk, and removes the copies. One goroutine uses it.
type copier struct {
	recorder *Recorder
	retryAt  time.Time // before which no copy is created, after a failure
	obsolete []string  // copies that could not be removed yet
}

// sync copies the clicks that were written to a segment since the last call, and syncs them.
func (c *copier) sync(s *segment) error {
	if s.copy.file == nil && !c.create(s) {
		return nil
	}
	from, to := s.copy.synced, s.wholeFrom(s.copy.synced)
	if to == from && !s.copy.hasOldHead {
		return nil
	}
	file, withHead, spool := s.copy.file, s.copy.hasOldHead, c.recorder.spool
	err := spool.guard.Do(func() error {
		if err := spool.step("copy"); err != nil {
			return err
		}
		return s.copyRange(file, from, to, withHead, spool.disk)
	})
	if err != nil {
		return fmt.Errorf("clicks: sync: %w", err)
	}
	s.copy.synced, s.copy.hasOldHead = to, false
	return nil
}

// create creates the copy of a segment, and reports whether it exists now.
func (c *copier) create(s *segment) (exists bool) {
	spool := c.recorder.spool
	if time.Now().Before(c.retryAt) || spool.guard.IsStalled() {
		return false
	}
	name, size := spool.fileName(s.number, segmentSuffix), int64(len(s.data))
	s.copy.name = name
	err := spool.begin()
	if err == nil {
		s.copy.file, err = spool.guard.Open(func() (*os.File, error) { return createReserved(name, size, spool.step) })
	}
	c.recorder.noteDisk(err)
	if err != nil {
		c.retryAt = time.Now().Add(returnEvery)
		return false
	}
	s.copy.hasOldHead = true
	return true
}

// createReserved creates a file with all its blocks, so that no write finds the disk full.
func createReserved(name string, size int64, step func(string) error) (*os.File, error) {
	if err := step("segment"); err != nil {
		return nil, err
	}
	file, err := os.OpenFile(name, os.O_CREATE|os.O_TRUNC|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("clicks: %w", err)
	}
	if err := reserve(file, size); err != nil {
		return nil, fmt.Errorf("clicks: create segment: %w", errors.Join(err, file.Close(), os.Remove(name)))
	}
	return file, nil
}

// wholeFrom returns the offset of the first record, from one on, that is still being written or does not exist. A copy
// must have no hole, which would change the numbers of the clicks behind it.
func (s *segment) wholeFrom(at uint64) uint64 {
	end := min(s.used(), s.end.Load(), uint64(len(s.data)))
	_ = guarded(func() { // the collector finds the fault, too, and counts the loss
		for at < end {
			size := uint64(atomic.LoadUint32(s.length(at)))
			if size == 0 || size%8 != 0 || at+size > end {
				return
			}
			at += size
		}
	})
	return at
}

// copyRange writes a part of the segment to a file, and syncs it. It may go on after the segment was freed.
func (s *segment) copyRange(file *os.File, from, to uint64, withHead bool, disk *disk) (err error) {
	if !s.retain() {
		return nil
	}
	defer func() { err = errors.Join(err, s.release()) }()
	if _, err := file.WriteAt(s.data[from:to], int64(from)); err != nil {
		return err
	}
	if withHead {
		from = 0
		if _, err := file.WriteAt(s.data[:segmentHead], 0); err != nil {
			return err
		}
	}
	return disk.sync(file, from, to-from, file.Sync)
}

// isOnDisk reports whether a segment has ended, and its copy lacks nothing.
func (s *segment) isOnDisk() bool {
	return s.copy.file != nil && !s.copy.hasOldHead && s.copy.synced >= s.end.Load()
}

// discard marks a segment's copy for removal.
func (c *copier) discard(s *segment) {
	if s.copy.file != nil {
		_ = s.copy.file.Close() // nothing in it is needed anymore
	}
	if s.copy.name != "" {
		c.obsolete = append(c.obsolete, s.copy.name)
	}
}

// removeObsolete removes the discarded copies, unless the disk hangs: then a later call does.
func (c *copier) removeObsolete() {
	c.obsolete = slices.DeleteFunc(c.obsolete, func(name string) bool {
		err := c.recorder.spool.guard.Do(func() error { return os.Remove(name) })
		if errors.Is(err, stall.ErrStalled) {
			return false
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			c.recorder.config.Logger.Warn("cannot remove click segment", "error", err)
		}
		return true
	})
}
