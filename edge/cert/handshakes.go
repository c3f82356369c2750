package cert

import (
	"crypto/tls"
	"maps"
	"sync"
)

// classicGroups are those for the key exchange without post-quantum secrecy.
var classicGroups = []tls.CurveID{tls.X25519, tls.CurveP256, tls.CurveP384, tls.CurveP521}

// Handshake is a kind of handshake. Its costs depend on both fields.
type Handshake struct {
	Group     tls.CurveID
	IsResumed bool
}

// handshakes counts them by kind.
type handshakes struct {
	mu     sync.Mutex
	counts map[Handshake]uint64
}

// count is a tls.Config.VerifyConnection that refuses nothing.
func (h *handshakes) count(state tls.ConnectionState) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.counts == nil {
		h.counts = map[Handshake]uint64{}
	}
	h.counts[Handshake{state.CurveID, state.DidResume}]++
	return nil
}

// Handshakes returns how many of each kind the edge has done its part of.
func (s *Store) Handshakes() map[Handshake]uint64 {
	s.handshakes.mu.Lock()
	defer s.handshakes.mu.Unlock()
	return maps.Clone(s.handshakes.counts)
}
