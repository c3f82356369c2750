package edge_test

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"net/netip"
	"net/textproto"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge"
	"suodi/edge/cert"
)

// loopback is where the tests' origins are.
var loopback = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}

// shortDomain has no origin.
const shortDomain = "short.example"

// openInFront starts an edge with TLS whose domain has an origin at a URL.
func openInFront(t *testing.T, open siteOpener, url string, changes ...func(*edge.Config)) *edge.Server {
	t.Helper()
	server := open(t, func(c *edge.Config) {
		c.TLS, c.Certificates = "127.0.0.1:0", []cert.Pair{certificate(t, t.TempDir())}
		c.PrivateOrigins = loopback
		for _, change := range changes {
			change(c)
		}
	})
	putOrigin(t, server, &feedpb.Origin{Url: url})
	short := marshal(t, &feedpb.Domain{Name: shortDomain, BaseUrl: "https://" + shortDomain})
	change(t, server, &feedpb.Entry{Bucket: feed.BucketDomains, Key: []byte(shortDomain), Value: short})
	return server
}

func putOrigin(tb testing.TB, server *edge.Server, origin *feedpb.Origin) {
	tb.Helper()
	putDomain(tb, server, func(d *feedpb.Domain) { d.Origin = origin })
}

// startOrigin starts a server, and returns its URL.
func startOrigin(t *testing.T, handler http.HandlerFunc) string {
	t.Helper()
	origin := httptest.NewServer(handler)
	t.Cleanup(func() {
		origin.CloseClientConnections()
		origin.Close()
	})
	return origin.URL
}

// mirror answers with the request line, the headers and the body that it got.
func mirror(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	_, _ = fmt.Fprintf(w, "%s %s\r\nHost: %s\r\n", r.Method, r.RequestURI, r.Host)
	_ = r.Header.Write(w)
	_, _ = fmt.Fprintf(w, "\r\n%s", body)
}

// browser asks an edge for the site over one protocol.
type browser struct {
	*http.Transport
	scheme string
	major  int
}

// newBrowser returns a browser for "HTTP", "HTTPS" or "HTTP2".
func newBrowser(t *testing.T, server *edge.Server, protocol string) browser {
	t.Helper()
	b, address := browser{scheme: "https", major: 1}, server.TLSAddress()
	switch protocol {
	case "HTTP":
		b.scheme, address = "http", server.Address()
	case "HTTP2":
		b.major = 2
	}
	b.Transport = &http.Transport{
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, network, address)
		},
		TLSClientConfig:       &tls.Config{InsecureSkipVerify: true},
		ForceAttemptHTTP2:     b.major == 2,
		DisableCompression:    true,
		ExpectContinueTimeout: patience,
	}
	t.Cleanup(b.CloseIdleConnections)
	return b
}

// everyProtocol runs a test with a browser for each protocol.
func everyProtocol(t *testing.T, server *edge.Server, test func(t *testing.T, b browser)) {
	t.Helper()
	for _, protocol := range []string{"HTTP", "HTTPS", "HTTP2"} {
		t.Run(protocol, func(t *testing.T) { test(t, newBrowser(t, server, protocol)) })
	}
}

// request returns a request with headers as lines of text.
func (b browser) request(t *testing.T, method, target string, body io.Reader, headers ...string) *http.Request {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	request, err := http.NewRequestWithContext(ctx, method, b.scheme+"://"+siteDomain+target, body)
	check(t, err)
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		request.Header.Add(name, value)
	}
	return request
}

// begun is a response whose body is closed when the test ends.
type begun struct{ *http.Response }

// begin sends a request, and returns when the head of the response has arrived.
func (b browser) begin(t *testing.T, request *http.Request) begun {
	t.Helper()
	response, err := b.RoundTrip(request)
	check(t, err)
	t.Cleanup(func() { _ = response.Body.Close() })
	if response.ProtoMajor != b.major {
		t.Fatalf("the protocol is %s", response.Proto)
	}
	return begun{response}
}

// whole reads the rest of a response.
func (r begun) whole(t *testing.T) fetched {
	t.Helper()
	body, err := io.ReadAll(r.Body)
	check(t, err)
	return fetched{status: r.StatusCode, location: r.Header.Get("Location"), header: r.Header, body: string(body)}
}

func (b browser) do(t *testing.T, method, target, body string, headers ...string) fetched {
	t.Helper()
	return b.begin(t, b.request(t, method, target, strings.NewReader(body), headers...)).whole(t)
}

func (b browser) get(t *testing.T, target string, headers ...string) fetched {
	t.Helper()
	return b.do(t, http.MethodGet, target, "", headers...)
}

// wantPassed checks that mirror has answered a request line.
func (f fetched) wantPassed(t *testing.T, line string) {
	t.Helper()
	if f.status != http.StatusOK || !strings.HasPrefix(f.body, line+"\r\n") {
		t.Errorf("%s: status %d, %.200q", line, f.status, f.body)
	}
}

// say sends text on a connection, and reads one response.
func say(t *testing.T, conn net.Conn, reader *bufio.Reader, text string) begun {
	t.Helper()
	check(t, conn.SetDeadline(time.Now().Add(patience)))
	_, err := io.WriteString(conn, text)
	check(t, err)
	response, err := http.ReadResponse(reader, nil)
	check(t, err)
	t.Cleanup(func() {
		_ = conn.Close() // else closing the body would wait for its end
		_ = response.Body.Close()
	})
	return begun{response}
}

// headOf returns the head of a request for a host.
func headOf(line, host string, headers ...string) string {
	return line + " HTTP/1.1\r\nHost: " + host + "\r\n" + strings.Join(append(headers, ""), "\r\n") + "\r\n"
}

// sayOnce sends text on a new connection.
func sayOnce(t *testing.T, server *edge.Server, text string) fetched {
	t.Helper()
	conn := dial(t, server.Address())
	defer func() { _ = conn.Close() }()
	return say(t, conn, bufio.NewReader(conn), text).whole(t)
}

func TestClusterOriginGetsWhatNoLinkAnswers(t *testing.T) {
	bothWays(t, func(t *testing.T, open siteOpener) {
		server := openInFront(t, open, startOrigin(t, mirror))
		putLink(t, server, "locked", withPassword("a"))
		everyProtocol(t, server, func(t *testing.T, b browser) {
			b.get(t, "/plain").want(t, "a link", http.StatusFound, destination)
			for _, method := range []string{"GET", "POST", "PUT", "DELETE", "OPTIONS", "PROPFIND"} {
				got := b.do(t, method, "/cart?item=7", "a=b")
				got.wantPassed(t, method+" /cart?item=7")
				if !strings.HasSuffix(got.body, "\r\n\r\na=b") {
					t.Errorf("%s: the origin got %q", method, got.body)
				}
			}
			b.get(t, "/plain").want(t, "a link afterwards", http.StatusFound, destination)
			const form = "Content-Type: application/x-www-form-urlencoded"
			b.do(t, "POST", "/locked", "password=a", form).want(t, "a password", http.StatusSeeOther, destination)
		})
		metrics := scrape(t, server)
		for _, want := range []string{
			`suodi_edge_visits_total{answer="passed"} 18`,
			`suodi_edge_origin_requests_total{domain="go.example",result="2xx"} 18`,
			`suodi_edge_origin_seconds_count{domain="go.example"} 18`,
		} {
			if !strings.Contains(metrics, want+"\n") {
				t.Errorf("the metrics lack %s", want)
			}
		}
	})
}

func TestClusterOriginGetsTargetsAsSent(t *testing.T) {
	server := openInFront(t, openSite, startOrigin(t, mirror))
	for _, target := range []string{
		"/a%2Fb//c/../d%2f?x=%zz;y&b=1", "//a//b%2F", "/a|b{c}%2Fd", "/a?", "/%41%e4", "/%00", "/春节?节=春",
	} {
		sayOnce(t, server, headOf("GET "+target, siteDomain)).wantPassed(t, "GET "+target)
	}
	sayOnce(t, server, headOf("GET //a|b%2Fd", siteDomain)).wantPassed(t, "GET //a%7Cb%2Fd")
	sayOnce(t, server, headOf("GET http://"+siteDomain+"?a", shortDomain)).wantPassed(t, "GET /?a")
	sayOnce(t, server, headOf("GET http://"+shortDomain+"/a", siteDomain)).want(t, "another host", 404, "")
	sayOnce(t, server, headOf("CONNECT "+siteDomain+":443", siteDomain)).want(t, "a tunnel", 405, "")
	sayOnce(t, server, headOf("OPTIONS *", siteDomain)).want(t, "no path", 400, "")
}

func TestClusterForwardedHeadersAreOurs(t *testing.T) {
	forged := []string{
		"X-Forwarded-For: 203.0.113.9", "X-Forwarded-Proto: https", "X-Forwarded-Host: forged.example",
		"X-Forwarded-Prefix: /forged", "Forwarded: for=forged", "X-Real-IP: forged", "X_Forwarded_For: forged",
		"X-Original-URL: /forged", "Proxy: http://forged.example", "Connection: X-Hop, X-Forwarded-Host, Upgrade",
		"X-Hop: forged", "Upgrade: forged",
	}
	url := startOrigin(t, mirror)
	for name, c := range map[string]struct {
		proxies             []netip.Prefix
		host                string
		client, proto, asks string
	}{
		"a visitor":       {nil, "GO.example:8080", "127.0.0.1", "http", "GO.example:8080"},
		"a trusted proxy": {loopback, siteDomain, "203.0.113.9", "https", siteDomain},
		"an unknown host": {nil, "forged.example", "127.0.0.1", "http", siteDomain},
		"a forged port":   {nil, siteDomain + ":forged", "127.0.0.1", "http", siteDomain},
	} {
		server := openInFront(t, openSite, url, func(config *edge.Config) { config.Proxies = c.proxies })
		got := sayOnce(t, server, headOf("GET /who", c.host, forged...)).body
		for _, want := range []string{
			"X-Forwarded-For: " + c.client, "X-Real-Ip: " + c.client, "X-Forwarded-Proto: " + c.proto,
			"X-Forwarded-Host: " + c.asks, "Host: " + c.asks,
		} {
			if !strings.Contains(got, "\n"+want+"\r\n") || strings.Contains(got, "forged") {
				t.Errorf("%s: the origin got\n%s\nwant %s", name, got, want)
			}
		}
	}
}

// A load balancer sends requests for all domains on one connection, which may be older than the origin.
func TestClusterConnectionMovesToSite(t *testing.T) {
	bothWays(t, func(t *testing.T, open siteOpener) {
		url := startOrigin(t, mirror)
		server := openInFront(t, open, url)
		secured := tls.Client(dial(t, server.TLSAddress()), &tls.Config{InsecureSkipVerify: true})
		for _, conn := range []net.Conn{dial(t, server.Address()), secured} {
			reader := bufio.NewReader(conn)
			putOrigin(t, server, nil)
			say(t, conn, reader, headOf("GET /page", siteDomain)).whole(t).want(t, "before", 404, "")
			putOrigin(t, server, &feedpb.Origin{Url: url})
			say(t, conn, reader, headOf("GET /page", shortDomain)).whole(t).want(t, "another domain", 404, "")
			request := headOf("GET /page", siteDomain)
			_, err := io.WriteString(conn, request[:len("GET /page HTTP/1.1\r\nHo")])
			check(t, err)
			askOnce(t, server, "/plain") // so that the rest arrives by itself
			say(t, conn, reader, request[len("GET /page HTTP/1.1\r\nHo"):]).whole(t).wantPassed(t, "GET /page")
			say(t, conn, reader, headOf("GET /page", shortDomain)).whole(t).want(t, "another again", 404, "")
		}
	})
}

func TestClusterOriginBehindProxyProtocol(t *testing.T) {
	bothWays(t, func(t *testing.T, open siteOpener) {
		server := openInFront(t, open, startOrigin(t, mirror), func(c *edge.Config) {
			c.Proxies, c.ProxyProtocol = loopback, true
		})
		got := sayOnce(t, server, "PROXY TCP4 203.0.113.9 127.0.0.1 1 80\r\n"+headOf("GET /who", siteDomain))
		if !strings.Contains(got.body, "X-Forwarded-For: 203.0.113.9\r\n") {
			t.Errorf("the origin got\n%s", got.body)
		}
	})
}

func TestClusterOnlySitesGetHTTP2(t *testing.T) {
	server := openInFront(t, openSite, startOrigin(t, mirror))
	sessions := tls.NewLRUClientSessionCache(2)
	for name, want := range map[string]string{siteDomain: "h2", shortDomain: "http/1.1"} {
		conn := tls.Client(dial(t, server.TLSAddress()), &tls.Config{
			ServerName: name, InsecureSkipVerify: true, NextProtos: []string{"h2", "http/1.1"},
		})
		check(t, conn.HandshakeContext(t.Context()))
		if got := conn.ConnectionState().NegotiatedProtocol; got != want {
			t.Errorf("%s speaks %q", name, got)
		}
	}
	for _, resumes := range []bool{false, true} {
		b := newBrowser(t, server, "HTTP2")
		b.TLSClientConfig.ClientSessionCache = sessions
		if got := b.begin(t, b.request(t, "GET", "/", nil)).TLS.DidResume; got != resumes {
			t.Errorf("resumed: %t", got)
		}
	}
}

// Each side sends its second piece only when the other has its first: nothing waits for a whole body.
func TestClusterBodiesAreStreamed(t *testing.T) {
	url := startOrigin(t, func(w http.ResponseWriter, r *http.Request) {
		controller := http.NewResponseController(w)
		_ = controller.EnableFullDuplex()
		w.Header().Set("Content-Type", "text/event-stream")
		w.Header().Set("Trailer", "X-Sum")
		for lines := bufio.NewScanner(r.Body); lines.Scan(); {
			_, _ = fmt.Fprintf(w, "data: %s\n", lines.Text())
			_ = controller.Flush()
		}
		w.Header().Set("X-Sum", "2")
	})
	bothWays(t, func(t *testing.T, open siteOpener) {
		everyProtocol(t, openInFront(t, open, url), func(t *testing.T, b browser) {
			rest, upload := io.Pipe()
			response := b.begin(t, b.request(t, "POST", "/events", io.MultiReader(strings.NewReader("1\n"), rest)))
			first := make([]byte, len("data: 1\n"))
			_, err := io.ReadFull(response.Body, first)
			check(t, err)
			_, err = io.WriteString(upload, "2\n")
			check(t, err)
			check(t, upload.Close())
			if got := string(first) + response.whole(t).body; got != "data: 1\ndata: 2\n" {
				t.Errorf("got %q", got)
			}
			if response.Trailer.Get("X-Sum") != "2" {
				t.Errorf("the trailer is %v", response.Trailer)
			}
		})
	})
}

// untouched is a body that must not be sent.
type untouched struct{ t *testing.T }

func (u untouched) Read([]byte) (int, error) {
	u.t.Error("the body is sent")
	return 0, io.ErrUnexpectedEOF
}

func TestClusterAnswersArriveUnchanged(t *testing.T) {
	large := bytes.Repeat([]byte("0123456789"), 500_000)
	server := openInFront(t, openSite, startOrigin(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/large":
			http.ServeContent(w, r, "large", time.Time{}, bytes.NewReader(large))
		case "/hints":
			w.Header().Set("Link", "</a.css>; rel=preload")
			w.WriteHeader(http.StatusEarlyHints)
			w.Header()["Content-Type"] = nil
			w.Header()["Set-Cookie"] = []string{"a=1; Path=/x", "a=2; Path=/y"}
			_, _ = io.WriteString(w, "<html>")
		case "/full":
			w.WriteHeader(http.StatusRequestEntityTooLarge)
		default:
			mirror(w, r)
		}
	}))
	everyProtocol(t, server, func(t *testing.T, b browser) {
		if got := b.get(t, "/large"); got.body != string(large) {
			t.Errorf("%d bytes of %d", len(got.body), len(large))
		}
		if got := b.get(t, "/large", "Range: bytes=2-4"); got.status != http.StatusPartialContent || got.body != "234" {
			t.Errorf("a range: %d %q", got.status, got.body)
		}
		if got := b.do(t, "HEAD", "/large", ""); got.header.Get("Content-Length") != "5000000" {
			t.Errorf("HEAD: %v", got.header)
		}
		got := b.do(t, "PUT", "/up", string(large), "Expect: 100-continue")
		if !strings.HasSuffix(got.body, string(large)) {
			t.Errorf("an upload: status %d, %d bytes", got.status, len(got.body))
		}
		wantHints(t, b)
	})
	b := newBrowser(t, server, "HTTP")
	refused := b.request(t, "PUT", "/full", untouched{t}, "Expect: 100-continue")
	refused.ContentLength = 1 << 30
	b.begin(t, refused).whole(t).want(t, "an upload that the origin refuses", http.StatusRequestEntityTooLarge, "")
}

func wantHints(t *testing.T, b browser) {
	t.Helper()
	var hints []string
	request := b.request(t, "GET", "/hints", nil)
	got := b.begin(t, request.WithContext(httptrace.WithClientTrace(request.Context(), &httptrace.ClientTrace{
		Got1xxResponse: func(status int, header textproto.MIMEHeader) error {
			hints = append(hints, fmt.Sprint(status, " ", header.Get("Link")))
			return nil
		},
	}))).whole(t)
	if !slices.Equal(hints, []string{"103 </a.css>; rel=preload"}) {
		t.Errorf("the hints are %q", hints)
	}
	if len(got.header["Set-Cookie"]) != 2 || got.header["Content-Type"] != nil {
		t.Errorf("the headers are %v", got.header)
	}
}

// echoSocket accepts a WebSocket, and sends back the bytes that it gets.
func echoSocket(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Upgrade") != "websocket" {
		mirror(w, r)
		return
	}
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		panic(err)
	}
	defer func() { _ = conn.Close() }()
	_, _ = io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
	_, _ = io.Copy(conn, buffered.Reader)
}

// openSocket opens a WebSocket on a connection, and returns a function that checks its echo.
func openSocket(t *testing.T, conn net.Conn) (echoes func()) {
	t.Helper()
	reader := bufio.NewReader(conn)
	opened := say(t, conn, reader, headOf("GET /socket", siteDomain, "Connection: Upgrade", "Upgrade: websocket"))
	if opened.StatusCode != http.StatusSwitchingProtocols {
		t.Fatalf("status %d", opened.StatusCode)
	}
	return func() {
		t.Helper()
		_, err := io.WriteString(conn, "ping\n")
		check(t, err)
		if got, err := reader.ReadString('\n'); got != "ping\n" {
			t.Fatalf("the echo is %q, %v", got, err)
		}
	}
}

func TestClusterWebSocket(t *testing.T) {
	bothWays(t, func(t *testing.T, open siteOpener) {
		server := openInFront(t, open, startOrigin(t, echoSocket))
		secured := tls.Client(dial(t, server.TLSAddress()), &tls.Config{InsecureSkipVerify: true})
		for _, conn := range []net.Conn{dial(t, server.Address()), secured} {
			echoes := openSocket(t, conn)
			echoes()
			echoes()
			check(t, conn.Close())
		}
		awaitMetric(t, server, `suodi_edge_origin_requests_total{domain="go.example",result="1xx"} 2`)
		awaitMetric(t, server, "suodi_edge_connections 0")
	})
}

func TestClusterOriginOverTLS(t *testing.T) {
	origin := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, r.TLS.ServerName+" "+r.Host)
	}))
	defer origin.Close()
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: origin.Certificate().Raw}))
	server := openInFront(t, openSite, origin.URL)
	b := newBrowser(t, server, "HTTP")
	b.get(t, "/").want(t, "an unknown authority", http.StatusBadGateway, "")
	putOrigin(t, server, &feedpb.Origin{Url: origin.URL, Ca: ca, TlsName: "other.example"})
	b.get(t, "/").want(t, "another name", http.StatusBadGateway, "")
	putOrigin(t, server, &feedpb.Origin{Url: origin.URL, Ca: ca, TlsName: "example.com"})
	for range 5 {
		if got := b.get(t, "/"); got.body != "example.com "+siteDomain {
			t.Errorf("status %d, %.100q", got.status, got.body)
		}
		putDomain(t, server, func(d *feedpb.Domain) { // the same origin keeps its connections
			d.Origin = &feedpb.Origin{Url: origin.URL, Ca: ca, TlsName: "example.com"}
		})
	}
	awaitMetric(t, server, `suodi_edge_origin_connections_total{domain="go.example"} 3`)
}

func TestClusterDomainHeaders(t *testing.T) {
	const hsts = "max-age=31536000"
	url := startOrigin(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Strict-Transport-Security", "max-age=1")
		w.Header().Set("Vary", "Cookie")
	})
	bothWays(t, func(t *testing.T, open siteOpener) {
		server := openInFront(t, open, url)
		putDomain(t, server, func(d *feedpb.Domain) {
			d.Origin = &feedpb.Origin{Url: url}
			d.Headers = []*feedpb.Header{
				{Name: "strict-transport-security", Value: hsts},
				{Name: "Vary", Value: "Origin"},
				{Name: "Server", Value: "shop"},
			}
		})
		everyProtocol(t, server, func(t *testing.T, b browser) {
			for _, target := range []string{"/plain", "/paused", "/page", "/plain"} {
				got := b.get(t, target).header
				if !slices.Equal(got["Strict-Transport-Security"], []string{hsts}) ||
					!slices.Equal(got["Server"], []string{"shop"}) {
					t.Errorf("%s has %v", target, got)
				}
			}
			if got := b.get(t, "/page").header["Vary"]; !slices.Equal(got, []string{"Cookie", "Origin"}) {
				t.Errorf("Vary is %q", got)
			}
		})
	})
}

func TestClusterPassedRequestsAreLoggedNotClicked(t *testing.T) {
	file := filepath.Join(t.TempDir(), "access.log")
	server := openInFront(t, openSite, startOrigin(t, http.NotFound), func(c *edge.Config) { c.AccessLog = file })
	askOnce(t, server, "/page", "User-Agent: "+agent(t, "chrome-android"))
	lines := accessLines(t, server, file)
	if len(lines) != 1 || lines[0]["answer"] != "passed" || lines[0]["status"] != float64(http.StatusNotFound) {
		t.Errorf("the log has %v", lines)
	}
	if clicks := server.ClicksCollected(); clicks != 0 {
		t.Errorf("%d clicks", clicks)
	}
}

// awaitMetric waits until the metrics have a line.
func awaitMetric(t *testing.T, server *edge.Server, line string) {
	t.Helper()
	await.Until(t, line, func() bool { return strings.Contains(scrape(t, server), "\n"+line+"\n") })
}
