package people

import (
	"net/mail"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"suodi/control/protocol/link"
)

const (
	// MaxName is the length of the longest name, in characters.
	MaxName = 200
	// maxAddress is the length of the longest address for e-mail (RFC 5321), in bytes.
	maxAddress = 254
	// InvitationLife is how long an invitation is valid.
	InvitationLife = 7 * 24 * time.Hour
)

// Name returns a name as it is stored, or what is wrong with it.
func Name(text string) (string, error) {
	name, wrong := link.CleanText("name", text, MaxName)
	folded := Fold(name) // by which it is found, as addresses are: ＠ is an @ there
	switch {
	case wrong != nil:
		return "", wrong
	case name == "":
		return "", &link.FieldError{Field: "name", Reason: "is empty", Hint: "use the name your colleagues know you by"}
	case strings.Contains(folded, "@"):
		return "", &link.FieldError{Field: "name", Value: name, Reason: "has an @", Hint: "put the e-mail address in the address field"}
	case IsID(folded):
		return "", &link.FieldError{Field: "name", Value: name, Reason: "looks like a user's id", Hint: "choose another"}
	}
	return name, nil
}

// Fold returns the form in which names are compared: two people cannot have names that differ only by
// case or by how characters are encoded.
func Fold(name string) string { return norm.NFKC.String(cases.Fold().String(norm.NFKC.String(name))) }

// Address returns an address for e-mail as it is stored and compared: in lower case, with the domain
// as DNS has it.
func Address(text string) (string, error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return "", nil
	}
	wrong := &link.FieldError{Field: "address", Value: text, Reason: "is not an e-mail address", Hint: "write it like anna@example.com"}
	at := strings.LastIndexByte(text, '@')
	if at < 1 || len(text) > maxAddress || !utf8.ValidString(text) {
		return "", wrong
	}
	domain, err := link.ParseDomain(text[at+1:])
	if err != nil {
		return "", wrong
	}
	address := Fold(text[:at]) + "@" + string(domain)
	if parsed, err := mail.ParseAddress(address); err != nil || parsed.Address != address {
		return "", wrong
	}
	return address, nil
}

// idLength is the length of a user's id: u and 12 hexadecimal digits.
const idLength = 13

// IsID reports whether a text has the form of a user's id.
func IsID(text string) bool {
	return len(text) == idLength && text[0] == 'u' && strings.Trim(text[1:], "0123456789abcdef") == ""
}

// Initials returns what stands for a picture: the first characters of the first and last word.
func Initials(name string) string {
	words := strings.Fields(name)
	if len(words) == 0 {
		return ""
	}
	first, _ := utf8.DecodeRuneInString(words[0])
	if len(words) == 1 {
		return strings.ToUpper(string(first))
	}
	last, _ := utf8.DecodeRuneInString(words[len(words)-1])
	return strings.ToUpper(string(first) + string(last))
}

// Matches reports whether a name or address contains a text that Fold returned.
func Matches(part string, texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(Fold(text), part) })
}
