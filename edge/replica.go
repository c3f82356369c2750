package edge

import (
	"errors"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sealing"
	"suodi/wasm/visit"
)

// parts are the data that visits read beside the links, which must be rebuilt when their bucket
// changes.
type parts uint8

const (
	partDomains parts = 1 << iota
	partCatalog
	partChain
	partCertificates
	partChallenges
	partLists // all of them; Delta refreshes single ones

	everything = partDomains | partCatalog | partChain | partCertificates | partChallenges | partLists
)

// partOf returns the part that an entry belongs to.
func partOf(e *feedpb.Entry) parts {
	if e.GetBucket() == feed.BucketChain {
		if _, ok := feed.CertificateName(e.GetKey()); ok {
			return partCertificates
		}
		if _, ok := feed.ChallengeName(e.GetKey()); ok {
			return partChallenges
		}
	}
	return partsOf(e.GetBucket())
}

// partsOf returns the parts in a bucket.
func partsOf(bucket uint32) parts {
	switch bucket {
	case feed.BucketDomains:
		return partDomains
	case feed.BucketPlatforms:
		return partCatalog
	case feed.BucketChain:
		return partChain | partCertificates | partChallenges
	case feed.BucketModules:
		return partChain
	case feed.BucketBlocked:
		return partLists
	}
	return 0
}

// replica applies the feed to the data that visits read. Its feed.Replica methods are called from
// one goroutine.
type replica struct {
	server     *Server
	logger     *slog.Logger
	catalogErr error // why the active catalog is outdated
	lastGood   *lastKnownGood
	managed    managedCertificates
	bootID     uint64
	repaired   atomic.Uint64 // buckets that had diverged
	lately     lately
	receiving  bool          // a snapshot is being received
	tried      chan struct{} // closed when the edge is first connected, or has failed to connect to every upstream
	triedOnce  sync.Once
	failures   atomic.Int32 // to connect

	// Those that take long to install do not wait for each other.
	filterInstaller, listInstaller *installer
	longLists                      atomic.Bool // changes do not wait for lists

	mu         sync.Mutex
	connected  bool
	lastHeard  time.Time // last heartbeat, or the start of the edge
	freshness  freshness
	head       link.Revision
	reason     error // why it is not connected
	filters    []*feedpb.FilterStatus
	routingErr error           // why the active domains or catalog are outdated
	chainErr   error           // why the active chain is outdated
	staleLists map[string]bool // by the names that listOf returns
}

func newReplica(s *Server) *replica {
	r := &replica{server: s, logger: s.config.Logger.With("part", "replica"), bootID: rand.Uint64(), lastHeard: time.Now(), freshness: freshness{known: time.Now()}, staleLists: map[string]bool{}, tried: make(chan struct{})}
	p := &progress{changed: make(chan struct{})}
	r.filterInstaller, r.listInstaller = &installer{progress: p, install: r.refreshFilters}, &installer{progress: p, install: r.buildLists}
	var err error
	if r.lastGood, err = openLastKnownGood(s.config.Dir); err != nil {
		r.logger.Warn("cannot read last good filters", "error", err)
	}
	if r.managed.key, err = sealing.ReadFile(r.managed.keyFile(s.config.Dir)); err != nil {
		r.logger.Error("cannot read the key for managed certificates, waiting for the control plane to send it", "error", err)
	}
	return r
}

func (r *replica) Held() (string, link.Revision) { return r.server.table.Held() }

func (r *replica) Begin(cluster string, snapshot bool) error {
	r.receiving = snapshot
	if !snapshot { // deltas from the held revision follow
		return r.server.table.Abandon()
	}
	r.logger.Info("receiving snapshot", "cluster", cluster)
	return r.server.table.Begin(cluster)
}

// Unfinished returns the progress of an interrupted snapshot.
func (r *replica) Unfinished() (cluster string, next uint16, oldest link.Revision) {
	return r.server.table.Unfinished()
}

// Resume continues an interrupted snapshot.
func (r *replica) Resume() error {
	_, next, _ := r.server.table.Unfinished()
	r.logger.Info("resuming snapshot", "bucket", next)
	r.receiving = true
	return nil
}

// Digests returns the hash of every bucket held.
func (r *replica) Digests() (link.Revision, []uint64, bool) { return r.server.table.Digests() }

// DamagedBuckets returns the buckets with an entry that cannot be read.
func (r *replica) DamagedBuckets() []uint16 { return r.server.table.DamagedBuckets() }

// Repaired counts the buckets that had diverged.
func (r *replica) Repaired(bucket uint16) {
	r.repaired.Add(1)
	r.logger.Error("replaced diverged bucket", "bucket", bucket)
	r.refresh(partsOf(uint32(bucket)))
}

func (r *replica) Bucket(number uint16, revision link.Revision, entries []*feedpb.Entry) error {
	return r.server.table.Bucket(number, revision, entries)
}

func (r *replica) End(revision link.Revision) error {
	r.receiving = false
	if err := r.server.table.End(revision); err != nil {
		return err
	}
	r.noteHeld()
	r.refresh(everything)
	r.server.leases.changedAll()
	r.logger.Info("snapshot installed", "revision", revision, "links", r.server.table.Links())
	return nil
}

func (r *replica) Delta(delta *feedpb.Delta) error {
	if err := r.server.table.Delta(delta); err != nil {
		return err
	}
	r.noteHeld()
	var changed parts
	listed := map[string]bool{}
	for _, e := range delta.GetEntries() {
		if e.GetBucket() == feed.BucketBlocked {
			listed[listOf(string(e.GetKey()))] = true
			continue
		}
		changed |= partOf(e)
		if e.GetBucket() < link.Buckets {
			r.server.leases.changed(e.GetKey(), e.Value == nil)
		}
	}
	if len(listed) > 0 {
		r.refreshLists(listed)
	}
	r.refresh(changed)
	return nil
}

// Heartbeat ignores old heartbeats: a relay that repeats them may be withholding changes.
func (r *replica) Heartbeat(head link.Revision, clusterTime time.Time) {
	delay, isNew := r.server.clock.heartbeat(clusterTime, r.receiving)
	if !isNew {
		return
	}
	r.server.table.ObserveHead(head)
	_, held := r.server.table.Held()
	epoch := r.server.leases.upstream.Epoch()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.head, r.lastHeard = head, time.Now()
	r.freshness.heard(head, epoch, held, r.lastHeard.Add(-delay))
}

// Observe records what another upstream has than the one that the edge follows.
func (r *replica) Observe(head link.Revision, epoch uint32) {
	_, held := r.server.table.Held()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.freshness.observed(head, epoch, held, time.Now())
}

func (r *replica) Connected(up bool, reason error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.connected, r.reason = up, reason
	if up || int(r.failures.Add(1)) >= 2*len(r.server.config.Upstream) {
		r.triedOnce.Do(func() { close(r.tried) })
	}
}

// noteHeld records that the table holds another revision.
func (r *replica) noteHeld() {
	_, held := r.server.table.Held()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.freshness.holds(held)
}

func (r *replica) Filters() []*feedpb.FilterStatus {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.filters
}

// Boot returns a random number that identifies this start of the program.
func (r *replica) Boot() uint64 { return r.bootID }

// Tallies returns the verdicts of the active filters.
func (r *replica) Tallies() []*feedpb.FilterTally {
	var all []*feedpb.FilterTally
	for _, use := range r.server.host.Chain().Uses() {
		tally, hash := use.Tally(), use.Filter.Hash()
		all = append(all, &feedpb.FilterTally{
			Name: use.Name, Version: use.Version, Hash: hash[:], Tripped: use.Filter.Tripped(),
			Passed: tally.Passed, Allowed: tally.Allowed, Denied: tally.Denied, Guided: tally.Guided, Routed: tally.Routed,
			Failed: tally.Failed, Erred: tally.Erred, Led: tally.Led[:], Noted: tally.Noted[:2*len(use.Filter.Manifest().Counts)],
		})
	}
	return all
}

// refresh rebuilds the changed parts. If one cannot be rebuilt, the error is logged and the last
// good version stays active.
func (r *replica) refresh(changed parts) {
	if changed&partCertificates != 0 && r.refreshCertificates() {
		changed |= partDomains // certificates decide which domains redirect to HTTPS
	}
	if changed&partChallenges != 0 {
		r.refreshChallenges()
	}
	if changed&(partDomains|partCatalog) != 0 {
		err := r.refreshRouting(changed&partCatalog != 0)
		r.mu.Lock()
		r.routingErr = err
		r.mu.Unlock()
		if err != nil {
			r.logger.Error("cannot apply domains or platforms", "error", err)
		}
		r.installCertificates()
	}
	if changed&partLists != 0 {
		r.refreshLists(nil)
	}
	if changed&partChain != 0 {
		r.refreshSecret()
		r.refreshVisitors()
		r.refreshRevoked()
		_, held := r.server.table.Held()
		inForce, late := r.filterInstaller.submit(held), (<-chan time.Time)(nil)
		if changed != everything { // else the edge has no filters yet
			late = time.After(quickInstall)
		}
		select {
		case <-inForce:
		case <-late:
		}
	}
}

// refreshRouting rebuilds the routing snapshot, and the catalog if it may have changed: a new
// catalog empties the classifier's cache. If the catalog cannot be read, the last good one stays
// active and the domains are updated all the same.
func (r *replica) refreshRouting(catalogChanged bool) (err error) {
	catalog := r.server.classifier.Catalog()
	if catalogChanged || r.catalogErr != nil {
		var fresh *visit.Catalog
		if fresh, r.catalogErr = readCatalog(r.server.table); r.catalogErr == nil {
			catalog = fresh
			r.server.classifier.Swap(catalog)
		}
	}
	w, err := newRoutingSnapshot(r.server.table, catalog, r.httpsUntil)
	if w != nil || err == nil {
		r.server.routing.Store(w)
	}
	return errors.Join(r.catalogErr, err)
}

// staleAfter is how long an edge may not be known to be up to date before it is stale.
const staleAfter = 10 * time.Second

// health is the state of the replica.
type health struct {
	connected bool
	stale     bool // not known to be up to date for staleAfter
	reason    error
	since     time.Time     // since when it is stale; zero: it is not
	silence   time.Duration // since the last heartbeat
	behind    time.Duration // since the edge was known to be up to date
	head      link.Revision
	filterErr error
}

func (r *replica) health() health {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := health{connected: r.connected, reason: r.reason, head: r.freshness.head(r.head, r.server.leases.upstream.Epoch()), filterErr: errors.Join(r.routingErr, r.chainErr)}
	h.silence, h.behind = time.Since(r.lastHeard), time.Since(r.freshness.known)
	if h.stale = h.behind > staleAfter; h.stale {
		h.since = r.freshness.known
	}
	return h
}
