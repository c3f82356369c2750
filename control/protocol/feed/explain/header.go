package explain

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Header is the request header that makes an edge explain instead of
// redirect.
const Header = "Suodi-Explain"

// MaxValidity is the longest validity of a signed Header.
const MaxValidity = time.Hour

const headerVersion = "v1"

// ErrHeader says that a Header is invalid.
var ErrHeader = errors.New(Header + " header is invalid")

// Sign returns a Header's value that is valid until expiry:
//
//	v1.<Unix seconds>.<HMAC-SHA-256 of all before the last dot, base64url without padding>
//
// The key is the fleet's for feed.PurposeExplain.
func Sign(key []byte, expiry time.Time) string {
	text := headerVersion + "." + strconv.FormatInt(expiry.Unix(), 10)
	return text + "." + base64.RawURLEncoding.EncodeToString(signature(key, text))
}

// Verify returns ErrHeader for a value that was not signed with this
// key, that has expired, or that is valid for longer than MaxValidity from now.
// It compares signatures in constant time.
func Verify(key []byte, value string, now time.Time) error {
	if len(value) > 128 {
		return fmt.Errorf("%w: too long", ErrHeader)
	}
	cut := strings.LastIndexByte(value, '.')
	if cut < 0 {
		return fmt.Errorf("%w: must have the form v1.expiry.signature", ErrHeader)
	}
	text := value[:cut]
	version, expiry, _ := strings.Cut(text, ".")
	if version != headerVersion {
		return fmt.Errorf("%w: must have the form v1.expiry.signature", ErrHeader)
	}
	// Strict, because the last character of a base64 text has unused bits.
	mac, err := base64.RawURLEncoding.Strict().DecodeString(value[cut+1:])
	if err != nil || !hmac.Equal(mac, signature(key, text)) {
		return fmt.Errorf("%w: its signature is not this fleet's", ErrHeader)
	}
	seconds, err := strconv.ParseInt(expiry, 10, 64)
	switch until := time.Unix(seconds, 0); {
	case err != nil:
		return fmt.Errorf("%w: its expiry is not a number", ErrHeader)
	case !now.Before(until):
		return fmt.Errorf("%w: it expired at %s", ErrHeader, until.UTC().Format(time.RFC3339))
	case until.Sub(now) > MaxValidity:
		return fmt.Errorf("%w: it is valid for longer than %s", ErrHeader, MaxValidity)
	}
	return nil
}

func signature(key []byte, text string) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}
