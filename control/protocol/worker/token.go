package worker

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
)

// TokenPrefix begins every token of a worker.
const TokenPrefix = "suodi-worker-"

// NewToken returns a worker's token. Only its hash is stored.
func NewToken() string { return TokenPrefix + rand.Text() }

// TokenHash returns what edges know a token by. Changing it breaks compatibility.
func TokenHash(token string) []byte {
	hash := sha256.Sum256([]byte(token))
	return hash[:]
}

// TokenID returns the part of a token's hash that the API shows, by which its holder can tell that it is valid.
func TokenID(hash []byte) string { return hex.EncodeToString(hash[:min(len(hash), 8)]) }
