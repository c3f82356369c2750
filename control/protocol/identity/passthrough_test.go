package identity_test

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/protocol/identity"
)

// deadAddress returns an address that refuses connections until the test ends: its port belongs to
// the client of an open connection.
func deadAddress(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c.LocalAddr().String()
}

// A client that asks a relay for a forwarded protocol talks to the voter behind
// it: each sees the other's certificate, and the relay's does not matter.
func TestClusterPassthrough(t *testing.T) {
	a, clock := newAuthority(t, "c1"), newClock()
	voter := join(t, a, grant(identity.Voter, "n1"), clock.Now)
	relay := join(t, a, grant(identity.Relay, "r1"), clock.Now)
	edge := join(t, a, grant(identity.Edge, "e1"), clock.Now)
	accept := []identity.Role{identity.Edge, identity.Relay}
	plane := greet(t, voter, identity.Policy{Protocol: identity.ProtocolJoin, Accept: accept}, identity.Policy{Protocol: identity.ProtocolFeed, Accept: accept})

	// One address is dead, one closes connections; the third answers.
	rude, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	hungUp := make(chan struct{})
	go func() {
		defer close(hungUp)
		if c, err := rude.Accept(); err == nil {
			_ = c.Close()
		}
		_ = rude.Close()
	}()
	between := greet(t, relay, identity.Policy{Protocol: identity.ProtocolFeed, Accept: accept},
		identity.Policy{Protocol: identity.ProtocolJoin, Pass: identity.Passthrough([]string{deadAddress(t), rude.Addr().String(), plane.address})})
	// A relay behind a relay forwards as well.
	last := greet(t, relay, identity.Policy{Protocol: identity.ProtocolJoin, Pass: identity.Passthrough([]string{between.address})})

	for _, address := range []string{between.address, last.address} {
		if got, err := dial(edge, address, identity.ProtocolJoin, identity.Voter); err != nil || got != "suodi-join/1 greets edge e1" {
			t.Errorf("through the relay: %q, %v", got, err)
		}
	}
	<-hungUp
	if got, err := dial(edge, between.address, identity.ProtocolFeed, identity.Relay); err != nil || got != "suodi-feed/1 greets edge e1" {
		t.Errorf("the relay itself: %q, %v", got, err)
	}
	if got, err := dial(edge, between.address, identity.ProtocolJoin, identity.Relay); !errors.Is(err, identity.ErrWrongRole) {
		t.Errorf("a voter is accepted as a relay: %q, %v", got, err)
	}
	if got, err := dial(edge, between.address, identity.ProtocolPeer, identity.Voter); err == nil {
		t.Errorf("the relay forwards another protocol: %q", got)
	}
	stranger := join(t, newAuthority(t, "c1"), grant(identity.Edge, "e1"), clock.Now)
	if got, err := careless(stranger, between.address, identity.ProtocolJoin); err == nil {
		t.Errorf("the voter accepts a node of another authority: %q", got)
	}
}

// When no server behind the relay answers, the client's connection is closed
// and the reason logged.
func TestClusterPassthroughToNobody(t *testing.T) {
	a, clock := newAuthority(t, "c1"), newClock()
	relay := join(t, a, grant(identity.Relay, "r1"), clock.Now)
	between := greet(t, relay, identity.Policy{Protocol: identity.ProtocolJoin, Pass: identity.Passthrough([]string{deadAddress(t)})})
	if got, err := dial(join(t, a, grant(identity.Edge, "e1"), clock.Now), between.address, identity.ProtocolJoin, identity.Voter); err == nil {
		t.Errorf("unexpected greeting: %q", got)
	}
	between.log.await(t, "cannot forward connection")
}

// A voter that answers but cannot help, such as one of another cluster, does
// not get every connection: a retry goes to the next one.
func TestClusterPassthroughTakesTurns(t *testing.T) {
	a, clock := newAuthority(t, "c1"), newClock()
	accept := []identity.Role{identity.Edge}
	lost := greet(t, join(t, newAuthority(t, "c2"), grant(identity.Voter, "n1"), clock.Now), identity.Policy{Protocol: identity.ProtocolJoin, Accept: accept})
	plane := greet(t, join(t, a, grant(identity.Voter, "n2"), clock.Now), identity.Policy{Protocol: identity.ProtocolJoin, Accept: accept})
	between := greet(t, join(t, a, grant(identity.Relay, "r1"), clock.Now),
		identity.Policy{Protocol: identity.ProtocolJoin, Pass: identity.Passthrough([]string{lost.address, plane.address})})
	edge := join(t, a, grant(identity.Edge, "e1"), clock.Now)
	for i, welcome := range []bool{false, true, false, true} {
		if got, err := dial(edge, between.address, identity.ProtocolJoin, identity.Voter); (err == nil) != welcome {
			t.Errorf("try %d: %q, %v", i, got, err)
		}
	}
}

// Relays that name each other as upstreams close connections that come back to
// them.
func TestClusterPassthroughInCircles(t *testing.T) {
	a, clock := newAuthority(t, "c1"), newClock()
	relay := join(t, a, grant(identity.Relay, "r1"), clock.Now)
	var passed atomic.Int32
	second := make(chan string, 1)
	onward := sync.OnceValue(func() func(context.Context, net.Conn, []byte) error { return identity.Passthrough([]string{<-second}) })
	first := greet(t, relay, identity.Policy{Protocol: identity.ProtocolJoin, Pass: func(ctx context.Context, from net.Conn, hello []byte) error {
		passed.Add(1)
		return onward()(ctx, from, hello)
	}})
	second <- greet(t, relay, identity.Policy{Protocol: identity.ProtocolJoin, Pass: identity.Passthrough([]string{first.address})}).address
	if got, err := dial(join(t, a, grant(identity.Edge, "e1"), clock.Now), first.address, identity.ProtocolJoin, identity.Voter); err == nil {
		t.Errorf("unexpected greeting: %q", got)
	}
	first.log.await(t, "relays have each other")
	if n := passed.Load(); n != 2 {
		t.Errorf("one connection was forwarded %d times; want 2", n)
	}
}

// A client that holds connections open without a certificate does not keep
// other addresses from joining, neither with a voter nor through a relay.
func TestClusterIdleStrangers(t *testing.T) {
	a, clock := newAuthority(t, "c1"), newClock()
	plane := greet(t, join(t, a, grant(identity.Voter, "n1"), clock.Now), identity.Policy{Protocol: identity.ProtocolJoin, Anonymous: true})
	between := greet(t, join(t, a, grant(identity.Relay, "r1"), clock.Now),
		identity.Policy{Protocol: identity.ProtocolJoin, Pass: identity.Passthrough([]string{plane.address})})
	connect := func(from, to string) (net.Conn, error) {
		return tls.DialWithDialer(&net.Dialer{Timeout: time.Minute, LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}, "tcp", to,
			&tls.Config{MinVersion: tls.VersionTLS13, NextProtos: []string{identity.ProtocolJoin}, InsecureSkipVerify: true}) // the server's identity does not matter here
	}
	for name, to := range map[string]*greeter{"relay": between, "voter": plane} {
		refused := 0
		for range 80 {
			idle, err := connect("127.0.0.2", to.address)
			if err == nil {
				t.Cleanup(func() { _ = idle.Close() })
				_, err = hear(idle)
			}
			if err != nil {
				refused++
			}
		}
		if refused == 0 || refused == 80 {
			t.Errorf("%s: %d of 80 connections from one address are refused", name, refused)
		}
		c, err := connect("127.0.0.1", to.address)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if got, err := hear(c); err != nil || got != "suodi-join/1 greets nobody" {
			t.Errorf("%s: %q, %v", name, got, err)
		}
		_ = c.Close()
	}
}
