package collect

import (
	"context"
	"errors"
	"fmt"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// KeepDays is how many days are kept: two years and a month, so that a month can be
	// compared with the same one two years before.
	KeepDays = 760
	// keepSpools is how long the positions of inactive spools are kept: as long as days,
	// because otherwise the last clicks of an edge that was offline for months would be
	// counted twice.
	keepSpools = KeepDays * 24 * time.Hour

	// rowDays is how many days before today keep their rows in the state. Every node has then written
	// them to files, unless it was stopped all the time.
	rowDays = 3

	// maxCompactedSums is how many sums an entry compacts, which takes some milliseconds; reading and
	// writing a record takes as long as recordCost sums.
	maxCompactedSums = 150
	recordCost       = 5
	// compactThreshold is the number of uncompacted sums at which a day is compacted immediately:
	// each one slows down queries about the day.
	compactThreshold = 64
	// compactAllInterval is how often all days with more than one uncompacted sum are
	// compacted.
	compactAllInterval = time.Hour
	// scanRestFactor is how much longer a Compactor pauses than a scan of all sums took.
	scanRestFactor = 50
	// maxDaysPerScan is how many due days one read returns.
	maxDaysPerScan = 1000
	// maxExpiredPerEntry is for how many subjects one entry deletes the last
	// minutes.
	maxExpiredPerEntry = 300
)

// Compactor merges sums into the records of their days, and deletes old days.
type Compactor struct {
	config    Config
	leads     func() bool
	led       bool      // whether this node led at the last check
	compacted time.Time // when all days were compacted, or this node became the leader
	expired   clicks.Day
	scanTime  time.Duration // duration of the last scan of all sums
}

// NewCompactor returns a Compactor that is idle while leads returns false.
func NewCompactor(config Config, leads func() bool) *Compactor {
	return &Compactor{config: config.withDefaults(), leads: leads}
}

// Run works until ctx ends.
func (c *Compactor) Run(ctx context.Context) {
	for {
		leads := c.leads()
		if leads && !c.led { // requests that waited for a new leader have priority
			c.compacted = c.config.Now()
		}
		if c.led = leads; leads {
			err := c.work(ctx)
			if err != nil && !errors.Is(err, errClusterVersion) && ctx.Err() == nil && c.leads() { // the Collector logs that one
				c.config.Logger.Warn("cannot compact clicks, retrying", "error", err)
			}
		}
		select {
		case <-time.After(max(c.config.CompactEvery, scanRestFactor*c.scanTime)):
		case <-ctx.Done():
			return
		}
	}
}

func (c *Compactor) work(ctx context.Context) error {
	if err := c.config.needsVersion(ctx, state.ClicksVersion); err != nil {
		return err
	}
	now := c.config.Now()
	today, _ := clicks.DayOf(now.UTC())
	c.scanTime = 0
	all := now.Sub(c.compacted).Abs() >= compactAllInterval // Abs, as the clock may have been ahead
	var from []byte
	for {
		days, next, err := c.find(ctx, from, func(day state.UncompactedDay) bool {
			head, _, err := clicks.CutHead(day.Head)
			// A day is over in all time zones when it is the one before yesterday
			// in UTC.
			return err == nil && head.Day+1 < today || day.Sums >= compactThreshold || all && day.Sums > 1
		})
		if err != nil {
			return err
		}
		if err := c.compact(ctx, days); err != nil {
			return err
		}
		if next == nil {
			break
		}
		from = next
	}
	if all {
		c.compacted = now
	}
	if !all && c.expired == today || today < KeepDays {
		return nil
	}
	return c.expire(ctx)
}

// expire deletes old data according to the confirmed time, as the clock may be wrong.
func (c *Compactor) expire(ctx context.Context) error {
	now, err := c.config.ConfirmedTime(ctx)
	if err != nil {
		return err
	}
	today, _ := clicks.DayOf(now.UTC())
	if err := c.expireMinutes(ctx, now); err != nil || c.expired == today || today < KeepDays {
		return err
	}
	expire := &statepb.ExpireClicks{Before: uint32(today - KeepDays), SpoolsBefore: now.Add(-keepSpools).UnixNano()}
	var kept error
	if c.config.KeepRows != nil && c.config.needsVersion(ctx, state.ClickRowsVersion) == nil {
		if err := c.config.KeepRows(ctx, today-rowDays); err != nil { // a full disk needs the rest to expire all the more
			kept = fmt.Errorf("keep click rows: %w", err)
		} else {
			expire.RowsBefore = uint32(today - rowDays)
		}
	}
	err = c.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_ExpireClicks{ExpireClicks: expire}})
	if err = errors.Join(err, kept); err == nil {
		c.expired = today
	}
	return err
}

// expireMinutes deletes the last minutes of subjects without new clicks. For other subjects,
// compaction does that.
func (c *Compactor) expireMinutes(ctx context.Context, now time.Time) error {
	for last, more := []byte(nil), true; more; {
		var compactions []*statepb.ClickCompaction
		err := c.config.Store.ReadLocal(ctx, func(r raftstore.Reader) error {
			return state.OldClickMinutes(r, now, last, func(head []byte) bool {
				compactions, last = append(compactions, &statepb.ClickCompaction{Head: head}), head
				return len(compactions) < maxExpiredPerEntry
			})
		})
		if err != nil || len(compactions) == 0 {
			return err
		}
		if err := c.propose(
			ctx,
			&statepb.Operation{Operation: &statepb.Operation_CompactClicks{CompactClicks: &statepb.CompactClicks{Compactions: compactions}}},
		); err != nil {
			return err
		}
		more = len(compactions) == maxExpiredPerEntry
	}
	return nil
}

// find returns due days, starting at from, and where to continue; nil: there are no more.
func (c *Compactor) find(ctx context.Context, from []byte, due func(state.UncompactedDay) bool) (days []state.UncompactedDay, next []byte, err error) {
	began := time.Now()
	defer func() { c.scanTime += time.Since(began) }()
	err = c.config.Store.ReadLocal(ctx, func(r raftstore.Reader) error {
		return state.UncompactedClicks(r, from, func(day state.UncompactedDay) bool {
			if len(days) == maxDaysPerScan {
				next = day.Head
				return false
			}
			if due(day) {
				days = append(days, day)
			}
			return true
		})
	})
	return days, next, err
}

// compact compacts all sums of some days, a few at a time, with the same pauses between entries as
// a Collector.
func (c *Compactor) compact(ctx context.Context, days []state.UncompactedDay) error {
	var compactions []*statepb.ClickCompaction
	sums := 0
	flush := func() error {
		if len(compactions) == 0 {
			return nil
		}
		if !c.leads() { // the new leader handles waiting requests first
			return raftstore.ErrNotLeader
		}
		began := time.Now()
		err := c.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_CompactClicks{CompactClicks: &statepb.CompactClicks{Compactions: compactions}}})
		compactions, sums = nil, 0
		repeat.Sleep(ctx, min(restFactor*time.Since(began), maxRest))
		return err
	}
	for _, day := range days {
		for left := day.Sums; left > 0; {
			n := min(left, maxCompactedSums-sums)
			compactions = append(compactions, &statepb.ClickCompaction{Head: day.Head, Sums: uint32(n)})
			left, sums = left-n, sums+n+recordCost
			if sums >= maxCompactedSums {
				if err := flush(); err != nil {
					return err
				}
			}
		}
	}
	return flush()
}

func (c *Compactor) propose(ctx context.Context, op *statepb.Operation) error {
	_, err := c.config.Store.Propose(ctx, &statepb.Command{Operations: []*statepb.Operation{op}})
	return err
}
