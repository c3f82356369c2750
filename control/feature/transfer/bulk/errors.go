package bulk

import "errors"

// Kind classifies errors of jobs for callers.
type Kind int

// The kinds of errors.
const (
	Invalid  Kind = iota + 1 // the request, or its file, is wrong
	Conflict                 // another job prevents it, or it was cancelled
	Busy                     // this node runs the maximum number of jobs
	Stalled                  // the upload of the file was interrupted
)

// Error says why a job did not begin, or ended early.
type Error struct {
	Kind Kind
	text string
}

func (e *Error) Error() string { return e.text }

var (
	// errCancelled ends a job that was cancelled.
	errCancelled = errors.New("the job was cancelled")
	// errChanged means that a link has changed since a row was completed from it. None of the rows
	// in the operation were imported.
	errChanged = errors.New("a link has changed")
	// errOtherFile ends an import whose file does not have the announced hash.
	errOtherFile = errors.New("the file does not match the given hash")
)

// fileError is an error in a file after some row.
type fileError struct {
	row uint64
	err error
}

func (e *fileError) Error() string { return e.err.Error() }
func (e *fileError) Unwrap() error { return e.err }
