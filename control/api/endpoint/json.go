package endpoint

import (
	"encoding/json"
	"errors"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"
)

var errNotUnicode = errors.New("the body is not valid UTF-8, or contains half a surrogate pair; encode text as UTF-8")

// readJSON is json.Unmarshal, but refuses texts that it would change: it replaces what is not Unicode.
func readJSON(data []byte, to any) error {
	if !isUnicode(data) {
		return errNotUnicode
	}
	return json.Unmarshal(data, to)
}

func isUnicode(data []byte) bool { return utf8.Valid(data) && !hasHalfPair(data) }

// hasHalfPair reports whether JSON has an escape such as \ud800 that is half of a character.
func hasHalfPair(data []byte) bool {
	for i := 0; i+1 < len(data); i++ {
		if data[i] != '\\' {
			continue
		}
		i++ // the escaped character
		if r := escaped(data[i-1:]); utf16.IsSurrogate(r) {
			if i+5 > len(data) || utf16.DecodeRune(r, escaped(data[i+5:])) == utf8.RuneError {
				return true
			}
			i += 10
		}
	}
	return false
}

// escaped returns the character of the escape \uXXXX that data begins with; 0: it begins with something else.
func escaped(data []byte) (r rune) {
	if len(data) < 6 || data[0] != '\\' || data[1] != 'u' {
		return 0
	}
	for _, digit := range data[2:6] {
		r <<= 4
		switch {
		case digit >= '0' && digit <= '9':
			r |= rune(digit - '0')
		case digit|0x20 >= 'a' && digit|0x20 <= 'f':
			r |= rune(digit|0x20-'a') + 10
		default:
			return 0
		}
	}
	return r
}

// Formats reads and writes JSON alone.
func Formats() map[string]huma.Format {
	format := huma.Format{Marshal: huma.DefaultJSONFormat.Marshal, Unmarshal: readJSON}
	return map[string]huma.Format{"application/json": format, "json": format}
}
