package probe_test

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"suodi/control/lib/probe"
)

func answer(text string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, text) })
}

// TestHandler checks that only health checks and metrics are served, and metrics only
// with the token.
func TestHandler(t *testing.T) {
	t.Parallel()
	const token = "0123456789abcdef"
	for name, test := range map[string]struct {
		method, path, authorization, token string
		status                             int
		text                               string
	}{
		"health":    {"GET", "/healthz", "", token, 200, "daemon"},
		"readiness": {"GET", "/readyz", "", "", 200, "daemon"},
		"metrics":   {"GET", "/metrics", "Bearer " + token, token, 200, "metrics"},
		"no token":  {"GET", "/metrics", "", token, 401, "need the probe-token"},
		"another":   {"GET", "/metrics", "Bearer x", token, 401, "need the probe-token"},
		"none set":  {"GET", "/metrics", "Bearer ", "", 403, "need a probe-token to be configured"},
		"a change":  {"POST", "/readyz", "", token, 405, ""},
		"the API":   {"GET", "/v1/links", "Bearer " + token, token, 404, ""},
		"pprof":     {"GET", "/debug/pprof/", "Bearer " + token, token, 404, ""},
	} {
		r := httptest.NewRequest(test.method, test.path, nil)
		r.Header.Set("Authorization", test.authorization)
		w := httptest.NewRecorder()
		probe.Handler(probe.Config{Token: test.token, Daemon: answer("daemon"), Metrics: answer("metrics")}).ServeHTTP(w, r)
		if w.Code != test.status || !strings.Contains(w.Body.String(), test.text) {
			t.Errorf("%s: got %d %q, want %d %q", name, w.Code, w.Body, test.status, test.text)
		}
	}
}

// TestCheck checks that errors name the key.
func TestCheck(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ address, token, wrong string }{
		{"", "", ""},
		{"10.0.0.1:9100", "0123456789abcdef", ""},
		{"9100", "", "probe: "},
		{":9100", "short", "probe-token: "},
	} {
		err := probe.Check(test.address, test.token)
		if test.wrong == "" && err != nil || test.wrong != "" && (err == nil || !strings.Contains(err.Error(), test.wrong)) {
			t.Errorf("%+v: got %v", test, err)
		}
	}
}

// A load balancer that sends PROXY headers with visits sends them with its health checks, too.
func TestClusterProxyHeader(t *testing.T) {
	t.Parallel()
	config := probe.Config{Address: "127.0.0.1:0", Daemon: answer("ready"), Logger: slog.New(slog.DiscardHandler)}
	server, err := probe.Open(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = server.Close() }()
	for name, header := range map[string]string{
		"none":               "",
		"version 1":          "PROXY TCP4 192.0.2.1 192.0.2.2 1000 9100\r\n",
		"version 2, its own": "\r\n\r\n\x00\r\nQUIT\n\x20\x00\x00\x00",
	} {
		conn, err := net.Dial("tcp", server.Address())
		if err != nil {
			t.Fatal(err)
		}
		_, err = io.WriteString(conn, header+"GET /readyz HTTP/1.0\r\n\r\n")
		response, readErr := io.ReadAll(conn)
		if err := errors.Join(err, readErr, conn.Close()); err != nil || !strings.HasSuffix(string(response), "ready") {
			t.Errorf("%s: got %q, %v", name, response, err)
		}
	}
}
