package identity

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"strings"
)

// The format of join tokens, described in the package comment. Changing it
// breaks compatibility.
const (
	tokenPrefix = "sdj_"
	tokenFormat = 1
	secretSize  = 20 // bytes
	tokenHead   = 1 + secretSize + sha256.Size + 1
	tokenTail   = 4
	maxToken    = tokenHead + maxCluster + tokenTail
)

// tokenEncoding is Crockford's base 32, which omits i, l, o and u because they
// are easily mistaken.
var tokenEncoding = base32.NewEncoding("0123456789abcdefghjkmnpqrstvwxyz").WithPadding(base32.NoPadding)

// Token lets one node join one cluster, once. Its text is a secret: printing or
// logging a Token shows its id.
type Token struct {
	Cluster string
	Pin     Pin // of the cluster's authority
	secret  [secretSize]byte
}

// NewToken makes a token for the cluster of an authority.
func NewToken(cluster string, pin Pin) (Token, error) {
	t := Token{Cluster: cluster, Pin: pin}
	if err := checkCluster(cluster); err != nil {
		return Token{}, err
	}
	_, _ = rand.Read(t.secret[:]) // never returns an error: it crashes the program instead
	return t, nil
}

// Text returns the token as users copy it.
func (t Token) Text() string {
	b := append([]byte{tokenFormat}, t.secret[:]...)
	b = append(b, t.Pin[:]...)
	b = append(b, byte(len(t.Cluster)))
	b = append(b, t.Cluster...)
	b = binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(b))
	return tokenPrefix + tokenEncoding.EncodeToString(b)
}

// ParseToken is the inverse of Token.Text. Each token has one form; any other is
// refused. Errors do not repeat the text.
func ParseToken(text string) (Token, error) {
	encoded, ours := strings.CutPrefix(strings.TrimSpace(text), tokenPrefix)
	if !ours {
		return Token{}, errors.New("a join token begins with " + tokenPrefix + "; `suodi cluster token` creates one")
	}
	if len(encoded) > tokenEncoding.EncodedLen(maxToken) {
		return Token{}, ErrMistyped
	}
	b, err := tokenEncoding.DecodeString(encoded)
	if err != nil || len(b) < tokenHead+tokenTail || tokenEncoding.EncodeToString(b) != encoded {
		return Token{}, ErrMistyped
	}
	body, sum := b[:len(b)-tokenTail], b[len(b)-tokenTail:]
	if binary.BigEndian.Uint32(sum) != crc32.ChecksumIEEE(body) {
		return Token{}, ErrMistyped
	}
	if body[0] != tokenFormat {
		return Token{}, fmt.Errorf("the join token has format %d, but this program supports %d: upgrade the older of the two programs", body[0], tokenFormat)
	}
	t := Token{}
	body = body[1+copy(t.secret[:], body[1:]):]
	body = body[copy(t.Pin[:], body):]
	if int(body[0]) != len(body)-1 {
		return Token{}, ErrMistyped
	}
	t.Cluster = string(body[1:])
	if err := checkCluster(t.Cluster); err != nil {
		return Token{}, fmt.Errorf("join token: %w", err)
	}
	return t, nil
}

// Hash returns the hash that is stored of the token.
func (t Token) Hash() []byte {
	h := sha256.Sum256([]byte(t.Text()))
	return h[:]
}

// ID returns the token's public name, taken from its hash.
func (t Token) ID() string { return TokenID(t.Hash()) }

// TokenID returns the public name of the token with this hash.
func TokenID(hash []byte) string { return hex.EncodeToString(hash[:min(6, len(hash))]) }

// Equal reports whether two tokens are the same.
func (t Token) Equal(other Token) bool { return bytes.Equal(t.Hash(), other.Hash()) }

// String identifies the token without revealing it.
func (t Token) String() string { return "join token " + t.ID() + " of cluster " + t.Cluster }

// GoString returns String, so that no way of printing reveals the token.
func (t Token) GoString() string { return t.String() }

// LogValue returns String.
func (t Token) LogValue() slog.Value { return slog.StringValue(t.String()) }
