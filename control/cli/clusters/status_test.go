package clusters_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"testing"

	"suodi/control/cli/clusters"
	"suodi/control/cli/command"
	"suodi/control/cli/output"
)

// The status fails, and names the node, when one is broken; not for what passes by itself.
func TestClusterStatusFails(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ name, status, want string }{
		{"all well", `{"leader":"n1","nodes":[{"id":"n1","healthy":true}]}`, ""},
		{"catching up", `{"leader":"n1","nodes":[{"id":"n2","catching_up":true}],"hints":["the upgrade is not finalized"]}`, ""},
		{"hung disk", `{"leader":"n1","nodes":[{"id":"n1"},{"id":"n2","error":"the disk hangs"}]}`, "node n2 needs attention"},
		{"no leader", `{"nodes":[{"id":"n1"}]}`, "there is no leader"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			body := map[string]string{"/v1/cluster": test.status, "/v1/fleet": `{"edges":[]}`}[r.URL.Path]
			_, _ = w.Write([]byte(body)) // the client notices
		}))
		said := &bytes.Buffer{}
		printer := output.Printer{Stdout: said, Stderr: said, Getenv: func(string) string { return "" }}
		cmd := clusters.Command(&command.Line{Printer: printer})
		cmd.SetArgs([]string{"status", "--addr", server.URL, "--token", "x"})
		cmd.SetOut(said)
		cmd.SetErr(said)
		got := ""
		if err := cmd.ExecuteContext(t.Context()); err != nil {
			got = err.Error()
		}
		if got != test.want {
			t.Errorf("%s: failed with %q, want %q: %s", test.name, got, test.want, said)
		}
		server.Close()
	}
}
