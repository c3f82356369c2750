package signin

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"slices"
	"sync"

	"golang.org/x/crypto/argon2"

	"suodi/control/protocol/link"
)

// The cost of checking a password: the second choice of RFC 9106, with fewer passes: some 150 ms of one
// core.
const (
	// Memory is how many KiB a hash takes.
	Memory    = 64 << 10
	passes    = 2
	hashBytes = 32
	saltBytes = 16
)

// maxWaiting is how many people may wait for their password to be checked: some five seconds of work.
const maxWaiting = 32

// ErrBusy is returned when too many people are signing in, to those who have most passwords in the queue.
var ErrBusy = errors.New("too many people are signing in at the moment; try again in a few seconds")

// Asker is who has a password hashed or checked.
type Asker struct {
	ID    string // of the user, or the network of a stranger
	Known bool   // has signed in before, or is invited: strangers make room for them
}

// Passwords hashes and checks the passwords of a node, one at a time, so that all other cores stay free.
// It is safe for concurrent use.
type Passwords struct {
	memory    uint32        // KiB
	running   chan struct{} // holds one password
	strangers chan struct{} // holds the only stranger's whose turn is next, so that others do not wait for all of them
	mu        sync.Mutex
	queue     []*place
}

// place is a password's place in the queue.
type place struct {
	Asker
	leave context.CancelCauseFunc
}

// NewPasswords returns Passwords without work, whose new hashes take some KiB of memory each.
func NewPasswords(memory uint32) *Passwords {
	return &Passwords{memory: memory, running: make(chan struct{}, 1), strangers: make(chan struct{}, 1)}
}

// enter takes a place in the queue, until leave is called or the context ends. If there is none, whoever has most
// places loses the last of them; of several, a stranger does.
func (p *Passwords) enter(ctx context.Context, by Asker) (in context.Context, leave func()) {
	in, end := context.WithCancelCause(ctx)
	mine := &place{by, end}
	remove := func(one *place) {
		p.queue = slices.DeleteFunc(p.queue, func(other *place) bool { return other == one })
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.queue = append(p.queue, mine); len(p.queue) > maxWaiting {
		var last *place
		places := map[Asker]int{}
		for _, one := range p.queue {
			places[one.Asker]++
			if last == nil || places[one.Asker] > places[last.Asker] || places[one.Asker] == places[last.Asker] && (last.Known || !one.Known) {
				last = one
			}
		}
		last.leave(ErrBusy)
		remove(last)
	}
	return in, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		remove(mine)
		end(nil)
	}
}

// derive waits for its turn, and returns the hash of a password with the cost and salt of another one.
func (p *Passwords) derive(ctx context.Context, by Asker, password string, like link.PasswordHash) (hash []byte, err error) {
	ctx, leave := p.enter(ctx, by)
	defer leave()
	if !by.Known {
		select {
		case p.strangers <- struct{}{}:
			defer func() { <-p.strangers }()
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	select {
	case p.running <- struct{}{}:
		defer func() { <-p.running }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	return argon2.IDKey([]byte(password), like.Salt, like.Passes, like.Memory, like.Threads, uint32(len(like.Hash))), nil
}

func (p *Passwords) fresh() link.PasswordHash {
	h := link.PasswordHash{Memory: p.memory, Passes: passes, Threads: 1, Salt: make([]byte, saltBytes), Hash: make([]byte, hashBytes)}
	_, _ = rand.Read(h.Salt) // never returns an error
	return h
}

// Hash returns the hash of a password, in the PHC string format. Check must have accepted the password.
func (p *Passwords) Hash(ctx context.Context, by Asker, password string) (string, error) {
	h := p.fresh()
	var err error
	if h.Hash, err = p.derive(ctx, by, normal(password), h); err != nil {
		return "", err
	}
	return h.String(), nil
}

// Verify reports whether a password has a hash. An empty hash, for somebody who has none or does not
// exist, takes as long as any other.
func (p *Passwords) Verify(ctx context.Context, by Asker, password, hash string) (bool, error) {
	h, err := link.ParsePasswordHash(hash)
	if err != nil {
		h = p.fresh()
	}
	derived, wrong := p.derive(ctx, by, normal(password), h)
	return wrong == nil && err == nil && subtle.ConstantTimeCompare(derived, h.Hash) == 1, wrong
}

// Digest returns a quick digest of a password that Verify has accepted for a hash, by which it can be recognized
// again. It must stay in memory: guessing a password from it takes no time.
func Digest(password, hash string) []byte {
	digest := sha256.Sum256([]byte(hash + " " + normal(password)))
	return digest[:]
}
