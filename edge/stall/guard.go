// Package stall limits how long a caller waits for a disk. A system call on a file cannot be cancelled, so it runs on a
// thread of its own, which is left behind if it takes too long. This package must know nothing of what is written.
package stall

import (
	"errors"
	"os"
	"sync/atomic"
	"time"
)

// ErrStalled means that an operation has not ended in time, and may still take effect; or that it was not begun,
// because an earlier one has not ended.
var ErrStalled = errors.New("the disk does not respond")

// Guard runs operations on a disk. While one is overdue it refuses all others, so threads do not pile up, and the late
// one cannot undo those that follow it. It is safe for concurrent use.
type Guard struct {
	patience time.Duration
	overdue  atomic.Int64 // operations that nobody waits for anymore
}

// NewGuard returns a guard whose callers wait for at most some time.
func NewGuard(patience time.Duration) *Guard { return &Guard{patience: patience} }

// IsStalled reports whether an operation is overdue.
func (g *Guard) IsStalled() bool { return g.overdue.Load() > 0 }

// Do returns the error of an operation, or ErrStalled. The operation may outlive the call, so it must not use anything
// that the caller changes afterwards.
func (g *Guard) Do(operation func() error) error {
	_, err := Get(g, func() (struct{}, error) { return struct{}{}, operation() }, nil)
	return err
}

// Open is Do for an operation that opens a file. A file that is opened too late is closed.
func (g *Guard) Open(open func() (*os.File, error)) (*os.File, error) {
	return Get(g, open, func(late *os.File) { _ = late.Close() }) // nobody is left to hear of an error
}

// Get is Guard.Do for an operation with a result. If it succeeds too late, discard gets the result, unless it is nil.
func Get[Result any](g *Guard, operation func() (Result, error), discard func(Result)) (Result, error) {
	var none Result
	if g.IsStalled() {
		return none, ErrStalled
	}
	type outcome struct {
		result Result
		err    error
	}
	done, abandoned := make(chan outcome), make(chan struct{})
	go func() {
		result, err := operation()
		select {
		case done <- outcome{result, err}:
		case <-abandoned:
			if err == nil && discard != nil {
				discard(result)
			}
			g.overdue.Add(-1)
		}
	}()
	limit := time.NewTimer(g.patience)
	defer limit.Stop()
	select {
	case ended := <-done:
		return ended.result, ended.err
	case <-limit.C:
		g.overdue.Add(1)
		close(abandoned)
		return none, ErrStalled
	}
}
