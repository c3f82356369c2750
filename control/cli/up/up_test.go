package up

import (
	"bytes"
	"context"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"suodi/control/api"
	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/client"
	"suodi/control/feature/fleet"
	"suodi/control/lib/configfile"
	"suodi/control/protocol/identity"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
)

// site is a fake machine: its control node is an API on a test state, and its edge only
// joins.
type site struct {
	t     *testing.T
	dir   string
	token string
	joins int  // how often the edge was given a join token
	cut   bool // the edge is interrupted while it joins
}

func (s *site) places() places {
	return foreground{folder: s.dir}.places()
}

func (*site) startControl(context.Context, bool, string) error { return nil }

func (s *site) startEdge(_ context.Context, _ bool, join string) error {
	if join != "" {
		s.joins++
	}
	folder := filepath.Join(s.places().edgeData, "identity")
	if _, err := identity.NewDraft(folder); err != nil || s.cut {
		return err
	}
	return os.WriteFile(filepath.Join(folder, "cert.pem"), nil, 0o600)
}
func (*site) own(context.Context, string) error { return nil }
func (*site) serve(context.Context) error       { return nil }
func (*site) stop() error                       { return nil }

func newSite(t *testing.T) *site {
	t.Helper()
	cluster := statetest.New(t)
	authority, err := identity.NewAuthority("test", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	key, err := authority.Key()
	if err != nil {
		t.Fatal(err)
	}
	cluster.Do(&statepb.Operation{Operation: &statepb.Operation_PutAuthority{PutAuthority: &statepb.PutAuthority{
		Authority: &statepb.Authority{Certificate: authority.Certificate(), Key: key},
	}}})
	server := httptest.NewServer(api.New(api.Config{Backend: cluster, Cluster: struct{ fleet.Cluster }{}}))
	t.Cleanup(server.Close)
	s := &site{t: t, dir: t.TempDir(), token: cluster.Token()}
	s.set("api", server.Listener.Addr().String())
	return s
}

func (s *site) set(key, value string) {
	s.t.Helper()
	if _, err := configfile.Edit(s.places().controlFile, []configfile.Key{{Name: key, Value: value}}); err != nil {
		s.t.Fatal(err)
	}
}

// up runs the command as it would with flags, and returns it with what it printed.
func (s *site) up(flags ...string) (*up, string, error) {
	s.t.Helper()
	var said bytes.Buffer
	line := &command.Line{Printer: output.Printer{Stdout: &said, Stderr: &said, Getenv: func(name string) string {
		return map[string]string{"SUODI_TOKEN": s.token}[name]
	}}}
	cmd, u := newCommand(line)
	u.machine, u.followWait = s, 0
	u.reach = func(ports ...string) *reach {
		return &reach{ports: ports, lookup: func(context.Context, string, string) ([]netip.Addr, error) { return nil, nil }}
	}
	u.given = cmd.Flags().Changed
	err := cmd.ParseFlags(append(flags, "--wait", "1ms"))
	if err == nil {
		err = u.check()
	}
	if err == nil {
		err = u.run(s.t.Context())
	}
	return u, said.String(), err
}

func (s *site) begins(with string, flags ...string) string {
	s.t.Helper()
	u, said, err := s.up(flags...)
	if err != nil {
		s.t.Fatalf("suodi up %s: %v", strings.Join(flags, " "), err)
	}
	if u.links != with {
		s.t.Errorf("suodi up %s: links begin with %s; want %s", strings.Join(flags, " "), u.links, with)
	}
	return said
}

// TestClusterUpAgain checks that running the command again, as a container does at each start,
// keeps an admin's changes. No start logs an invitation, but all say how to get one.
func TestClusterUpAgain(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	flags := []string{"--domain", "s.example.com", "--listen", ":8080"}
	if said := s.begins("http://s.example.com:8080", flags...); strings.Contains(said, "#code=") || !strings.Contains(said, "suodi up --invite") {
		t.Errorf("the first start logs: %s", said)
	}
	u, _, _ := s.up(flags...)
	if _, _, err := u.session.ChangeDomain(t.Context(), "s.example.com", map[string]any{"base_url": "https://s.example.com"}, client.Change{}); err != nil {
		t.Fatal(err)
	}
	if said := s.begins("https://s.example.com", flags...); strings.Contains(said, "#code=") {
		t.Errorf("a restart prints an invitation: %s", said)
	}
	flags = append(flags, "--base-url", "https://s.example.com:8443")
	s.begins("https://s.example.com:8443", flags...)
	if _, _, err := u.session.ChangeDomain(t.Context(), "s.example.com", map[string]any{"base_url": "https://s.example.com"}, client.Change{}); err != nil {
		t.Fatal(err)
	}
	s.begins("https://s.example.com", flags...)
}

// TestClusterUpJoinsAgain checks that the next run completes a join that was interrupted, and that a
// joined edge gets no further token.
func TestClusterUpJoinsAgain(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	for i, run := range []struct {
		cut  bool
		want int
	}{{true, 1}, {false, 2}, {false, 2}} {
		s.cut = run.cut
		s.begins("http://s.example.com", "--domain", "s.example.com")
		if s.joins != run.want {
			t.Errorf("after run %d the edge was given %d join tokens, want %d", i+1, s.joins, run.want)
		}
	}
}

// TestClusterUpWithCertificates checks that links begin with https once the machine has
// certificates, and that the console needs its own name, which is used in messages to staff.
func TestClusterUpWithCertificates(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.begins("http://s.example.com", "--domain", "s.example.com")
	if _, _, err := s.up("--console", "s.example.com", "--email", "ops@example.com"); err == nil || !strings.Contains(err.Error(), "a different name") {
		t.Errorf("the console may have the name of short links: %v", err)
	}
	if _, _, err := s.up("--console", "links.example.com"); err == nil || !strings.Contains(err.Error(), "--email") {
		t.Errorf("a console without --email: %v", err)
	}
	if has, err := configfile.Values(s.places().controlFile); err != nil || has["console-url"] != "" {
		t.Errorf("a rejected console is stored as %q, %v", has["console-url"], err)
	}
	s.begins("https://s.example.com", "--console", "links.example.com", "--email", "ops@example.com")
	has, err := configfile.Values(s.places().controlFile)
	if err != nil || has["console-url"] != "https://links.example.com" {
		t.Errorf("the console's URL is %q, %v", has["console-url"], err)
	}
	s.set("join", "token") // of a cluster that has agreed to the terms
	s.begins("https://s.example.com", "--console", "links.example.com")
}

// TestSetVariable checks that other variables in an environment file stay.
func TestSetVariable(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "edge.env")
	if err := os.WriteFile(path, []byte("SUODI_EDGE_JOIN=old\nSUODI_EDGE_PROBE_TOKEN=secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := setVariable(path, joinVariable, "new"); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(path); err != nil || string(text) != "SUODI_EDGE_PROBE_TOKEN=secret\nSUODI_EDGE_JOIN=new\n" {
		t.Errorf("the file has %q, %v", text, err)
	}
}
