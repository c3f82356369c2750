package identity

import (
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"suodi/control/lib/durable"
)

// Keys is a node's identity: its folder, its current certificate and the
// authority that it trusts. Its methods are safe for concurrent use.
type Keys struct {
	dir    string
	trust  *trust
	pair   atomic.Pointer[pair]     // current
	conns  openConns                // closed when a certificate expires or is revoked
	signer atomic.Pointer[Verifier] // the last one that Verify used
}

// pair is a certificate and its key. It is immutable.
type pair struct {
	authority *x509.Certificate
	leaf      *x509.Certificate
	id        ID
	tls       tls.Certificate // the node's certificate followed by the authority's, for clients that have only a pin
}

// newPair parses the certificates and checks that they and the key match.
func newPair(authorityPEM, certificatePEM []byte, key crypto.Signer) (*pair, error) {
	ca, caID, err := parseAuthority(authorityPEM)
	if err != nil {
		return nil, err
	}
	leaf, err := decodeCertificate(certificatePEM)
	if err != nil {
		return nil, fmt.Errorf("certificate: %w", err)
	}
	id, err := idOf(leaf)
	switch {
	case err != nil:
		return nil, err
	case !id.Role.joins():
		return nil, fmt.Errorf("%w: the certificate is for %s", ErrWrongRole, id)
	case leaf.CheckSignatureFrom(ca) != nil:
		return nil, fmt.Errorf("%w: the certificate of %s is not signed by the authority of cluster %s in the same folder", ErrUntrusted, id, caID.Cluster)
	case id.Cluster != caID.Cluster:
		return nil, fmt.Errorf("%w: %s with the authority of cluster %s", ErrWrongCluster, id, caID.Cluster)
	case !samePublic(leaf.PublicKey, key.Public()):
		return nil, errors.New("the private key does not match the certificate")
	}
	return &pair{authority: ca, leaf: leaf, id: id, tls: tls.Certificate{
		Certificate: [][]byte{leaf.Raw, ca.Raw}, PrivateKey: key, Leaf: leaf,
	}}, nil
}

// Open reads a folder; ErrNone says that it holds no identity. An expired
// certificate is not an error: it can be renewed for some time. now returns the
// time; nil: time.Now.
func Open(dir string, now func() time.Time) (*Keys, error) {
	if now == nil {
		now = time.Now
	}
	p, err := read(dir)
	if err != nil {
		return nil, err
	}
	k := &Keys{dir: dir, trust: newTrust(p.authority, p.id.Cluster, now), conns: newOpenConns()}
	k.pair.Store(p)
	return k, nil
}

// read reads the folder and completes a replacement that a crash interrupted.
func read(dir string) (*pair, error) {
	certificate, err := os.ReadFile(filepath.Join(dir, certificateFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w in %s: the node has not joined a cluster", ErrNone, dir)
	}
	if err != nil {
		return nil, fmt.Errorf("identity: %w", err)
	}
	ca, err := os.ReadFile(filepath.Join(dir, authorityFile))
	if err != nil {
		return nil, fmt.Errorf("identity: %w; remove %s to join again", err, dir)
	}
	name, next := filepath.Join(dir, keyFile), filepath.Join(dir, nextKeyFile)
	key, keyErr := readKey(name)
	if keyErr == nil {
		p, err := newPair(ca, certificate, key)
		if err == nil {
			return p, nil
		}
		keyErr = fmt.Errorf("identity: %s is %w: %w",
			suspects(dir, ca, certificate), ErrDamaged, err)
	}
	if key, err := readKey(next); err == nil {
		if p, err := newPair(ca, certificate, key); err == nil {
			if err := os.Rename(next, name); err != nil {
				return nil, fmt.Errorf("identity: %w", err)
			}
			return p, durable.SyncFolder(dir)
		}
	}
	return nil, keyErr
}

// suspects names the files of which one is the reason that they do not form a pair.
func suspects(dir string, authority, certificate []byte) string {
	if _, _, err := parseAuthority(authority); err != nil {
		return filepath.Join(dir, authorityFile)
	}
	if _, err := decodeCertificate(certificate); err != nil {
		return filepath.Join(dir, certificateFile)
	}
	return fmt.Sprintf("%s, %s or %s in %s", certificateFile, keyFile, authorityFile, dir)
}

// ID returns the node's identity.
func (k *Keys) ID() ID { return k.pair.Load().id }

// Serial returns the serial number of the current certificate.
func (k *Keys) Serial() string { return formatSerial(k.pair.Load().leaf.SerialNumber) }

// NotAfter returns when the current certificate expires.
func (k *Keys) NotAfter() time.Time { return k.pair.Load().leaf.NotAfter }

// Authority returns the authority's certificate in PEM.
func (k *Keys) Authority() []byte { return encodeCertificate(k.pair.Load().authority.Raw) }

// Revoke replaces the revocation list, and closes connections with revoked
// peers.
func (k *Keys) Revoke(all []Revocation) {
	k.trust.revoke(all)
	k.conns.closeMatching(k.trust.isRevoked)
}

// Renewed installs a new certificate, in PEM, for the key of a draft. It must
// be of the same node and role. New connections use it; existing ones stay
// open.
func (k *Keys) Renewed(d *Draft, certificate []byte) error {
	old := k.pair.Load()
	ca := encodeCertificate(old.authority.Raw)
	p, err := newPair(ca, certificate, d.key)
	if err != nil {
		return fmt.Errorf("identity: the renewed certificate cannot be used: %w", err)
	}
	if p.id != old.id {
		return fmt.Errorf("identity: %w: the renewed certificate is for %s, but this is %s", ErrWrongRole, p.id, old.id)
	}
	if err := d.write(ca, certificate); err != nil {
		return err
	}
	k.pair.Store(p)
	return nil
}

// Draft starts the renewal of the identity.
func (k *Keys) Draft() (*Draft, error) { return NewDraft(k.dir) }
