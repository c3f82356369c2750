// Package consolecert serves the certificates that the cluster ordered for the console's names,
// and answers the ACME challenges for them on control nodes. It must know nothing of ordering
// them, nor of what is served with them.
package consolecert

import (
	"context"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/sealing"
	"suodi/control/state"
	"suodi/raftstore"
)

// refreshInterval is how often the certificates are read from the state.
const refreshInterval = time.Second

// challengeTimeout bounds how long the answer to a challenge is looked up.
const challengeTimeout = 5 * time.Second

// challengeProtocol is the ALPN protocol of tls-alpn-01 challenges (RFC 8737).
const challengeProtocol = "acme-tls/1"

// Certificates holds the certificates of the console's names.
type Certificates struct {
	node   State
	logger *slog.Logger
	known  atomic.Pointer[map[string]*tls.Certificate] // by name; the map is never modified
}

// State provides the replicated state and the key that its private keys are
// encrypted with.
type State interface {
	// ReadLatest calls read with a view of the state that has everything acknowledged before the call.
	ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error
	// ReadLocal calls read with this node's own view of the state, which may lag behind.
	ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error
	// SealingKey returns nil while the node has none.
	SealingKey() *sealing.Key
}

// New returns empty Certificates; call Run to load them.
func New(node State, logger *slog.Logger) *Certificates {
	return &Certificates{node: node, logger: logger}
}

// errNoChallenge is returned for a challenge that this node has no answer to.
var errNoChallenge = errors.New("no pending ACME challenge for this name")

// ConfigFor returns the TLS configuration for a client that asks for one of the names; nil: the
// listener's default. It is a tls.Config.GetConfigForClient.
func (c *Certificates) ConfigFor(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	name := strings.ToLower(hello.ServerName)
	if len(hello.SupportedProtos) == 1 && hello.SupportedProtos[0] == challengeProtocol {
		shown, err := c.challenge(hello.Context(), name)
		if err != nil {
			return nil, err
		}
		return &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: hello.SupportedProtos, Certificates: []tls.Certificate{*shown}}, nil
	}
	known := c.known.Load()
	if known == nil || (*known)[name] == nil {
		return nil, nil
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: []string{"http/1.1"}, Certificates: []tls.Certificate{*(*known)[name]}}, nil
}

// challenge returns the certificate that answers a tls-alpn-01 challenge. It does a linearizable
// read: the leader triggers the validation as soon as the answer is committed, when this node
// may not have it yet.
func (c *Certificates) challenge(ctx context.Context, name string) (shown *tls.Certificate, err error) {
	ctx, cancel := context.WithTimeout(ctx, challengeTimeout)
	defer cancel()
	err = c.node.ReadLatest(ctx, func(r raftstore.Reader) error {
		if kept, err := state.GetCertificate(r, name); err != nil || kept == nil || !kept.GetConsole() {
			return errors.Join(errNoChallenge, err)
		}
		all, err := state.Challenges(r)
		for _, one := range all {
			if one.Name == name && len(one.GetCertificate()) > 0 {
				shown, err = pair(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: one.GetCertificate()}), one.GetKey())
				return err
			}
		}
		return errors.Join(errNoChallenge, err)
	})
	return shown, err
}

// Run follows the state until ctx ends.
func (c *Certificates) Run(ctx context.Context) {
	repeat.NowAndEvery(ctx, refreshInterval, func() {
		if err := c.refresh(); err != nil {
			c.logger.Warn("cannot use the console's certificate", "error", err)
		}
	})
}

func (c *Certificates) refresh() error {
	names := map[string]*tls.Certificate{}
	var errs []error
	err := c.node.ReadLocal(context.Background(), func(r raftstore.Reader) error {
		all, err := state.Certificates(r)
		if err != nil {
			return err
		}
		for _, one := range all {
			if key := c.node.SealingKey(); key != nil && one.GetConsole() && len(one.GetChain()) > 0 {
				der, err := key.Open(feed.PurposeCertificate+one.GetName(), one.GetKey())
				if err == nil {
					names[one.GetName()], err = pair(one.GetChain(), der)
				}
				errs = append(errs, err)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	c.known.Store(&names)
	return errors.Join(errs...)
}

// pair returns the certificate of a chain in PEM and its key in PKCS #8.
func pair(chain, key []byte) (*tls.Certificate, error) {
	parsed, err := x509.ParsePKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	if _, ok := parsed.(crypto.Signer); !ok {
		return nil, errors.New("the private key cannot sign")
	}
	c, err := tls.X509KeyPair(chain, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	return &c, err
}
