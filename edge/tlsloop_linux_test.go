package edge_test

import (
	"crypto/tls"
	"io"
	"net/http"
	"runtime"
	"strings"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/edge"
	"suodi/edge/cert"
)

// countServing returns how many connections the HTTP servers of the whole process have, so a test that calls it must
// not be parallel.
func countServing() int {
	stacks := make([]byte, 16<<20)
	return strings.Count(string(stacks[:runtime.Stack(stacks, true)]), "fasthttp.(*Server).serveConnCounted(")
}

// A TLS connection has a goroutine only while the HTTP server answers what its loop has left.
func TestClusterTLSOnLoop(t *testing.T) {
	server := openSite(t, func(c *edge.Config) {
		c.IOUring, c.TLS, c.Certificates = edge.IOUringOn, "127.0.0.1:0", []cert.Pair{certificate(t, t.TempDir())}
	})
	others := countServing()
	conn := tls.Client(dial(t, server.TLSAddress()), &tls.Config{InsecureSkipVerify: true})
	check(t, conn.HandshakeContext(t.Context()))
	if countServing() > others {
		t.Error("the handshake has a goroutine")
	}
	for _, header := range []string{"Accept: */*", "Connection: unusual", "Connection: unusual", "Accept: */*"} {
		if r := ask(t, conn, "/plain", header); r.StatusCode != http.StatusFound {
			t.Errorf("a visit with %s gets %d", header, r.StatusCode)
		}
		await.Until(t, "the connection is back on its loop", func() bool { return countServing() <= others })
	}
}

func TestClusterFailedHandshakes(t *testing.T) {
	bothWays(t, func(t *testing.T, openSite siteOpener) {
		for reason, test := range map[string]struct {
			sent    string
			timeout time.Duration
		}{
			"malformed": {"GET / HTTP/1.1\r\n\r\n", patience},
			"timeout":   {"\x16\x03", 200 * time.Millisecond},
		} {
			server := openSite(t, func(c *edge.Config) {
				c.TLS, c.Certificates = "127.0.0.1:0", []cert.Pair{certificate(t, t.TempDir())}
				c.ReadTimeout = test.timeout
			})
			conn := dial(t, server.TLSAddress())
			_, _ = io.WriteString(conn, test.sent) // On a slow machine the time may be over.
			awaitClose(conn)
			await.Until(t, "it is counted as "+reason, func() bool { return server.Unreadable(reason) == 1 })
		}
	})
}
