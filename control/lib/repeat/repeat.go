// Package repeat has the pauses and loops of background work, all of which end with their context. It must know
// nothing of the work.
package repeat

import (
	"context"
	"time"
)

// Sleep waits for a duration. It reports false if the context ended first, or had ended already.
func Sleep(ctx context.Context, duration time.Duration) bool {
	if duration <= 0 {
		return ctx.Err() == nil
	}
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-timer.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// Every calls do after each interval, until the context ends. Calls never overlap: after one that took longer than
// the interval, the next follows at once, and no more are made up for.
func Every(ctx context.Context, interval time.Duration, do func()) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			do()
		case <-ctx.Done():
			return
		}
	}
}

// NowAndEvery is Every with a first call at once.
func NowAndEvery(ctx context.Context, interval time.Duration, do func()) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		do()
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}
