package raftstore

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"
)

// Snapshot makes the state durable and lets the log be truncated now. It is
// cheap: it flushes and copies nothing. With nothing new it does nothing.
func (s *Store) Snapshot(ctx context.Context) error {
	return s.await(ctx, s.takeSnapshot)
}

func (s *Store) takeSnapshot() error {
	err := s.raft.Snapshot().Error()
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return nil
	}
	return readFromRaft(err)
}

// requestSnapshot asks for a snapshot without waiting.
func (s *Store) requestSnapshot() {
	select {
	case s.snapshot <- struct{}{}:
	default: // one is already pending
	}
}

// compact takes the snapshots that are due by size; those due by number of
// entries the library takes itself. It ends with the store's context.
func (s *Store) compact() {
	defer s.owned.Done()
	for {
		select {
		case <-s.snapshot:
			if err := s.takeSnapshot(); err != nil && s.ctx.Err() == nil {
				s.logger.Warn("snapshot failed", "error", err)
			}
		case <-s.ctx.Done():
			return
		}
	}
}

// maxJoinLog is the size in bytes of the log up to which a joining node is sent
// the log, and not the state.
const maxJoinLog = 8 << 20

// truncateForJoin truncates a long log, so that a joining node, which has nothing,
// is sent the state: applying the entries that led to it takes many times as long.
func (s *Store) truncateForJoin(ctx context.Context) error {
	if _, size, err := s.log.size(); err != nil || size < maxJoinLog {
		return err
	}
	s.shorten.Store(true)
	defer s.shorten.Store(false)
	return s.Snapshot(ctx)
}

// minTrailing is how many entries stay in the log however large they are.
const minTrailing = 64

// tuneTrailing keeps what stays in the log within Config.TrailingBytes. The
// library counts entries only, and asks again at each truncation.
func (s *Store) tuneTrailing() {
	select {
	case <-s.started:
	default:
		return
	}
	entries, size, err := s.log.size()
	if err != nil || size == 0 {
		return // the library finds that out, too
	}
	trailing := min(s.config.TrailingLogs, max(minTrailing, uint64(float64(s.config.TrailingBytes)/size*float64(entries))))
	if s.shorten.Load() {
		trailing = minTrailing
	}
	reload := s.raft.ReloadableConfig()
	if reload.TrailingLogs == trailing {
		return
	}
	reload.TrailingLogs = trailing
	if err := s.raft.ReloadConfig(reload); err != nil {
		s.logger.Warn("cannot change how many log entries are kept", "error", err)
	}
}

// Status describes a node to its operators.
type Status struct {
	NodeID, ClusterID string
	Epoch             uint32
	State             string // "Follower", "Candidate", "Leader" or "Shutdown"
	Term              uint64
	Leader            Peer      // empty when none is known
	Contact           time.Time // a follower's last one with the leader; zero: never
	Applied           uint64
	Committed         uint64
	FirstLog, LastLog uint64 // what the log holds
	Members           []Member
	// Err is why the store has stopped, that its disk hangs, or why it could not write the last
	// entries or snapshot that it was sent, as on a full disk; nil when all is well.
	Err error
}

// Status returns the node's status.
func (s *Store) Status() Status {
	st := s.StatusFromMemory()
	// Bolt answers with an error after Close; the fields are 0 then.
	st.FirstLog, _ = s.log.FirstIndex()
	st.LastLog, _ = s.log.LastIndex()
	return st
}

// StatusFromMemory is Status without reading the log, so that it also answers while the disk hangs. FirstLog
// is 0, and LastLog is the newest entry that the log or a snapshot holds.
func (s *Store) StatusFromMemory() Status {
	id, addr, _ := s.Leader()
	p := s.progress.load()
	state := s.raft.State()
	if state == raft.Leader && s.hasResigned() { // the library, which waits for the disk, does not know yet
		state = raft.Follower
	}
	return Status{
		NodeID: s.config.NodeID, ClusterID: p.state.ClusterID, Epoch: p.state.Epoch,
		State: state.String(), Term: s.raft.CurrentTerm(), Leader: Peer{id, addr}, Contact: s.raft.LastContact(),
		Applied: p.state.Index, Committed: s.raft.CommitIndex(), LastLog: s.raft.LastIndex(), Members: s.Members(),
		Err: cmp.Or(s.Err(), s.Hung(), s.log.writeError.load()),
	}
}
