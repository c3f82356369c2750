package exchange

import (
	"regexp"

	"suodi/control/protocol/link"
)

// cellError matches error values of spreadsheets, in English and German.
var cellError = regexp.MustCompile(`^#(?:REF!|N/A|VALUE!|NAME\?|DIV/0!|NULL!|NUM!|SPILL!|CALC!|BEZUG!|NV|WERT!|ZAHL!)$`)

// isRemark reports whether a line is a comment, in files where nothing else begins
// with #.
func isRemark(first string) bool {
	return first != "" && first[0] == '#' && !cellError.MatchString(first)
}

// failedCell handles a cell with an error value: remarks are dropped, other
// fields reject the row.
func failedCell(row *Row, c column, value string) *link.FieldError {
	if f := link.FieldNamed(c.field); f != nil && f.Need == link.Remark {
		row.lose(c.name, "is a formula error and was left out")
		return nil
	}
	return link.Refuse(c.name, value, "is a formula error", "correct it in the spreadsheet, or write the value itself")
}
