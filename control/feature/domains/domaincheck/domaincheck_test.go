package domaincheck_test

import (
	"net"
	"net/netip"
	"testing"

	"suodi/control/feature/domains/domaincheck"
)

// A domain that is an IP address is not looked up.
func TestDNSOfAddress(t *testing.T) {
	t.Parallel()
	found, check := domaincheck.DNS(t.Context(), "[::1]")
	if check.Result != domaincheck.Skipped || len(found) != 1 || found[0] != netip.IPv6Loopback() {
		t.Errorf("found %v: %+v", found, check)
	}
}

// Domains without https or without public addresses are not connected to.
func TestClusterCertificateSkipped(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	host, private := listener.Addr().String(), []netip.Addr{netip.MustParseAddr("127.0.0.1")}
	for _, test := range []struct {
		name, baseURL string
		addresses     []netip.Addr
		detail        string
	}{
		{"http", "http://" + host, private, "the domain's short links begin with http://"},
		{"no address", "https://" + host, nil, "there is no address to connect to"},
		{"private address", "https://" + host, private, "127.0.0.1 is not a public address"},
	} {
		check := domaincheck.Certificate(t.Context(), test.baseURL, test.addresses)
		if check.Result != domaincheck.Skipped || check.Detail != test.detail {
			t.Errorf("%s: got %+v, want it skipped: %s", test.name, check, test.detail)
		}
	}
}
