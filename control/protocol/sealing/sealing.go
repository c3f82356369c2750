// Package sealing encrypts secrets that are stored on disks and in backups, such as
// private keys of certificates. The encryption key is a file beside the data, which is
// part of no snapshot, log or backup. It must know nothing of certificates, nor of which
// nodes have the key.
//
// Format of a sealed text; changing it breaks compatibility:
//
//	version(1) = 1
//	key's id(8)    the first bytes of the SHA-256 of the key
//	nonce(12)
//	AES-256-GCM of the text, with version, id and the purpose as additional data
package sealing

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
)

// KeySize is the length of a key in bytes.
const KeySize = 32

const (
	version    = 1
	headerSize = 1 + len(ID{})
	nonceSize  = 12
)

// ErrOtherKey says that a text was sealed with another key.
var ErrOtherKey = errors.New("encrypted with another key")

// ID identifies a key without revealing it.
type ID [8]byte

func (id ID) String() string { return hex.EncodeToString(id[:]) }

// Key encrypts and decrypts. It is immutable.
type Key struct {
	bytes [KeySize]byte
	id    ID
	aead  cipher.AEAD
}

// NewKey returns a new random key.
func NewKey() *Key {
	var b [KeySize]byte
	_, _ = rand.Read(b[:]) // it never fails
	k, _ := ParseKey(b[:]) // it has the right length
	return k
}

// ParseKey returns the key with the given KeySize bytes.
func ParseKey(b []byte) (*Key, error) {
	if len(b) != KeySize {
		return nil, fmt.Errorf("encryption key: is %d bytes long instead of %d", len(b), KeySize)
	}
	k := &Key{bytes: [KeySize]byte(b)}
	sum := sha256.Sum256(b)
	k.id = ID(sum[:])
	block, err := aes.NewCipher(b)
	if err != nil {
		return nil, err
	}
	k.aead, err = cipher.NewGCM(block)
	return k, err
}

// ID identifies the key.
func (k *Key) ID() ID { return k.id }

// Bytes returns the key itself.
func (k *Key) Bytes() []byte { return k.bytes[:] }

// Seal encrypts a text for a purpose, such as its owner's name: Open needs the same
// purpose.
func (k *Key) Seal(purpose string, text []byte) []byte {
	sealed := append([]byte{version}, k.id[:]...)
	nonce := make([]byte, nonceSize)
	_, _ = rand.Read(nonce) // it never fails
	additional := append(append([]byte{}, sealed...), purpose...)
	return k.aead.Seal(append(sealed, nonce...), nonce, text, additional)
}

// Open decrypts a text that was sealed for the same purpose. It returns ErrOtherKey if
// the text was sealed with another key.
func (k *Key) Open(purpose string, sealed []byte) ([]byte, error) {
	id, err := KeyOf(sealed)
	if err != nil {
		return nil, err
	}
	if id != k.id {
		return nil, fmt.Errorf("%w: %s, this is %s", ErrOtherKey, id, k.id)
	}
	header, rest := sealed[:headerSize], sealed[headerSize:]
	text, err := k.aead.Open(nil, rest[:nonceSize], rest[nonceSize:], append(append([]byte{}, header...), purpose...))
	if err != nil {
		return nil, fmt.Errorf("encrypted text for %q: damaged, or sealed for another purpose", purpose)
	}
	return text, nil
}

// KeyOf returns the ID of the key that a text was sealed with.
func KeyOf(sealed []byte) (ID, error) {
	if len(sealed) < headerSize+nonceSize || sealed[0] != version {
		return ID{}, errors.New("encrypted text: unknown format")
	}
	return ID(sealed[1:headerSize]), nil
}
