package link

import "strings"

// What browsers percent-encode in each part of a URL besides controls, space
// and non-ASCII (WHATWG URL, percent-encode sets).
const (
	encodeInPath     = "\"<>^`{}"
	encodeInQuery    = "\"<>"
	encodeInFragment = "\"<>`"
)

// appendTail appends path, query and fragment, each encoded by its own rules. placeholders
// keeps each Placeholder.
func appendTail(b []byte, tail string, placeholders bool) []byte {
	percent := encodePercent
	if placeholders {
		percent = encodePercentButPlaceholders
	}
	tail, fragment, hasFragment := strings.Cut(tail, "#")
	path, query, hasQuery := strings.Cut(tail, "?")
	b = appendEncoded(b, path, encodeInPath, percent)
	if hasQuery {
		b = append(b, '?')
		b = appendEncoded(b, query, encodeInQuery, keepPercent)
	}
	if hasFragment {
		b = append(b, '#')
		b = appendEncoded(b, fragment, encodeInFragment, percent)
	}
	return b
}

// percentMode says how to treat a "%" that is not followed by two hexadecimal
// digits.
type percentMode int

const (
	keepPercent                  percentMode = iota
	encodePercent                            // it is encoded
	encodePercentButPlaceholders             // the same, but for a Placeholder
)

// appendEncoded percent-encodes spaces, non-ASCII bytes and the characters of
// encode.
func appendEncoded(b []byte, s, encode string, percent percentMode) []byte {
	for i := range len(s) {
		c := s[i]
		if c <= ' ' || c >= 0x7f || strings.IndexByte(encode, c) >= 0 ||
			c == '%' && percent != keepPercent && (i+2 >= len(s) || !isHex(s[i+1]) || !isHex(s[i+2])) &&
				(percent != encodePercentButPlaceholders || !strings.HasPrefix(s[i:], Placeholder)) {
			b = append(b, '%', upperHex[c>>4], upperHex[c&15])
		} else {
			b = append(b, c)
		}
	}
	return b
}

func isHex(c byte) bool {
	return c >= '0' && c <= '9' || c|0x20 >= 'a' && c|0x20 <= 'f'
}
