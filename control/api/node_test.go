package api_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"mime"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"suodi/control/api"
	"suodi/control/cluster"
	"suodi/control/lib/pipe"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/sealing"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// node is the API of a control node, with a client.
type node struct {
	t      testing.TB
	token  string
	url    string
	client *http.Client
	feed   feed.FollowConfig  // how edges reach it
	state  *statetest.Cluster // nil for a real node
	admin  *api.API           // the same
}

// open serves the API and the feed with a state in memory.
func open(t testing.TB) *node {
	t.Helper()
	return openWith(t, api.Config{})
}

// openNoting opens a node that stores uses of tokens and refused requests almost at once.
func openNoting(t testing.TB) *node {
	t.Helper()
	return openWith(t, api.Config{NoteEvery: 20 * time.Millisecond})
}

func openWith(t testing.TB, config api.Config) *node {
	t.Helper()
	cluster := statetest.New(t)
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector())
	switch backend := config.Backend.(type) {
	case *late:
		backend.Backend = cluster
	case *withEdges:
		backend.Backend = cluster
	case *stored:
		backend.Backend = cluster
	default:
		config.Backend = cluster
	}
	config.Cluster, config.Gatherer, config.Debug = alone{}, registry, http.HandlerFunc(debug)
	config.Keys, config.PasswordMemory = oneKey{sealing.NewKey()}, 64
	config.ForecastPatience = time.Hour // With the race detector, on a busy machine, a forecast can take minutes.
	config.Ready = func(context.Context) error { return nil }
	admin := api.New(config)
	var running sync.WaitGroup
	running.Go(func() { admin.Run(t.Context()) })

	pipes := &pipe.Network{}
	listener, err := pipes.Listen("")
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: admin, ErrorLog: log.New(io.Discard, "", 0)}
	running.Go(func() { _ = server.Serve(listener) }) // until Close
	transport := &http.Transport{DialContext: pipes.Dial}
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
		transport.CloseIdleConnections()
		running.Wait()
	})
	return &node{
		t: t, token: cluster.Token(), state: cluster, admin: admin, url: "http://" + listener.Addr().String(), client: newClient(transport),
		feed: feed.FollowConfig{Upstreams: []string{"node"}, Dial: cluster.Dial},
	}
}

func newClient(transport http.RoundTripper) *http.Client {
	return &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// debug serves /debug/. The response of /debug/endless ends only when the client disconnects.
func debug(w http.ResponseWriter, r *http.Request) {
	_, _ = io.WriteString(w, r.URL.Path)
	if r.URL.Path == "/debug/endless" {
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}
}

// alone is a cluster of one node that refuses all changes.
type alone struct{}

func (alone) Describe(context.Context) (*cluster.Status, error) {
	return &cluster.Status{Node: "node", Leader: "node", Voters: 1, Formed: true}, nil
}

func (alone) RemoveNode(context.Context, string) error { return raftstore.ErrNotLeader }

func (alone) Lead(context.Context, string) error { return raftstore.ErrNotLeader }

func (alone) SetVoters(context.Context, int) error                     { return raftstore.ErrNotLeader }
func (alone) Finalization(context.Context) (*statepb.Operation, error) { return nil, nil }
func (alone) Backup(context.Context) (io.ReadCloser, int64, error) {
	return nil, 0, raftstore.ErrNotLeader
}

// as returns the node with another token for its requests.
func (n *node) as(token string) *node {
	other := *n
	other.token = token
	return &other
}

// in returns the node for a subtest.
func (n *node) in(t testing.TB) *node {
	other := *n
	other.t = t
	return &other
}

// answer is a response of the API.
type answer struct {
	t       testing.TB
	what    string
	status  int
	header  http.Header
	trailer http.Header
	body    []byte
	value   any // decoded body, once get has been called
}

// do sends a request. headers are alternating names and values.
func (n *node) do(method, path, body string, headers ...string) *answer {
	n.t.Helper()
	return n.send(method, path, strings.NewReader(body), headers...)
}

// sentBody is a request's body as far as it was read. The client goes on reading it after an early response.
type sentBody struct {
	mu   sync.Mutex
	read []byte
}

func (b *sentBody) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.read = append(b.read, p...)
	return len(p), nil
}

func (b *sentBody) soFar() []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.read
}

func (n *node) send(method, path string, body io.Reader, headers ...string) *answer {
	n.t.Helper()
	var sent sentBody
	r, err := http.NewRequestWithContext(n.t.Context(), method, n.url+path, io.TeeReader(body, &sent))
	if err != nil {
		n.t.Fatal(err)
	}
	if text, is := body.(*strings.Reader); is {
		r.ContentLength = text.Size()
	}
	if n.token != "" {
		r.Header.Set("Authorization", "Bearer "+n.token)
	}
	if method == http.MethodPost || method == http.MethodPut || method == http.MethodPatch {
		r.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i < len(headers); i += 2 {
		if r.Header.Set(headers[i], headers[i+1]); headers[i] == "Host" {
			r.Host = headers[i+1]
		}
	}
	resp, err := n.client.Do(r)
	if err != nil {
		n.t.Fatalf("%s %s: %v", method, path, err)
	}
	defer func() { _ = resp.Body.Close() }()
	got, err := io.ReadAll(resp.Body)
	if err != nil {
		n.t.Fatal(err)
	}
	a := &answer{t: n.t, what: method + " " + path, status: resp.StatusCode, header: resp.Header, trailer: resp.Trailer, body: got}
	if err := described().check(r, sent.soFar(), a); err != nil {
		n.t.Errorf("%s is not what openapi.json says: %v%s", a.what, err, howToMend)
	}
	return a
}

// want checks the status.
func (a *answer) want(status int) *answer {
	a.t.Helper()
	if a.status != status {
		a.t.Errorf("%s: %d; want %d: %.600s", a.what, a.status, status, a.body)
	}
	return a
}

// problem checks that the response is a problem with a status, and that it contains all texts.
func (a *answer) problem(status int, texts ...string) *answer {
	a.t.Helper()
	a.want(status)
	if kind, _, err := mime.ParseMediaType(a.header.Get("Content-Type")); err != nil || kind != "application/problem+json" {
		a.t.Errorf("%s: content type %q", a.what, a.header.Get("Content-Type"))
	}
	var p struct {
		Title, Detail string
		Status        int
	}
	if err := json.Unmarshal(a.body, &p); err != nil || p.Status != status || p.Title == "" || p.Detail == "" {
		a.t.Errorf("%s: problem %s, %v", a.what, a.body, err)
	}
	for _, text := range texts {
		if !strings.Contains(a.unescaped(), text) {
			a.t.Errorf("%s: the problem lacks %q: %.600s", a.what, text, a.body)
		}
	}
	return a
}

// unescaped returns the body without JSON's escapes for HTML.
func (a *answer) unescaped() string {
	return strings.NewReplacer(`\u003c`, "<", `\u003e`, ">", `\u0026`, "&", `\"`, `"`).Replace(string(a.body))
}

// get returns a value of the body by its path of names and indexes.
func (a *answer) get(path ...any) any {
	a.t.Helper()
	if a.value == nil {
		if err := json.NewDecoder(bytes.NewReader(a.body)).Decode(&a.value); err != nil {
			a.t.Fatalf("%s: %v: %s", a.what, err, a.body)
		}
	}
	v := a.value
	for _, p := range path {
		switch p := p.(type) {
		case string:
			m, _ := v.(map[string]any)
			v = m[p]
		case int:
			l, _ := v.([]any)
			if p >= len(l) {
				return nil
			}
			v = l[p]
		}
	}
	return v
}

// is checks a value of the body, as fmt prints it.
func (a *answer) is(want any, path ...any) *answer {
	a.t.Helper()
	if got := a.get(path...); fmt.Sprint(got) != fmt.Sprint(want) {
		a.t.Errorf("%s: %v is %v; want %v", a.what, path, got, want)
	}
	return a
}

func (a *answer) etag() string { return a.header.Get("ETag") }

// slugs lists the slugs of all links, newest first.
func (n *node) slugs(query string) (slugs []string) {
	n.t.Helper()
	cursor := ""
	for {
		answer := n.do("GET", "/v1/links?limit=1000"+query+cursor, "").want(200)
		var page struct { // only these fields, because some tests list thousands of links
			Links []struct {
				Slug string `json:"slug"`
			} `json:"links"`
			Next string `json:"next_cursor"`
		}
		if err := json.Unmarshal(answer.body, &page); err != nil {
			n.t.Fatalf("%s: %v: %s", answer.what, err, answer.body)
		}
		for _, l := range page.Links {
			slugs = append(slugs, l.Slug)
		}
		if page.Next == "" {
			return slugs
		}
		cursor = "&cursor=" + page.Next
	}
}

func quote(s string) string {
	b, err := json.Marshal(s)
	if err != nil {
		panic(err)
	}
	return string(b)
}
