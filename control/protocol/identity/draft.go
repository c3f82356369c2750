package identity

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"time"

	"suodi/control/lib/durable"
)

// The files of the folder. Changing their names breaks compatibility.
const (
	authorityFile   = "ca.pem"
	certificateFile = "cert.pem"
	keyFile         = "key.pem"
	nextKeyFile     = "key-next.pem"
)

// Draft is a pending identity: a key whose certificate is not signed yet. It is
// stored on disk, so that a request whose response was lost is repeated with
// the same key.
type Draft struct {
	dir string
	key crypto.Signer
}

// NewDraft creates a draft in a folder, or loads the one there. It creates the
// folder if necessary.
func NewDraft(dir string) (*Draft, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("identity: %w", err)
	}
	name := filepath.Join(dir, nextKeyFile)
	if key, err := readKey(name); !errors.Is(err, fs.ErrNotExist) {
		return &Draft{dir: dir, key: key}, err
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("identity: create a key: %w", err)
	}
	text, err := encodeKey(key)
	if err != nil {
		return nil, fmt.Errorf("identity: create a key: %w", err)
	}
	if err := durable.WriteFile(name, text, 0o600); err != nil {
		return nil, fmt.Errorf("identity: store a key: %w", err)
	}
	return &Draft{dir: dir, key: key}, nil
}

// Request returns a certificate request for Authority.Sign: the public key, and
// the host names or IP addresses by which a voter is reached.
func (d *Draft) Request(names ...string) ([]byte, error) {
	template := &x509.CertificateRequest{}
	for _, name := range names {
		if ip := net.ParseIP(name); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, name)
		}
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, template, d.key)
	if err != nil {
		return nil, fmt.Errorf("identity: certificate request: %w", err)
	}
	return der, nil
}

// Finish stores the authority's certificate and the node's in the folder,
// replacing what is there, and opens it. Both are in PEM. now returns the time;
// nil: time.Now.
func (d *Draft) Finish(authority, certificate []byte, now func() time.Time) (*Keys, error) {
	if _, err := newPair(authority, certificate, d.key); err != nil {
		return nil, fmt.Errorf("identity: the received certificate cannot be used: %w", err)
	}
	if err := d.write(authority, certificate); err != nil {
		return nil, err
	}
	return Open(d.dir, now)
}

// write stores a certificate that matches the draft's key, in the order given
// in the package comment.
func (d *Draft) write(authority, certificate []byte) error {
	if err := durable.WriteFile(filepath.Join(d.dir, authorityFile), authority, 0o644); err != nil {
		return fmt.Errorf("identity: %w", err)
	}
	if err := durable.WriteFile(filepath.Join(d.dir, certificateFile), certificate, 0o644); err != nil {
		return fmt.Errorf("identity: %w", err)
	}
	if err := os.Rename(filepath.Join(d.dir, nextKeyFile), filepath.Join(d.dir, keyFile)); err != nil {
		return fmt.Errorf("identity: %w", err)
	}
	return durable.SyncFolder(d.dir)
}

// readKey reads a private key and checks that only its owner can.
func readKey(name string) (crypto.Signer, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, fmt.Errorf("identity: %w", err)
	}
	if mode := info.Mode().Perm(); mode&0o077 != 0 {
		return nil, fmt.Errorf("identity: %s has mode %04o, so other users may be able to read this private key; run `chmod 600` on it or, better, join again", name, mode)
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("identity: %w", err)
	}
	key, err := decodeKey(text)
	if err != nil {
		return nil, fmt.Errorf("identity: %s is %w: %w", name, ErrDamaged, err)
	}
	return key, nil
}
