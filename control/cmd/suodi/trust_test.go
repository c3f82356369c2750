package main

import (
	"bytes"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"suodi/control/cli"
	"suodi/control/protocol/identity"
)

// TestClusterTrust checks which certificates the command line trusts, and the advice
// for others.
func TestClusterTrust(t *testing.T) {
	t.Parallel()
	api := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"filters":["platform"]}`)
	}))
	defer api.Close()
	dir := t.TempDir()
	write := func(name string, text []byte) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	cluster, err := identity.NewAuthority("c1", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	own := write("own.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: api.Certificate().Raw}))
	for _, test := range []struct{ name, addr, ca, want string }{
		{"the authority that is given", api.URL, own, ""},
		{"one that nobody knows", api.URL, "", "is not trusted (x509: certificate signed by unknown authority); pass its CA certificate with --ca"},
		{"another name", strings.Replace(api.URL, "127.0.0.1", "localhost", 1), own, "is not trusted (x509: certificate is valid for example.com"},
		{"a cluster's authority", api.URL, write("cluster.pem", cluster.Certificate()), "was not issued by the CA in --ca or SUODI_CA"},
		{"no certificate", api.URL, write("none.pem", []byte("x")), "none.pem: it does not contain a PEM certificate"},
		{"no TLS", strings.Replace(api.URL, "https", "http", 1), "", "only accepts TLS connections; use https://"},
	} {
		t.Run(test.name, func(t *testing.T) {
			var stdout, stderr bytes.Buffer
			code := cli.Run(t.Context(), cli.Invocation{
				Args: []string{"filter", "chain", "--addr", test.addr, "--ca", test.ca}, Stdout: &stdout, Stderr: &stderr,
				Getenv: func(string) string { return "" },
			})
			if test.want == "" && (code != cli.ExitDone || stdout.String() != "platform\n") {
				t.Errorf("code %d: %s%s", code, &stdout, &stderr)
			}
			if !strings.Contains(stderr.String(), test.want) {
				t.Errorf("it says %q; want %q", &stderr, test.want)
			}
		})
	}
}
