package exchange

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"suodi/control/protocol/link"
)

// tidyTexts makes title, campaign and tags valid: other services take them from web pages
// and cells, with line breaks, control characters and invisible marks. A link is not
// rejected for them.
func tidyTexts(row *Row) {
	isMark := func(r rune) bool { return unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) }
	row.Link.Title = oneLine(row.Link.Title, func(r rune) bool { return isMark(r) && !link.IsDirectionMark(r) })
	row.Link.Campaign = oneLine(row.Link.Campaign, isMark)
	for i := range row.Link.Tags {
		row.Link.Tags[i] = oneLine(row.Link.Tags[i], isMark)
	}
	if len(row.Link.Title) > link.MaxTitle && utf8.RuneCountInString(row.Link.Title) > link.MaxTitle {
		row.Link.Title = strings.TrimSpace(string([]rune(row.Link.Title)[:link.MaxTitle]))
		row.lose("title", "is longer than "+strconv.Itoa(link.MaxTitle)+" characters and was cut off there")
	}
}

// oneLine replaces line breaks and tabs by spaces, and removes marks that the text may not have.
func oneLine(text string, isMark func(rune) bool) string {
	isBreak := func(r rune) bool { return r >= '\t' && r <= '\r' || r == '\u0085' || r == '\u2028' || r == '\u2029' }
	if !strings.ContainsFunc(text, func(r rune) bool { return isBreak(r) || (r < ' ' || r >= 0x7f) && isMark(r) }) {
		return text
	}
	text = strings.Join(strings.FieldsFunc(text, isBreak), " ")
	return strings.Map(func(r rune) rune {
		if isMark(r) {
			return -1
		}
		return r
	}, text)
}
