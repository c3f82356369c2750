package auth

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"
)

const (
	prefix       = "suodi_"
	randomLength = 26 // letters of five random bits each
	sumLength    = 6  // letters that encode a CRC-32
)

// Limits of a token that an operator chose, in bytes.
const (
	minChosen = 8
	maxChosen = 256
)

// alphabet is Crockford's, without i, l, o and u, which are easily confused.
const alphabet = "0123456789abcdefghjkmnpqrstvwxyz"

var encoding = base32.NewEncoding(alphabet).WithPadding(base32.NoPadding)

// ErrMistyped means that the checksum of a generated token does not match.
var ErrMistyped = errors.New("the token is mistyped or incomplete: its checksum does not match")

// NewToken generates a token.
func NewToken() string {
	var random [randomLength]byte
	_, _ = rand.Read(random[:]) // never returns an error
	for i, b := range random {
		random[i] = alphabet[b&31]
	}
	return prefix + string(random[:]) + sum(string(random[:]))
}

func sum(random string) string {
	c := crc32.ChecksumIEEE([]byte(random))
	return encoding.EncodeToString([]byte{byte(c >> 24), byte(c >> 16), byte(c >> 8), byte(c)})[:sumLength]
}

// Check returns ErrMistyped if a text has the prefix of generated tokens, but no valid checksum.
func Check(token string) error {
	random, ours := strings.CutPrefix(token, prefix)
	if !ours {
		return nil
	}
	if len(random) != randomLength+sumLength || sum(random[:randomLength]) != random[randomLength:] {
		return ErrMistyped
	}
	return nil
}

// CheckChosen returns an error if an operator may not use a text as a token.
func CheckChosen(token string) error {
	if len(token) < minChosen || len(token) > maxChosen {
		return fmt.Errorf("it must be %d to %d bytes long, not %d", minChosen, maxChosen, len(token))
	}
	for _, c := range []byte(token) {
		if c <= ' ' || c >= 0x7f {
			return errors.New("it must be printable ASCII without spaces")
		}
	}
	return Check(token)
}

// Hash returns the hash by which a token is stored.
func Hash(token string) []byte {
	h := sha256.Sum256([]byte(token))
	return h[:]
}

// ID returns a short public id for a token, derived from its hash.
func ID(hash []byte) string { return hex.EncodeToString(hash[:6]) }

// IsGenerated reports whether a text has the form of a generated token, which cannot be guessed.
func IsGenerated(token string) bool {
	return strings.HasPrefix(token, prefix) && Check(token) == nil
}

// SecretID returns a short public id for a secret that something signs with, "" for none.
func SecretID(name, secret string) string {
	if secret == "" {
		return ""
	}
	h := hmac.New(sha256.New, []byte(secret))
	h.Write([]byte(name))
	return hex.EncodeToString(h.Sum(nil)[:6])
}
