package identity_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"suodi/control/protocol/identity"
)

// start is the initial time of the tests' clocks.
var start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// clock is a clock that only tests advance.
type clock struct {
	mu  sync.Mutex
	now time.Time
}

func newClock() *clock { return &clock{now: start} }

func (c *clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *clock) Advance(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

func newAuthority(t testing.TB, cluster string) *identity.Authority {
	t.Helper()
	a, err := identity.NewAuthority(cluster, start.Add(-90*24*time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// join creates a node's identity with the authority itself.
func join(t testing.TB, a *identity.Authority, grant identity.Grant, now func() time.Time) *identity.Keys {
	t.Helper()
	if grant.ID.Cluster == "" {
		grant.ID.Cluster = a.Cluster()
	}
	if grant.Now.IsZero() {
		grant.Now = start
	}
	draft, request := newRequest(t)
	certificate, err := a.Sign(request, grant)
	if err != nil {
		t.Fatal(err)
	}
	keys, err := draft.Finish(a.Certificate(), certificate, now)
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

func newRequest(t testing.TB) (*identity.Draft, []byte) {
	t.Helper()
	draft, err := identity.NewDraft(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	request, err := draft.Request()
	if err != nil {
		t.Fatal(err)
	}
	return draft, request
}

func grant(role identity.Role, node string) identity.Grant {
	return identity.Grant{ID: identity.ID{Role: role, Node: node}}
}

// greeter answers on every protocol of a listener with "hello".
type greeter struct {
	address string
	log     *log
}

func greet(t testing.TB, keys *identity.Keys, policies ...identity.Policy) *greeter {
	t.Helper()
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	g := &greeter{address: inner.Addr().String(), log: &log{}}
	l := keys.Listen(inner, slog.New(slog.NewTextHandler(g.log, &slog.HandlerOptions{Level: slog.LevelDebug})), policies...)
	l.HandshakeTimeout, l.AnonymousTimeout = 10*time.Minute, 10*time.Minute // tests on a busy machine must not reach them
	var serving sync.WaitGroup
	for _, p := range policies {
		if p.Pass != nil {
			continue
		}
		serving.Go(func() {
			for {
				c, err := l.Protocol(p.Protocol).Accept()
				if err != nil {
					return
				}
				serving.Go(func() {
					who := "nobody"
					if peer := c.(*identity.Conn).Peer(); peer != nil {
						who = string(peer.Role) + " " + peer.Node
					}
					_, _ = io.WriteString(c, p.Protocol+" greets "+who+"\n")
					_, _ = io.Copy(io.Discard, c) // until the connection is closed
					_ = c.Close()
				})
			}
		})
	}
	serving.Go(func() {
		if err := l.Run(); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
		keys.Revoke([]identity.Revocation{{Role: identity.Edge, Node: "edge-1"}})
		serving.Wait()
	})
	return g
}

// hear reads the greeting from a connection.
func hear(c net.Conn) (string, error) {
	_ = c.SetReadDeadline(time.Now().Add(time.Minute))
	b := make([]byte, 256)
	n, err := c.Read(b)
	return strings.TrimSpace(string(b[:n])), err
}

// log is a log for tests to read.
type log struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *log) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

// reset clears the log.
func (l *log) reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text.Reset()
}

// await waits until the log contains a text.
func (l *log) await(t testing.TB, what string) {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; {
		l.mu.Lock()
		text := l.text.String()
		l.mu.Unlock()
		if strings.Contains(text, what) {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("the log does not contain %q:\n%s", what, text)
		}
		select {
		case <-time.After(time.Millisecond):
		case <-t.Context().Done():
		}
	}
}

// dial connects as a node and returns the greeting.
func dial(keys *identity.Keys, address, protocol string, peers ...identity.Role) (greeting string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	c, err := keys.Dial(ctx, address, protocol, peers...)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	return hear(c)
}

// careless is like dial, but accepts any server.
func careless(keys *identity.Keys, address, protocol string) (greeting string, err error) {
	config := keys.ClientTLS(protocol)
	config.VerifyConnection = nil
	c, err := tls.Dial("tcp", address, config)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	return hear(c)
}

// parsePEM returns the certificate of a PEM text.
func parsePEM(t testing.TB, text []byte) *x509.Certificate {
	t.Helper()
	block, _ := pem.Decode(text)
	if block == nil {
		t.Fatalf("no PEM: %q", text)
	}
	c, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return c
}
