package state

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state/statepb"
)

// Searchable normalizes a text for searching: percent-decoded, in lower case, with compatibility
// characters replaced and without diacritics, so that "muller" finds "Müller".
func Searchable(s string) string { return string(appendSearchable(nil, s)) }

func appendSearchable(b []byte, s string) []byte {
	if strings.IndexByte(s, '%') >= 0 {
		s = decodedText(s)
	}
	if simple, ok := appendSimple(b, s); ok {
		return simple
	}
	for _, r := range norm.NFKD.String(s) {
		switch {
		case unicode.Is(unicode.Mn, r):
		case r == 'ß' || r == 'ẞ':
			b = append(b, "ss"...)
		default:
			b = utf8.AppendRune(b, unicode.ToLower(r))
		}
	}
	return b
}

// appendSimple is appendSearchable for a text that has only ASCII and Chinese characters, so that it is normalized
// already except for capital letters.
func appendSimple(b []byte, s string) (simple []byte, ok bool) {
	n, others := len(b), false
	b = append(b, s...)
	for i, c := range b[n:] {
		if c >= 'A' && c <= 'Z' {
			b[n+i] = c + 'a' - 'A'
		}
		others = others || c >= utf8.RuneSelf
	}
	return b, !others || strings.IndexFunc(s, func(r rune) bool { return r >= utf8.RuneSelf && (r < 0x4e00 || r > 0x9fff) }) < 0
}

// decodedText percent-decodes a text unless the result is not valid UTF-8. Control characters stay
// encoded.
func decodedText(s string) string {
	b := make([]byte, 0, len(s))
	for i := 0; i < len(s); i++ {
		if s[i] == '%' && i+2 < len(s) {
			if c, err := strconv.ParseUint(s[i+1:i+3], 16, 8); err == nil && c >= ' ' && c != 0x7f {
				b, i = append(b, byte(c)), i+2
				continue
			}
		}
		b = append(b, s[i])
	}
	if !utf8.Valid(b) {
		return s
	}
	return string(b)
}

// appendSearchText appends all texts of a link that are searched, the slug first, each followed by a zero
// byte.
func appendSearchText(b []byte, stored *statepb.Link) []byte {
	for i, text := range searchedTexts(stored) {
		if i == 0 || text != "" {
			b = append(appendSearchable(b, text), 0)
		}
	}
	if strings.Contains(stored.GetUrl(), "xn--") {
		b = append(appendSearchable(b, link.Domain(safety.Host(stored.GetUrl())).Unicode()), 0)
	}
	return b
}
