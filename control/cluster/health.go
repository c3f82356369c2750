package cluster

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/cluster/peer/peerpb"
	"suodi/raftstore"
)

const (
	// statusTimeout bounds a request for a node's status.
	statusTimeout = time.Second
	// maxContact is the longest time since a healthy node last heard from its leader:
	// several heartbeats, to tolerate busy nodes.
	maxContact = time.Second
	// maxBehind is how many entries a healthy node may be behind the leader. It receives
	// that many faster than new ones are committed.
	maxBehind = 1000
)

var errOtherNode = errors.New("another node responds at its address")

// MemberHealth is a member and its health as seen by the node that asked for it.
type MemberHealth struct {
	raftstore.Member
	Status  *peerpb.StatusResponse // nil: no answer
	Err     error                  // why Status is nil
	clock   *clockReading          // nil: no answer, or one too slow to tell the time by
	learned *clockReading          // the cluster's time as another node has it; nil: it does not say
	leader  string                 // the leader known to the node that asked
	applied uint64                 // the last index applied on the node that asked
}

// Healthy reports whether the node answers, follows the same leader and serves the newest state.
func (h MemberHealth) Healthy() bool { return h.follows() && !h.Status.GetCatchingUp() }

// follows reports whether the node works and gets the same leader's entries. It may still be unable to serve the newest
// state, if that leader is too slow to say what is newest, or cannot be asked.
func (h MemberHealth) follows() bool {
	st := h.Status
	if st == nil || st.GetError() != "" || st.GetLeaderId() == "" || st.GetLeaderId() != h.leader {
		return false
	}
	if h.ID != h.leader && (st.GetContact() < 0 || time.Duration(st.GetContact()) > maxContact) {
		return false
	}
	return st.GetApplied()+maxBehind >= h.applied
}

// Health asks every member for its status.
func (n *Node) Health(ctx context.Context) []MemberHealth {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	leader, _, _ := n.store.Leader()
	members := n.store.Members()
	list := make([]MemberHealth, len(members))
	var requests sync.WaitGroup
	for i, m := range members {
		list[i] = MemberHealth{Member: m, leader: leader, applied: n.store.Applied()}
		if m.ID == n.id {
			list[i].Status = n.status()
			list[i].clock = &clockReading{shown: n.config.Now().Round(0), taken: time.Now()}
			continue
		}
		requests.Go(func() {
			asked := time.Now()
			st, err := n.peers.Status(ctx, m.Address)
			if err == nil && st.GetNodeId() != m.ID {
				st, err = nil, errOtherNode
			}
			list[i].Status, list[i].Err = st, err
			answered := time.Now()
			if answered.Sub(asked) > statusTimeout {
				return
			}
			if st.GetTime() != 0 {
				list[i].clock = newClockReading(time.Unix(0, st.GetTime()), asked, answered)
			}
			if st.GetClusterTime() != 0 {
				list[i].learned = newClockReading(time.Unix(0, st.GetClusterTime()), asked, answered)
			}
		})
	}
	requests.Wait()
	if n.store.Hung() != nil { // this node has missed the election, which is not the others' fault
		leader = claimedLeader(list)
		for i := range list {
			list[i].leader = leader
		}
	}
	return list
}

// claimedLeader returns the member that says that it leads, in the newest term; empty if none does.
func claimedLeader(members []MemberHealth) (id string) {
	term := uint64(0)
	for _, h := range members {
		if h.Status.GetLeaderId() == h.ID && h.Status.GetTerm() >= term {
			id, term = h.ID, h.Status.GetTerm()
		}
	}
	return id
}

// Alive returns an error while this node's disk hangs. Other nodes have no bearing on it.
func (n *Node) Alive() error { return n.store.Hung() }

// status returns this node's status, which other nodes ask for.
func (n *Node) status() *peerpb.StatusResponse {
	st := n.store.StatusFromMemory()
	answer := &peerpb.StatusResponse{
		NodeId: st.NodeID, Version: n.config.Version, State: st.State, Term: st.Term, Applied: st.Applied,
		LeaderId: st.Leader.ID, Contact: -1, Api: n.apiURL, Feed: n.feedAddress(), Epoch: st.Epoch,
		CatchingUp: !n.clock.isFresh(), Edges: uint32(len(n.feed.Edges())), LastLog: st.LastLog, LatestVersion: n.config.LatestVersion, UpgradedAt: n.upgrade.since(), Time: n.config.Now().UnixNano(), BacksUp: n.config.BacksUp,
	}
	if setting := n.clock.setting.Load(); setting != nil {
		answer.ClusterTime = new(setting.reading.at(time.Now()).UnixNano())
	}
	if !st.Contact.IsZero() {
		answer.Contact = int64(time.Since(st.Contact))
	}
	if slow := n.store.Slow(); slow != nil {
		answer.SlowDisk = slow.Error()
	}
	answer.Diverged = n.store.Distrusted() != nil
	answer.Dispute = n.comparer.last.Load().dispute()
	err := cmp.Or(st.Err, n.store.Distrusted())
	if full := n.disk.Load(); full != nil {
		answer.DiskFull = true
		err = cmp.Or(err, *full)
	}
	if err != nil {
		answer.Error = err.Error()
	}
	proto.Merge(answer, n.examined.Load().found)
	if problems, ok := n.backups.Load().(func() []string); ok {
		answer.BackupProblems = problems()
	}
	return answer
}
