package datetime

import (
	"regexp"
	"strings"
	"time"
	"unicode/utf8"
)

// weekdays is a set of days of the week, as a word may abbreviate several of them.
type weekdays uint8

const everyDay weekdays = 1<<7 - 1

// weekdayNames are the names of days in the languages of monthNames, Sunday first.
var weekdayNames = [7]string{
	"sunday sonntag dimanche domingo domenica zondag",
	"monday montag lundi lunes lunedì segunda maandag",
	"tuesday dienstag mardi martes martedì terça dinsdag",
	"wednesday mittwoch mercredi miércoles miercoles mercoledì quarta woensdag",
	"thursday donnerstag jeudi jueves giovedì quinta donderdag",
	"friday freitag vendredi viernes venerdì sexta vrijdag",
	"saturday samstag sonnabend samedi sábado sabado sabato zaterdag",
}

// weekdaysOf returns the days that match a name or an abbreviation of at least two
// letters.
func weekdaysOf(word string) (days weekdays) {
	if utf8.RuneCountInString(word) < 2 || fillers[word] || monthOf(word) != 0 {
		return 0
	}
	if word == "feira" {
		return everyDay
	}
	for i, names := range weekdayNames {
		if begins(names, word) {
			days |= 1 << i
		}
	}
	return days
}

var letters = regexp.MustCompile(`[/_]?\pL+\.?`) // in America/Santo_Domingo, Domingo is not a Sunday

// cutWeekday removes the day of the week from a text.
func cutWeekday(text string) (rest string, days weekdays) {
	days = everyDay
	rest = letters.ReplaceAllStringFunc(text, func(word string) string {
		if named := weekdaysOf(strings.TrimSuffix(word, ".")); named != 0 {
			days &= named
			return ""
		}
		return word
	})
	if days == everyDay && len(rest) == len(text) {
		return text, days
	}
	rest = strings.ReplaceAll(rest, "()", "")
	return strings.Trim(strings.Join(strings.Fields(rest), " "), ",- "), days
}

// check returns an error if a date is on another day of the week.
func (days weekdays) check(date time.Time) error {
	if days>>date.Weekday()&1 == 1 {
		return nil
	}
	return &refusal{"has the wrong day of the week: " + date.Format(time.DateOnly) + " is a " + date.Weekday().String(), "correct one of them, or write " + date.Format(time.DateOnly)}
}
