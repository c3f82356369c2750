package feed

import (
	"context"
	"errors"
	"sync"
	"time"
)

const (
	// shortDeadline is at most how long the callers wait that a Breaker serves.
	shortDeadline = 100 * time.Millisecond
	// A peer that missed breakAfter short deadlines in a row is skipped for breakFor.
	breakAfter = 3
	breakFor   = time.Minute
)

// Breaker lets callers with a short deadline skip a peer that missed several such deadlines in a
// row, as those far away do. Other callers still wait for it. The zero Breaker is ready for use.
type Breaker struct {
	mu     sync.Mutex
	missed int // in a row
	last   time.Time
}

// HasShortDeadline reports whether a caller with ctx should ask the Breaker first.
func HasShortDeadline(ctx context.Context) bool {
	deadline, found := ctx.Deadline()
	return found && time.Until(deadline) < shortDeadline
}

// IsOpen reports whether to skip the peer.
func (b *Breaker) IsOpen() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.missed >= breakAfter && time.Since(b.last) < breakFor
}

// Record takes the outcome of a call with a short deadline.
func (b *Breaker) Record(ctx context.Context, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case err == nil:
		b.missed = 0
	case ctx.Err() != nil && !errors.Is(err, ErrBusy):
		b.missed, b.last = b.missed+1, time.Now()
	}
}
