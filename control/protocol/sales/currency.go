package sales

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/currency"
)

const (
	// usualDigits is how many decimals most currencies have, and amounts without a currency.
	usualDigits = 2
	// storedDigits is how many decimals Scale keeps.
	storedDigits = 3
)

// newerCurrencies are the codes that ISO 4217 has gained since CLDR 32, which package currency is made from.
var newerCurrencies = []string{"MRU", "SLE", "UYW", "VED", "VES", "XAD", "XCG", "ZWG"}

// ParseCurrency returns an ISO 4217 code in upper case, and whether there is such a currency.
func ParseCurrency(text string) (code string, known bool) {
	code = strings.ToUpper(text)
	if slices.Contains(newerCurrencies, code) {
		return code, true
	}
	_, err := currency.ParseISO(code)
	return code, err == nil
}

// Digits returns how many decimals a currency's amounts have: 0 for yen, 3 for Kuwaiti dinars.
func Digits(code string) int {
	unit, err := currency.ParseISO(code)
	if err != nil {
		return usualDigits
	}
	digits, _ := currency.Standard.Rounding(unit)
	return min(digits, storedDigits)
}

// SmallestUnit returns how many thousandths the smallest amount of a currency is: 10 for a cent.
func SmallestUnit(code string) int64 {
	return int64(math.Pow10(storedDigits - Digits(code)))
}

// FormatAmount writes an amount with its currency's decimals, and more if it has more.
func FormatAmount(amount float64, code string) string {
	rounded := math.Round(amount*Scale) / Scale
	exact := strconv.FormatFloat(rounded, 'f', -1, 64)
	if _, decimals, _ := strings.Cut(exact, "."); len(decimals) > Digits(code) {
		return exact
	}
	return strconv.FormatFloat(rounded, 'f', Digits(code), 64)
}

// FormatMoney writes an amount and its currency's code, which unlike a sign belongs to only one: 29.90 EUR.
func FormatMoney(amount float64, code string) string {
	return strings.TrimSpace(FormatAmount(amount, code) + " " + code)
}
