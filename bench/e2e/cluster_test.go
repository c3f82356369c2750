package e2e_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"suodi/bench"
	"suodi/control/lib/await"
)

const (
	domain = "go.example"
	token  = "end-to-end-admin-token-0123456789abcdef"
	target = "https://www.example.org/a%20page?of=links&to=follow#here"
)

// cluster is a control plane and an edge, each a process of its own, with addresses and data that
// survive restarts.
type cluster struct {
	t    *testing.T
	dir  string
	api  string // URL
	edge string // host:port for visitors

	feed, raft, admin string
	flags             []string // additional flags for edges
	program           builder
	control, node     *process // node is the edge
}

// newCluster starts both, the edge with additional flags, and waits until it serves.
func newCluster(t *testing.T, flags ...string) *cluster {
	t.Helper()
	return newClusterOf(t, program, flags...)
}

// newClusterOf is newCluster with the programs of a builder.
func newClusterOf(t *testing.T, program builder, flags ...string) *cluster {
	t.Helper()
	c := &cluster{
		t: t, flags: flags, program: program, dir: t.TempDir(), api: "http://" + freeAddress(t), edge: freeAddress(t),
		feed: freeAddress(t), raft: freeAddress(t), admin: freeAddress(t),
	}
	c.startControl()
	c.startEdge()
	c.awaitFeed()
	return c
}

func (c *cluster) startControl(env ...string) {
	c.t.Helper()
	c.control = launch(c.t, append(env, "SUODI_TOKEN="+token), c.program(c.t, "suodi"), "serve",
		"--data", filepath.Join(c.dir, "control"), "--api", strings.TrimPrefix(c.api, "http://"), "--feed", c.feed, "--raft", c.raft,
		"--base-url", "http://"+domain, "--log-level", "warn")
}

func (c *cluster) startEdge() {
	c.t.Helper()
	c.node = launch(c.t, nil, c.program(c.t, "suodi-edge"), append([]string{
		"--data", filepath.Join(c.dir, "edge"), "--listen", c.edge, "--admin", c.admin, "--upstream", c.feed, "--id", "edge-1", "--log-level", "warn",
	}, c.flags...)...)
}

// awaitFeed waits until the edge follows the control plane.
func (c *cluster) awaitFeed() {
	c.t.Helper()
	await.Until(c.t, "the edge is ready and connected", func() bool {
		status, text := c.adminGet("/readyz")
		return status == http.StatusOK && strings.Contains(text, "at revision")
	})
	await.Until(c.t, "the control plane lists the edge", func() bool {
		var fleet struct{ Edges []struct{ Revision string } }
		return c.call(http.MethodGet, "/v1/fleet", nil, &fleet).status == http.StatusOK && len(fleet.Edges) == 1
	})
}

func (c *cluster) adminGet(path string) (int, string) {
	response, err := http.Get("http://" + c.admin + path)
	if err != nil {
		return 0, err.Error()
	}
	body, err := io.ReadAll(response.Body)
	must(c.t, err)
	must(c.t, response.Body.Close())
	return response.StatusCode, string(body)
}

// reply is a response of the API.
type reply struct {
	status int
	header http.Header
	body   string
	err    error // of the connection
}

// source is a request body that is not JSON.
type source struct{ kind, text string }

// call sends a request to the API and decodes a successful response into result, unless that is
// nil. It retries with the same idempotency key, as clients should, while a node answers 503: on a
// busy machine a leader may be deposed. It also retries while edges lack a change for which the
// request waits, and while a forecast, which has a few seconds, is not finished in time.
func (c *cluster) call(method, path string, body, result any) reply {
	c.t.Helper()
	key := ""
	if method != http.MethodGet && !strings.HasSuffix(path, "tokens") { // tokens are shown once, so they accept no key
		key = rand.Text()
	}
	wait := strings.HasSuffix(path, "wait=edges")
	if wait {
		path += "&wait_timeout=60" // the maximum
	}
	for deadline := time.Now().Add(patience); ; time.Sleep(10 * time.Millisecond) {
		r := c.try(method, path, key, body, result)
		lacksForecast := r.status == http.StatusConflict && strings.Contains(r.body, "it is unknown whether")
		again := r.status == http.StatusServiceUnavailable || wait && r.status == http.StatusAccepted || lacksForecast
		if r.err != nil || !again || time.Now().After(deadline) {
			return r
		}
	}
}

// try is call without retries. An empty key sends none.
func (c *cluster) try(method, path, key string, body, result any) reply {
	c.t.Helper()
	kind, sent := "application/json", []byte(nil)
	switch b := body.(type) {
	case nil:
	case source:
		kind, sent = b.kind, []byte(b.text)
	default:
		var err error
		sent, err = json.Marshal(b)
		must(c.t, err)
	}
	request, err := http.NewRequestWithContext(c.t.Context(), method, c.api+path, bytes.NewReader(sent))
	must(c.t, err)
	if body != nil {
		request.Header.Set("Content-Type", kind)
	}
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := client.Do(request)
	if err != nil {
		return reply{err: err}
	}
	data, err := io.ReadAll(response.Body)
	_ = response.Body.Close() // the body was read, or the control plane was killed
	r := reply{status: response.StatusCode, header: response.Header, body: string(data), err: err}
	if result != nil && r.status < 300 && err == nil {
		if err := json.Unmarshal(data, result); err != nil {
			c.t.Fatalf("%s %s answered %q: %v", method, path, data, err)
		}
	}
	return r
}

// client keeps no connections, which a killed process would break.
var client = &http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true}}

// fields are the fields of a request body.
type fields map[string]any

// made is a link in a response of the API.
type made struct {
	Domain, Slug, URL string
	ShortURL          string `json:"short_url"`
}

func (m made) path() string { return "/v1/links/" + m.Domain + "/" + url.PathEscape(m.Slug) }

// request returns the request target of visits to the link.
func (m made) request(t *testing.T) (target string) {
	t.Helper()
	u, err := url.Parse(m.ShortURL)
	must(t, err)
	return u.EscapedPath()
}

// link creates a link and waits until the edge has it.
func (c *cluster) link(f fields) (m made) {
	c.t.Helper()
	if f["url"] == nil {
		f["url"] = target
	}
	c.want(http.StatusCreated, c.call(http.MethodPost, "/v1/links?wait=edges", f, &m))
	return m
}

// want fails the test when the response has another status.
func (c *cluster) want(status int, r reply) reply {
	c.t.Helper()
	if r.err != nil || r.status != status {
		c.t.Fatalf("the API answered %d %s (%v), want %d", r.status, r.body, r.err, status)
	}
	return r
}

// visitor returns a visitor of the edge.
func (c *cluster) visitor(t *testing.T) *visitor {
	t.Helper()
	v, err := bench.NewVisitor("http://"+c.edge, patience)
	must(t, err)
	t.Cleanup(func() { _ = v.Close() }) // the edge may have closed it already
	return &visitor{t: t, v: v}
}

// visitor is a visitor with one connection.
type visitor struct {
	t *testing.T
	v *bench.Visitor
}

// get visits a path of the domain.
func (v *visitor) get(path, userAgent, language string) *bench.Answer {
	v.t.Helper()
	answer, err := v.v.Visit(bench.Visit{Host: domain, Target: path, UserAgent: userAgent, Language: language})
	if err != nil {
		v.t.Fatalf("visit of %s: %v", path, err)
	}
	return answer
}

// browse visits a path as a browser.
func (v *visitor) browse(path string) *bench.Answer {
	v.t.Helper()
	return v.get(path, browser, "en")
}

const browser = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Safari/537.36"

// future returns a time in the API's format.
func future(d time.Duration) string { return time.Now().Add(d).UTC().Format(time.RFC3339) }
