// Package await lets tests wait for conditions that other nodes, processes or requests
// bring about. Tests that can run on a fake clock (testing/synctest) do not need it.
package await

import (
	"testing"
	"time"
)

const (
	// timeout bounds every wait. It is long because machines that run tests are busy;
	// nothing should come near it.
	timeout = 2 * time.Minute
	// minPause and maxPause bound the pause between two checks. It is a tenth of the time waited:
	// a check often sends requests to servers, which slows down the work that is waited for.
	minPause, maxPause = 5 * time.Millisecond, 100 * time.Millisecond
)

// Until waits until a condition holds, and fails the test if it does not in time.
func Until(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for began := time.Now(); !holds(); {
		waited := time.Since(began)
		if waited >= timeout {
			t.Fatalf("timed out; expected: %s", what)
		}
		time.Sleep(min(max(waited/10, minPause), maxPause))
	}
}
