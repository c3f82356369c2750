package edge_test

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/edge"
	"suodi/edge/cert"
)

// TestClusterStall stalls connections in every way a client can: each must time
// out, and other visitors must not be affected.
func TestClusterStall(t *testing.T) { bothWays(t, testStall) }

func testStall(t *testing.T, openSite siteOpener) {
	dir := t.TempDir()
	server := openSite(t, func(c *edge.Config) {
		c.TLS, c.Certificates = "127.0.0.1:0", []cert.Pair{certificate(t, dir)}
		c.ReadTimeout, c.WriteTimeout, c.IdleTimeout = 200*time.Millisecond, 200*time.Millisecond, 200*time.Millisecond
	})
	head := "GET /guarded HTTP/1.1\r\nHost: " + siteDomain + "\r\n"
	plain := func(t *testing.T) net.Conn { return dial(t, server.Address()) }
	silent := func(t *testing.T) net.Conn { return dial(t, server.TLSAddress()) }
	secure := func(t *testing.T) (conn net.Conn) { // a busy machine may be late with a handshake
		await.Until(t, "a handshake in time", func() bool {
			c := tls.Client(dial(t, server.TLSAddress()), &tls.Config{ServerName: siteDomain, InsecureSkipVerify: true})
			conn = c
			return c.Handshake() == nil
		})
		return conn
	}
	for _, test := range []struct {
		name string
		open func(*testing.T) net.Conn
		sent string
	}{
		{"nothing is sent", plain, ""},
		{"half a head", plain, head},
		{"half a line", plain, "GET /gu"},
		{"a missing body", plain, head + "Content-Length: 9\r\n\r\n"},
		{"an incomplete chunk", plain, head + "Transfer-Encoding: chunked\r\n\r\n5\r\nab"},
		{"between requests", plain, head + "\r\n"},
		{"no handshake", silent, ""},
		{"half a hello", silent, "\x16\x03\x01\x02\x00\x01\x00"},
		{"nothing after the handshake", secure, ""},
		{"half a head over TLS", secure, head},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			conn := test.open(t)
			_, _ = io.WriteString(conn, test.sent) // fails if the connection has timed out already
			check(t, conn.SetReadDeadline(time.Now().Add(patience)))
			if _, err := io.Copy(io.Discard, conn); errors.Is(err, os.ErrDeadlineExceeded) {
				t.Error("the connection is still open")
			}
		})
	}
	t.Run("answers that nobody reads", func(t *testing.T) {
		t.Parallel()
		conn := dial(t, server.Address())
		check(t, conn.SetWriteDeadline(time.Now().Add(patience)))
		requests := strings.Repeat(head+"User-Agent: MicroMessenger/8.0\r\n\r\n", 1000)
		for {
			if _, err := io.WriteString(conn, requests); errors.Is(err, os.ErrDeadlineExceeded) {
				t.Fatal("the connection is still open")
			} else if err != nil {
				return // the edge closed the connection
			}
		}
	})
	t.Run("another visitor", func(t *testing.T) {
		t.Parallel()
		client := &http.Client{
			Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true},
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		}
		for range 20 {
			await.Until(t, "a visit in time", func() bool {
				send(t, plain(t), head) // one more stalled connection per attempt
				response, err := client.Get("http://" + server.Address() + "/plain")
				return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusFound
			})
		}
	})
}

func send(t *testing.T, conn net.Conn, text string) {
	t.Helper()
	_, err := io.WriteString(conn, text)
	check(t, err)
}
