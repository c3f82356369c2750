package sales

import "context"

// The format of files.
var (
	AppendRecord = appendRecord
	ReadRecords  = readRecords
)

// ClearBacklog exports clearBacklog.
func (q *Queue) ClearBacklog(ctx context.Context) error { return q.clearBacklog(ctx) }
