package edge_test

import (
	"net/http"
	"testing"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge"
	"suodi/wasm"
)

const byMethodAndScheme = `
  - {when: 'visit.method == "HEAD" && visit.scheme == "http"', then: deny, status: 451}
  - {when: 'visit.method == "HEAD" && visit.scheme == "https"', then: deny, status: 410}
  - {when: 'visit.method == "GET" && visit.scheme == "http"', then: deny, status: 403}
  - {when: 'visit.method == "PUT"', then: deny, status: 404}
paths: all
`

func useByMethodAndScheme(t *testing.T, server *edge.Server) {
	t.Helper()
	module := compile(t, "requests", byMethodAndScheme)
	hash, chain := wasm.HashOf(module), &feedpb.Chain{Bindings: []*feedpb.Binding{binding("requests", 1, module)}}
	change(t, server,
		&feedpb.Entry{Bucket: feed.BucketModules, Key: hash[:], Value: module},
		&feedpb.Entry{Bucket: feed.BucketChain, Value: marshal(t, chain)})
	server.AwaitFilters()
}

func (b browser) expectStatus(t *testing.T, method string, want int, headers ...string) {
	t.Helper()
	if got := b.do(t, method, "/plain", "", headers...).status; got != want {
		t.Errorf("%s over %s with %q gets %d, want %d", method, b.scheme, headers, got, want)
	}
}

// Rules see method and scheme through every door: fasthttp, the loops of io_uring, and that for sites.
func TestClusterMethodAndScheme(t *testing.T) {
	bothWays(t, func(t *testing.T, open siteOpener) {
		server := openInFront(t, open, startOrigin(t, mirror))
		useByMethodAndScheme(t, server)
		expect := func(protocols ...string) {
			for _, protocol := range protocols {
				b, head, get := newBrowser(t, server, protocol), http.StatusGone, http.StatusFound
				if protocol == "HTTP" {
					head, get = http.StatusUnavailableForLegalReasons, http.StatusForbidden
				}
				b.expectStatus(t, http.MethodHead, head)
				b.expectStatus(t, http.MethodGet, get, "X-Forwarded-Proto: https")
			}
		}
		expect("HTTP", "HTTPS", "HTTP2")
		if got := newBrowser(t, server, "HTTP2").do(t, http.MethodPut, "/page", "text").status; got != 404 {
			t.Errorf("a PUT for the origin gets %d", got)
		}
		putOrigin(t, server, nil)
		expect("HTTP", "HTTPS")
	})
}

func TestClusterSchemeBehindAProxy(t *testing.T) {
	server := openSite(t, func(c *edge.Config) { c.Proxies = loopback })
	useByMethodAndScheme(t, server)
	newBrowser(t, server, "HTTP").expectStatus(t, http.MethodHead, http.StatusGone, "X-Forwarded-Proto: https")
}

// The control plane names no connection, and a rule against plain HTTP must not decide all that it has explained.
func TestExplainedVisitComesOverHTTPS(t *testing.T) {
	server := openSite(t, func(*edge.Config) {})
	useByMethodAndScheme(t, server)
	got := explained(t, server, &feedpb.ExplainVisit{Slug: "plain"})
	if got.Status != http.StatusFound || got.Facts["scheme"] != "https" {
		t.Errorf("it gets %d over %v", got.Status, got.Facts["scheme"])
	}
}
