package collect

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// maxEntrySums and maxEntryBytes bound a log entry: applying it blocks all others,
	// on every node.
	maxEntrySums  = 100
	maxEntryBytes = 64 << 10
	// maxWaitingBytes bounds the size of all waiting batches; edges keep the clicks of refused ones.
	maxWaitingBytes = 64 << 20
	// restFactor is how much longer a Collector pauses after an entry than the entry took, so that
	// other changes are hardly delayed: most edges send all their clicks at the same time, when a
	// window ends.
	restFactor = 4
	// maxRest bounds the pause. There is no pause while a batch has waited for longer than maxWait, as
	// its edge would time out.
	maxRest = 100 * time.Millisecond
	maxWait = 5 * time.Second
	// idleAfter is how long no batch must be waiting until a burst is over; between parts
	// of a window the gap is shorter.
	idleAfter = 200 * time.Millisecond
)

var errBusy = errors.New("too many batches of clicks are pending")

// Collector counts the batches of a node's edges: it is a feed.ClickCollector.
type Collector struct {
	config    Config
	metrics   *metrics
	pace      pace
	campaigns campaigns

	bytes          atomic.Int64 // of the waiting batches
	mu             sync.Mutex
	waiting        []*delivery
	versionWarning sync.Once     // logs once that clicks wait for the cluster version
	wake           chan struct{} // of capacity 1: a batch is waiting
}

// New returns a Collector; Run must run in the background.
func New(config Config) *Collector {
	config = config.withDefaults()
	c := &Collector{config: config, metrics: newMetrics(), pace: newPace(config.SumsPerSecond), wake: make(chan struct{}, 1)}
	if config.Registerer != nil {
		c.metrics.register(config.Registerer, c)
	}
	return c
}

// Collect implements feed.ClickCollector.
func (c *Collector) Collect(ctx context.Context, edge string, batch *clicks.Batch) (receipt clicks.Receipt, err error) {
	if c.config.Forward != nil {
		if receipt, err = c.config.Forward(ctx, edge, batch); !errors.Is(err, raftstore.ErrNotLeader) {
			return receipt, err
		}
	}
	defer func() {
		receipt.Window, receipt.Rows = c.pace.announced(c.config.Now()), c.keepsRows(ctx)
		c.metrics.count(receipt.Refused, err)
	}()
	size := int64(batch.Size())
	defer c.bytes.Add(-size)
	if c.bytes.Add(size) > maxWaitingBytes && size > 0 {
		return receipt, errBusy
	}
	if len(batch.Sales) > 0 {
		receipt.Sales, err = c.config.addSales(ctx, batch.Sales)
		return receipt, err
	}
	if len(batch.Paths) > 0 {
		return receipt, c.config.addPaths(ctx, batch.Paths)
	}
	sums, err := batch.Check()
	if err != nil {
		c.config.Logger.Error("cannot count clicks from edge", "edge", edge, "spool", batch.Spool, "error", err)
		receipt.Refused = err.Error()
	}
	if receipt.Refused != "" || batch.At.To == batch.At.From {
		return receipt, c.config.Store.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
			receipt.Position, err = state.ClickPosition(r, batch.Spool)
			return err
		})
	}
	if err := c.config.needsVersion(ctx, state.ClicksVersion); err != nil {
		if errors.Is(err, errClusterVersion) {
			c.versionWarning.Do(func() { c.config.Logger.Warn("cannot count clicks yet, edges are keeping them", "error", err) })
		}
		return receipt, err
	}
	d := newDelivery(batch, sums)
	c.enqueue(d)
	select {
	case <-d.done:
		receipt.Position = d.at
		return receipt, d.err
	case <-ctx.Done():
		c.withdraw(d)
		return receipt, ctx.Err()
	}
}

func (c *Collector) enqueue(d *delivery) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.waiting = append(c.waiting, d)
	select {
	case c.wake <- struct{}{}:
	default: // already signalled
	}
}

func (c *Collector) withdraw(d *delivery) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.waiting = slices.DeleteFunc(c.waiting, func(other *delivery) bool { return other == d })
}

// Run counts waiting batches until ctx ends.
func (c *Collector) Run(ctx context.Context) {
	var busy, last time.Time // start and last activity of the current burst
	for {
		select {
		case <-c.wake:
		case <-ctx.Done():
			return
		}
		if time.Since(last) > idleAfter {
			busy = time.Now()
		}
		for more := true; more && ctx.Err() == nil; {
			began := time.Now()
			more = c.step(ctx)
			if ended := time.Now(); ended.Sub(busy) < c.pace.window() && !c.isLate(ended) { // else there are too many batches for pauses
				repeat.Sleep(ctx, min(restFactor*ended.Sub(began), maxRest))
			}
			last = time.Now()
		}
	}
}

// isLate reports whether a batch has waited for too long.
func (c *Collector) isLate(now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.waiting) > 0 && now.Sub(c.waiting[0].received) > maxWait
}

// step proposes one entry; it returns false when no batch is waiting.
func (c *Collector) step(ctx context.Context) bool {
	c.mu.Lock()
	taken := firstOfEachSpool(c.waiting)
	c.mu.Unlock()
	if len(taken) == 0 {
		return false
	}
	c.measure(ctx)
	now, minute := c.time(ctx)
	entry := newEntry(taken, func(head *clicks.Head, clicked clicks.Count) bool { return c.admit(now, head, clicked) })
	if err := c.propose(ctx, entry, minute); err != nil {
		entry.fail(err)
	}
	c.mu.Lock()
	c.waiting = slices.DeleteFunc(c.waiting, (*delivery).isDone)
	c.mu.Unlock()
	return true
}

// propose commits an entry and applies the outcome to its deliveries.
func (c *Collector) propose(ctx context.Context, entry *entry, minute uint32) error {
	if !c.keepsRows(ctx) { // an edge has sent them before a backup of an older version was restored
		entry.rows = nil
	}
	add := entry.operation()
	if add.Minute = minute; minute != 0 { // else some node may not support the other fields either
		add.Window = uint32(c.pace.window() / time.Second)
		if err := state.PackSums(add); err != nil {
			return err
		}
	}
	result, err := c.config.Store.Propose(ctx, &statepb.Command{Operations: []*statepb.Operation{{
		Operation: &statepb.Operation_AddClicks{AddClicks: add},
	}}})
	if err != nil {
		return err
	}
	out := result.GetOutcomes()[0]
	if out.GetRefusal() == 0 {
		c.metrics.sums.Add(float64(len(entry.sums)))
	}
	return entry.apply(out)
}

// maxAhead is how far the clock may be ahead of the confirmed time. After a longer shutdown, clicks
// are counted at the old time until the time is confirmed again.
const maxAhead = clicks.RecentDays / 2 * 24 * time.Hour

// time returns the current time, and the minute since 1970 for which new clicks are counted: the
// middle of a window that has just ended. The minute is 0 if some node may not support it.
func (c *Collector) time(ctx context.Context) (now time.Time, minute uint32) {
	now = c.config.Now()
	var version uint32
	var confirmed time.Time
	err := c.config.Store.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		if version, err = state.ClusterVersion(r); err == nil {
			confirmed, err = state.TimeConfirmed(r)
		}
		return err
	})
	if err != nil {
		return now, 0
	}
	// With a clock that is years off, links would lose the counts of their last days.
	if !confirmed.IsZero() && (now.Before(confirmed) || now.Sub(confirmed) > maxAhead) {
		now = confirmed
	}
	if version < state.RecentClicksVersion {
		return now, 0
	}
	return now, uint32(now.Add(-c.pace.window()/2).Unix() / 60)
}

// keepsRows reports whether rows of clicks are stored, which all nodes must support.
func (c *Collector) keepsRows(ctx context.Context) bool {
	return c.config.Rows && c.config.needsVersion(ctx, state.ClickRowsVersion) == nil
}

// firstOfEachSpool returns the deliveries that may share an entry, one per spool: an edge
// may have sent a batch again before it was answered.
func firstOfEachSpool(waiting []*delivery) (first []*delivery) {
	spools := map[clicks.Spool]bool{}
	for _, d := range waiting {
		if !spools[d.batch.Spool] && len(first) < state.MaxClickSums {
			spools[d.batch.Spool] = true
			first = append(first, d)
		}
	}
	return first
}

// admit changes the head of a sum to the one under which it is counted; it returns false
// if the sum is not counted.
func (c *Collector) admit(now time.Time, head *clicks.Head, clicked clicks.Count) bool {
	// An edge with a wrong clock must not create days in the far future, nor days that
	// expire immediately.
	today, _ := clicks.DayOf(now.UTC())
	if head.Day > today+1 || int(head.Day) <= int(today)-KeepDays {
		head.Day = today
	}
	return head.Kind != clicks.OfCampaign || c.campaigns.admit(*head, clicked.All())
}

// measure updates the pace with the number of sums that all nodes have written.
func (c *Collector) measure(ctx context.Context) {
	if !c.pace.due(c.config.Now()) {
		return
	}
	err := c.config.Store.ReadLocal(ctx, func(r raftstore.Reader) error {
		added, window, err := state.AddedClickSums(r)
		if err == nil {
			c.pace.measure(c.config.Now(), added, window)
		}
		return err
	})
	if err != nil && ctx.Err() == nil {
		c.config.Logger.Warn("cannot read click rate", "error", err)
	}
}

var _ feed.ClickCollector = (*Collector)(nil)
