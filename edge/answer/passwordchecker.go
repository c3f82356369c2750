package answer

import (
	"crypto/rand"
	"crypto/subtle"
	"hash/maphash"
	"net/netip"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/argon2"

	"suodi/control/protocol/link"
	"suodi/edge/rate"
)

// The limits of attempts.
const (
	passwordTries    = 5                // wrong ones in a burst, for each link and address
	passwordInterval = 20 * time.Second // until one more is allowed
	passwordQueue    = 8                // attempts that may wait to be checked
	passwordSources  = 1 << 14          // pairs of link and address whose wrong attempts are remembered
)

// passwordAttempt is a password that a visitor has submitted.
type passwordAttempt struct {
	hash     []byte // of the link's password at that time
	password []byte
	source   uint64 // identifies link and address

	result passwordResult
	wait   time.Duration // with passwordThrottled: until the next attempt is allowed
}

// passwordResult is what became of an attempt.
type passwordResult uint8

const (
	passwordUnchecked passwordResult = iota // too many wait to be checked
	passwordThrottled                       // too many were wrong before
	passwordWrong
	passwordCorrect
)

// passwordChecker checks passwords one at a time: each takes some ten milliseconds of processor time, which redirects
// need.
type passwordChecker struct {
	turn    chan struct{} // holds one while a password is checked
	waiting atomic.Int32
	wrong   *rate.Limiter
	seed    maphash.Seed
	ownKey  [32]byte // signs cookies while the fleet's secret is unknown
}

func newPasswordChecker() *passwordChecker {
	c := &passwordChecker{
		turn:  make(chan struct{}, 1),
		wrong: rate.NewLimiter(1/passwordInterval.Seconds(), passwordTries, passwordSources),
		seed:  maphash.MakeSeed(),
	}
	_, _ = rand.Read(c.ownKey[:]) // never fails
	return c
}

// sourceOf identifies a link and a visitor's address. All addresses of an IPv6 network count as one.
func (c *passwordChecker) sourceOf(key []byte, client netip.Addr) uint64 {
	address := client.As16()
	if client.Is6() {
		clear(address[8:])
	}
	return maphash.Bytes(c.seed, append(address[:], key...))
}

// check sets an attempt's result. It waits for its turn, unless too many are waiting.
func (c *passwordChecker) check(attempt *passwordAttempt) {
	ahead := c.waiting.Add(1) - 1
	if ahead >= passwordQueue {
		c.waiting.Add(-1)
		attempt.result = passwordUnchecked
		return
	}
	c.turn <- struct{}{}
	c.waiting.Add(-1)
	defer func() { <-c.turn }()

	now := time.Now()
	wait, allowed := c.wrong.Peek(attempt.source, now)
	switch {
	case !allowed:
		attempt.result = passwordThrottled
		attempt.wait = wait
	case matchesHash(attempt.password, attempt.hash):
		attempt.result = passwordCorrect
	default:
		attempt.result = passwordWrong
		c.wrong.AllowKey(attempt.source, now)
	}
}

func matchesHash(password, encoded []byte) bool {
	want, err := link.ParsePasswordHash(encoded)
	if err != nil { // impossible in a validated record
		return false
	}
	got := argon2.IDKey(password, want.Salt, want.Passes, want.Memory, want.Threads, uint32(len(want.Hash)))
	return subtle.ConstantTimeCompare(got, want.Hash) == 1
}
