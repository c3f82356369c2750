package sales

import "context"

// The format of files.
var (
	AppendRecord = appendRecord
	ReadRecords  = readRecords
)

// ClearBacklog exports clearBacklog.
func (q *Queue) ClearBacklog(ctx context.Context) error { return q.clearBacklog(ctx) }

// Postpone adds a sale to the backlog, as if the disk were too slow for it.
func (q *Queue) Postpone(sale []byte) error { return q.backlog.add(sale, q.logger) }

// DropPostponed forgets the first sales of the backlog, as if the disk had got them.
func (q *Queue) DropPostponed(count int) { q.backlog.drop(count) }

// Send exports send.
func (q *Queue) Send(ctx context.Context) error { return q.send(ctx) }

// Abandon releases the lock in shared memory, as a kill does.
func (q *Queue) Abandon() error { return q.backlog.mirror.lock.Close() }
