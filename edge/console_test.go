package edge_test

import (
	"bufio"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	proxyproto "github.com/pires/go-proxyproto"
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/sealing"
	"suodi/edge"
)

// Closing an edge waits for console responses in flight, but not for the idle
// connections that open pages hold.
func TestClusterCloseWithConsoleOpen(t *testing.T) {
	bothWays(t, func(t *testing.T, openSite siteOpener) {
		requested, proceed := make(chan struct{}), make(chan struct{})
		finish := sync.OnceFunc(func() { close(proceed) })
		defer finish() // or a failed test would wait for the response
		api := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/slow": // a download that pauses between two parts
				_, _ = io.WriteString(w, "part 1\n")
				_ = http.NewResponseController(w).Flush() // the test sees the response
				close(requested)
				<-proceed
				_, _ = io.WriteString(w, "part 2\n")
			case "/events":
				w.Header().Set("Content-Type", "text/event-stream")
				_ = http.NewResponseController(w).Flush() // as above
				<-r.Context().Done()
			}
		}))
		api.Listener = &proxyproto.Listener{Listener: api.Listener}
		api.Start()
		t.Cleanup(api.Close)

		server := openSite(t, func(c *edge.Config) { c.TLS, c.Console = "127.0.0.1:0", api.Listener.Addr().String() })
		key := sealing.NewKey()
		sendSealingKey(server, key)
		entry, shown := managed(t, key, time.Hour), &feedpb.ManagedCertificate{}
		check(t, proto.Unmarshal(entry.GetValue(), shown))
		shown.Console = true
		entry.Value = marshal(t, shown)
		change(t, server, entry)
		open := func() net.Conn {
			return tls.Client(dial(t, server.TLSAddress()), &tls.Config{ServerName: siteDomain, InsecureSkipVerify: true})
		}
		page, slow := open(), open()
		if r := ask(t, page, "/"); r.StatusCode != http.StatusOK {
			t.Fatalf("the console answers %d", r.StatusCode)
		}
		answered := make(chan error, 1)
		go func() {
			r, err := exchange(slow, "/slow")
			if err == nil && r.StatusCode != http.StatusOK {
				err = fmt.Errorf("status %d", r.StatusCode)
			}
			answered <- err
		}()
		select {
		case <-requested:
		case err := <-answered:
			t.Fatalf("the API gets no request: %v", err)
		}
		events := open()
		_, err := io.WriteString(events, "GET /events HTTP/1.1\r\nHost: "+siteDomain+"\r\n\r\n")
		check(t, err)
		check(t, events.SetReadDeadline(time.Now().Add(patience)))
		stream, err := http.ReadResponse(bufio.NewReader(events), nil)
		check(t, err)
		closed := make(chan error, 1)
		go func() { closed <- server.Close() }()
		check(t, page.SetReadDeadline(time.Now().Add(patience)))
		if _, err := page.Read(make([]byte, 1)); err == nil || isTimeout(err) {
			t.Errorf("the page's connection stays open: %v", err)
		}
		if _, err := io.Copy(io.Discard, stream.Body); isTimeout(err) {
			t.Errorf("the event stream continues: %v", err)
		}
		_ = stream.Body.Close() // it was cut off
		finish()
		if err := <-answered; err != nil {
			t.Errorf("the response in flight: %v", err)
		}
		_, _ = io.Copy(io.Discard, slow) // until it is closed
		if err := <-closed; err != nil {
			t.Errorf("close: %v", err)
		}
	})
}

func isTimeout(err error) bool {
	var network net.Error
	return errors.As(err, &network) && network.Timeout()
}
