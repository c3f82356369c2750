package site

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

const (
	maxIdle = 256 // connections that are kept for each server
	// A server is left out for firstPause at least. That doubles, up to maxPause, each time that it fails again within
	// steadyAfter of its return.
	firstPause, maxPause, steadyAfter = time.Second, 32 * time.Second, time.Minute
)

// server is one server of a pool. It lasts, with its state and its connections, as long as its settings do.
type server struct {
	proxy    *Proxy
	path     string // of its pool
	settings endpointSettings
	endpoint endpoint
	idle     idleList
	pool     atomic.Pointer[pool] // the newest version

	open    atomic.Int64           // requests
	isKnown atomic.Bool            // it has answered a request or a check
	outage  atomic.Pointer[outage] // nil: it gets requests; it is changed only with mu held

	mu           sync.Mutex
	pause        time.Duration // of the last outage
	returned     time.Time     // when that ended
	stopChecking func()        // nil: it is not being checked
	isClosed     bool
}

// outage says why a server is left out. It is immutable.
type outage struct {
	kind   outageKind
	reason string
	since  time.Time
	until  time.Time // before which no check ends it
}

// outageKind says how a server has failed. If all are left out, those of a lesser kind are tried first.
type outageKind int64

const (
	// outageSuspected lasts until a check says whether a request without an answer was the server's fault or its own.
	outageSuspected   outageKind = iota + 1
	outageUnhealthy              // its health path says so
	outageUnreachable            // trying it harms no request
	outageUnanswered             // it takes requests without answering them
)

// isConfirmed reports whether there is an outage, and more than a suspicion. It may be nil.
func (o *outage) isConfirmed() bool { return o != nil && o.kind != outageSuspected }

func (p *Proxy) newServer(path string, settings endpointSettings) *server {
	s := &server{proxy: p, path: path, settings: settings}
	s.idle.most, s.idle.shares = maxIdle, &p.shares
	s.endpoint.dial = p.config.Dial
	s.endpoint.invalid = s.endpoint.read(settings)
	return s
}

// rank is lower for a server that should rather get the next request.
func (s *server) rank() int64 {
	rank := s.open.Load()
	if out := s.outage.Load(); out != nil {
		rank += int64(out.kind) << 32
	}
	return rank
}

// noteAnswer notes that the server has answered a visitor. That ends the outage during which the request was sent, if
// there was one, unless the server itself says that it is not well.
func (s *server) noteAnswer(during *outage) {
	if !s.isKnown.Load() {
		s.isKnown.Store(true)
	}
	if during != nil && during.kind != outageUnhealthy {
		s.bringBack()
	}
}

// suspect leaves the server out until it has been checked, which it is at once.
func (s *server) suspect() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.outage.Load() != nil {
		return
	}
	s.outage.Store(&outage{kind: outageSuspected, since: time.Now()})
	s.endChecking()
	s.adjustChecking()
}

// leaveOut begins an outage, or gives the one that has begun another kind.
func (s *server) leaveOut(kind outageKind, failure error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before := s.outage.Load()
	if before.isConfirmed() {
		if before.kind != kind {
			s.outage.Store(&outage{kind: kind, reason: reasonOf(failure), since: before.since, until: before.until})
		}
		return
	}
	now := time.Now()
	s.pause = min(2*s.pause, maxPause)
	if now.Sub(s.returned) > steadyAfter {
		s.pause = firstPause
	}
	s.outage.Store(&outage{kind: kind, reason: reasonOf(failure), since: now, until: now.Add(s.pause)})
	s.proxy.config.Logger.Warn("leaving a server of an origin out",
		"domain", s.pool.Load().origin.site.Domain, "server", s.settings.url, "error", reasonOf(failure))
	s.adjustChecking()
}

// bringBack ends the outage, if there is one.
func (s *server) bringBack() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if ended := s.outage.Swap(nil); ended.isConfirmed() {
		s.returned = time.Now()
		s.proxy.config.Logger.Info("a server of an origin is back",
			"domain", s.pool.Load().origin.site.Domain, "server", s.settings.url)
	}
	s.adjustChecking()
}

// start begins or ends the checks, as the newest settings ask.
func (s *server) start() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.adjustChecking()
}

// adjustChecking has the server checked while it has a health path or is left out; mu is held.
func (s *server) adjustChecking() {
	isNeeded := !s.isClosed && (s.pool.Load().settings.GetHealthPath() != "" || s.outage.Load() != nil)
	switch {
	case isNeeded && s.stopChecking == nil:
		ctx, cancel := context.WithCancel(context.Background())
		s.stopChecking = cancel
		s.proxy.checking.Go(func() { s.keepChecking(ctx) })
	case !isNeeded:
		s.endChecking()
	}
}

// endChecking ends the checks, if there are any; mu is held.
func (s *server) endChecking() {
	if s.stopChecking != nil {
		s.stopChecking()
		s.stopChecking = nil
	}
}

// close ends the checks, and closes the connections that are idle, and the others when they become so.
func (s *server) close() {
	s.idle.close()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isClosed = true
	s.adjustChecking()
}
