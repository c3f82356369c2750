package main

import "os"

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
