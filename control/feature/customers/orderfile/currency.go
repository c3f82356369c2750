package orderfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
)

// currencySigns has the currencies that a sign or a word may stand for.
var currencySigns = tableOf(map[string]string{
	"€ euro euros 欧元": "EUR", "£": "GBP EGP", "英镑": "GBP", "¥": "CNY JPY", "元": "CNY TWD HKD MOP",
	"rmb 人民币 cn¥ ¥元": "CNY", "円 日元 jp¥": "JPY", "us$ 美元": "USD", "ca$ c$": "CAD", "a$ au$": "AUD", "nz$": "NZD",
	"hk$ 港币 港元": "HKD", "nt$ 新台币": "TWD", "s$": "SGD", "r$": "BRL", "mx$": "MXN",
	"$":  "USD CAD AUD NZD HKD SGD TWD MOP MXN ARS CLP COP UYU DOP BRL XCD JMD TTD",
	"kr": "DKK SEK NOK ISK", "rs ₨": "INR PKR LKR NPR MUR", "₹": "INR", "₩ 원": "KRW", "₽ руб": "RUB", "₺ tl": "TRY",
	"₫ đ": "VND", "฿": "THB", "₱": "PHP", "₪": "ILS", "₴": "UAH", "₦": "NGN", "zł": "PLN", "kč": "CZK", "ft": "HUF",
	"fr sfr": "CHF", "lei": "RON", "rp": "IDR", "rm": "MYR", "r": "ZAR", "kd دك": "KWD", "bd": "BHD",
})

func tableOf(lists map[string]string) map[string][]string {
	table := map[string][]string{}
	for signs, codes := range lists {
		for sign := range strings.FieldsSeq(signs) {
			table[sign] = strings.Fields(codes)
		}
	}
	return table
}

// currenciesOf returns the currencies that a sign, a word or a code may stand for.
func currenciesOf(sign string) (codes []string, known bool) {
	if codes, known := currencySigns[strings.ToLower(sign)]; known {
		return codes, true
	}
	if code, known := sales.ParseCurrency(sign); known {
		return []string{code}, true
	}
	return nil, false
}

// currencyColumn finds the currency of amounts.
type currencyColumn struct {
	// assumed is the currency of amounts that name none; empty: unknown.
	assumed string
	// mixed says that the amounts have several signs, which must not be added up as one unknown currency.
	mixed bool
}

// mainlandAmount matches names of amounts that shops in mainland China use, where they are in yuan.
var mainlandAmount = regexp.MustCompile(`金额|实付|实收|总价|总额`)

// newCurrencyColumn is given the name of the amounts' column, their signs, and the currency that was chosen.
func newCurrencyColumn(name string, signs map[string]bool, chosen string) *currencyColumn {
	c := &currencyColumn{assumed: chosen, mixed: len(signs) > 1}
	unit := strings.TrimPrefix(strings.Trim(remark.FindString(norm.NFKC.String(name)), " _/()[]"), "in ")
	codes, _ := currenciesOf(unit)
	switch {
	case len(codes) == 1:
		c.assumed = codes[0]
	case mainlandAmount.MatchString(name) && (codes == nil || slices.Contains(codes, "CNY")):
		c.assumed = cmp.Or(chosen, "CNY")
	}
	return c
}

// of returns the currency of an amount with a sign, in a row whose cell for the currency has a text.
func (c *currencyColumn) of(text, sign string) (string, error) {
	named, known := currenciesOf(norm.NFKC.String(text))
	if text != "" && !known {
		return "", link.Refuse("currency", text, "is not a currency", "use a three-letter code, such as EUR")
	}
	signed, _ := currenciesOf(sign)
	possible := signed
	if text != "" {
		possible = slices.DeleteFunc(slices.Clone(named), func(code string) bool {
			return sign != "" && !slices.Contains(signed, code)
		})
	}
	switch {
	case len(possible) == 1:
		return possible[0], nil
	case text == "" && sign == "", slices.Contains(possible, c.assumed):
		return c.assumed, nil
	case text == "" && c.assumed == "" && !c.mixed:
		return "", nil
	case len(possible) == 0:
		return "", link.Refuse("currency", text, "does not fit the sign of the amount", "correct one of them")
	}
	return "", link.Refuse("currency", cmp.Or(text, sign), "stands for several currencies",
		"choose the currency, or add a column with codes such as USD")
}
