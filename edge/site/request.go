package site

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"

	"suodi/edge/answer"
)

const headerLoop = "Cdn-Loop"

// rewrite turns the visitor's request into the one for the origin. ReverseProxy has removed the headers that concern
// only one connection.
func (t *transfer) rewrite(r *httputil.ProxyRequest) {
	out := r.Out
	out.URL = urlOf(r.In.RequestURI)
	out.Host = t.pool.hostFor(t.passage)
	out.Trailer = nil // a proxy in front checks only headers
	if out.Body != nil {
		t.trip.upload = newUpload(out, &t.watchdog)
	}
	for name := range out.Header {
		if t.passage.Withholds(name) {
			delete(out.Header, name)
		}
	}
	// In a tunnel of another protocol, such as h2c, a visitor could send requests that no rule sees.
	if upgrade := out.Header.Get("Upgrade"); upgrade != "" && !strings.EqualFold(upgrade, "websocket") {
		out.Header.Del("Upgrade")
		out.Header.Del("Connection")
	}
	if out.Header["Upgrade"] != nil {
		moveWebSocketHeaders(out.Header, out.Header)
	}
	if left := t.passage.MaxForwards; left != "" {
		out.Header[answer.FieldMaxForwards] = []string{left}
	}
	client := []string{t.passage.Client.String()}
	out.Header["X-Forwarded-For"] = client
	out.Header["X-Real-Ip"] = client
	out.Header["X-Forwarded-Host"] = []string{t.passage.Host}
	out.Header["X-Forwarded-Proto"] = []string{t.passage.Scheme()}
	out.Header[headerLoop] = append(slices.Clip(r.In.Header[headerLoop]), t.origin.loopMark())
}

// webSocketHeaders have the spelling of RFC 6455, which is the only one that some servers and clients know, by their
// canonical names.
var webSocketHeaders = map[string]string{
	"Sec-Websocket-Accept":     "Sec-WebSocket-Accept",
	"Sec-Websocket-Extensions": "Sec-WebSocket-Extensions",
	"Sec-Websocket-Key":        "Sec-WebSocket-Key",
	"Sec-Websocket-Protocol":   "Sec-WebSocket-Protocol",
	"Sec-Websocket-Version":    "Sec-WebSocket-Version",
}

// moveWebSocketHeaders moves them to a header that net/http writes as it is, and gives them that spelling.
func moveWebSocketHeaders(to, from http.Header) {
	for canonical, spelled := range webSocketHeaders {
		if values := from[canonical]; values != nil {
			delete(from, canonical)
			to[spelled] = values
		}
	}
}

// hasLooped reports whether a request has been passed for this site before.
func (o *origin) hasLooped(header http.Header) bool {
	hasMark := func(marks string) bool { return strings.Contains(marks, o.loopMark()) }
	return slices.ContainsFunc(header[headerLoop], hasMark)
}

// urlOf returns the URL that net/http writes as the request target that the visitor sent.
func urlOf(target string) *url.URL {
	path, query, hasQuery := strings.Cut(withoutHost(target), "?")
	at := &url.URL{RawQuery: escape(query, isSpace), ForceQuery: hasQuery}
	if !strings.HasPrefix(path, "//") {
		at.Opaque = escape(path, isSpace)
		return at
	}
	// An opaque path that begins like this would be written as a host. A raw one is kept if it has nothing to escape.
	at.RawPath = escape(path, isOdd)
	at.Path, _ = url.PathUnescape(at.RawPath) // the server has refused broken escapes
	return at
}

// withoutHost returns the path and query of a request target, which may be in absolute form.
func withoutHost(target string) string {
	if strings.HasPrefix(target, "/") {
		return target
	}
	_, rest, _ := strings.Cut(target, "://")
	begin := strings.IndexAny(rest, "/?")
	if begin < 0 {
		return "/"
	}
	return "/" + strings.TrimPrefix(rest[begin:], "/")
}

// isSpace reports whether a byte would end the target in a request line. HTTP/2 lets visitors send one.
func isSpace(c byte) bool { return c <= ' ' }

// isOdd reports whether a byte makes net/url decode a path and encode it anew.
func isOdd(c byte) bool { return c <= ' ' || c >= 0x7f || strings.IndexByte("\"#<>\\^`{|}", c) >= 0 }

// escape percent-encodes some bytes of a text.
func escape(text string, isEscaped func(byte) bool) string {
	if !slices.ContainsFunc([]byte(text), isEscaped) {
		return text
	}
	var escaped []byte
	for _, c := range []byte(text) {
		if isEscaped(c) {
			escaped = fmt.Appendf(escaped, "%%%02X", c)
		} else {
			escaped = append(escaped, c)
		}
	}
	return string(escaped)
}
