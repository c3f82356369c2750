package edge

import (
	"bytes"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"hash/maphash"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"
	"golang.org/x/crypto/argon2"

	"suodi/control/protocol/link"
	"suodi/edge/page"
	"suodi/edge/rate"
)

// Limits of password attempts, and how long a correct password is remembered.
const (
	passwordTries    = 5                // wrong ones in a burst, per link and address
	passwordInterval = 20 * time.Second // until one more is allowed
	passwordQueue    = 8                // attempts that may wait to be checked
	passwordSeconds  = 60 * 60          // lifetime of the cookie
	unlockCookie     = "suodi-pass-"
)

// passwords checks passwords one at a time: each takes some ten milliseconds of processor
// time, which redirects need.
type passwords struct {
	turn    chan struct{} // holds one while a password is checked
	waiting atomic.Int32
	wrong   *rate.Limiter
	seed    maphash.Seed
	key     [32]byte // signs cookies while the fleet's secret is unknown
}

func newPasswords() *passwords {
	p := &passwords{
		turn: make(chan struct{}, 1), seed: maphash.MakeSeed(),
		wrong: rate.NewLimiter(1/passwordInterval.Seconds(), passwordTries, 1<<14),
	}
	_, _ = rand.Read(p.key[:]) // never fails
	return p
}

// attempt is a submitted password. It is checked after the visit has released its slot,
// which other visits need; then the visit is restarted.
type attempt struct {
	hash     []byte // of the link's password at that time
	password []byte
	source   uint64 // identifies link and address

	err  error         // why it was not accepted
	wait time.Duration // with errThrottled: until the next attempt is allowed
}

var (
	errWrong     = errors.New("wrong password")
	errThrottled = errors.New("too many wrong passwords")
	errBusy      = errors.New("too many passwords waiting to be checked")
)

// check checks the attempt. It waits for its turn unless too many are waiting.
func (p *passwords) check(a *attempt) {
	if p.waiting.Add(1) > passwordQueue {
		p.waiting.Add(-1)
		a.err = errBusy
		return
	}
	p.turn <- struct{}{}
	p.waiting.Add(-1)
	defer func() { <-p.turn }()
	now := time.Now()
	if wait, ok := p.wrong.Peek(a.source, now); !ok {
		a.err, a.wait = errThrottled, wait
		return
	}
	if !matches(a.hash, a.password) {
		a.err = errWrong
		p.wrong.AllowKey(a.source, now)
	}
}

// matches reports whether a password matches a hash.
func matches(hash, password []byte) bool {
	h, err := link.ParsePasswordHash(hash)
	if err != nil { // impossible in a validated record
		return false
	}
	got := argon2.IDKey(password, h.Salt, h.Passes, h.Memory, h.Threads, uint32(len(h.Hash)))
	return subtle.ConstantTimeCompare(got, h.Hash) == 1
}

// askPassword lets visitors continue who gave the link's password or have the cookie that
// proves it, and shows the form to others. A preview continues, too: it does not show the
// target.
func (v *visitState) askPassword() bool {
	if !v.record.HasGates() {
		return true
	}
	hash := v.record.PasswordHash()
	switch {
	case hash == nil || v.preview:
		return true
	case v.trace != nil: // the trace continues, but is never redirected
		v.trace.Asks = append(v.trace.Asks, "password")
		return true
	case v.given != nil && bytes.Equal(v.given.hash, hash):
		return v.answerAttempt(v.given)
	case v.post:
		if password := v.ctx.PostArgs().Peek("password"); len(password) > 0 && len(password) <= link.MaxPassword {
			v.attempt = &attempt{hash: bytes.Clone(hash), password: bytes.Clone(password), source: v.passwordKey()}
			return false
		} else if len(password) > 0 {
			return v.showPassword(true)
		}
	case v.hasUnlockCookie(hash):
		return true
	}
	return v.showPassword(false)
}

// passwordKey identifies the link and the visitor's address for throttling.
func (v *visitState) passwordKey() uint64 {
	var h maphash.Hash
	h.SetSeed(v.server.passwords.seed)
	address := v.client().As16()
	if v.client().Is6() {
		clear(address[8:])
	}
	_, _ = h.Write(address[:]) // never fails, nor does the next
	_, _ = h.Write(v.key)
	return h.Sum64()
}

// answerAttempt lets visitors with the correct password continue. Others get the form
// again, with status 200; 429 after too many wrong passwords, and 503 while too many wait
// to be checked.
func (v *visitState) answerAttempt(a *attempt) bool {
	switch {
	case a.err == nil:
		v.setCookie(unlockCookie, v.appendUnlockToken(v.passBuf[:0], a.hash, v.now()+passwordSeconds), passwordSeconds)
		return true
	case errors.Is(a.err, errThrottled):
		v.setRetryAfter(a.wait)
		return v.showPage(page.Throttled, answerThrottled)
	case errors.Is(a.err, errBusy):
		return v.showUnavailable(answerBusy)
	}
	return v.showPassword(true)
}

func (v *visitState) showPassword(wrong bool) bool {
	if v.encryptFirst() {
		return false
	}
	return v.show(page.Password, answerPassword, page.Data{Lang: v.lang(), Wrong: wrong})
}

// triedTLS begins the name of a cookie, valid for a minute, of visitors who were
// redirected to the encrypted address. Those who come back unencrypted are behind a proxy
// that decrypts without saying so, and are not redirected again.
const triedTLS = "suodi-tls-"

// encryptFirst redirects a visitor who would send a password unencrypted to the same link
// at the domain's address, if that uses HTTPS.
func (v *visitState) encryptFirst() (answered bool) {
	if !v.saysPlain() || !strings.HasPrefix(v.domain.baseURL, "https://") || v.cookie(triedTLS) != nil {
		return false
	}
	status := fasthttp.StatusFound
	if v.post { // it must not be repeated
		status = fasthttp.StatusSeeOther
	}
	v.setCookie(triedTLS, []byte{'1'}, 60)
	v.shortURL = v.appendShortURL(v.shortURL[:0], true)
	v.ctx.Response.Header.SetCanonical(headerLocation, v.shortURL)
	v.sendEmpty(status, answerPassword)
	return true
}

// hasUnlockCookie reports whether the visitor's cookie proves that the password was given.
func (v *visitState) hasUnlockCookie(hash []byte) bool {
	value := v.cookie(unlockCookie)
	digits, _, found := bytes.Cut(value, []byte{'.'})
	if !found {
		return false
	}
	expiry, err := strconv.ParseInt(string(digits), 10, 64)
	if err != nil || expiry <= v.now() || expiry > v.now()+passwordSeconds {
		return false
	}
	return hmac.Equal(v.appendUnlockToken(v.passBuf[:0], hash, expiry), value)
}

// appendUnlockToken appends the value of a cookie that proves that the password was given:
//
//	<Unix seconds of its expiry>.<HMAC-SHA-256, base64url without padding>
//
// The signature covers the link's key and the hash of its password, each preceded by its
// length in decimal and a zero byte, and the expiry as written. So a new password
// invalidates the cookie, and it unlocks no other link.
func (v *visitState) appendUnlockToken(dst, hash []byte, expiry int64) []byte {
	key := v.server.passwords.key[:]
	if k := v.server.keys.Load(); k != nil {
		key = k.password
	}
	mac := hmac.New(sha256.New, key)
	for _, part := range [][]byte{v.key, hash} {
		mac.Write(append(strconv.AppendInt(nil, int64(len(part)), 10), 0))
		mac.Write(part)
	}
	dst = strconv.AppendInt(dst, expiry, 10)
	mac.Write(dst)
	return base64.RawURLEncoding.AppendEncode(append(dst, '.'), mac.Sum(nil))
}

// setRetryAfter sets the Retry-After header.
func (v *visitState) setRetryAfter(wait time.Duration) {
	seconds := (wait + time.Second - 1) / time.Second
	v.ctx.Response.Header.SetBytesV(fasthttp.HeaderRetryAfter, fasthttp.AppendUint(nil, int(seconds)))
}
