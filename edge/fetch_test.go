package edge_test

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// fetched is a response received over a connection.
type fetched struct {
	status   int
	location string
	header   http.Header
	body     string
}

// request describes a request beside its path; zero is a plain GET.
type request struct {
	method, host, agent, form string
	header                    map[string]string
}

// fasthttp's goroutine for the Date header never ends, as goroutines in a
// testing/synctest bubble must: this starts it before any test does.
var _ = new(fasthttp.ResponseHeader).Header()

// pipeConn is an in-memory connection whose peer has an IP address.
type pipeConn struct{ net.Conn }

func (pipeConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

// connect returns an in-memory connection to an edge.
func connect(t *testing.T, server *edge.Server) net.Conn {
	t.Helper()
	visitor, served := net.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = server.HTTP().ServeConn(pipeConn{served}) // fails when the visitor disconnects
		_ = served.Close()
	}()
	t.Cleanup(func() { _ = visitor.Close(); <-done })
	return visitor
}

// fetch sends a request over a new connection and does not follow redirects.
func fetch(t *testing.T, server *edge.Server, path string, r request) fetched {
	t.Helper()
	method := r.method
	if method == "" {
		method = http.MethodGet
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, "http://"+siteDomain, strings.NewReader(r.form))
	check(t, err)
	req.URL.Opaque = path
	req.Host = siteDomain
	if r.host != "" {
		req.Host = r.host
	}
	if req.Header.Set("User-Agent", r.agent); r.agent == "" {
		req.Header.Set("User-Agent", agent(t, "chrome-android"))
	}
	if r.form != "" {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for name, value := range r.header {
		req.Header.Set(name, value)
	}
	transport := &http.Transport{
		DisableKeepAlives: true,
		DialContext:       func(context.Context, string, string) (net.Conn, error) { return connect(t, server), nil },
	}
	response, err := transport.RoundTrip(req)
	check(t, err)
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	check(t, err)
	return fetched{response.StatusCode, response.Header.Get("Location"), response.Header, string(body)}
}

// putLink creates or changes a link of the site, which redirects to destination.
func putLink(tb testing.TB, server *edge.Server, slug string, with func(*link.RecordFields)) {
	tb.Helper()
	_, held := server.Replica().Held()
	fields := link.RecordFields{
		Kind: link.KindRedirect, State: link.StateActive, Status: 302, Destination: destination,
		Revision: link.Revision{Epoch: held.Epoch, Index: held.Index + 1},
	}
	with(&fields)
	record, err := link.EncodeRecord(fields)
	check(tb, err)
	key := link.Key{Domain: siteDomain, Slug: link.Slug(slug)}.Bytes()
	change(tb, server, &feedpb.Entry{Bucket: uint32(link.Bucket(key)), Key: key, Value: record})
}

// putDomain changes the site's domain.
func putDomain(tb testing.TB, server *edge.Server, with func(*feedpb.Domain)) {
	tb.Helper()
	domain := &feedpb.Domain{Name: siteDomain, BaseUrl: "https://" + siteDomain, Default: true}
	with(domain)
	change(tb, server, &feedpb.Entry{Bucket: feed.BucketDomains, Key: []byte(siteDomain), Value: marshal(tb, domain)})
}

// setTime sets the cluster's clock.
func setTime(server *edge.Server, at time.Time) {
	_, held := server.Replica().Held()
	server.Replica().Heartbeat(held, at)
}

// want checks status and location; an empty location is not compared.
func (f fetched) want(t *testing.T, what string, status int, location string) {
	t.Helper()
	if f.status != status || location != "" && f.location != location {
		t.Errorf("%s: %d %q, want %d %q", what, f.status, f.location, status, location)
	}
}
