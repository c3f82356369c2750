package orderfile

import (
	"errors"
	"math"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"suodi/control/protocol/sales"
)

var (
	errAmount    = errors.New("is not an amount")
	errMark      = errors.New("is not written like the other amounts in its column")
	errAmbiguous = errors.New("may have thousands or decimals")
)

// written is an amount taken apart.
type written struct {
	// number has digits, points and commas; empty: the cell says that there is no amount.
	number   string
	negative bool
	// sign is what stands for the currency, in lower case.
	sign string
}

var (
	amountParts    = regexp.MustCompile(`^([^\d]*?)([.,]?\d(?:[\d.,]|[ '’]\d)*?)(?:[.,][-–]+)?([^\d]*)$`)
	withoutSpacers = strings.NewReplacer(" ", "", "'", "", "’", "")
	// noAmount matches what stands for nothing, such as Taobao's refunds.
	noAmount = regexp.MustCompile(`^(?:[-–—/]*|无|无退款申请|(?i:n/?a|null|none))$`)
)

// maxAmount is the length of the longest amount, in bytes.
const maxAmount = 60

// cutAmount takes apart an amount such as ¥1,234.50, 1.234,50 €, Rs. 1500, 12,– or (5.00).
func cutAmount(text string) (written, error) {
	if strings.Trim(text, "0123456789.") == "" && text != "." { // Most are, and matching takes far longer.
		return written{number: text}, nil
	}
	if len(text) > maxAmount {
		return written{}, errAmount
	}
	text = strings.TrimSpace(norm.NFKC.String(strings.TrimLeft(text, "'`")))
	if noAmount.MatchString(text) {
		return written{}, nil
	}
	parts := amountParts.FindStringSubmatch(text)
	if parts == nil {
		return written{}, errAmount
	}
	before, number, after := parts[1], parts[2], parts[3]
	if number[0] == '.' && strings.TrimRightFunc(before, unicode.IsLetter) != before { // The point ends Rs.
		number = number[1:]
	}
	w := written{number: withoutSpacers.Replace(number)}
	around := before + after
	w.negative = strings.ContainsAny(around, "-−–") || strings.HasPrefix(text, "(") && strings.HasSuffix(text, ")")
	w.sign = strings.Map(func(r rune) rune {
		if strings.ContainsRune("-−–+(). ", r) || unicode.Is(unicode.Cf, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, around)
	if _, known := currenciesOf(w.sign); w.sign != "" && !known {
		return written{}, errAmount
	}
	return w, nil
}

func otherMark(mark byte) byte {
	if mark == '.' {
		return ','
	}
	return '.'
}

// markOf returns the decimal mark that a number shows, or 0. It is open if its only mark may as well separate
// thousands, as in 1,234.
func markOf(number string) (decimal byte, open bool) {
	last := strings.LastIndexAny(number, ".,")
	switch {
	case last < 0:
		return 0, false
	case strings.IndexByte(number, number[last]) < last:
		return otherMark(number[last]), false
	case strings.IndexAny(number, ".,") == last && len(number)-last == 4 && last > 0 && last < 4 && number[0] != '0':
		return number[last], true
	}
	return number[last], false
}

// amountColumn reads the amounts of a column. Only all of them together show which mark separates decimals.
type amountColumn struct {
	// decimal is the mark that was chosen, or that most amounts show; 0: none does.
	decimal byte
	// disputed says that some amounts show the other mark.
	disputed bool
	chosen   bool
	// usual is the mark that goes with the file's separator: spreadsheets use semicolons where commas are taken.
	usual byte
	signs map[string]bool
}

func newAmountColumn(texts []string, separator, chosen byte) *amountColumn {
	c := &amountColumn{decimal: chosen, chosen: chosen != 0, usual: '.', signs: map[string]bool{}}
	if separator == ';' {
		c.usual = ','
	}
	shown := map[byte]int{}
	for _, text := range texts {
		w, err := cutAmount(text)
		if err != nil {
			continue
		}
		if w.sign != "" {
			c.signs[w.sign] = true
		}
		decimal, open := markOf(w.number)
		if _, err := thousandthsOf(w.number, decimal); decimal != 0 && !open && err == nil {
			shown[decimal]++
		}
	}
	if c.chosen || len(shown) == 0 {
		return c
	}
	c.disputed = len(shown) > 1
	c.decimal = c.usual
	if shown[otherMark(c.usual)] > shown[c.usual] {
		c.decimal = otherMark(c.usual)
	}
	return c
}

// learnFrom takes the mark of another column of the table, if this one shows none.
func (c *amountColumn) learnFrom(other *amountColumn) {
	if c.decimal == 0 {
		c.decimal, c.disputed = other.decimal, other.disputed
	}
}

// read returns an amount in thousandths of its currency.
func (c *amountColumn) read(w written, currency string) (int64, error) {
	decimal, err := c.markFor(w.number, sales.Digits(currency))
	if err != nil {
		return 0, err
	}
	value, err := thousandthsOf(w.number, decimal)
	if shown, _ := markOf(w.number); err != nil && shown != decimal {
		return 0, errMark
	}
	if w.negative {
		value = -value
	}
	return value, err
}

// markFor returns the decimal mark with which a number is read, in a currency with so many decimals.
func (c *amountColumn) markFor(number string, digits int) (byte, error) {
	mark, open := markOf(number)
	switch {
	case c.chosen, !open && c.decimal != 0:
		return c.decimal, nil
	case !open && mark != 0:
		return mark, nil
	case !open:
		return c.usual, nil
	case digits == 0 && c.decimal != mark:
		return otherMark(mark), nil
	case digits == 0, c.disputed:
		return 0, errAmbiguous
	case c.decimal != 0:
		return c.decimal, nil
	case (digits == 3) == (mark == c.usual): // The currency and the separator agree.
		return c.usual, nil
	}
	return 0, errAmbiguous
}

// thousandthsOf returns the value of a number with a decimal mark.
func thousandthsOf(number string, decimal byte) (int64, error) {
	const most = 1e12 // as in package sales; it keeps the conversion below exact
	whole, fraction, _ := strings.Cut(number, string(decimal))
	groups := strings.Split(whole, string(otherMark(decimal)))
	for i, group := range groups {
		isLast := i == len(groups)-1
		switch {
		case len(groups) == 1:
		case i == 0 && (group == "" || len(group) > 3 || group[0] == '0'):
			return 0, errAmount
		case i > 0 && len(group) != 3 && (isLast || len(group) != 2): // India writes 1,23,456.
			return 0, errAmount
		}
	}
	value, err := strconv.ParseFloat("0"+strings.Join(groups, "")+"."+fraction, 64)
	if err != nil || value > most {
		return 0, errAmount
	}
	return int64(math.Round(value * sales.Scale)), nil
}
