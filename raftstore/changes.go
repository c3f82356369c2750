package raftstore

import (
	"cmp"
	"errors"
	"fmt"
	"iter"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// Changes returns the entries after an index that this node has applied, in order, for
// RestoreConfig.Changes. Data is nil where an entry is not a command, but the store's own. If the log
// no longer has the first of them, it yields ErrGap: they are in backups that Backup begins now.
func (s *Store) Changes(after uint64) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		last := s.Applied()
		for i := after + 1; i <= last; i++ {
			if err := cmp.Or(s.Err(), s.Distrusted()); err != nil {
				yield(Entry{}, err)
				return
			}
			var log raft.Log
			if err := s.log.readOrSkip(i, &log); errors.Is(err, raft.ErrLogNotFound) {
				yield(Entry{}, fmt.Errorf("%w: the log no longer contains entry %d", ErrGap, i))
				return
			} else if err != nil {
				yield(Entry{}, fmt.Errorf("entry %d: %w", i, err))
				return
			}
			entry := Entry{Index: i, Term: log.Term}
			if log.Type == raft.LogCommand && len(log.Data) > 0 && log.Data[0] == kindCommand {
				entry.Data = log.Data[1:]
			}
			if !yield(entry, nil) {
				return
			}
		}
	}
}

// changesAtOnce is how many entries are written to a restored log at once.
const changesAtOnce = 256

// restoreChanges puts changes into an empty log, which follow a state; those that it has are left out.
// It returns the term of the last one.
func restoreChanges(to *raftboltdb.BoltStore, at position, changes iter.Seq2[Entry, error]) (term uint64, err error) {
	next, term, logs := at.Index+1, at.Term, []*raft.Log(nil)
	for entry, err := range changes {
		switch {
		case err != nil:
			return term, err
		case entry.Index < next:
			continue
		case entry.Index > next:
			return term, fmt.Errorf("%w: entry %d follows entry %d", ErrGap, entry.Index, next-1)
		}
		log := &raft.Log{Index: entry.Index, Term: entry.Term, Type: raft.LogNoop}
		if entry.Data != nil {
			log.Type, log.Data = raft.LogCommand, append([]byte{kindCommand}, entry.Data...)
		}
		next, term, logs = next+1, max(term, entry.Term), append(logs, log)
		if len(logs) == changesAtOnce {
			if err := storeEntries(to, logs); err != nil {
				return term, err
			}
			logs = logs[:0]
		}
	}
	return term, storeEntries(to, logs)
}
