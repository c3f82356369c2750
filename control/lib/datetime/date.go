package datetime

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// date is a parsed date whose parts may be ambiguous.
type date struct {
	parts  [3]int // in the order of the text
	digits [3]int // of each part
	dots   bool   // the parts are separated by dots
	named  bool   // the month has a name: parts are year, month, day
}

var (
	numbers = regexp.MustCompile(`^(\d{1,4}) ?([-/.]) ?(\d{1,2}) ?([-/.]) ?(\d{1,4})[.,-]?$`)
	compact = regexp.MustCompile(`^(\d{4})(\d{2})(\d{2})$`)
	words   = regexp.MustCompile(`\d+|\pL+`)
)

func readDate(text string) (date, error) {
	text = strings.Trim(text, ", ")
	if found := numbers.FindStringSubmatch(text); found != nil && found[2] == found[4] {
		return dateOf(found[2] == ".", found[1], found[3], found[5]), nil
	}
	if found := compact.FindStringSubmatch(text); found != nil {
		return dateOf(false, found[1:]...), nil
	}
	d, err := readNamed(text)
	if errors.Is(err, ErrNoTime) {
		err = otherwise(text)
	}
	return d, err
}

func dateOf(dots bool, parts ...string) date {
	d := date{dots: dots}
	for i, part := range parts {
		d.parts[i], _ = strconv.Atoi(part) // digits
		d.digits[i] = len(part)
	}
	return d
}

// readNamed parses a date with the name of the month.
func readNamed(text string) (date, error) {
	d := date{named: true}
	year, dom, month := 0, 0, 0
	domAt, monthAt, several := []int(nil), []int(nil), false
	for _, at := range words.FindAllStringIndex(text, -1) {
		word := text[at[0]:at[1]]
		switch n, err := strconv.Atoi(word); {
		case err == nil && len(word) == 4 && year == 0:
			year = n
		case err == nil && len(word) <= 2 && dom == 0:
			dom, domAt = n, at
		case err == nil && len(word) == 2 && year == 0: // 31-May-27
			year, several = century(n), isSecondDay(text, dom, n, domAt, monthAt, at)
		case err == nil:
			return d, ErrNoTime
		case month == 0 && monthOf(word) != 0:
			month, monthAt = monthOf(word), at
		case !fillers[word]:
			return d, ErrNoTime
		}
	}
	switch {
	case month == 0:
		return d, ErrNoTime
	case several:
		return d, errSeveral
	case dom == 0:
		return d, errMonth
	case year == 0:
		return d, errNoYear
	}
	d.parts = [3]int{year, month, dom}
	return d, nil
}

// isSecondDay reports whether a number of two digits may be the last day of a period, not a
// year. The positions are those of the first day, the month (nil: not found yet) and the
// number.
func isSecondDay(text string, first, second int, firstAt, monthAt, secondAt []int) bool {
	if text[secondAt[0]-1] == '\'' || second > 31 {
		return false
	}
	switch {
	case monthAt == nil: // 28-30 May
		return true
	case monthAt[0] < firstAt[0]: // May 28-30, but May 31, 27
		return second > first
	}
	joined := func(from, to int) bool { return strings.ContainsAny(text[from:to], "-~/&+") }
	return joined(monthAt[1], secondAt[0]) && !joined(firstAt[1], monthAt[0]) // 28 May - 30, but 28-May-30
}

// fillers are words that may appear between the parts of a date.
var fillers = map[string]bool{
	"st": true, "nd": true, "rd": true, "th": true, "of": true, "de": true, "del": true, "der": true, "den": true, "on": true, "at": true, "the": true, "le": true, "er": true,
}

// century returns the full year for two digits.
func century(n int) int {
	if n >= 70 {
		return 1900 + n
	}
	return 2000 + n
}

// in returns the day with the parts in a given order; ok is false if there is
// no such day.
func (d date) in(order Order) (at time.Time, ok bool) {
	year, month, dom := 0, 1, 2
	switch {
	case d.named:
	case order == DayFirst:
		year, month, dom = 2, 1, 0
	case order == MonthFirst:
		year, month, dom = 2, 0, 1
	}
	y := d.parts[year]
	if !d.named {
		if d.digits[year] == 2 {
			y = century(y)
		} else if d.digits[year] != 4 {
			return at, false
		}
		if d.digits[month] > 2 || d.digits[dom] > 2 {
			return at, false
		}
	}
	at = time.Date(y, time.Month(d.parts[month]), d.parts[dom], 0, 0, 0, 0, time.UTC)
	return at, sensible(at) && int(at.Month()) == d.parts[month] && at.Day() == d.parts[dom]
}

// day returns the date's day, given the orders that its column allows.
func (d date) day(known Order) (time.Time, error) {
	if d.named {
		at, ok := d.in(0)
		if !ok {
			return at, errNoDay
		}
		return at, nil
	}
	allowed := d.among(known)
	if allowed == 0 && d.orders() != 0 {
		return time.Time{}, errors.New("has day and month in a different order from the other dates in its column")
	}
	var days []time.Time
	for _, order := range []Order{YearFirst, DayFirst, MonthFirst} {
		if at, ok := d.in(order); ok && allowed&order != 0 && (len(days) == 0 || !days[0].Equal(at)) {
			days = append(days, at)
		}
	}
	switch len(days) {
	case 0:
		return time.Time{}, errNoDay
	case 1:
		return days[0], nil
	}
	return time.Time{}, &AmbiguousError{Days: days}
}

// monthNames are the names of months in English, German, French, Spanish, Italian,
// Portuguese and Dutch, and abbreviations that are not prefixes of them.
var monthNames = [12]string{
	"january januar jänner janvier enero gennaio janeiro januari",
	"february februar février fevrier febrero febbraio fevereiro februari",
	"march märz maerz mars marzo março marco maart mrz mrt",
	"april avril abril aprile",
	"may mai mayo maggio maio mei",
	"june juni juin junio giugno junho",
	"july juli juillet julio luglio julho",
	"august août aout agosto augustus",
	"september septembre septiembre settembre setembro",
	"october oktober octobre octubre ottobre outubro",
	"november novembre noviembre novembro",
	"december dezember décembre decembre diciembre dicembre dezembro", //nolint:misspell // French without its accent
}

// monthOf returns the month for a name or an abbreviation of at least three
// letters; 0 for none or several.
func monthOf(word string) (month int) {
	if utf8.RuneCountInString(word) < 3 {
		return 0
	}
	for i, names := range monthNames {
		if !begins(names, word) {
			continue
		}
		if month != 0 {
			return 0
		}
		month = i + 1
	}
	return month
}

// begins reports whether one of the names begins with a word.
func begins(names, word string) bool {
	return strings.HasPrefix(names, word) || strings.Contains(names, " "+word)
}
