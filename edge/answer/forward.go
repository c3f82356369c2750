package answer

import (
	"bytes"

	"suodi/control/protocol/link"
	"suodi/edge/click"
)

// forwarding is what a link adds to its targets.
type forwarding struct {
	mode    link.QueryMode
	utm     []byte // an encoded query
	query   []byte // the visitor's, as it was sent
	subpath []byte // the path below the slug, as it was sent; checked by isSafeSubpath
	slash   bool   // the visitor's path ends in one, and the link forwards paths
}

// appendTarget appends a target with the additions. Its scheme and host stay unchanged, whatever the visitor sent: the
// additions follow them, encoded. The fragment stays at the end.
func (f *forwarding) appendTarget(dst, target []byte) []byte {
	if opensApp(target) { // apps know only their own parameters, some of which are tickets
		f = &forwarding{subpath: f.subpath}
	}
	target, fragment := cutAt(target, '#')
	path, ownQuery := cutAt(target, '?')
	start := len(dst)
	dst = append(dst, path...)
	switch {
	case isPath(path):
		dst = f.appendSubpath(dst)
		dst = dst[:start+len(withOneSlash(dst[start:]))]
	case bytes.Contains(path, []byte("://")):
		dst = f.appendSubpath(dst)
	}
	dst = f.appendQuery(dst, ownQuery)
	return append(dst, fragment...)
}

// appendSubpath appends the path below the slug to a target's path, byte for byte, escaping only what is invalid in a
// URL. A slash at the end is kept, because the relative links of a page depend on it.
func (f *forwarding) appendSubpath(dst []byte) []byte {
	if len(f.subpath) == 0 && !f.slash {
		return dst
	}
	if dst[len(dst)-1] != '/' {
		dst = append(dst, '/')
	}
	return appendPercent(dst, f.subpath, &pathSafe)
}

// appendQuery appends the target's own query, which begins with its question mark or is nil, then the UTM parameters,
// which replace those of the same name, then the visitor's.
func (f *forwarding) appendQuery(dst, own []byte) []byte {
	query := queryWriter{url: dst}
	if own != nil {
		query.begin()
		own = own[1:]
	}
	var overriding []byte // the parameters that replace the link's
	if f.mode == link.QueryVisitorWins {
		overriding = f.query
	}
	if len(f.utm) == 0 && len(overriding) == 0 {
		if len(own) > 0 {
			query.add(own)
		}
	} else {
		query.addExcept(own, f.utm, overriding)
		query.addExcept(f.utm, overriding, nil)
	}
	if f.mode != link.QueryOff {
		f.addVisitors(&query, own)
	}
	return query.url
}

// addVisitors adds the visitor's parameters. The placement is recorded with the click and not forwarded.
func (f *forwarding) addVisitors(query *queryWriter, own []byte) {
	for p := parametersOf(f.query); p.next(); {
		name := p.name()
		switch {
		case len(p.pair) == 0, sameName(name, []byte(click.PlacementKey)):
		case f.mode == link.QueryLinkWins && (hasParameter(own, name) || hasParameter(f.utm, name)):
		default:
			query.separate()
			query.url = appendPercent(query.url, p.pair, &querySafe)
		}
	}
}

// isSafeSubpath reports whether the path below a slug may be appended to a destination's path. It must not lead
// upwards, even on servers that treat a backslash as a slash or cut segments at semicolons.
func isSafeSubpath(subpath []byte) bool {
	if bytes.IndexByte(subpath, '\\') >= 0 {
		return false
	}
	for segment := range bytes.SplitSeq(subpath, []byte{'/'}) {
		segment, _ = cutAt(segment, ';')
		if string(segment) == "." || string(segment) == ".." {
			return false
		}
	}
	return true
}

// queryWriter appends parameters to a URL.
type queryWriter struct {
	url    []byte
	begun  bool // the question mark has been written
	filled bool // a parameter has been written
}

func (q *queryWriter) begin() {
	if !q.begun {
		q.url = append(q.url, '?')
		q.begun = true
	}
}

// separate writes what must precede the next parameter.
func (q *queryWriter) separate() {
	q.begin()
	if q.filled {
		q.url = append(q.url, '&')
	}
	q.filled = true
}

// add adds parameters as they are.
func (q *queryWriter) add(encoded []byte) {
	q.separate()
	q.url = append(q.url, encoded...)
}

// addExcept adds the parameters of a query whose names are in neither of two others.
func (q *queryWriter) addExcept(query, other, another []byte) {
	for p := parametersOf(query); p.next(); {
		name := p.name()
		if !hasParameter(other, name) && !hasParameter(another, name) {
			q.add(p.pair)
		}
	}
}
