package sales

import "context"

// The format of files.
var (
	AppendRecord = appendRecord
	ReadRecords  = readRecords
)

// ClearBacklog exports clearBacklog.
func (q *Queue) ClearBacklog(ctx context.Context) error { return q.clearBacklog(ctx) }

// Send exports send.
func (q *Queue) Send(ctx context.Context) error { return q.send(ctx) }

// Abandon releases the lock in shared memory, as a kill does.
func (q *Queue) Abandon() error { return q.backlog.mirror.lock.Close() }
