package sealing

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"unicode"

	"suodi/control/lib/durable"
)

// text returns the key in hexadecimal digits. Any 32 bytes are a key, so a damaged digit would pass for another key
// and replace the right one on other nodes. The case of the letters is therefore a checksum, as in EIP-55: the n-th
// digit is a capital if bit n of the key's SHA-256 is set. Programs that know nothing of this read the same key.
func (k *Key) text() string {
	sum := sha256.Sum256(k.bytes[:])
	digits := []rune(hex.EncodeToString(k.bytes[:]))
	for n, digit := range digits {
		if sum[n/8]>>(n%8)&1 == 1 {
			digits[n] = unicode.ToUpper(digit)
		}
	}
	return string(digits)
}

// ReadFile reads a key that WriteFile wrote; nil: there is no such file. Older programs wrote no checksum, and only
// small letters.
func ReadFile(path string) (*Key, error) {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("encryption key: %w", err)
	}
	text := strings.TrimSpace(string(content))
	b, err := hex.DecodeString(text)
	if err != nil || len(b) != KeySize {
		return nil, damaged(path, fmt.Sprintf("it must have %d hexadecimal digits", 2*KeySize))
	}
	k, err := ParseKey(b)
	if err == nil && text != k.text() && text != strings.ToLower(text) {
		return nil, damaged(path, "its checksum does not match")
	}
	return k, err
}

func damaged(path, why string) error {
	return fmt.Errorf("encryption key: %s is damaged: %s; delete it: the key is then fetched from a control node that has it, and if none has, certificates are ordered again and other secrets must be entered again",
		path, why)
}

// WriteFile writes the key to a file that only its owner can read.
func (k *Key) WriteFile(path string) error {
	if err := durable.WriteFile(path, []byte(k.text()+"\n"), 0o600); err != nil {
		return fmt.Errorf("encryption key: %w", err)
	}
	return nil
}
