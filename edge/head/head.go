// Package head reads the head of a visit as browsers and proxies usually send it: a whole GET of HTTP/1.1 without a
// body. It copies nearly nothing, and so takes less time than a reader of all HTTP. It declines whatever is unusual
// or wrong, and leaves it to the HTTP server; what it accepts, that reads in the same way. It must know nothing of
// connections or links.
package head

import (
	"bytes"

	"suodi/edge/answer"
)

// Head is the head of a request. It borrows from the bytes that it was read from.
type Head struct {
	Target, Host []byte
	// Headers have names in canonical form.
	Headers []answer.Header
	// Closes says that the client wants the connection closed after the response.
	Closes bool

	names []byte // those that were not sent in canonical form
	seen  single
}

// single is a set of the headers that a usual request has at most once.
type single uint8

const (
	host single = 1 << iota
	userAgent
	cookie
	connection
	contentLength
	contentType
)

const (
	method   = "GET "
	protocol = " HTTP/1.1"
	lineEnd  = "\r\n"
)

// Read reads the request that begins some bytes and returns its length, or 0 if it is incomplete or unusual.
func (h *Head) Read(received []byte) (length int) {
	*h = Head{Headers: h.Headers[:0], names: h.names[:0]}
	line, rest, isLine := cutLine(received)
	if !isLine || !h.readRequestLine(line) {
		return 0
	}
	for {
		line, rest, isLine = cutLine(rest)
		switch {
		case isLine && len(line) == 0 && h.seen&host != 0:
			return len(received) - len(rest)
		case !isLine || !h.readHeader(line):
			return 0
		}
	}
}

func (h *Head) readRequestLine(line []byte) (isUsual bool) {
	line, isGet := bytes.CutPrefix(line, []byte(method))
	target, isHTTP11 := bytes.CutSuffix(line, []byte(protocol))
	h.Target = target
	return isGet && isHTTP11 && bytes.HasPrefix(target, []byte("/")) && bytes.IndexByte(target, ' ') < 0
}

func (h *Head) readHeader(line []byte) (isUsual bool) {
	name, isCanonical := nameOf(line)
	if len(name) == 0 {
		return false
	}
	value := trimSpaces(line[len(name)+len(":"):])
	if !isCanonical {
		start := len(h.names)
		h.names = appendCanonical(h.names, name)
		name = h.names[start:]
	}
	h.Headers = append(h.Headers, answer.Header{Name: name, Value: value})
	return h.note(name, value)
}

// note takes note of the headers to which the HTTP server gives a meaning.
func (h *Head) note(name, value []byte) (isUsual bool) {
	switch string(name) {
	case "Host":
		h.Host = value
		return h.isFirst(host) && len(value) > 0
	case "User-Agent":
		return h.isFirst(userAgent) && len(value) > 0
	case "Content-Type":
		return h.isFirst(contentType) && len(value) > 0
	case "Cookie":
		return h.isFirst(cookie) && arePlainCookies(value)
	case "Connection":
		h.Closes = string(value) == "close"
		return h.isFirst(connection) && (h.Closes || bytes.EqualFold(value, []byte("keep-alive")))
	case "Content-Length":
		return h.isFirst(contentLength) && string(value) == "0"
	case "Transfer-Encoding", "Trailer":
		return false
	}
	return true
}

// isFirst notes a header, and reports whether it has not come before.
func (h *Head) isFirst(header single) bool {
	before := h.seen
	h.seen |= header
	return before&header == 0
}

// arePlainCookies reports whether the value of a Cookie header has the form to which the HTTP server would bring it.
func arePlainCookies(cookies []byte) bool {
	for pair := range bytes.SplitSeq(cookies, []byte("; ")) {
		if bytes.IndexByte(pair, '=') <= 0 || bytes.ContainsAny(pair, ` ;"\`) {
			return false
		}
	}
	return true
}
