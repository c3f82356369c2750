package site

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// net/http writes a request and reads its answer here, on the request's own goroutine; only a body is sent by another.
// Its Transport would cost as much as all the rest, and does not tell how far a request has got when it fails.

const (
	// continueTimeout is how long a body waits for a server that was asked whether it wants it.
	continueTimeout = time.Second
	// sentTimeout is how long the end of an answer waits for that of its request, so that the connection can be kept.
	// A private one is worth more patience: its visitor's sign-in ends with it.
	sentTimeout, privateSentTimeout = 50 * time.Millisecond, 2 * time.Second
)

var errBodyRefused = errors.New("the origin does not want the body")

// headBuffers has *bytes.Buffer for connection.heads.
var headBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// exchange is one request and its answer on one connection. It is the body of that answer, and has the connection until
// that ends.
type exchange struct {
	connection *connection
	idle       *idleList     // gets the connection afterwards; nil: it is closed
	idleTime   time.Duration // for which it may then be kept at most
	isPrivate  bool          // it is one visitor's
	turns      chan struct{} // for closing it when the request ends early
	// acknowledged is how many bytes the server had before this request; 0: it is not known. See hasCrossed.
	acknowledged uint64

	keep      func() bool // keeps the end of the request from closing the connection, unless that has happened
	sent      chan error  // has the result of sending a request with a body; nil: it has none
	wanted    chan bool   // tells a body whether it is wanted; nil: the server was not asked
	hasAnswer bool        // some of an answer has arrived
	isSent    bool        // the server may have got some of a request that has failed

	body       io.Reader
	answered   time.Time
	keepAlive  string
	isReusable bool
	isReleased bool
}

// begin sends a request and returns the head of its answer. The connection is closed if that fails.
func (x *exchange) begin(request *http.Request) (*http.Response, error) {
	c := x.connection
	x.keep = context.AfterFunc(request.Context(), func() { c.closeInTurn(x.turns) })
	c.hasWritten.Store(false)
	x.send(request)
	response, err := x.readHead(request)
	x.tellBody(err == nil && response.StatusCode < http.StatusMultipleChoices)
	if err != nil {
		hasCrossed := x.hasCrossed(err)
		x.release(false)
		x.isSent = c.hasWritten.Load() && !hasCrossed
		if cause := c.cause.Load(); cause != nil {
			return nil, *cause
		}
		return nil, err
	}
	x.body, x.answered, x.keepAlive = response.Body, time.Now(), response.Header.Get("Keep-Alive")
	x.isReusable = !response.Close && response.StatusCode >= http.StatusOK
	response.Body = x
	if response.StatusCode == http.StatusSwitchingProtocols {
		response.Body = upgraded{x}
	}
	return response, nil
}

// send begins to send a request. A server may answer before it has read the body, or while it does.
func (x *exchange) send(request *http.Request) {
	if request.Body == nil {
		_ = x.write(request) // reading fails too, unless there is an answer
		return
	}
	if strings.EqualFold(request.Header.Get("Expect"), "100-continue") {
		x.wanted = make(chan bool, 1)
		asking := *request
		asking.Body = &askingBody{ReadCloser: request.Body, wanted: x.wanted}
		request = &asking
	}
	x.sent = make(chan error, 1)
	go func() { x.sent <- x.write(request) }() // it ends with the connection, or with the visitor's body
}

// write writes a request. If the server stops reading, the connection stays open for the answer that may say why.
func (x *exchange) write(request *http.Request) error {
	c := x.connection
	err := request.Write(c.writer)
	if err == nil {
		err = c.writer.Flush()
	}
	isWithheld := false
	if asking, ok := request.Body.(*askingBody); ok {
		isWithheld = asking.isRefused.Load()
	}
	if err != nil && !c.isBroken.Load() && !isWithheld {
		c.abort(err)
	}
	return err
}

// tellBody tells a body that waits whether it is wanted. Only the first word counts.
func (x *exchange) tellBody(isWanted bool) {
	select {
	case x.wanted <- isWanted:
	default:
	}
}

// readHead reads up to the body of the final answer. Those before it go to the request's trace.
func (x *exchange) readHead(request *http.Request) (*http.Response, error) {
	c := x.connection
	c.heads = headBuffers.Get().(*bytes.Buffer)
	defer func() {
		x.hasAnswer = c.heads.Len() > 0
		c.heads.Reset()
		headBuffers.Put(c.heads)
		c.heads = nil
	}()
	for {
		response, err := x.readOneHead(request)
		if err != nil || !isInterim(response.StatusCode) {
			return response, err
		}
		if trace := httptrace.ContextClientTrace(request.Context()); trace != nil && trace.Got1xxResponse != nil {
			if err := trace.Got1xxResponse(response.StatusCode, textproto.MIMEHeader(response.Header)); err != nil {
				return nil, err
			}
		}
		if response.StatusCode == http.StatusContinue {
			x.tellBody(true)
		}
	}
}

func (x *exchange) readOneHead(request *http.Request) (*http.Response, error) {
	c := x.connection
	start := c.heads.Len() - c.reader.Buffered()
	response, err := http.ReadResponse(c.reader, request)
	if err != nil && c.heads.Len() >= maxAnswerHead { // a line that ends early looks malformed
		return nil, errLongHead
	}
	if err == nil && response.Close {
		restoreConnection(response.Header, c.heads.Bytes()[start:c.heads.Len()-c.reader.Buffered()])
	}
	return response, err
}

// restoreConnection puts the Connection header of a head back. net/http removes one that has "close", with the names
// of the other headers that must not be passed on.
func restoreConnection(header http.Header, head []byte) {
	const name = "Connection:"
	header.Del("Connection")
	for line := range bytes.Lines(head) {
		if len(line) > len(name) && bytes.EqualFold(line[:len(name)], []byte(name)) {
			header.Add("Connection", string(bytes.TrimSpace(line[len(name):])))
		}
	}
}

func isInterim(status int) bool { return status/100 == 1 && status != http.StatusSwitchingProtocols }

// Read implements io.Reader.
func (x *exchange) Read(p []byte) (int, error) {
	if x.isReleased {
		return 0, io.EOF
	}
	n, err := x.body.Read(p)
	if err == io.EOF { // a reader's own end is never wrapped
		x.release(true)
	}
	return n, err
}

// Close implements io.Closer. Unlike net/http's, it does not read the rest.
func (x *exchange) Close() error {
	if !x.isReleased {
		x.release(x.body == http.NoBody)
	}
	return nil
}

func (x *exchange) release(isComplete bool) {
	c := x.connection
	x.isReleased = true
	isOpen := x.keep()
	if !isOpen || !isComplete || !x.isReusable || x.idle == nil || !x.isWhollySent() {
		c.close()
		return
	}
	c.expireAfter(x.idleTime, x.answered, x.keepAlive)
	x.idle.put(c)
}

// isWhollySent reports whether all of the request has been sent. It waits a little for a body that is being sent.
func (x *exchange) isWhollySent() bool {
	if x.sent == nil {
		return !x.connection.isBroken.Load()
	}
	timeout := sentTimeout
	if x.isPrivate {
		timeout = privateSentTimeout
	}
	select {
	case err := <-x.sent:
		return err == nil && !x.connection.isBroken.Load()
	case <-time.After(timeout):
		return false
	}
}

// askingBody is the body of a request with "Expect: 100-continue".
type askingBody struct {
	io.ReadCloser
	wanted    <-chan bool // nil once it has waited
	isRefused atomic.Bool
}

// Read implements io.Reader.
func (b *askingBody) Read(p []byte) (int, error) {
	if b.wanted != nil {
		select {
		case isWanted := <-b.wanted:
			b.isRefused.Store(!isWanted)
		case <-time.After(continueTimeout):
		}
		b.wanted = nil
	}
	if b.isRefused.Load() {
		return 0, errBodyRefused
	}
	return b.ReadCloser.Read(p)
}

// upgraded is the server's end of a WebSocket. Its methods may be called at the same time.
type upgraded struct{ exchange *exchange }

// Read implements io.Reader.
func (u upgraded) Read(p []byte) (int, error) { return u.exchange.connection.reader.Read(p) }

// Write implements io.Writer.
func (u upgraded) Write(p []byte) (int, error) { return u.exchange.connection.conn.Write(p) }

// CloseWrite tells the server that the visitor has ended its side.
func (u upgraded) CloseWrite() error {
	if half, ok := u.exchange.connection.conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}

// Close implements io.Closer.
func (u upgraded) Close() error {
	u.exchange.keep()
	u.exchange.connection.close()
	return nil
}
