package campaigns

import (
	"context"
	"crypto/subtle"
	"net/http"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/state"
)

// maxPageLocks is for how many shared pages the right password is remembered.
const maxPageLocks = 1000

// pageLocks is what a node knows about the passwords of shared pages.
type pageLocks struct {
	guesses auth.Pages

	mu     sync.Mutex
	byHash map[string]*pageLock
}

// pageLock remembers the right password of a page, because checking it against its hash takes long.
type pageLock struct {
	// mu is held while a password is counted and checked. So an office that opens the page together waits for one
	// slow check, and does not use up its guesses meanwhile.
	mu    sync.Mutex
	right []byte // signin.Digest; nil: nobody has entered it yet
}

// of returns the lock for the hash of a page's password.
func (l *pageLocks) of(hash string) *pageLock {
	l.mu.Lock()
	defer l.mu.Unlock()
	if lock := l.byHash[hash]; lock != nil {
		return lock
	}
	if l.byHash == nil || len(l.byHash) >= maxPageLocks {
		l.byHash = map[string]*pageLock{}
	}
	l.byHash[hash] = &pageLock{}
	return l.byHash[hash]
}

// unlockShare checks the password of a page. An address that has guessed too often is refused before anything is
// compared, so that the answer does not tell it whether it has guessed right.
func (s *Service) unlockShare(ctx context.Context, share *state.Share, password string) error {
	hash := share.GetPasswordHash()
	if hash == "" {
		return nil
	}
	if password == "" {
		return endpoint.Problem(http.StatusUnauthorized, "this page requires a password")
	}
	lock := s.pageLocks.of(hash)
	lock.mu.Lock()
	defer lock.mu.Unlock()
	from := endpoint.CallerOf(ctx).Address()
	if wait := s.pageLocks.guesses.Try(share.GetName(), from, time.Now()); wait > 0 {
		refusal := endpoint.Problem(http.StatusTooManyRequests,
			"too many passwords entered from your address; wait "+endpoint.Seconds(wait)+" s")
		return huma.ErrorWithHeaders(refusal, http.Header{"Retry-After": {endpoint.Seconds(wait)}})
	}
	right, err := lock.opens(ctx, s.Passwords, password, hash)
	if err == nil && !right {
		return endpoint.Problem(http.StatusUnauthorized, "this is the wrong password for this page")
	}
	s.pageLocks.guesses.Forgive(share.GetName(), from, time.Now())
	return err
}

// opens reports whether a password has a hash. The caller holds l.mu.
func (l *pageLock) opens(ctx context.Context, passwords *signin.Passwords, password, hash string) (bool, error) {
	digest := signin.Digest(password, hash)
	if l.right != nil {
		return subtle.ConstantTimeCompare(digest, l.right) == 1, nil
	}
	right, err := passwords.Verify(ctx, endpoint.CallerOf(ctx).Stranger(), password, hash)
	if right {
		l.right = digest
	}
	return right, err
}
