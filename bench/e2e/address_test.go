package e2e_test

import (
	"net"
	"strconv"
	"testing"

	"suodi/bench/peer"
)

// TestClusterFreeAddresses checks that no address is allocated twice, and that other processes cannot get them.
func TestClusterFreeAddresses(t *testing.T) {
	t.Parallel()
	addresses := make([]string, 101) // more than a block has
	to := make([]*string, len(addresses))
	for i := range addresses {
		to[i] = &addresses[i]
	}
	must(t, peer.FreeAddresses(to...))
	seen := map[string]bool{}
	for _, address := range addresses {
		if seen[address] {
			t.Errorf("%s is allocated twice", address)
		}
		seen[address] = true
		host, text, err := net.SplitHostPort(address)
		must(t, err)
		port, err := strconv.Atoi(text)
		must(t, err)
		if l, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port/100*100))); err == nil {
			t.Errorf("%s is not reserved", address)
			must(t, l.Close())
		}
	}
}
