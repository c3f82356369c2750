package control_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"suodi/control"
	"suodi/control/lib/await"
)

// writeCertificate writes a self-signed certificate for a name, and its key.
func writeCertificate(t *testing.T, config control.Config, name string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{name}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	for path, block := range map[string]*pem.Block{
		config.APICertificate: {Type: "CERTIFICATE", Bytes: der}, config.APIKey: {Type: "PRIVATE KEY", Bytes: keyDER},
	} {
		if err := os.WriteFile(path, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// The API uses the operator's certificate and reloads it when it is replaced. With files that do
// not match it keeps the last good one.
func TestClusterAPICertificate(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	config := control.Config{
		Dir: filepath.Join(dir, "data"), API: "127.0.0.1:0", Feed: "127.0.0.1:0", Raft: "127.0.0.1:0",
		APICertificate: filepath.Join(dir, "api.crt"), APIKey: filepath.Join(dir, "api.key"), CertificateEvery: time.Millisecond,
	}
	if _, err := control.Open(t.Context(), config); err == nil || !strings.Contains(err.Error(), "api.crt") {
		t.Fatalf("without the files: %v", err)
	}
	writeCertificate(t, config, "first.example")
	s, err := control.Open(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}()
	if got := certificateName(t, s); got != "first.example" {
		t.Errorf("the API uses the certificate of %s", got)
	}
	if err := os.WriteFile(config.APICertificate, []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := certificateName(t, s); got != "first.example" {
		t.Errorf("with an invalid file the API uses the certificate of %s", got)
	}
	writeCertificate(t, config, "second.example")
	await.Until(t, "the new certificate is in use", func() bool { return certificateName(t, s) == "second.example" })
}

// certificateName returns the name in the certificate of a node's API.
func certificateName(t *testing.T, s *control.Server) string {
	t.Helper()
	address, secure := strings.CutPrefix(s.APIURL(), "https://")
	if !secure {
		t.Fatalf("the API is at %s", s.APIURL())
	}
	c, err := tls.Dial("tcp", address, &tls.Config{InsecureSkipVerify: true}) // the test reads the certificate
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	return c.ConnectionState().PeerCertificates[0].DNSNames[0]
}

// Reload reloads the certificate without waiting for the next periodic check, and keeps the last
// good one if that fails.
func TestClusterReload(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	config := control.Config{
		Dir: filepath.Join(dir, "data"), API: "127.0.0.1:0", Feed: "127.0.0.1:0", Raft: "127.0.0.1:0",
		APICertificate: filepath.Join(dir, "api.crt"), APIKey: filepath.Join(dir, "api.key"), CertificateEvery: time.Hour,
	}
	writeCertificate(t, config, "first.example")
	s, err := control.Open(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}()
	writeCertificate(t, config, "second.example")
	if err := s.Reload(); err != nil || certificateName(t, s) != "second.example" {
		t.Errorf("error %v; the API uses the certificate of %s", err, certificateName(t, s))
	}
	if err := os.Remove(config.APIKey); err != nil {
		t.Fatal(err)
	}
	if err := s.Reload(); err == nil || certificateName(t, s) != "second.example" {
		t.Errorf("without the key: error %v; the API uses the certificate of %s", err, certificateName(t, s))
	}
}
