package identity

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"time"
)

// Signer signs, for the whole cluster, messages that pass through nodes which
// may not change them. Each message must begin with its type, so that a
// signature is not valid for a message of another type.
type Signer struct {
	key         ed25519.PrivateKey
	certificate *x509.Certificate
}

// NewSigner creates a signing key with a certificate that is valid as long as
// the authority. name distinguishes it from earlier signers.
func (a *Authority) NewSigner(name string, now time.Time) (*Signer, error) {
	public, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("signing key: %w", err)
	}
	id := ID{Cluster: a.id.Cluster, Role: signing, Node: name}
	if err := id.Check(); err != nil {
		return nil, err
	}
	// This key usage is not accepted for connections.
	text, err := a.issue(&x509.Certificate{
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageCodeSigning},
	}, Grant{ID: id, Now: now, NotAfter: a.NotAfter()}, public)
	if err != nil {
		return nil, err
	}
	certificate, err := decodeCertificate(text)
	if err != nil {
		return nil, fmt.Errorf("signing certificate: %w", err)
	}
	return &Signer{key: key, certificate: certificate}, nil
}

// LoadSigner is the inverse of Certificate and Key.
func LoadSigner(certificate, key []byte) (*Signer, error) {
	c, err := x509.ParseCertificate(certificate)
	if err != nil {
		return nil, fmt.Errorf("signing certificate: %w", err)
	}
	k, err := decodeKey(key)
	if err != nil {
		return nil, fmt.Errorf("signing key: %w", err)
	}
	private, ok := k.(ed25519.PrivateKey)
	if !ok || !samePublic(c.PublicKey, private.Public()) {
		return nil, errors.New("signing key: it does not match its certificate")
	}
	return &Signer{key: private, certificate: c}, nil
}

// Certificate returns the signer's certificate, in DER, for Keys.Verifier.
func (s *Signer) Certificate() []byte { return s.certificate.Raw }

// Key returns the private key in PEM.
func (s *Signer) Key() ([]byte, error) { return encodeKey(s.key) }

// Sign returns the signature of a message, 64 bytes; the same message has the
// same signature (RFC 8032).
func (s *Signer) Sign(message []byte) []byte { return ed25519.Sign(s.key, message) }

// Verifier checks signatures of a cluster's signer.
type Verifier struct {
	trust       *trust
	certificate []byte // DER
	peer        *Peer
	key         ed25519.PublicKey
}

// Verify checks a signature by the signer whose certificate, in DER, is given,
// like Verifier and Verifier.Verify.
func (k *Keys) Verify(certificate, message, signature []byte) error {
	v := k.signer.Load()
	if v == nil || !bytes.Equal(v.certificate, certificate) {
		var err error
		if v, err = k.Verifier(certificate); err != nil {
			return err
		}
		k.signer.Store(v)
	}
	return v.Verify(message, signature)
}

// Verifier returns a verifier for a signer's certificate, in DER, which the
// authority must have signed. It stops accepting signatures when the signer is
// revoked.
func (k *Keys) Verifier(certificate []byte) (*Verifier, error) {
	c, err := x509.ParseCertificate(certificate)
	if err != nil {
		return nil, fmt.Errorf("signing certificate: %w", err)
	}
	peer, err := k.trust.verify([]*x509.Certificate{c}, requirements{roles: []Role{signing}, usage: x509.ExtKeyUsageCodeSigning})
	if err != nil {
		return nil, fmt.Errorf("signing certificate: %w", err)
	}
	key, ok := c.PublicKey.(ed25519.PublicKey)
	if !ok {
		return nil, fmt.Errorf("signing certificate: the key is a %T, not ed25519", c.PublicKey)
	}
	return &Verifier{trust: k.trust, certificate: c.Raw, peer: peer, key: key}, nil
}

// Verify checks a signature; ErrSignature says that it does not match,
// ErrRevoked that the signer has been revoked since.
func (v *Verifier) Verify(message, signature []byte) error {
	if v.trust.isRevoked(v.peer) {
		return fmt.Errorf("%w: %s", ErrRevoked, v.peer.ID)
	}
	if !ed25519.Verify(v.key, message, signature) {
		return ErrSignature
	}
	return nil
}
