package dial_test

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"testing"

	"suodi/control/lib/dial"
)

func TestPublic(t *testing.T) {
	for address, want := range map[string]bool{
		"1.1.1.1": true, "2606:4700::1111": true, "::ffff:1.1.1.1": true,
		"127.0.0.1": false, "10.0.0.1": false, "172.16.3.4": false, "192.168.1.1": false, "169.254.169.254": false, "100.64.0.1": false,
		"0.0.0.0": false, "0.1.2.3": false, "224.0.0.1": false, "255.255.255.255": false, "198.18.0.1": false,
		"::": false, "::1": false, "::ffff:127.0.0.1": false, "::ffff:169.254.169.254": false, "::127.0.0.1": false, "64:ff9b::7f00:1": false, "2002:7f00:1::": false,
		"fe80::1": false, "fd00:ec2::254": false, "ff02::1": false, "fec0::1": false,
	} {
		if got := dial.Public(netip.MustParseAddr(address)); got != want {
			t.Errorf("%s: %v", address, got)
		}
	}
}

// names is a Resolver with fixed addresses.
type names map[string][]string

func (n names) LookupNetIP(_ context.Context, _, host string) (all []netip.Addr, err error) {
	for _, a := range n[host] {
		all = append(all, netip.MustParseAddr(a))
	}
	return all, nil
}

func TestClusterForbidden(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	resolver := names{"inside.example": {"127.0.0.1"}, "mixed.example": {"1.1.1.1", "10.0.0.1"}, "none.example": nil}
	for _, host := range []string{"inside.example", "mixed.example", "127.0.0.1", "[::ffff:127.0.0.1]"} {
		_, err := dial.New(dial.Config{Resolver: resolver}).DialContext(t.Context(), "tcp", host+":"+port)
		if !errors.Is(err, dial.ErrForbidden) {
			t.Errorf("%s: %v", host, err)
		}
	}
	if _, err := dial.New(dial.Config{Resolver: resolver}).DialContext(t.Context(), "tcp", "none.example:80"); err == nil {
		t.Error("a name without addresses is dialled")
	}
	allowed := dial.New(dial.Config{Resolver: resolver, Allow: func(a netip.AddrPort) bool { return a.String() == listener.Addr().String() }})
	conn, err := allowed.DialContext(t.Context(), "tcp", "inside.example:"+port)
	if err != nil {
		t.Fatal(err)
	}
	_ = conn.Close()
}
