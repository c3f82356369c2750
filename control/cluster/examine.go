package cluster

import (
	"context"
	"time"

	"suodi/control/cluster/doctor"
	"suodi/control/cluster/peer/peerpb"
)

const (
	// examineEvery is how often a node examines itself and its connections.
	examineEvery = 5 * time.Second
	// triedDisk is how many examinations there are to each that writes to the disk.
	triedDisk = 120
	// unreachableAfter is how often in a row a member must not answer to be reported as unreachable, and silentAfter
	// until a hint suggests replacing it. It is never removed automatically: only people know whether it will come back.
	unreachableAfter, silentAfter = 2, 12
)

// examined is what a node knows of itself and its connections.
type examined struct {
	found  *peerpb.StatusResponse // what other nodes are told
	silent []string               // members that have not answered for a minute
	steady []string               // members that have answered again and again
	// diverged says for each member that has answered whether its state is wrong. Such a node cannot check tokens, and
	// so does not serve its own metrics.
	diverged map[string]bool
}

// examine keeps what this node reports about itself and its connections up to date until ctx ends.
func (n *Node) examine(ctx context.Context) {
	ticker := time.NewTicker(examineEvery)
	defer ticker.Stop()
	missed := map[string]int{} // how often in a row a member has not answered; negative: how often it has
	commit, changes, took, disk := int64(0), uint64(0), 0.0, []string(nil)
	for i := 0; ; i++ {
		now := examined{found: &peerpb.StatusResponse{}, diverged: map[string]bool{}}
		found, files := now.found, 0.0
		metrics, _ := n.config.Registry.Gather() // those that fail are left out
		for _, family := range metrics {
			for _, m := range family.GetMetric() {
				switch gauge := m.GetGauge().GetValue(); family.GetName() {
				case "process_max_fds":
					files = gauge
				case "suodi_disk_free_bytes":
					if gauge >= 0 { // not NaN
						found.DiskFree = max(uint64(gauge), 1) // 0 is unknown
					}
				case "suodi_webhook_waiting_events":
					found.WaitingEvents += uint64(gauge)
				case "suodi_backup_last_timestamp_seconds", "suodi_backup_changes_timestamp_seconds":
					found.BackedUp = max(found.BackedUp, int64(gauge))
				case "suodi_raftstore_commit_seconds":
					if h := m.GetHistogram(); h.GetSampleCount() > changes {
						commit = int64((h.GetSampleSum() - took) / float64(h.GetSampleCount()-changes) * 1e9)
						changes, took = h.GetSampleCount(), h.GetSampleSum()
					}
				}
			}
		}
		found.CommitTime = commit // the last one, if there were no changes since
		if i%triedDisk == 1 {     // not while it starts
			disk = doctor.TryDisk(n.config.Dir)
		}
		if found.GetDiskFree() > 0 {
			found.Problems = append(doctor.Examine(n.config.Dir, found.GetDiskFree(), files), disk...)
		}
		for _, h := range n.Health(ctx) {
			if h.Status != nil {
				now.diverged[h.ID] = h.Status.GetDiverged()
				missed[h.ID] = min(missed[h.ID], 0) - 1
			} else {
				missed[h.ID] = max(missed[h.ID], 0) + 1
			}
			if missed[h.ID] <= -unreachableAfter {
				now.steady = append(now.steady, h.ID)
			}
			if missed[h.ID] >= unreachableAfter {
				found.Unreachable = append(found.Unreachable, h.ID)
			}
			if missed[h.ID] >= silentAfter {
				now.silent = append(now.silent, h.ID)
			}
		}
		n.examined.Store(&now)
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}
