package site

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const maxAnswerHead = 64 << 10 // bytes of an answer's status line and headers

var errLongHead = errors.New("it sent more than 64 KiB of headers")

// connection is a connection to a server. One request has it at a time.
type connection struct {
	conn   net.Conn
	socket net.Conn      // the same without TLS
	reader *bufio.Reader // of the connection itself, as is the writer
	writer *bufio.Writer

	retires time.Time // when it gets no more requests; zero: never
	expires time.Time // when it has been idle for too long

	// These are about the current request.
	heads      *bytes.Buffer // what has arrived while the head of the answer is awaited; nil afterwards
	hasWritten atomic.Bool
	isBroken   atomic.Bool           // writing has failed
	cause      atomic.Pointer[error] // why the edge has closed it; nil: it has not, or not for a failure

	writing  sync.Mutex // is held during a write
	wasReset bool       // one has failed by a reset that came before the server's end
}

func newConnection(conn net.Conn) *connection {
	c := &connection{conn: conn, socket: conn}
	c.reader, c.writer = bufio.NewReader(c), bufio.NewWriter(c)
	if secured, ok := conn.(*tls.Conn); ok {
		c.socket = secured.NetConn()
	}
	return c
}

// Read implements io.Reader.
func (c *connection) Read(p []byte) (int, error) {
	if c.heads == nil {
		return c.conn.Read(p)
	}
	allowed := maxAnswerHead - c.heads.Len()
	if allowed <= 0 {
		return 0, errLongHead
	}
	n, err := c.conn.Read(p[:min(len(p), allowed)])
	c.heads.Write(p[:n])
	return n, err
}

// Write implements io.Writer.
func (c *connection) Write(p []byte) (int, error) {
	c.writing.Lock()
	defer c.writing.Unlock()
	hadWritten := c.hasWritten.Swap(true) // another goroutine may ask meanwhile
	n, err := c.conn.Write(p)
	if err != nil {
		c.hasWritten.Store(hadWritten || n > 0)
		c.isBroken.Store(true)
		c.wasReset = c.wasReset || errors.Is(err, syscall.ECONNRESET)
	}
	return n, err
}

// ReadFrom implements io.ReaderFrom, so that the writer sends each piece of a body as it comes.
func (c *connection) ReadFrom(body io.Reader) (int64, error) {
	return io.Copy(struct{ io.Writer }{c}, body)
}

// close closes the socket. It may be called at any time, from any goroutine.
func (c *connection) close() { _ = c.socket.Close() } // nothing that was written waits for it

// closeInTurn closes the socket once one of some turns is free. Closing waits until the request has woken up, so when
// thousands of visitors leave at once, only a few of their requests compete with others for the processor.
func (c *connection) closeInTurn(turns chan struct{}) {
	turns <- struct{}{}
	defer func() { <-turns }()
	c.close()
}

// abort closes the socket for a reason.
func (c *connection) abort(cause error) {
	c.cause.CompareAndSwap(nil, &cause)
	c.close()
}

// expireAfter sets how long the connection may be idle from now on: for a time at most, and so that the server does not
// close it first. That has answered at a time with a Keep-Alive header, which may be empty. Its own clock may have run
// since then, because the rest of the answer can wait in buffers.
func (c *connection) expireAfter(most time.Duration, answered time.Time, keepAlive string) {
	c.expires = time.Now().Add(most)
	if timeout, isAnnounced := announcedTimeout(keepAlive); isAnnounced {
		margin := min(timeout/2, time.Second)
		c.expires = earlier(c.expires, answered.Add(timeout-margin))
	}
	if !c.retires.IsZero() {
		c.expires = earlier(c.expires, c.retires)
	}
}

func earlier(one, other time.Time) time.Time {
	if other.Before(one) {
		return other
	}
	return one
}

// announcedTimeout returns the timeout in a Keep-Alive header, such as "timeout=5, max=100".
func announcedTimeout(keepAlive string) (timeout time.Duration, isAnnounced bool) {
	for parameter := range strings.SplitSeq(keepAlive, ",") {
		name, value, _ := strings.Cut(parameter, "=")
		if strings.EqualFold(strings.TrimSpace(name), "timeout") {
			seconds, err := strconv.ParseUint(strings.Trim(value, "\" \t"), 10, 31)
			return time.Duration(seconds) * time.Second, err == nil
		}
	}
	return 0, false
}

// isQuiet reports whether an idle connection is still open, and the origin has sent nothing on it. Bytes that nobody
// has asked for would be taken for the answer to another visitor.
func (c *connection) isQuiet() bool {
	if c.reader.Buffered() > 0 {
		return false
	}
	socket, ok := c.socket.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return false
	}
	var peekErr error
	err = raw.Control(func(fd uintptr) {
		var first [1]byte
		_, _, peekErr = unix.Recvfrom(int(fd), first[:], unix.MSG_PEEK|unix.MSG_DONTWAIT)
	})
	return err == nil && errors.Is(peekErr, unix.EAGAIN) && (c.conn == c.socket || c.isTLSQuiet())
}

// isTLSQuiet reports whether TLS holds nothing back that it has received. A read whose deadline has passed returns
// just that.
func (c *connection) isTLSQuiet() bool {
	if c.conn.SetReadDeadline(time.Unix(1, 0)) != nil {
		return false
	}
	_, err := c.reader.Peek(1)
	return errors.Is(err, os.ErrDeadlineExceeded) && c.conn.SetReadDeadline(time.Time{}) == nil
}
