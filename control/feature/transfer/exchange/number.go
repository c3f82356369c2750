package exchange

import (
	"math"
	"regexp"
	"strconv"
	"strings"
)

// respelled matches a whole number in the notation of a spreadsheet or pandas without lost
// digits: 301.0, 301,0 and 3.01E+02 are 301. A comma before three zeros separates
// thousands.
var respelled = regexp.MustCompile(`^(?i)([0-9]+)(?:\.0+|,00?)$|^([1-9])[.,]?([0-9]*?)0*E\+?([0-9]{1,2})$|^(0)(?:[.,]0+)?E[+-]?[0-9]+$`)

// typed returns such a number with digits only, and full-width characters as ASCII;
// other texts stay.
func typed(text string) string {
	text = narrow(text)
	found := respelled.FindStringSubmatch(text)
	switch {
	case found == nil:
		return text
	case found[1] != "":
		return found[1]
	case found[5] != "":
		return found[5]
	}
	n, _ := strconv.Atoi(found[4]) // digits
	mantissa, _, _ := strings.Cut(strings.ToUpper(text), "E")
	_, fraction, _ := strings.Cut(strings.Replace(mantissa, ",", ".", 1), ".")
	if len(found[3]) > n || len(fraction) < n { // not a whole number, or rounded
		return text
	}
	return found[2] + fraction[:n]
}

// decimalComma matches a number whose comma does not separate thousands.
var decimalComma = regexp.MustCompile(`^([0-9]+),(0*|.*,[0-9]{0,2}|[0-9]{1,2})$`)

// parseCount parses a number of visits, with or without thousands separators, also in
// the notation of spreadsheets and pandas.
func parseCount(value string) (uint64, bool) {
	value = narrow(value)
	if found := decimalComma.FindStringSubmatch(value); found != nil && found[2] != "000" {
		value = found[1]
		if strings.Trim(found[2], "0") != "" {
			return 0, false
		}
	}
	value = strings.NewReplacer(",", "", " ", "", "_", "", "'", "", "\u00a0", "", "\u202f", "").Replace(value)
	if strings.ContainsAny(value, "eE") { // as spreadsheets write large numbers
		n, err := strconv.ParseFloat(value, 64)
		return uint64(n), err == nil && n >= 0 && n < 1<<53 && n == math.Trunc(n)
	}
	n, err := strconv.ParseUint(strings.TrimSuffix(value, ".0"), 10, 64)
	return n, err == nil
}
