package cluster

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"iter"
	"slices"
	"time"

	"suodi/control/cluster/peer/peerpb"
	"suodi/control/state"
	"suodi/raftstore"
)

// Status is the cluster as a node sees it.
type Status struct {
	ID      string `json:"id" doc:"The cluster's id, which never changes."`
	Epoch   uint32 `json:"epoch" doc:"Increases when the cluster is restored or recovered."`
	Node    string `json:"node" doc:"Id of the node that responded."`
	Leader  string `json:"leader" doc:"Id of the leader; empty when none is known."`
	Voters  int    `json:"voters" doc:"How many voters the cluster should have."`
	Formed  bool   `json:"formed" doc:"Whether all voters have joined; only then does the cluster accept changes."`
	Applied uint64 `json:"applied" doc:"Index of the last change applied by the node that responded."`

	ClusterVersion   uint32     `json:"cluster_version" doc:"Determines which operations the cluster accepts; increases when an upgrade is finalized."`
	AvailableVersion uint32     `json:"available_version" doc:"The newest cluster version that all nodes support; finalizing the upgrade activates it."`
	FinalizesAt      *time.Time `json:"finalizes_at,omitempty" doc:"When the upgrade is finalized automatically. Until then the older program can be started again."`

	Nodes []NodeStatus `json:"nodes"`
	Hints []string     `json:"hints" doc:"Problems and pending steps that need an operator's attention."`
}

// NodeStatus is the status of one node.
type NodeStatus struct {
	ID         string `json:"id"`
	Address    string `json:"address" doc:"Address of its Raft port."`
	Voter      bool   `json:"voter"`
	Leader     bool   `json:"leader"`
	Healthy    bool   `json:"healthy" doc:"Whether it responds, follows the leader and serves the newest state. Wait for this before restarting the next node."`
	CatchingUp bool   `json:"catching_up" doc:"Whether it follows the leader, but does not have the newest state yet."`
	State      string `json:"state" doc:"Follower, Candidate, Leader or Unreachable."`
	Version    string `json:"version,omitempty" doc:"Version of its program."`
	Applied    uint64 `json:"applied"`
	Behind     uint64 `json:"behind" doc:"How many changes it is behind the node that responded."`
	ContactMS  int64  `json:"contact_ms" doc:"Milliseconds since it last heard from its leader; -1 if it leads, or has not heard from one."`
	API        string `json:"api,omitempty" doc:"URL of its admin API."`
	Feed       string `json:"feed,omitempty" doc:"Address of its feed."`
	Edges      int    `json:"edges" doc:"Number of edges connected to it."`
	Error      string `json:"error,omitempty"`

	DiskFree      uint64     `json:"disk_free,omitempty" doc:"Free space, in bytes, on the disk that holds its data."`
	CommitMS      float64    `json:"commit_ms,omitempty" doc:"How long changes recently took to commit, in milliseconds. Only for the leader."`
	WaitingEvents uint64     `json:"waiting_events,omitempty" doc:"Events waiting to be delivered to webhooks. Only for the leader."`
	BackedUpUntil *time.Time `json:"backed_up_until,omitempty" doc:"Time up to which changes are backed up. Only for the node that makes the backups."`
}

// troubleOf returns what a node says is wrong with it; empty: nothing.
func troubleOf(st *peerpb.StatusResponse) string {
	return cmp.Or(st.GetError(), st.GetDispute(), st.GetSlowDisk())
}

// excuseFollowers stops counting followers as behind when it is their leader that keeps them waiting.
func excuseFollowers(members []MemberHealth) {
	leaderIsAtFault := slices.ContainsFunc(members, func(h MemberHealth) bool {
		return h.ID == h.leader && (h.Status.GetSlowDisk() != "" || isUnreached(h.ID, members))
	})
	for _, h := range members {
		if leaderIsAtFault && h.follows() {
			h.Status.CatchingUp = false
		}
	}
}

func statusOf(h MemberHealth, leader string, applied uint64) NodeStatus {
	s := NodeStatus{
		ID: h.ID, Address: h.Address, Voter: h.Voter, Leader: h.ID == leader,
		Healthy: h.Healthy() && troubleOf(h.Status) == "",
		State:   "Unreachable", ContactMS: -1,
	}
	st := h.Status
	if st == nil {
		if h.Err != nil {
			s.Error = h.Err.Error()
		}
		return s
	}
	s.State, s.Version, s.Applied, s.API, s.Feed = st.GetState(), st.GetVersion(), st.GetApplied(), st.GetApi(), st.GetFeed()
	s.Edges, s.Error = int(st.GetEdges()), troubleOf(st)
	s.CatchingUp = !s.Healthy && s.Error == "" && st.GetLeaderId() != "" && st.GetLeaderId() == h.leader
	s.Behind = applied - min(applied, s.Applied)
	if st.GetContact() >= 0 && !s.Leader {
		s.ContactMS = time.Duration(st.GetContact()).Milliseconds()
	}
	s.DiskFree = st.GetDiskFree()
	if s.Leader {
		s.CommitMS, s.WaitingEvents = float64(st.GetCommitTime())/1e6, st.GetWaitingEvents()
	}
	if at := st.GetBackedUp(); at > 0 {
		until := time.Unix(at, 0).UTC()
		s.BackedUpUntil = &until
	}
	return s
}

// Describe returns the cluster's status as far as this node knows. It waits for the other
// nodes' answers for a second at most.
func (n *Node) Describe(ctx context.Context) (*Status, error) {
	wanted, err := n.DesiredCluster()
	if err != nil {
		return nil, err
	}
	version, err := n.ClusterVersion()
	if err != nil {
		return nil, err
	}
	health := n.Health(ctx)
	excuseFollowers(health)
	leader := ""
	if len(health) > 0 { // a node that is joining knows no members yet
		leader = health[0].leader
	}
	status := &Status{
		ID: n.store.ClusterID(), Epoch: n.store.Epoch(), Node: n.id, Leader: leader,
		Voters: int(wanted.GetVoters()), Formed: wanted.GetFormed(), Applied: n.store.Applied(),
		ClusterVersion: version, AvailableVersion: version, Hints: []string{},
	}
	for _, h := range health {
		node := statusOf(h, leader, status.Applied)
		if err := n.clock.clockError(h); err != nil && node.Error == "" {
			node.Error = err.Error()
		}
		status.Nodes = append(status.Nodes, node)
	}
	voters := countVoters(health)
	status.Hints = append(status.Hints, n.hints(health, status.Voters, voters.all, voters.healthy, leader)...)
	if newest := CommonVersion(health); newest > version {
		at := FinalizesAt(health).UTC()
		status.AvailableVersion, status.FinalizesAt = newest, &at
		status.Hints = append(status.Hints, "the upgrade is not finalized: "+howToFinalize(version, newest, at))
	}
	if version < state.ClicksVersion {
		status.Hints = append(status.Hints, "clicks are not counted until the cluster upgrade is finalized; meanwhile, edges keep them")
	}
	return status, nil
}

// hints lists problems that need an operator's attention.
func (n *Node) hints(health []MemberHealth, wanted, voters, alive int, leader string) (hints []string) {
	if leader == "" {
		hints = append(hints, fmt.Sprintf("there is no leader: %d of %d voters must be running and able to reach each other", voters/2+1, voters))
	}
	if voters < wanted {
		hints = append(hints, fmt.Sprintf("%d of %d voters have joined: let more control nodes join, or set a different number with `suodi cluster voters`", voters, wanted))
	}
	if voters > 1 && alive == voters/2+1 {
		hints = append(hints, fmt.Sprintf("%d of %d voters are healthy: if one more fails, nothing can be changed", alive, voters))
	}
	known := n.examined.Load()
	for _, h := range health {
		if h.Status != nil && latestVersionOf(h.Status) < n.config.LatestVersion {
			hints = append(hints, fmt.Sprintf("node %s runs an older version: upgrade it; until then, some changes are rejected", h.ID))
		}
		if why := troubleOf(h.Status); why != "" {
			hints = append(hints, fmt.Sprintf("node %s reports an error: %s", h.ID, why))
		}
		for _, problem := range h.Status.GetProblems() {
			hints = append(hints, fmt.Sprintf("on node %s's machine: %s", h.ID, problem))
		}
		for _, problem := range h.Status.GetBackupProblems() {
			hints = append(hints, fmt.Sprintf("backups on node %s: %s", h.ID, problem))
		}
		if err := n.clock.clockError(h); err != nil {
			hints = append(hints, err.Error())
		}
		silent, cut := slices.Contains(known.silent, h.ID), []string(nil)
		if silent || slices.Contains(known.steady, h.ID) { // others may not have seen yet that it is back
			cut = cutOff(h, health, n.id, silent)
		}
		for _, from := range cut {
			hints = append(hints, fmt.Sprintf("node %s cannot connect to node %s at %s, but others can: open that port in the firewalls between them", from, h.ID, h.Address))
		}
		if len(cut) == 0 && !silent && h.Status == nil {
			hints = append(hints, fmt.Sprintf("node %s does not respond at %s", h.ID, h.Address))
		}
		if len(cut) == 0 && silent {
			hints = append(hints, fmt.Sprintf("node %s has been silent for more than a minute: bring it back and check that firewalls let the other nodes connect to %s, or replace it: `suodi cluster remove %s`, then add another node with a new id",
				h.ID, h.Address, h.ID))
		}
	}
	return hints
}

// cutOff returns the nodes that cannot connect to a member although it works: it answers this node, or has been silent
// here but answers others.
func cutOff(to MemberHealth, health []MemberHealth, self string, silent bool) (from []string) {
	for _, h := range health {
		misses := slices.Contains(h.Status.GetUnreachable(), to.ID)
		switch {
		case h.ID == to.ID || h.Status == nil:
		case misses && to.Healthy():
			from = append(from, h.ID)
		case silent && !misses && h.Healthy() && h.Status.GetDiskFree() > 0: // older nodes do not say whom they miss
			return []string{self}
		}
	}
	return from
}

// Backup returns a backup of the cluster's current state and its size in bytes. The caller
// must close it. The state is compared with the other nodes' first.
func (n *Node) Backup(ctx context.Context) (io.ReadCloser, int64, error) {
	if err := n.ReadIndex(ctx); err != nil {
		return nil, 0, err
	}
	n.comparer.compare(ctx)
	return n.store.Backup()
}

// Changes is raftstore.Store's.
func (n *Node) Changes(after uint64) iter.Seq2[raftstore.Entry, error] { return n.store.Changes(after) }

// DiskSpace returns the free space of the disk that holds the node's data, and its size, in bytes.
func (n *Node) DiskSpace() (free, size uint64, err error) { return n.config.DiskSpace(n.config.Dir) }

// Applied returns the index of the last change that this node has applied.
func (n *Node) Applied() uint64 { return n.store.Applied() }

// ReportBackupProblems sets the function that says what is wrong with the backups, for the cluster's status.
func (n *Node) ReportBackupProblems(problems func() []string) { n.backups.Store(problems) }

// BacksUp reports whether this node makes the cluster's backups now: of the healthy nodes that are set up for it
// the first one that does not lead, or else the leader.
func (n *Node) BacksUp(ctx context.Context) bool {
	chosen := MemberHealth{}
	for _, h := range n.Health(ctx) {
		if !h.Healthy() || !h.Status.GetBacksUp() {
			continue
		}
		leads, chosenLeads := h.ID == h.leader, chosen.ID == h.leader
		if chosen.ID == "" || chosenLeads && !leads || chosenLeads == leads && h.ID < chosen.ID {
			chosen = h
		}
	}
	return chosen.ID == n.id
}
