package main

import (
	"os"
	"runtime/debug"

	"suodi/edge/limit"
)

// limitMemory makes the collector work harder before the edge runs out of memory. A fifth is left for what the runtime
// does not count. An operator's GOMEMLIMIT comes first.
func limitMemory() {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(limit.Memory() / 5 * 4)
	}
}

// ballastSize is how much memory an edge with TLS fills before the collector runs, beyond what it would anyway.
const ballastSize = 32 << 20

// newBallast returns memory that is never touched, and only counts as live. Links are not in the heap, so it is tiny,
// and what handshakes allocate would keep the collector running. An operator's GOGC or GOMEMLIMIT comes first.
func newBallast(servesTLS bool) []byte {
	if !servesTLS || os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return nil
	}
	return make([]byte, ballastSize)
}
