package raftstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"go.etcd.io/bbolt"
)

// Appending to the log waits while it is erased, so that is done in parts.
const (
	entriesAtOnce = 1024
	pagesAtOnce   = 512
)

// EraseLog deletes the entries up to an index from the log, and overwrites the space that deleted entries took. The
// index must have been applied. Afterwards Changes cannot return these entries, and a follower that lacks any of them
// is sent the state.
//
// It fails while the state is being sent to somebody, who may need the entries that follow it. If the entry is the
// last one, it waits until a leader has committed another: the leader does so when it erases its own log.
func (s *Store) EraseLog(ctx context.Context, through uint64) error {
	return s.erase(ctx, through, func(ctx context.Context) error {
		if s.isFailing() {
			return errNoErasing
		}
		if err := s.dropLog(ctx, through); err != nil {
			return err
		}
		return s.log.zeroFreePages(ctx)
	})
}

// dropLog deletes the entries up to an index, once the state has them durably.
func (s *Store) dropLog(ctx context.Context, through uint64) error {
	first, err := s.log.FirstIndex()
	if err != nil || first == 0 || first > through {
		return err
	}
	if err := s.awaitCommitAfter(ctx, through); err != nil {
		return err
	}
	sending, err := namesIn(s.databases.dir, "send-")
	if err != nil {
		return err
	}
	if len(sending) > 0 {
		return errors.New("the state is being sent to another node or into a backup")
	}
	// If there is nothing new for a snapshot, the state is as it was read from the disk.
	if err := s.Snapshot(ctx); err != nil {
		return err
	}
	if err := s.updateWatermark(func(m *watermark) { m.Floor = max(m.Floor, through) }); err != nil {
		return err
	}
	for ; first <= through; first += entriesAtOnce {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := s.log.discard(first, min(through, first+entriesAtOnce-1)); err != nil {
			return err
		}
	}
	return nil
}

// awaitCommitAfter waits until an entry after an index is committed. That one stays in the log: a follower needs an
// entry on which it agrees with every leader, or it could not accept a replacement for those that follow.
func (s *Store) awaitCommitAfter(ctx context.Context, index uint64) error {
	for max(s.Applied(), s.raft.CommitIndex()) <= index {
		if _, _, leads := s.Leader(); leads {
			return s.Barrier(ctx)
		}
		if err := pauseErasing(ctx); err != nil {
			return err
		}
	}
	return nil
}

// zeroFreePages overwrites the pages of raft.db that are not in use: bbolt leaves them as they were.
func (l *logStore) zeroFreePages(ctx context.Context) (err error) {
	db, err := boltOf(l.bolt)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(db.Path(), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	for first := 0; ctx.Err() == nil; first += pagesAtOnce {
		ended, err := l.zeroPages(db, file, first)
		if err != nil {
			return fmt.Errorf("overwrite free pages: %w", err)
		}
		if err := file.Sync(); err != nil || ended {
			return err
		}
	}
	return ctx.Err()
}

// zeroPages overwrites the free ones among pagesAtOnce pages, and reports whether the file has ended. It holds the
// only write transaction meanwhile, so no page comes into use.
func (l *logStore) zeroPages(db *bbolt.DB, file *os.File, first int) (ended bool, err error) {
	tx, err := db.Begin(true)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, tx.Rollback()) }()
	// Reads that began before the last commit may still use pages that it has freed. Later ones cannot.
	l.reading.Lock()
	size := db.Info().PageSize
	l.reading.Unlock()
	content, zeros := make([]byte, size), make([]byte, size)
	for id := first; id < first+pagesAtOnce; id++ {
		page, err := tx.Page(id) // nil: beyond the last page in use, where a commit that failed may have written
		if err != nil {
			return false, err
		}
		if page != nil && page.Type != "free" {
			continue
		}
		offset := int64(id) * int64(size)
		n, err := file.ReadAt(content, offset)
		if err != nil && !errors.Is(err, io.EOF) {
			return false, err
		}
		if n == 0 {
			return true, nil
		}
		if bytes.Equal(content[:n], zeros[:n]) { // writing into a hole would take space
			continue
		}
		if _, err := file.WriteAt(zeros[:n], offset); err != nil {
			return false, err
		}
	}
	return false, nil
}

// Get implements raft.StableStore.
func (v votes) Get(key []byte) ([]byte, error) {
	v.store.log.reading.RLock()
	defer v.store.log.reading.RUnlock()
	return v.BoltStore.Get(key)
}

// GetUint64 implements raft.StableStore.
func (v votes) GetUint64(key []byte) (uint64, error) {
	v.store.log.reading.RLock()
	defer v.store.log.reading.RUnlock()
	return v.BoltStore.GetUint64(key)
}
