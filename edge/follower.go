package edge

import (
	"context"
	"sync"

	"suodi/control/protocol/feed"
)

// follower is the goroutine that follows the feed.
type follower struct {
	mu           sync.Mutex
	cancel       context.CancelFunc // nil: it does not run
	done         chan struct{}
	leave        chan struct{} // closed to tell the control plane that the edge is being stopped
	hold         *feed.Hold
	stopRenewing func() // stops renewing the identity and waits until it is not being written
}

// startFollowing follows the feed until stopFollowing.
func (s *Server) startFollowing() {
	f := &s.follower
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cancel == nil {
		s.leases.Resume()
		s.follow()
	}
}

// follow starts the follower, whose mutex is held.
func (s *Server) follow() {
	if s.identityErr != nil {
		s.config.Logger.Error("cannot follow the control plane, serving the last known data", "error", s.identityErr)
		s.replica.Connected(false, s.identityErr)
		return
	}
	f := &s.follower
	ctx, cancel := context.WithCancel(context.Background())
	done, leave, hold := make(chan struct{}), make(chan struct{}), &feed.Hold{}
	f.cancel, f.done, f.leave, f.hold = cancel, done, leave, hold
	renewCtx, stopRenewing := context.WithCancel(ctx)
	var renewing sync.WaitGroup
	renewing.Go(func() { s.renewIdentity(renewCtx) })
	f.stopRenewing = func() { stopRenewing(); renewing.Wait() }
	go func() {
		defer close(done)
		defer renewing.Wait()
		err := feed.Follow(ctx, feed.FollowConfig{
			Upstreams: s.config.Upstream, EdgeID: s.config.ID, Version: s.config.Version, IOUring: s.ring.loops != nil,
			Credentials: s.credentials(), Verifier: s.verifier(),
			Logger: s.config.Logger.With("part", "feed"),
			Relay:  s.relay.server(),
			Leases: &s.feedLeases, Clicks: &s.collector, Hold: hold, Leave: leave,
			Step: s.config.Step,
		}, s.reporter)
		if err != nil {
			s.failed <- err
		}
	}()
}

// holdFollowing stops the feed from changing the edge's data on disk. Leases
// continue: visits to links with quotas are served as before.
func (s *Server) holdFollowing() {
	f := &s.follower
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cancel != nil {
		f.hold.Begin()
		s.replica.AwaitFilters()
		f.stopRenewing()
	}
}

// restartFollowing follows the feed again after holdFollowing, from the revision
// that the edge holds by then.
func (s *Server) restartFollowing() {
	f := &s.follower
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cancel != nil {
		f.cancel()
		<-f.done
	}
	s.follow()
}

// stopFollowing stops following the feed and returns its leases.
func (s *Server) stopFollowing() {
	f := &s.follower
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cancel == nil {
		return
	}
	if err := s.leases.Pause(); err != nil {
		s.config.Logger.Warn("cannot return leases, their unused visits count as spent", "error", err)
	}
	close(f.leave)
	f.stopRenewing()
	<-f.done
	f.cancel()
	f.cancel = nil
}
