package site

import (
	"errors"
	"io"
	"time"
)

// A server may close an idle connection while a request is on its way to it. TCP can prove that the two have crossed:
// the server has ended its side, has acknowledged none of the request, and has then refused it with a reset. Such a
// request has reached no application, so it counts as not sent.

const (
	// The reset follows the server's end by a round trip at most. It is awaited for resetTimeout.
	resetTimeout = 250 * time.Millisecond
	resetPoll    = 2 * time.Millisecond
)

// delivery is what the system knows of the bytes that were written to a connection.
type delivery struct {
	acknowledged uint64 // 0: it is not known
	isReset      bool
}

// hasCrossed reports whether a request without an answer has crossed the end of its connection. The failure is that of
// reading.
func (x *exchange) hasCrossed(failure error) bool {
	c := x.connection
	isEnded := errors.Is(failure, io.EOF) || errors.Is(failure, io.ErrUnexpectedEOF)
	if x.acknowledged == 0 || x.hasAnswer || !isEnded {
		return false
	}
	// After a reset without an end, the server may have read some. Only the first call on the socket learns of it.
	return c.awaitRefusal(x.acknowledged) && !c.hasWriteMetReset()
}

// awaitRefusal reports whether the server resets the connection without acknowledging more than some bytes.
func (c *connection) awaitRefusal(acknowledged uint64) bool {
	for range resetTimeout / resetPoll {
		known := c.delivery()
		if known.acknowledged != acknowledged || known.isReset {
			return known.acknowledged == acknowledged
		}
		time.Sleep(resetPoll)
	}
	return false
}

// hasWriteMetReset reports whether writing has failed by a reset that came before the server's end. It waits for a
// write that has begun, so the connection must be reset already.
func (c *connection) hasWriteMetReset() bool {
	c.writing.Lock()
	defer c.writing.Unlock()
	return c.wasReset
}
