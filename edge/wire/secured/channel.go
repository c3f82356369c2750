package secured

import (
	"bytes"
	"crypto/tls"
	"errors"
	"net"
	"os"
	"slices"

	"suodi/edge/wire/ring"
)

const (
	// maxUnsent is how many bytes may wait for a client before its next requests are left to a goroutine, which waits
	// with it.
	maxUnsent = 16 << 10
	// leastRead is the least room into which requests are decrypted.
	leastRead = 2 << 10
)

// errTooLate ends a handshake that is not finished in time, or has waited too long for its turn.
var errTooLate = &net.OpError{Op: "handshake", Net: "tcp", Err: os.ErrDeadlineExceeded}

// channel is the TLS of one connection.
type channel struct {
	layer     *layer
	tls       *tls.Conn
	transport transport
	stage     ring.Stage
	shaker    *shaker // nil outside the handshake
	unread    []byte  // what the loop has decrypted and left to a goroutine
}

// Stage implements ring.Channel.
func (c *channel) Stage() ring.Stage { return c.stage }

// Receive implements ring.Channel.
func (c *channel) Receive(received, out []byte) ring.Reply {
	c.transport.begin(received, out)
	var reply ring.Reply
	if c.stage != ring.Established {
		reply = c.shake()
	}
	if c.stage == ring.Established && !reply.Leaves {
		reply = c.answer()
	}
	unread, out := c.transport.end()
	reply.Taken, reply.Out = len(received)-unread, out
	return reply
}

// shake goes on with the handshake as far as the received bytes allow.
func (c *channel) shake() ring.Reply {
	if c.shaker == nil {
		c.shaker = c.layer.shakers.take(c)
	}
	written := len(c.transport.out)
	if isOver, _ := c.shaker.resume(); !isOver {
		if len(c.transport.out) > written {
			c.stage = ring.Begun
		}
		return ring.Reply{}
	}
	err := c.shaker.err
	c.layer.shakers.keep(c.shaker)
	c.shaker = nil
	if err != nil {
		c.layer.config.Failed(err)
		return ring.Reply{Closes: true}
	}
	c.stage = ring.Established
	return ring.Reply{Leaves: !c.layer.config.IsForAnswerer(c.tls.ConnectionState())}
}

// answer gives the requests that have been received to the Answerer, and encrypts its responses.
func (c *channel) answer() ring.Reply {
	if len(c.transport.out) >= maxUnsent {
		return ring.Reply{Leaves: true}
	}
	requests, hasEnded := c.decrypt()
	responses, answered, isLast := c.layer.answerer.Answer(c.transport.Conn, requests, c.layer.responses[:0])
	c.layer.responses = responses
	reply := ring.Reply{HasAnswered: answered > 0}
	if reply.HasAnswered {
		_, err := c.tls.Write(responses)
		isLast = isLast || err != nil
	}
	switch {
	case answered < len(requests) && !isLast:
		c.unread = bytes.Clone(requests[answered:])
		reply.Leaves = true
	case isLast || hasEnded:
		_ = c.tls.CloseWrite() // The connection ends with or without the alert.
		reply.Closes = true
	}
	return reply
}

// decrypt returns the text of the records that have been received whole, and reports whether there will be no more.
func (c *channel) decrypt() (requests []byte, hasEnded bool) {
	requests = c.layer.requests[:0]
	for {
		requests = slices.Grow(requests, leastRead)
		n, err := c.tls.Read(requests[len(requests):cap(requests)])
		requests = requests[:len(requests)+n]
		if err != nil {
			c.layer.requests = requests
			return requests, !errors.Is(err, errNoBytes)
		}
	}
}

// Dismiss implements ring.Channel.
func (c *channel) Dismiss(out []byte) (response []byte) {
	if c.stage != ring.Established {
		c.layer.config.Failed(errTooLate)
		return out
	}
	c.transport.begin(nil, out)
	c.layer.responses = c.layer.answerer.Dismiss(c.transport.Conn, c.layer.responses[:0])
	if _, err := c.tls.Write(c.layer.responses); err == nil {
		_ = c.tls.CloseWrite() // The connection ends with or without the alert.
	}
	_, response = c.transport.end()
	return response
}

// Abandon implements ring.Channel.
func (c *channel) Abandon() {
	if c.shaker == nil {
		return
	}
	c.transport.begin(nil, nil) // An alert has nowhere to go.
	c.shaker.stop()
	c.shaker = nil
	c.transport.end()
}
