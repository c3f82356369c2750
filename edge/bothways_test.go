package edge_test

import (
	"crypto/tls"
	"encoding/json"
	"io"
	"maps"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge"
	"suodi/edge/cert"
)

// streams are what clients send on one connection each. Some of it is answered on the loop that
// received it, some by another goroutine.
func streams() map[string]string {
	get := func(path string, headers ...string) string {
		return "GET " + path + " HTTP/1.1\r\nHost: " + siteDomain + "\r\n" + strings.Join(append(headers, ""), "\r\n") + "\r\n"
	}
	plain := get("/plain")
	all := map[string]string{
		"one":                 plain,
		"two at once":         plain + get("/permanent"),
		"of every kind":       plain + get("/ios") + get("/nowhere") + get("/") + get("/expired") + get("/fallback") + get("/favicon.ico") + get("/.well-known/x") + plain,
		"slow ones between":   plain + get("/locked") + plain + get("/numbered") + get("/card") + get("/twenty") + get("/forward?a=2") + get("/soon") + plain,
		"a preview":           get("/plain+") + plain,
		"a guide":             get("/guarded", "User-Agent: MicroMessenger") + plain,
		"a prefetch":          get("/plain", "Sec-Purpose: prefetch"),
		"an opt-out":          get("/.count-me-out") + get("/plain", "Cookie: suodi-uncounted=1") + get("/.count-me-in"),
		"an order":            plain + get("/.conversion?click=x") + get("/.conversion.js") + plain,
		"HTTP/1.0":            strings.Replace(plain, "1.1", "1.0", 1) + plain,
		"HTTP/1.0, kept":      "GET /plain HTTP/1.0\r\nHost: " + siteDomain + "\r\nConnection: keep-alive\r\n\r\n" + plain,
		"HTTP/2.0":            strings.Replace(plain, "1.1", "2.0", 1),
		"the last one":        plain + get("/plain", "Connection: close") + plain,
		"the last one, lower": get("/plain", "connection: Close"),
		"an upgrade":          get("/plain", "Connection: Upgrade", "Upgrade: h2c") + plain,
		"an expectation":      get("/plain", "Expect: 100-continue") + plain,
		"with a body":         get("/plain", "Content-Length: 4") + "abcd" + plain,
		"a length of 0":       get("/plain", "Content-Length: 0") + plain,
		"absolute form":       get("http://"+siteDomain+"/permanent") + get("HTTP://other.example/plain") + plain,
		"a URL in the path":   get("/http://other.example/plain") + get("//"+siteDomain+"/plain"),
		"another host":        "GET /plain HTTP/1.1\r\nHost: other.example:81\r\n\r\n" + plain,
		"a bad host":          "GET /plain HTTP/1.1\r\nHost: a b\r\n\r\n" + plain,
		"a bad port":          "GET /plain HTTP/1.1\r\nHost: " + siteDomain + ":x\r\n\r\n" + plain,
		"an IPv6 host":        "GET /plain HTTP/1.1\r\nHost: [::1\r\n\r\n" + plain,
		"a user in the host":  "GET /plain HTTP/1.1\r\nHost: a@" + siteDomain + "\r\n\r\n" + plain,
		"no host":             "GET /plain HTTP/1.1\r\n\r\n" + plain,
		"two hosts":           "GET /plain HTTP/1.1\r\nHost: a.example\r\nHost: b.example\r\n\r\n" + plain,
		"a control character": get("/pl\x01ain") + plain,
		"a bad escape":        get("/%zz") + get("/pl%61in"),
		"bare line feeds":     "GET /plain HTTP/1.1\nHost: " + siteDomain + "\n\n" + plain,
		"empty lines first":   "\r\n\r\n" + plain,
		"HEAD":                strings.Replace(plain, "GET", "HEAD", 1) + plain,
		"POST":                "POST /plain HTTP/1.1\r\nHost: " + siteDomain + "\r\nContent-Length: 3\r\n\r\na=b" + plain,
		"another method":      strings.Replace(plain, "GET", "BREW", 1) + plain,
		"garbage":             "garbage\r\n\r\n",
		"garbage afterwards":  plain + "garbage\r\n\r\n" + plain,
		"half a request":      plain + plain[:len(plain)-1],
		"a long head":         get("/plain", "X: "+strings.Repeat("x", 4000)) + plain,
		"too long a head":     plain + get("/plain", "X: "+strings.Repeat("x", 20_000)),
		"many":                strings.Repeat(plain+get("/nowhere"), 200),
		"nothing":             "",
	}
	for _, s := range smuggled {
		all["smuggled: "+s.name] = s.request + plain
	}
	return all
}

var (
	dates   = regexp.MustCompile(`Date: [^\r]*`)
	secrets = regexp.MustCompile(`(Expires=|expires=)[^;\r]*`)
	counted = regexp.MustCompile(`(?m)^suodi_edge_(visits|unreadable|filter|platform)[^ ]* .*$`)
)

// TestClusterBothWays sends the same to an edge whose loops answer visits and to one without
// io_uring: they answer, log and count alike.
func TestClusterBothWays(t *testing.T) {
	type outcome struct {
		answers map[string]string
		log     []string
		counts  []string
		clicks  uint64
	}
	sent := streams()
	var outcomes []outcome
	for _, way := range []string{edge.IOUringAuto, edge.IOUringOff} {
		file := filepath.Join(t.TempDir(), "access.log")
		server := openSite(t, func(c *edge.Config) { c.IOUring, c.AccessLog = way, file })
		newRichLinks(t, server)
		got := outcome{answers: map[string]string{}}
		for _, name := range slices.Sorted(maps.Keys(sent)) {
			got.answers[name] = converse(t, server, sent[name])
		}
		for _, name := range []string{"slow ones between", "garbage afterwards", "with a body"} {
			for at := range sent[name] {
				whole, pieces := got.answers[name], converse(t, server, sent[name][:at], sent[name][at:])
				if pieces != whole {
					t.Fatalf("io_uring %s: %s, split at byte %d, is answered\n%s\ninstead of\n%s", way, name, at, pieces, whole)
				}
			}
		}
		got.counts = counted.FindAllString(scrape(t, server), -1)
		check(t, server.Close())
		lines, err := os.ReadFile(file)
		check(t, err)
		for line := range strings.Lines(string(lines)) {
			var fields map[string]any
			check(t, json.Unmarshal([]byte(line), &fields))
			delete(fields, "time")
			delete(fields, "seconds")
			text, err := json.Marshal(fields)
			check(t, err)
			got.log = append(got.log, string(text))
		}
		slices.Sort(got.log) // that of other connections may come between
		got.clicks = server.ClicksCollected()
		outcomes = append(outcomes, got)
	}
	loop, other := outcomes[0], outcomes[1]
	for name := range sent {
		if loop.answers[name] != other.answers[name] {
			t.Errorf("%s is answered\n%s\ninstead of\n%s", name, loop.answers[name], other.answers[name])
		}
	}
	if len(other.log) < 1000 || !slices.Equal(loop.log, other.log) {
		t.Errorf("the access logs differ: %d lines and %d", len(loop.log), len(other.log))
	}
	if other.clicks < 1000 || loop.clicks != other.clicks {
		t.Errorf("%d clicks instead of %d", loop.clicks, other.clicks)
	}
	if len(other.counts) == 0 || !slices.Equal(loop.counts, other.counts) {
		t.Errorf("the metrics are\n%s\ninstead of\n%s", strings.Join(loop.counts, "\n"), strings.Join(other.counts, "\n"))
	}
}

// converse sends pieces on a new connection, each after the edge has received the last one, and
// returns all that the edge answers until it closes the connection.
func converse(t *testing.T, server *edge.Server, pieces ...string) string {
	t.Helper()
	conn, err := net.Dial("tcp", server.Address())
	check(t, err)
	defer func() { _ = conn.Close() }()
	check(t, conn.SetDeadline(time.Now().Add(patience)))
	for i, piece := range pieces {
		if i > 0 {
			// What is sent on another connection afterwards is answered later.
			askOnce(t, server, "/plain")
		}
		if _, err := io.WriteString(conn, piece); err != nil {
			break // the edge has closed the connection after an earlier piece
		}
	}
	_ = conn.(*net.TCPConn).CloseWrite()
	return readAnswers(conn)
}

// readAnswers returns all that an edge sends, without what differs from time to time.
func readAnswers(conn net.Conn) string {
	answer, _ := io.ReadAll(conn) // a reset after the answer is no difference
	return secrets.ReplaceAllString(dates.ReplaceAllString(string(answer), "Date: now"), "")
}

// Over TLS too, loops answer what the HTTP server answers.
func TestClusterBothWaysOverTLS(t *testing.T) {
	t.Parallel()
	answers := map[string]string{}
	for _, way := range []string{edge.IOUringOff, edge.IOUringAuto} {
		server := openSite(t, func(c *edge.Config) {
			c.IOUring, c.TLS, c.Certificates = way, "127.0.0.1:0", []cert.Pair{certificate(t, t.TempDir())}
		})
		newRichLinks(t, server)
		for name, stream := range streams() {
			conn := tls.Client(dial(t, server.TLSAddress()), &tls.Config{InsecureSkipVerify: true})
			check(t, conn.HandshakeContext(t.Context()))
			_, _ = io.WriteString(conn, stream) // The edge may close the connection after a part.
			_ = conn.CloseWrite()
			got := readAnswers(conn)
			if way == edge.IOUringOff {
				answers[name] = got
			} else if got != answers[name] {
				t.Errorf("%s is answered\n%s\ninstead of\n%s", name, got, answers[name])
			}
		}
	}
	if !strings.HasPrefix(answers["one"], "HTTP/1.1 302") {
		t.Errorf("a visit is answered %q", answers["one"])
	}
}

// netHTTPDiffers are the streams that net/http reads in another way than fasthttp, with the statuses at its door.
var netHTTPDiffers = map[string][]int{
	"too long a head":    {302, 302}, // sites have more cookies
	"HTTP/2.0":           {505},
	"HTTP/1.0, kept":     {302},
	"a bad escape":       {400},
	"a bad port":         {302, 302},
	"an IPv6 host":       {400, 302},
	"a user in the host": {400},

	"smuggled: a length in the trailer": {302},
	"smuggled: chunks in HTTP/1.0":      {302},
	"smuggled: an unknown coding":       {501},
	"smuggled: chunks twice":            {501},
}

// TestClusterThirdDoor sends the same to a domain without an origin through the door for sites, which has its
// connection after a request for a site: it answers like the others. Only its refusals of what it cannot read
// look different.
func TestClusterThirdDoor(t *testing.T) {
	const site = "shop.example"
	server := openSite(t, func(*edge.Config) {})
	newRichLinks(t, server)
	change(t, server, &feedpb.Entry{Bucket: feed.BucketDomains, Key: []byte(site), Value: marshal(t, &feedpb.Domain{
		Name: site, Origin: &feedpb.Origin{Url: "http://unused.example"}, RobotsTxt: "site",
	})})
	for name, stream := range streams() {
		want, _ := readReplies(t, converse(t, server, stream))
		got, _ := readReplies(t, converse(t, server, headOf("POST /robots.txt", site)+stream))
		got = got[1:]
		isRight := slices.EqualFunc(got, want, isSameReply)
		if statuses, differs := netHTTPDiffers[name]; differs {
			isRight = slices.Equal(statusesOf(got), statuses)
		}
		if !isRight {
			t.Errorf("%s is answered %v instead of %v", name, statusesOf(got), statusesOf(want))
		}
	}
}

func statusesOf(replies []fetched) (statuses []int) {
	for _, reply := range replies {
		statuses = append(statuses, reply.status)
	}
	return statuses
}

// isSameReply compares a reply of the door for sites with another door's.
func isSameReply(got, want fetched) bool {
	if got.header["Server"] == nil { // net/http has refused it
		return got.status == want.status
	}
	got.header.Del("Connection")
	want.header.Del("Connection")
	return got.status == want.status && got.body == want.body && maps.EqualFunc(got.header, want.header, slices.Equal)
}
