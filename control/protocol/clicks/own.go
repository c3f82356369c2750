package clicks

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
)

// OwnParameter is the query parameter of a customer's own link, which says who they are.
const OwnParameter = "c"

// ownSize is the length of its value.
const ownSize = 22

// OwnKey seals the numbers of customers, which are in the addresses of their own links: a block of AES-256, in base64url.
//
//	number(4) day(2) code(4) 00 00 00 00 00 00
//
// With a day, the link is also a pass for a live code until the end of that Unix day; code begins the SHA-256 of the code's
// key. Whoever guesses a number has a chance of 2⁻⁴⁸, and a pass one of 2⁻⁸⁰. Changing this breaks compatibility.
type OwnKey struct{ block cipher.Block }

// NewOwnKey returns the key made from the fleet's one for feed.PurposeOwnLink.
func NewOwnKey(key []byte) (OwnKey, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return OwnKey{}, fmt.Errorf("key for customers' links: %w", err)
	}
	return OwnKey{block}, nil
}

// Seal returns the value of OwnParameter for a customer.
func (k OwnKey) Seal(number uint32) string { return k.SealPass(number, 0, "") }

// SealPass is Seal for a live code that requires passes.
func (k OwnKey) SealPass(number uint32, last Day, code string) string {
	var b [aes.BlockSize]byte
	binary.BigEndian.PutUint32(b[:], number)
	if last != 0 {
		hash := sha256.Sum256([]byte(code))
		binary.BigEndian.PutUint16(b[4:], uint16(last))
		copy(b[6:10], hash[:])
	}
	k.block.Encrypt(b[:], b[:])
	return base64.RawURLEncoding.EncodeToString(b[:])
}

// Open returns the customer whom a value of OwnParameter names; 0: nobody.
func (k OwnKey) Open(value []byte) uint32 {
	if b := k.open(value); b != nil {
		return binary.BigEndian.Uint32(b)
	}
	return 0
}

// PassEnds returns when a value of OwnParameter ends as a pass for the live code with a key, in Unix seconds; 0: it is not a pass.
func (k OwnKey) PassEnds(code, value []byte) int64 {
	b := k.open(value)
	if hash := sha256.Sum256(code); b == nil || len(code) == 0 || !bytes.Equal(b[6:10], hash[:4]) {
		return 0
	}
	return (int64(binary.BigEndian.Uint16(b[4:])) + 1) * 24 * 60 * 60
}

func (k OwnKey) open(value []byte) []byte {
	if len(value) != ownSize || k.block == nil {
		return nil
	}
	b := make([]byte, aes.BlockSize)
	if _, err := base64.RawURLEncoding.Strict().Decode(b, value); err != nil {
		return nil
	}
	k.block.Decrypt(b, b)
	if binary.BigEndian.Uint64(b[8:])<<16 != 0 {
		return nil
	}
	return b
}
