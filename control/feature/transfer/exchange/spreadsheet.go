package exchange

import (
	"regexp"
	"strings"
)

// A spreadsheet runs a text that begins with a formula sign. If it opens the file
// with another separator, a cell may also begin in the middle of a text. An
// apostrophe is added in both places, also before existing apostrophes, so that the
// text can be restored.
var (
	formula       = regexp.MustCompile(`^'*[=+\-@\t\r]`)
	formulaInside = regexp.MustCompile("([;\t|\r\n]\"*)('*[=+\\-@])")
	escapedInside = regexp.MustCompile("([;\t|\r\n]\"*)'('*[=+\\-@])")
)

// EscapeFormula escapes a text so that spreadsheets do not run it as a formula.
func EscapeFormula(s string) string {
	s = inert(s)
	if strings.ContainsAny(s, "\t;|\r\n") {
		s = formulaInside.ReplaceAllString(s, "$1'$2")
	}
	return s
}

// EscapeText escapes a text for a table with the column more, so that spreadsheets neither run nor convert it. A Reader
// restores it.
func EscapeText(s string) string {
	if converted.MatchString(s) {
		return "'" + s
	}
	return EscapeFormula(s)
}

// inert escapes a text for the files of other services, which have no apostrophes within texts.
func inert(s string) string {
	if formula.MatchString(s) {
		return "'" + s
	}
	return s
}

// converted matches a text that a spreadsheet takes for a number, date or truth value
// and saves as another text: 007, 1e3, 2-3, 20270531123456, may5. It may begin with
// apostrophes.
var converted = regexp.MustCompile(`(?i)^'*(?:0\d+|\d{12,}|\d+e\d+|\d*\.\d+|\d+\.|\d{1,4}[-/.]\d{1,2}(?:[-/.]\d{1,4})?|\d+:\d+(?::\d+)?|\d+ \d+/\d+|[\d,]+,\d+|[$€£¥]\d+|\d+%|true|false|` +
	`\d{1,2}[- ]?` + months + `(?:[- ]?\d{1,4})?|` + months + `[- ]?\d{1,4})$`)

const months = `(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*`

// spoiled matches the results of such conversions in notations that people hardly use:
// 2.02705E+13, 5-Mar, 2031/5/3, 5月3日, TRUE. With an apostrophe before it, the text is
// original.
var spoiled = regexp.MustCompile(`^(?:\d(?:\.\d+)?E[+-]\d+|\d{1,2}-` + shownMonths + `(?:-\d{2,4})?|` + shownMonths + `-\d{2}|` +
	`\d{4}/\d{1,2}/\d{1,2}|\d{1,2}/\d{1,2}/\d{4}|(?:\d{4}年)?\d{1,2}月(?:\d{1,2}日)?|TRUE|FALSE)$`)

const shownMonths = `(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)`

// cellDate matches a date in the format in which package workbook returns it.
var cellDate = regexp.MustCompile(`^\d{4}-\d{2}-\d{2}(?:[ T][\d:.]+)?$`)

// isSpoiled reports whether a slug was probably changed by a spreadsheet.
func (r *Reader) isSpoiled(slug string) bool {
	return spoiled.MatchString(slug) || r.text.sheet != nil && cellDate.MatchString(slug)
}

// escape escapes a text for native CSV, and for spreadsheets also texts that they
// would convert.
func (w *Writer) escape(s string) string {
	if converted.MatchString(s) && (w.spreadsheet || s[0] == '\'') {
		return "'" + s
	}
	return EscapeFormula(s)
}

// unescape is the reverse of escape. Files without the column more do not escape
// formulas within texts.
func (r *Reader) unescape(s string) string {
	if strings.HasPrefix(s, "'") && (formula.MatchString(s) || r.escapesInside && converted.MatchString(s)) {
		s = s[1:]
	}
	if r.escapesInside && strings.Contains(s, "'") {
		s = escapedInside.ReplaceAllString(s, "$1$2")
	}
	return s
}
