package site

import (
	"math"
	"sync/atomic"
	"time"
)

// The room for open requests is counted in places. A site may take more of them only while it holds at most twice as
// many as are free, so one that is stuck gets two thirds, the next two thirds of the rest, and there is always room for
// those that need little. It needs no settings, and no knowledge of how many sites are busy. (Choudhury and Hahne,
// "Dynamic queue length thresholds for shared-memory packet switches", 1998.) One of a site's several pools may hold
// only as many as are free.

const (
	// placeSize is the memory of an ordinary request with its connections, buffers and stacks, with TLS on both sides.
	placeSize = 128 << 10
	// Requests with origins get a part of the edge's memory. The rest is for redirects, for connections without a
	// request, and for the collector.
	memoryPart = 2
	// minPlaces are there however little memory is.
	minPlaces = 16
	// The memory is measured again after measureEvery, as long as more than minPlaces are taken.
	measureEvery = 2 * time.Second
)

// shares bound the requests that are with origins, and the idle connections. They are safe for concurrent use.
type shares struct {
	maxOpen int64        // 0: no limit
	memory  func() int64 // nil: no limit

	places   atomic.Int64
	measured atomic.Int64 // when, in Unix nanoseconds
	taken    atomic.Int64
	idle     atomic.Int64 // connections
}

// placesFor returns how many places a request takes that holds some bytes beside those that all do.
func placesFor(extra int64) int64 { return 1 + extra/placeSize }

// measure finds out how many places there are. Limits can be changed while the edge runs.
func (s *shares) measure(now time.Time) {
	last := s.measured.Load()
	if time.Duration(now.UnixNano()-last).Abs() < measureEvery || !s.measured.CompareAndSwap(last, now.UnixNano()) {
		return
	}
	places := int64(math.MaxInt32)
	if s.memory != nil {
		places = min(places, max(s.memory()/memoryPart/placeSize, minPlaces))
	}
	if s.maxOpen > 0 {
		places = min(places, s.maxOpen)
	}
	s.places.Store(places)
}

// admit takes places for a request to a pool, unless that has had its share.
func (s *shares) admit(p *pool, places int64, now time.Time) (isAdmitted bool) {
	taken := s.taken.Add(places) - places
	ofSite := p.origin.held.Add(places) - places
	ofPool := p.held.Add(places) - places
	if taken > minPlaces {
		s.measure(now)
	}
	free := s.places.Load() - taken
	hasSiblings := len(p.origin.pools) > 1
	if free < places || ofSite > 2*free || hasSiblings && ofPool > free {
		s.release(p, places)
		return false
	}
	return true
}

// release gives back the places of a request that was admitted.
func (s *shares) release(p *pool, places int64) {
	s.taken.Add(-places)
	p.origin.held.Add(-places)
	p.held.Add(-places)
}

// admitIdle counts a connection that joins some others of its server, unless too many are idle. All together may be a
// quarter as many as there are places, and are shared by the same rule.
func (s *shares) admitIdle(others int) (isAdmitted bool) {
	free := max(s.places.Load()/4, minPlaces) - s.idle.Add(1)
	if free < 0 || int64(others) > 2*free {
		s.releaseIdle()
		return false
	}
	return true
}

func (s *shares) releaseIdle() { s.idle.Add(-1) }

// IsCrowded reports whether so many visitors' connections are more than should be kept open between requests.
func (p *Proxy) IsCrowded(connections int64) bool {
	return connections > max(2*p.shares.places.Load(), minPlaces)
}
