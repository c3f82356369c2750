package edge

import (
	"bytes"
	"context"
	"math/bits"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/protocol/feed"
	"suodi/wasm/abi"
)

// samples are recent visits, so that an admin who pushes a filter can see its
// verdicts on them. Visits are kept with all facts, as a filter would get them:
// all of them after a quiet time, and a hundred per second of a steady stream.
// Addresses are truncated to their network first.
type samples struct {
	budget atomic.Int32 // how many visits may be kept now

	mu   sync.Mutex
	ring [sampleRing]feed.SampledVisit
	next int
	room [abi.BufferSize]byte
}

const (
	sampleRing  = 1024
	sampleEvery = 100 * time.Millisecond
	sampleShare = 10 // visits that may be kept are added per sampleEvery
)

// run adds to the budget until ctx is done.
func (s *samples) run(ctx context.Context) {
	ticker := time.NewTicker(sampleEvery)
	defer ticker.Stop()
	for s.budget.Store(sampleRing); ; {
		select {
		case <-ctx.Done():
			s.budget.Store(0)
			return
		case <-ticker.C:
			s.budget.Store(min(max(s.budget.Load(), 0)+sampleShare, sampleRing))
		}
	}
}

// take keeps a visit that reached the filters. It never waits: while another
// visit is being kept, this one is skipped.
func (s *samples) take(v *visitState) {
	if s.budget.Load() <= 0 || s.budget.Add(-1) < 0 || !s.mu.TryLock() {
		return
	}
	defer s.mu.Unlock()
	v.gather(abi.KnownFacts)
	facts := &v.slot.Visit
	facts.IP = cutAddress(facts.IP)
	facts.Visitor = bits.Reverse64(facts.Hash) // differs by link, so that nobody can be followed from one to another
	n, err := facts.Encode(s.room[:], abi.KnownFacts, nil)
	if err != nil {
		return // filters could not get it either
	}
	kept := &s.ring[s.next%sampleRing]
	kept.Visit, kept.Link = append(kept.Visit[:0], s.room[:n]...), append(kept.Link[:0], v.key...)
	s.next++
}

// newest returns copies of the newest visits to some links, at most count.
func (s *samples) newest(count int, subjects [][]byte) (visits []feed.SampledVisit) {
	wanted := map[string]bool{}
	for _, key := range subjects {
		wanted[string(key)] = true
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range min(s.next, sampleRing) {
		kept := &s.ring[(s.next-1-i)%sampleRing]
		domain := kept.Link[:bytes.IndexByte(kept.Link, 0)+1]
		if len(subjects) > 0 && !wanted[string(kept.Link)] && !wanted[string(domain)] {
			continue
		}
		if len(visits) == count {
			break
		}
		visits = append(visits, feed.SampledVisit{Visit: bytes.Clone(kept.Visit), Link: bytes.Clone(kept.Link)})
	}
	return visits
}

// cutAddress truncates an IPv4 address to its first 24 bits, an IPv6 address to
// 48.
func cutAddress(ip [16]byte) [16]byte {
	keep := 6
	if [12]byte(ip[:12]) == [12]byte{10: 0xff, 11: 0xff} {
		keep = 15
	}
	clear(ip[keep:])
	return ip
}
