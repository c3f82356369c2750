package certificates

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/mholt/acmez/v3/acme"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sealing"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// purposeAccount is the purpose that the account's key is encrypted with.
// Changing it breaks compatibility.
const purposeAccount = "acme account"

func purposeOf(name string) string { return feed.PurposeCertificate + name }

// errNoKey says that no node has the key that the private keys are encrypted with,
// as after a restore.
var errNoKey = errors.New("no node has the key that the cluster's private keys are encrypted with")

// findKey returns the key that a secret is encrypted with. All secrets of the cluster have the same.
func (m *Manager) findKey(ctx context.Context, sealed []byte) (*sealing.Key, error) {
	id, err := sealing.KeyOf(sealed)
	if err != nil {
		return nil, newFailure(state.ProblemKey, err)
	}
	key, err := m.config.Keys.FindSealingKey(ctx, id)
	if err == nil && key == nil {
		err = errNoKey
	}
	if err != nil {
		return nil, newFailure(state.ProblemKey, err)
	}
	return key, nil
}

// server is an ACME server and the cluster's account there.
type server struct {
	*acme.Client
	settings  link.Revision // that configured it
	transport *retryAfterTransport
	account   acme.Account // no Location: not registered yet
	sealing   *sealing.Key
}

const requestTimeout = 30 * time.Second

// newServer returns the ACME server that the settings name, without an account.
func (m *Manager) newServer(settings state.Acme) (*server, error) {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	if len(settings.GetRoots()) > 0 {
		roots := x509.NewCertPool()
		if !roots.AppendCertsFromPEM(settings.GetRoots()) {
			return nil, errors.New("the CA certificates for the ACME server's TLS certificate are not PEM")
		}
		transport.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	}
	p := &retryAfterTransport{base: transport, now: m.config.Store.Now}
	return &server{settings: settings.Revision, transport: p, Client: &acme.Client{
		Directory: settings.GetDirectory(), UserAgent: m.config.Agent,
		HTTPClient: &http.Client{Transport: p, Timeout: requestTimeout},
	}}, nil
}

// close closes idle connections.
func (s *server) close() { s.HTTPClient.CloseIdleConnections() }

// CloseIdleConnections is called by http.Client.CloseIdleConnections.
func (p *retryAfterTransport) CloseIdleConnections() { p.base.(*http.Transport).CloseIdleConnections() }

// connectTo returns the server with the cluster's account. It registers a new account when there
// is none, when no node can decrypt its key, or when the server does not know it: forgotten is the
// URL of such an account. Orders do this one at a time, so that there is one account.
func (m *Manager) connectTo(ctx context.Context, forgotten string) (s *server, err error) {
	select {
	case m.connect <- struct{}{}:
		defer func() { <-m.connect }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	all, err := m.read(ctx)
	if err != nil {
		return nil, err
	}
	if s, err = m.newServer(all.settings); err != nil {
		return nil, err
	}
	known := all.account
	if known == nil {
		s.sealing, err = m.config.Keys.MakeSealingKey(ctx)
	} else if s.sealing, err = m.findKey(ctx, known.GetKey()); errors.Is(err, errNoKey) {
		known = nil
		s.sealing, err = m.config.Keys.MakeSealingKey(ctx)
	}
	if err != nil {
		return s, newFailure(state.ProblemKey, err)
	}
	if known == nil || known.GetDirectory() != all.settings.GetDirectory() || known.GetEmail() != all.settings.GetEmail() {
		if known, err = m.newAccount(ctx, s, all.settings); err != nil {
			return s, err
		}
	}
	if s.account.PrivateKey, err = openKey(s.sealing, purposeAccount, known.GetKey()); err != nil {
		return s, err
	}
	if url := known.GetUrl(); url != "" && url != forgotten {
		s.account.Location = url
		return s, nil
	}
	return s, m.register(ctx, s, known)
}

// newAccount creates an account's key and stores it in the replicated state. An ACME server has
// one account per key, however often it is requested.
func (m *Manager) newAccount(ctx context.Context, s *server, settings state.Acme) (*statepb.AcmeAccount, error) {
	key, err := newKey()
	if err != nil {
		return nil, err
	}
	sealed, err := sealKey(s.sealing, purposeAccount, key)
	if err != nil {
		return nil, err
	}
	account := &statepb.AcmeAccount{Directory: settings.GetDirectory(), Key: sealed, Email: settings.GetEmail()}
	return account, m.putAccount(ctx, account)
}

// register creates the account on the server, or looks up its URL if it exists.
func (m *Manager) register(ctx context.Context, s *server, known *statepb.AcmeAccount) error {
	account := acme.Account{TermsOfServiceAgreed: true, PrivateKey: s.account.PrivateKey}
	if email := known.GetEmail(); email != "" {
		account.Contact = []string{"mailto:" + email}
	}
	made, err := s.NewAccount(ctx, account)
	if err != nil {
		return fmt.Errorf("account: %w", err)
	}
	s.account, known.Url = made, made.Location
	return m.putAccount(ctx, known)
}

func (m *Manager) putAccount(ctx context.Context, account *statepb.AcmeAccount) error {
	_, err := m.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_PutAcmeAccount{PutAcmeAccount: &statepb.PutAcmeAccount{Account: account}}})
	return err
}

func newKey() (crypto.Signer, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) }

func sealKey(with *sealing.Key, purpose string, key crypto.Signer) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	return with.Seal(purpose, der), nil
}

func openKey(with *sealing.Key, purpose string, sealed []byte) (crypto.Signer, error) {
	der, err := with.Open(purpose, sealed)
	if err != nil {
		return nil, newFailure(state.ProblemKey, err)
	}
	key, err := x509.ParsePKCS8PrivateKey(der)
	if err != nil {
		return nil, newFailure(state.ProblemKey, err)
	}
	signer, ok := key.(crypto.Signer)
	if !ok {
		return nil, newFailure(state.ProblemKey, fmt.Errorf("a key of type %T cannot sign", key))
	}
	return signer, nil
}
