package logging

import (
	"io"
	"sync"
	"time"
)

// maxQueued bounds the lines that wait in a Queue, in bytes.
const maxQueued = 1 << 20

// Queue is a writer for a logger that never waits: the log may be a file on a disk that hangs, or a pipe that nobody
// reads. Each write is one line. It is safe for concurrent use.
type Queue struct {
	to        io.Writer
	onDropped func(lines int)

	mu      sync.Mutex
	queued  []byte
	dropped int
	idle    chan struct{} // closed when all is written; nil: it is
}

// NewQueue returns a queue in front of a writer. When lines did not fit, onDropped gets their number as soon as there
// is room again; it may log.
func NewQueue(to io.Writer, onDropped func(lines int)) *Queue {
	return &Queue{to: to, onDropped: onDropped}
}

// Write implements io.Writer.
func (q *Queue) Write(line []byte) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.queued) > maxQueued {
		q.dropped++
		return len(line), nil
	}
	q.queued = append(q.queued, line...)
	if q.idle == nil {
		q.idle = make(chan struct{})
		go q.drain()
	}
	return len(line), nil
}

// drain writes until nothing is queued.
func (q *Queue) drain() {
	for {
		lines, dropped := q.take()
		if len(lines) == 0 {
			return
		}
		_, _ = q.to.Write(lines) // there is nowhere else to report it
		if dropped > 0 {
			q.onDropped(dropped)
		}
	}
}

// take empties the queue. If it was empty, the next write starts another goroutine.
func (q *Queue) take() (lines []byte, dropped int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	lines, dropped = q.queued, q.dropped
	q.queued, q.dropped = nil, 0
	if len(lines) == 0 {
		close(q.idle)
		q.idle = nil
	}
	return lines, dropped
}

// Flush returns when all lines are written, or after some time.
func (q *Queue) Flush(most time.Duration) {
	q.mu.Lock()
	idle := q.idle
	q.mu.Unlock()
	if idle == nil {
		return
	}
	select {
	case <-idle:
	case <-time.After(most):
	}
}
