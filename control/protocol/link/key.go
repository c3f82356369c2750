package link

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"
)

// Buckets is the number of buckets of the key space. Changing this breaks
// compatibility.
const Buckets = 4096

// ErrMalformedKey is returned for bytes that are not a flat key.
var ErrMalformedKey = errors.New("malformed link key")

// castagnoli is the table of CRC-32C, which processors compute in hardware.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Key identifies a link.
type Key struct {
	Domain Domain
	Slug   Slug
}

// String returns "domain/slug" for people; the slug is not escaped.
func (k Key) String() string { return string(k.Domain) + "/" + string(k.Slug) }

// ParseName parses what String returns, such as go.example.com/poster, or the link's short URL.
func ParseName(name string) (Key, error) {
	name = strings.TrimPrefix(strings.TrimPrefix(name, "https://"), "http://")
	host, path, _ := strings.Cut(name, "/")
	domain, err := ParseDomain(host)
	if err != nil {
		return Key{}, err
	}
	slug, err := ParseSlug(path)
	return Key{Domain: domain, Slug: slug}, err
}

// Bytes returns the flat key: domain, 0x00, slug.
func (k Key) Bytes() []byte {
	b := make([]byte, 0, len(k.Domain)+1+len(k.Slug))
	b = append(b, k.Domain...)
	b = append(b, 0)
	return append(b, k.Slug...)
}

// AppendKey appends the flat key of domain and slug to dst. It does not
// validate them: a look-up with an invalid key finds nothing.
func AppendKey(dst, domain, slug []byte) []byte {
	dst = append(dst, domain...)
	dst = append(dst, 0)
	return append(dst, slug...)
}

// ParseKey reads a flat key; domain and slug must be canonical. The Key does
// not alias b.
func ParseKey(b []byte) (Key, error) {
	left, right, found := bytes.Cut(b, []byte{0})
	if !found {
		return Key{}, fmt.Errorf("%w: no separator", ErrMalformedKey)
	}
	domain, err := ParseDomain(string(left))
	if err != nil {
		return Key{}, fmt.Errorf("%w: %w", ErrMalformedKey, err)
	}
	slug, err := ParseSlug(string(right))
	if err != nil {
		return Key{}, fmt.Errorf("%w: %w", ErrMalformedKey, err)
	}
	if string(domain) != string(left) || string(slug) != string(right) {
		return Key{}, fmt.Errorf("%w: %q is not canonical", ErrMalformedKey, b)
	}
	return Key{Domain: domain, Slug: slug}, nil
}

// Bucket returns the bucket of a flat key, the low 12 bits of its CRC-32C.
// Changing this breaks compatibility. It does not allocate; but a key on the
// caller's stack escapes to the heap.
func Bucket(key []byte) uint16 {
	return uint16(crc32.Checksum(key, castagnoli) & (Buckets - 1))
}
