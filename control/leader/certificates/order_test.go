package certificates_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/cluster/peer"
	"suodi/control/leader/certificates"
	"suodi/control/leader/certificates/acmetest"
	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sealing"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

const testTimeout = 2 * time.Minute

// site is a control plane that consists only of its state, and an edge that answers
// challenges.
type site struct {
	*statetest.Cluster
	t        *testing.T
	keys     keys
	began    time.Time
	ahead    atomic.Int64 // how far its clock has been advanced, in nanoseconds
	looks    atomic.Int64
	tries    atomic.Int64 // rejected proposals
	failures atomic.Int64 // failed orders among them
	full     func() bool  // reports whether its disk is full, so that it rejects proposals; nil: never

	orderTimeout time.Duration // as in certificates.Config
}

// Now returns a time that only later changes: on a busy machine, retries must not become due before
// the test expects them.
func (s *site) Now() time.Time { return s.began.Add(time.Duration(s.ahead.Load())) }

func (s *site) Edges() []feed.Edge                                { return []feed.Edge{{ID: "edge-1"}} }
func (s *site) WaitEdges(context.Context, link.Revision) []string { return nil }

// Leads is called once per check.
func (s *site) Leads() bool {
	s.looks.Add(1)
	return true
}

func (s *site) Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error) {
	if s.full != nil && s.full() {
		s.tries.Add(1)
		for _, op := range command.GetOperations() {
			if op.GetNoteOrder().GetOrder().GetRetryAt() > s.Now().UnixNano() {
				s.failures.Add(1)
			}
		}
		return nil, peer.ErrNoRoom
	}
	return s.Cluster.Propose(ctx, command)
}

// later advances the clock.
func (s *site) later(d time.Duration) { s.ahead.Add(int64(d)) }

// skipPause advances the clock to the next attempt if a certificate's last one failed.
func (s *site) skipPause(c *state.Certificate) {
	if c.GetOrder().GetFailedAt() > s.Now().UnixNano() {
		return // the clock was ahead, and the next attempt is due
	}
	if pause := time.Duration(c.GetOrder().GetRetryAt() - s.Now().UnixNano()); pause > 0 {
		s.later(pause)
	}
}

// keys are those of a single-node cluster.
type keys struct {
	mu  sync.Mutex
	key *sealing.Key
}

func (k *keys) MakeSealingKey(context.Context) (*sealing.Key, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.key = sealing.NewKey()
	return k.key, nil
}

func (k *keys) FindSealingKey(_ context.Context, id sealing.ID) (*sealing.Key, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.key == nil || k.key.ID() != id {
		return nil, nil
	}
	return k.key, nil
}

func (k *keys) lose() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.key = nil
}

func (s *site) challenges() (all []state.Challenge) {
	if err := s.ReadLocal(context.Background(), func(r raftstore.Reader) (err error) {
		all, err = state.Challenges(r)
		return err
	}); err != nil {
		s.t.Error(err)
	}
	return all
}

// answer starts the edge and returns its ports for HTTP and TLS.
func (s *site) answer() (httpPort, tlsPort int) {
	plain := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, c := range s.challenges() {
			if c.GetToken() != "" && strings.HasSuffix(r.URL.Path, "/"+c.GetToken()) {
				_, _ = w.Write([]byte(c.GetKeyAuthorization()))
				return
			}
		}
		http.NotFound(w, r)
	}))
	secured := httptest.NewUnstartedServer(http.NotFoundHandler())
	secured.TLS = &tls.Config{NextProtos: []string{"acme-tls/1"}, GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		for _, c := range s.challenges() {
			if c.Name == hello.ServerName && len(c.GetCertificate()) > 0 {
				key, err := x509.ParsePKCS8PrivateKey(c.GetKey())
				return &tls.Certificate{Certificate: [][]byte{c.GetCertificate()}, PrivateKey: key}, err
			}
		}
		return nil, errors.New("no challenge for this name")
	}}
	secured.Config.ErrorLog = nil
	secured.StartTLS()
	s.t.Cleanup(plain.Close)
	s.t.Cleanup(secured.Close)
	return plain.Listener.Addr().(*net.TCPAddr).Port, secured.Listener.Addr().(*net.TCPAddr).Port
}

// run runs a manager until stop is called.
func (s *site) run(program string) (stop func()) {
	m := certificates.New(certificates.Config{
		Store: s, Fleet: s, Keys: &s.keys, DNSProgram: program, Every: 10 * time.Millisecond, OrderTimeout: s.orderTimeout, Agent: "Suodi/test",
	})
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		m.Run(ctx)
	}()
	stop = sync.OnceFunc(func() {
		cancel()
		<-ended
	})
	s.t.Cleanup(stop)
	return stop
}

func (s *site) done(ops ...*statepb.Operation) {
	s.t.Helper()
	result, err := s.Propose(s.t.Context(), &statepb.Command{Actor: "tester", Operations: ops})
	if err != nil {
		s.t.Fatal(err)
	}
	for _, out := range result.GetOutcomes() {
		if err := state.Refused(out); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s *site) order(name, challenge string) {
	s.t.Helper()
	s.done(
		&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{Domain: &statepb.Domain{Name: name, BaseUrl: "https://" + name}}}},
		&statepb.Operation{Operation: &statepb.Operation_PutCertificate{PutCertificate: &statepb.PutCertificate{Name: name, Challenge: challenge}}},
	)
}

// await waits until a name's certificate meets a condition.
func (s *site) await(name, what string, is func(*state.Certificate) bool) (c *state.Certificate) {
	s.t.Helper()
	for end := time.Now().Add(testTimeout); ; time.Sleep(5 * time.Millisecond) {
		if err := s.ReadLocal(s.t.Context(), func(r raftstore.Reader) (err error) {
			c, err = state.GetCertificate(r, name)
			return err
		}); err != nil {
			s.t.Fatal(err)
		}
		if is(c) {
			return c
		}
		if time.Now().After(end) {
			s.t.Fatalf("%s: not %s: %v", name, what, c)
		}
	}
}

// valid waits for a certificate with a serial number other than before, and checks it and its key.
func (s *site) valid(server *acmetest.Server, name, before string) (serial string) {
	s.t.Helper()
	c := s.await(name, "a new certificate", func(c *state.Certificate) bool {
		s.skipPause(c) // the ACME server gives up a validation after 15 s, which a busy machine may exceed
		return len(c.GetChain()) > 0 && serialOf(s.t, c) != before
	})
	block, rest := pem.Decode(c.GetChain())
	leaf, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		s.t.Fatal(err)
	}
	between := x509.NewCertPool()
	between.AppendCertsFromPEM(rest)
	if _, err := leaf.Verify(x509.VerifyOptions{DNSName: name, Roots: server.Issuers, Intermediates: between}); err != nil {
		s.t.Errorf("%s: %v", name, err)
	}
	der, err := s.keys.key.Open(feed.PurposeCertificate+name, c.GetKey())
	if err != nil {
		s.t.Fatal(err)
	}
	key := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	if _, err := tls.X509KeyPair(c.GetChain(), key); err != nil {
		s.t.Errorf("%s: %v", name, err)
	}
	return leaf.SerialNumber.String()
}

func serialOf(t *testing.T, c *state.Certificate) string {
	t.Helper()
	block, _ := pem.Decode(c.GetChain())
	leaf, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return leaf.SerialNumber.String()
}

// TestClusterOrders covers the life of certificates with a real ACME server: each type of
// challenge, a leader that stops during an order, a name that fails, renewal, and a lost
// key.
func TestClusterOrders(t *testing.T) {
	t.Parallel()
	s, server := newSite(t)
	program := acmetest.DNSProgram(t, fmt.Sprintf("case $1 in\npresent) echo \"$2 $3\" >%q ;;\ncleanup) rm %q ;;\nesac\n", server.Texts, server.Texts))

	stop := s.run(program)
	for name, challenge := range map[string]string{"http.example.com": "http-01", "tls.example.com": "tls-alpn-01", "dns.example.com": "dns-01"} {
		s.order(name, challenge)
	}
	for _, name := range []string{"http.example.com", "tls.example.com", "dns.example.com"} {
		s.valid(server, name, "")
	}
	if left := s.challenges(); len(left) > 0 {
		t.Errorf("edges still answer %v", left)
	}
	if _, err := os.Stat(server.Texts); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the DNS record was not removed: %v", err)
	}

	// A name that does not resolve: the reason is stored, and the next attempt uses another
	// challenge.
	lost := "s" + acmetest.Lost
	s.order(lost, "")
	first := s.await(lost, "failed", func(c *state.Certificate) bool { return c.GetOrder().GetFailures() > 0 }).GetOrder()
	if first.GetProblem() == "" || first.GetDetail() == "" || first.GetRetryAt() <= first.GetFailedAt() || first.GetLastChallenge() != "http-01" {
		t.Errorf("stored order: %v", first)
	}
	s.await(lost, "tried with another challenge", func(c *state.Certificate) bool {
		s.skipPause(c)
		return c.GetOrder().GetLastChallenge() == "tls-alpn-01"
	})
	s.done(&statepb.Operation{Operation: &statepb.Operation_DeleteCertificate{DeleteCertificate: &statepb.DeleteCertificate{Name: lost}}})

	// A leader stops when the order is finalized: the next one downloads the certificate of that
	// order.
	orders, release := server.Count(acmetest.NewOrder), server.Hold(acmetest.Finalize)
	finalized := server.Count(acmetest.Finalize)
	s.order("late.example.com", "")
	await.Until(t, "the order is finalized", func() bool { return server.Count(acmetest.Finalize) > finalized })
	stop()
	release()
	s.run(program)
	s.valid(server, "late.example.com", "")
	if n := server.Count(acmetest.NewOrder) - orders; n != 1 {
		t.Errorf("%d orders for one certificate that two leaders worked on; want 1", n)
	}

	// An expired certificate is renewed.
	old := s.await("http.example.com", "present", func(c *state.Certificate) bool { return c != nil })
	s.done(&statepb.Operation{Operation: &statepb.Operation_StoreCertificate{StoreCertificate: &statepb.StoreCertificate{
		Name: "http.example.com", Chain: old.GetChain(), Key: old.GetKey(), NotBefore: 1, RenewAt: 2, NotAfter: 3,
	}}})
	renewed := s.valid(server, "http.example.com", serialOf(t, old))

	// The sealing key is lost, as after a restore: new certificates are ordered whose keys
	// edges can decrypt.
	s.keys.lose()
	s.valid(server, "http.example.com", renewed)
}
