package feed

import (
	"context"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// Replica is an edge's copy of the cluster's data. Follow calls its methods
// from one goroutine at a time.
type Replica interface {
	// Held returns the cluster and revision of the data; both are zero when it
	// is empty.
	Held() (clusterID string, revision link.Revision)
	// Begin starts an update from a cluster; snapshot says that a whole
	// snapshot follows.
	Begin(clusterID string, snapshot bool) error
	// Bucket replaces a bucket with its entries at a revision.
	Bucket(number uint16, revision link.Revision, entries []*feedpb.Entry) error
	// End completes a snapshot, which has the given revision.
	End(revision link.Revision) error
	// Delta applies a change; its previous revision was checked.
	Delta(delta *feedpb.Delta) error
	// Heartbeat reports the head's revision and the cluster's time. A relay may have
	// delayed or repeated the heartbeat, which only that time reveals.
	Heartbeat(head link.Revision, clusterTime time.Time)
	// Filters returns the status of the active filters.
	Filters() []*feedpb.FilterStatus
	// Connected reports whether the feed is connected, and if not, why.
	Connected(up bool, reason error)
}

// Reporter is a Replica that counts its filters' decisions. Its methods must be
// safe for concurrent use.
type Reporter interface {
	// Boot returns a number that changes whenever the program starts.
	Boot() uint64
	// Tallies returns the counts of every active version of a filter.
	Tallies() []*feedpb.FilterTally
}

// Counter is a Reporter that counts and times visits. Counts must be safe
// for concurrent use.
type Counter interface {
	// RedirectTime returns within what time 99 of 100 redirects were answered lately; 0: there were none. It is called
	// about once a second.
	RedirectTime() time.Duration
	// Counts returns the visits since the program started, how many of them
	// failed because of the edge or an origin, the number of diverged buckets that were
	// repaired, and the current error, if any.
	Counts() (visits, failures, repaired uint64, lastError string)
}

// Supplier is a Reporter that supplies workers. Its method must be safe for concurrent use.
type Supplier interface {
	// Workers returns those that have asked since the program started, sorted by name.
	Workers() []*feedpb.WorkerReport
}

// Passer is a Reporter that passes requests to origins. Its method must be safe for concurrent use.
type Passer interface {
	// OriginServers returns what is known of the servers of sites.
	OriginServers() []*feedpb.OriginServer
}

// Dater is a Reporter that knows how old its data may be. Its method must be safe for concurrent use.
type Dater interface {
	// StaleSince returns since when the edge may lack changes; zero: it is up to date.
	StaleSince() time.Time
}

// Preparer is a Replica that puts some changes in force later than those that follow them. Its method
// must be safe for concurrent use.
type Preparer interface {
	// Preparing returns the revisions of changes that are not in force yet, and a channel that is closed
	// when that has changed.
	Preparing() (revisions []link.Revision, changed <-chan struct{})
}

// Answerer is a Replica that answers asks of the control plane. Its methods
// must be safe for concurrent use.
type Answerer interface {
	// Explain returns what response a visit would get, without side effects.
	Explain(ctx context.Context, visit *feedpb.ExplainVisit) (*Explanation, error)
	// Sample returns the newest matching visits, newest first.
	Sample(ctx context.Context, ask *feedpb.SampleVisits) ([]SampledVisit, error)
}

// SampledVisit is a recent visit kept by an edge.
type SampledVisit struct {
	Visit []byte // encoded by package abi
	Link  []byte // the key of the visited link, which may differ from the requested path
	Host  []byte // the requested host, if it is not registered and so has led to the default domain
}

// Opener is a Replica that decrypts the private keys in its data.
type Opener interface {
	// SealingKey sets the key. It may be called repeatedly.
	SealingKey(key []byte)
}

// Resumer is a Replica that keeps the buckets of an interrupted snapshot.
type Resumer interface {
	// Unfinished returns the progress of an interrupted snapshot: the next
	// bucket, 0 when there is no such snapshot, and the oldest revision of the
	// received buckets.
	Unfinished() (clusterID string, next uint16, oldest link.Revision)
	// Resume resumes it. Calls of Bucket and End follow.
	Resume() error
}

// Digester is a Replica whose data can be compared with the control plane's.
type Digester interface {
	// Digests returns the hash of every bucket at the replica's revision; known is
	// false while hashes are missing, or while some bucket is newer.
	Digests() (revision link.Revision, hashes []uint64, known bool)
	// Repaired records that a diverged bucket was replaced.
	Repaired(bucket uint16)
}

// Salvager is a Digester that keeps serving when single entries of its data are damaged.
type Salvager interface {
	Digester
	// DamagedBuckets returns the buckets that have to be fetched again.
	DamagedBuckets() []uint16
}
