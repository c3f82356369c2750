package auth

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// SlotPass allows its bearer to replace the code of one group of a live code, and nothing else,
// until it expires. It is sent in a signed link, so that staff need no account.
type SlotPass struct {
	Domain, Slug string
	Link         string // id of the link, because another one may get the slug
	Slot         uint32
	By           string // id of the user or token that made it, with whom it ends; empty: the control plane
	Token        string // id of the API token that it was made with; empty: none
	Text         string // id of that token's text, with which it ends too
	Expires      time.Time
}

// SlotPassTime is how long a pass is valid.
const SlotPassTime = 24 * time.Hour

const slotPassPrefix = "live."

// slotPassSkew is the tolerated difference between the clocks of two nodes.
const slotPassSkew = time.Hour

// ErrSlotPass means that a pass is invalid or has expired.
var ErrSlotPass = errors.New("the link has expired or is incomplete; ask for a new one")

// IsSlotPass reports whether a text looks like a pass.
func IsSlotPass(text string) bool { return strings.HasPrefix(text, slotPassPrefix) }

// Sign returns the pass as text:
//
//	live.<Unix seconds>.<slot>.<domain/slug, base64url>.<link's id>.<HMAC-SHA-256 of everything before the last dot, base64url>
//
// With By, that and a dot precede the HMAC; with a Token, By is followed by a dash, Token, a dash and Text.
func (p SlotPass) Sign(secret []byte) string {
	text := fmt.Sprintf("%s%d.%d.%s.%s", slotPassPrefix, p.Expires.Unix(), p.Slot, base64.RawURLEncoding.EncodeToString([]byte(p.Domain+"/"+p.Slug)), p.Link)
	if p.By != "" {
		text += "." + p.By
	}
	if p.Token != "" {
		text += "-" + p.Token + "-" + p.Text
	}
	return text + "." + slotPassSum(secret, text)
}

func slotPassSum(secret []byte, text string) string {
	h := hmac.New(sha256.New, secret)
	h.Write([]byte(text))
	return base64.RawURLEncoding.EncodeToString(h.Sum(nil))
}

// ParseSlotPass parses a pass that Sign created with the secret, and checks that it is valid.
func ParseSlotPass(secret []byte, text string, now time.Time) (*SlotPass, error) {
	parts := strings.Split(strings.TrimPrefix(text, slotPassPrefix), ".")
	last := len(parts) - 1
	if len(secret) == 0 || !IsSlotPass(text) || last != 4 && last != 5 || !hmac.Equal([]byte(parts[last]), []byte(slotPassSum(secret, text[:len(text)-len(parts[last])-1]))) {
		return nil, ErrSlotPass
	}
	by := ""
	if last == 5 {
		by = parts[4]
	}
	expires, err := strconv.ParseInt(parts[0], 10, 64)
	slot, wrong := strconv.ParseUint(parts[1], 10, 32)
	name, broken := base64.RawURLEncoding.DecodeString(parts[2])
	domain, slug, found := strings.Cut(string(name), "/")
	if err != nil || wrong != nil || broken != nil || !found || now.Unix() >= expires || expires > now.Add(SlotPassTime+slotPassSkew).Unix() {
		return nil, ErrSlotPass
	}
	pass := &SlotPass{Domain: domain, Slug: slug, Link: parts[3], Slot: uint32(slot), Expires: time.Unix(expires, 0)}
	var token string
	pass.By, token, _ = strings.Cut(by, "-")
	pass.Token, pass.Text, _ = strings.Cut(token, "-")
	return pass, nil
}
