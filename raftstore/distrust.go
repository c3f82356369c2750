package raftstore

import "github.com/hashicorp/raft"

// Distrust says why this node's state must not reach others; nil takes that back. Meanwhile the node gives out no
// backup, changes or snapshot, and asks for no votes (unless it has a Config.Transport). It goes on voting and storing
// entries, since its log is sound. If it leads, the caller must hand over.
func (s *Store) Distrust(reason error) { s.distrust.update(func(last *error) { *last = reason }) }

// Distrusted returns the reason that Distrust was given last.
func (s *Store) Distrusted() error { return s.distrust.load() }

// RequestPreVote implements raft.WithPreVote.
func (t *commitNotifier) RequestPreVote(
	id raft.ServerID, to raft.ServerAddress, args *raft.RequestPreVoteRequest, answer *raft.RequestPreVoteResponse,
) error {
	if t.distrusted() != nil {
		answer.Term = args.Term // not granted
		return nil
	}
	return t.NetworkTransport.RequestPreVote(id, to, args, answer)
}

// RequestVote implements raft.Transport. A node that is handed the leadership asks without a pre-vote.
func (t *commitNotifier) RequestVote(
	id raft.ServerID, to raft.ServerAddress, args *raft.RequestVoteRequest, answer *raft.RequestVoteResponse,
) error {
	if t.distrusted() != nil {
		answer.Term = args.Term // not granted
		return nil
	}
	return t.NetworkTransport.RequestVote(id, to, args, answer)
}
