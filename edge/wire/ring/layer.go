package ring

import "net"

// Layer lies between the sockets of one loop and its Answerer, as TLS does. Its connections begin with a handshake,
// whose steps take hundreds of times as long as an answer. Only the loop's goroutine calls it.
type Layer interface {
	// Open returns the channel of a connection that has sent its first bytes, or is being dismissed.
	Open(conn net.Conn) Channel
	// End is called when the loop ends, after all of its connections are closed.
	End()
}

// Channel is a Layer's part of one connection.
type Channel interface {
	Stage() Stage
	// Receive takes what the connection has sent, and appends what is to be sent back to out. It must not wait.
	Receive(received, out []byte) Reply
	// Dismiss appends what a connection gets that has not sent its first request in time.
	Dismiss(out []byte) (response []byte)
	// Abandon is called when the connection is closed before it is Established.
	Abandon()
}

// Stage says how far the handshake of a connection has come.
type Stage uint8

const (
	// New connections have cost nothing yet, and wait for all others.
	New Stage = iota
	// Begun ones have been sent the first part of the handshake.
	Begun
	// Established ones send requests.
	Established
)

// Reply is what comes of bytes that a connection has sent.
type Reply struct {
	// Out is what was to be sent before, with what is to be sent now.
	Out []byte
	// Taken is the number of bytes that have been dealt with. Only one that Leaves or Closes may take less than all.
	Taken int
	// HasAnswered says that a request was answered, so that the connection is idle from now on.
	HasAnswered bool
	// Closes says that Out is the last thing sent. Leaves says that the connection needs a goroutine.
	Closes, Leaves bool
}
