package edge

import (
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"suodi/edge/answer"
	"suodi/edge/limit"
	"suodi/edge/site"
)

// siteVisit is one request at the door for sites. It implements site.Visit.
type siteVisit struct {
	exchange
	door     *siteDoor
	conn     *siteConn
	writer   http.ResponseWriter
	received *http.Request
	instead  *answer.Response // of the origin's 404 or 410; nil: none
	isBroken bool             // its body has not been read to its end, and never will be
	isLast   bool             // its connection is not worth its memory
}

// readHead fills in the request as package answer has it.
func (v *siteVisit) readHead(conn *siteConn) {
	r := v.received
	size := len(r.Method) + len(r.Host) + len(r.RequestURI)
	for name, values := range r.Header {
		for _, value := range values {
			size += len(name) + len(value) + len("; ")
		}
	}
	room := make([]byte, 0, size) // one allocation for all texts
	keep := func(text string) []byte {
		room = append(room, text...)
		return room[len(room)-len(text) : len(room) : len(room)]
	}
	v.request = answer.Request{
		Method:      keep(r.Method),
		Host:        keep(r.Host),
		Target:      keep(r.RequestURI),
		Headers:     make([]answer.Header, 0, len(r.Header)),
		Protocol:    r.Proto,
		Unsupported: r.ProtoMajor != 1 && !conn.isTLS,
		Peer:        limit.AddressOf(conn.RemoteAddr()),
		TLS:         conn.isTLS,
		Received:    time.Now(),
		Affinity:    conn.affinity,
	}
	for name, values := range r.Header {
		if name == "Cookie" {
			values = []string{strings.Join(values, "; ")}
		}
		for _, value := range values {
			v.request.Headers = append(v.request.Headers, answer.Header{Name: keep(name), Value: keep(value)})
		}
	}
	if r.ContentLength != 0 {
		v.request.ReadBody = v.readForm
	}
}

// readForm returns the body that a site's link has asked for; nil if it is too large or does not arrive.
func (v *siteVisit) readForm() []byte {
	body, err := v.readBody(maxPost)
	if err != nil {
		return nil
	}
	return body
}

// readShortBody reads the body for a domain without an origin, within the limits of fasthttp's door. If it cannot, it
// refuses the request.
func (v *siteVisit) readShortBody() (isRead bool) {
	most := int64(maxBody)
	if v.received.Method == http.MethodPost {
		most = maxPost
	}
	body, err := v.readBody(most)
	if err != nil {
		v.isBroken = true
		v.refuse(v.door.server.countUnreadable(err))
		return false
	}
	v.request.Body, v.request.ReadBody = body, nil
	return true
}

func (v *siteVisit) readBody(most int64) ([]byte, error) {
	v.limitReading()
	return io.ReadAll(http.MaxBytesReader(v.writer, v.received.Body, most))
}

// limitReading bounds the time for the body of a request that the edge answers itself.
func (v *siteVisit) limitReading() {
	deadline := time.Now().Add(v.door.server.config.ReadTimeout)
	_ = http.NewResponseController(v.writer).SetReadDeadline(deadline) // if it fails, so does reading
}

// refuse answers a request that no visit has seen.
func (v *siteVisit) refuse(status int) {
	v.door.server.answerer.Refuse(status, &v.response)
	v.send(&v.response)
}

// send sends one of the edge's own answers.
func (v *siteVisit) send(response *answer.Response) {
	if v.received.ContentLength != 0 { // net/http reads the rest of a short body
		v.limitReading()
	}
	deadline := time.Now().Add(v.door.server.config.WriteTimeout)
	_ = http.NewResponseController(v.writer).SetWriteDeadline(deadline) // if it fails, so does writing
	header := v.writer.Header()
	clear(header)
	for i := range response.Fields {
		field := &response.Fields[i]
		header[field.Name] = append(header[field.Name], string(field.Value))
	}
	if header["Server"] == nil {
		header.Set("Server", serverName)
	}
	if len(response.Body) > 0 { // else net/http knows when to say so
		header.Set("Content-Length", strconv.Itoa(len(response.Body)))
	}
	if v.IsLast() {
		header.Set("Connection", "close")
	}
	v.writer.WriteHeader(response.Status)
	_, _ = v.writer.Write(response.Body) // the visitor may have gone
}

// Response implements site.Visit.
func (v *siteVisit) Response() *answer.Response { return &v.response }

// Caller implements site.Visit.
func (v *siteVisit) Caller() *site.Caller { return &v.conn.caller }

// IsLast implements site.Visit. A proxy in front may disagree about where a chunked request ends, or one of HTTP/1.0,
// whose Transfer-Encoding net/http ignores: see closeAfterChunked.
func (v *siteVisit) IsLast() bool {
	r, server := v.received, v.door.server
	isAmbiguous := len(r.TransferEncoding) > 0 || !r.ProtoAtLeast(1, 1)
	isUnwanted := v.isBroken || v.isLast
	isCrowded := server.origins.IsCrowded(v.door.open.Load())
	isEnding := server.leaving.Load() || server.stopping.Load()
	return isAmbiguous || isUnwanted && r.ProtoMajor == 1 || isCrowded || isEnding
}

// MakeLast implements site.Visit.
func (v *siteVisit) MakeLast() { v.isLast = true }

// AnswerMissing implements site.Visit.
func (v *siteVisit) AnswerMissing() (status int, replaces bool) {
	instead := &answer.Response{}
	v.door.whileAnswering(func() { replaces = v.door.server.answerer.AnswerMissing(&v.request, instead) })
	if replaces {
		v.instead = instead
	}
	return instead.Status, replaces
}

// End implements site.Visit.
func (v *siteVisit) End(status int, isSent bool) {
	answerer := v.door.server.answerer
	v.isBroken = v.received.ContentLength != 0 // the origin may have read a part
	switch {
	case v.instead != nil: // that visit is in the access log
		v.send(v.instead)
	case isSent:
		answerer.EndPassage(&v.response.Passage, status)
	default:
		answerer.ShowNotPassed(&v.request, &v.response, status)
		v.send(&v.response)
	}
}
