package state_test

import (
	"bytes"
	"fmt"
	"testing"

	"suodi/control/state"
	"suodi/control/state/statepb"
)

// lastKeys is where a stretch begins that has no keys, so that only the sum of all writes counts.
var lastKeys = []byte{0xff}

func digestOf(t *testing.T, c *cluster, from []byte) state.Digest {
	t.Helper()
	digest, err := state.DigestFrom(c.memory, from)
	check(t, err)
	return digest
}

func raiseTo(version uint32) *statepb.Operation {
	raise := &statepb.RaiseClusterVersion{Version: version}
	return &statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: raise}}
}

// Format 4 has no sum, since an older program would not add to it. The sum begins with the cluster version.
func TestSumOfWritesBeginsWithItsVersion(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	c.done(raiseTo(state.DigestVersion - 1))
	c.done(createLink(newLink("before", "https://example.org/")))
	if sum := digestOf(t, c, lastKeys).Hash; sum != 0 {
		t.Errorf("before its version, the sum is %x", sum)
	}
	c.done(raiseTo(state.DigestVersion))
	c.done(createLink(newLink("after", "https://example.org/")))
	if digestOf(t, c, lastKeys).Hash == 0 {
		t.Error("nothing was added to the sum")
	}
}

func TestDigestShowsAWrongWriteWhereverItIs(t *testing.T) {
	t.Parallel()
	hashAfter := func(destination string) uint64 {
		c := seeded(t)
		c.done(raiseTo(state.DigestVersion))
		c.done(createLink(newLink("pay", destination)))
		c.done(createLink(newLink("later", "https://example.org/")))
		return digestOf(t, c, lastKeys).Hash
	}
	right := hashAfter("https://example.org/AAAA")
	if again := hashAfter("https://example.org/AAAA"); again != right {
		t.Errorf("the same entries give %x and %x", right, again)
	}
	if hashAfter("https://example.org/CAAA") == right {
		t.Error("another destination gives the same digest")
	}
}

// A digest reads a bounded stretch, and the stretches together miss no key.
func TestStretchesCoverTheState(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	const keys = 10
	for i := range keys {
		c.Set(fmt.Appendf(nil, "M%d", i), bytes.Repeat([]byte{1}, 1<<20))
	}
	lap := func() (stretches int, sum uint64) {
		for from := []byte{}; from != nil; stretches++ {
			digest := digestOf(t, c, from)
			sum, from = sum+digest.Hash, digest.Next
		}
		return stretches, sum
	}
	stretches, before := lap()
	if stretches != 3 {
		t.Errorf("10 MiB are %d stretches", stretches)
	}
	for i := range keys {
		c.Set(fmt.Appendf(nil, "M%d", i), bytes.Repeat([]byte{2}, 1<<20))
		_, after := lap()
		if after == before {
			t.Errorf("a change of key %d goes unnoticed", i)
		}
		before = after
	}
}
