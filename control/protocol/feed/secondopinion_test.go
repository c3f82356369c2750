package feed_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
)

// digestingReplica is a replica that compares its buckets with its upstream's.
type digestingReplica struct {
	*replica
	compared, repaired int
}

func (r *digestingReplica) Digests() (revision link.Revision, hashes []uint64, known bool) {
	hashes = make([]uint64, feed.Buckets)
	r.record(func() {
		for number, bucket := range r.entries {
			for key, value := range bucket {
				hashes[number] += feed.EntryHash([]byte(key), []byte(value))
			}
		}
		revision = r.revision
		r.compared++
	})
	return revision, hashes, true
}

func (r *digestingReplica) Repaired(uint16) { r.record(func() { r.repaired++ }) }

// doubtingEdge returns an edge that has one link, and follows upstreams that have it with these values; "" is an
// upstream that is down.
func doubtingEdge(t *testing.T, patience time.Duration, own string, values ...string) *digestingReplica {
	t.Helper()
	config := feed.FollowConfig{EdgeID: "edge", CompareEvery: time.Millisecond, OpinionPatience: patience}
	for _, value := range values {
		address := "127.0.0.1:1023" // Nobody listens there in the tests' network.
		if value != "" {
			s := newSource()
			s.change(7, "pay", value)
			address, _ = serve(t, "", newServer(s))
		}
		config.Upstreams = append(config.Upstreams, address)
	}
	r := &digestingReplica{replica: newReplica()}
	r.cluster, r.revision = "cluster-1", at(1)
	r.entries.put(7, "pay", []byte(own))
	config.Silence = testTimeout
	followWith(t, r, config)
	return r
}

func TestEdgeLeavesAnUpstreamThatAnotherContradicts(t *testing.T) {
	t.Parallel()
	r := doubtingEdge(t, time.Hour, "right", "wrong", "right")
	isContradiction := func(err error) bool { return strings.Contains(err.Error(), "the same as the edge") }
	r.await(t, "the edge follows the other upstream", func() bool {
		return r.repaired > 0 || r.up && slices.ContainsFunc(r.downs, isContradiction)
	})
	r.record(func() {
		if got := r.entries[7]["pay"]; got != "right" {
			t.Errorf("the link is %s", got)
		}
	})
}

func TestEdgeRepairsItself(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		patience  time.Duration
		upstreams []string
	}{
		"with one upstream":                 {time.Hour, []string{"right"}},
		"when another upstream confirms":    {time.Hour, []string{"right", "right"}},
		"although one is wrong like it":     {time.Hour, []string{"right", "wrong", "right"}},
		"when the other has long been down": {time.Millisecond, []string{"right", ""}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := doubtingEdge(t, test.patience, "wrong", test.upstreams...)
			r.await(t, "the repair", func() bool { return r.entries[7]["pay"] == "right" })
		})
	}
}

func TestEdgeWaitsForASecondOpinion(t *testing.T) {
	t.Parallel()
	r := doubtingEdge(t, time.Hour, "right", "wrong", "")
	r.await(t, "many comparisons", func() bool { return r.compared > 20 || r.repaired > 0 })
	r.record(func() {
		if r.repaired > 0 {
			t.Error("the edge has taken the word of one upstream")
		}
	})
}
