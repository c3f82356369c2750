package edge_test

import (
	"bufio"
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge"
	"suodi/edge/site"
)

func putPools(t *testing.T, server *edge.Server, pools ...*feedpb.Pool) {
	t.Helper()
	putOrigin(t, server, &feedpb.Origin{Url: pools[0].GetUrls()[0], Pools: pools})
}

func TestClusterOriginOfAPath(t *testing.T) {
	blog := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", "https://"+r.Host+"/blog/next")
		_, _ = io.WriteString(w, r.RequestURI+" "+r.Host+" "+r.Header.Get("X-Forwarded-Host"))
	}))
	defer blog.Close()
	shop := startOrigin(t, mirror)
	server := openInFront(t, openSite, shop)
	putOrigin(t, server, &feedpb.Origin{
		Url: shop, TlsName: "other.example",
		Ca: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: blog.Certificate().Raw})),
		Pools: []*feedpb.Pool{
			{Urls: []string{shop}},
			{Path: "/blog", Urls: []string{blog.URL}, Host: "example.com"},
			{Path: "/loop", Urls: []string{"http://" + server.Address()}, Host: "unknown.example"},
		},
	})
	got := sayOnce(t, server, headOf("GET /%62log/a", siteDomain))
	got.want(t, "the blog", http.StatusOK, "http://"+siteDomain+"/blog/next")
	if got.body != "/%62log/a example.com "+siteDomain {
		t.Errorf("the blog got %q", got.body)
	}
	sayOnce(t, server, headOf("GET /loop", siteDomain)).want(t, "a loop", http.StatusBadGateway, "")
	sayOnce(t, server, headOf("GET /blog/../a", siteDomain)).wantPassed(t, "GET /blog/../a")
	sayOnce(t, server, headOf("GET /blog/..;/a", siteDomain)).want(t, "an unclear path", http.StatusBadRequest, "")
	awaitMetric(t, server, `suodi_edge_origin_server_up{domain="go.example",path="/blog",server="`+blog.URL+`"} 1`)
	await.Until(t, "the loop is reported", func() bool { return strings.Contains(troubleOf(server), "leads back") })

	putOrigin(t, server, nil)
	if strings.Contains(scrape(t, server), `origin_requests_total{domain="go.example"`) {
		t.Error("a removed site has metrics")
	}
}

func TestClusterSignInStaysWithItsServer(t *testing.T) {
	one, other := startOrigin(t, new(signingIn).serve), startOrigin(t, new(signingIn).serve)
	server := openInFront(t, openSite, one)
	putPools(t, server, &feedpb.Pool{Urls: []string{one, other}})
	mara := newBrowser(t, server, "HTTP")
	if status := mara.signIn(t, http.MethodGet, signIns[0]); status != http.StatusOK {
		t.Errorf("the sign-in ends with %d", status)
	}
	for range 3 {
		putPools(t, server, &feedpb.Pool{Urls: []string{other, one}})
		mara.get(t, "/me").want(t, "her next request", http.StatusOK, "")
		newBrowser(t, server, "HTTP").expectSignedOut(t)
	}
}

// lateConn returns from each write only after the answer has arrived, as on a busy machine.
type lateConn struct{ *net.TCPConn }

func (c lateConn) Write(p []byte) (int, error) {
	defer time.Sleep(120 * time.Millisecond)
	return c.TCPConn.Write(p)
}

func TestClusterSignInOutlastsALateSender(t *testing.T) {
	t.Parallel()
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return lateConn{conn.(*net.TCPConn)}, nil
	}
	server := openInFront(t, withOrigins(site.Config{Dial: dial}), startOrigin(t, new(signingIn).serve))
	mara := newBrowser(t, server, "HTTP")
	mara.do(t, "POST", "/me", "a=1", "Authorization: NTLM hello").want(t, "the challenge", http.StatusUnauthorized, "")
	mara.do(t, "POST", "/me", "a=1", "Authorization: NTLM mara").want(t, "her response", http.StatusOK, "")
}

// crossedConn calls a function before each write.
type crossedConn struct {
	*net.TCPConn
	beforeWrite func()
}

func (c *crossedConn) Write(p []byte) (int, error) {
	c.beforeWrite()
	return c.TCPConn.Write(p)
}

func dialCrossed(beforeWrite func()) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &crossedConn{conn.(*net.TCPConn), beforeWrite}, nil
	}
}

// A POST on a kept connection is sent again only if the origin had closed that before it arrived.
func TestClusterOriginGetsAPostOnce(t *testing.T) {
	var kept atomic.Pointer[net.Conn]
	var crosses atomic.Bool
	var posts atomic.Int64
	url := startScripted(t, func(conn net.Conn, request *http.Request) bool {
		if request.Method == http.MethodPost {
			posts.Add(1)
		}
		if request.URL.Path != "/half-read" {
			_, _ = io.Copy(io.Discard, request.Body)
		}
		if request.URL.Path == "/reset" {
			_ = conn.(*net.TCPConn).SetLinger(0)
		}
		if request.URL.Path != "/cart" {
			return request.Method == http.MethodHead && write(conn, headOK+"Connection: close\r\n\r\n")
		}
		kept.Store(&conn)
		return write(conn, answerOK)
	})
	cross := func() {
		if crosses.Swap(false) {
			_ = (*kept.Load()).Close()
		}
	}
	b := newBrowser(t, openInFront(t, withOrigins(site.Config{Dial: dialCrossed(cross)}), url), "HTTP")
	for path, want := range map[string]int{"/cart": 200, "/read": 502, "/half-read": 502, "/reset": 502} {
		for _, body := range []string{"", "a=1", strings.Repeat("a", 20_000)} {
			b.get(t, "/cart").want(t, "a page", http.StatusOK, "")
			crosses.Store(path == "/cart")
			b.do(t, "POST", path, body).want(t, path, want, "")
			if got := posts.Swap(0); got != 1 {
				t.Errorf("%s with %d bytes: the origin got it %d times", path, len(body), got)
			}
		}
	}
}

// The body is still on its way from the visitor when the edge sees the connection end.
func TestClusterCrossedPostWaitsForItsBody(t *testing.T) {
	var kept atomic.Pointer[net.Conn]
	var crosses atomic.Bool
	url := startScripted(t, func(conn net.Conn, request *http.Request) bool {
		kept.Store(&conn)
		body, _ := io.ReadAll(request.Body)
		return write(conn, fmt.Sprintf("%sContent-Length: %d\r\n\r\n%s", headOK, len(body), body))
	})
	rest, upload := io.Pipe()
	server := openInFront(t, withOrigins(site.Config{Dial: dialCrossed(func() {
		if crosses.Swap(false) {
			_ = (*kept.Load()).Close()
			time.AfterFunc(150*time.Millisecond, func() {
				_, _ = io.WriteString(upload, "1")
				_ = upload.Close()
			})
		}
	})}), url)
	b := newBrowser(t, server, "HTTP2")
	b.get(t, "/cart").want(t, "a page", http.StatusOK, "")
	crosses.Store(true)
	request := b.request(t, "POST", "/cart", rest)
	request.ContentLength = 1
	if got := b.begin(t, request).whole(t); got.status != http.StatusOK || got.body != "1" {
		t.Errorf("status %d, %.100q", got.status, got.body)
	}
}

func TestClusterOriginAnnouncesItsIdleTime(t *testing.T) {
	closed := make(chan struct{})
	url := startScripted(t, func(conn net.Conn, _ *http.Request) bool {
		write(conn, headOK+"Keep-Alive: timeout=1\r\nContent-Length: 0\r\n\r\n")
		awaitClose(conn)
		close(closed)
		return false
	})
	server := openInFront(t, openSite, url)
	putOrigin(t, server, &feedpb.Origin{Url: url, IdleSeconds: 3600})
	askOnce(t, server, "/page")
	select {
	case <-closed:
	case <-time.After(patience):
		t.Error("the connection is kept")
	}
}

func TestClusterOriginsHeadersStayWithIt(t *testing.T) {
	const hops = "Connection: close, X-Hop\r\nX-Hop: secret\r\nKeep-Alive: secret\r\nX-Powered-By: secret\r\n"
	url := startScripted(t, func(conn net.Conn, _ *http.Request) bool {
		write(conn, "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n"+hops+"\r\n"+
			headOK+hops+"Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nX-Powered-By: secret\r\n\r\n")
		return false
	})
	server := openInFront(t, openSite, url)
	putOrigin(t, server, &feedpb.Origin{Url: url, DroppedHeaders: []string{"X-Powered-By"}})
	conn := dial(t, server.Address())
	check(t, conn.SetDeadline(time.Now().Add(patience)))
	write(conn, headOf("GET /page", siteDomain, "Connection: close"))
	got, err := io.ReadAll(conn)
	check(t, err)
	if strings.Contains(string(got), "secret") || !strings.Contains(string(got), "Link: </a>") {
		t.Errorf("the visitor got\n%s", got)
	}
	newBrowser(t, server, "HTTP2").get(t, "/page").want(t, "over HTTP/2", http.StatusOK, "")
}

func TestClusterOriginLearnsWhatAProxySays(t *testing.T) {
	url := startOrigin(t, mirror)
	request := headOf("GET /who", siteDomain, "X-Forwarded-Proto: HTTPS , http", "X-Forwarded-User: mara",
		"X_Forwarded_User: forged", "X-Forwarded-For: forged, [2001:db8::1],, 127.0.0.1")
	trust := func(c *edge.Config) { c.Proxies = loopback }
	got := sayOnce(t, openInFront(t, openSite, url, trust), request).body
	for _, want := range []string{
		"X-Forwarded-Proto: https", "X-Forwarded-User: mara", "X-Forwarded-For: 2001:db8::1",
	} {
		if !strings.Contains(got, want+"\r\n") || strings.Contains(got, "forged") {
			t.Errorf("the origin got\n%s\nwant %s", got, want)
		}
	}
	if got := sayOnce(t, openInFront(t, openSite, url), request).body; strings.Contains(got, "mara") {
		t.Errorf("from a visitor the origin got\n%s", got)
	}
}

func TestClusterStuckOriginLeavesRoomForOthers(t *testing.T) {
	const other = "other.example"
	littleMemory := withOrigins(site.Config{Memory: func() int64 { return 30 * 256 << 10 }})
	server := openInFront(t, littleMemory, startScripted(t, endless))
	domain := marshal(t, &feedpb.Domain{Name: other, Origin: &feedpb.Origin{Url: startOrigin(t, mirror)}})
	change(t, server, &feedpb.Entry{Bucket: feed.BucketDomains, Key: []byte(other), Value: domain})
	admitted := 0
	for range 40 {
		conn := dial(t, server.Address())
		got := say(t, conn, bufio.NewReader(conn), headOf("GET /download", siteDomain))
		if got.StatusCode == http.StatusOK {
			admitted++
		} else if got.StatusCode != http.StatusServiceUnavailable || !got.Close {
			t.Errorf("status %d, with %v", got.StatusCode, got.Header)
		}
	}
	if admitted != 21 {
		t.Errorf("%d downloads have begun", admitted)
	}
	sayOnce(t, server, headOf("GET /page", other)).wantPassed(t, "GET /page")
	sayOnce(t, server, headOf("GET /plain", siteDomain)).want(t, "a link", http.StatusFound, destination)
}
