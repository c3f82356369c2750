package cluster

import (
	"context"
	"errors"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/state"
	"suodi/raftstore"
)

// Each node erases forgotten people and customers from its own files. The manual promises that this takes at most ten
// minutes. Whoever is forgotten while a pass runs or rests shares the next one.
const (
	// eraseInterval is how often a node looks whether somebody has been forgotten.
	eraseInterval = 2 * time.Second
	// After a pass over the state, the node rests restFactor times as long as it took, but at most for maxRest.
	restFactor = 10
	maxRest    = 2 * time.Minute
	// logGrace is how long the log is kept for other nodes, which would otherwise need the whole state, and for
	// backups. Somebody who just misses a pass waits twice as long.
	logGrace = 3 * time.Minute
)

// KeepLogFor sets the function that reports whether backups still need entries up to an index from this node's log.
func (n *Node) KeepLogFor(needs func(index uint64) bool) { n.backupsNeed.Store(&needs) }

func (n *Node) lastForgetting() (index uint64, err error) {
	err = withView(n.store.View, func(v *raftstore.View) (err error) { // A node whose state differs must erase, too.
		index, err = state.LastForgetting(v)
		return err
	})
	return index, err
}

// eraseState erases those who are forgotten from the state's files, until ctx ends.
func (n *Node) eraseState(ctx context.Context) {
	for rest := eraseInterval; repeat.Sleep(ctx, rest); {
		began := time.Now()
		err := n.eraseStateOnce(ctx)
		rest = min(max(restFactor*time.Since(began), eraseInterval), maxRest)
		if err != nil && ctx.Err() == nil {
			rest = maxRest
			n.logger.Warn("cannot erase forgotten people and customers from the state, retrying", "after", rest, "error", err)
		}
	}
}

func (n *Node) eraseStateOnce(ctx context.Context) error {
	index, err := n.lastForgetting()
	if err != nil || index == 0 || n.disk.Load() != nil { // a full disk is reported already
		return err
	}
	return n.store.EraseState(ctx, index, state.PersonalRanges())
}

// eraseLog erases those who are forgotten from the Raft log, until ctx ends. It repeats the last pass after each
// start, because that may have been interrupted.
func (n *Node) eraseLog(ctx context.Context) {
	erased := uint64(0)
	for rest := eraseInterval; repeat.Sleep(ctx, rest); {
		rest = eraseInterval
		index, err := n.lastForgetting()
		if err != nil || index <= erased { // eraseState reports the error
			continue
		}
		isShared := n.config.BacksUp || len(n.store.Members()) > 1
		if isShared && !repeat.Sleep(ctx, logGrace) {
			return
		}
		err = n.eraseLogOnce(ctx, index)
		switch {
		case err == nil:
			erased = index
			n.logger.Info("erased forgotten people and customers from the log", "index", index)
		case ctx.Err() == nil:
			n.logger.Warn("cannot erase forgotten people and customers from the log yet, retrying", "error", err)
			if !isShared {
				rest = restFactor * eraseInterval
			}
		}
	}
}

func (n *Node) eraseLogOnce(ctx context.Context, index uint64) error {
	if full := n.disk.Load(); full != nil {
		return *full
	}
	if needs := n.backupsNeed.Load(); needs != nil && (*needs)(index) {
		return errors.New("its changes have not been backed up")
	}
	return n.store.EraseLog(ctx, index)
}
