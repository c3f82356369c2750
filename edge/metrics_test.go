package edge_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// scrape reads the metrics.
func scrape(t *testing.T, server *edge.Server) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+server.AdminAddress()+"/metrics", nil)
	check(t, err)
	response, err := http.DefaultClient.Do(request)
	check(t, err)
	body, err := io.ReadAll(response.Body)
	check(t, err)
	check(t, response.Body.Close())
	if response.StatusCode != http.StatusOK {
		t.Fatalf("%d: %s", response.StatusCode, body)
	}
	return string(body)
}

// TestClusterFilterMetrics checks the verdicts of filters in the chain and
// named ones: each version is reported once, and its counts survive times when
// it is inactive.
func TestClusterFilterMetrics(t *testing.T) {
	server := openSite(t, func(*edge.Config) {})
	pass, deny := compile(t, "let", passAll), compile(t, "let", denyAll)
	let := binding("let", 4, pass)
	let.Canary = canary(5, deny, 1)
	chain := &feedpb.Chain{Bindings: []*feedpb.Binding{let}, Named: []*feedpb.Binding{let, binding("no", 7, deny)}}
	bindLink(t, server, "denies", link.Binding{Filter: "no"})
	for round, lines := range [][]string{
		{`suodi_edge_filter_verdicts_total{filter="no",verdict="deny",version="7"} 1`},
		{
			`suodi_edge_filter_verdicts_total{filter="no",verdict="deny",version="7"} 2`,
			`suodi_edge_filter_verdicts_total{filter="platform",verdict="failed",version="0"} 0`,
			`suodi_edge_filter_verdicts_total{filter="let",verdict="deny",version="5"}`,
			`suodi_edge_filter_erred_total{filter="let",version="4"} 0`,
			`suodi_edge_filter_tripped{filter="let",version="5"} 0`,
			`suodi_edge_filter_tripped{filter="no",version="7"} 0`,
		},
	} {
		putChain(t, server, chain, pass, deny)
		if got := askOnce(t, server, "/denies").StatusCode; got != http.StatusForbidden {
			t.Errorf("a visit gets %d", got)
		}
		text := scrape(t, server)
		for _, line := range lines {
			if strings.Count(text, line) != 1 {
				t.Errorf("round %d: %d lines %s", round, strings.Count(text, line), line)
			}
		}
		putChain(t, server, &feedpb.Chain{})
		if strings.Contains(scrape(t, server), `filter="no"`) {
			t.Errorf("round %d: an inactive filter is reported", round)
		}
	}
}

// TestClusterUnreadableMetrics checks that unreadable requests are counted by
// reason.
func TestClusterUnreadableMetrics(t *testing.T) { bothWays(t, testUnreadableMetrics) }

func testUnreadableMetrics(t *testing.T, openSite siteOpener) {
	head := "GET /plain HTTP/1.1\r\nHost: " + siteDomain + "\r\n"
	for _, test := range []struct {
		timeout  time.Duration     // for reading a request
		requests map[string]string // by the reason why they cannot be read
	}{
		{patience, map[string]string{
			"malformed": "nonsense\r\n\r\n", "head_too_large": head + "X: " + strings.Repeat("y", 20_000) + "\r\n\r\n",
			"body_too_large": head + "Content-Length: 99999\r\n\r\n",
		}},
		{100 * time.Millisecond, map[string]string{"timeout": head}},
	} {
		server := openSite(t, func(c *edge.Config) { c.ReadTimeout = test.timeout })
		for reason, request := range test.requests {
			// On a busy machine the edge may time out before the request begins, which is not counted.
			await.Until(t, reason+" to be counted", func() bool {
				conn := dial(t, server.Address())
				send(t, conn, request)
				_, _ = io.Copy(io.Discard, conn) // the connection may be reset after the response
				return !strings.Contains(scrape(t, server), `suodi_edge_unreadable_requests_total{reason="`+reason+`"} 0`+"\n")
			})
		}
		text := scrape(t, server)
		for reason := range test.requests {
			if !strings.Contains(text, `suodi_edge_unreadable_requests_total{reason="`+reason+`"} 1`+"\n") {
				t.Errorf("%s is not counted once", reason)
			}
		}
	}
}
