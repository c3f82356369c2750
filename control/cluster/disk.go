package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"suodi/control/cluster/peer"
	"suodi/control/lib/repeat"
)

const (
	// diskCheckInterval is how often the free disk space is checked.
	diskCheckInterval = time.Second
	// The reserve that must stay free is maxReserve bytes or, on small disks, the size
	// divided by reserveShare. The database buffers 64 MiB before it writes them at once, and blocks
	// for good if it cannot. A node that stops taking changes while that much is free
	// continues once there is space again.
	maxReserve   = 256 << 20
	reserveShare = 20
)

// DiskSpace returns the free space and the size, in bytes, of the disk that holds a folder.
type DiskSpace func(dir string) (free, size uint64, err error)

// errDiskFull is the error in a node's status while its disk is full.
var errDiskFull = errors.New("the disk is full")

// checkDisk returns errDiskFull if less than the reserve is free. A disk that was full needs a
// quarter more, so that the state does not flap.
func (n *Node) checkDisk(full bool) error {
	free, size, err := n.config.DiskSpace(n.config.Dir)
	if err != nil {
		return fmt.Errorf("free disk space: %w", err)
	}
	reserve := min(maxReserve, size/reserveShare)
	if full {
		reserve += reserve / 4
	}
	if free < reserve {
		return fmt.Errorf("%w: %s has %d MiB free but needs %d; free up some space there", errDiskFull, n.config.Dir, free>>20, reserve>>20+1)
	}
	return nil
}

// watchDisk monitors the free disk space until ctx ends. A leader whose disk is full transfers
// leadership to a voter with space. Changes are refused while too few voters have space.
func (n *Node) watchDisk(ctx context.Context) {
	repeat.NowAndEvery(ctx, diskCheckInterval, func() {
		n.checkDiskSpace(ctx)
	})
}

func (n *Node) checkDiskSpace(ctx context.Context) {
	before := n.disk.Load()
	err := n.checkDisk(before != nil)
	switch {
	case err != nil && !errors.Is(err, errDiskFull):
		n.logger.Warn("cannot check free disk space", "error", err)
		return
	case err != nil:
		if n.disk.Store(&err); before == nil {
			n.logger.Error("disk is full", "error", err)
		}
	case before != nil:
		n.disk.Store(nil)
		n.logger.Info("disk has space again")
	}
	if !n.Leads() {
		n.noRoom.Store(nil)
		n.voters.Store(nil)
		return
	}
	members := n.Health(ctx)
	n.voters.Store(countVoters(members))
	if err != nil && n.transferToFitVoter(ctx, members, "the disk is full") {
		return
	}
	if err := checkVoterDisks(members); err != nil {
		n.noRoom.Store(&err)
	} else {
		n.noRoom.Store(nil)
	}
}

// checkVoterDisks returns peer.ErrNoRoom unless a majority of the voters have disk space left.
func checkVoterDisks(members []MemberHealth) error {
	voters, full := 0, []string(nil)
	for _, h := range members {
		if !h.Voter {
			continue
		}
		voters++
		if h.Status.GetDiskFull() {
			full = append(full, h.ID)
		}
	}
	if voters-len(full) > voters/2 {
		return nil
	}
	return fmt.Errorf("%w: free up some space on %s; `suodi cluster status` shows where", peer.ErrNoRoom, strings.Join(full, ", "))
}

// checkRoom returns an error while too few voters have disk space for changes.
func (n *Node) checkRoom() error {
	if err := n.noRoom.Load(); err != nil {
		return *err
	}
	return nil
}
