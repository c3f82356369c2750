package browser_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"suodi/control/lib/await"
)

const (
	root = "../.."
	// patience is how long tests wait for an expected event; no test waits for it to elapse.
	patience = 2 * time.Minute
	token    = "token-for-browser-tests"
)

// system is a running suodi dev.
type system struct {
	t    *testing.T
	API  string `json:"api"`
	Edge string `json:"edge"`
	Feed string `json:"feed"`
	// Console is the address that signs a browser in, once.
	Console string `json:"console"`
	// token is what send authenticates with.
	token string
}

// start runs bin/suodi dev until the test ends.
func start(t *testing.T) *system {
	t.Helper()
	program, err := filepath.Abs(filepath.Join(root, "bin", "suodi"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(program); err != nil {
		t.Fatalf("%v; run make build first", err)
	}
	cmd := exec.Command(program, "dev", "--json", "--data", t.TempDir(), "--api", "127.0.0.1:0", "--edge", "127.0.0.1:0")
	cmd.Env = append(os.Environ(), "SUODI_TOKEN="+token)
	said := &await.Output{}
	cmd.Stderr = said
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // it may have ended
		watchdog := time.AfterFunc(patience, func() {
			t.Error("suodi dev does not end")
			_ = cmd.Process.Signal(syscall.SIGQUIT) // It prints what its goroutines wait for.
		})
		defer watchdog.Stop()
		if err := cmd.Wait(); err != nil || t.Failed() {
			t.Logf("suodi dev: %v\n%s", err, said)
		}
	})
	s := &system{t: t, token: token}
	ready := make(chan error, 1)
	go func() { ready <- json.NewDecoder(stdout).Decode(s) }()
	select {
	case err := <-ready:
		if err != nil {
			_ = cmd.Wait() // then all is said
			if strings.Contains(said.String(), "in use by another program") {
				return start(t) // that took a port between its choice and its use
			}
			t.Fatalf("suodi dev does not start: %v\n%s", err, said)
		}
	case <-time.After(patience):
		t.Fatalf("suodi dev does not start\n%s", said)
	}
	return s
}

// send sends a request to the API and returns the body of its answer.
func (s *system) send(method, path, body string) []byte {
	s.t.Helper()
	if strings.HasSuffix(path, "wait=edges") {
		path += "&wait_timeout=60" // the maximum: machines that run tests are busy
	}
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, s.API+path, strings.NewReader(body))
	if err != nil {
		s.t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+s.token)
	r.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		s.t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	got, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode >= 300 {
		s.t.Fatalf("%s %s: %d %s, %v", method, path, resp.StatusCode, got, err)
	}
	return got
}

// ask is send for responses in JSON.
func (s *system) ask(method, path, body string) (answer map[string]any) {
	s.t.Helper()
	if err := json.Unmarshal(s.send(method, path, body), &answer); err != nil {
		s.t.Fatal(err)
	}
	return answer
}

// visit opens a short URL with a user agent and returns the Location; "" for a page.
func (s *system) visit(url, agent string) string {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	r.Header.Set("User-Agent", agent)
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err := client.Do(r)
	if err != nil {
		s.t.Fatal(err)
	}
	_ = resp.Body.Close()
	return resp.Header.Get("Location")
}

// leads waits until a short URL leads to a destination: on a busy machine the console may show a new link
// before the edge has it.
func (s *system) leads(url, agent, where string) {
	s.t.Helper()
	to := s.visit(url, agent)
	for deadline := time.Now().Add(patience); to != where; to = s.visit(url, agent) {
		if time.Now().After(deadline) {
			s.t.Fatalf("%s leads to %q, want %q", url, to, where)
		}
		time.Sleep(30 * time.Millisecond)
	}
}
