package clicks

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"suodi/control/protocol/link"
)

// MaxValue is the maximum length of a value in bytes, which is that of a slug.
const MaxValue = link.MaxSlug

// maxDomain is the length of the longest domain name in bytes.
const maxDomain = 253

// CleanValue returns a value in the form that is counted: at most MaxValue bytes of
// valid UTF-8 without control characters, line separators and bidirectional controls.
// Visitors can choose most values.
func CleanValue(value string) string {
	if isClean(value) {
		return value
	}
	var clean strings.Builder
	for _, r := range value {
		if isControl(r) {
			continue
		}
		if clean.Len()+utf8.RuneLen(r) > MaxValue {
			break
		}
		clean.WriteRune(r) // U+FFFD for invalid UTF-8
	}
	return clean.String()
}

// isClean reports whether CleanValue returns the value unchanged.
func isClean[Text string | []byte](value Text) bool {
	if len(value) > MaxValue {
		return false
	}
	for i := 0; i < len(value); i++ {
		if c := value[i]; c < 0x20 || c >= 0x7f {
			text := string(value)
			return utf8.ValidString(text) && strings.IndexFunc(text, isControl) < 0
		}
	}
	return true
}

func isControl(r rune) bool {
	return unicode.IsControl(r) || r == 0x2028 || r == 0x2029 || unicode.Is(unicode.Bidi_Control, r)
}
