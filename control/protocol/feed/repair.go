package feed

import (
	"time"

	"suodi/control/protocol/feed/feedpb"
)

const (
	// compareEvery is the minimum interval between requests for digests, as
	// fetched buckets take time to arrive.
	compareEvery = 5 * time.Second
	// maxRepairs is how many buckets are repaired at a time.
	maxRepairs = 64
)

// repairs is the state of the repair of diverged buckets.
type repairs struct {
	asked   time.Time // when digests or damaged buckets were last requested
	fetched map[uint32]bool
	doubted time.Time // since when buckets have differed without a second opinion; zero: they do not
}

// fetchDamaged requests the buckets that the replica cannot read. It does not wait for digests,
// which are unknown while links keep changing.
func (f *follower) fetchDamaged() error {
	salvager, ok := f.replica.(Salvager)
	if !ok || time.Since(f.repairs.asked) < f.config.CompareEvery {
		return nil
	}
	damaged := salvager.DamagedBuckets()
	if len(damaged) == 0 {
		return nil
	}
	fetch := &feedpb.Fetch{}
	for _, n := range damaged[:min(len(damaged), maxRepairs)] {
		fetch.Buckets = append(fetch.Buckets, uint32(n))
	}
	f.repairs.asked = time.Now()
	return f.requestRepair(fetch)
}

// compareRoot compares the replica's root hash with the control plane's, if
// both are at the same revision.
func (f *follower) compareRoot(heartbeat *feedpb.Heartbeat) error {
	digester, ok := f.replica.(Digester)
	if !ok || heartbeat.GetSummed() == nil || time.Since(f.repairs.asked) < f.config.CompareEvery {
		return nil
	}
	revision, hashes, known := digester.Digests()
	if !known || revision != ToRevision(heartbeat.GetSummed()) {
		return nil
	}
	if Root(hashes) == heartbeat.GetRoot() {
		f.repairs.doubted = time.Time{}
		return nil
	}
	f.repairs.asked = time.Now()
	return f.send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Compare{Compare: &feedpb.Compare{}}})
}

// compare requests the buckets that differ, once it is clear that the upstream's are the right ones.
func (f *follower) compare(digest *feedpb.Digest) error {
	digester, ok := f.replica.(Digester)
	if !ok || f.snapshot != nil {
		return nil
	}
	revision, hashes, known := digester.Digests()
	if !known || revision != ToRevision(digest.GetRevision()) {
		return nil // compared again at the next heartbeat
	}
	var differences []difference
	for n, hash := range digest.GetHashes() {
		if n < len(hashes) && hashes[n] != hash && len(differences) < maxRepairs {
			differences = append(differences, difference{bucket: uint32(n), edge: hashes[n], upstream: hash})
		}
	}
	if len(differences) == 0 {
		return nil
	}
	buckets, err := f.confirm(f.stream.Context(), differences)
	if err != nil || len(buckets) == 0 {
		return err
	}
	f.config.Logger.Error("buckets have diverged, fetching them again", "buckets", buckets, "revision", revision)
	return f.requestRepair(&feedpb.Fetch{Buckets: buckets})
}

// requestRepair requests buckets that are to replace the replica's.
func (f *follower) requestRepair(fetch *feedpb.Fetch) error {
	f.repairs.fetched = map[uint32]bool{}
	for _, n := range fetch.Buckets {
		f.repairs.fetched[n] = true
	}
	return f.send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Fetch{Fetch: fetch}})
}

// repair replaces a bucket with the requested one. An older one, from an
// upstream that is behind, is ignored.
func (f *follower) repair(bucket *partialBucket) error {
	if !f.repairs.fetched[bucket.number] {
		return nil // not requested
	}
	delete(f.repairs.fetched, bucket.number)
	if _, held := f.replica.Held(); bucket.revision.Compare(held) < 0 {
		return nil
	}
	if err := f.replica.Bucket(uint16(bucket.number), bucket.revision, bucket.entries); err != nil {
		return err
	}
	f.replica.(Digester).Repaired(uint16(bucket.number)) // only a Digester requests buckets
	return nil
}

func (f *follower) send(message *feedpb.EdgeMessage) error {
	if err := f.stream.Send(message); err != nil {
		return f.inbox.drain() // why the stream broke, which Send does not return
	}
	return nil
}
