package main

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/bench/report"
)

// call runs the program and returns what it says and its exit code.
func call(t *testing.T, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	var out, errs bytes.Buffer
	code = run(ctx, invocation{args: args, stdout: &out, stderr: &errs, getenv: func(string) string { return "" }})
	return out.String(), errs.String(), code
}

// callUntil runs the program with a longer and longer --duration until done accepts
// the outcome: a busy machine answers few visits in a short time. args are those of
// the last run.
func callUntil(t *testing.T, done func(stdout, stderr string, code int) bool, first ...string) (args []string, stdout, stderr string, code int) {
	t.Helper()
	for duration := 150 * time.Millisecond; ; duration *= 4 {
		args = append(slices.Clone(first), "--warmup", "50ms", "--connections", "2", "--duration", duration.String())
		stdout, stderr, code = call(t, args...)
		if done(stdout, stderr, code) || duration > 30*time.Second {
			return args, stdout, stderr, code
		}
	}
}

func succeeded(_, _ string, code int) bool { return code == 0 }

func redirecting(t *testing.T) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", "https://www.example.org"+r.URL.Path)
		w.WriteHeader(http.StatusFound)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// TestClusterRun measures, saves, and compares what was saved.
func TestClusterRun(t *testing.T) {
	url, dir := redirecting(t), t.TempDir()
	saved, page := filepath.Join(dir, "a.json"), filepath.Join(dir, "a.html")
	args, stdout, stderr, code := callUntil(t, succeeded, "run", url, "--links", "100", "--location", "https://www.example.org/",
		"--rounds", "4", "--timeout", "1m", "--save", saved, "--report", page)
	if code != 0 || !strings.Contains(stdout, "p99.9 µs") || !strings.Contains(stderr, "round 4 of 4") {
		t.Fatalf("exit %d\n%s%s", code, stdout, stderr)
	}
	r, err := readFile(saved, report.Read)
	if err != nil || r.Kind != "run" || len(r.Subjects) != 1 || len(r.Subjects[0].Rounds) != 4 || strings.Join(r.Command, " ") != strings.Join(args, " ") {
		t.Errorf("%v: %+v", err, r)
	}
	if html, err := os.ReadFile(page); err != nil || !strings.HasPrefix(string(html), "<!doctype html>") {
		t.Errorf("%v, page %.50q", err, html)
	}
	stdout, stderr, code = call(t, "compare", saved, saved, "--fail")
	if code != 0 || !strings.Contains(stdout, "no difference larger than the noise") {
		t.Errorf("exit %d\n%s%s", code, stdout, stderr)
	}
	// The same report, half as fast.
	for i := range r.Subjects[0].Rounds {
		r.Subjects[0].Rounds[i].Rate = 1 + float64(i)/100
	}
	worse := filepath.Join(dir, "b.json")
	if err := writeFile(worse, r.WriteJSON); err != nil {
		t.Fatal(err)
	}
	stdout, stderr, code = call(t, "compare", saved, worse, "--fail")
	if code != 1 || !strings.Contains(stdout, "worse by") || !strings.Contains(stderr, "the second report is worse") {
		t.Errorf("exit %d\n%s%s", code, stdout, stderr)
	}
	// An invalid report fails the comparison, and subjects that only one has are named.
	r.Subjects[0].Name, r.Subjects[0].Rounds[0].Visits = "another", 0
	r.Subjects = append(r.Subjects, report.Subject{Name: strings.TrimPrefix(url, "http://"), Scenario: r.Subjects[0].Scenario, Rounds: r.Subjects[0].Rounds[1:]})
	if err := writeFile(worse, r.WriteJSON); err != nil {
		t.Fatal(err)
	}
	stdout, stderr, code = call(t, "compare", saved, worse, "--fail")
	if code != 1 || !strings.Contains(stdout, "Only B contains another") || !strings.Contains(stderr, "a report is invalid: another") {
		t.Errorf("exit %d\n%s%s", code, stdout, stderr)
	}
	_, stdout, _, code = callUntil(t, succeeded, "run", url+"/a", "--json", "--fresh", "--rate", "100", "--timeout", "1m")
	if r, err := report.Read(strings.NewReader(stdout)); err != nil || code != 0 || r.Subjects[0].Rounds[0].Target != 100 {
		t.Errorf("exit %d, %v\n%s", code, err, stdout)
	}
}

func TestClusterSweep(t *testing.T) {
	found := func(stdout, stderr string, code int) bool {
		return code == 0 && strings.Contains(stdout, "20.0 visits per second is the highest rate") && strings.Contains(stderr, "20 per second again")
	}
	_, stdout, stderr, code := callUntil(t, found, "sweep", redirecting(t)+"/a", "--limit", "10s", "--from", "10", "--most", "20", "--confirm", "1", "--timeout", "1m")
	if !found(stdout, stderr, code) {
		t.Fatalf("exit %d\n%s%s", code, stdout, stderr)
	}
}

func TestClusterParts(t *testing.T) {
	for _, args := range [][]string{{"table", "--links", "500"}, {"classify"}, {"filter"}} {
		stdout, stderr, code := call(t, append(args, "--rounds", "1", "--duration", "2ms")...)
		if code != 0 || !strings.Contains(stdout, "p50 µs") {
			t.Errorf("%q: exit %d\n%s%s", args, code, stdout, stderr)
		}
	}
}

// TestClusterFailsLoudly: what measured nothing, or errors, exits with 1 and says why;
// a wrong command line exits with 2.
func TestClusterFailsLoudly(t *testing.T) {
	broken := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(broken.Close)
	const nobody = "http://127.0.0.1:1/a"
	missing := filepath.Join(t.TempDir(), "missing")
	for _, c := range []struct {
		code int
		says string
		args []string
	}{
		{1, "nothing was measured", []string{"run", broken.URL + "/a"}},
		{1, "returned status 404", []string{"run", broken.URL + "/a"}},
		{1, "could not connect", []string{"run", nobody, "--timeout", "200ms"}},
		{1, "returned status 404", []string{"sweep", broken.URL + "/a"}},
		{2, "no links to visit", []string{"run", broken.URL}},
		{2, "one of --links, --links-file and a path", []string{"run", broken.URL + "/a", "--links", "3"}},
		{2, "must be http://", []string{"run", "localhost:8080"}},
		{2, "a URL is required", []string{"run"}},
		{2, "--resume requires an https URL", []string{"run", broken.URL + "/a", "--resume", "0.5"}},
		{2, "popularity", []string{"run", broken.URL + "/a", "--popularity", "pareto"}},
		{1, "missing", []string{"run", broken.URL, "--links-file", missing}},
		{1, "missing", []string{"run", broken.URL + "/a", "--agents", missing}},
		{2, "--help", []string{"run", "--nonsense"}},
	} {
		failed := func(_, stderr string, code int) bool { return code == c.code && strings.Contains(stderr, c.says) }
		args, stdout, stderr, code := callUntil(t, failed, c.args...)
		if !failed(stdout, stderr, code) {
			t.Errorf("%q: exit %d, want %d; want %q in:\n%s%s", args, code, c.code, c.says, stdout, stderr)
		}
	}
	for _, c := range []struct {
		code int
		says string
		args []string
	}{
		{2, "exactly two reports are required", []string{"compare", "a"}},
		{1, "missing", []string{"compare", missing, missing}},
		{2, "server \"apache\"", []string{"peers", "--only", "apache"}},
		{2, "scenario \"slow\"", []string{"peers", "--scenarios", "slow"}},
		{2, "must be two different cores", []string{"peers", "--cores", "1,1"}},
		{2, "use either --rate or --share", []string{"churn", "--rate", "100", "--share", "0.2"}},
		{2, "--rate \"fast\"", []string{"churn", "--rate", "fast"}},
		{2, "must be a number such as", []string{"soak", "--links", "many"}},
		{2, "must be a number such as", []string{"soak", "--links", "0M"}},
		{2, "popularity \"x\"", []string{"soak", "--popularity", "x"}},
		{1, "missing", []string{"churn", "--links", "10", "--program", missing}},
		{2, "unexpected argument", []string{"table", "extra"}},
		{1, "missing", []string{"filter", "--module", missing}},
		{1, "missing", []string{"classify", "--agents", missing}},
		{1, "no API token", []string{"fill"}},
		{2, "is not a command", []string{"nonsense"}},
		{1, "specify one address", []string{"bare-server"}},
	} {
		stdout, stderr, code := call(t, c.args...)
		if code != c.code || !strings.Contains(stderr, c.says) {
			t.Errorf("%q: exit %d, want %d; want %q in:\n%s%s", c.args, code, c.code, c.says, stdout, stderr)
		}
	}
}

func TestSizing(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		visits, capacity float64
		cores            int
		want             string
	}{{30_000, 3900, 2, "need 8 edges"}, {100, 3900, 2, "need 2 edges"}} {
		if got := sizing(c.visits, c.capacity, c.cores); !strings.Contains(got, c.want) {
			t.Errorf("%s; want %s", got, c.want)
		}
	}
}
