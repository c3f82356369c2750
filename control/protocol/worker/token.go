package worker

import (
	"crypto/rand"
	"crypto/sha256"
)

// NewToken returns a worker's token. Only its hash is stored.
func NewToken() string { return "suodi-worker-" + rand.Text() }

// TokenHash returns what edges know a token by. Changing it breaks compatibility.
func TokenHash(token string) []byte {
	hash := sha256.Sum256([]byte(token))
	return hash[:]
}
