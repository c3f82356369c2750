package e2e_test

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"suodi/control/leader/certificates/acmetest"
	"suodi/control/lib/await"
)

// certified is a cluster whose edges serve TLS, and its ACME server.
type certified struct {
	*nodes
	acme        *acmetest.Server
	http, https string // addresses of the edge to which all names resolve
}

// startEdge starts an edge.
func (c *certified) startEdge(name string, flags ...string) *process {
	c.t.Helper()
	var upstream []string
	for _, node := range c.list {
		upstream = append(upstream, node.feed)
	}
	return launch(c.t, nil, c.program(c.t, "suodi-edge"), append([]string{
		"--id", name, "--data", filepath.Join(c.dir, name), "--admin", freeAddress(c.t), "--upstream", strings.Join(upstream, ","), "--log-level", "warn",
	}, flags...)...)
}

func portOf(t *testing.T, address string) int {
	t.Helper()
	_, port, err := net.SplitHostPort(address)
	must(t, err)
	number, err := strconv.Atoi(port)
	must(t, err)
	return number
}

// order orders a certificate.
func (c *certified) order(name string, body fields) {
	c.t.Helper()
	node := c.running()[0]
	node.want(http.StatusOK, node.call(http.MethodPut, "/v1/certificates/"+name, body, nil))
}

// certificate is a certificate in a response of the API.
type certificate struct {
	State  string
	HeldUp *struct{ Problem, Detail, Hint string } `json:"held_up"`
}

func (c *certified) state(name string) (got certificate) {
	c.t.Helper()
	for _, node := range c.running() {
		if r := node.try(http.MethodGet, "/v1/certificates/"+name, "", nil, &got); r.err == nil && r.status == http.StatusOK {
			return got
		}
	}
	return got
}

// client returns an HTTP client that resolves all names to the first edge.
func (c *certified) client() *http.Client {
	transport := &http.Transport{
		DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: c.acme.Issuers},
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			to := c.http
			if strings.HasSuffix(address, ":443") {
				to = c.https
			}
			return (&net.Dialer{}).DialContext(ctx, network, to)
		},
	}
	return &http.Client{Timeout: patience, Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// ask requests a URL and returns status, Location, body, and the certificate's serial number.
func (c *certified) ask(url string) (status int, location, body, serial string) {
	c.t.Helper()
	answer, err := c.client().Get(url)
	must(c.t, err)
	defer func() { _ = answer.Body.Close() }() // it was read
	text, err := io.ReadAll(answer.Body)
	must(c.t, err)
	if answer.TLS != nil {
		serial = answer.TLS.PeerCertificates[0].SerialNumber.String()
	}
	return answer.StatusCode, answer.Header.Get("Location"), string(text), serial
}

// valid waits until a name has a certificate.
func (c *certified) valid(name string) {
	c.t.Helper()
	var last certificate
	defer func() {
		if c.t.Failed() {
			c.t.Logf("%s is %+v", name, last)
		}
	}()
	await.Until(c.t, name+" has a certificate", func() bool {
		last = c.state(name)
		return last.State == "valid"
	})
}

// TestClusterCertificates orders certificates from a real ACME server: with an edge that applies
// changes late, a leader that is killed during an order, a name without an address, renewal, and the
// console on the same port as the links.
func TestClusterCertificates(t *testing.T) {
	t.Parallel()
	c := &certified{nodes: newNodesOf(t, plainProgram), http: freeAddress(t), https: freeAddress(t)}
	c.acme = acmetest.New(t, portOf(t, c.http), portOf(t, c.https), 90*24*3600)
	c.startEdge("e1", "--listen", c.http, "--tls", c.https, "--console", strings.TrimPrefix(c.list[0].api, "http://"))
	late := c.startEdge("e2", "--listen", freeAddress(t), "--tls", freeAddress(t))
	first := c.list[0]
	for _, name := range []string{"s.example.com", "t.example.com", "x" + acmetest.Lost} {
		first.want(http.StatusOK, first.call(http.MethodPut, "/v1/domains/"+name+"?wait=edges", fields{"base_url": "https://" + name}, nil))
	}
	first.want(http.StatusCreated, first.call(http.MethodPost, "/v1/links?wait=edges", fields{"domain": "s.example.com", "slug": "hello", "url": target}, nil))
	if r := first.call(http.MethodPut, "/v1/certificates/s.example.com", fields{}, nil); r.status != http.StatusConflict {
		t.Errorf("ordered without agreement to the terms: %d %s", r.status, r.body)
	}
	first.want(http.StatusOK, first.call(http.MethodPut, "/v1/acme", fields{
		"directory": c.acme.Directory, "directory_ca": string(c.acme.Roots), "email": "ops@example.com", "terms_agreed": true,
	}, nil))

	// The ACME server may ask any edge, so it is told of a challenge only when all can answer. An edge
	// that is silent for twenty seconds no longer counts.
	late.signal(syscall.SIGSTOP)
	c.order("s.example.com", fields{"challenge": "http-01"})
	await.Until(t, "the first edge has the challenge, and the second has not", func() bool {
		told := c.acme.Count(acmetest.Challenge)
		var fleet struct {
			Edges []struct {
				ID  string
				Lag int `json:"lag_revisions"`
			}
		}
		first.want(http.StatusOK, first.call(http.MethodGet, "/v1/fleet", nil, &fleet))
		behind := len(fleet.Edges) == 2 && fleet.Edges[1].Lag > 0
		if behind && told > 0 {
			t.Errorf("the ACME server was told of %d challenges that an edge cannot answer", told)
		}
		return told > 0 || behind && fleet.Edges[0].Lag == 0
	})
	late.signal(syscall.SIGCONT)
	c.valid("s.example.com")

	// Links are served over HTTPS, and HTTP redirects there, but not for a domain without a certificate.
	var serial string
	await.Until(t, "the link answers over HTTPS", func() bool {
		answer, err := c.client().Get("https://s.example.com/hello")
		if err == nil {
			_ = answer.Body.Close() // only its status matters
		}
		return err == nil && answer.StatusCode == http.StatusFound && answer.Header.Get("Location") == target
	})
	_, _, _, serial = c.ask("https://s.example.com/hello")
	if status, location, _, _ := c.ask("http://s.example.com/hello?a=b"); status != http.StatusMovedPermanently || location != "https://s.example.com/hello?a=b" {
		t.Errorf("http://s.example.com/hello leads to %d %s", status, location)
	}
	if status, location, _, _ := c.ask("http://t.example.com/hello"); status != http.StatusNotFound {
		t.Errorf("a domain without a certificate answers %d %s", status, location)
	}

	// The leader is killed when all challenges are passed: the next one continues the same order.
	orders, finalized, release := c.acme.Count(acmetest.NewOrder), c.acme.Count(acmetest.Finalize), c.acme.Hold(acmetest.Finalize)
	c.order("t.example.com", fields{"challenge": "tls-alpn-01"})
	await.Until(t, "the order is finalized", func() bool { return c.acme.Count(acmetest.Finalize) > finalized })
	leader := c.leader()
	leader.process.kill()
	leader.process = nil
	release()
	c.valid("t.example.com")
	c.start(leader)
	c.complete(3)
	if n := c.acme.Count(acmetest.NewOrder) - orders; n != 1 {
		t.Errorf("%d orders for one certificate", n)
	}

	// A name without an address, and the reported cause.
	c.order("x"+acmetest.Lost, fields{})
	await.Until(t, "the cause of a failed order is reported", func() bool { return c.state("x"+acmetest.Lost).State == "failing" })
	if up := c.state("x" + acmetest.Lost).HeldUp; up == nil || up.Detail == "" || up.Hint == "" {
		t.Errorf("held up by %+v", up)
	}

	first.want(http.StatusAccepted, first.call(http.MethodPost, "/v1/certificates/s.example.com/renew", nil, nil))
	await.Until(t, "the edge uses the renewed certificate", func() bool {
		_, _, _, now := c.ask("https://s.example.com/hello")
		return now != serial
	})

	c.order("links.example.com", fields{"console": true})
	c.valid("links.example.com")
	await.Until(t, "the console is served on the same port as links", func() bool {
		answer, err := c.client().Get("https://links.example.com/healthz")
		if err != nil {
			return false
		}
		text, err := io.ReadAll(answer.Body)
		_ = answer.Body.Close() // it was read
		return err == nil && string(text) == "ok\n"
	})
}
