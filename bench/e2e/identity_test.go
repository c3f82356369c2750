package e2e_test

import (
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"suodi/control/lib/await"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/enroll"
)

// TestClusterJoinedEdges joins edges with tokens, one of them through a relay, which forwards the signed
// feed. A revoked edge gets no more changes and keeps serving visits.
func TestClusterJoinedEdges(t *testing.T) {
	t.Parallel()
	c := &cluster{t: t, dir: t.TempDir(), api: "http://" + freeAddress(t), feed: freeAddress(t), raft: freeAddress(t), edge: freeAddress(t), admin: freeAddress(t)}
	data := filepath.Join(c.dir, "control")
	if problem := launchTool(t, nil, program(t, "suodi"), "cluster", "init", "--data", data, "--voters", "1"); problem != "" {
		t.Fatal(problem)
	}
	c.control = launch(t, []string{"SUODI_TOKEN=" + token}, program(t, "suodi"), "serve", "--data", data,
		"--api", strings.TrimPrefix(c.api, "http://"), "--feed", c.feed, "--raft", c.raft, "--base-url", "http://"+domain, "--log-level", "warn")
	joinToken := func(role, node string) string {
		var made struct{ Token string }
		await.Until(t, "a join token is created", func() bool {
			r := c.call(http.MethodPost, "/v1/join-tokens", fields{"role": role, "node": node}, &made)
			return r.err == nil && r.status == http.StatusCreated
		})
		return made.Token
	}
	relay := freeAddress(t)
	launch(t, nil, program(t, "suodi-edge"), "--data", filepath.Join(c.dir, "relay"), "--listen", freeAddress(t), "--admin", freeAddress(t),
		"--upstream", c.feed, "--join", joinToken("relay", "r1"), "--relay", relay, "--log-level", "warn")
	edge := func(upstream string, more ...string) *process {
		return launch(t, nil, program(t, "suodi-edge"), append([]string{
			"--data", filepath.Join(c.dir, "edge"), "--listen", c.edge, "--admin", c.admin, "--upstream", upstream, "--log-level", "warn",
		}, more...)...)
	}
	joined := edge(c.feed, "--join", joinToken("edge", "e1"))
	connected := func(id string, via ...string) func() bool {
		return func() bool {
			var fleet struct {
				Edges []struct {
					ID  string
					Via []string
				}
			}
			c.call(http.MethodGet, "/v1/fleet", nil, &fleet)
			for _, e := range fleet.Edges {
				if e.ID == id && slices.Equal(e.Via, via) {
					return true
				}
			}
			return false
		}
	}
	await.Until(t, "the edge follows the control node", connected("e1"))
	joined.signal(syscall.SIGTERM) // its identity is stored: it needs no token after this
	if code := joined.exit(); code != 0 {
		t.Fatalf("the edge ended with %d", code)
	}
	edge(relay)
	await.Until(t, "the edge follows the relay", connected("e1", "r1"))

	// An edge that can reach only the relay joins and renews its certificate there.
	second := filepath.Join(c.dir, "second")
	far := launch(t, nil, program(t, "suodi-edge"), "--data", second, "--listen", freeAddress(t), "--admin", freeAddress(t),
		"--upstream", relay, "--join", joinToken("edge", "e2"), "--log-level", "warn")
	await.Until(t, "the edge that joined through the relay follows it", connected("e2", "r1"))
	far.signal(syscall.SIGTERM)
	if code := far.exit(); code != 0 {
		t.Fatalf("the edge ended with %d", code)
	}
	keys, err := identity.Open(filepath.Join(second, "identity"), nil)
	must(t, err)
	before := keys.Serial()
	must(t, keys.Renew(t.Context(), identity.RenewConfig{Renew: enroll.Renewer(keys, func() []string { return []string{relay} })}))
	if keys.Serial() == before {
		t.Error("the certificate is the old one")
	}

	m := c.link(fields{})
	visitor := c.visitor(t)
	if status := visitor.browse(m.request(t)).Status; status != http.StatusFound {
		t.Errorf("the edge answers with %d", status)
	}
	c.want(http.StatusOK, c.call(http.MethodPost, "/v1/identities/edge/e1/revoke", fields{"reason": "stolen"}, nil))
	await.Until(t, "the revoked edge is cut off", func() bool { return !connected("e1", "r1")() })
	if status := visitor.browse(m.request(t)).Status; status != http.StatusFound {
		t.Errorf("a revoked edge answers with %d", status)
	}
	if status, text := c.adminGet("/metrics"); status != http.StatusOK || !strings.Contains(text, "suodi_edge_identity_expiry_seconds 1.") {
		t.Error("the metrics lack the certificate's expiry")
	}
}
