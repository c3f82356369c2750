package mail_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/pem"
	"io"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/lib/mail"
)

// Most servers with TLS from the first byte accept passwords only as they are, which needs an encrypted
// connection.
func TestClusterPasswordOverTLS(t *testing.T) {
	known := httptest.NewTLSServer(nil) // has a certificate for example.com
	defer known.Close()
	roots := filepath.Join(t.TempDir(), "roots.pem")
	if err := os.WriteFile(roots, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: known.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("SSL_CERT_FILE", roots)
	said := make(chan string, 1)
	server := &mail.Server{
		Host: "example.com", Port: 465, Security: mail.TLS, User: "links", Password: "secret", From: "links@example.com",
		Dial: func(context.Context, string, string) (net.Conn, error) {
			ours, theirs := net.Pipe()
			go func() { said <- accept(tls.Server(theirs, &tls.Config{Certificates: known.TLS.Certificates})) }()
			return ours, nil
		},
	}
	if err := server.Send(t.Context(), mail.Message{To: "anna@example.com", Subject: "Hello", Text: "Text"}); err != nil {
		t.Error(err)
	}
	if all := <-said; !strings.Contains(all, "AUTH PLAIN AGxpbmtzAHNlY3JldA==") || !strings.Contains(all, "Subject: Hello") {
		t.Errorf("the server heard %q", all)
	}
}

// accept accepts messages until the client hangs up, and returns what it said.
func accept(conn net.Conn) string {
	defer func() { _ = conn.Close() }()
	say := func(text string) { _, _ = io.WriteString(conn, text+"\r\n") }
	say("220 example.com")
	var all strings.Builder
	data := false
	for in := bufio.NewScanner(conn); in.Scan(); {
		line := in.Text()
		all.WriteString(line + "\n")
		verb, _, _ := strings.Cut(line, " ")
		switch {
		case data && line != ".":
		case verb == "EHLO":
			say("250-example.com\r\n250 AUTH PLAIN LOGIN")
		case verb == "AUTH":
			say("235 welcome")
		case verb == "DATA":
			data = true
			say("354 go on")
		case verb == "QUIT":
			say("221 bye")
		default:
			data = false
			say("250 fine")
		}
	}
	return all.String()
}
