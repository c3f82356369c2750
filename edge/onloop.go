package edge

import (
	"bytes"
	"net"
	"os"
	"time"

	"github.com/valyala/fasthttp"

	"suodi/edge/head"
	"suodi/edge/limit"
)

// onLoop is the door of a loop of io_uring. It answers visits on the loop's own goroutine, which receives and sends for
// all of its connections: most visits take a microsecond or two, less than waking another goroutine. It leaves to the
// HTTP server every request that package head declines, and every visit that answer.Answerer.AnswerAtOnce
// declines.
type onLoop struct {
	server *Server
	exchange

	head      head.Head
	validHost []byte // the last valid Host header

	encoder       fasthttp.Response     // encodes responses as the HTTP server does
	redirectHeads map[int]*redirectHead // by status
}

// redirectHead is what all plain redirects with a status begin with during one second: it has a date.
type redirectHead struct {
	second int64 // Unix time
	text   []byte
}

// slotsPerLoop spreads the loops over the slots that visits run in.
const slotsPerLoop = 4

func (s *Server) newOnLoop(loop int) *onLoop {
	o := &onLoop{server: s, redirectHeads: map[int]*redirectHead{}}
	o.request.Method = []byte(fasthttp.MethodGet)
	o.request.Affinity = uint64(slotsPerLoop * loop)
	return o
}

// maxUnsent is how many bytes of responses may wait for a client before the next is left to the HTTP server, which
// waits with it.
const maxUnsent = 16 << 10

const lineEnd = "\r\n"

// Answer implements ring.Answerer.
func (o *onLoop) Answer(conn net.Conn, received, out []byte) (response []byte, answered int, closing bool) {
	o.request.Peer = limit.AddressOf(conn.RemoteAddr())
	for !closing && len(out) < maxUnsent && answered < len(received) {
		length := o.head.Read(received[answered:])
		if length == 0 || length > maxHead || !o.hasValidHost() {
			break
		}
		o.request.Host, o.request.Target, o.request.Headers = o.head.Host, o.head.Target, o.head.Headers
		o.request.Received = time.Now()
		if !o.server.answerer.AnswerAtOnce(&o.request, &o.response) {
			break
		}
		answered += length
		closing = o.head.Closes || o.server.leaving.Load() || o.server.stopping.Load()
		if o.response.IsBareRedirect {
			out = o.appendRedirect(out, closing)
		} else {
			o.encoder.Reset()
			writeResponse(&o.encoder, &o.response)
			out = o.appendEncoded(out, closing)
		}
	}
	return out, answered, closing
}

var errNothingSent = &net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded}

// Dismiss implements ring.Answerer.
func (o *onLoop) Dismiss(_ net.Conn, out []byte) (response []byte) {
	o.server.refuseRequest(&o.encoder, errNothingSent)
	return o.appendEncoded(out, true)
}

// hasValidHost reports whether the HTTP server would accept the request's host.
func (o *onLoop) hasValidHost() bool {
	host := o.head.Host
	if len(o.validHost) > 0 && bytes.Equal(host, o.validHost) {
		return true
	}
	var uri fasthttp.URI
	if uri.Parse(host, o.head.Target) != nil {
		return false
	}
	o.validHost = append(o.validHost[:0], host...)
	return true
}

// appendRedirect appends a plain redirect as the HTTP server would write it, but faster.
func (o *onLoop) appendRedirect(out []byte, closing bool) []byte {
	out = append(out, o.redirectHead()...)
	for i := range o.response.Fields {
		field := &o.response.Fields[i]
		out = append(out, field.Name...)
		out = append(out, ": "...)
		out = append(out, field.Value...)
		out = append(out, lineEnd...)
	}
	if closing {
		out = append(out, "Connection: close"+lineEnd...)
	}
	return append(out, lineEnd...)
}

// redirectHead returns the status line of the response and the headers that the HTTP server would add.
func (o *onLoop) redirectHead() []byte {
	status := o.response.Status
	kept := o.redirectHeads[status]
	if kept == nil {
		kept = &redirectHead{}
		o.redirectHeads[status] = kept
	}
	if second := o.request.Received.Unix(); kept.second != second {
		var header fasthttp.ResponseHeader
		header.SetStatusCode(status)
		setDefaults(&header, 0)
		kept.second = second
		kept.text = bytes.TrimSuffix(header.AppendBytes(kept.text[:0]), []byte(lineEnd))
	}
	return kept.text
}

// appendEncoded appends the response in the encoder as the HTTP server would write it.
func (o *onLoop) appendEncoded(out []byte, closing bool) []byte {
	header, body := &o.encoder.Header, o.encoder.Body()
	setDefaults(header, len(body))
	if closing {
		header.SetConnectionClose()
	}
	out = append(out, header.AppendBytes(out[len(out):])...) // AppendBytes overwrites what it is given
	return append(out, body...)
}

// setDefaults sets what the HTTP server sets in every response.
func setDefaults(header *fasthttp.ResponseHeader, bodyLength int) {
	header.SetNoDefaultContentType(true)
	if len(header.Server()) == 0 { // a domain may have its own
		header.SetServer(serverName)
	}
	header.SetContentLength(bodyLength)
}
