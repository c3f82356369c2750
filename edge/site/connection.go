package site

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Most requests to a site only fetch something. For those, net/http writes the request and reads the answer on the
// request's own goroutine. Its Transport would hand both to two others, which costs as much as all the rest; it gets
// the requests that have a body or an upgrade, or that must not be repeated.

var errLongHead = errors.New("it sent more than 64 KiB of headers")

// isFetch reports whether a request is one for fetch.
func isFetch(request *http.Request) bool {
	isSafe := request.Method == http.MethodGet || request.Method == http.MethodHead
	return isSafe && request.Body == nil && request.Header["Upgrade"] == nil
}

// fetch sends a request and returns the head of its answer. If the origin closes a kept connection just as it is used,
// the request is repeated on a new one.
func (o *origin) fetch(request *http.Request) (*http.Response, error) {
	ctx := request.Context()
	if kept := o.pool.take(); kept != nil {
		response, err := kept.exchange(request)
		if err == nil || kept.hasReceived() || ctx.Err() != nil {
			return response, err
		}
	}
	conn, err := o.connect(ctx)
	if err != nil {
		return nil, err
	}
	return newConnection(conn, &o.pool).exchange(request)
}

// connection is a connection to an origin. One request has it at a time.
type connection struct {
	conn   net.Conn
	socket net.Conn // the same without TLS
	pool   *pool
	reader *bufio.Reader // of the connection itself, which counts
	writer *bufio.Writer

	allowed   int64 // how many more bytes may be read
	idleSince time.Time
}

func newConnection(conn net.Conn, to *pool) *connection {
	c := &connection{conn: conn, socket: conn, pool: to, writer: bufio.NewWriter(conn)}
	c.reader = bufio.NewReader(c)
	if secured, ok := conn.(*tls.Conn); ok {
		c.socket = secured.NetConn()
	}
	return c
}

// Read implements io.Reader.
func (c *connection) Read(p []byte) (int, error) {
	if c.allowed <= 0 {
		return 0, errLongHead
	}
	n, err := c.conn.Read(p[:min(int64(len(p)), c.allowed)])
	c.allowed -= int64(n)
	return n, err
}

// hasReceived reports whether anything has arrived of an answer whose head could not be read.
func (c *connection) hasReceived() bool { return c.allowed < maxAnswerHead }

// close closes the socket. It may be called at any time, from any goroutine.
func (c *connection) close() { _ = c.socket.Close() } // nothing that was written waits for it

// exchange sends a request and returns the head of its answer. The connection is closed if that fails.
func (c *connection) exchange(request *http.Request) (*http.Response, error) {
	keep := context.AfterFunc(request.Context(), c.close)
	response, err := c.readHead(request)
	if err != nil {
		keep()
		c.close()
		return nil, err
	}
	c.allowed = math.MaxInt64
	body := &fetchedBody{
		reader:     response.Body,
		connection: c,
		keep:       keep,
		isReusable: !response.Close && response.StatusCode >= http.StatusOK,
	}
	if response.Body == http.NoBody {
		body.release(true)
	}
	response.Body = body
	return response, nil
}

// readHead sends a request, and reads up to the body of the final answer. Those before it go to ReverseProxy's trace.
func (c *connection) readHead(request *http.Request) (*http.Response, error) {
	c.allowed = maxAnswerHead
	if err := request.Write(c.writer); err != nil {
		return nil, err
	}
	if err := c.writer.Flush(); err != nil {
		return nil, err
	}
	for {
		response, err := http.ReadResponse(c.reader, request)
		if err != nil && c.allowed <= 0 { // a line that ends early looks malformed
			return nil, errLongHead
		}
		if err != nil || !isInterim(response.StatusCode) {
			return response, err
		}
		trace := httptrace.ContextClientTrace(request.Context())
		if trace == nil || trace.Got1xxResponse == nil {
			continue
		}
		if err := trace.Got1xxResponse(response.StatusCode, textproto.MIMEHeader(response.Header)); err != nil {
			return nil, err
		}
	}
}

func isInterim(status int) bool { return status/100 == 1 && status != http.StatusSwitchingProtocols }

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

// fetchedBody is the body of an answer, which has its connection until it ends. One goroutine uses it.
type fetchedBody struct {
	reader     io.Reader
	connection *connection // nil once it is released
	keep       func() bool // keeps the end of the request from closing the connection, unless that has happened
	isReusable bool
}

// Read implements io.Reader.
func (b *fetchedBody) Read(p []byte) (int, error) {
	if b.connection == nil {
		return 0, io.EOF
	}
	n, err := b.reader.Read(p)
	if err == io.EOF { // a reader's own end is never wrapped
		b.release(true)
	}
	return n, err
}

// Close implements io.Closer. Unlike net/http's, it does not read the rest.
func (b *fetchedBody) Close() error {
	if b.connection != nil {
		b.release(false)
	}
	return nil
}

func (b *fetchedBody) release(isComplete bool) {
	c := b.connection
	b.connection = nil
	if b.keep() && isComplete && b.isReusable {
		c.pool.put(c)
	} else {
		c.close()
	}
}
