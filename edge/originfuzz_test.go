package edge_test

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge"
	"suodi/edge/site"
)

// received is a whole request, as one side has read it.
type received struct {
	method, target string
	header         http.Header
	body           string
}

// strictOrigin is an origin in memory that takes only requests about which no two servers can disagree.
type strictOrigin struct {
	mu     sync.Mutex
	whole  []received
	faults []error
}

// newFrontedSite returns an offline edge in front of a strictOrigin.
func newFrontedSite(tb testing.TB) (*edge.Server, *strictOrigin) {
	tb.Helper()
	origin := &strictOrigin{}
	server, err := edge.OfflineWithOrigins(patient(edge.Config{Dir: tb.TempDir()}), site.Config{Dial: origin.dial})
	check(tb, err)
	tb.Cleanup(func() { check(tb, server.Close()) })
	feedSite(tb, server)
	putOrigin(tb, server, &feedpb.Origin{Url: "http://origin.example"})
	return server, origin
}

func (o *strictOrigin) dial(context.Context, string, string) (net.Conn, error) {
	edgeEnd, originEnd := net.Pipe()
	go o.serve(originEnd) // it ends with the edge's end
	return edgeEnd, nil
}

func (o *strictOrigin) serve(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	for reader := bufio.NewReader(conn); ; {
		request, err := readStrictly(reader, conn)
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return
		}
		o.mu.Lock()
		if err != nil {
			o.faults = append(o.faults, err)
		} else {
			o.whole = append(o.whole, request)
		}
		o.mu.Unlock()
		if err != nil || !write(conn, headOK+"Content-Length: 0\r\n\r\n") {
			return
		}
	}
}

// take returns what has arrived since it was last called.
func (o *strictOrigin) take() (whole []received, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	whole, err = o.whole, errors.Join(o.faults...)
	o.whole, o.faults = nil, nil
	return whole, err
}

const token = "[-!#$%&'*+.^_`|~0-9A-Za-z]+"

var (
	strictRequestLine = regexp.MustCompile(`^(` + token + `) (/[^\x00-\x20\x7f]*) HTTP/1\.1\r\n$`)
	strictField       = regexp.MustCompile(`^(` + token + `): ([^\x00-\x08\x0a-\x1f\x7f]*)\r\n$`)
)

// readStrictly reads a request without net/http's parser.
func readStrictly(reader *bufio.Reader, conn net.Conn) (request received, err error) {
	line, err := reader.ReadString('\n')
	parts := strictRequestLine.FindStringSubmatch(line)
	if err != nil {
		return request, err
	}
	if parts == nil {
		return request, fmt.Errorf("the request line is %q", line)
	}
	request = received{method: parts[1], target: parts[2], header: http.Header{}}
	for {
		line, err = reader.ReadString('\n')
		if err != nil {
			return request, err
		}
		if line == "\r\n" {
			break
		}
		parts = strictField.FindStringSubmatch(line)
		if parts == nil {
			return request, fmt.Errorf("a header is %q", line)
		}
		request.header.Add(parts[1], parts[2])
	}
	hasBody := request.header["Content-Length"] != nil || request.header["Transfer-Encoding"] != nil
	if hasBody && request.header["Expect"] != nil {
		write(conn, "HTTP/1.1 100 Continue\r\n\r\n")
	}
	request.body, err = readBodyStrictly(reader, request.header)
	return request, err
}

func readBodyStrictly(reader *bufio.Reader, header http.Header) (string, error) {
	lengths, codings := header["Content-Length"], header["Transfer-Encoding"]
	var body strings.Builder
	switch {
	case len(lengths)+len(codings) == 0:
		return "", nil
	case len(lengths) == 1 && len(codings) == 0:
		length, err := strconv.ParseUint(lengths[0], 10, 63)
		if err == nil {
			_, err = io.CopyN(&body, reader, int64(length))
		}
		return body.String(), err
	case len(lengths) > 0 || !slices.Equal(codings, []string{"chunked"}):
		return "", fmt.Errorf("it is framed by %q and %q", lengths, codings)
	}
	if _, err := io.Copy(&body, httputil.NewChunkedReader(reader)); err != nil {
		return "", err
	}
	end, err := reader.ReadString('\n')
	if err == nil && end != "\r\n" {
		err = fmt.Errorf("it has the trailer %q", end)
	}
	return body.String(), err
}

// patientConn is a visitor who sends some bytes and waits for the answers. The bytes end for a server that wants more
// of a request, but not for net/http's read of a single byte, by which it notices visitors who leave.
type patientConn struct {
	stubConn
	in       *bytes.Reader
	deadline chan struct{} // has one while the deadline has passed
	closed   chan struct{}
	close    sync.Once

	mu  sync.Mutex
	out bytes.Buffer
}

const prefaceOfHTTP2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"

func (c *patientConn) Read(p []byte) (int, error) {
	// net/http also asks for a single byte if that is all that it lacks of a part of HTTP/2's preface.
	lacksOne := c.in.Size()+1 == int64(len("PRI * HTTP/2.0")) || c.in.Size()+1 == int64(len(prefaceOfHTTP2))
	if c.in.Len() > 0 || len(p) != 1 || lacksOne {
		return c.in.Read(p)
	}
	select {
	case <-c.deadline:
		return 0, os.ErrDeadlineExceeded
	case <-c.closed:
		return 0, net.ErrClosed
	}
}

func (c *patientConn) SetReadDeadline(at time.Time) error {
	select {
	case <-c.deadline:
	default:
	}
	if !at.IsZero() && at.Before(time.Now()) {
		c.deadline <- struct{}{}
	}
	return nil
}

func (c *patientConn) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.out.Write(p)
}

func (c *patientConn) Close() error {
	c.close.Do(func() { close(c.closed) })
	return nil
}

// throughSiteDoor sends bytes on one connection, and returns all that is answered.
func throughSiteDoor(server *edge.Server, sent string) string {
	conn := &patientConn{
		in: bytes.NewReader([]byte(sent)), deadline: make(chan struct{}, 1), closed: make(chan struct{}),
	}
	server.ServeSite(conn)
	<-conn.closed
	conn.mu.Lock()
	defer conn.mu.Unlock()
	return conn.out.String()
}

// requestsIn returns the whole requests in what a visitor sent, up to the first whose end is doubtful.
func requestsIn(sent string) (requests []received) {
	reader := bufio.NewReader(strings.NewReader(sent))
	for {
		if next, _ := reader.Peek(1); len(next) == 1 && (next[0] == '\r' || next[0] == '\n') {
			_, _ = reader.Discard(1)
			continue
		}
		request, err := http.ReadRequest(reader)
		if err != nil {
			return requests
		}
		body, err := io.ReadAll(request.Body)
		if err != nil {
			return requests
		}
		requests = append(requests, received{request.Method, request.RequestURI, request.Header, string(body)})
		if len(request.TransferEncoding) > 0 || !request.ProtoAtLeast(1, 1) {
			return requests
		}
	}
}

// edgeHeaders are those that the edge writes itself.
var edgeHeaders = []string{
	"Host", "Content-Length", "Transfer-Encoding", "Connection", "Upgrade", "Te", "Cdn-Loop",
	"X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-Ip",
}

// isPassingOf reports whether an origin's request says nothing that a visitor's does not.
func (got received) isPassingOf(sent received) bool {
	for name, values := range got.header {
		isInvented := func(value string) bool {
			isSame := func(own string) bool { return strings.Trim(own, " \t") == value }
			return !slices.ContainsFunc(sent.header[name], isSame)
		}
		if !slices.Contains(edgeHeaders, name) && slices.ContainsFunc(values, isInvented) {
			return false
		}
	}
	return got.method == sent.method && got.body == sent.body && isSameTarget(got.target, sent.target)
}

// isSameTarget reports whether an origin's target is the visitor's. Only an absolute one, or one that begins with two
// slashes, may be written in another way.
func isSameTarget(got, sent string) bool {
	if strings.HasPrefix(sent, "/") && !strings.HasPrefix(sent, "//") {
		return got == sent
	}
	one, err := url.ParseRequestURI(got)
	other, otherErr := url.ParseRequestURI(sent)
	if err != nil || otherErr != nil {
		return false
	}
	isSamePath := one.Path == other.Path || one.Path == "/" && other.Path == ""
	return isSamePath && one.RawQuery == other.RawQuery && strings.Count(got, "%2F") == strings.Count(sent, "%2F")
}

// FuzzPassedRequest sends a site arbitrary bytes. The origin must get only requests that the visitor sent, in their
// order, written so that every server reads them alike, and with the edge's word on who has sent them.
func FuzzPassedRequest(f *testing.F) {
	for _, stream := range streams() {
		f.Add(strings.ReplaceAll(stream, "/plain", "/page"))
	}
	inner := headOf("GET /inside", siteDomain)
	f.Add(headOf("POST //a|b%2F?x=%zz;y", siteDomain, "Content-Length: "+strconv.Itoa(len(inner))) + inner + inner)
	f.Add(headOf("PUT /up", siteDomain, "Expect: 100-continue", "Transfer-Encoding: chunked") +
		"2\r\nok\r\n0\r\nX: 1\r\n\r\n")
	f.Add(headOf("GET /who", "other.example", "X-Forwarded-For: 203.0.113.9", "Connection: X-Real-IP", "A: b\r\n c"))
	server, origin := newFrontedSite(f)
	f.Fuzz(func(t *testing.T, sent string) {
		throughSiteDoor(server, sent)
		whole, err := origin.take()
		if err != nil || server.Panics() > 0 {
			t.Fatalf("%d panics; the origin says: %v", server.Panics(), err)
		}
		left := requestsIn(sent)
		for _, got := range whole {
			at := slices.IndexFunc(left, got.isPassingOf)
			if at < 0 {
				t.Fatalf("the origin got %q, which is none of %q", got, left)
			}
			left = left[at+1:]
			client := slices.Concat(got.header["X-Forwarded-For"], got.header["X-Real-Ip"], got.header["Forwarded"])
			host := strings.ToLower(strings.Join(got.header["Host"], " "))
			if !slices.Equal(client, []string{"192.0.2.1", "192.0.2.1"}) || !strings.HasPrefix(host, siteDomain) {
				t.Fatalf("the origin is told %q", got.header)
			}
		}
	})
}
