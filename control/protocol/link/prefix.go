package link

import "bytes"

// IsPrefix reports whether the slug belongs to a prefix link: it is "*" or ends
// in "/*".
func (s Slug) IsPrefix() bool {
	return s == "*" || len(s) > 2 && s[len(s)-2:] == "/*"
}

// Below iterates over the slugs of links that may answer a path that has no link
// of its own, the longest first, as described in the package documentation:
//
//	for below := link.LinksBelow(v.room[:0], path); below.Next(); {
//		record, found := lookup(below.Slug)
//		if found && (below.Prefix || record forwards its path) {
//			target += below.Rest
//		}
//	}
//
// It does not allocate, but a room on the caller's stack escapes to the heap.
type Below struct {
	Slug   []byte // to look up; valid until Next
	Rest   []byte // the path after it, without a leading slash; part of the path
	Prefix bool   // it is the slug of a prefix link; any other link must forward its path

	path []byte
	buf  []byte
	cut  int // where the path is cut: at a slash, or its end; -1: done
	step int // next candidate for this cut
}

// LinksBelow returns the slugs for a request's path, which has no slashes at
// either end and may be of any length. room needs a capacity of MaxSlug bytes.
func LinksBelow(room, path []byte) Below {
	return Below{path: path, buf: room, cut: len(path)}
}

// Next advances to the first or next slug; it returns false when there is none.
func (b *Below) Next() bool {
	for b.cut >= 0 {
		head := b.path[:b.cut]
		b.Rest = nil
		if b.cut < len(b.path) {
			b.Rest = bytes.TrimLeft(b.path[b.cut:], "/")
		}
		turn := b.step
		b.step++
		switch {
		case turn == 0 && b.cut == 0:
			b.Slug, b.Prefix, b.cut = append(b.buf[:0], '*'), true, -1
			return true
		case turn == 0 && b.cut+2 <= MaxSlug:
			b.Slug, b.Prefix = append(append(b.buf[:0], head...), '/', '*'), true
			return true
		case turn == 1 && b.cut < len(b.path) && b.cut <= MaxSlug:
			b.Slug, b.Prefix = append(b.buf[:0], head...), false
			return true
		case turn > 1:
			b.step = 0
			b.cut = max(bytes.LastIndexByte(head[:min(b.cut, MaxSlug+1)], '/'), 0)
		}
	}
	return false
}
