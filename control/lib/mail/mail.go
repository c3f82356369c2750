// Package mail sends messages in plain text through the operator's SMTP server. It must know nothing of what
// they are about.
package mail

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/textproto"
	"os"
	"regexp"
	"strings"
	"time"

	gomail "github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"
)

// How the connection to a server is encrypted.
const (
	StartTLS = "starttls" // after it has begun; never without
	TLS      = "tls"      // from the first byte
	None     = "none"
)

const (
	// timeout is for sending one message.
	timeout = 15 * time.Second
	// farewell is how long a server may take to answer QUIT.
	farewell = time.Second
)

var (
	// ErrSilent says that a server did not answer in time, before it had the message.
	ErrSilent = errors.New("the mail server does not respond")
	// ErrUnconfirmed says that a server was given the whole message, and neither accepted nor refused it. Sending it
	// again would probably deliver it twice.
	ErrUnconfirmed = errors.New("the mail server has not confirmed the message, which has probably arrived")
	// ErrPlainPassword says that a server wants the password as it is, over a connection that is not encrypted.
	ErrPlainPassword = errors.New("the password is not sent without encryption")
)

// UsualPort returns the port at which servers offer a kind of encryption.
func UsualPort(security string) int {
	return map[string]int{StartTLS: 587, TLS: 465, None: 25}[security]
}

// UsualSecurity returns the encryption that servers offer at a port. It is never None.
func UsualSecurity(port int) string {
	if port == UsualPort(TLS) {
		return TLS
	}
	return StartTLS
}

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

// Send gives a message to the server. Once the server has accepted it, nothing that follows is an error.
func (s *Server) Send(ctx context.Context, m Message) error {
	letter, err := s.compose(m)
	if err != nil {
		return err
	}
	// The library sets no deadline for most steps, so the end of this context closes the connection.
	ctx, hangUp := context.WithTimeout(ctx, timeout)
	defer hangUp()
	client, err := s.connect(ctx)
	if err == nil {
		err = transmit(client, letter)
	}
	switch {
	case err == nil:
		defer time.AfterFunc(farewell, hangUp).Stop()
		_ = client.Quit() // QQ mail hangs up instead, or answers with garbage.
		return nil
	case errors.Is(err, gomail.ErrNoSupportedAuthDiscovered) && s.Security == None:
		err = ErrPlainPassword
	case errors.Is(ctx.Err(), context.DeadlineExceeded) && !errors.Is(err, ErrUnconfirmed):
		err = ErrSilent
	}
	return fmt.Errorf("send mail through %s: %w", s.Host, err)
}

func (s *Server) compose(m Message) (*gomail.Msg, error) {
	letter := gomail.NewMsg()
	if err := errors.Join(letter.From(s.From), letter.To(m.To)); err != nil {
		return nil, err
	}
	letter.Subject(m.Subject)
	letter.SetDate()
	letter.SetMessageIDWithValue(rand.Text() + "@" + s.ownName())
	letter.SetBodyString(gomail.TypeTextPlain, m.Text)
	return letter, nil
}

// fullName matches host names with a domain.
var fullName = regexp.MustCompile(`^[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)+$`)

// ownName returns the name to greet the server with. Many refuse one without a domain, such as a container's.
func (s *Server) ownName() string {
	if host, err := os.Hostname(); err == nil && fullName.MatchString(host) {
		return host
	}
	domain := strings.TrimRight(s.From[strings.LastIndexByte(s.From, '@')+1:], "> ")
	if fullName.MatchString(domain) {
		return domain
	}
	return "[127.0.0.1]"
}

// connect returns a client that has signed in. Its connection lasts until ctx ends.
func (s *Server) connect(ctx context.Context) (*smtp.Client, error) {
	dial := func(_ context.Context, network, address string) (net.Conn, error) {
		plain, err := s.Dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		context.AfterFunc(ctx, func() { _ = plain.Close() }) // It may be closed already.
		if s.Security != TLS {
			return plain, nil
		}
		conn := tls.Client(plain, &tls.Config{ServerName: s.Host, MinVersion: tls.VersionTLS12})
		return conn, conn.HandshakeContext(ctx)
	}
	policy := gomail.NoTLS
	switch s.Security {
	case StartTLS:
		policy = gomail.TLSMandatory
	case TLS:
		policy = gomail.TLSOpportunistic // it then sees that the connection is encrypted, and may send the password
	}
	options := []gomail.Option{
		gomail.WithPort(s.Port), gomail.WithTimeout(timeout), gomail.WithTLSPolicy(policy),
		gomail.WithDialContextFunc(dial), gomail.WithHELO(s.ownName()),
	}
	if s.User != "" {
		options = append(options, gomail.WithSMTPAuth(gomail.SMTPAuthAutoDiscover),
			gomail.WithUsername(s.User), gomail.WithPassword(s.Password))
	}
	client, err := gomail.NewClient(s.Host, options...)
	if err != nil {
		return nil, err
	}
	return client.DialToSMTPClientWithContext(ctx)
}

// transmit sends a message to its one recipient. The library's own Send goes on with NOOP and RSET, and reports their
// errors as the message's.
func transmit(client *smtp.Client, letter *gomail.Msg) error {
	from, err := letter.GetSender(false)
	if err != nil {
		return err
	}
	to, err := letter.GetRecipients()
	if err != nil {
		return err
	}
	if err := client.Mail(from); err != nil {
		return fmt.Errorf("sender: %w", err)
	}
	if err := client.Rcpt(to[0]); err != nil {
		return fmt.Errorf("recipient: %w", err)
	}
	data, err := client.Data()
	if err != nil {
		return err
	}
	if _, err := letter.WriteTo(data); err != nil {
		return err
	}
	if err := client.Text.W.Flush(); err != nil { // Close would not tell that nothing has been sent.
		return err
	}
	err = data.Close()
	if _, isRefusal := errors.AsType[*textproto.Error](err); err != nil && !isRefusal {
		return fmt.Errorf("%w: %w", ErrUnconfirmed, err)
	}
	return err
}

// Name returns a name for a text that somebody else wrote: programs make no link of what looks like an
// address in it.
func Name(name string) string {
	const joiner = "\u2060" // has no width
	return strings.NewReplacer(".", "."+joiner, ":", ":"+joiner, "@", "@"+joiner).Replace(name)
}
