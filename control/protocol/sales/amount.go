package sales

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Amounts reads the amounts of a table. Only all of them together show which mark separates decimals: 1,234 is a
// thousand in China, and a little more than one in Germany. Note each of them before the first Read.
type Amounts struct {
	Comma bool // what to assume if no amount shows it: a decimal comma instead of a point

	points, commas int // how many amounts have such a decimal mark for certain
	longest        string
}

// plain returns an amount without signs of currencies and without spaces.
func plain(text string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("¥￥€$£元`'’ \u00a0\u202f", r) {
			return -1
		}
		return r
	}, text)
}

// Note looks at an amount.
func (a *Amounts) Note(text string) {
	text = plain(text)
	if len(text) > len(a.longest) {
		a.longest = text
	}
	last := strings.LastIndexAny(text, ".,")
	if last < 0 {
		return
	}
	isComma, times := text[last] == ',', strings.Count(text, text[last:last+1])
	switch {
	case times > 1: // it separates thousands
		isComma = !isComma
	case !strings.ContainsAny(text[:last], ".,") && len(text)-last == 4 && last > 0 && last < 4 && text[0] != '0':
		return // either
	}
	if isComma {
		a.commas++
	} else {
		a.points++
	}
}

var errAmount = errors.New("is not an amount such as 1234.50")

// Read returns the value of an amount.
func (a *Amounts) Read(text string) (float64, error) {
	decimal, thousands := ".", ","
	if a.commas > a.points || a.commas == a.points && a.Comma {
		decimal, thousands = thousands, decimal
	}
	whole, rest, _ := strings.Cut(plain(text), decimal)
	for i, group := range strings.Split(whole, thousands) {
		if i > 0 && (len(group) < 2 || len(group) > 3) {
			return 0, errAmount
		}
	}
	value, err := strconv.ParseFloat(strings.ReplaceAll(whole, thousands, "")+"."+rest, 64)
	if err != nil {
		return 0, errAmount
	}
	return value, nil
}

// Example says how the longest amount is read; empty: there is none.
func (a *Amounts) Example() string {
	value, err := a.Read(a.longest)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%s is %s", a.longest, strconv.FormatFloat(value, 'f', -1, 64))
}
