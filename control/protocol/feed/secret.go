package feed

import (
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// SecretSize is the length of the fleet's secret in bytes.
const SecretSize = 32

// Purposes of derived keys. Changing one breaks compatibility.
const (
	PurposeVisitHash = "visit-hash" // keys the hash of visits
	PurposeExplain   = "explain"    // signs the header that requests an explanation
	PurposeTickets   = "tickets"    // derives the keys of TLS session tickets
	PurposeClick     = "click"      // seals clicks' ids
	PurposeCustomer  = "customer"   // hashes phone numbers to ids of customers
	PurposeOwnLink   = "own-link"   // seals the numbers of customers in their own links
	PurposePassword  = "password"   // signs the cookies of visitors who entered a link's password
)

// DeriveKey returns the fleet's 32-byte key for a purpose: HKDF-SHA-256 of the
// secret with "suodi/v1/" and the purpose as its info (RFC 5869). It reveals
// neither the secret nor the keys of other purposes. Changing the derivation
// breaks compatibility.
func DeriveKey(secret []byte, purpose string) ([]byte, error) {
	if len(secret) != SecretSize {
		return nil, fmt.Errorf("fleet secret: must be %d bytes long, not %d", SecretSize, len(secret))
	}
	return hkdf.Key(sha256.New, secret, nil, "suodi/v1/"+purpose, sha256.Size)
}

// ExplainHeader is the request header that makes an edge explain instead of
// redirect.
const ExplainHeader = "Suodi-Explain"

// MaxExplain is the longest validity of a signed ExplainHeader.
const MaxExplain = time.Hour

const explainVersion = "v1"

// ErrExplain says that an ExplainHeader is invalid.
var ErrExplain = errors.New(ExplainHeader + " header is invalid")

// SignExplain returns an ExplainHeader's value that is valid until expiry:
//
//	v1.<Unix seconds>.<HMAC-SHA-256 of all before the last dot, base64url without padding>
//
// The key is the fleet's for PurposeExplain.
func SignExplain(key []byte, expiry time.Time) string {
	text := explainVersion + "." + strconv.FormatInt(expiry.Unix(), 10)
	return text + "." + base64.RawURLEncoding.EncodeToString(explainMAC(key, text))
}

// VerifyExplain returns ErrExplain for a value that was not signed with this
// key, that has expired, or that is valid for longer than MaxExplain from now.
// It compares signatures in constant time.
func VerifyExplain(key []byte, value string, now time.Time) error {
	if len(value) > 128 {
		return fmt.Errorf("%w: too long", ErrExplain)
	}
	cut := strings.LastIndexByte(value, '.')
	if cut < 0 {
		return fmt.Errorf("%w: must have the form v1.expiry.signature", ErrExplain)
	}
	text := value[:cut]
	version, expiry, _ := strings.Cut(text, ".")
	if version != explainVersion {
		return fmt.Errorf("%w: must have the form v1.expiry.signature", ErrExplain)
	}
	// Strict, because the last character of a base64 text has unused bits.
	mac, err := base64.RawURLEncoding.Strict().DecodeString(value[cut+1:])
	if err != nil || !hmac.Equal(mac, explainMAC(key, text)) {
		return fmt.Errorf("%w: its signature is not this fleet's", ErrExplain)
	}
	seconds, err := strconv.ParseInt(expiry, 10, 64)
	switch until := time.Unix(seconds, 0); {
	case err != nil:
		return fmt.Errorf("%w: its expiry is not a number", ErrExplain)
	case !now.Before(until):
		return fmt.Errorf("%w: it expired at %s", ErrExplain, until.UTC().Format(time.RFC3339))
	case until.Sub(now) > MaxExplain:
		return fmt.Errorf("%w: it is valid for longer than %s", ErrExplain, MaxExplain)
	}
	return nil
}

func explainMAC(key []byte, text string) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}
