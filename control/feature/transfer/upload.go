package transfer

import (
	"context"
	"errors"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

const (
	// maxStall is how long an import waits for its file in total, beyond the time that the
	// file takes at minImportRate, in bytes a second. So clients that send a byte now and then
	// cannot keep others from importing.
	maxStall      = time.Minute
	minImportRate = 1 << 10
	// MaxDrain is how much of a refused body is read, in bytes: many clients read the
	// response only once they have sent everything.
	MaxDrain = 64 << 20
)

// uploadedFile is the body of a request. Reads fail when the client sends it too slowly.
type uploadedFile struct {
	from    io.Reader
	control *http.ResponseController
	stall   time.Duration // what is left of maxStall
	stopped atomic.Bool
	ended   atomic.Bool // read to its end
}

// Stop implements bulk.File.
func (f *uploadedFile) Stop() {
	f.stopped.Store(true)
	if f.ended.Load() {
		return // A deadline would make the server treat the client as disconnected, in later requests as well.
	}
	_ = f.control.SetReadDeadline(time.Unix(1, 0)) // Read says why its error does not matter.
}

func (f *uploadedFile) Read(p []byte) (int, error) {
	began := time.Now()
	// Only bodies that are not read from a connection have no deadlines; those cannot stall.
	_ = f.control.SetReadDeadline(began.Add(f.stall))
	if f.stopped.Load() {
		return 0, context.Canceled
	}
	n, err := f.from.Read(p)
	earned := time.Duration(n) * time.Second / minImportRate
	f.stall = min(maxStall, f.stall-time.Since(began)+earned)
	if errors.Is(err, io.EOF) {
		f.ended.Store(true)
		// With a deadline, the server would wait for more of the body before it responds.
		_ = f.control.SetReadDeadline(time.Time{})
	}
	return n, err
}
