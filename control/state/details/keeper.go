package details

import (
	"context"
	"log/slog"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
)

const (
	// keepInterval is how often a node reads the newest clicks, so that questions find few new ones.
	keepInterval = 10 * time.Second
	// openDays is how many days before today stay in memory if they have few clicks.
	openDays = 2
	// fetchInterval is how often a node looks for clicks that only others have. At first it does so more often, as it
	// may be new.
	fetchInterval = time.Hour
	// closedDays is after how many days all nodes have written a day's clicks to files.
	closedDays = openDays + 2
)

// Keeper keeps a node's Store up to date.
type Keeper struct {
	Store *Store
	// Update gives the store the rows that are new in the state.
	Update func(ctx context.Context) error
	// Fetch copies the files of the days before one that only other nodes have; nil: none are copied.
	Fetch func(ctx context.Context, before clicks.Day) error
	// Now returns the cluster's time.
	Now    func() time.Time
	Logger *slog.Logger
}

// Keep reads the newest clicks, and writes those of the days before one to files.
func (k Keeper) Keep(ctx context.Context, before clicks.Day) error {
	if err := k.Update(ctx); err != nil {
		return err
	}
	return k.Store.Keep(before)
}

// Run keeps and fetches clicks until ctx ends.
func (k Keeper) Run(ctx context.Context) {
	var fetchedAt time.Time
	pause := keepInterval
	repeat.NowAndEvery(ctx, keepInterval, func() {
		today, _ := clicks.DayOf(k.Now().UTC())
		if err := k.Keep(ctx, today-openDays); err != nil && ctx.Err() == nil {
			k.Logger.Warn("cannot store click details, retrying", "error", err)
		}
		if k.Fetch == nil || time.Since(fetchedAt) < pause {
			return
		}
		if err := k.Fetch(ctx, today-closedDays); err != nil && ctx.Err() == nil {
			k.Logger.Warn("cannot copy click details from other nodes, retrying", "error", err)
		}
		fetchedAt = time.Now()
		pause = min(2*pause, fetchInterval)
	})
}
