package certificates

import (
	"bytes"
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/mholt/acmez/v3/acme"

	"suodi/control/leader/certificates/acmetest"
	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

type edges []feed.Edge

func (e edges) Edges() []feed.Edge                              { return e }
func (edges) WaitEdges(context.Context, link.Revision) []string { return nil }

// Control nodes answer challenges for the console's name over TLS only; http-01 needs an
// edge.
func TestChallengeSuits(t *testing.T) {
	t.Parallel()
	offered := []acme.Challenge{{Type: "dns-01"}, {Type: "http-01"}, {Type: "tls-alpn-01"}}
	for name, test := range map[string]struct {
		console bool
		edges   edges
		last    string
		want    string
	}{
		"links":                        {edges: make(edges, 1), want: "http-01"},
		"links, again":                 {edges: make(edges, 1), last: "http-01", want: "tls-alpn-01"},
		"console":                      {console: true, edges: make(edges, 1), want: "tls-alpn-01"},
		"console, again":               {console: true, edges: make(edges, 1), last: "tls-alpn-01", want: "http-01"},
		"console without edges":        {console: true, want: "tls-alpn-01"},
		"console without edges, again": {console: true, last: "tls-alpn-01", want: "tls-alpn-01"},
		"console whose edges have disconnected meanwhile": {console: true, last: "http-01", want: "tls-alpn-01"},
	} {
		o := &order{
			manager: New(Config{Fleet: test.edges}), progress: &statepb.CertificateOrder{LastChallenge: test.last},
			state: &state.Certificate{ManagedCertificate: &statepb.ManagedCertificate{Console: test.console}},
		}
		if got, err := o.choose(offered); err != nil || got.Type != test.want {
			t.Errorf("%s: %s, %v; want %s", name, got.Type, err, test.want)
		}
	}
}

// A DNS program's output may contain secrets: it goes only to its node's log.
func TestClusterDNSProgramKeepsSecrets(t *testing.T) {
	t.Parallel()
	path := acmetest.DNSProgram(t, "echo token=hunter2 >&2\nexit 3\n")
	var log bytes.Buffer
	m := New(Config{Node: "n1", Logger: slog.New(slog.NewTextHandler(&log, nil))})
	var why *failure
	await.Until(t, "the output is in the log", func() bool { // a busy machine may be too late to read it
		why = toFailure(dnsProgram(path).call(t.Context(), m, dnsPresent, "_acme-challenge.s.example.com", "value"))
		return strings.Contains(log.String(), "hunter2")
	})
	if why.problem != state.ProblemDNSProgram || strings.Contains(why.detail, "hunter2") || !strings.Contains(why.detail, "exit status 3; its output is in the log of control node n1") {
		t.Errorf("published %s: %s; want the exit status without the output", why.problem, why.detail)
	}
}
