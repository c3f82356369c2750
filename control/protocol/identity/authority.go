package identity

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"errors"
	"fmt"
	"math/big"
	"net/url"
	"time"
)

const (
	// Lifetime is how long a node's certificate is valid.
	Lifetime = 24 * time.Hour
	// Grace is how long after its expiry, or before it becomes valid, an edge or relay
	// may renew it.
	Grace = 30 * 24 * time.Hour

	authorityLifetime = 10 * 365 * 24 * time.Hour
	// maxBackdate is the clock skew that a cluster tolerates.
	maxBackdate = time.Hour
)

// Authority is a cluster's certificate authority. Its holder can issue
// certificates for any node.
type Authority struct {
	certificate *x509.Certificate
	key         crypto.Signer
	id          ID
}

// NewAuthority makes the authority of a cluster.
func NewAuthority(cluster string, now time.Time) (*Authority, error) {
	id := ID{Cluster: cluster, Role: authority, Node: "ca"}
	if err := id.Check(); err != nil {
		return nil, err
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("authority key: %w", err)
	}
	template := &x509.Certificate{
		SerialNumber: newSerial(), Subject: pkix.Name{CommonName: "Suodi cluster " + cluster}, URIs: []*url.URL{id.URI()},
		NotBefore: now.Add(-maxBackdate), NotAfter: now.Add(authorityLifetime),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("authority certificate: %w", err)
	}
	certificate, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("authority certificate: %w", err)
	}
	return &Authority{certificate: certificate, key: key, id: id}, nil
}

// LoadAuthority is the inverse of Certificate and Key.
func LoadAuthority(certificate, key []byte) (*Authority, error) {
	c, id, err := parseAuthority(certificate)
	if err != nil {
		return nil, err
	}
	signer, err := decodeKey(key)
	if err != nil {
		return nil, fmt.Errorf("authority key: %w", err)
	}
	if !samePublic(c.PublicKey, signer.Public()) {
		return nil, errors.New("authority key: it does not match its certificate")
	}
	return &Authority{certificate: c, key: signer, id: id}, nil
}

// parseAuthority reads an authority's certificate in PEM.
func parseAuthority(text []byte) (*x509.Certificate, ID, error) {
	c, err := decodeCertificate(text)
	if err != nil {
		return nil, ID{}, fmt.Errorf("authority certificate: %w", err)
	}
	id, err := idOf(c)
	if err != nil {
		return nil, ID{}, fmt.Errorf("authority certificate: %w", err)
	}
	if id.Role != authority || !c.IsCA {
		return nil, ID{}, fmt.Errorf("authority certificate: this certificate is for %s", id)
	}
	if err := c.CheckSignatureFrom(c); err != nil {
		return nil, ID{}, fmt.Errorf("authority certificate: %w", err)
	}
	return c, id, nil
}

// Cluster returns the name of the authority's cluster.
func (a *Authority) Cluster() string { return a.id.Cluster }

// Certificate returns the authority's certificate in PEM.
func (a *Authority) Certificate() []byte { return encodeCertificate(a.certificate.Raw) }

// Key returns the authority's private key in PEM.
func (a *Authority) Key() ([]byte, error) { return encodeKey(a.key) }

// NotAfter returns when the authority expires, and with it all certificates
// that it signed.
func (a *Authority) NotAfter() time.Time { return a.certificate.NotAfter }

// Pin returns the pin by which joining nodes recognize the authority.
func (a *Authority) Pin() Pin { return pinOf(a.certificate) }

// Pin is the SHA-256 of an authority's public key, in its SPKI form.
type Pin [sha256.Size]byte

func (p Pin) String() string { return hex.EncodeToString(p[:]) }

func pinOf(c *x509.Certificate) Pin { return sha256.Sum256(c.RawSubjectPublicKeyInfo) }

// PinOf returns the pin of an authority's certificate in PEM.
func PinOf(certificate []byte) (Pin, error) {
	c, _, err := parseAuthority(certificate)
	if err != nil {
		return Pin{}, err
	}
	return pinOf(c), nil
}

// NewSerial returns a random serial number for a certificate, as CheckSerial
// accepts it: 32 hexadecimal digits.
func NewSerial() string { return formatSerial(newSerial()) }

func newSerial() *big.Int {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never returns an error: it crashes the program instead
	b[0] = b[0]&0x7f | 0x40
	return new(big.Int).SetBytes(b[:])
}

func formatSerial(serial *big.Int) string { return fmt.Sprintf("%032x", serial) }

func parseSerial(text string) (*big.Int, error) {
	b, err := hex.DecodeString(text)
	if err != nil || len(b) != 16 || b[0]&0xc0 != 0x40 || hex.EncodeToString(b) != text {
		return nil, fmt.Errorf("serial number %q: must be 32 hexadecimal digits, as listed by `suodi cluster identities`", text)
	}
	return new(big.Int).SetBytes(b), nil
}

// CheckSerial returns an error if a serial number is malformed.
func CheckSerial(text string) error {
	_, err := parseSerial(text)
	return err
}

// Grant is the content of a certificate to issue.
type Grant struct {
	ID     ID
	Serial string    // empty: a new one
	Now    time.Time // time of issue
	// NotAfter is when it expires; zero: Lifetime after Now. It never outlives
	// the authority.
	NotAfter time.Time
}

// Sign issues the certificate for a request (see Draft.Request). Names in the
// request are used for voters only, whose certificates browsers see as well.
func (a *Authority) Sign(request []byte, grant Grant) (certificate []byte, err error) {
	if err := grant.ID.Check(); err != nil {
		return nil, err
	}
	if grant.ID.Cluster != a.id.Cluster {
		return nil, fmt.Errorf("%w: %s, not %s", ErrWrongCluster, grant.ID.Cluster, a.id.Cluster)
	}
	if !grant.ID.Role.joins() {
		return nil, fmt.Errorf("%w: a node cannot have the role %s", ErrWrongRole, grant.ID.Role)
	}
	r, err := parseRequest(request)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	if grant.ID.Role.serves() {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	if grant.ID.Role == Voter {
		template.DNSNames, template.IPAddresses = r.DNSNames, r.IPAddresses
	}
	return a.issue(template, grant, r.PublicKey)
}

// issue completes and signs a certificate.
func (a *Authority) issue(template *x509.Certificate, grant Grant, public crypto.PublicKey) ([]byte, error) {
	if grant.Serial == "" {
		grant.Serial = NewSerial()
	}
	serial, err := parseSerial(grant.Serial)
	if err != nil {
		return nil, err
	}
	if grant.NotAfter.IsZero() {
		grant.NotAfter = grant.Now.Add(Lifetime)
	}
	if a.certificate.NotAfter.Before(grant.NotAfter) {
		grant.NotAfter = a.certificate.NotAfter
	}
	if !grant.NotAfter.After(grant.Now) {
		return nil, fmt.Errorf("%w: the certificate of %s would expire at %s", ErrExpired, grant.ID, grant.NotAfter.UTC().Format(time.RFC3339))
	}
	template.SerialNumber, template.URIs = serial, []*url.URL{grant.ID.URI()}
	template.Subject = pkix.Name{CommonName: string(grant.ID.Role)}
	template.NotBefore = grant.Now.Add(-min(maxBackdate, grant.NotAfter.Sub(grant.Now)/4))
	template.NotAfter = grant.NotAfter
	template.BasicConstraintsValid = true
	der, err := x509.CreateCertificate(rand.Reader, template, a.certificate, public, a.key)
	if err != nil {
		return nil, fmt.Errorf("sign the certificate of %s: %w", grant.ID, err)
	}
	return encodeCertificate(der), nil
}

const maxRequest = 16 << 10 // bytes

// parseRequest parses a request and checks that its sender holds the private
// key.
func parseRequest(der []byte) (*x509.CertificateRequest, error) {
	if len(der) > maxRequest {
		return nil, fmt.Errorf("certificate request: %d bytes; the limit is %d", len(der), maxRequest)
	}
	r, err := x509.ParseCertificateRequest(der)
	if err != nil {
		return nil, fmt.Errorf("certificate request: %w", err)
	}
	if key, ok := r.PublicKey.(*ecdsa.PublicKey); !ok || key.Curve != elliptic.P256() {
		return nil, errors.New("certificate request: the key must be ECDSA P-256")
	}
	if err := r.CheckSignature(); err != nil {
		return nil, fmt.Errorf("certificate request: %w", err)
	}
	return r, nil
}

// RequestKey returns the SHA-256 of a request's public key, which distinguishes
// a repeated request from another node's.
func RequestKey(request []byte) ([]byte, error) {
	r, err := parseRequest(request)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(r.RawSubjectPublicKeyInfo)
	return sum[:], nil
}

func samePublic(a, b crypto.PublicKey) bool {
	left, err := x509.MarshalPKIXPublicKey(a)
	if err != nil {
		return false
	}
	right, err := x509.MarshalPKIXPublicKey(b)
	return err == nil && bytes.Equal(left, right)
}
