package clicks

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"suodi/control/protocol/link"
)

// MaxValue is the maximum length of a value in bytes. Only old addresses may be longer: see CleanSlug.
const MaxValue = link.MaxSlug

// maxDomain is the length of the longest domain name in bytes.
const maxDomain = 253

// CleanValue returns a value in the form that is counted: at most MaxValue bytes of
// valid UTF-8 without control characters, line separators and bidirectional controls.
// Visitors can choose most values.
func CleanValue(value string) string { return cleanUpTo(value, MaxValue) }

// CleanSlug is CleanValue for the slug of a link, which may be an old address.
func CleanSlug(slug string) string { return cleanUpTo(slug, link.MaxAddress) }

// Clean returns a value of the dimension in the form that is counted.
func (d Dimension) Clean(value string) string { return cleanUpTo(value, d.maxValue()) }

func (d Dimension) maxValue() int {
	if d == Slug {
		return link.MaxAddress
	}
	return MaxValue
}

func cleanUpTo(value string, most int) string {
	if isClean(value, most) {
		return value
	}
	var clean strings.Builder
	for _, r := range value {
		if isControl(r) {
			continue
		}
		if clean.Len()+utf8.RuneLen(r) > most {
			break
		}
		clean.WriteRune(r) // U+FFFD for invalid UTF-8
	}
	return clean.String()
}

// isClean reports whether cleanUpTo returns the value unchanged.
func isClean[Text string | []byte](value Text, most int) bool {
	if len(value) > most {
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
