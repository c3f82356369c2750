package sales

import (
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"suodi/control/protocol/link"
)

var (
	// telling are ids that say who somebody is: mobile phones in China, also several or beside a name, international
	// numbers, identity cards and addresses for e-mail.
	telling = regexp.MustCompile(`(^|[^\dA-Za-z+])((\+?86)?1[3-9]\d{9})+([^\dA-Za-z]|$)|^(\+\d{7,15}|00[1-9]\d{8,14}|\d{17}[\dXx])$|.@.+\..`)
	// rounded is what spreadsheets make of long numbers: many have the same.
	rounded = regexp.MustCompile(`^\d([.,]\d+)?[eE]\+\d+$`)
)

// digits returns a text without what people write between digits.
func digits(text string) string {
	return strings.Map(func(r rune) rune {
		if r == '+' || unicode.IsLetter(r) || unicode.IsNumber(r) {
			return r
		}
		return -1
	}, strings.TrimSuffix(norm.NFKC.String(text), ".0"))
}

// CheckCustomer returns what is wrong with an operator's id of a customer.
func CheckCustomer(field, id string) *link.FieldError {
	switch clean, wrong := link.CleanText(field, id, maxText); {
	case wrong != nil:
		return wrong
	case clean != id || id != "" && strings.TrimSpace(id) == "":
		return link.Refuse(field, "", "begins or ends with a space, or has invisible characters", "leave them out")
	case rounded.MatchString(id):
		return link.Refuse(field, id, "was rounded by a spreadsheet", "use the table as your shop exported it")
	case telling.MatchString(id), telling.MatchString(digits(id)):
		return link.Refuse(field, "", "reveals who the customer is", "use your shop's id for the customer, or the HMAC of the number with the key from GET /v1/customers/key")
	}
	return nil
}
