package orders

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// The console does the same in pages/customers/telling.ts, or a customer would have two ids. Both are tested with
// testdata/people.json.

// reading says how numbers are read that do not say what they are.
type reading struct {
	// country is the code of phone numbers that have none; empty: unknown.
	country string
	// own says that long numbers are the shop's own ids.
	own bool
}

var (
	errCountry = errors.New("some numbers may be phone numbers without a country code; pass --country, such as --country 49, or --own-ids if they are your own ids")

	// nobody matches what cannot tell who somebody is: hidden and rounded numbers, and numbers with an extension, which
	// marketplaces lend to many buyers.
	nobody = regexp.MustCompile(`(?i)\*|^([-–—/.]+|无|未知|n/?a|null|none)$|^\d([.,]\d+)?e\+\d+$|` +
		`(?:\d\W*){7}(?:转|轉|分机|分機|ext|x|#|durchwahl)\w*[\s.:]*\d{1,6}$|(?:^|\D)1[3-9]\d{9}\s*[-,]\s*\d{1,6}$`)
	decoration    = regexp.MustCompile(`\.0$|\(0\)`)
	mail          = regexp.MustCompile(`[^\s<>()\[\]:;,"']+@[^\s<>()\[\]:;,"']+\.[^\s<>()\[\]:;,"']+`)
	hexID         = regexp.MustCompile(`(?i)^[\da-f-]{24,}$`)
	mixedHex      = regexp.MustCompile(`(?i)\d[a-f]+\d`)
	longID        = regexp.MustCompile(`^(?:\d{16,17}|\d{19,})$`)
	spacedNumber  = regexp.MustCompile(`\+?\d(?:[^\p{L}\p{N}+]*\d)*`)
	longNumber    = regexp.MustCompile(`\d{11,}`)
	checkLetter   = regexp.MustCompile(`^[xX](?:\PL|$)`)
	notDigit      = regexp.MustCompile(`[^+\d]`)
	dialled       = regexp.MustCompile(`^00([1-9]\d{8})`)
	chineseMobile = regexp.MustCompile(`^(?:\+?86)?(1[3-9]\d{9})(?:(?:86)?1[3-9]\d{9})*$`)
	complete      = regexp.MustCompile(`^\+\d{7,}$|^\d{17}[\dx]$`)
	withLetters   = regexp.MustCompile(`(?i)^[\w-]*[a-z][\w-]*$`)
	plainID       = regexp.MustCompile(`^[\w-]+$`)
	areaCode      = regexp.MustCompile(`^0[1-9]`)
)

// plainPerson returns a cell without invisible characters, and without the apostrophe that keeps it a text.
func plainPerson(cell string) string {
	visible := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, norm.NFKC.String(cell))
	visible = strings.TrimSpace(visible)
	if strings.HasPrefix(visible, `="`) {
		return strings.Trim(visible[1:], `"`)
	}
	return strings.TrimPrefix(visible, "'")
}

// secretIn returns the phone number, address for e-mail or number of an identity card in a text, as it is hashed.
// It is empty if the text is an id.
func (r reading) secretIn(text string) (string, error) {
	text = decoration.ReplaceAllString(text, "")
	if strings.ContainsFunc(text, func(c rune) bool { return c == '@' || c > unicode.MaxASCII && unicode.IsDigit(c) }) {
		if address := mail.FindString(text); address != "" {
			text = address
		}
		return strings.ToLower(text), nil
	}
	numbers := numbersIn(text)
	for _, number := range numbers {
		// Americans write 1 310 555 0123.
		if mobile := chineseMobile.FindStringSubmatch(number); mobile != nil && (r.country != "1" || r.own) {
			return "+86" + mobile[1], nil
		}
		if complete.MatchString(number) {
			return number, nil
		}
	}
	shortest := 7
	if withLetters.MatchString(text) { // Ids such as V2036001 are shorter.
		shortest = 9
	}
	i := slices.IndexFunc(numbers, func(n string) bool { return len(n) >= shortest && !strings.HasPrefix(n, "000") })
	switch {
	case i < 0, r.own && plainID.MatchString(text) && !areaCode.MatchString(text):
		return "", nil
	case r.country == "":
		return "", errCountry
	case len(numbers[i]) > 10 && strings.HasPrefix(numbers[i], r.country):
		return "+" + numbers[i], nil
	}
	return "+" + r.country + strings.TrimPrefix(numbers[i], "0"), nil
}

// numbersIn returns the numbers in a text without what people write between digits; none if a machine made the text.
func numbersIn(text string) (numbers []string) {
	if hexID.MatchString(text) && mixedHex.MatchString(text) || longID.MatchString(text) {
		return nil
	}
	const identityCardDigits = 17 // before its last character, which may be an X
	places := slices.Concat(spacedNumber.FindAllStringIndex(text, -1), longNumber.FindAllStringIndex(text, -1))
	for _, at := range places {
		number := dialled.ReplaceAllString(notDigit.ReplaceAllString(text[at[0]:at[1]], ""), "+$1")
		if len(number) == identityCardDigits && number[0] != '+' && checkLetter.MatchString(text[at[1]:]) {
			number += "x"
		}
		numbers = append(numbers, number)
	}
	return numbers
}

// hasher turns what a table calls people into ids.
type hasher struct {
	reading
	// fetchKey asks for the domain's key, which takes a right that tables with only ids do not need.
	fetchKey func() ([]byte, error)
	key      []byte
}

// hiddenPerson stands for a cell that does not tell who it is about.
const hiddenPerson = "*"

func (h *hasher) idOf(cell string) (string, error) {
	text := plainPerson(cell)
	if nobody.MatchString(text) {
		return hiddenPerson, nil
	}
	secret, err := h.secretIn(text)
	if secret == "" {
		return text, err
	}
	if h.key == nil {
		if h.key, err = h.fetchKey(); err != nil {
			return "", err
		}
	}
	mac := hmac.New(sha256.New, h.key)
	mac.Write([]byte(secret))
	return hex.EncodeToString(mac.Sum(nil)), nil
}
