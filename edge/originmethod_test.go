package edge_test

import (
	"bytes"
	"crypto/tls"
	"io"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"suodi/edge"
)

// statusOverHTTP2 sends a request that no client library would, and returns the status of its answer.
func statusOverHTTP2(t *testing.T, server *edge.Server, method string) string {
	t.Helper()
	conn := tls.Client(dial(t, server.TLSAddress()), &tls.Config{
		ServerName: siteDomain, InsecureSkipVerify: true, NextProtos: []string{"h2"},
	})
	defer func() { _ = conn.Close() }()
	check(t, conn.SetDeadline(time.Now().Add(patience)))
	var head bytes.Buffer
	encoder := hpack.NewEncoder(&head)
	for name, value := range map[string]string{
		":method": method, ":scheme": "https", ":authority": siteDomain, ":path": "/page",
	} {
		check(t, encoder.WriteField(hpack.HeaderField{Name: name, Value: value}))
	}
	_, err := io.WriteString(conn, http2.ClientPreface)
	check(t, err)
	framer := http2.NewFramer(conn, conn)
	framer.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	check(t, framer.WriteSettings())
	check(t, framer.WriteHeaders(http2.HeadersFrameParam{
		StreamID: 1, BlockFragment: head.Bytes(), EndStream: true, EndHeaders: true,
	}))
	for {
		frame, err := framer.ReadFrame()
		check(t, err)
		if answered, isHead := frame.(*http2.MetaHeadersFrame); isHead {
			return answered.PseudoValue("status")
		}
	}
}

// HTTP/2 allows texts as a method that would give a request of HTTP/1.1 another target.
func TestClusterOriginGetsOnlyWellFormedMethods(t *testing.T) {
	t.Parallel()
	server := openInFront(t, openSite, startOrigin(t, mirror))
	for method, want := range map[string]string{
		"M-SEARCH": "200", "GET /admin?": "405", "GET\t/admin": "405", "GÉT": "405",
	} {
		if got := statusOverHTTP2(t, server, method); got != want {
			t.Errorf("%q: status %s, want %s", method, got, want)
		}
	}
}
