package ring

// errIdle ends the Read of an idle connection. It is temporary: package crypto/tls can go on reading
// after such errors.
var errIdle error = idleError{}

type idleError struct{}

func (idleError) Error() string   { return "the connection is idle" }
func (idleError) Timeout() bool   { return true }
func (idleError) Temporary() bool { return true }

// inbound is the receiving side of a connection.
type inbound struct {
	direction
	wanted   bool   // a reader waits for data
	repeated bool   // the kernel's request receives again and again
	later    bool   // the socket had no more data when last received from
	idle     bool   // the next request has not begun
	parked   bool   // the reader has left because it is idle
	released bool   // the loop has given up the socket
	into     []byte // the waiting reader's buffer; nil: none
	got      int    // bytes received into it
	rest     []byte // received data that did not fit, or had no reader
}

func (in *inbound) read(c *Conn, p []byte) (int, error) {
	in.begin()
	defer in.end()
	for {
		if err := in.refusal(); err != nil {
			return 0, err
		}
		if len(in.rest) > 0 {
			n := copy(p, in.rest)
			if in.rest = in.rest[n:]; len(in.rest) == 0 {
				in.rest = nil
			}
			return n, nil
		}
		if in.failed != nil || len(p) == 0 {
			return 0, in.failed
		}
		if in.idle {
			in.parked = true
			return 0, errIdle
		}
		in.into = p
		if !in.pending {
			in.wanted = true
			c.loop.mark(c)
		}
		in.changed.Wait()
		in.into = nil
		if n := in.got; n > 0 {
			in.got = 0
			return n, nil
		}
	}
}

// deliver copies received bytes.
func (in *inbound) deliver(b []byte) {
	if in.into != nil && in.got == 0 {
		in.got = copy(in.into, b)
		b = b[in.got:]
	}
	if len(b) > 0 {
		in.rest = append(in.rest, b...)
	}
}
