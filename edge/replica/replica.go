package replica

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sealing"
	"suodi/edge/answer"
	"suodi/edge/cert"
	"suodi/edge/listbucket"
	"suodi/edge/table"
	"suodi/wasm"
	"suodi/wasm/filters"
	"suodi/wasm/visit"
)

// Config is what a Replica works with. Fields that cannot be nil are required.
type Config struct {
	Dir       string // holds the last good filters and the key for certificates
	EdgeID    string // canaries may name the edge by it
	Upstreams int    // how many the edge may follow

	// Epoch returns the epoch of the cluster that the edge is connected to; 0: unknown.
	Epoch func() uint32

	// The replica keeps these up to date.
	Table        *table.Table
	Settings     *answer.Settings
	Filters      *wasm.Host
	Classifier   *visit.Classifier
	Clock        *Clock
	Leases       Leases
	Certificates *cert.Store    // nil: the edge does not serve TLS
	Identity     *identity.Keys // nil: the edge has not joined a cluster

	// Watcher is told of changes once they are in force; nil: nobody is.
	Watcher Watcher

	// PrepareRouting is called before a routing, which may be nil, is put in force. It must not wait; nil: nothing is.
	PrepareRouting func(*answer.Routing)

	// Step is called before filters or lists are put in force, which waits for it; nil outside of tests.
	Step func(name string)

	Logger *slog.Logger // nil discards
}

// The names with which Config.Step is called.
const (
	StepFilters = "filters"
	StepLists   = "lists"
)

// Leases are told of changes to links.
type Leases interface {
	Changed(key []byte)
	Deleted(key []byte)
	AllChanged()
}

// Watcher follows a replica. Its methods do not wait.
type Watcher interface {
	// Changed tells of one change.
	Changed(delta *feedpb.Delta)
	// Replaced says that anything may have changed.
	Replaced()
}

// Replica implements feed.Replica, whose methods are called from one goroutine at a time, and the optional interfaces
// of that package that concern data.
type Replica struct {
	config Config
	table  *table.Table
	logger *slog.Logger

	receiving  bool   // a snapshot is being received
	catalogErr error  // why the active catalog is outdated
	secret     []byte // the fleet's, as it is in force
	lastGood   *lastKnownGood
	managed    managedCertificates
	visitors   visitorKeys
	repaired   atomic.Uint64 // buckets that had diverged

	// Filters and lists may take long to install, and do not wait for each other.
	filterInstaller *installer
	listInstaller   *installer
	hasLongLists    atomic.Bool // changes do not wait for lists

	tried     chan struct{}
	markTried func() // closes tried, once

	mu             sync.Mutex
	connected      bool
	reason         error // why it is not connected
	failures       int   // to connect
	lastHeard      time.Time
	head           link.Revision // as the last heartbeat announced it
	freshness      freshness
	filterStatuses []*feedpb.FilterStatus
	routingErr     error           // why the active domains or catalog are outdated
	chainErr       error           // why the active filters are outdated
	staleLists     map[string]bool // by the names that listbucket.ListOf returns
}

// Open returns a replica with what the table holds in force.
func Open(config Config) (*Replica, error) {
	r := &Replica{
		config:     config,
		table:      config.Table,
		logger:     cmp.Or(config.Logger, slog.New(slog.DiscardHandler)),
		tried:      make(chan struct{}),
		lastHeard:  time.Now(),
		freshness:  freshness{known: time.Now()},
		staleLists: map[string]bool{},
	}
	r.markTried = sync.OnceFunc(func() { close(r.tried) })
	shared := &progress{changed: make(chan struct{})}
	r.filterInstaller = &installer{progress: shared, install: r.refreshFilters}
	r.listInstaller = &installer{progress: shared, install: r.buildLists}
	_, _ = rand.Read(r.visitors.own[:]) // never fails

	// Links' allow and guard sets are enforced even if no chain can be installed.
	platform := wasm.Binding{Name: answer.PlatformFilter, Module: filters.Platform, Own: true}
	if err := config.Filters.Install(context.Background(), wasm.Plan{Chain: []wasm.Binding{platform}}); err != nil {
		return nil, fmt.Errorf("embedded platform filter: %w", err)
	}
	var err error
	r.lastGood, err = openLastKnownGood(config.Dir)
	if err != nil {
		r.logger.Warn("cannot read last good filters", "error", err)
	}
	r.managed.key, err = sealing.ReadFile(r.sealingKeyFile())
	if err != nil {
		r.logger.Error("cannot read the key for managed certificates, waiting for the control plane to send it",
			"error", err)
	}
	r.Refresh()
	return r, nil
}

// Close waits until nothing is being installed. The feed must have ended.
func (r *Replica) Close() {
	r.filterInstaller.wait()
	r.listInstaller.wait()
}

// step calls Config.Step, if there is one.
func (r *Replica) step(name string) {
	if r.config.Step != nil {
		r.config.Step(name)
	}
}

// Held implements feed.Replica.
func (r *Replica) Held() (cluster string, revision link.Revision) { return r.table.Held() }

// revision returns the revision that the table holds.
func (r *Replica) revision() link.Revision {
	_, held := r.table.Held()
	return held
}

// Begin implements feed.Replica.
func (r *Replica) Begin(cluster string, snapshot bool) error {
	r.receiving = snapshot
	if !snapshot { // deltas from the held revision follow
		return r.table.Abandon()
	}
	r.logger.Info("receiving snapshot", "cluster", cluster)
	return r.table.Begin(cluster)
}

// Unfinished implements feed.Resumer.
func (r *Replica) Unfinished() (cluster string, next uint16, oldest link.Revision) {
	return r.table.Unfinished()
}

// Resume implements feed.Resumer.
func (r *Replica) Resume() error {
	_, next, _ := r.table.Unfinished()
	r.logger.Info("resuming snapshot", "bucket", next)
	r.receiving = true
	return nil
}

// Bucket implements feed.Replica.
func (r *Replica) Bucket(number uint16, revision link.Revision, entries []*feedpb.Entry) error {
	return r.table.Bucket(number, revision, entries)
}

// End implements feed.Replica.
func (r *Replica) End(revision link.Revision) error {
	r.receiving = false
	if err := r.table.End(revision); err != nil {
		return err
	}
	r.noteHeld()
	r.Refresh()
	r.config.Leases.AllChanged()
	r.logger.Info("snapshot installed", "revision", revision, "links", r.table.Links())
	return nil
}

// Delta implements feed.Replica.
func (r *Replica) Delta(delta *feedpb.Delta) error {
	if err := r.table.Delta(delta); err != nil {
		return err
	}
	r.noteHeld()
	var changed parts
	changedLists := map[string]bool{}
	for _, entry := range delta.GetEntries() {
		isLink := entry.GetBucket() < link.Buckets
		switch {
		case isLink && entry.Value == nil:
			r.config.Leases.Deleted(entry.GetKey())
		case isLink:
			r.config.Leases.Changed(entry.GetKey())
		case entry.GetBucket() == feed.BucketBlocked:
			changedLists[listbucket.ListOf(string(entry.GetKey()))] = true
		default:
			changed |= partOf(entry)
		}
	}
	if len(changedLists) > 0 {
		r.refreshLists(changedLists)
	}
	r.refresh(changed)
	if r.config.Watcher != nil {
		r.config.Watcher.Changed(delta)
	}
	return nil
}

// Digests implements feed.Digester.
func (r *Replica) Digests() (revision link.Revision, hashes []uint64, known bool) {
	return r.table.Digests()
}

// DamagedBuckets implements feed.Salvager.
func (r *Replica) DamagedBuckets() []uint16 { return r.table.DamagedBuckets() }

// Repaired implements feed.Digester.
func (r *Replica) Repaired(bucket uint16) {
	r.repaired.Add(1)
	r.logger.Error("replaced diverged bucket", "bucket", bucket)
	r.refresh(partsIn(uint32(bucket)))
	r.noteReplaced()
}

func (r *Replica) noteReplaced() {
	if r.config.Watcher != nil {
		r.config.Watcher.Replaced()
	}
}

// RepairedBuckets returns how many buckets had diverged from the control plane's and were fetched again.
func (r *Replica) RepairedBuckets() uint64 { return r.repaired.Load() }
