package identity_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/identity"
)

// folder creates a valid folder of an edge.
func folder(t testing.TB, a *identity.Authority) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "identity")
	draft, err := identity.NewDraft(dir)
	if err != nil {
		t.Fatal(err)
	}
	request, err := draft.Request()
	if err != nil {
		t.Fatal(err)
	}
	certificate, err := a.Sign(request, identity.Grant{ID: identity.ID{Cluster: a.Cluster(), Role: identity.Edge, Node: "e"}, Now: start})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := draft.Finish(a.Certificate(), certificate, nil); err != nil {
		t.Fatal(err)
	}
	return dir
}

// Errors name the damaged or foreign file.
func TestDamagedFolders(t *testing.T) {
	a, other := newAuthority(t, "c1"), newAuthority(t, "c1")
	read := func(dir, name string) []byte {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	foreign := folder(t, other)
	for _, test := range []struct {
		name, file string
		data       []byte // nil: the file is missing
		want       string
	}{
		{"no certificate", "cert.pem", nil, identity.ErrNone.Error()},
		{"no key", "key.pem", nil, "key.pem"},
		{"no authority", "ca.pem", nil, "ca.pem"},
		{"an empty certificate", "cert.pem", []byte{}, "not PEM"},
		{"a torn certificate", "cert.pem", read(foreign, "cert.pem")[:200], "not PEM"},
		{"a torn key", "key.pem", read(foreign, "key.pem")[:60], "not PEM"},
		{"two certificates", "cert.pem", append(read(foreign, "cert.pem"), read(foreign, "cert.pem")...), "unexpected data after"},
		{"a key for a certificate", "cert.pem", read(foreign, "key.pem"), "must be CERTIFICATE"},
		{"another's certificate", "cert.pem", read(foreign, "cert.pem"), identity.ErrUntrusted.Error()},
		{"another's key", "key.pem", read(foreign, "key.pem"), "does not match"},
		{"another's authority", "ca.pem", other.Certificate(), identity.ErrUntrusted.Error()},
		{"the authority's as the node's", "cert.pem", a.Certificate(), identity.ErrWrongRole.Error()},
	} {
		dir := folder(t, a)
		name := filepath.Join(dir, test.file)
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
		if test.data != nil {
			if err := os.WriteFile(name, test.data, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := identity.Open(dir, nil); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: error %v, want %q", test.name, err, test.want)
		}
	}
	dir := folder(t, a)
	if err := os.Chmod(filepath.Join(dir, "key.pem"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := identity.Open(dir, nil); err == nil || !strings.Contains(err.Error(), "chmod 600") {
		t.Errorf("a key that others may read: %v", err)
	}
}

// A crash between storing the certificate and its key loses neither.
func TestInterruptedRenewal(t *testing.T) {
	a := newAuthority(t, "c1")
	dir := folder(t, a)
	old, err := os.ReadFile(filepath.Join(dir, "key.pem"))
	if err != nil {
		t.Fatal(err)
	}
	keys, err := identity.Open(dir, newClock().Now)
	if err != nil {
		t.Fatal(err)
	}
	first := keys.Serial()
	if err := keys.Renew(t.Context(), identity.RenewConfig{Renew: signer(a, keys, newClock())}); err != nil {
		t.Fatal(err)
	}
	// As if the last step, renaming the key, had not happened.
	if err := os.Rename(filepath.Join(dir, "key.pem"), filepath.Join(dir, "key-next.pem")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "key.pem"), old, 0o600); err != nil {
		t.Fatal(err)
	}
	again, err := identity.Open(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	if again.Serial() != keys.Serial() || again.Serial() == first {
		t.Errorf("serial number %s after the crash, want %s", again.Serial(), keys.Serial())
	}
	if _, err := os.Stat(filepath.Join(dir, "key-next.pem")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the next key was not removed: %v", err)
	}
}

// signer returns a RenewConfig.Renew that signs with the authority itself.
func signer(a *identity.Authority, keys *identity.Keys, clock *clock) func(context.Context, []byte) ([]byte, error) {
	return func(_ context.Context, request []byte) ([]byte, error) {
		return a.Sign(request, identity.Grant{ID: keys.ID(), Now: clock.Now()})
	}
}

// A certificate is renewed when two thirds of its lifetime are over, with
// retries until it succeeds.
func TestRunRenews(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, err := identity.NewAuthority("c1", time.Now())
		if err != nil {
			t.Fatal(err)
		}
		draft, request := newRequest(t)
		certificate, err := a.Sign(request, identity.Grant{ID: identity.ID{Cluster: "c1", Role: identity.Edge, Node: "e"}, Now: time.Now()})
		if err != nil {
			t.Fatal(err)
		}
		keys, err := draft.Finish(a.Certificate(), certificate, time.Now)
		if err != nil {
			t.Fatal(err)
		}
		begin := time.Now()
		var at []time.Duration
		failures := 3
		done := make(chan struct{})
		ctx, cancel := context.WithCancel(t.Context())
		go func() {
			defer close(done)
			keys.Run(ctx, identity.RenewConfig{Renew: func(_ context.Context, request []byte) ([]byte, error) {
				at = append(at, time.Since(begin))
				if failures > 0 {
					failures--
					return nil, errors.New("no response")
				}
				return a.Sign(request, identity.Grant{ID: keys.ID(), Now: time.Now()})
			}})
		}()
		time.Sleep(72 * time.Hour)
		cancel()
		<-done
		if len(at) < 6 || at[0] < 15*time.Hour || at[0] > 16*time.Hour || at[3]-at[0] > 2*time.Minute {
			t.Errorf("attempts after %v", at)
		}
		if left := time.Until(keys.NotAfter()); left < 7*time.Hour {
			t.Errorf("after three days the certificate is valid for %v", left)
		}
	})
}

// A node that is reached at another address than before gets a certificate for it at once.
func TestRunAddsNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, err := identity.NewAuthority("c1", time.Now())
		if err != nil {
			t.Fatal(err)
		}
		first := grant(identity.Voter, "n1")
		first.Now = time.Now()
		keys := join(t, a, first, time.Now)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		renewals := 0
		keys.Run(ctx, identity.RenewConfig{Names: []string{"192.0.2.1", "n1.example"}, Renew: func(_ context.Context, request []byte) ([]byte, error) {
			renewals++
			return a.Sign(request, identity.Grant{ID: keys.ID(), Now: time.Now()})
		}})
		shown, err := keys.PublicTLS().GetCertificate(nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(shown.Leaf.VerifyHostname("192.0.2.1"), shown.Leaf.VerifyHostname("n1.example")); err != nil || renewals != 1 {
			t.Errorf("after %d renewals: %v", renewals, err)
		}
	})
}

// runFor runs the renewal of an edge's certificate that was issued at the given time, and returns
// when it was attempted. It must run in a synctest bubble.
func runFor(t *testing.T, a *identity.Authority, issued time.Time, d time.Duration, renew func(at time.Duration) (issued time.Time, err error)) (at []time.Duration) {
	t.Helper()
	grant := grant(identity.Edge, "e")
	grant.Now = issued
	keys := join(t, a, grant, time.Now)
	begin := time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	keys.Run(ctx, identity.RenewConfig{Renew: func(_ context.Context, request []byte) ([]byte, error) {
		at = append(at, time.Since(begin))
		issued, err := renew(time.Since(begin))
		if err != nil {
			return nil, err
		}
		return a.Sign(request, identity.Grant{ID: keys.ID(), Now: issued})
	}})
	return at
}

// A node whose certificate has expired is cut off, and returns soon after an outage.
func TestRunRenewsAfterOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, err := identity.NewAuthority("c1", time.Now())
		if err != nil {
			t.Fatal(err)
		}
		outage := 30 * time.Hour
		at := runFor(t, a, time.Now(), outage+time.Hour, func(at time.Duration) (time.Time, error) {
			if at < outage {
				return time.Time{}, errors.New("no response")
			}
			return time.Now(), nil
		})
		if last := at[len(at)-1]; last < outage || last > outage+20*time.Second {
			t.Errorf("renewed %v after the outage", last-outage)
		}
	})
}

// An outdated copy of a node is refused each time, and asks no more often because it has expired.
func TestRunAsksRefusingClusterSeldom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, err := identity.NewAuthority("c1", time.Now())
		if err != nil {
			t.Fatal(err)
		}
		at := runFor(t, a, time.Now(), 40*time.Hour, func(time.Duration) (time.Time, error) {
			return time.Time{}, fmt.Errorf("outdated: %w", identity.ErrRefused)
		})
		if len(at) < 10 || len(at) > 400 {
			t.Errorf("asked %d times", len(at))
		}
	})
}

// A certificate from a clock that was ahead is renewed at once, but not in a loop while the clock is
// still ahead.
func TestRunRenewsAfterWrongClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, err := identity.NewAuthority("c1", time.Now())
		if err != nil {
			t.Fatal(err)
		}
		wrong := 5 * time.Hour
		at := runFor(t, a, time.Now().Add(8*time.Hour), 10*time.Hour, func(at time.Duration) (time.Time, error) {
			if at < wrong {
				return time.Now().Add(8 * time.Hour), nil
			}
			return time.Now(), nil
		})
		if len(at) == 0 || at[0] > 10*time.Second {
			t.Fatalf("renewed after %v", at)
		}
		if last := at[len(at)-1]; len(at) > 12 || last < wrong || last > wrong+2*time.Hour {
			t.Errorf("renewed after %v", at)
		}
	})
}

// New connections use a renewed certificate; existing ones stay open.
func TestClusterLiveSwap(t *testing.T) {
	a, clock := newAuthority(t, "c1"), newClock()
	server := join(t, a, grant(identity.Voter, "n1"), clock.Now)
	client := join(t, a, grant(identity.Edge, "edge-1"), clock.Now)
	g := greet(t, server, identity.Policy{Protocol: identity.ProtocolFeed, Accept: []identity.Role{identity.Edge}})
	connect := func() *identity.Conn {
		c, err := client.Dial(t.Context(), g.address, identity.ProtocolFeed, identity.Voter)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		if _, err := hear(c); err != nil {
			t.Fatal(err)
		}
		return c
	}
	before := connect()
	old := server.Serial()
	for _, keys := range []*identity.Keys{server, client} {
		if err := keys.Renew(t.Context(), identity.RenewConfig{Renew: signer(a, keys, clock)}); err != nil {
			t.Fatal(err)
		}
	}
	if after := connect(); before.Peer().Serial != old || after.Peer().Serial != server.Serial() || old == server.Serial() {
		t.Errorf("the server presented %s, then %s; want %s, then %s", before.Peer().Serial, after.Peer().Serial, old, server.Serial())
	}
	_ = before.SetReadDeadline(time.Now().Add(20 * time.Millisecond))
	if _, err := before.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the existing connection was closed: %v", err)
	}
	// The node keeps its identity.
	draft, err := client.Draft()
	if err != nil {
		t.Fatal(err)
	}
	request, err := draft.Request()
	if err != nil {
		t.Fatal(err)
	}
	other, err := a.Sign(request, identity.Grant{ID: identity.ID{Cluster: "c1", Role: identity.Relay, Node: "edge-1"}, Now: start})
	if err != nil {
		t.Fatal(err)
	}
	if err := client.Renewed(draft, other); !errors.Is(err, identity.ErrWrongRole) {
		t.Errorf("an edge became a relay: %v", err)
	}
}

func TestSigner(t *testing.T) {
	a, clock := newAuthority(t, "c1"), newClock()
	keys := join(t, a, grant(identity.Edge, "e"), clock.Now)
	made := func(a *identity.Authority, name string) *identity.Signer {
		s, err := a.NewSigner(name, start)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	s, foreign := made(a, "1"), made(newAuthority(t, "c1"), "1")
	key, err := s.Key()
	if err != nil {
		t.Fatal(err)
	}
	loaded, err := identity.LoadSigner(s.Certificate(), key)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := identity.LoadSigner(foreign.Certificate(), key); err == nil {
		t.Error("a signer was loaded with another signer's key")
	}
	message := []byte("what it is\x00message")
	signature := loaded.Sign(message)
	for name, test := range map[string]struct {
		certificate, message, signature []byte
		want                            error
	}{
		"good":                 {s.Certificate(), message, signature, nil},
		"another message":      {s.Certificate(), message[1:], signature, identity.ErrSignature},
		"no signature":         {s.Certificate(), message, nil, identity.ErrSignature},
		"another authority":    {foreign.Certificate(), message, foreign.Sign(message), identity.ErrUntrusted},
		"a node's certificate": {parsePEM(t, a.Certificate()).Raw, message, signature, identity.ErrWrongRole},
	} {
		if err := keys.Verify(test.certificate, test.message, test.signature); !errors.Is(err, test.want) || test.want == nil && err != nil {
			t.Errorf("%s: error %v, want %v", name, err, test.want)
		}
	}
	if err := keys.Verify(s.Certificate(), message, signature); err != nil {
		t.Error(err)
	}
	keys.Revoke([]identity.Revocation{{Role: "signer", Node: "1"}})
	if err := keys.Verify(s.Certificate(), message, signature); !errors.Is(err, identity.ErrRevoked) {
		t.Errorf("a revoked signer: %v", err)
	}
}

func FuzzParseToken(f *testing.F) {
	token, err := identity.NewToken("c1", identity.Pin{1, 2, 3})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(token.Text())
	f.Add(token.Text()[:40])
	f.Add("sdj_")
	f.Add("")
	f.Fuzz(func(t *testing.T, text string) {
		token, err := identity.ParseToken(text)
		if err != nil {
			return
		}
		if token.Text() != strings.TrimSpace(text) {
			t.Errorf("%q is parsed, but written as %q", text, token.Text())
		}
		for _, shown := range []string{fmt.Sprint(token), fmt.Sprintf("%#v", token), fmt.Sprintf("%+v", token), token.LogValue().String()} {
			if strings.Contains(shown, token.Text()[:24]) {
				t.Errorf("the token is revealed: %q", shown)
			}
		}
	})
}

// Any changed letter is detected.
func TestMistypedTokens(t *testing.T) {
	token, err := identity.NewToken("c1", identity.Pin{1, 2, 3})
	if err != nil {
		t.Fatal(err)
	}
	text := token.Text()
	for i := len("sdj_"); i < len(text); i++ {
		letter := "x"
		if text[i] == 'x' {
			letter = "y"
		}
		if _, err := identity.ParseToken(text[:i] + letter + text[i+1:]); err == nil {
			t.Errorf("changed letter %d is not detected", i)
		}
	}
	again, err := identity.ParseToken(" " + text + "\n")
	if err != nil || !again.Equal(token) || again.Cluster != "c1" || again.Pin != token.Pin || again.ID() != token.ID() {
		t.Errorf("parsed as %v, error %v", again, err)
	}
}

func FuzzParseID(f *testing.F) {
	for _, node := range []string{"n1", "a/b", "边缘 1", "100%", "?#"} {
		f.Add(identity.ID{Cluster: "c1", Role: identity.Edge, Node: node}.URI().String())
	}
	f.Add("suodi://c1/edge/")
	f.Add("suodi://C1/edge/%6e")
	f.Add("https://c1/voter/n")
	f.Fuzz(func(t *testing.T, uri string) {
		id, err := identity.ParseID(uri)
		if err != nil {
			return
		}
		if id.URI().String() != uri || id.Check() != nil {
			t.Errorf("%q is parsed as %v, but written as %q: %v", uri, id, id.URI(), id.Check())
		}
	})
}
