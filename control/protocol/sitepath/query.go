package sitepath

import (
	"net/url"
	"slices"
	"strings"
	"unicode"

	"suodi/control/protocol/link"
)

// The bounds of what is kept of a query.
const (
	maxParameters = 8
	maxName       = 24 // bytes
	maxValue      = 80 // bytes
	// maxDigits in a row are enough for the number of a page, and too few for that of a telephone or a card.
	maxDigits = 9
	// maxQuery is the length of the longest query that is looked at, in bytes.
	maxQuery = 4096
)

var (
	// Tracking parameters say where a visitor came from, or which session is theirs. They do not choose a page.
	trackingPrefixes   = []string{"utm_", "mtm_", "gad_", "_hs"}
	trackingParameters = []string{
		"", "gclid", "gbraid", "wbraid", "dclid", "fbclid", "msclkid", "srsltid", "sclid", "spm", "yclid", "ttclid",
		"twclid", "igshid", "bd_vid", "mkt_tok", "_ga", "_gl", "isappinstalled", "mc_cid", "mc_eid",
		"pk_campaign", "pk_cpn", "pk_kwd", "pk_keyword", "pk_source", "pk_medium", "pk_content", "pk_cid", "pk_vid",
		"phpsessid", "jsessionid", "oscsid", "zenid",
	}

	// Private parameters say who a visitor is or what they have typed, or let them in. The first list has parts of
	// names, and the second whole words of names.
	privateParts = []string{
		"token", "secret", "pass", "pwd", "sess", "auth", "key", "nonce", "hash", "signature", "ticket", "code",
		"mail", "phone", "mobile", "user", "login", "customer", "member", "order", "invoice", "birth", "address",
		"search", "query", "openid", "unionid", "firstname", "lastname", "surname", "fullname", "nickname",
		"invit", "reset", "verif", "confirm", "activat", "subscri", "coupon", "voucher", "latitude", "longitude",
	}
	privateWords = []string{
		"q", "s", "wd", "kw", "pw", "pin", "otp", "jwt", "sid", "uid", "sig", "sign", "state", "tel", "ip", "name",
		"dob", "ssn", "zip", "lat", "lon", "lng",
	}
)

func isTracking(name string) bool {
	name = strings.ToLower(name)
	begins := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
	return slices.Contains(trackingParameters, name) || slices.ContainsFunc(trackingPrefixes, begins)
}

// HasOwnQuery reports whether a target has parameters that may choose what is shown.
func HasOwnQuery(target string) bool {
	_, query, _ := strings.Cut(target, "?")
	for pair := range strings.SplitSeq(query, "&") {
		if name, _, _ := strings.Cut(pair, "="); !isTracking(name) {
			return true
		}
	}
	return false
}

// AddressOf is Of with the parameters that may name a page, such as ?id=5, as the slug of an old address spells them.
// It leaves out those that track, and all that may be personal or secret.
func AddressOf(target string) string {
	path := Of(target)
	_, query, _ := strings.Cut(target, "?")
	if path == "" || query == "" || len(query) > maxQuery {
		return path
	}
	kept := slices.DeleteFunc(strings.Split(query, "&"), func(pair string) bool { return !namesPage(pair) })
	if len(kept) == 0 || len(kept) > maxParameters {
		return path
	}
	canonical, err := link.ParseSlug("?" + strings.Join(kept, "&"))
	if err != nil || len(path)+len(canonical) > MaxLength {
		return path
	}
	return path + string(canonical)
}

// IsAddress reports whether an address is one that AddressOf returns.
func IsAddress(address string) bool { return address != "" && AddressOf(address) == address }

// namesPage reports whether a parameter, as it stands in a query, looks like the number or the name of a page.
func namesPage(pair string) bool {
	rawName, rawValue, _ := strings.Cut(pair, "=")
	name, nameErr := url.QueryUnescape(rawName)
	value, valueErr := url.QueryUnescape(rawValue)
	if nameErr != nil || valueErr != nil || len(name) > maxName || len(value) > maxValue {
		return false
	}
	return !isTracking(name) && !isPrivate(name) && isIdentifier(name) && isIdentifier(value)
}

func isPrivate(name string) bool {
	name = strings.ToLower(name)
	for word := range strings.FieldsFuncSeq(name, func(r rune) bool { return !unicode.IsLetter(r) }) {
		if slices.Contains(privateWords, word) {
			return true
		}
	}
	return slices.ContainsFunc(privateParts, func(part string) bool { return strings.Contains(name, part) })
}

// isIdentifier reports whether a text is neither a sentence, a mail address, a URL, a long number nor a secret.
func isIdentifier(text string) bool {
	digits := 0 // since the last letter, because long numbers and UUIDs are written in groups
	for _, r := range text {
		switch {
		case unicode.IsDigit(r):
			digits++
		case unicode.IsLetter(r):
			digits = 0
		case !strings.ContainsRune("-_./:,[]", r):
			return false
		}
		if digits > maxDigits {
			return false
		}
	}
	return !strings.Contains(text, "//") && !LooksSecret(text) && !looksRandom(text)
}

// looksRandom reports whether a text changes between letters and digits, or has capitals among small letters, more
// often than names do.
func looksRandom(text string) bool {
	const maxChanges = 4
	hasSmall := strings.ContainsFunc(text, unicode.IsLower)
	changes, wasDigit, isInWord := 0, false, false
	for _, r := range text {
		switch {
		case isAlphanumeric(r) && unicode.IsDigit(r) != wasDigit:
			changes++
			wasDigit = !wasDigit
		case hasSmall && isInWord && unicode.IsUpper(r):
			changes++
		}
		isInWord = isAlphanumeric(r)
	}
	return changes > maxChanges
}
