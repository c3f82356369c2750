package identity_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"math/big"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/identity"
)

// forge signs a certificate that no Authority would, with an authority's key.
func forge(t *testing.T, a *identity.Authority, template *x509.Certificate) *identity.Keys {
	t.Helper()
	text, err := a.Key()
	if err != nil {
		t.Fatal(err)
	}
	block, _ := pem.Decode(text)
	caKey, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template.SerialNumber, template.NotBefore, template.NotAfter = big.NewInt(7), start.Add(-time.Hour), start.Add(time.Hour)
	der, err := x509.CreateCertificate(rand.Reader, template, parsePEM(t, a.Certificate()), key.Public(), caKey)
	if err != nil {
		t.Fatal(err)
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, data := range map[string][]byte{
		"ca.pem":   a.Certificate(),
		"cert.pem": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		"key.pem":  pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	keys, err := identity.Open(dir, newClock().Now)
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

func named(t *testing.T, uris ...string) (all []*url.URL) {
	t.Helper()
	for _, text := range uris {
		u, err := url.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, u)
	}
	return all
}

// A listener for edges accepts only edges of its cluster.
func TestClusterListenerRefuses(t *testing.T) {
	a, other := newAuthority(t, "c1"), newAuthority(t, "c2")
	now := newClock().Now
	bothWays := []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth}
	revoked := join(t, a, grant(identity.Edge, "revoked"), now)
	server := join(t, a, grant(identity.Voter, "n1"), now)
	server.Revoke([]identity.Revocation{{Serial: revoked.Serial()}, {Role: identity.Edge, Node: "sold"}})
	g := greet(t, server, identity.Policy{Protocol: identity.ProtocolFeed, Accept: []identity.Role{identity.Edge}})
	old := grant(identity.Edge, "edge-1")
	old.Now = start.Add(-identity.Lifetime - time.Second)
	early := grant(identity.Edge, "edge-1")
	early.Now = start.Add(2 * time.Hour)
	for _, test := range []struct {
		name     string
		client   *identity.Keys
		protocol string
		want     string // in the log; "": accepted
	}{
		{"an edge", join(t, a, grant(identity.Edge, "edge-1"), now), identity.ProtocolFeed, ""},
		{"expired", join(t, a, old, now), identity.ProtocolFeed, identity.ErrExpired.Error()},
		{"not valid yet", join(t, a, early, now), identity.ProtocolFeed, identity.ErrNotYet.Error()},
		{"of another role", join(t, a, grant(identity.Relay, "edge-1"), now), identity.ProtocolFeed, identity.ErrWrongRole.Error()},
		{"of another authority", join(t, other, grant(identity.Edge, "edge-1"), now), identity.ProtocolFeed, identity.ErrUntrusted.Error()},
		{"of another authority of the same name", join(t, newAuthority(t, "c1"), grant(identity.Edge, "edge-1"), now), identity.ProtocolFeed, identity.ErrUntrusted.Error()},
		{"revoked", revoked, identity.ProtocolFeed, identity.ErrRevoked.Error()},
		{"of a revoked node", join(t, a, grant(identity.Edge, "sold"), now), identity.ProtocolFeed, identity.ErrRevoked.Error()},
		{"another protocol", join(t, a, grant(identity.Edge, "edge-1"), now), identity.ProtocolRaft, "none of which this port supports"},
		{"without client usage", forge(t, a, &x509.Certificate{
			URIs: named(t, "suodi://c1/edge/x"), ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		}), identity.ProtocolFeed, identity.ErrWrongRole.Error()},
		{"without any usage", forge(t, a, &x509.Certificate{URIs: named(t, "suodi://c1/edge/x")}), identity.ProtocolFeed, identity.ErrWrongRole.Error()},
		{"with both usages", forge(t, a, &x509.Certificate{URIs: named(t, "suodi://c1/edge/x"), ExtKeyUsage: bothWays}), identity.ProtocolFeed, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			greeting, err := careless(test.client, g.address, test.protocol)
			if test.want == "" {
				if want := "suodi-feed/1 greets edge " + test.client.ID().Node; greeting != want || err != nil {
					t.Errorf("greeting %q, want %q, error %v", greeting, want, err)
				}
				return
			}
			if err == nil {
				t.Errorf("accepted: %q", greeting)
			}
			g.log.await(t, test.want)
			g.log.reset()
		})
	}
	t.Run("without a certificate", func(t *testing.T) {
		config, err := identity.TrustTLS(a.Certificate(), identity.Voter)
		if err != nil {
			t.Fatal(err)
		}
		config.NextProtos, config.Time = []string{identity.ProtocolFeed}, now
		c, err := tls.Dial("tcp", g.address, config)
		if err == nil {
			_, err = hear(c)
			_ = c.Close()
		}
		if err == nil {
			t.Error("accepted")
		}
	})
	t.Run("TLS 1.2", func(t *testing.T) {
		c, err := tls.Dial("tcp", g.address, &tls.Config{MaxVersion: tls.VersionTLS12, InsecureSkipVerify: true, NextProtos: []string{identity.ProtocolFeed}})
		if err == nil {
			_ = c.Close()
			t.Error("accepted")
		}
	})
}

// A certificate of another cluster is refused even when our authority signed it.
func TestWrongClusterOfOurAuthority(t *testing.T) {
	a := newAuthority(t, "c1")
	key, err := a.Key()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := identity.LoadAuthority(newAuthority(t, "c1").Certificate(), key); err == nil {
		t.Error("an authority was loaded with another authority's key")
	}
	_, request := newRequest(t)
	if _, err := a.Sign(request, identity.Grant{ID: identity.ID{Cluster: "c2", Role: identity.Edge, Node: "e"}, Now: start}); !errors.Is(err, identity.ErrWrongCluster) {
		t.Errorf("signed for another cluster: %v", err)
	}
}

// A client refuses servers of other roles and authorities.
func TestClusterClientRefuses(t *testing.T) {
	a, now := newAuthority(t, "c1"), newClock().Now
	policy := identity.Policy{Protocol: identity.ProtocolFeed, Accept: []identity.Role{identity.Edge}}
	client := join(t, a, grant(identity.Edge, "edge-1"), now)
	old := grant(identity.Voter, "old")
	old.Now = start.Add(-25 * time.Hour)
	gone := join(t, a, grant(identity.Relay, "gone"), now)
	client.Revoke([]identity.Revocation{{Role: identity.Relay, Node: "gone"}})
	for _, test := range []struct {
		name   string
		server *identity.Keys
		want   error
	}{
		{"a voter", join(t, a, grant(identity.Voter, "n1"), now), nil},
		{"a relay", join(t, a, grant(identity.Relay, "r1"), now), nil},
		{"an edge", join(t, a, grant(identity.Edge, "edge-2"), now), identity.ErrWrongRole},
		{"an edge that may serve", forge(t, a, &x509.Certificate{
			URIs: named(t, "suodi://c1/edge/x"), ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		}), identity.ErrWrongRole},
		{"expired", join(t, a, old, now), identity.ErrExpired},
		{"revoked", gone, identity.ErrRevoked},
		{"another authority", join(t, newAuthority(t, "c1"), grant(identity.Voter, "n1"), now), identity.ErrUntrusted},
	} {
		t.Run(test.name, func(t *testing.T) {
			g := greet(t, test.server, policy)
			if _, err := dial(client, g.address, identity.ProtocolFeed, identity.Voter, identity.Relay); test.want == nil && err != nil || !errors.Is(err, test.want) {
				t.Errorf("error %v, want %v", err, test.want)
			}
		})
	}
}

// Protocols that share a port each have their own policy.
func TestClusterProtocolsOfOnePort(t *testing.T) {
	a, clock := newAuthority(t, "c1"), newClock()
	g := greet(t, join(t, a, grant(identity.Voter, "n1"), clock.Now),
		identity.Policy{Protocol: identity.ProtocolFeed, Accept: []identity.Role{identity.Edge, identity.Relay}},
		identity.Policy{Protocol: identity.ProtocolPeer, Accept: []identity.Role{identity.Voter}},
		identity.Policy{
			Protocol: identity.ProtocolJoin, Accept: []identity.Role{identity.Edge, identity.Relay, identity.Voter},
			Anonymous: true, Grace: identity.Grace,
		},
	)
	old := grant(identity.Edge, "old")
	old.Now = start.Add(-identity.Lifetime - identity.Grace + time.Minute)
	older := grant(identity.Edge, "older")
	older.Now = start.Add(-identity.Lifetime - identity.Grace - time.Minute)
	oldVoter := grant(identity.Voter, "oldvoter")
	oldVoter.Now = start.Add(-identity.Lifetime - time.Minute)
	early := grant(identity.Edge, "early") // issued while a clock was ahead
	early.Now = start.Add(12 * time.Hour)
	earlier := grant(identity.Edge, "earlier")
	earlier.Now = start.Add(identity.Grace + 2*time.Hour)
	earlyVoter := grant(identity.Voter, "earlyvoter")
	earlyVoter.Now = early.Now
	for _, test := range []struct {
		grant    identity.Grant
		protocol string
		ok       bool
	}{
		{grant(identity.Edge, "edge-1"), identity.ProtocolFeed, true},
		{grant(identity.Edge, "edge-1"), identity.ProtocolPeer, false},
		{grant(identity.Edge, "edge-1"), identity.ProtocolJoin, true},
		{grant(identity.Voter, "n2"), identity.ProtocolFeed, false},
		{grant(identity.Voter, "n2"), identity.ProtocolPeer, true},
		{old, identity.ProtocolFeed, false},
		{old, identity.ProtocolJoin, true},
		{older, identity.ProtocolJoin, false},
		{oldVoter, identity.ProtocolJoin, false},
		{early, identity.ProtocolFeed, false},
		{early, identity.ProtocolJoin, true},
		{earlier, identity.ProtocolJoin, false},
		{earlyVoter, identity.ProtocolJoin, false},
	} {
		greeting, err := dial(join(t, a, test.grant, clock.Now), g.address, test.protocol, identity.Voter)
		if want := test.protocol + " greets " + string(test.grant.ID.Role) + " " + test.grant.ID.Node; test.ok && (greeting != want || err != nil) {
			t.Errorf("%s: greeting %q, want %q, error %v", want, greeting, want, err)
		} else if !test.ok && err == nil {
			t.Errorf("%s was accepted: %q", want, greeting)
		}
	}
	token, err := identity.NewToken("c1", a.Pin())
	if err != nil {
		t.Fatal(err)
	}
	c, err := tls.Dial("tcp", g.address, identity.JoinTLS(token, clock.Now))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	if greeting, err := hear(c); greeting != "suodi-join/1 greets nobody" || err != nil {
		t.Errorf("greeting of a joining node: %q, error %v", greeting, err)
	}
	for name, other := range map[string]*identity.Authority{"another authority": newAuthority(t, "c1"), "another cluster": newAuthority(t, "c2")} {
		token, err := identity.NewToken(other.Cluster(), other.Pin())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := tls.Dial("tcp", g.address, identity.JoinTLS(token, clock.Now)); !errors.Is(err, identity.ErrUntrusted) {
			t.Errorf("a token of %s: %v", name, err)
		}
	}
	if token, err = identity.NewToken("c2", a.Pin()); err != nil {
		t.Fatal(err)
	}
	if _, err := tls.Dial("tcp", g.address, identity.JoinTLS(token, clock.Now)); !errors.Is(err, identity.ErrWrongCluster) {
		t.Errorf("a token with our pin and another cluster: %v", err)
	}
}

// Revoking closes the connections of the revoked node only.
func TestClusterRevokeCutsConnections(t *testing.T) {
	a, clock := newAuthority(t, "c1"), newClock()
	server := join(t, a, grant(identity.Voter, "n1"), clock.Now)
	g := greet(t, server, identity.Policy{Protocol: identity.ProtocolFeed, Accept: []identity.Role{identity.Edge}})
	connect := func(keys *identity.Keys) *identity.Conn {
		c, err := keys.Dial(t.Context(), g.address, identity.ProtocolFeed, identity.Voter)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		if _, err := hear(c); err != nil {
			t.Fatal(err)
		}
		return c
	}
	good, bad := join(t, a, grant(identity.Edge, "good"), clock.Now), join(t, a, grant(identity.Edge, "bad"), clock.Now)
	stays, goes := connect(good), connect(bad)
	server.Revoke([]identity.Revocation{{Serial: bad.Serial()}})
	if _, err := hear(goes); err == nil {
		t.Error("a revoked edge still receives data")
	}
	_ = stays.SetReadDeadline(time.Now().Add(20 * time.Millisecond))
	if _, err := stays.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the other edge was cut off: %v", err)
	}
	if _, err := dial(bad, g.address, identity.ProtocolFeed, identity.Voter); err == nil {
		t.Error("a revoked edge reconnected")
	} else if !strings.Contains(err.Error(), "edge \"bad\" of cluster c1; its certificate "+bad.Serial()) {
		t.Errorf("error at a refused edge: %q", err)
	}
	refused, err := bad.Dial(t.Context(), g.address, identity.ProtocolFeed, identity.Voter)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = refused.Close() })
	for err == nil { // until the connection's end has arrived
		_, err = refused.Write([]byte("hello"))
	}
	if !strings.Contains(err.Error(), "may have been revoked") {
		t.Errorf("error at a refused edge that writes first: %q", err)
	}
	server.Revoke(nil)
	if _, err := dial(bad, g.address, identity.ProtocolFeed, identity.Voter); err != nil {
		t.Errorf("after an empty revocation list: %v", err)
	}
}

// An address with silent connections uses up only its own limit.
func TestClusterSilentAddress(t *testing.T) {
	a, clock := newAuthority(t, "c1"), newClock()
	g := greet(t, join(t, a, grant(identity.Voter, "n1"), clock.Now), identity.Policy{Protocol: identity.ProtocolFeed, Accept: []identity.Role{identity.Edge}})
	edge := join(t, a, grant(identity.Edge, "edge-1"), clock.Now)
	const silent = 300
	refused := make(chan struct{}, silent)
	for range silent {
		c, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}).DialContext(t.Context(), "tcp", g.address)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = c.Close() }()
		go func() {
			_, _ = c.Read(make([]byte, 1)) // until it is closed
			refused <- struct{}{}
		}()
	}
	if _, err := dial(edge, g.address, identity.ProtocolFeed, identity.Voter); err != nil {
		t.Error(err)
	}
	select {
	case <-refused: // which one depends on the machine
	case <-time.After(time.Minute):
		t.Errorf("none of %d silent connections is refused", silent)
	}
	if len(refused) == silent-1 {
		t.Error("all silent connections are refused")
	}
}

// A silent connection does not delay Close.
func TestClusterListenerClosesUnderHandshakes(t *testing.T) {
	a, clock := newAuthority(t, "c1"), newClock()
	g := greet(t, join(t, a, grant(identity.Voter, "n1"), clock.Now), identity.Policy{Protocol: identity.ProtocolFeed, Accept: []identity.Role{identity.Edge}})
	for range 8 {
		c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", g.address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
	}
	if _, err := dial(join(t, a, grant(identity.Edge, "edge-1"), clock.Now), g.address, identity.ProtocolFeed, identity.Voter); err != nil {
		t.Error(err)
	}
}
