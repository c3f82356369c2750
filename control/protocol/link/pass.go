package link

import (
	"bytes"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"time"
)

// A pass lets one visitor see the groups of a live code that requires passes, until it
// expires. It is in the query of the link, as PassParameter:
//
//	<expiry in Unix seconds>.<name>.<HMAC-SHA-256 of all before the last dot, hexadecimal>
//
// The name is the shop's reference for the sale, without dots. The key is the text that the
// shop gets. Changing this breaks shops' integrations.

const (
	// PassParameter is the name of the query parameter with the pass.
	PassParameter = "pass"
	// MaxPassName is the length of the longest name, in bytes.
	MaxPassName = 64
)

// NewPassKey returns a key to sign passes with.
func NewPassKey() string {
	key := make([]byte, sha256.Size)
	_, _ = rand.Read(key) // never returns an error: it crashes the program instead
	return hex.EncodeToString(key)
}

// SignPass returns a pass.
func SignPass(key, name string, ends time.Time) string {
	text := strconv.FormatInt(ends.Unix(), 10) + "." + name
	return text + "." + string(passSum([]byte(key), []byte(text)))
}

func passSum(key, text []byte) []byte {
	h := hmac.New(sha256.New, key)
	h.Write(text)
	return hex.AppendEncode(nil, h.Sum(nil))
}

// PassEnds returns when a pass expires, in Unix seconds; 0 if it is malformed or not signed with
// the key.
func PassEnds(key, pass []byte) int64 {
	last := bytes.LastIndexByte(pass, '.')
	first := bytes.IndexByte(pass, '.')
	if len(key) == 0 || first < 1 || last <= first || last-first-1 > MaxPassName || !hmac.Equal(bytes.ToLower(pass[last+1:]), passSum(key, pass[:last])) {
		return 0
	}
	ends, err := strconv.ParseInt(string(pass[:first]), 10, 64)
	if err != nil {
		return 0
	}
	return ends
}
