package signin

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// AttemptLife is how long somebody may take to sign in at a provider.
	AttemptLife = 15 * time.Minute
	// maxAttempts is in how many tabs of one browser somebody may be signing in.
	maxAttempts = 5
	// cookieSeparator stands between the attempts in a cookie.
	cookieSeparator = "|"
	// secondMark begins the text of a second attempt. Random texts have no small letters.
	secondMark = "second-"
)

// ErrAttempt says that somebody did not begin to sign in with this browser, or long ago.
var ErrAttempt = errors.New("signing in took too long, or was started in another browser; try again")

// Attempt is one try to sign in at a provider. The browser keeps its text in a cookie and the provider returns
// it, so that any node can end it, and only for the browser that began it.
type Attempt struct {
	secret  []byte
	purpose string // for which the text is signed
	// Text is an id, the Unix time at which the attempt ends and a signature, separated by dots.
	Text string
}

func (a Attempt) sum(purpose string) string {
	h := hmac.New(sha256.New, a.secret)
	h.Write([]byte("provider " + purpose + " " + a.Text))
	return base64.RawURLEncoding.EncodeToString(h.Sum(nil))
}

func newAttempt(secret []byte, purpose, id string, now time.Time) Attempt {
	a := Attempt{secret, purpose, id + "." + strconv.FormatInt(now.Add(AttemptLife).Unix(), 10)}
	a.Text += "." + a.sum(purpose)
	return a
}

func openAttempt(secret []byte, purpose, text string, now time.Time) (Attempt, error) {
	i := strings.LastIndexByte(text, '.')
	if i < 0 {
		return Attempt{}, ErrAttempt
	}
	a := Attempt{secret, purpose, text[:i]}
	_, end, _ := strings.Cut(a.Text, ".")
	seconds, err := strconv.ParseInt(end, 10, 64)
	if err != nil || !hmac.Equal([]byte(a.sum(purpose)), []byte(text[i+1:])) || now.Unix() >= seconds {
		return Attempt{}, ErrAttempt
	}
	a.Text = text
	return a, nil
}

// Begin returns a new attempt to sign in at the provider with a name.
func Begin(secret []byte, provider string, now time.Time) Attempt {
	return newAttempt(secret, "state "+provider, rand.Text(), now)
}

// Resume returns the attempt that a browser has in its cookie and the provider returned.
func Resume(secret []byte, provider, cookie, returned string, now time.Time) (Attempt, error) {
	isReturned := func(text string) bool { return hmac.Equal([]byte(text), []byte(returned)) }
	if !slices.ContainsFunc(strings.Split(cookie, cookieSeparator), isReturned) {
		return Attempt{}, ErrAttempt
	}
	return openAttempt(secret, "state "+provider, returned, now)
}

// BeginTest returns an attempt that only shows what a provider says. Resume refuses it, so it never leads to a session,
// and needs no cookie.
func BeginTest(secret []byte, provider string, now time.Time) Attempt {
	return newAttempt(secret, "test "+provider, rand.Text(), now)
}

// ResumeTest returns the attempt with a text from BeginTest.
func ResumeTest(secret []byte, provider, text string, now time.Time) (Attempt, error) {
	return openAttempt(secret, "test "+provider, text, now)
}

// ID returns what an attempt has in common with its second one, and with no other.
func (a Attempt) ID() string {
	id, _, _ := strings.Cut(strings.TrimPrefix(a.Text, secondMark), ".")
	return id
}

// Second returns the attempt that follows when the provider has refused a scope: see OpenID.ShouldTryAgain.
func (a Attempt) Second(now time.Time) Attempt {
	return newAttempt(a.secret, a.purpose, secondMark+a.ID(), now)
}

// IsSecond reports whether an attempt comes from Second.
func (a Attempt) IsSecond() bool { return strings.HasPrefix(a.Text, secondMark) }

// AddTo returns the value of a browser's cookie with the attempt, and the latest ones from its other tabs.
func (a Attempt) AddTo(cookie string) string {
	texts := []string{a.Text}
	for text := range strings.SplitSeq(cookie, cookieSeparator) {
		if text != "" && len(texts) < maxAttempts {
			texts = append(texts, text)
		}
	}
	return strings.Join(texts, cookieSeparator)
}
