package link

import (
	"sort"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Fold returns the form of a slug for case-insensitive comparison. It may be a
// few bytes longer than the slug. The query of an old address keeps its case.
// Folding is idempotent.
func (s Slug) Fold() Slug { return Slug(appendFoldedAddress(nil, []byte(s))) }

// AppendFold appends the folded form of a slug in NFC to dst. It does not
// allocate beyond dst for ASCII.
func AppendFold(dst, slug []byte) []byte {
	start, ascii := len(dst), true
	for i := 0; i < len(slug); {
		c := slug[i]
		if c < utf8.RuneSelf {
			if c >= 'A' && c <= 'Z' {
				c += 'a' - 'A'
			}
			dst = append(dst, c)
			i++
			continue
		}
		r, size := utf8.DecodeRune(slug[i:])
		dst = utf8.AppendRune(dst, foldRune(r))
		ascii, i = false, i+size
	}
	if ascii || norm.NFC.IsNormal(dst[start:]) {
		return dst
	}
	return append(dst[:start], norm.NFC.Bytes(dst[start:])...)
}

func foldRune(r rune) rune {
	if r < utf8.RuneSelf {
		if r >= 'A' && r <= 'Z' {
			r += 'a' - 'A'
		}
		return r
	}
	at := sort.Search(len(foldSpans), func(i int) bool { return foldSpans[i].last >= r })
	if at == len(foldSpans) {
		return r
	}
	if s := &foldSpans[at]; r >= s.first && (r-s.first)%s.step == 0 {
		return r + s.add
	}
	return r
}
