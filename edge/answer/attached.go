package answer

import (
	"bytes"
	"slices"
	"unicode"
	"unicode/utf8"

	"suodi/control/protocol/link"
)

// lookUpBare looks up the link again without the text that people and chat programs
// attach to links in running text.
func (v *visit) lookUpBare() (link.Record, bool) {
	slug := withoutAttached(v.slug)
	if len(slug) == len(v.slug) {
		slug = respelled(v.slug)
	}
	if len(slug) == 0 || len(slug) == len(v.slug) {
		return nil, false
	}
	slug, hasPlus := cutLast(slug, '+')
	v.preview = v.preview || hasPlus
	record, found := v.lookUpSlug(slug)
	if found {
		v.slug = slug
	}
	return record, found
}

// withoutAttached returns a slug up to the first space or non-ASCII punctuation,
// where other text begins, and without leading slashes or trailing punctuation.
func withoutAttached(slug []byte) []byte {
	slug = bytes.TrimLeft(slug, "/")
	if end := bytes.IndexFunc(slug, endsLink); end >= 0 {
		slug = slug[:end]
	}
	return bytes.TrimRight(slug, ".,;:!?'\")]}>*_~|/")
}

// respelled returns a slug without the characters that ask for coloured signs, or, if it has none, with one after
// each sign that can have one.
func respelled(slug []byte) []byte {
	if !slices.ContainsFunc(slug, func(c byte) bool { return c >= utf8.RuneSelf }) {
		return slug
	}
	if plain := bytes.ReplaceAll(slug, []byte(link.Variation), nil); len(plain) < len(slug) {
		return plain
	}
	var coloured []byte
	for _, r := range string(slug) {
		coloured = utf8.AppendRune(coloured, r)
		if r < 0x10000 && unicode.Is(unicode.So, r) || link.IsVaried(r) {
			coloured = append(coloured, link.Variation...)
		}
	}
	return coloured
}

// endsLink reports whether a character ends a link in running text: spaces, including
// zero-width ones, and punctuation beyond ASCII.
func endsLink(r rune) bool {
	switch {
	case r <= ' ':
		return true
	case r <= unicode.MaxASCII:
		return false
	}
	return unicode.In(r, unicode.Z, unicode.Cf, unicode.P)
}
