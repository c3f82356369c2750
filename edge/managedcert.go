package edge

import (
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/sealing"
)

// managedCertificates are the certificates that the cluster ordered. Their private keys are
// encrypted in the table; the key to decrypt them is received over the feed and stored in a
// separate file.
type managedCertificates struct {
	mu     sync.Mutex
	key    *sealing.Key                // nil: not received yet
	opened map[string]*openCertificate // by name, as last applied
}

type openCertificate struct {
	raw         string // as stored in the table
	certificate *tls.Certificate
	console     bool
}

func (m *managedCertificates) keyFile(dir string) string { return filepath.Join(dir, "sealing-key") }

// SealingKey implements feed.Opener.
func (r *replica) SealingKey(pb []byte) {
	key, err := sealing.ParseKey(pb)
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
	if err := key.WriteFile(r.managed.keyFile(r.server.config.Dir)); err != nil {
		r.logger.Error("cannot save the key for managed certificates, a restart will need the control plane", "error", err)
	}
	r.refresh(partCertificates)
}

// sealingKey returns the key for the edges that follow this relay; nil: not received yet.
func (r *replica) sealingKey() []byte {
	r.managed.mu.Lock()
	defer r.managed.mu.Unlock()
	if r.managed.key == nil {
		return nil
	}
	return r.managed.key.Bytes()
}

// refreshCertificates applies the managed certificates in the table and reports whether they
// changed. If one cannot be decrypted, the last good one for its name stays active.
func (r *replica) refreshCertificates() (changed bool) {
	m := &r.managed
	m.mu.Lock()
	defer m.mu.Unlock()
	all := map[string]*openCertificate{}
	r.server.table.Each(feed.BucketChain, func(key string, value []byte) bool {
		name, ok := feed.CertificateName([]byte(key))
		if !ok {
			return true
		}
		old := m.opened[name]
		if old != nil && old.raw == string(value) {
			all[name] = old
			return true
		}
		fresh, err := m.open(name, value)
		switch {
		case err == nil:
			all[name], changed = fresh, true
		case old != nil:
			all[name] = old
			fallthrough
		default:
			r.logger.Error("cannot apply managed certificate", "name", name, "error", err)
		}
		return true
	})
	changed = changed || len(all) != len(m.opened)
	m.opened = all
	return changed
}

// installCertificates activates the certificates, that of the default domain first: it is used
// for unknown names.
func (r *replica) installCertificates() {
	w := r.server.routing.Load()
	if r.server.certs == nil || w == nil {
		return
	}
	r.managed.mu.Lock()
	defer r.managed.mu.Unlock()
	var list []*tls.Certificate
	consoles := map[string]bool{}
	for name, c := range r.managed.opened {
		if c.console {
			consoles[name] = true
		}
		list = append(list, c.certificate)
		if name == string(w.standard.name) {
			list[0], list[len(list)-1] = list[len(list)-1], list[0]
		}
	}
	r.server.consoles.Store(&consoles)
	r.server.certs.SetManaged(list)
}

var errNoSealingKey = errors.New("the control plane has not sent the key for it yet")

// open decodes and decrypts a certificate from the table. The mutex is held.
func (m *managedCertificates) open(name string, value []byte) (*openCertificate, error) {
	pb := &feedpb.ManagedCertificate{}
	if err := proto.Unmarshal(value, pb); err != nil {
		return nil, err
	}
	if m.key == nil {
		return nil, errNoSealingKey
	}
	der, err := m.key.Open(feed.PurposeCertificate+name, pb.GetKey())
	if err != nil {
		return nil, err
	}
	c := &tls.Certificate{}
	for block, rest := pem.Decode(pb.GetChain()); block != nil; block, rest = pem.Decode(rest) {
		c.Certificate = append(c.Certificate, block.Bytes)
	}
	if err := complete(c, der); err != nil {
		return nil, err
	}
	return &openCertificate{raw: string(value), certificate: c, console: pb.GetConsole()}, nil
}

// complete adds the private key, PKCS #8, to a certificate chain. The key must match it.
func complete(c *tls.Certificate, key []byte) (err error) {
	if len(c.Certificate) == 0 {
		return errors.New("no certificate")
	}
	if c.Leaf, err = x509.ParseCertificate(c.Certificate[0]); err != nil {
		return err
	}
	if c.PrivateKey, err = x509.ParsePKCS8PrivateKey(key); err != nil {
		return err
	}
	signer, ok := c.PrivateKey.(crypto.Signer)
	if !ok {
		return fmt.Errorf("a %T cannot sign", c.PrivateKey)
	}
	public, ok := signer.Public().(interface{ Equal(crypto.PublicKey) bool })
	if !ok || !public.Equal(c.Leaf.PublicKey) {
		return errors.New("the private key does not match the certificate")
	}
	return nil
}

// managedUntil returns when the managed certificates expire, by name.
func (r *replica) managedUntil() map[string]time.Time {
	r.managed.mu.Lock()
	defer r.managed.mu.Unlock()
	all := map[string]time.Time{}
	for name, c := range r.managed.opened {
		all[name] = c.certificate.Leaf.NotAfter
	}
	return all
}

// httpsUntil returns when a name's managed certificate expires, in Unix seconds; 0: it has
// none, or the edge does not serve TLS.
func (r *replica) httpsUntil(name string) int64 {
	if r.server.certs == nil {
		return 0
	}
	r.managed.mu.Lock()
	defer r.managed.mu.Unlock()
	if c := r.managed.opened[name]; c != nil {
		return c.certificate.Leaf.NotAfter.Unix()
	}
	return 0
}
