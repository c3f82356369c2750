package link

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Variation is the character that asks for the coloured form of a sign, as in ☀️. Some keyboards write it, others do
// not.
const Variation = "\ufe0f"

// variedSigns are the signs that keyboards write it after, besides the symbols below U+10000: those that Unicode's
// emoji-data.txt shows as text without it.
const variedSigns = "‼⁉ℹ↔◻◼⤴⤵〰〽" +
	"🅰🅱🅾🅿🈂🈷🌡🌤🌥🌦🌧🌨🌩🌪🌫🌬🌶🍽🎖🎗🎙🎚🎛🎞🎟🏋🏌🏍🏎🏔🏕🏖🏗🏘🏙🏚🏛🏜🏝🏞🏟🏳🏵🏷🐿👁📽🕉🕊🕯🕰🕳🕴🕵🕶🕷🕸🕹" +
	"🖇🖊🖋🖌🖍🖐🖥🖨🖱🖲🖼🗂🗃🗄🗑🗒🗓🗜🗝🗞🗡🗣🗨🗯🗳🗺🛋🛍🛎🛏🛠🛡🛢🛣🛤🛥🛩🛰🛳"

// symbols are the blocks below U+10000 that have signs with a coloured form. They are listed here because nodes that
// were built with different versions of Unicode must agree.
var symbols = &unicode.RangeTable{R16: []unicode.Range16{
	{Lo: 0xa9, Hi: 0xae, Stride: 5},
	{Lo: 0x2122, Hi: 0x2122, Stride: 1},
	{Lo: 0x2190, Hi: 0x21ff, Stride: 1},
	{Lo: 0x2300, Hi: 0x27bf, Stride: 1},
	{Lo: 0x2b00, Hi: 0x2bff, Stride: 1},
	{Lo: 0x3297, Hi: 0x3299, Stride: 2},
}}

// keycap follows the Variation of a digit on a key, as in 1️⃣.
const keycap = "\u20e3"

// IsVaried reports whether keyboards may write a Variation after a character.
func IsVaried(r rune) bool {
	return r >= utf8.RuneSelf && (unicode.Is(symbols, r) || r >= 0x203c && strings.ContainsRune(variedSigns, r))
}

// maxVaried is how many signs of a slug are varied one by one.
const maxVaried = 6

// Twins returns the slugs that look like this one, because they differ from it only in Variations. Of a slug with more
// than six such signs, they are those with all and with none. Changing this changes how commands are applied.
func (s Slug) Twins() []Slug {
	parts := s.cutAtVariations()
	signs := len(parts) - 1
	if signs == 0 {
		return nil
	}
	spellings := []string{strings.Join(parts, ""), strings.Join(parts, Variation)}
	if signs <= maxVaried {
		spellings = []string{parts[0]}
		for _, part := range parts[1:] {
			var longer []string
			for _, head := range spellings {
				longer = append(longer, head+part, head+Variation+part)
			}
			spellings = longer
		}
	}
	var twins []Slug
	for _, spelling := range spellings {
		if spelling != string(s) {
			twins = append(twins, Slug(spelling))
		}
	}
	return twins
}

// cutAtVariations cuts a slug wherever it has or may have a Variation, and leaves these out.
func (s Slug) cutAtVariations() (parts []string) {
	text, start := string(s), 0
	for i, r := range text {
		if i < start {
			continue
		}
		end := i + utf8.RuneLen(r)
		rest := text[min(end, len(text)):]
		if !IsVaried(r) && !strings.HasPrefix(rest, Variation) && !strings.HasPrefix(rest, keycap) {
			continue
		}
		parts = append(parts, text[start:len(text)-len(rest)])
		start = len(text) - len(strings.TrimLeft(rest, Variation))
	}
	return append(parts, text[start:])
}
