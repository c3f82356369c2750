package supply

import (
	"bytes"
	"slices"
	"sync"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/worker/message"
)

// journalSize is how many changes of links are remembered. A worker that is further behind fetches its shards anew.
const journalSize = 1 << 13

// journal remembers which links have changed lately.
type journal struct {
	mu       sync.Mutex
	cluster  string
	revision link.Revision
	// entries has all changes after the revision from, the oldest first.
	from    link.Revision
	entries []change
}

type change struct {
	revision link.Revision
	domain   uint32 // the hash of its name
	key      uint32 // likewise
}

func (j *journal) restart(cluster string, revision link.Revision) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.cluster, j.revision, j.from, j.entries = cluster, revision, revision, j.entries[:0]
}

// add adds a change, and reports whether it has anything else than links.
func (j *journal) add(delta *feedpb.Delta) (hasSettings bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.revision = feed.ToRevision(delta.GetRevision())
	for _, entry := range delta.GetEntries() {
		if entry.GetBucket() >= link.Buckets {
			hasSettings = true
			continue
		}
		if len(j.entries) == journalSize {
			j.from = j.entries[journalSize/2-1].revision
			j.entries = append(j.entries[:0], j.entries[journalSize/2:]...)
		}
		domain, _, _ := bytes.Cut(entry.GetKey(), []byte{0})
		j.entries = append(j.entries, change{j.revision, message.KeyHash(domain), message.KeyHash(entry.GetKey())})
	}
	return hasSettings
}

func (j *journal) position() (cluster string, revision *feedpb.Revision) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.cluster, feed.FromRevision(j.revision)
}

// since returns what has changed on some domains since a worker last asked.
func (j *journal) since(poll *workerpb.Poll, domains []string) *workerpb.Changes {
	own := make([]uint32, len(domains))
	for i, domain := range domains {
		own[i] = message.KeyHash([]byte(domain))
	}
	after := feed.ToRevision(poll.GetAfter())
	j.mu.Lock()
	defer j.mu.Unlock()
	changes := &workerpb.Changes{ClusterId: j.cluster, Revision: feed.FromRevision(j.revision)}
	changes.All = poll.GetClusterId() != j.cluster || after.Compare(j.from) < 0
	for _, entry := range slices.Backward(j.entries) {
		if changes.GetAll() || entry.revision.Compare(after) <= 0 {
			break
		}
		if slices.Contains(own, entry.domain) {
			changes.Hashes = append(changes.Hashes, entry.key)
		}
	}
	return changes
}
