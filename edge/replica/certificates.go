package replica

import (
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/sealing"
)

// managedCertificates are the certificates that the cluster ordered. Their private keys are encrypted in the table; the
// key to decrypt them is received over the feed and stored in a file of its own.
type managedCertificates struct {
	consoles atomic.Pointer[map[string]bool] // the names of the console among them

	mu     sync.Mutex
	key    *sealing.Key                // nil: it has not been received yet
	opened map[string]*openCertificate // by name
}

// openCertificate is a managed certificate with its private key decrypted.
type openCertificate struct {
	stored      string // as in the table
	certificate *tls.Certificate
	isConsole   bool
}

func (r *Replica) sealingKeyFile() string { return filepath.Join(r.config.Dir, "sealing-key") }

// SealingKey implements feed.Opener.
func (r *Replica) SealingKey(encoded []byte) {
	key, err := sealing.ParseKey(encoded)
	if err != nil {
		r.logger.Error("cannot use the key for managed certificates", "error", err)
		return
	}
	r.managed.mu.Lock()
	known := r.managed.key != nil && r.managed.key.ID() == key.ID()
	r.managed.key = key
	r.managed.mu.Unlock()
	if known {
		return
	}
	if err := key.WriteFile(r.sealingKeyFile()); err != nil {
		r.logger.Error("cannot save the key for managed certificates, a restart will need the control plane",
			"error", err)
	}
	r.refresh(partCertificates)
}

// HeldSealingKey returns the key for the edges that follow this one as their relay; nil: it has not been received yet.
func (r *Replica) HeldSealingKey() []byte {
	r.managed.mu.Lock()
	defer r.managed.mu.Unlock()
	if r.managed.key == nil {
		return nil
	}
	return r.managed.key.Bytes()
}

// openCertificates decrypts the managed certificates in the table, and reports whether they differ from those before.
// If one cannot be decrypted, the last good one for its name is kept.
func (r *Replica) openCertificates() (differ bool) {
	managed := &r.managed
	managed.mu.Lock()
	defer managed.mu.Unlock()
	opened := map[string]*openCertificate{}
	r.table.Each(feed.BucketChain, func(key string, value []byte) bool {
		name, isCertificate := feed.CertificateName([]byte(key))
		if !isCertificate {
			return true
		}
		if last := managed.opened[name]; last != nil {
			opened[name] = last
			if last.stored == string(value) {
				return true
			}
		}
		fresh, err := managed.open(name, value)
		if err != nil {
			r.logger.Error("cannot apply managed certificate", "name", name, "error", err)
			return true
		}
		opened[name] = fresh
		return true
	})
	differ = !maps.Equal(opened, managed.opened)
	managed.opened = opened
	return differ
}

var errNoSealingKey = errors.New("the control plane has not sent the key for it yet")

// open decodes and decrypts a certificate from the table. The mutex is held.
func (m *managedCertificates) open(name string, value []byte) (*openCertificate, error) {
	message := &feedpb.ManagedCertificate{}
	if err := proto.Unmarshal(value, message); err != nil {
		return nil, err
	}
	if m.key == nil {
		return nil, errNoSealingKey
	}
	privateKey, err := m.key.Open(feed.PurposeCertificate+name, message.GetKey())
	if err != nil {
		return nil, err
	}
	var chain [][]byte
	for block, rest := pem.Decode(message.GetChain()); block != nil; block, rest = pem.Decode(rest) {
		chain = append(chain, block.Bytes)
	}
	certificate, err := newCertificate(chain, privateKey)
	if err != nil {
		return nil, err
	}
	return &openCertificate{stored: string(value), certificate: certificate, isConsole: message.GetConsole()}, nil
}

// newCertificate joins a chain in DER with its private key in PKCS #8, which must match it.
func newCertificate(chain [][]byte, privateKey []byte) (*tls.Certificate, error) {
	if len(chain) == 0 {
		return nil, errors.New("no certificate")
	}
	leaf, err := x509.ParseCertificate(chain[0])
	if err != nil {
		return nil, err
	}
	key, err := x509.ParsePKCS8PrivateKey(privateKey)
	if err != nil {
		return nil, err
	}
	signer, canSign := key.(crypto.Signer)
	if !canSign {
		return nil, fmt.Errorf("a %T cannot sign", key)
	}
	public, canCompare := signer.Public().(interface{ Equal(crypto.PublicKey) bool })
	if !canCompare || !public.Equal(leaf.PublicKey) {
		return nil, errors.New("the private key does not match the certificate")
	}
	return &tls.Certificate{Certificate: chain, Leaf: leaf, PrivateKey: key}, nil
}

// installCertificates activates the certificates. That of the default domain comes first: it is used for unknown names.
func (r *Replica) installCertificates() {
	routing := r.config.Settings.Routing.Load()
	if r.config.Certificates == nil || routing == nil {
		return
	}
	r.managed.mu.Lock()
	defer r.managed.mu.Unlock()
	var certificates []*tls.Certificate
	consoles := map[string]bool{}
	for name, opened := range r.managed.opened {
		if opened.isConsole {
			consoles[name] = true
		}
		if name == routing.DefaultDomain() {
			certificates = slices.Insert(certificates, 0, opened.certificate)
		} else {
			certificates = append(certificates, opened.certificate)
		}
	}
	r.managed.consoles.Store(&consoles)
	r.config.Certificates.SetManaged(certificates)
}

// ConsoleNames returns the console's names that the cluster has a certificate for. The caller must not change them.
func (r *Replica) ConsoleNames() map[string]bool {
	if names := r.managed.consoles.Load(); names != nil {
		return *names
	}
	return nil
}

// CertificateExpiries returns when the managed certificates expire, by name.
func (r *Replica) CertificateExpiries() map[string]time.Time {
	r.managed.mu.Lock()
	defer r.managed.mu.Unlock()
	expiries := map[string]time.Time{}
	for name, opened := range r.managed.opened {
		expiries[name] = opened.certificate.Leaf.NotAfter
	}
	return expiries
}

// httpsUntil returns when a name's managed certificate expires, in Unix seconds. It is 0 if the name has none, or the
// edge does not serve TLS.
func (r *Replica) httpsUntil(name string) int64 {
	r.managed.mu.Lock()
	defer r.managed.mu.Unlock()
	opened := r.managed.opened[name]
	if opened == nil || r.config.Certificates == nil {
		return 0
	}
	return opened.certificate.Leaf.NotAfter.Unix()
}
