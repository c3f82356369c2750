// Package signintest starts a provider of OpenID Connect on loopback for tests: npm's oidc-provider, which
// .ci/deps installs.
package signintest

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// The id and secret of the provider's only client.
const (
	Client = "suodi"
	Secret = "a secret of some length"
)

// patience bounds every wait for the provider, so that one that hangs fails its test and holds up no other.
const patience = 2 * time.Minute

// Provider is a running provider.
type Provider struct {
	t      testing.TB
	Issuer string
}

// Next is what the provider does from now on.
type Next struct {
	Person map[string]any `json:"person"` // whom it signs in, by their claims; without sub, nobody
	Keys   int            `json:"keys"`   // another number: it has new keys; the first is 1
	Behind int            `json:"behind"` // seconds by which its clock is behind
}

// Start runs a provider until the test ends. It sends people back to the given URLs only.
func Start(t testing.TB, redirects ...string) *Provider {
	t.Helper()
	root, err := os.Getwd()
	for err == nil {
		if _, missing := os.Stat(filepath.Join(root, "go.mod")); missing == nil {
			break
		}
		root = filepath.Dir(root)
	}
	var said bytes.Buffer
	program := exec.Command("node", append([]string{"provider.mjs"}, redirects...)...)
	program.Dir, program.Stderr = filepath.Join(root, "control/access/signin/signintest/provider"), &said
	in, err := program.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := program.StdoutPipe()
	if err == nil {
		err = program.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = in.Close()
		_ = program.Process.Kill() // It keeps nothing, and may have ended.
		_ = program.Wait()
	})
	watchdog := time.AfterFunc(patience, func() { _ = program.Process.Kill() })
	defer watchdog.Stop()
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		_ = program.Wait() // until all it said is read
		t.Fatalf("the provider did not start; it needs Node 18, and what `make deps` installs: %v\n%s", err, &said)
	}
	return &Provider{t, strings.TrimSpace(line)}
}

// Do changes what the provider does.
func (p *Provider) Do(next Next) {
	p.t.Helper()
	body, err := json.Marshal(next)
	if err != nil {
		p.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(p.t.Context(), patience)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPut, p.Issuer, bytes.NewReader(body))
	if err != nil {
		p.t.Fatal(err)
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		p.t.Fatal(err)
	}
	_ = answer.Body.Close()
}
