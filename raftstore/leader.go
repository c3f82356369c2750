package raftstore

import (
	"context"
	"time"

	"github.com/hashicorp/raft"
)

// leadership is this node's own. It is updated whenever the cluster's leader
// changes, too.
type leadership struct {
	leads bool // this node was elected and has not lost it
	// ready is the term in which this leader has committed an entry, applied
	// everything before it, and seen the cluster's identity; 0 if none.
	ready uint64
}

// Leader returns the node that leads as far as this node knows; id and addr are
// empty when none is known, as while this node's disk hangs. isSelf says that it is this node.
func (s *Store) Leader() (id, addr string, isSelf bool) {
	if s.hasResigned() {
		return "", "", false
	}
	a, i := s.raft.LeaderWithID()
	return string(i), string(a), string(i) == s.config.NodeID && s.leads()
}

// LeaderChange returns a channel that is closed when leadership next changes,
// as far as this node knows. Take it before asking Leader.
func (s *Store) LeaderChange() <-chan struct{} {
	_, changed := s.leadership.wait()
	return changed
}

// Contact returns when this node last heard from a leader; while it leads that says nothing.
func (s *Store) Contact() time.Time { return s.raft.LastContact() }

func (s *Store) leads() bool {
	return s.raft != nil && s.raft.State() == raft.Leader && !s.hasResigned()
}

// Ready waits until the cluster's identity is applied here and a leader is
// known; on the leader itself, until it serves.
func (s *Store) Ready(ctx context.Context) error {
	for {
		p, applied := s.progress.wait()
		l, changed := s.leadership.wait()
		if err := s.Err(); err != nil {
			return err
		}
		id, _, self := s.Leader()
		if p.state.ClusterID != "" && id != "" && (!self || l.ready == s.raft.CurrentTerm()) {
			return nil
		}
		select {
		case <-applied:
		case <-changed:
		case <-s.fatal:
		case <-s.closing:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// watchLeadership ends when the store's context does.
func (s *Store) watchLeadership(changes <-chan raft.Observation) {
	defer s.owned.Done()
	resign := func() {}
	defer func() { resign() }()
	counted := uint64(0) // the last term whose election was counted
	for {
		if id, _, _ := s.Leader(); id != "" && s.raft.CurrentTerm() > counted {
			counted = s.raft.CurrentTerm()
			s.metrics.elections.Inc()
		}
		select {
		case <-changes:
			s.leadership.update(func(*leadership) {})
		case leads := <-s.notify:
			resign()
			s.leadership.update(func(l *leadership) { *l = leadership{leads: leads} })
			if leads {
				resign = s.startTerm()
			}
		case <-s.ctx.Done():
			return
		}
	}
}

// startTerm starts the goroutine that prepares a new leader to serve, and returns a function that
// stops it and waits.
func (s *Store) startTerm() (resign func()) {
	ctx, cancel := context.WithCancel(s.ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			term := s.raft.CurrentTerm()
			err := s.establishLeadership(ctx)
			if err == nil && s.raft.CurrentTerm() == term && s.leads() {
				s.leadership.update(func(l *leadership) { l.ready = term })
				return
			}
			s.logger.Debug("leader not ready yet", "error", err)
			select {
			case <-time.After(s.config.HeartbeatTimeout / 10):
			case <-ctx.Done():
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// establishLeadership commits an entry in this term and gives a new cluster its identity.
func (s *Store) establishLeadership(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.config.ApplyTimeout)
	defer cancel()
	if err := s.barrier(ctx); err != nil {
		return err
	}
	if s.ClusterID() != "" {
		return nil
	}
	id := s.config.ClusterID
	if id == "" {
		id = newClusterID()
	}
	_, _, err := s.propose(ctx, encodeIdentity(1, id))
	return err
}

// handOver transfers leadership, so that the others need not wait for a
// heartbeat timeout.
func (s *Store) handOver() {
	if !s.leads() || s.soleVoter() {
		return
	}
	done := make(chan error, 1)
	go func() { done <- s.raft.LeadershipTransfer().Error() }() // ends at the latest with Raft
	select {
	case err := <-done:
		if err != nil {
			s.logger.Info("cannot transfer leadership", "error", err)
		}
	case <-time.After(2 * s.config.ElectionTimeout):
		s.logger.Info("leadership transfer timed out")
	}
}
