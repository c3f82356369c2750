package main

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"suodi/control/api/endpoint"
	"suodi/control/cli"
	"suodi/control/client"
)

// flaky is a proxy that spoils the first answers of its backend.
type flaky struct {
	to    http.Handler
	spoil func(w http.ResponseWriter)

	mu   sync.Mutex
	left int // answers to spoil
}

func (f *flaky) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.left > 0 {
		f.left--
		f.to.ServeHTTP(httptest.NewRecorder(), r) // the change is made, but the answer is lost
		f.spoil(w)
		return
	}
	f.to.ServeHTTP(w, r)
}

func hangUp(http.ResponseWriter) { panic(http.ErrAbortHandler) }

func unavailable(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(http.StatusServiceUnavailable)
	_, _ = io.WriteString(w, `{"status":503,"title":"Service Unavailable","detail":"not now"}`)
}

// connectTo returns a client of a control plane.
func connectTo(t testing.TB, address, token string) *client.Client {
	t.Helper()
	c, err := client.New(client.Config{URL: address, Token: token})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// startFlaky puts a flaky proxy before a control plane.
func startFlaky(t *testing.T, left int, spoil func(http.ResponseWriter)) (f *flaky, address, token string) {
	t.Helper()
	server := openControl(t, t.TempDir())
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
	to, err := url.Parse(server.APIURL())
	if err != nil {
		t.Fatal(err)
	}
	f = &flaky{to: httputil.NewSingleHostReverseProxy(to), spoil: spoil, left: left}
	proxy := httptest.NewServer(f)
	t.Cleanup(proxy.Close)
	return f, proxy.URL, server.Token()
}

// TestClusterOutcomeUnknown checks that a command with an unknown outcome says so and how to
// repeat it, and that repeating it changes nothing twice.
func TestClusterOutcomeUnknown(t *testing.T) {
	t.Parallel()
	lost := func(w http.ResponseWriter) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusServiceUnavailable)
		_, _ = io.WriteString(w, `{"type":"`+endpoint.OutcomeUnknown+`","status":503,"title":"Service Unavailable","detail":"not known"}`)
	}
	f, address, token := startFlaky(t, 0, hangUp)
	suodi := func(spoil func(http.ResponseWriter), args ...string) (stdout, stderr string, code int) {
		f.mu.Lock()
		f.spoil, f.left = spoil, 100
		if spoil == nil {
			f.left = 0
		}
		f.mu.Unlock()
		var out, errs bytes.Buffer
		code = cli.Run(t.Context(), cli.Invocation{
			Args: append(args, "--addr", address, "--token", token), Stdout: &out, Stderr: &errs,
			Getenv: func(string) string { return "" },
		})
		return out.String(), errs.String(), code
	}
	again := regexp.MustCompile(`so the change may or may not have been made; run the same command again with --idempotency-key (\S+), which prevents the change from being made twice`)
	for name, spoil := range map[string]func(http.ResponseWriter){"connection lost": hangUp, "outcome unknown": lost} {
		t.Run(name, func(t *testing.T) {
			args := []string{"link", "create", "https://example.org/" + url.PathEscape(name), "--no-wait"}
			_, said, code := suodi(spoil, args...)
			key := again.FindStringSubmatch(said)
			if code != cli.ExitFailed || key == nil {
				t.Fatalf("code %d: %s", code, said)
			}
			out, said, code := suodi(nil, append(args, "--idempotency-key", key[1])...)
			if code != cli.ExitDone {
				t.Fatalf("code %d: %s", code, said)
			}
			list, _, err := connectTo(t, address, token).ListLinks(t.Context(), client.ListLinksRequest{Query: url.PathEscape(name)})
			if err != nil || len(list.Links) != 1 {
				t.Errorf("%+v, want 1 link (%v)", list, err)
			} else if list.Links[0].ShortURL != strings.TrimSpace(out) {
				t.Errorf("it prints %s, there is %s", out, list.Links[0].ShortURL)
			}
		})
	}
	if _, said, _ := suodi(hangUp, "token", "create", "x"); !strings.Contains(said, "check before you try again") {
		t.Errorf("a change without an idempotency key: %s", said)
	}
	if _, said, _ := suodi(unavailable, "link", "delete", "nowhere", "--no-wait"); strings.Contains(said, "not known whether") {
		t.Errorf("a change that was certainly not made: %s", said)
	}
}

// TestClusterBehind checks that a change which edges do not have in time is made,
// and that it is reported.
func TestClusterBehind(t *testing.T) {
	t.Parallel()
	var asked []string
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, r.URL.String())
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Suodi-Edges-Behind", "edge-2,edge-3")
		w.WriteHeader(http.StatusAccepted)
		_, _ = io.WriteString(w, `{"short_url":"http://s.example/x"}`)
	}))
	defer api.Close()
	var stdout, stderr bytes.Buffer
	for _, args := range [][]string{{"https://example.org/"}, {"https://example.org/", "--no-wait"}, {"https://example.org/", "--wait=false"}} {
		code := cli.Run(t.Context(), cli.Invocation{
			Args: append([]string{"link", "create", "--addr", api.URL}, args...), Stdout: &stdout, Stderr: &stderr,
			Getenv: func(string) string { return "" },
		})
		if code != cli.ExitDone {
			t.Fatalf("code %d: %s", code, &stderr)
		}
	}
	if want := []string{"/v1/links?wait=edges", "/v1/links", "/v1/links"}; !slices.Equal(asked, want) {
		t.Errorf("asked for %q, want %q", asked, want)
	}
	if !strings.HasPrefix(stdout.String(), "http://s.example/x\n") {
		t.Errorf("stdout %q", &stdout)
	}
	if want := "suodi: the change is stored, but these edges do not have it yet: edge-2,edge-3;"; !strings.HasPrefix(stderr.String(), want) {
		t.Errorf("stderr %q", &stderr)
	}
}
