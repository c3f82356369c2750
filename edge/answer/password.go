package answer

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"strconv"
	"strings"

	"suodi/control/protocol/link"
	"suodi/edge/page"
)

const (
	// unlockCookie begins the name of the cookie that proves that the password was given, for unlockSeconds.
	unlockCookie  = "suodi-pass-"
	unlockSeconds = 60 * 60

	// triedTLSCookie begins the name of the cookie of visitors who were redirected to the encrypted address. Those who
	// come back unencrypted are behind a proxy that decrypts without saying so, and are not redirected again.
	triedTLSCookie  = "suodi-tls-"
	triedTLSSeconds = 60
)

// askPassword lets visitors proceed who give the link's password or have the cookie that proves it, and shows the form
// to others. A preview proceeds, too: it does not show the target.
func (v *visit) askPassword() flow {
	if !v.record.HasGates() {
		return proceed
	}
	hash := v.record.PasswordHash()
	switch {
	case hash == nil || v.preview:
		return proceed
	case v.trace != nil: // an explained visit is never redirected
		v.trace.Asks = append(v.trace.Asks, "password")
		return proceed
	case v.checkedPassword != nil && bytes.Equal(v.checkedPassword.hash, hash):
		return v.answerAttempt(v.checkedPassword)
	case v.post:
		return v.submitPassword(hash)
	case v.hasUnlockCookie(hash):
		return proceed
	}
	return v.showPasswordForm(&page.Data{})
}

// submitPassword makes the visit wait until the password in its form has been checked.
func (v *visit) submitPassword(hash []byte) flow {
	password := v.request.formValue("password")
	switch {
	case len(password) == 0:
		return v.showPasswordForm(&page.Data{})
	case len(password) > link.MaxPassword:
		return v.showPasswordForm(&page.Data{Wrong: true})
	}
	v.awaited.password = &passwordAttempt{
		hash:     bytes.Clone(hash),
		password: password,
		source:   v.answerer.passwords.sourceOf(v.key, v.client()),
	}
	return stop
}

// answerAttempt lets a visitor with the correct password proceed. Others get the form again, with status 200; 429 after
// too many wrong passwords, and 503 while too many wait to be checked.
func (v *visit) answerAttempt(attempt *passwordAttempt) flow {
	switch attempt.result {
	case passwordCorrect:
		v.setLinkCookie(unlockCookie, v.unlockToken(attempt.hash, v.now().Unix()+unlockSeconds), unlockSeconds)
		return proceed
	case passwordThrottled:
		v.setRetryAfter(attempt.wait)
		return v.showPage(page.Throttled, outcomeThrottled)
	case passwordUnchecked:
		return v.showUnavailable(outcomeBusy)
	}
	return v.showPasswordForm(&page.Data{Wrong: true})
}

// showPasswordForm shows the form. A visitor who would send it unencrypted is first redirected to the same link at the
// domain's address, if that uses HTTPS.
func (v *visit) showPasswordForm(data *page.Data) flow {
	if v.isUnencrypted() && strings.HasPrefix(v.domain.baseURL, "https://") && v.linkCookie(triedTLSCookie) == nil {
		v.setLinkCookie(triedTLSCookie, []byte{'1'}, triedTLSSeconds)
		return v.redirectPasswordFormToHTTPS()
	}
	data.Lang = v.language()
	return v.show(page.Password, outcomePassword, data)
}

// hasUnlockCookie reports whether the visitor's cookie proves that the password was given.
func (v *visit) hasUnlockCookie(hash []byte) bool {
	token := v.linkCookie(unlockCookie)
	digits, _, found := bytes.Cut(token, []byte{'.'})
	if !found {
		return false
	}
	now := v.now().Unix()
	expiry, err := strconv.ParseInt(string(digits), 10, 64)
	if err != nil || expiry <= now || expiry > now+unlockSeconds {
		return false
	}
	return hmac.Equal(v.unlockToken(hash, expiry), token)
}

// unlockToken returns the value of a cookie that proves that the password was given:
//
//	<Unix seconds of its expiry>.<HMAC-SHA-256, base64url without padding>
//
// The signature covers the link's key and the hash of its password, each preceded by its length in decimal and a zero
// byte, and the expiry as written. So a new password invalidates the cookie, and it unlocks no other link.
func (v *visit) unlockToken(hash []byte, expiry int64) []byte {
	key := v.answerer.passwords.ownKey[:]
	if keys := v.keys(); keys != nil {
		key = keys.Password
	}
	mac := hmac.New(sha256.New, key)
	for _, part := range [][]byte{v.key, hash} {
		length := strconv.AppendInt(nil, int64(len(part)), 10)
		mac.Write(append(length, 0))
		mac.Write(part)
	}
	token := strconv.AppendInt(v.buffers.unlockToken[:0], expiry, 10)
	mac.Write(token)
	return base64.RawURLEncoding.AppendEncode(append(token, '.'), mac.Sum(nil))
}
