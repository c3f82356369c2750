package answer

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

const (
	methodGet     = "GET"
	methodHead    = "HEAD"
	methodPost    = "POST"
	methodConnect = "CONNECT"
)

// maxHost is the longest Host header in bytes: a domain name and a port.
const maxHost = 260

// readKey reads domain and slug from the request, and answers requests that name no link.
func (v *visit) readKey() flow {
	request := v.request
	switch string(request.Method) {
	case methodGet, methodHead:
	case methodPost:
		v.post = true
	default:
		if !isPassable(request.Method) || !v.takesAnyMethod() {
			return v.refuseMethod()
		}
		v.post = true
	}
	if request.Unsupported {
		return v.showBadRequest(statusBadRequest)
	}
	if len(request.Target) > MaxTarget {
		return v.showBadRequest(statusTargetTooLong)
	}
	if !isPath(request.Target) && !request.relativize() { // such as "*"
		return v.showBadRequest(statusBadRequest)
	}
	host, valid := normalizeHost(v.buffers.host[:], request.Host)
	if !valid {
		return v.showBadRequest(statusBadRequest)
	}
	if v.routing == nil {
		return v.showUnavailable(outcomeEmptyEdge)
	}
	v.domain = v.routing.domainOf(host)
	if v.domain.movedTo != nil && v.hasMoved(host) {
		return v.redirectForGood(string(v.domain.movedTo.url), outcomeMoved)
	}
	if v.domain.httpsUntil != 0 && v.needsHTTPS(host) {
		return v.redirectForGood("https://"+string(host)+v.httpsPort(), outcomeToHTTPS)
	}
	return v.readTarget()
}

// isPassable reports whether an origin may get a method. It must be a token (RFC 9110, 5.6.2), which HTTP/2 does not
// ensure: after a space, the origin would read a target that no rule has seen.
func isPassable(method []byte) bool {
	isOdd := func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`"(),/:;<=>?@[\]{}`, r) }
	return len(method) > 0 && string(method) != methodConnect && !bytes.ContainsFunc(method, isOdd)
}

// readTarget reads slug and query of a request whose domain is known, and answers the paths that name no link.
func (v *visit) readTarget() flow {
	path, query := cutAt(v.request.Target, '?')
	if query != nil {
		v.query = query[1:]
	}
	if v.domain.forms != nil && v.findOldAddress() {
		return proceed
	}
	if string(path) == "/" {
		return v.findVacancy(vacancyRoot)
	}
	if v.post && string(path) == pathSale {
		return v.answerPostedSale()
	}
	if v.isUnwantedFile(path) {
		return v.offerFileToFilters()
	}
	if v.answerReserved(path) == proceed {
		return v.readSlug(path)
	}
	if v.post {
		v.response.reset()
		return v.refuseMethod()
	}
	return stop
}

// isHead reports whether the visitor asks only for the headers.
func (v *visit) isHead() bool { return string(v.request.Method) == methodHead }

// relativize turns a target in absolute form, as clients send it to proxies, into a path and a host, which replaces
// the header's (RFC 9112, 3.2.2). It reports whether the target had that form.
func (r *Request) relativize() bool {
	scheme, rest, found := bytes.Cut(r.Target, []byte("://"))
	if !found || !bytes.EqualFold(scheme, []byte("http")) && !bytes.EqualFold(scheme, []byte("https")) {
		return false
	}
	end := bytes.IndexAny(rest, "/?")
	if end < 0 {
		end = len(rest)
	}
	r.Host, r.Target = rest[:end], rest[end:]
	if !bytes.HasPrefix(r.Target, []byte{'/'}) {
		r.Target = append([]byte{'/'}, r.Target...)
	}
	return true
}

// notInHost are the visible characters that no host has.
var notInHost = byteSet{'/': true, '\\': true, '@': true, '?': true, '#': true, '<': true, '>': true, '"': true}

// normalizeHost writes a Host header into room, in lower case and without a port.
func normalizeHost(room, header []byte) (host []byte, valid bool) {
	if len(header) == 0 || len(header) > len(room) {
		return nil, false
	}
	host = room[:len(header)]
	isIPv6 := header[0] == '['
	end := len(header)
	for i, c := range header {
		switch {
		case 'a' <= c && c <= 'z': // most are
		case 'A' <= c && c <= 'Z':
			c += 'a' - 'A'
		case c == ' ', isControl(c), notInHost[c]:
			return nil, false
		case c == ':' && end == len(header) && !isIPv6:
			end = i
		case c == ']':
			end = i + 1
		}
		host[i] = c
	}
	if end > 1 && host[end-1] == '.' { // the same host, fully qualified
		end--
	}
	if end == 0 || isIPv6 && host[end-1] != ']' {
		return nil, false
	}
	return host[:end], true
}

// readSlug reads the slug of a path.
func (v *visit) readSlug(path []byte) flow {
	if !isOrdinaryPath(path) {
		return v.findVacancy(vacancyDotPath)
	}
	encoded := path[1:]
	if !v.domain.isLiteral {
		encoded = withoutBreaks(path)[1:]
	}
	slug, valid := decodeSlug(v.buffers.decodedPath[:0], encoded)
	if valid && slug == nil && v.domain.hasPrefixes { // it is longer than any slug, but may be a path below one
		slug, valid = decodeSlug(make([]byte, 0, MaxTarget), encoded)
	}
	if !valid && v.domain.site == nil { // a site's paths may be in any encoding
		return v.showBadRequest(statusBadRequest)
	}
	if slug == nil {
		return v.findVacancy(vacancyLong)
	}
	if v.domain.isLiteral && string(v.query) != cardQuery {
		v.slug = slug
		_, v.slashed = cutLast(slug, '/')
		return proceed
	}
	slug, v.preview = cutLast(slug, '+')
	v.slug, v.slashed = cutLast(slug, '/') // some apps write links with one
	return proceed
}

// cutLast returns a slug without a character at its end, unless that is all of it.
func cutLast(slug []byte, last byte) (before []byte, found bool) {
	if len(slug) > 1 && slug[len(slug)-1] == last {
		return slug[:len(slug)-1], true
	}
	return slug, false
}

// withoutBreaks returns a path without the encoded line breaks and tabs at its end, which are pasted with an address.
func withoutBreaks(path []byte) []byte {
	const escapeSize = len("%0A")
	for len(path) > escapeSize {
		end := len(path) - escapeSize
		switch string(path[end:]) {
		case "%09", "%0A", "%0a", "%0D", "%0d":
			path = path[:end]
		default:
			return path
		}
	}
	return path
}

// decodeSlug percent-decodes a path into room and normalizes it to NFC. A path with broken escapes, control characters
// or invalid UTF-8 is not valid. The slug is nil if the path does not fit room, which is larger than any slug.
func decodeSlug(room, path []byte) (slug []byte, valid bool) {
	var allBits byte
	fits := true
	for i := 0; i < len(path); i++ {
		c := path[i]
		if c == '%' {
			c, valid = decodeEscape(path[i:])
			if !valid {
				return nil, false
			}
			i += 2
		}
		if isControl(c) {
			return nil, false
		}
		allBits |= c
		if len(room) < cap(room) {
			room = append(room, c)
		} else {
			fits = false
		}
	}
	switch {
	case !fits:
		return nil, true
	case allBits < utf8.RuneSelf: // it is ASCII
		return room, true
	case !utf8.Valid(room):
		return nil, false
	case !norm.NFC.IsNormal(room):
		return norm.NFC.Append(nil, room...), true
	}
	return room, true
}

// shortURL returns a request target at the domain's own address. It is valid until the next call.
func (v *visit) shortURL(target []byte) []byte {
	url := append(v.buffers.shortURL[:0], v.domain.baseURL...)
	v.buffers.shortURL = append(url, target...)
	return v.buffers.shortURL
}
