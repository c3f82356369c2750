package certificates

import (
	"bytes"
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"suodi/control/api"
	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/feature/fleet"
	"suodi/control/state"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// TestClusterSetupKeepsTheRest checks that settings without a flag stay, such as another ACME
// server.
func TestClusterSetupKeepsTheRest(t *testing.T) {
	t.Parallel()
	cluster := statetest.New(t)
	server := httptest.NewTLSServer(api.New(api.Config{Backend: cluster, Cluster: struct{ fleet.Cluster }{}}))
	t.Cleanup(server.Close)
	plain := httptest.NewServer(server.Config.Handler)
	t.Cleanup(plain.Close)
	roots := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(roots, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	setup := func(flags ...string) (settings state.Acme, err error) {
		var said bytes.Buffer
		env := map[string]string{"SUODI_ADDR": plain.URL, "SUODI_TOKEN": cluster.Token()}
		cmd := setupCommand(&command.Line{Printer: output.Printer{Stdout: &said, Stderr: &said, Getenv: func(name string) string { return env[name] }}})
		cmd.SetArgs(flags)
		cmd.SetOut(&said)
		cmd.SetErr(&said)
		if err := cmd.ExecuteContext(t.Context()); err != nil {
			return settings, err
		}
		return settings, cluster.ReadLocal(t.Context(), func(r raftstore.Reader) (err error) {
			settings, err = state.GetAcme(r)
			return err
		})
	}
	const directory = "https://ca.internal/acme/directory"
	if _, err := setup("--directory", directory); err == nil {
		t.Error("a new ACME server is accepted without agreeing to its terms")
	}
	for _, flags := range [][]string{
		{"--directory", directory, "--directory-ca", roots, "--email", "ops@example.com", "--agree-tos"},
		{"--agree-tos=false"},
		{"--agree-tos"},
		{"--email", "ops@example.com"},
	} {
		settings, err := setup(flags...)
		if err != nil || settings.GetDirectory() != directory || len(settings.GetRoots()) == 0 || settings.GetEmail() != "ops@example.com" {
			t.Errorf("%q: settings are %v, %v", flags, settings, err)
		}
		if agreed := flags[0] != "--agree-tos=false"; settings.GetTermsAgreed() != agreed {
			t.Errorf("%q: terms agreed to is %v", flags, settings.GetTermsAgreed())
		}
	}
	if settings, err := setup("--directory", "", "--agree-tos"); err != nil || settings.GetDirectory() == directory || len(settings.GetRoots()) > 0 {
		t.Errorf("back to Let's Encrypt: settings are %v, %v", settings, err)
	}
}
