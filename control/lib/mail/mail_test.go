package mail_test

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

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

// What a server does after it has accepted a message is no error, and no server makes sending hang.
func TestServerHabits(t *testing.T) {
	t.Parallel()
	refused := errors.New("any other error")
	for name, test := range map[string]struct {
		replies map[string]string
		user    string
		want    error
		within  time.Duration
	}{
		"it hangs up after accepting":  {replies: map[string]string{"QUIT": hangUp, "NOOP": hangUp, "RSET": hangUp}},
		"it answers QUIT with garbage": {replies: map[string]string{"QUIT": "\x00\x00\x1a"}},
		"it does not answer QUIT":      {replies: map[string]string{"QUIT": silent}, within: time.Second},
		"it does not greet": {
			replies: map[string]string{"": silent}, want: mail.ErrSilent, within: time.Minute,
		},
		"it does not answer EHLO": {
			replies: map[string]string{"EHLO": silent}, want: mail.ErrSilent, within: time.Minute,
		},
		"it does not confirm": {
			replies: map[string]string{".": silent}, want: mail.ErrUnconfirmed, within: time.Minute,
		},
		"it refuses for now":        {replies: map[string]string{".": "451 try later"}, want: refused},
		"it wants a plain password": {user: "links", want: mail.ErrPlainPassword},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				_, err := sendTo(t, test.replies, test.user)
				if err != nil && !errors.Is(err, mail.ErrUnconfirmed) && strings.Contains(err.Error(), "try later") {
					err = refused
				}
				if took := time.Since(start); !errors.Is(err, test.want) || took > test.within {
					t.Errorf("got %v after %s, want %v", err, took, test.want)
				}
			})
		})
	}
}

func TestGreetsWithFullName(t *testing.T) {
	t.Parallel()
	heard, err := sendTo(t, nil, "")
	if err != nil || !regexp.MustCompile(`^EHLO [\w-]+\.[\w.-]+\nMAIL FROM:<links@example.com>`).MatchString(heard) {
		t.Errorf("the server heard %q; error: %v", heard, err)
	}
}

// sendTo sends a message without encryption to a server with some replies, and returns what that heard.
func sendTo(t *testing.T, replies map[string]string, user string) (string, error) {
	t.Helper()
	heard := make(chan string, 1)
	server := &mail.Server{
		Host: "smtp.example.com", Port: 25, Security: mail.None, User: user, From: "Suodi <links@example.com>",
		Dial: func(context.Context, string, string) (net.Conn, error) {
			ours, theirs := net.Pipe()
			go func() { heard <- converse(theirs, replies) }()
			return ours, nil
		},
	}
	err := server.Send(t.Context(), mail.Message{To: "anna@example.com", Subject: "Hello", Text: "Text"})
	return <-heard, err
}

// accept accepts messages until the client hangs up, and returns what it said.
func accept(conn net.Conn) string { return converse(conn, nil) }

// The replies with which a server says nothing.
const (
	hangUp = "hang up"
	silent = "silent"
)

// converse is accept for a server that has other replies to some verbs, to the dot that ends a message, or to "" for
// its greeting.
func converse(conn net.Conn, replies map[string]string) string {
	defer func() { _ = conn.Close() }()
	verb := ""
	say := func(usual string) {
		switch reply := cmp.Or(replies[verb], usual); reply {
		case hangUp:
			_ = conn.Close()
		case silent:
		default:
			_, _ = io.WriteString(conn, reply+"\r\n")
		}
	}
	say("220 example.com")
	var all strings.Builder
	data := false
	for in := bufio.NewScanner(conn); in.Scan(); {
		line := in.Text()
		all.WriteString(line + "\n")
		verb, _, _ = strings.Cut(line, " ")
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
