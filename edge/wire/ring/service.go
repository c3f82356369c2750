package ring

import (
	"net"
	"time"
)

// Service answers requests on the loops' own goroutines. A connection of its listener has a
// goroutine only while it serves what the Service leaves to Accept's caller.
type Service struct {
	// Admit decides about a new connection. One that is not admitted gets the refusal, which may be
	// empty, and is closed. Leave is called when an admitted one is closed.
	Admit func(peer net.Addr) (refusal []byte, admitted bool)
	Leave func(peer net.Addr)
	// Answerer returns what answers the requests of one loop, which have the numbers from 0.
	Answerer func(loop int) Answerer
	// Layer returns what lies between a loop's sockets and its Answerer; nil: nothing does.
	Layer func(answerer Answerer) Layer

	FirstTimeout time.Duration // until the first request; it begins anew when a handshake has Begun
	IdleTimeout  time.Duration // between requests
	WriteTimeout time.Duration // for sending a response
}

// Answerer answers requests. It is called by one goroutine, which serves nothing else in the
// meantime: it must neither wait nor take long.
type Answerer interface {
	// Answer appends the responses to the requests that begin the received bytes to out, and returns
	// the number of bytes that it has answered. It stops before the first request that is incomplete
	// or takes longer. A closing response is the last one.
	Answer(conn net.Conn, received, out []byte) (response []byte, answered int, closing bool)
	// Dismiss appends what a new connection gets that has sent nothing in time.
	Dismiss(conn net.Conn, out []byte) (response []byte)
}

// Handed is what Accept returns on a listener with a Service.
type Handed interface {
	net.Conn
	// SetIdle says whether the last response is written and no byte of another request was read. If
	// nothing has been received by then, the next Read fails temporarily.
	SetIdle(idle bool)
	// Return returns the connection to its loop after such a failure, in place of Close; else it
	// reports false.
	Return() bool
	// Channel is what the Service's Layer has opened for it; nil without one.
	Channel() Channel
}
