package identity

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"time"
)

// minSecret and maxSecret are in bytes. Anybody who reaches the port gets proofs, by which a short secret could
// be guessed.
const minSecret, maxSecret = 24, 256

// Secrets let nodes join without a token; an empty one admits nobody. Edges face the internet, so theirs admits no
// control node, which would receive the whole state.
type Secrets struct{ Nodes, Edges string }

// For returns the secret for a role.
func (s Secrets) For(role Role) string {
	if role == Voter {
		return s.Nodes
	}
	return s.Edges
}

// Check returns an error if the secrets cannot be used.
func (s Secrets) Check() error {
	if err := CheckSecret(s.Nodes); err != nil && s.Nodes != "" {
		return fmt.Errorf("cluster-secret: %w", err)
	}
	if err := CheckSecret(s.Edges); err != nil && s.Edges != "" {
		return fmt.Errorf("edge-cluster-secret: %w", err)
	}
	if s.Nodes != "" && s.Nodes == s.Edges {
		return errors.New("edge-cluster-secret: must differ from cluster-secret, or an edge could join as a control node")
	}
	return nil
}

// CheckSecret returns an error if a text cannot be a cluster's secret.
func CheckSecret(text string) error {
	if len(text) < minSecret || len(text) > maxSecret || strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r >= 0x7f }) {
		return errors.New("must be 24 to 256 random characters without spaces; `openssl rand -hex 20` creates one")
	}
	return nil
}

// SecretProof answers a nonce with the proof that somebody has a secret of a cluster, whose authority has the
// pin. A node without a cluster uses an empty name and pin. Changing this, or SecretToken, breaks compatibility.
func SecretProof(secret string, nonce []byte, cluster string, pin Pin) []byte {
	return prove(secret, "introduce", string(nonce), cluster, string(pin[:]))
}

// SecretToken returns the join token that everybody with a secret of a cluster has. The cluster accepts it any number
// of times, for the secret's roles, as long as it has that secret.
func SecretToken(secret, cluster string, pin Pin) Token {
	t := Token{Cluster: cluster, Pin: pin}
	copy(t.secret[:], prove(secret, "join", cluster, string(pin[:])))
	return t
}

func prove(secret string, parts ...string) []byte {
	mac := hmac.New(sha256.New, []byte(secret))
	for _, part := range parts {
		_, _ = mac.Write(binary.AppendUvarint(nil, uint64(len(part)))) // never fails
		_, _ = mac.Write([]byte(part))
	}
	return mac.Sum(nil)
}

// StrangerTLS returns the configuration of a client that does not know yet whom it connects to, and sends nothing
// secret: the answer proves who it is.
func StrangerTLS() *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS13, NextProtos: []string{ProtocolJoin}, InsecureSkipVerify: true}
}

// NewcomerTLS returns the configuration of a server for such clients that has no identity yet.
func NewcomerTLS() (*tls.Config, error) {
	self, err := NewAuthority("new", time.Now())
	if err != nil {
		return nil, err
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{ProtocolJoin},
		Certificates: []tls.Certificate{{Certificate: [][]byte{self.certificate.Raw}, PrivateKey: self.key}},
	}, nil
}
