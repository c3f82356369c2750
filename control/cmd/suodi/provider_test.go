package main

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"strings"
	"testing"

	"suodi/control/access/signin/signintest"
	"suodi/control/cli"
)

// testProvider runs suodi provider test, and opens the address that it prints.
func (term terminal) testProvider() (stdout string, code int) {
	var out bytes.Buffer
	said, stderr := io.Pipe()
	go func() {
		args := []string{"provider", "test", "company"}
		in := cli.Invocation{
			Args:   args,
			Stdin:  strings.NewReader(""),
			Stdout: &out,
			Stderr: stderr,
			Getenv: term.getenv,
		}
		code = cli.Run(term.t.Context(), in)
		_ = stderr.Close()
	}()
	for lines := bufio.NewScanner(said); lines.Scan(); {
		if line := strings.TrimSpace(lines.Text()); strings.HasPrefix(line, "http") {
			browse(term.t, line)
		}
	}
	return out.String(), code
}

func browse(t *testing.T, page string) {
	t.Helper()
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, page, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := (&http.Client{Jar: jar}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
}

func TestClusterProviderTest(t *testing.T) {
	t.Parallel()
	term := openTerminal(t)
	provider := signintest.Start(t, term.server.APIURL()+"/signin/company/callback")
	term.run("provider", "set", "company", "--issuer", provider.Issuer, "--client", signintest.Client,
		"--secret", signintest.Secret, "--groups", "groups", "--role", "sales=editor")
	for _, test := range []struct {
		group, want string
		code        int
	}{
		{"sales", `(?s)groups: \["sales"\].*user +Mia \(new\)\nroles +editor\n`, cli.ExitDone},
		{"cooks\x1b[2J", `refused +your groups at company give you no role here: cooks[^\x1b]`, cli.ExitFailed},
	} {
		person := map[string]any{"sub": "1", "name": "Mia", "groups": []string{test.group}}
		provider.Do(signintest.Next{Keys: 1, Person: person})
		if shown, code := term.testProvider(); code != test.code || !regexp.MustCompile(test.want).MatchString(shown) {
			t.Errorf("exit code %d, and:\n%s", code, shown)
		}
	}
	if users := term.run("user", "list"); strings.Contains(users, "Mia") {
		t.Errorf("a test has made a user:\n%s", users)
	}
}

func TestClusterConsoleURLWithPath(t *testing.T) {
	t.Parallel()
	term := openTerminal(t)
	_, said, code := term.try("serve", "--data", t.TempDir(), "--api", "127.0.0.1:0", "--feed", "127.0.0.1:0",
		"--raft", "127.0.0.1:0", "--console-url", "https://www.example.com/links")
	if code != cli.ExitUsage || !strings.Contains(said, "below a path") {
		t.Errorf("exit code %d: %s", code, said)
	}
}
