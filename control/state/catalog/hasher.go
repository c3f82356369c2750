package catalog

import (
	"context"
	"crypto/rand"
	"fmt"
	"runtime"

	"golang.org/x/crypto/argon2"

	"suodi/control/protocol/link"
)

// maxWaiting is how many requests may wait for a hash: a few seconds of work.
const maxWaiting = 256

// hasher hashes the passwords of all requests of a node. Each hash takes 19 MiB and a
// core for some 30 ms, so only half of the cores may hash at once: the others stay free
// for other requests.
type hasher struct {
	running chan struct{}
	waiting chan struct{}
	derive  func(password string, salt []byte) []byte
}

func newHasher() *hasher {
	return &hasher{
		running: make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2)), waiting: make(chan struct{}, maxWaiting),
		derive: func(password string, salt []byte) []byte {
			return argon2.IDKey([]byte(password), salt, passwordPasses, passwordMemory, 1, passwordBytes)
		},
	}
}

// hash waits for its turn and returns the hash of a password. It fails with ErrBusy
// when too many wait already.
func (h *hasher) hash(ctx context.Context, password string) (string, error) {
	select {
	case h.waiting <- struct{}{}:
		defer func() { <-h.waiting }()
	default:
		return "", ErrBusy
	}
	select {
	case h.running <- struct{}{}:
		defer func() { <-h.running }()
	case <-ctx.Done():
		return "", ctx.Err()
	}
	salt := make([]byte, saltBytes)
	if _, err := rand.Read(salt); err != nil {
		return "", fmt.Errorf("salt a password: %w", err)
	}
	hash := link.PasswordHash{Memory: passwordMemory, Passes: passwordPasses, Threads: 1, Salt: salt, Hash: h.derive(password, salt)}
	return hash.String(), nil
}
