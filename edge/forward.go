package edge

import (
	"bytes"
	"unicode/utf8"

	"suodi/control/protocol/link"
)

// sourceKey is the query key that names where a link was posted, such as on which
// poster. It is recorded with the click and not forwarded.
const sourceKey = "_s"

// maxSource is the longest source in bytes.
const maxSource = 32

// forwarding is what a link adds to its targets.
type forwarding struct {
	mode    link.QueryMode
	utm     []byte // an encoded query
	query   []byte // the visitor's, as received
	subpath []byte // of the path, below the slug, as received; checked by isSafeSubpath
	slash   bool   // the visitor's path ends in one, and the link forwards paths
}

// append appends a visit's target. The scheme and host of base stay unchanged,
// whatever the visitor sent: additions follow them, encoded. The fragment stays at the
// end.
func (f *forwarding) append(dst, base []byte) []byte {
	if isApp(base) { // apps only know their own parameters, some of which are tickets
		f = &forwarding{subpath: f.subpath}
	}
	base, fragment := cutAt(base, '#')
	path, own := cutAt(base, '?')
	dst = append(dst, path...)
	switch {
	case !bytes.Contains(path, []byte("://")):
	case len(f.subpath) > 0:
		dst = f.appendSubpath(dst)
	case f.slash && dst[len(dst)-1] != '/': // relative links of the page depend on it
		dst = append(dst, '/')
	}
	visitors := f.query
	if f.mode == link.QueryOff {
		visitors = nil
	}
	q := queryWriter{dst: dst}
	if own != nil {
		q.begin()
		own = own[1:]
	}
	if len(f.utm) == 0 && (f.mode != link.QueryVisitorWins || len(visitors) == 0) {
		q.dst, q.filled = append(q.dst, own...), len(own) > 0
	} else {
		for p := (params{rest: own}); p.next(); {
			if !hasParam(f.utm, p.name()) && (f.mode != link.QueryVisitorWins || !hasParam(visitors, p.name())) {
				q.add(p.param)
			}
		}
	}
	for p := (params{rest: f.utm}); p.next(); {
		if f.mode != link.QueryVisitorWins || !hasParam(visitors, p.name()) {
			q.add(p.param)
		}
	}
	for p := (params{rest: visitors}); p.next(); {
		if len(p.param) == 0 || sameName(p.name(), []byte(sourceKey)) {
			continue
		}
		if f.mode != link.QueryLinkWins || !hasParam(own, p.name()) && !hasParam(f.utm, p.name()) {
			q.addEncoded(p.param)
		}
	}
	return append(q.dst, fragment...)
}

// appendSubpath appends the part of the path below the slug to a destination's path,
// byte for byte, escaping only what is invalid in a URL.
func (f *forwarding) appendSubpath(dst []byte) []byte {
	if dst[len(dst)-1] != '/' {
		dst = append(dst, '/')
	}
	return appendPercent(dst, f.subpath, &pathSafe)
}

// isSafeSubpath reports whether the part of a path below the slug may be appended to a
// destination's path: it must not lead upwards, even on servers that treat a backslash
// as a slash or cut segments at semicolons.
func isSafeSubpath(rest []byte) bool {
	if bytes.IndexByte(rest, '\\') >= 0 {
		return false
	}
	for segment := range bytes.SplitSeq(rest, []byte{'/'}) {
		segment, _, _ = bytes.Cut(segment, []byte{';'})
		if string(segment) == "." || string(segment) == ".." {
			return false
		}
	}
	return true
}

// cutAt cuts before the first c; from is nil when there is none.
func cutAt(b []byte, c byte) (before, from []byte) {
	if at := bytes.IndexByte(b, c); at >= 0 {
		return b[:at], b[at:]
	}
	return b, nil
}

// queryWriter appends parameters to a URL.
type queryWriter struct {
	dst    []byte
	begun  bool // the question mark was written
	filled bool // a parameter was written
}

func (q *queryWriter) begin() {
	if !q.begun {
		q.dst, q.begun = append(q.dst, '?'), true
	}
}

func (q *queryWriter) separate() {
	q.begin()
	if q.filled {
		q.dst = append(q.dst, '&')
	}
	q.filled = true
}

func (q *queryWriter) add(param []byte) {
	q.separate()
	q.dst = append(q.dst, param...)
}

func (q *queryWriter) addEncoded(param []byte) {
	q.separate()
	q.dst = appendPercent(q.dst, param, &querySafe)
}

// params iterates over the parameters of an encoded query.
type params struct{ rest, param []byte }

func (p *params) next() bool {
	if len(p.rest) == 0 {
		return false
	}
	p.param, p.rest, _ = bytes.Cut(p.rest, []byte{'&'})
	return true
}

func (p *params) name() []byte {
	name, _, _ := bytes.Cut(p.param, []byte{'='})
	return name
}

// hasParam reports whether an encoded query has a parameter of a name.
func hasParam(query, name []byte) bool {
	for p := (params{rest: query}); p.next(); {
		if sameName(p.name(), name) {
			return true
		}
	}
	return false
}

// sameName compares names after decoding them.
func sameName(a, b []byte) bool {
	for len(a) > 0 && len(b) > 0 {
		var x, y byte
		x, a = decodeByte(a)
		if y, b = decodeByte(b); x != y {
			return false
		}
	}
	return len(a) == len(b)
}

// decodeByte decodes the first byte of a form-encoded text.
func decodeByte(s []byte) (c byte, rest []byte) {
	switch {
	case s[0] == '+':
		return ' ', s[1:]
	case s[0] == '%' && len(s) > 2 && unhex(s[1]) < 16 && unhex(s[2]) < 16:
		return unhex(s[1])<<4 | unhex(s[2]), s[3:]
	}
	return s[0], s[1:]
}

// placement returns the source that the visitor's query names, decoded into room; nil
// if there is no valid one.
func placement(room, query []byte) []byte { return parameter(room, query, sourceKey) }

// parameter returns a parameter of a query, decoded into room; nil if there is none, or none that is a short text.
func parameter(room, query []byte, name string) []byte {
	for p := (params{rest: query}); p.next(); {
		if !sameName(p.name(), []byte(name)) {
			continue
		}
		_, value, _ := bytes.Cut(p.param, []byte{'='})
		source := room[:0]
		for len(value) > 0 {
			var c byte
			if c, value = decodeByte(value); c < ' ' || c == 0x7f || len(source) == maxSource {
				return nil
			}
			source = append(source, c)
		}
		if len(source) == 0 || !utf8.Valid(source) {
			return nil
		}
		return source
	}
	return nil
}

// byteSet is a set of bytes.
type byteSet [256]bool

func newByteSet(chars string) (s byteSet) {
	for c := range 256 {
		s[c] = c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9'
	}
	for _, c := range []byte(chars) {
		s[c] = true
	}
	return s
}

// The bytes that need no escaping in each part of a URL (RFC 3986, appendix A). Paths
// and queries are already encoded, except for invalid bytes.
var (
	pathSafe  = newByteSet("-._~!$&'()*+,;=:@/%[]{}|^`")
	querySafe = newByteSet("-._~!$&'()*+,;=:@/?%[]{}|^`")
	valueSafe = newByteSet("-._~")
)

// appendPercent appends s, percent-encoding the bytes that are not in a set.
func appendPercent(dst, s []byte, safe *byteSet) []byte {
	const hex = "0123456789ABCDEF"
	for _, c := range s {
		if safe[c] {
			dst = append(dst, c)
		} else {
			dst = append(dst, '%', hex[c>>4], hex[c&15])
		}
	}
	return dst
}
