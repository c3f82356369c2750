package e2e_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"testing"
	"time"

	"suodi/bench"
	"suodi/bench/peer"
)

// TestClusterProfile checks that a profile is of an edge that answered visits. On a busy machine a short
// one may have no such sample: it is repeated for longer.
func TestClusterProfile(t *testing.T) {
	t.Parallel()
	scenarios, err := bench.PickScenarios([]string{"kept"})
	must(t, err)
	edge := peer.All(measuringProgram(t))[0]
	for duration := 500 * time.Millisecond; ; duration *= 2 {
		profile, err := bench.Profile(t.Context(), bench.ProfileConfig{
			Edge: edge, Scenarios: scenarios, Links: 100, Duration: duration, Dir: t.TempDir(),
		})
		must(t, err)
		unpacked, err := gzip.NewReader(bytes.NewReader(profile))
		must(t, err)
		data, err := io.ReadAll(unpacked)
		must(t, err)
		// A profile contains the names of functions as text.
		name := []byte("suodi/edge/answer.(*visit)") // on a loop as on a goroutine
		if bytes.Contains(data, name) {
			return
		}
		if duration > 30*time.Second {
			t.Fatalf("no %s in a profile of %d bytes, of %s", name, len(data), duration)
		}
	}
}
