package raftstore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// DamageError says that a file of the store is not what was written. It is an ErrCorrupt.
type DamageError struct {
	Path string // of the file, or of the state's folder if Pebble does not say which of its files it is
	Err  error
}

func (e *DamageError) Error() string { return fmt.Sprintf("%s is damaged: %v", e.Path, e.Err) }

// Unwrap returns ErrCorrupt and the cause.
func (e *DamageError) Unwrap() []error { return []error{ErrCorrupt, e.Err} }

// isSystemError reports whether the system refused something, such as access or space.
func isSystemError(err error) bool {
	_, refused := errors.AsType[syscall.Errno](err)
	return refused
}

// GetLog reads an entry for the Raft library, which panics if it cannot get one that it must apply.
//
// A damaged entry that the state has already counts as truncated, so a follower that needs it is sent the state. Any
// other halts the store, and the call does not return: there is nothing that the library could safely go on with.
func (l *logStore) GetLog(index uint64, entry *raft.Log) error {
	err := l.readOrSkip(index, entry)
	if errors.Is(err, ErrCorrupt) && l.running() {
		l.halt(err)
		<-l.closing
		runtime.Goexit()
	}
	return err
}

// readOrSkip is read, but returns raft.ErrLogNotFound for a damaged entry that the state has.
func (l *logStore) readOrSkip(index uint64, entry *raft.Log) error {
	err := l.read(index, entry)
	if errors.Is(err, ErrCorrupt) && l.canSkip(index, err) {
		return raft.ErrLogNotFound
	}
	return err
}

// canSkipEntry reports whether the state has a damaged entry. If so, it is made durable soon, so that the entry is not
// needed after a crash either.
func (s *Store) canSkipEntry(index uint64, damage error) bool {
	if index > s.Applied() {
		return false
	}
	if s.skipped.Swap(index) != index {
		s.metrics.damaged.Inc()
		s.logger.Error("an entry of the log is damaged, but the state has it; check this node's disk", "error", damage)
		s.requestSnapshot()
	}
	return true
}

// checkLog reads the entries that the Raft library reads when it starts: the last one, and all after the state.
func (s *Store) checkLog(at position, first, last uint64) error {
	if last == 0 {
		return nil
	}
	var entry raft.Log
	for index := min(max(first, at.Index+1), last); index <= last; index++ {
		err := s.log.read(index, &entry)
		switch {
		case errors.Is(err, ErrCorrupt) && index <= at.Index:
			return s.dropDamagedLog(at, first, err)
		case errors.Is(err, raft.ErrLogNotFound):
			return &DamageError{Path: boltPath(s.bolt), Err: fmt.Errorf("entry %d is missing", index)}
		case err != nil:
			return err
		}
	}
	term, err := s.bolt.GetUint64(keyTerm)
	if err != nil && !errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return err
	}
	if term < entry.Term || term > maxTerm {
		return &DamageError{Path: boltPath(s.bolt), Err: fmt.Errorf("its term is %d, and that of its last entry %d", term, entry.Term)}
	}
	return nil
}

// maxTerm is more elections than a cluster ever has. A node with a term near the end of the numbers would pass it on.
const maxTerm = 1 << 40

// dropDamagedLog empties a log whose last entry is damaged, and which has nothing that the state lacks.
func (s *Store) dropDamagedLog(at position, first uint64, damage error) error {
	s.metrics.damaged.Inc()
	s.logger.Error("an entry of the log is damaged, but the state has it; check this node's disk", "error", damage)
	if err := s.updateWatermark(func(m *watermark) { m.Floor = max(m.Floor, at.Index) }); err != nil {
		return err
	}
	return s.log.discard(first, at.Index)
}

// tableDamage turns Pebble's report of a damaged table into a *DamageError. It returns other errors as they are.
func tableDamage(err error) error {
	if info := pebble.ExtractDataCorruptionInfo(err); info != nil {
		return &DamageError{Path: info.Path, Err: info.Details}
	}
	return err
}

// stateDamage turns Pebble's failure to read a database into a *DamageError, unless the system refused something.
func stateDamage(dir string, err error) error {
	if !errors.Is(err, ErrCorrupt) {
		err = tableDamage(err)
	}
	if errors.Is(err, ErrCorrupt) || isSystemError(err) && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return &DamageError{Path: dir, Err: err}
}

// checkTables verifies the checksums of all tables in a checkpoint of a database. Pebble checks a block only when
// it reads it, so a copy would carry damage that nobody has met yet into a backup or to another node.
func checkTables(db *database, checkpoint string, files []streamFile) error {
	for _, file := range files {
		if !strings.HasSuffix(file.name, ".sst") {
			continue
		}
		err := checkTable(filepath.Join(checkpoint, file.name), db.readerOptions)
		if err != nil && !isSystemError(err) {
			return &DamageError{Path: filepath.Join(db.dir, file.name), Err: err}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func checkTable(path string, options sstable.ReaderOptions) error {
	file, err := vfs.Default.Open(path)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return errors.Join(err, file.Close())
	}
	table, err := sstable.NewReader(context.Background(), readable, options)
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	return errors.Join(table.ValidateBlockChecksums(), table.Close())
}
