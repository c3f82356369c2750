package edge_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge"
	"suodi/edge/cert"
	"suodi/edge/site"
)

// startScripted starts an origin that gives each request, with its connection, to a script, and returns its URL. The
// connection is closed unless the script keeps it.
func startScripted(t *testing.T, script func(conn net.Conn, request *http.Request) (keep bool)) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	var serving sync.WaitGroup
	serve := func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		defer context.AfterFunc(t.Context(), func() { _ = conn.Close() })()
		for reader := bufio.NewReader(conn); ; {
			request, err := http.ReadRequest(reader)
			if err != nil || !script(conn, request) {
				return
			}
		}
	}
	serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			serving.Go(func() { serve(conn) })
		}
	})
	t.Cleanup(func() {
		check(t, listener.Close())
		serving.Wait()
	})
	return "http://" + listener.Addr().String()
}

// write writes to a connection that the edge may have closed.
func write(conn net.Conn, text string) (isOpen bool) {
	_, err := io.WriteString(conn, text)
	return err == nil
}

// awaitClose returns when the edge has closed a connection.
func awaitClose(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) }

func result(name string, count int) string {
	return fmt.Sprintf(`suodi_edge_origin_requests_total{domain="go.example",result="%s"} %d`, name, count)
}

// withOrigins returns an opener for edges with other settings for origins.
func withOrigins(origins site.Config) siteOpener {
	return func(t *testing.T, change func(*edge.Config)) *edge.Server {
		t.Helper()
		config := patient(edge.Config{
			Dir: t.TempDir(), Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Upstream: []string{"127.0.0.1:1"},
		})
		change(&config)
		server, err := edge.OpenWithOrigins(config, origins)
		check(t, err)
		t.Cleanup(func() { check(t, server.Close()) })
		feedSite(t, server)
		return server
	}
}

// troubleOf returns what the list of edges says about one.
func troubleOf(server *edge.Server) string {
	_, _, _, trouble := server.Replica().(feed.Counter).Counts()
	return trouble
}

const (
	headOK      = "HTTP/1.1 200 OK\r\n"
	headChunked = headOK + "Transfer-Encoding: chunked\r\n\r\n"
	answerOK    = headOK + "Content-Length: 2\r\n\r\nok"
)

// Requests with and without a body take different ways to an origin.
var bothMethods = map[string]string{"GET": "", "POST": "a=b"}

// writeHugeHead reports whether 100 MB of headers were read.
func writeHugeHead(conn net.Conn) bool {
	megabyte := strings.Repeat("X: "+strings.Repeat("x", 1019)+"\r\n", 1024)
	isOpen := write(conn, headOK)
	for i := 0; i < 100 && isOpen; i++ {
		isOpen = write(conn, megabyte)
	}
	return isOpen
}

func TestClusterBadOriginGives502(t *testing.T) {
	answers := map[string]string{
		"/nothing":     "",
		"/garbage":     "\x16\x03\x01 secret garbage\r\n\r\n",
		"/half-a-head": headOK + "Content-Le",
		"/two-lengths": headOK + "Content-Length: 2\r\nContent-Length: 3\r\n\r\nok",
		"/a-coding":    headOK + "Transfer-Encoding: secret\r\n\r\nok",
		"/status-0":    "HTTP/1.1 000 None\r\nContent-Length: 0\r\n\r\n",
		"/unasked-101": "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: secret\r\n\r\n",
	}
	var wholeHeads atomic.Int64
	url := startScripted(t, func(conn net.Conn, request *http.Request) bool {
		_, _ = io.Copy(io.Discard, request.Body)
		if request.URL.Path == "/" {
			return write(conn, answerOK)
		}
		if request.URL.Path != "/100-MB" {
			write(conn, answers[request.URL.Path])
			return false
		}
		if writeHugeHead(conn) {
			wholeHeads.Add(1)
		}
		return false
	})
	server := openInFront(t, openSite, url)
	paths := []string{"/100-MB"}
	for path := range answers {
		paths = append(paths, path)
	}
	everyProtocol(t, server, func(t *testing.T, b browser) {
		for _, path := range paths {
			for method, body := range bothMethods {
				got := b.do(t, method, path, body)
				isPlain := strings.Contains(got.body, "not answering") && !strings.Contains(got.body, "secret")
				if got.status != http.StatusBadGateway || !isPlain {
					t.Errorf("%s %s: status %d, %.100q", method, path, got.status, got.body)
				}
			}
		}
		b.get(t, "/plain").want(t, "a link", http.StatusFound, destination)
	})
	awaitMetric(t, server, result("bad_answer", 3*2*len(paths)))
	if wholeHeads.Load() > 0 || !strings.HasPrefix(troubleOf(server), "the origin of go.example fails: ") {
		t.Errorf("100 MB of headers were read %d times; the edge reports %q", wholeHeads.Load(), troubleOf(server))
	}
	askOnce(t, server, "/")
	await.Until(t, "the trouble is over", func() bool { return troubleOf(server) == "" })
}

func TestClusterCutOffBodyNeverLooksWhole(t *testing.T) {
	answers := map[string]string{
		"/length":    headOK + "Content-Length: 10\r\n\r\nhalf",
		"/large":     headOK + "Content-Length: 200000\r\n\r\n" + strings.Repeat("x", 100_000),
		"/chunks":    headChunked + "4\r\nhalf\r\n",
		"/bad-chunk": headChunked + "4\r\nhalf\r\nzz\r\n",
	}
	server := openInFront(t, openSite, startScripted(t, func(conn net.Conn, request *http.Request) bool {
		_, _ = io.Copy(io.Discard, request.Body)
		write(conn, answers[request.URL.Path])
		return false
	}))
	for _, protocol := range []string{"HTTP", "HTTPS", "HTTP2"} {
		for path := range answers {
			for method, body := range bothMethods {
				b := newBrowser(t, server, protocol)
				response, err := b.RoundTrip(b.request(t, method, path, strings.NewReader(body)))
				if err == nil {
					_, err = io.ReadAll(response.Body)
					_ = response.Body.Close()
				}
				if err == nil {
					t.Errorf("%s %s over %s looks whole", method, path, protocol)
				}
			}
		}
	}
	awaitMetric(t, server, result("cut_off", 3*2*len(answers)))
}

func TestClusterSlowOriginGives504(t *testing.T) {
	url := startScripted(t, func(conn net.Conn, request *http.Request) bool {
		if request.URL.Path == "/half" {
			write(conn, headChunked+"4\r\nhalf\r\n")
		}
		awaitClose(conn)
		return false
	})
	server := openInFront(t, openSite, url)
	putOrigin(t, server, &feedpb.Origin{Url: url, TimeoutSeconds: 1})
	t.Run("all", func(t *testing.T) {
		everyProtocol(t, server, func(t *testing.T, b browser) {
			t.Parallel()
			for method, body := range bothMethods {
				b.do(t, method, "/silent", body).want(t, method, http.StatusGatewayTimeout, "")
			}
			half := b.begin(t, b.request(t, "GET", "/half", nil))
			if _, err := io.ReadAll(half.Body); err == nil && half.StatusCode != http.StatusGatewayTimeout {
				t.Error("half an answer looks whole")
			}
			b.get(t, "/plain").want(t, "a link", http.StatusFound, destination)
		})
	})
	awaitMetric(t, server, result("timeout", 9))
}

func TestClusterOriginOutOfReach(t *testing.T) {
	var asked atomic.Int64
	url := startOrigin(t, func(http.ResponseWriter, *http.Request) { asked.Add(1) })
	elsewhere := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}
	for _, private := range [][]netip.Prefix{nil, elsewhere} {
		server := openInFront(t, openSite, url, func(c *edge.Config) { c.PrivateOrigins = private })
		b := newBrowser(t, server, "HTTP")
		for _, host := range []string{"127.0.0.1", "localhost", "[::ffff:127.0.0.1]"} {
			putOrigin(t, server, &feedpb.Origin{Url: strings.Replace(url, "127.0.0.1", host, 1)})
			for method, body := range bothMethods {
				b.do(t, method, "/", body).want(t, host, http.StatusBadGateway, "")
			}
		}
		awaitMetric(t, server, result("forbidden", 6))
		await.Until(t, "the way out", func() bool { return strings.Contains(troubleOf(server), "private-origins") })
	}
	if asked.Load() > 0 {
		t.Errorf("the origin got %d requests", asked.Load())
	}
}

func TestClusterDeadOrigin(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	// The accepted end of a connection keeps others from getting the port.
	dial(t, listener.Addr().String())
	held, err := listener.Accept()
	check(t, err)
	defer func() { _ = held.Close() }()
	check(t, listener.Close())

	server := openInFront(t, openSite, "http://"+listener.Addr().String())
	everyProtocol(t, server, func(t *testing.T, b browser) {
		got := b.get(t, "/page", "Accept-Language: zh")
		if got.status != http.StatusBadGateway || !strings.Contains(got.body, "网站暂时没有响应") {
			t.Errorf("status %d, %.100q", got.status, got.body)
		}
		b.get(t, "/plain").want(t, "a link", http.StatusFound, destination)
	})
	awaitMetric(t, server, result("unreachable", 3))
}

func TestClusterOriginLeadsBack(t *testing.T) {
	one, other := openInFront(t, openSite, "http://unused"), openInFront(t, openSite, "http://unused")
	putOrigin(t, one, &feedpb.Origin{Url: "http://" + other.Address()})
	putOrigin(t, other, &feedpb.Origin{Url: "http://" + one.Address()})
	newBrowser(t, one, "HTTP").get(t, "/page", "Connection: CDN-Loop").want(t, "a loop", http.StatusBadGateway, "")
	awaitMetric(t, other, result("loop", 1))
	await.Until(t, "the loop is reported", func() bool { return strings.Contains(troubleOf(other), "leads back") })
}

// An origin's bytes beyond its answer must not become the next visitor's answer, and a connection that it closes as
// it is used again costs no visitor theirs.
func TestClusterKeptConnectionsToOrigin(t *testing.T) {
	const forged = headOK + "Content-Length: 6\r\n\r\nforged"
	var used sync.Map
	late, sent := make(chan struct{}), make(chan struct{})
	server := openInFront(t, openSite, startScripted(t, func(conn net.Conn, request *http.Request) bool {
		_, isKept := used.Swap(conn, true)
		switch request.URL.Path {
		case "/more":
			return write(conn, answerOK+forged)
		case "/later":
			write(conn, answerOK)
			<-late
			defer close(sent)
			return write(conn, forged)
		case "/once":
			return !isKept && write(conn, answerOK)
		}
		return write(conn, answerOK)
	}))
	b := newBrowser(t, server, "HTTP")
	for _, path := range []string{"/", "/", "/", "/more", "/", "/later", "/", "/once", "/once"} {
		if got := b.get(t, path); got.body != "ok" {
			t.Errorf("%s: status %d, %.100q", path, got.status, got.body)
		}
		if path == "/later" {
			close(late)
			<-sent
		}
	}
	awaitMetric(t, server, `suodi_edge_origin_connections_total{domain="go.example"} 5`)
}

func TestClusterVisitorLeaves(t *testing.T) {
	arrived, closed := make(chan struct{}), make(chan struct{})
	url := startScripted(t, func(conn net.Conn, request *http.Request) bool {
		if request.URL.Path == "/events" {
			write(conn, headChunked+"4\r\nhalf\r\n")
		}
		arrived <- struct{}{}
		if _, err := io.ReadAll(request.Body); err == nil && request.URL.Path == "/upload" {
			t.Error("half an upload looks whole")
		}
		awaitClose(conn)
		closed <- struct{}{}
		return false
	})
	bothWays(t, func(t *testing.T, open siteOpener) {
		server := openInFront(t, open, url)
		putOrigin(t, server, &feedpb.Origin{Url: url, TimeoutSeconds: 3600})
		everyProtocol(t, server, func(t *testing.T, b browser) {
			for _, path := range []string{"/wait", "/events", "/upload"} {
				leaveAt(t, b, path, arrived)
				<-closed
			}
		})
		awaitMetric(t, server, "suodi_edge_origin_open_requests 0")
		if trouble := troubleOf(server); trouble != "" {
			t.Errorf("the origin is blamed: %s", trouble)
		}
	})
}

// leaveAt begins a request, and gives it up when it has arrived.
func leaveAt(t *testing.T, b browser, path string, arrived <-chan struct{}) {
	t.Helper()
	rest, upload := io.Pipe()
	request := b.request(t, "GET", path, nil)
	if path == "/upload" {
		request = b.request(t, "POST", path, io.MultiReader(strings.NewReader("half"), rest))
	}
	ctx, leave := context.WithCancel(request.Context())
	var visiting sync.WaitGroup
	visiting.Go(func() {
		if response, err := b.RoundTrip(request.WithContext(ctx)); err == nil {
			_, _ = io.Copy(io.Discard, response.Body)
			_ = response.Body.Close()
		}
	})
	<-arrived
	leave()
	upload.CloseWithError(errors.New("the visitor has left"))
	visiting.Wait()
}

// endless answers with a body that never ends.
func endless(conn net.Conn, request *http.Request) bool {
	if _, err := io.Copy(io.Discard, request.Body); err != nil {
		return false
	}
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetWriteBuffer(4 << 10) // a thousand of these must not fill the machine
	}
	for isOpen := write(conn, headOK+"Content-Length: 1000000000000\r\n\r\n"); isOpen; {
		_, err := conn.Write(piece)
		isOpen = err == nil
	}
	return false
}

var piece = make([]byte, 16<<10)

func TestClusterSilentVisitorIsDropped(t *testing.T) {
	impatient := withOrigins(site.Config{VisitorTimeout: 200 * time.Millisecond})
	server := openInFront(t, impatient, startScripted(t, endless))
	everyProtocol(t, server, func(t *testing.T, b browser) {
		// The head may not get through before the time is over.
		if response, err := b.RoundTrip(b.request(t, "GET", "/never-read", nil)); err == nil {
			defer func() { _ = response.Body.Close() }()
		}
		awaitMetric(t, server, "suodi_edge_origin_open_requests 0")
	})
	conn := dial(t, server.Address())
	say(t, conn, bufio.NewReader(conn), headOf("POST /never-sent", siteDomain, "Content-Length: 9")+"half").
		whole(t).want(t, "half an upload", http.StatusRequestTimeout, "")
	awaitMetric(t, server, result("visitor_left", 4))
}

// The origin answers, or gives up, while the visitor has yet to send most of a body that looks like requests.
func TestClusterUnwantedUploadEndsConnection(t *testing.T) {
	answers := map[string]string{
		"/refused": "HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n",
		"/cut-off": headChunked + "4\r\nhalf\r\nzz\r\n",
	}
	server := openInFront(t, openSite, startScripted(t, func(conn net.Conn, request *http.Request) bool {
		write(conn, answers[request.URL.Path])
		awaitClose(conn)
		return false
	}))
	for path := range answers {
		conn := dial(t, server.Address())
		check(t, conn.SetDeadline(time.Now().Add(patience)))
		write(conn, headOf("POST "+path, siteDomain, "Content-Length: 9999")+headOf("GET /plain", siteDomain))
		answered, err := io.ReadAll(conn)
		if isTimeout(err) || strings.Count(string(answered), "HTTP/1.1 ") > 1 {
			t.Errorf("%s: %q, %v", path, answered, err)
		}
	}
}

func TestClusterTooManyPassedRequests(t *testing.T) {
	server := openInFront(t, withOrigins(site.Config{MaxOpen: 2}), startScripted(t, endless))
	b := newBrowser(t, server, "HTTP2")
	for range 2 {
		b.begin(t, b.request(t, "GET", "/download", nil))
	}
	b.get(t, "/download").want(t, "one more", http.StatusServiceUnavailable, "")
	b.get(t, "/plain").want(t, "a link", http.StatusFound, destination)
}

func TestClusterThousandSlowDownloads(t *testing.T) {
	const downloads = 1000
	server := openInFront(t, openSite, startScripted(t, func(conn net.Conn, request *http.Request) bool {
		if request.URL.Path == "/page" {
			return write(conn, answerOK)
		}
		write(conn, headOK+"Content-Length: 1000000000\r\n\r\n")
		for range 16 {
			_, _ = conn.Write(piece)
		}
		awaitClose(conn)
		return false
	}))
	heap := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	before := heap()
	var conns []net.Conn
	for range downloads {
		conn := dial(t, server.Address())
		say(t, conn, bufio.NewReaderSize(conn, 256), headOf("GET /download", siteDomain))
		conns = append(conns, conn)
	}
	awaitMetric(t, server, "suodi_edge_origin_open_requests 1000")
	each := (heap() - before) / downloads
	t.Logf("%d KB for each download, with its visitor's and its origin's", each>>10)
	if each > 100<<10 { // each has been sent 256 KB
		t.Errorf("each download holds %d KB", each>>10)
	}
	link, page := askOnce(t, server, "/plain"), askOnce(t, server, "/page")
	if link.StatusCode != http.StatusFound || page.StatusCode != http.StatusOK {
		t.Errorf("meanwhile a link gets %d, and a page %d", link.StatusCode, page.StatusCode)
	}
	for _, conn := range conns {
		check(t, conn.Close())
	}
	awaitMetric(t, server, result("visitor_left", downloads))
	awaitMetric(t, server, "suodi_edge_connections 0")
}

// The old process has released all else, long after its time for visits, when the downloads go on.
func TestClusterTakeOverDuringTransfers(t *testing.T) {
	rest := make(chan struct{})
	url := startOrigin(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/download" {
			echoSocket(w, r)
			return
		}
		_, _ = io.WriteString(w, "first half, ")
		_ = http.NewResponseController(w).Flush()
		<-rest
		_, _ = io.WriteString(w, "second half")
	})
	var config edge.Config
	old := openInFront(t, openSite, url, func(c *edge.Config) {
		c.DrainTimeout, c.Certificates = time.Second, []cert.Pair{certificate(t, c.Dir)}
		config = *c
	})
	var downloads []begun
	for _, protocol := range []string{"HTTP", "HTTPS", "HTTP2"} {
		b := newBrowser(t, old, protocol)
		downloads = append(downloads, b.begin(t, b.request(t, "GET", "/download", nil)))
	}
	socket := tls.Client(dial(t, old.TLSAddress()), &tls.Config{InsecureSkipVerify: true})
	echoes := openSocket(t, socket)

	plane := newPlane(t, nil) // the new process waits for a feed
	config.Listen, config.TLS, config.Admin = old.Address(), old.TLSAddress(), old.AdminAddress()
	config.Upstream, config.TakeOver, config.DrainTimeout = []string{plane.address}, true, patience
	next, err := edge.Open(config)
	check(t, err)
	defer func() { check(t, next.Close()) }()
	<-old.HandedOver()
	old.ReleaseAll()
	retired := make(chan error)
	go func() { retired <- old.Retire(t.Context()) }()

	echoes()
	close(rest)
	for _, download := range downloads {
		if got := download.whole(t).body; got != "first half, second half" {
			t.Errorf("%s: got %q", download.Proto, got)
		}
	}
	echoes()
	check(t, socket.Close())
	check(t, <-retired)
}

func TestClusterCloseEndsTransfers(t *testing.T) {
	server := openInFront(t, openSite, startOrigin(t, echoSocket), func(c *edge.Config) {
		c.DrainTimeout = time.Second
	})
	socket := dial(t, server.Address())
	openSocket(t, socket)()
	check(t, server.Close())
	if _, err := socket.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("the WebSocket is not closed: %v", err)
	}
}
