package cluster

import (
	"context"
	"sync/atomic"
	"time"

	"suodi/raftstore"
)

const (
	// clockSyncInterval is how often a node asks the leader for the time.
	clockSyncInterval = time.Second
	// maxClockRoundTrip is how long an answer may take to set a clock that seems right, which is then wrong by
	// half of that at most.
	maxClockRoundTrip = 500 * time.Millisecond
	// maxClockDrift is how far a node's clock may move from the cluster's time before that counts as a jump.
	maxClockDrift = time.Second
	// freshTimeout is how long a node counts as up to date after it had all that its leader had.
	freshTimeout = 3 * time.Second
	// clockSaveInterval is how often a node saves its time to disk. After a crash it
	// tells from that whether it was down for long.
	clockSaveInterval = 10 * time.Minute
)

// clock is the cluster's time. That is the time of the leader's clock while a majority of the voters agrees with
// it, and otherwise the time of the majority. Followers ask the leader for it, so that an edge sees the same time
// whichever node it is connected to. In between it runs on evenly, whatever happens to this node's clock.
type clock struct {
	*Node
	setting   atomic.Pointer[clockSetting] // nil until the time is known
	known     chan struct{}                // closed once it is
	started   time.Time
	lastFresh atomic.Int64 // when this node last had the leader's newest state, nanoseconds since started; 0: never
}

// clockSetting is the cluster's time as this node last learned it. It is immutable.
type clockSetting struct {
	reading *clockReading
	offset  time.Duration // the cluster's time minus this node's clock
}

func newClock(n *Node) *clock {
	return &clock{Node: n, known: make(chan struct{}), started: time.Now()}
}

// Now returns the cluster's time. Until that is known, and on the only voter, it is this node's.
func (c *clock) Now() time.Time {
	own, setting := c.config.Now(), c.setting.Load()
	if setting == nil {
		return own
	}
	now, even := own.Add(setting.offset), setting.reading.at(time.Now())
	switch {
	case now.Sub(even).Abs() <= maxClockDrift:
		return now
	case c.IsOnlyVoter(): // no other clock could contradict
		return own
	default: // this node's clock has jumped
		return even
	}
}

// Now returns the cluster's time.
func (n *Node) Now() time.Time { return n.clock.Now() }

// current returns a reading of the cluster's time; nil until that is known.
func (c *clock) current() *clockReading {
	if !c.isKnown() {
		return nil
	}
	return &clockReading{shown: c.Now().Round(0), taken: time.Now()}
}

// set sets the cluster's time. Only run's goroutine calls it.
func (c *clock) set(reading *clockReading, offset time.Duration) {
	if c.setting.Swap(&clockSetting{reading, offset}) == nil {
		close(c.known)
	}
}

// follow sets the cluster's time to that of another node.
func (c *clock) follow(other *clockReading) { c.set(other, other.at(time.Now()).Sub(c.config.Now())) }

// ownSkew returns how far this node's clock is ahead of the cluster's time.
func (c *clock) ownSkew() time.Duration { return c.config.Now().Round(0).Sub(c.Now()) }

// isKnown reports whether Now returns the cluster's time, and not that of a clock that nobody has confirmed.
func (c *clock) isKnown() bool { return c.setting.Load() != nil || c.IsOnlyVoter() }

// await waits until the cluster's time is known: a node may be elected right after it has started with a wrong clock.
func (c *clock) await(ctx context.Context) error {
	if c.isKnown() {
		return nil
	}
	select {
	case <-c.known:
		return nil
	case <-time.After(statusTimeout):
		return raftstore.ErrNotLeader // not yet; callers retry
	case <-ctx.Done():
		return ctx.Err()
	}
}

// isFresh reports whether this node answers with the newest state: it leads, or had all that its
// leader had within the last seconds.
func (c *clock) isFresh() bool {
	fresh := c.lastFresh.Load()
	return c.Leads() || fresh > 0 && time.Since(c.started)-time.Duration(fresh) < freshTimeout
}

// run keeps the cluster's time until ctx ends.
func (c *clock) run(ctx context.Context) {
	ticker := time.NewTicker(clockSyncInterval)
	defer ticker.Stop()
	saved := time.Now()
	wrong := false
	for {
		changed := c.store.LeaderChange()
		c.sync(ctx)
		wrong = c.logSkew(wrong)
		mark := c.jumps.mark() // also detects jumps
		if time.Since(saved) >= clockSaveInterval {
			saved = time.Now()
			if err := c.upgrade.saveClock(mark); err != nil {
				c.logger.Warn("cannot save the time; after a crash, this node may wait a day before it deletes anything", "error", err)
			}
		}
		now := c.config.Now()
		if corrected := c.jumps.corrected(); corrected.After(now) { // the clock jumped back
			now = corrected
		}
		if err := c.upgrade.limitStart(now); err != nil {
			c.logger.Warn("cannot save the time of this node's upgrade", "error", err)
		}
		select {
		case <-ticker.C:
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// logSkew logs when this node's clock has become wrong, or right again, and reports whether it is wrong.
func (c *clock) logSkew(wasWrong bool) (wrong bool) {
	skew := c.ownSkew()
	wrong = skew.Abs() > maxSkew
	switch {
	case wrong && !wasWrong:
		c.logger.Warn("this node's clock differs from the cluster's time, which is used instead", "ahead", skew.Round(time.Second))
	case !wrong && wasWrong:
		c.logger.Info("this node's clock is right again")
	}
	return wrong
}

// sync learns the cluster's time: from the leader, or from the voters if this node leads or has not learned it yet.
func (c *clock) sync(ctx context.Context) {
	_, address, self := c.store.Leader()
	if !self && address != "" {
		c.followLeader(ctx, address)
	}
	if self || c.setting.Load() == nil {
		c.followVoters(ctx)
	}
}

// followLeader takes the leader's time, and notes when this node has what the leader has applied. For each of the
// two it waits as long as edges do before they leave a node.
func (c *clock) followLeader(ctx context.Context, address string) {
	ctx, cancel := c.whileLeads(ctx, address)
	defer cancel()
	index, err := c.askLeader(ctx, address)
	if err != nil {
		return // The next attempt follows soon.
	}
	applying, stop := context.WithTimeout(ctx, applyTimeout)
	defer stop()
	if c.store.WaitApplied(applying, index) == nil {
		c.lastFresh.Store(int64(time.Since(c.started)))
	}
}

// askLeader returns the index that the leader has applied. Unless it fails, the cluster's time is known afterwards.
func (c *clock) askLeader(ctx context.Context, address string) (index uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, contactTimeout)
	defer cancel()
	asked := time.Now()
	index, leaderTime, err := c.peers.ReadIndex(ctx, address)
	if err != nil {
		return 0, err
	}
	answered := time.Now()
	c.keeping.leaderApplied(index, c.store.Applied(), answered)
	roundTrip := answered.Sub(asked)
	if roundTrip > contactTimeout { // This process was stopped while the answer waited.
		return 0, context.DeadlineExceeded
	}
	reading := newClockReading(leaderTime, asked, answered)
	if c.isImprovedBy(reading, roundTrip) {
		c.follow(reading)
	}
	return index, nil
}

// isImprovedBy reports whether a reading of the leader's clock tells the time better than this node knows it. A slow
// answer does only if the time is not known yet, or differs by more than the delay can explain.
func (c *clock) isImprovedBy(reading *clockReading, roundTrip time.Duration) bool {
	current := c.current()
	if current == nil || roundTrip <= maxClockRoundTrip {
		return true
	}
	return reading.aheadOf(current).Abs() > roundTrip
}
