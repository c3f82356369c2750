package link

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// control returns a description of r if it is a control character: C0, DEL and
// C1 controls, line and paragraph separators, and bidirectional marks,
// overrides and isolates, which can make a text look like another one. It
// returns "" for every other character.
func control(r rune) string {
	switch {
	case r < utf8.RuneSelf:
		if r < 0x20 || r == 0x7f {
			return "a control character"
		}
	case unicode.IsControl(r):
		return "a control character"
	case r == 0x2028, r == 0x2029:
		return "a line separator"
	case r == 0x061c, r == 0x200e, r == 0x200f,
		r >= 0x202a && r <= 0x202e, r >= 0x2066 && r <= 0x2069:
		return "a bidirectional control character"
	}
	return ""
}

// unfitForPeople is control for texts that nothing is found by: they may have marks of the direction of
// text, which Arabic and Hebrew names need beside Latin ones, but nothing that reorders it.
func unfitForPeople(r rune) string {
	if IsDirectionMark(r) {
		return ""
	}
	return control(r)
}

// IsDirectionMark reports whether r is an invisible letter that only has a direction.
func IsDirectionMark(r rune) bool { return r == 0x061c || r == 0x200e || r == 0x200f }

// unfit returns a description of r if it is not allowed in an address: control
// characters, invisible characters (two addresses would look the same), U+FFFD
// (which decoders insert for invalid input: the text is damaged) and
// noncharacters. It returns "" for every other character.
//
// Zero-width joiners (Persian, Indic scripts, emoji) and variation selectors
// (emoji, ideographs) shape the characters beside them and are allowed.
func unfit(r rune) string {
	if what := control(r); what != "" || r < utf8.RuneSelf {
		return what
	}
	switch {
	case r == 0xfffd:
		return "a replacement character, left by a failed conversion"
	case r == 0x00ad, r == 0x034f, r == 0x115f, r == 0x1160, r == 0x180e, r == 0x200b, r == 0x3164, r == 0xfeff, r == 0xffa0,
		r >= 0x2060 && r <= 0x206f, r >= 0xfff9 && r <= 0xfffb, r >= 0xe0000 && r <= 0xe007f:
		return "an invisible character"
	case r&0xfffe == 0xfffe, r >= 0xfdd0 && r <= 0xfdef:
		return "a noncharacter"
	}
	return ""
}

// firstOf returns a reason for the first character of s that test describes; ""
// when there is none. s must be valid UTF-8. No test describes a printable ASCII character.
func firstOf(s string, test func(rune) string) string {
	for _, r := range s {
		if r >= ' ' && r <= '~' {
			continue
		}
		if what := test(r); what != "" {
			return fmt.Sprintf("contains %s (U+%04X)", what, r)
		}
	}
	return ""
}

// Narrow returns a number, date or time with the digits and signs that they are written with, instead of those that
// Chinese and Japanese keyboards type: １９：００—２１：００ is 19:00-21:00.
func Narrow(text string) string {
	return strings.ReplaceAll(strings.Map(func(r rune) rune {
		switch {
		case r >= '！' && r <= '～' && r != '～':
			return r - '！' + '!'
		case strings.ContainsRune("‐‑‒–—―−〜～~", r):
			return '-'
		case r == '\u3000':
			return ' '
		}
		return r
	}, text), "--", "-")
}
