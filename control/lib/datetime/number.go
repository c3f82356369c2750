package datetime

import (
	"math"
	"strconv"
	"strings"
	"time"
)

// Serial numbers of spreadsheets count days from serialZero, as in Excel,
// LibreOffice and Google Sheets; Excel's wrong leap day of 1900 is before
// firstSerial. Numbers from firstSerial, the beginning of 1970, to lastSerial are
// serial numbers: as Unix time they would be on 1 or 2 January 1970.
const (
	firstSerial = 25569
	lastSerial  = 99999 // in 2173
)

var serialZero = time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)

// parseNumber parses a text that is a number, with or without a fraction; is
// reports whether it is one.
func parseNumber(text string, o Options) (t Time, is bool, err error) {
	whole, fraction, _ := strings.Cut(text, ".")
	if whole == "" || !isDigits(whole) || !isDigits(fraction) {
		return Time{}, false, nil
	}
	n, err := strconv.ParseInt(whole, 10, 64)
	if err != nil {
		return Time{}, true, errNumber
	}
	switch len(whole) {
	case 4:
		return Time{}, true, errYear
	case 5:
		if !o.DayZero.IsZero() {
			n += int64(o.DayZero.Sub(serialZero) / (24 * time.Hour))
		}
		if n >= firstSerial && n <= lastSerial {
			t, err := ofSerial(n, fraction, o)
			return t, true, err
		}
	case 8, 12, 14:
		if t, is, err := parseCompact(whole, o); is && strings.Trim(fraction, "0") == "" {
			return t, true, err
		}
		if len(whole) == 12 {
			return Time{Time: time.UnixMilli(n).UTC(), Zoned: true}, true, nil
		}
	case 9, 10:
		if _, hour, _ := parseCompact(whole[:min(8, len(whole))], o); n > math.MaxInt32 || hour && len(whole) == 10 {
			return Time{}, true, errNumber // could be 2027053118 or 2705311800, an hour of a day
		}
		return Time{Time: time.Unix(n, 0).UTC(), Zoned: true}, true, nil
	case 13:
		return Time{Time: time.UnixMilli(n).UTC(), Zoned: true}, true, nil
	case 16:
		return Time{Time: time.UnixMicro(n).UTC(), Zoned: true}, true, nil
	case 19:
		return Time{Time: time.Unix(0, n).UTC(), Zoned: true}, true, nil
	}
	return Time{}, true, errNumber
}

// ofSerial returns the date, or the time to the second, for a spreadsheet's
// serial number.
func ofSerial(days int64, fraction string, o Options) (Time, error) {
	date := serialZero.AddDate(0, 0, int(days))
	part, err := strconv.ParseFloat("0."+fraction+"0", 64)
	if seconds := time.Duration(part*24*60*60 + 0.5); err == nil && seconds > 0 {
		at, err := instant(date.Add(seconds*time.Second), o.Zone)
		return Time{Time: at.UTC()}, err
	}
	return ofDay(date, o), nil
}

// parseCompact parses a date without separators, optionally with a time; is reports
// whether the text is one.
func parseCompact(text string, o Options) (t Time, is bool, err error) {
	wall, err := time.Parse("20060102150405"[:len(text)], text)
	switch {
	case err != nil || wall.Year() < 1970 || wall.Year() > 2199:
		return Time{}, false, nil
	case len(text) == 8:
		return ofDay(wall, o), true, nil
	}
	at, err := instant(wall, o.Zone)
	return Time{Time: at.UTC()}, true, err
}

func isDigits(s string) bool {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return false
		}
	}
	return true
}
