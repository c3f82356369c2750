package edge

import (
	"bufio"
	"bytes"
	"net"
	"os"

	"github.com/valyala/fasthttp"

	"suodi/control/protocol/link"
	"suodi/edge/wire/ring"
	"suodi/wasm"
)

// onLoop answers visits on a loop's own goroutine, which receives and sends for all of its
// connections: most visits take a microsecond or two, less than waking another goroutine. It leaves
// to the HTTP server every request that is not a whole GET in one piece, and every visit that may
// wait or take long; see mayTakeLong. What bounds the time that one visit can hold the others is the
// fuel of a filter that has been brief so far, once for each in the chain: 0.03 to 0.8 ms were measured,
// the most for code that keeps waiting for memory. A part of the link table that is not in memory has to
// be read from the disk.
type onLoop struct {
	server *Server
	loop   int // its number
	ctx    fasthttp.RequestCtx
	in     bytes.Reader
	reader *bufio.Reader
	host   []byte // the last valid Host header
	served bool   // the last visit is answered

	plain []byte        // the head of a plain redirect without its last line; empty: none
	heads map[int]*head // of redirects, by status
}

// head is the beginning of a response.
type head struct {
	made int64 // in Unix seconds: it has a date
	text []byte
}

func (s *Server) newOnLoop(loop int) ring.Answerer {
	o := &onLoop{server: s, loop: loop, heads: map[int]*head{}}
	o.reader = bufio.NewReaderSize(&o.in, maxHead)
	return o
}

// maxAnswers is how many bytes of responses may wait for a client before the next is left to the HTTP
// server, which waits with it.
const maxAnswers = 16 << 10

var (
	beginOfGet      = []byte("GET /")
	beginOfReserved = []byte("GET /.") // these may store something
)

// Answer implements ring.Answerer.
func (o *onLoop) Answer(conn net.Conn, received, out []byte) (response []byte, answered int, closing bool) {
	o.in.Reset(received)
	o.reader.Reset(&o.in)
	for answered < len(received) && !closing && len(out) < maxAnswers {
		if rest := received[answered:]; !bytes.HasPrefix(rest, beginOfGet) || bytes.HasPrefix(rest, beginOfReserved) {
			break
		}
		o.ctx.Request.Reset()
		o.ctx.Response.Reset()
		o.plain = o.plain[:0]
		header := &o.ctx.Request.Header
		if err := header.Read(o.reader); err != nil || !o.isSimple(header) {
			break
		}
		o.ctx.Init2(conn, nil, false)
		if !o.serveAtOnce() {
			break
		}
		answered = len(received) - o.in.Len() - o.reader.Buffered()
		closing = o.ctx.Response.ConnectionClose() || header.ConnectionClose() || o.server.stopping.Load()
		out = o.append(out, closing)
	}
	return out, answered, closing
}

// Dismiss implements ring.Answerer.
func (o *onLoop) Dismiss(conn net.Conn, out []byte) (response []byte) {
	o.ctx.Request.Reset()
	o.ctx.Response.Reset()
	o.plain = o.plain[:0]
	o.ctx.Init2(conn, nil, false)
	o.server.refuseRequest(&o.ctx, errNothingSent)
	return o.append(out, true)
}

var errNothingSent = &net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded}

// isSimple reports whether a request has no body.
func (o *onLoop) isSimple(header *fasthttp.RequestHeader) bool {
	if !header.IsHTTP11() || header.ContentLength() > 0 || header.ContentLength() == chunked {
		return false
	}
	host := header.Host()
	if len(o.host) > 0 && bytes.Equal(host, o.host) {
		return true
	}
	var uri fasthttp.URI
	if uri.Parse(host, header.RequestURI()) != nil {
		return false
	}
	o.host = append(o.host[:0], host...)
	return true
}

// redirect answers with a redirect that needs nothing but these, as most do.
func (o *onLoop) redirect(status int, target, cache []byte) {
	h := o.heads[status]
	if h == nil {
		h = &head{}
		o.heads[status] = h
	}
	if now := o.ctx.Time().Unix(); h.made != now {
		var header fasthttp.ResponseHeader
		header.SetStatusCode(status)
		setDefaults(&header, 0)
		h.made, h.text = now, append(h.text[:0], bytes.TrimSuffix(header.AppendBytes(nil), lineEnd)...)
	}
	b := append(append(append(o.plain[:0], h.text...), headerLocation...), ": "...)
	b = append(append(append(append(b, target...), lineEnd...), headerCacheControl...), ": "...)
	o.plain = append(append(b, cache...), lineEnd...)
}

var (
	lineEnd   = []byte("\r\n")
	lineClose = []byte("Connection: close\r\n")
)

func setDefaults(header *fasthttp.ResponseHeader, length int) {
	header.SetNoDefaultContentType(true)
	header.SetServer(serverName)
	header.SetContentLength(length)
}

// append appends the response as the HTTP server writes it.
func (o *onLoop) append(out []byte, closing bool) []byte {
	if len(o.plain) > 0 {
		out = append(out, o.plain...)
		if closing {
			out = append(out, lineClose...)
		}
		return append(out, lineEnd...)
	}
	response := &o.ctx.Response
	header, body := &response.Header, response.Body()
	setDefaults(header, len(body))
	if closing {
		header.SetConnectionClose()
	}
	out = append(out, header.AppendBytes(out[len(out):])...)
	return append(out, body...)
}

// serveAtOnce serves a visit unless it may take long. Then nothing has happened yet.
func (o *onLoop) serveAtOnce() (served bool) {
	slot := o.server.host.TryAcquire(4 * o.loop)
	if slot == nil {
		return false
	}
	o.serveIn(slot)
	return o.served
}

func (o *onLoop) serveIn(slot *wasm.Slot) {
	v := &o.server.visits[slot.Index]
	why := v.begin(o.server, &o.ctx, slot, nil)
	v.onLoop = o
	defer v.end() // which sets served: afterwards v belongs to others
	v.declined = len(why) > 0 || v.claims.expects || v.mayTakeLong()
	if !v.declined && v.answer == answerNone && v.checkRate() {
		v.take(afterLink)
	}
}

// mayTakeLong takes the first steps of a visit, which have no effects but an answer, and reports
// whether the others may wait, or take longer than other connections should.
func (v *visitState) mayTakeLong() bool {
	if !v.readKey() || !v.lookUp() {
		return v.server.rates != rates{} // they come first
	}
	if !v.chain.IsBrief() || len(v.domain.filters) > 0 || v.record.HasFilters() {
		return true
	}
	if !v.slowPath {
		return false
	}
	quota, _ := v.record.Quota()
	_, live := v.record.LiveCode()
	_, links := v.record.Page()
	return v.preview || quota > 0 || live || links || v.record.PasswordHash() != nil || v.record.Routes().Needs()&link.NeedNumber != 0
}
