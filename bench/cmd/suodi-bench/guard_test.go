package main

import (
	"bytes"
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

// wantOutcome runs the program, and checks its exit code and parts of what it says.
func wantOutcome(t *testing.T, code int, says []string, args ...string) {
	t.Helper()
	stdout, stderr, got := call(t, args...)
	for _, part := range says {
		if got != code || !strings.Contains(stdout+stderr, part) {
			t.Errorf("%q: exit %d, want %d and %q in:\n%s%s", args, got, code, part, stdout, stderr)
		}
	}
}

func TestClusterGuardsAPipeline(t *testing.T) {
	saved := filepath.Join(t.TempDir(), "a.json")
	load := []string{
		"run", redirecting(t) + "/a", redirecting(t) + "/b", "--stages", "100ms:200/s,0s:0.1k,100ms:100",
		"--warmup", "0s", "--timeout", "1m", "--start", "100ms", "--save", saved, "--require",
	}
	wantOutcome(t, 0, []string{"none failed", "failed=0 holds"}, append(load, "failed=0")...)
	wantOutcome(t, 1, []string{"p99<1ns does not hold"}, append(load, "p99<1ns")...)
	wantOutcome(t, 2, []string{"p98 is not a figure"}, append(load, "p98<1s")...)
	wantOutcome(t, 2, []string{"50 is not a limit for p99"}, append(load, "p99<50")...)
	wantOutcome(t, 0, []string{"2 loads together"}, "merge", saved)
	wantOutcome(t, 1, []string{"too short to be compared"}, "compare", saved, saved, "--fail")
}

// A stall during a warm-up would go unnoticed, so there is none between rounds.
func TestClusterWarmsUpOnce(t *testing.T) {
	var visits atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		visits.Add(1)
		http.Redirect(w, r, "https://example.org/", http.StatusFound)
	}))
	t.Cleanup(server.Close)
	wantOutcome(t, 0, []string{"none failed"},
		"run", server.URL+"/a", "--rate", "100", "-d", "100ms", "--rounds", "3", "--warmup", "500ms", "--timeout", "1m")
	const measured, inWarmup = 30, 50
	if got := visits.Load(); got >= measured+2*inWarmup {
		t.Errorf("%d visits were made", got)
	}
}

func TestClusterSendsWhatBrowsersSend(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Join(r.Header["Accept-Language"], ",") == "de" {
			http.Redirect(w, r, "https://example.org/", http.StatusFound)
		}
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0) // Some handshakes are meant to fail.
	server.StartTLS()
	t.Cleanup(server.Close)
	ca := filepath.Join(t.TempDir(), "ca.pem")
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	if err := os.WriteFile(ca, certificate, 0o600); err != nil {
		t.Fatal(err)
	}
	load := []string{
		"run", server.URL + "/a", "--rate", "20", "-d", "100ms", "--warmup", "0s", "--timeout", "1m",
		"-H", "accept-language: de",
	}
	wantOutcome(t, 0, []string{"X25519MLKEM768", "certificates were not checked"}, load...)
	wantOutcome(t, 0, []string{" X25519 ", "none failed"}, append(load, "--x25519", "--verify", "--ca", ca)...)
	wantOutcome(t, 1, []string{"certificate is valid for"}, append(load, "--ca", ca, "--host", "wrong.invalid")...)
	wantOutcome(t, 2, []string{"must be one line"}, append(load, "-H", "A: b\r\nC: d")...)
}

func TestClusterReplayNamesDifferences(t *testing.T) {
	path := filepath.Join(t.TempDir(), "access.log")
	const line = `192.0.2.1 - - [24/Dec/2026:18:00:00 +0000] "GET /a HTTP/1.1" 302 0 "-" "Mozilla/5.0"` + "\n"
	text := line + strings.NewReplacer("/a", "/gone", "302", "404").Replace(line) + "nonsense\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	says := []string{"1 of 2 failed", `1 answered 302 where the log has 404, for example: "/gone"`, "were left out: 1"}
	wantOutcome(t, 1, says, "replay", path, redirecting(t), "--speed", "10", "--timeout", "1m")
}

func TestHelpBeginsWithAnExample(t *testing.T) {
	stdout, _, _ := call(t)
	example, commands, _ := strings.Cut(stdout, "Commands:")
	if !strings.Contains(example, "--require") || !strings.Contains(commands, "lab") ||
		strings.Contains(commands, "soak") {
		t.Errorf("the help is:\n%s", stdout)
	}
	for _, args := range [][]string{{"lab", "soak", "--help"}, {"soak", "--help"}} {
		wantOutcome(t, 0, []string{"--max-lag"}, args...)
	}
}

func TestClusterAddressComesFromTheEnvironment(t *testing.T) {
	isAsked := make(chan bool, 100)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		isAsked <- true
		w.WriteHeader(http.StatusForbidden)
	}))
	t.Cleanup(server.Close)
	environment := map[string]string{"SUODI_ADDR": server.URL, "SUODI_TOKEN": "token"}
	var said bytes.Buffer
	run(t.Context(), invocation{
		args: []string{"fill", "--links", "1"}, stdout: &said, stderr: &said,
		getenv: func(name string) string { return environment[name] },
	})
	if len(isAsked) == 0 {
		t.Errorf("the server was not asked: %s", &said)
	}
}
