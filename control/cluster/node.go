package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"

	"suodi/control/cluster/peer"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/identity"
	"suodi/control/state"
	"suodi/control/state/details"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// storeDir is the folder in the data directory that holds the replicated state.
const storeDir = "raft"

// storeLog is the file in storeDir that holds the Raft log and the node's votes.
const storeLog = "raft.db"

// Config configures a Node. The control package's Config documents the defaults.
type Config struct {
	Dir    string // the data directory
	NodeID string // empty: the one in Dir, else "node-1", or a random one when the node joins
	// Advertise is the host:port at which other nodes reach the Raft port; empty: the
	// listener's address.
	Advertise string
	// Listen lists the addresses the node listens on; its certificate is valid for them.
	Listen []string
	// Join lists addresses of the cluster to join: of feeds with a JoinToken, of Raft
	// ports without.
	Join      []string
	JoinToken string
	Secrets   identity.Secrets

	Version       string // of the program, for people
	LatestVersion uint32 // the newest cluster version that the node claims to support
	Now           func() time.Time
	DiskSpace     DiskSpace
	// Heartbeat is how long followers wait to hear from their leader before they start an
	// election, and how long a leader without contact to a quorum keeps leading.
	Heartbeat time.Duration

	BacksUp  bool            // it is set up to make the cluster's backups
	Closing  context.Context // ends every wait and all background tasks
	Failed   func(error)     // called with an error that ends the node's service
	Logger   *slog.Logger
	Registry *prometheus.Registry
	Step     func(name string) error // raftstore.Config's
	// Details has this node's single clicks, which others may copy; nil: none.
	Details *details.Store
}

// Node is this process as a member of its cluster. It commits commands and reads the newest state
// whichever node leads.
type Node struct {
	config  Config
	id      string
	file    *nodeFile // nil: a standalone node
	secure  secure
	sealing sealingKey
	logger  *slog.Logger

	port           *peer.Port
	peers          *peer.Pool
	calls          *grpc.Server // answers the other nodes
	store          *raftstore.Store
	fileMembership atomic.Pointer[peer.Membership] // from file
	ready          atomic.Pointer[raftstore.Store] // store, for other goroutines while Open runs

	proposer *proposer
	// background proposes commands that must not delay others, one batch at a time.
	background *proposer
	reads      *readBatcher
	clock      *clock
	keeping    keeping
	comparer   *comparer
	inForce    atomic.Uint32              // the cluster version as last read; it never decreases
	formed     atomic.Bool                // all voters of a new cluster have joined
	examined   atomic.Pointer[examined]   // what examine found
	backups    atomic.Value               // a func() []string, see ReportBackupProblems
	breakers   sync.Map                   // *feed.Breaker for each other node, by its ID
	jumps      *clockJumpDetector         // of this node's own clock
	upgrade    *upgrade                   // since when this program runs here
	disk       atomic.Pointer[error]      // errDiskFull with details while this node's disk is full
	noRoom     atomic.Pointer[error]      // peer.ErrNoRoom with details while the leader refuses changes
	voters     atomic.Pointer[voterCount] // nil while this node does not lead

	backupsNeed atomic.Pointer[func(index uint64) bool] // see KeepLogFor

	feed        *feed.Server        // for the edges connected to this node
	clicks      feed.ClickCollector // of this node; nil: none
	feedListens string              // the address of the feed's listener
	apiURL      string
	serving     sync.WaitGroup
}

// Load reads the identity of the node in a data directory. A new node obtains its certificate
// with the join token.
func Load(ctx context.Context, config Config) (*Node, error) {
	n := &Node{config: config, logger: config.Logger.With("part", "node")}
	n.examined.Store(&examined{})
	if err := n.loadNodeFile(); err != nil {
		return nil, err
	}
	if err := n.openIdentity(ctx); err != nil {
		return nil, err
	}
	n.id = n.config.NodeID
	if err := n.openSealingKey(); err != nil {
		return nil, err
	}
	return n, nil
}

// Open makes the node a member of its cluster, unless it is one already, and opens its state.
// The node then owns the listeners, even if Open fails.
func (n *Node) Open(ctx context.Context, peers, edges net.Listener) error {
	if n.config.Advertise == "" {
		n.config.Advertise = peers.Addr().String()
	}
	n.feedListens = edges.Addr().String()
	peers = n.listen(peers, edges)
	n.publishMembership()
	n.port = peer.NewPort(peer.PortConfig{
		Listener: peers, Dial: n.dialPeer(), NodeOf: nodeOf, Advertise: n.config.Advertise, NodeID: n.id, Membership: n.membership,
		Logger: n.config.Logger.With("part", "peer"),
	})
	if host, _, err := net.SplitHostPort(n.config.Advertise); err != nil || n.file != nil && net.ParseIP(host).IsUnspecified() {
		return fmt.Errorf("raft address: %s is not an address that other nodes can connect to; set one with --advertise", n.config.Advertise)
	}
	n.peers = peer.NewPool(n.port)
	if err := n.join(ctx); err != nil {
		return err
	}
	if err := n.openStore(ctx); err != nil {
		return fmt.Errorf("open state: %w", n.WithWayOut(err))
	}
	if err := n.checkProgram(); err != nil {
		return n.WithWayOut(err)
	}
	comparer, err := newComparer(n)
	if err != nil {
		return err
	}
	n.comparer = comparer
	n.proposer = newProposer(n.send, func() (string, int) {
		id, _, self := n.store.Leader()
		if self {
			return id, entriesInFlight
		}
		return id, batchesInFlight
	})
	n.background = newProposer(n.send, func() (string, int) {
		id, _, _ := n.store.Leader()
		return id, 1
	})
	n.reads = &readBatcher{read: n.confirmRead}
	n.clock = newClock(n)
	return n.config.Registry.Register(collector{n})
}

func (n *Node) openStore(ctx context.Context) error {
	config := raftstore.Config{
		Dir: filepath.Join(n.config.Dir, storeDir), NodeID: n.id, Stream: n.port.Raft(),
		StateMachine: state.Machine{}, Logger: n.config.Logger.With("part", "raft"), Registerer: n.config.Registry,
		HeartbeatTimeout: n.config.Heartbeat, LeaderLeaseTimeout: n.config.Heartbeat, Step: n.config.Step,
	}
	if n.file != nil {
		if err := n.file.checkVotes(n.config.Dir); err != nil {
			return err
		}
		config.ClusterID = n.file.ClusterID
	}
	if n.file == nil || n.file.Founder {
		config.Bootstrap = []raftstore.Peer{{ID: n.id, Address: n.config.Advertise}}
	}
	upgrade, savedClock, err := readUpgrade(n.config.Dir, n.config.LatestVersion, n.config.Now())
	if err != nil {
		return err
	}
	store, err := raftstore.Open(ctx, config)
	if err != nil {
		return err
	}
	n.upgrade, n.jumps = upgrade, newClockJumpDetector(n.config.Now, uptime, savedClock)
	n.store = store
	n.ready.Store(store)
	if n.file != nil && !n.file.Opened {
		n.file.Opened = true
		if err := n.file.write(n.config.Dir); err != nil { // as on a full disk; the next start repeats it
			n.logger.Warn("cannot record that the state was opened", "error", err)
		}
	}
	return nil
}

// Attach sets the feed whose edges the node reports to other nodes, the collector for clicks that other
// nodes forward while this one leads (nil: they are refused), and the URL of the node's API. It must be
// called before anything is proposed.
func (n *Node) Attach(feed *feed.Server, clicks feed.ClickCollector, apiURL string) {
	n.feed, n.clicks, n.apiURL = feed, clicks, apiURL
	local := &peerService{n}
	n.calls = peer.NewServer(local, local)
}

// Serve starts answering the other nodes and the background tasks of a member. They run until
// config.Closing ends.
func (n *Node) Serve() {
	ctx := n.config.Closing
	n.serveIdentity(ctx)
	n.serving.Go(func() {
		if err := n.port.Serve(n.calls); err != nil {
			n.config.Failed(fmt.Errorf("peer service: %w", err))
		}
	})
	n.serving.Go(func() { n.resumeProposals(ctx) })
	n.serving.Go(func() { n.clock.run(ctx) })
	n.serving.Go(func() { n.watchDisk(ctx) })
	n.serving.Go(func() { n.watchFitness(ctx) })
	n.serving.Go(func() { n.comparer.run(ctx) })
	n.serving.Go(func() { n.logChanges(ctx) })
	n.serving.Go(func() { n.examine(ctx) })
	n.serving.Go(func() { n.eraseState(ctx) })
	n.serving.Go(func() { n.eraseLog(ctx) })
	if n.file != nil {
		n.serving.Go(func() { n.watchMembership(ctx) })
	}
	n.serving.Go(func() {
		select {
		case <-n.store.Fatal():
			n.config.Failed(n.WithWayOut(n.store.Err()))
		case <-ctx.Done():
		}
	})
}

// ClusterID returns the cluster's ID, which never changes.
func (n *Node) ClusterID() string { return n.store.ClusterID() }

// Epoch returns a number that increases when the cluster is restored or recovered.
func (n *Node) Epoch() uint32 { return n.store.Epoch() }

// LatestVersion returns the newest cluster version that the node supports.
func (n *Node) LatestVersion() uint32 { return n.config.LatestVersion }

// InitialVoters returns how many voters a new cluster that starts with this node should have.
func (n *Node) InitialVoters() int {
	if n.file == nil {
		return 1
	}
	return max(1, n.file.Voters)
}

// Self returns the node's member record; nil: the node is standalone, and no other can join it.
func (n *Node) Self() *statepb.Member {
	if n.file == nil {
		return nil
	}
	return &statepb.Member{Id: n.id, Address: n.config.Advertise, Incarnation: n.file.incarnation()}
}

// ID returns the node's ID.
func (n *Node) ID() string { return n.id }

// Leads reports whether this node leads, as far as it knows.
func (n *Node) Leads() bool {
	_, _, self := n.store.Leader()
	return self
}

// LeaderChange returns a channel that is closed when the leader changes or is lost.
func (n *Node) LeaderChange() <-chan struct{} { return n.store.LeaderChange() }

// ConfirmLeadership returns nil once a quorum has confirmed that this node leads.
func (n *Node) ConfirmLeadership(ctx context.Context) error { return n.store.ReadIndex(ctx) }

// Members returns the members of the cluster.
func (n *Node) Members() []raftstore.Member { return n.store.Members() }

// Promote gives a member its vote; only the leader can.
func (n *Node) Promote(ctx context.Context, id string) error { return n.store.Promote(ctx, id) }

// IsOnlyVoter reports whether this node is its cluster's only voter.
func (n *Node) IsOnlyVoter() bool {
	voters, self := 0, false
	for _, m := range n.store.Members() {
		if m.Voter {
			voters++
			self = self || m.ID == n.id
		}
	}
	return voters == 1 && self
}

// handOverTimeout bounds a transfer of leadership. It leaves time for a few elections.
const handOverTimeout = 3 * time.Second

// HandOver transfers leadership to another voter, if this node leads and there is another. Requests
// that arrive while this node closes are then forwarded to the new leader.
func (n *Node) HandOver() {
	if !n.Leads() || n.IsOnlyVoter() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), handOverTimeout)
	defer cancel()
	if err := n.transferTo(ctx, ""); err != nil {
		n.logger.Warn("cannot transfer leadership", "error", err)
		return
	}
	for { // until this node knows the new leader
		changed := n.store.LeaderChange()
		if id, _, self := n.store.Leader(); id != "" && !self {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// Close makes the state durable and closes the connections to other nodes. Before, config.Closing
// must have ended, and nothing may be proposed afterwards.
func (n *Node) Close() error {
	var errs []error
	if n.proposer != nil {
		n.proposer.wait()
		n.background.wait()
		n.reads.close()
	}
	if n.store != nil {
		errs = append(errs, n.store.Close(), n.upgrade.close(n.jumps.mark()))
	}
	if n.calls != nil {
		n.calls.Stop()
	}
	if n.peers != nil {
		errs = append(errs, n.peers.Close())
	}
	errs = append(errs, n.secure.close())
	if n.port != nil {
		errs = append(errs, n.port.Close())
	}
	n.serving.Wait()
	return errors.Join(errs...)
}
