package catalog

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"suodi/control/protocol/link"
)

// The cost of checking a password: the parameters of RFC 9106 scaled down to what an edge can
// afford (OWASP Password Storage Cheat Sheet, Argon2id): 19 MiB, two passes, some 30 ms.
const (
	passwordMemory = 19 << 10 // KiB
	passwordPasses = 2
	passwordBytes  = 32
	saltBytes      = 16
)

// maxPasswords is how many different passwords one request may set: half a minute of
// work.
const maxPasswords = 1000

var (
	// ErrBusy is returned when too many passwords wait to be hashed.
	ErrBusy = errors.New("too many passwords are being set at the moment; try again in a few seconds")
	// ErrManyPasswords is returned for a request with more than maxPasswords different passwords.
	ErrManyPasswords = fmt.Errorf("a request can set at most %d different passwords; set the others in another request", maxPasswords)
)

// passwords hashes the passwords of one request. A password that a batch sets for many links is
// hashed only once; the equal hashes reveal that the links share it.
type passwords struct {
	hasher *hasher
	hashes map[string]string
}

// hash returns the hash that a link stores for a password, "" for none.
func (p *passwords) hash(ctx context.Context, password string) (string, error) {
	if password == "" {
		return "", nil
	}
	password, err := checkPassword(password)
	if err != nil {
		return "", err
	}
	if hash, ok := p.hashes[password]; ok {
		return hash, nil
	}
	if len(p.hashes) >= maxPasswords {
		return "", ErrManyPasswords
	}
	hash, err := p.hasher.hash(ctx, password)
	if err != nil {
		return "", err
	}
	p.hashes[password] = hash
	return hash, nil
}

// checkPassword returns a password in the normal form that edges compare, or what is wrong with it.
func checkPassword(password string) (string, error) {
	if !utf8.ValidString(password) {
		return "", &link.FieldError{Field: "password", Reason: "is not valid UTF-8", Hint: "write it in UTF-8"}
	}
	if strings.ContainsFunc(password, unicode.IsControl) {
		return "", &link.FieldError{Field: "password", Reason: "contains a control character, which cannot be typed", Hint: "remove it"}
	}
	password = norm.NFC.String(password)
	if n := utf8.RuneCountInString(password); n < link.MinPassword || len(password) > link.MaxPassword {
		return "", &link.FieldError{
			Field: "password", Reason: fmt.Sprintf("is %d characters long", n),
			Hint: fmt.Sprintf("use at least %d characters and at most %d bytes", link.MinPassword, link.MaxPassword),
		}
	}
	return password, nil
}
