package chaos

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"sync"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/enroll"
	"suodi/control/protocol/identity/rpc"
	"suodi/control/protocol/link"
)

// follower reads the feed as an edge does and checks all it receives. It implements
// feed.Replica and feed.Digester, whose methods one goroutine at a time calls.
type follower struct {
	name   string
	ledger *ledger
	report func(property, format string, args ...any)

	mu        sync.Mutex
	cluster   string
	held      link.Revision
	contents  contents
	taking    *contents // of the snapshot being received; nil: none
	reverted  bool      // the cluster was restored from a backup, which may be older than held
	deltas    uint64
	snapshots uint64
	breaks    uint64 // interruptions of the feed
}

// contents are the entries that a follower holds.
type contents struct {
	entries   []map[string][]byte // by bucket
	revisions []link.Revision     // of the buckets, where newer than held
	hashes    []uint64
}

func newContents() *contents {
	return &contents{
		entries: make([]map[string][]byte, feed.Buckets), revisions: make([]link.Revision, feed.Buckets), hashes: make([]uint64, feed.Buckets),
	}
}

// The properties that followers check.
const (
	propOrder  = "followers receive every change once, in order and without gaps"
	propSame   = "followers receive the same changes"
	propTravel = "followers never go back to an earlier revision"
	propHashes = "followers' hashes match the control plane's"
)

var (
	_ feed.Replica  = (*follower)(nil)
	_ feed.Digester = (*follower)(nil)
)

func newFollower(name string, l *ledger, report func(property, format string, args ...any)) *follower {
	return &follower{name: name, ledger: l, report: report, contents: *newContents()}
}

// follow joins the cluster as an edge and follows one upstream until ctx ends.
func (k *kit) follow(ctx context.Context, name, upstream string, nodes []string) (*follower, error) {
	text, err := k.joinToken(ctx, identity.Edge, name)
	if err != nil {
		return nil, err
	}
	keys, _, err := enroll.Join(ctx, enroll.JoinConfig{Token: text, Addresses: nodes, Dir: filepath.Join(k.config.Dir, name), Node: name, Version: "chaos"})
	if err != nil {
		return nil, fmt.Errorf("follower %s: %w", name, err)
	}
	f := newFollower(name, k.ledger, k.violated)
	k.goroutines.Go(func() {
		err := feed.Follow(ctx, feed.FollowConfig{
			Upstreams: []string{upstream}, EdgeID: name, Version: "chaos", Verifier: keys,
			Credentials: rpc.Client(keys, identity.ProtocolFeed, identity.Voter, identity.Relay),
			Silence:     4 * time.Second, MaxBackoff: time.Second,
		}, f)
		if err != nil {
			k.violated("followers can read the feed", "%s: %v", name, err)
		}
	})
	return f, nil
}

func (f *follower) Held() (string, link.Revision) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.cluster, f.held
}

func (f *follower) Begin(cluster string, snapshot bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cluster != "" && f.cluster != cluster {
		f.report(propTravel, "%s belongs to cluster %s but received data from cluster %s", f.name, f.cluster, cluster)
	}
	f.cluster, f.taking = cluster, nil
	if snapshot {
		f.taking = newContents()
		f.snapshots++
	}
	return nil
}

func (f *follower) Bucket(number uint16, revision link.Revision, entries []*feedpb.Entry) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	to := f.taking
	if to == nil {
		to = &f.contents
	}
	bucket, hash := map[string][]byte{}, uint64(0)
	for _, e := range entries {
		if _, twice := bucket[string(e.GetKey())]; twice {
			f.report(propOrder, "%s: bucket %d contains %q twice", f.name, number, e.GetKey())
		}
		bucket[string(e.GetKey())] = e.GetValue()
		hash += feed.EntryHash(e.GetKey(), e.GetValue())
	}
	to.entries[number], to.revisions[number], to.hashes[number] = bucket, revision, hash
	return nil
}

func (f *follower) End(revision link.Revision) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.taking == nil {
		f.report(propOrder, "%s: received the end of a snapshot that had not begun", f.name)
		return nil
	}
	if revision.Compare(f.held) < 0 && !f.reverted {
		f.report(propTravel, "%s was at revision %s but received a snapshot of revision %s", f.name, f.held, revision)
	}
	f.contents, f.taking, f.held, f.reverted = *f.taking, nil, revision, false
	return nil
}

func (f *follower) Delta(delta *feedpb.Delta) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	previous, revision := feed.ToRevision(delta.GetPrevious()), feed.ToRevision(delta.GetRevision())
	if previous != f.held {
		f.report(propOrder, "%s was at revision %s but received the change from %s to %s", f.name, f.held, previous, revision)
	}
	if revision.Compare(f.held) <= 0 {
		f.report(propTravel, "%s was at revision %s but received %s", f.name, f.held, revision)
	}
	if err := f.ledger.record(f.name, delta); err != nil {
		f.report(propSame, "%v", err)
	}
	for _, e := range delta.GetEntries() {
		f.contents.change(e, revision)
	}
	f.reverted = f.reverted && revision.Epoch == f.held.Epoch
	f.held = revision
	f.deltas++
	return nil
}

// revert announces that the cluster is restored from a backup: the follower may go back to
// it, once.
func (f *follower) revert() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.reverted = true
}

// change applies one entry of a delta, unless the bucket is at that revision already.
func (c *contents) change(e *feedpb.Entry, revision link.Revision) {
	n := e.GetBucket()
	if c.revisions[n].Compare(revision) >= 0 {
		return
	}
	if c.entries[n] == nil {
		c.entries[n] = map[string][]byte{}
	}
	if old, there := c.entries[n][string(e.GetKey())]; there {
		c.hashes[n] -= feed.EntryHash(e.GetKey(), old)
		delete(c.entries[n], string(e.GetKey()))
	}
	if e.Value != nil {
		c.hashes[n] += feed.EntryHash(e.GetKey(), e.GetValue())
		c.entries[n][string(e.GetKey())] = e.GetValue()
	}
}

// Digests returns the hashes by which the feed checks what the follower holds.
func (f *follower) Digests() (link.Revision, []uint64, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range f.contents.revisions {
		if r.Compare(f.held) > 0 {
			return f.held, nil, false
		}
	}
	return f.held, append([]uint64(nil), f.contents.hashes...), !f.held.IsZero()
}

func (f *follower) Repaired(bucket uint16) {
	f.report(propHashes, "%s: bucket %d had diverged", f.name, bucket)
}

func (f *follower) Heartbeat(link.Revision, time.Time) {}

func (f *follower) Filters() []*feedpb.FilterStatus { return nil }

func (f *follower) Connected(up bool, _ error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !up {
		f.breaks++
	}
}

// links returns the destinations of all active links by slug, and their revision.
func (f *follower) links() (revision link.Revision, to map[string]string, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	to = map[string]string{}
	for n := range link.Buckets {
		for key, value := range f.contents.entries[n] {
			k, err := link.ParseKey([]byte(key))
			if err != nil {
				return f.held, nil, err
			}
			record, err := link.CheckRecord(value)
			if err != nil {
				return f.held, nil, fmt.Errorf("%s: %w", k, err)
			}
			if record.State() == link.StateActive {
				to[string(k.Slug)] = string(record.Destination())
			}
		}
	}
	return f.held, to, nil
}

// differs counts the links in which two maps differ, and names some.
func differs(a, b map[string]string) (count int, some string) {
	all := maps.Clone(a)
	maps.Copy(all, b)
	for slug := range all {
		if a[slug] != b[slug] {
			if count++; count <= 5 {
				some += fmt.Sprintf(" %s: %q and %q;", slug, a[slug], b[slug])
			}
		}
	}
	return count, some
}
