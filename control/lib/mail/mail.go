// Package mail sends messages in plain text through the operator's SMTP server. It must know nothing of what
// they are about.
package mail

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"strings"
	"time"

	gomail "github.com/wneessen/go-mail"
)

// How the connection to a server is encrypted.
const (
	StartTLS = "starttls" // after it has begun; never without
	TLS      = "tls"      // from the first byte
	None     = "none"
)

// timeout is for sending one message.
const timeout = 15 * time.Second

// Server is a server that accepts messages.
type Server struct {
	Host           string
	Port           int
	Security       string
	User, Password string // empty: it asks for none
	From           string // address, maybe with a name: Suodi <links@example.com>
	// Dial connects to it.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// Message is a message to one person.
type Message struct {
	To, Subject, Text string
}

// Send gives a message to the server.
func (s *Server) Send(ctx context.Context, m Message) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	letter := gomail.NewMsg()
	if err := letter.From(s.From); err != nil {
		return err
	}
	if err := letter.To(m.To); err != nil {
		return err
	}
	letter.Subject(m.Subject)
	letter.SetDate()
	letter.SetMessageID()
	letter.SetBodyString(gomail.TypeTextPlain, m.Text)
	var open net.Conn // the client leaves it open when it cannot sign in
	defer func() {
		if open != nil {
			_ = open.Close()
		}
	}()
	connect := func(ctx context.Context, network, address string) (conn net.Conn, err error) {
		if conn, err = s.Dial(ctx, network, address); err == nil {
			open = conn
		}
		return conn, err
	}
	policy, dial := gomail.NoTLS, connect
	switch s.Security {
	case StartTLS:
		policy = gomail.TLSMandatory
	case TLS:
		policy = gomail.TLSOpportunistic // it then sees that the connection is encrypted, and may send the password
		dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			plain, err := connect(ctx, network, address)
			if err != nil {
				return nil, err
			}
			conn := tls.Client(plain, &tls.Config{ServerName: s.Host, MinVersion: tls.VersionTLS12})
			if err := conn.HandshakeContext(ctx); err != nil {
				_ = plain.Close()
				return nil, err
			}
			return conn, nil
		}
	}
	options := []gomail.Option{gomail.WithPort(s.Port), gomail.WithTimeout(timeout), gomail.WithTLSPolicy(policy), gomail.WithDialContextFunc(dial)}
	if s.User != "" {
		options = append(options, gomail.WithSMTPAuth(gomail.SMTPAuthAutoDiscover), gomail.WithUsername(s.User), gomail.WithPassword(s.Password))
	}
	client, err := gomail.NewClient(s.Host, options...)
	if err != nil {
		return err
	}
	if err := client.DialAndSendWithContext(ctx, letter); err != nil {
		return fmt.Errorf("send mail through %s: %w", s.Host, err)
	}
	return nil
}

// Name returns a name for a text that somebody else wrote: programs make no link of what looks like an
// address in it.
func Name(name string) string {
	const joiner = "\u2060" // has no width
	return strings.NewReplacer(".", "."+joiner, ":", ":"+joiner, "@", "@"+joiner).Replace(name)
}
