package link

import (
	"encoding/base64"
	"errors"
	"strconv"
	"strings"
)

// The limits of a password and of the cost to check one. An edge checks one at a
// time, and the check takes CPU and memory from redirects.
const (
	MinPassword = 4   // characters
	MaxPassword = 128 // bytes

	maxPasswordHash    = 255     // bytes
	maxPasswordMemory  = 1 << 16 // KiB
	maxPasswordPasses  = 8
	maxPasswordThreads = 4
)

// PasswordHash is an Argon2id hash of a password (RFC 9106), version 0x13. The
// fields are the arguments of golang.org/x/crypto/argon2.IDKey; keyLen is the
// length of Hash.
type PasswordHash struct {
	Memory  uint32 // KiB
	Passes  uint32
	Threads uint8
	Salt    []byte
	Hash    []byte
}

var errPasswordHash = errors.New("not an Argon2id hash in the PHC string format within the limits")

// ParsePasswordHash reads a hash as String writes it. It allocates.
func ParsePasswordHash[T string | []byte](text T) (h PasswordHash, err error) {
	if len(text) > maxPasswordHash {
		return h, errPasswordHash
	}
	parts := strings.Split(string(text), "$")
	if len(parts) != 6 || parts[0] != "" || parts[1] != "argon2id" || parts[2] != "v=19" {
		return h, errPasswordHash
	}
	cost := strings.Split(parts[3], ",")
	if len(cost) != 3 {
		return h, errPasswordHash
	}
	var numbers [3]uint32
	for i, name := range []string{"m=", "t=", "p="} {
		digits, found := strings.CutPrefix(cost[i], name)
		n, err := strconv.ParseUint(digits, 10, 32)
		if !found || err != nil || n == 0 {
			return h, errPasswordHash
		}
		numbers[i] = uint32(n)
	}
	if numbers[0] > maxPasswordMemory || numbers[1] > maxPasswordPasses || numbers[2] > maxPasswordThreads || numbers[0] < 8*numbers[2] {
		return h, errPasswordHash
	}
	h.Memory, h.Passes, h.Threads = numbers[0], numbers[1], uint8(numbers[2])
	encoding := base64.RawStdEncoding.Strict()
	salt, err1 := encoding.DecodeString(parts[4])
	hash, err2 := encoding.DecodeString(parts[5])
	if err1 != nil || err2 != nil || len(salt) < 8 || len(salt) > 64 || len(hash) < 16 || len(hash) > 64 {
		return PasswordHash{}, errPasswordHash
	}
	h.Salt, h.Hash = salt, hash
	if h.String() != string(text) { // leading zeros, line ends
		return PasswordHash{}, errPasswordHash
	}
	return h, nil
}

// String returns the hash in the PHC string format.
func (h PasswordHash) String() string {
	encoding := base64.RawStdEncoding
	return "$argon2id$v=19$m=" + strconv.FormatUint(uint64(h.Memory), 10) + ",t=" + strconv.FormatUint(uint64(h.Passes), 10) +
		",p=" + strconv.FormatUint(uint64(h.Threads), 10) + "$" + encoding.EncodeToString(h.Salt) + "$" + encoding.EncodeToString(h.Hash)
}

// validPasswordHash reports whether a record may hold the hash. It allocates,
// which is harmless as few links have a password.
func validPasswordHash(text []byte) bool {
	_, err := ParsePasswordHash(text)
	return err == nil
}
