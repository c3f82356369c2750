package site

import (
	"encoding/hex"
	"path"
	"slices"
	"strings"
)

// poolFor returns the pool for a request target, by its path as servers read it: decoded, with doubled slashes merged
// and dot segments resolved. The server gets the target as it was sent, and servers differ in what ".." undoes. So a
// path with it isClear only if no such difference leads a path's server outside of that path.
func (o *origin) poolFor(target string) (chosen *pool, isClear bool) {
	whole := o.pools[0]
	if len(o.pools) == 1 {
		return whole, true
	}
	sent, _, _ := strings.Cut(withoutHost(target), "?")
	decoded := decode(sent)
	chosen = o.poolAbove(path.Clean(decoded))
	if !strings.Contains(decoded, "..") {
		return chosen, true
	}
	segments := lenientSegments(decoded)
	if !slices.Contains(segments, "..") {
		return chosen, true
	}
	hasEncodedSlash := strings.Count(decoded, "/") != strings.Count(sent, "/")
	if hasEncodedSlash || strings.ContainsAny(decoded, `\;#`) || strings.Contains(decoded, "//") {
		lenient := o.poolAbove(path.Clean("/" + strings.Join(segments, "/")))
		return chosen, chosen == whole && lenient == whole
	}
	return chosen, chosen == whole || chosen == o.poolAbove(decoded)
}

// poolAbove returns the pool with the longest path that a decoded one is, or is below.
func (o *origin) poolAbove(decoded string) *pool {
	for _, candidate := range slices.Backward(o.pools[1:]) { // a path is sorted after those above it
		rest, found := strings.CutPrefix(decoded, candidate.settings.GetPath())
		if found && (rest == "" || rest[0] == '/') {
			return candidate
		}
	}
	return o.pools[0]
}

// lenientSegments returns the segments of a decoded path for a server that takes a backslash for a slash, as those on
// Windows do, and leaves out what follows a semicolon, as those in Java do, or a number sign.
func lenientSegments(decoded string) []string {
	segments := strings.FieldsFunc(decoded, func(r rune) bool { return r == '/' || r == '\\' })
	for i, segment := range segments {
		if end := strings.IndexAny(segment, ";#"); end >= 0 {
			segments[i] = segment[:end]
		}
	}
	return segments
}

// decode percent-decodes a path. Broken escapes stay as they are.
func decode(sent string) string {
	if !strings.Contains(sent, "%") {
		return sent
	}
	decoded := make([]byte, 0, len(sent))
	for i := 0; i < len(sent); i++ {
		if sent[i] == '%' && i+2 < len(sent) {
			if longer, err := hex.AppendDecode(decoded, []byte(sent[i+1:i+3])); err == nil {
				decoded = longer
				i += 2
				continue
			}
		}
		decoded = append(decoded, sent[i])
	}
	return string(decoded)
}
