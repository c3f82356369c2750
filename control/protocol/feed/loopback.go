package feed

import (
	"fmt"
	"net"
	"net/netip"
)

// CheckLoopback refuses an address, "host:port", that is not on the loopback
// interface: without encryption and authentication, no traffic may leave this
// machine. Both control nodes and edges enforce it.
func CheckLoopback(address string) error {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return fmt.Errorf("%q: must be host:port", address)
	}
	if ip, err := netip.ParseAddr(host); host == "localhost" || err == nil && ip.IsLoopback() {
		return nil
	}
	return fmt.Errorf("%q is not a loopback address: without TLS only 127.0.0.1, [::1] and localhost are allowed", address)
}
