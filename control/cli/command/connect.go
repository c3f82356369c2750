package command

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/identity"
)

// DefaultAddr is the URL of the control plane's API by default.
const DefaultAddr = "http://127.0.0.1:7070"

// Remote adds the flags of the connection to a control plane to a command and
// its subcommands.
func (c *Line) Remote(cmd *cobra.Command) *cobra.Command {
	flags := cmd.PersistentFlags()
	flags.StringVar(&c.addr, "addr", "", "the control plane's `URL` (default SUODI_ADDR, else "+DefaultAddr+")")
	flags.StringVar(&c.ca, "ca", "", "`file` with the CA certificate to trust: the cluster's, which is identity/ca.pem in a node's data folder, or your own (default SUODI_CA, else the CAs that this machine trusts)")
	flags.StringVar(&c.token, "token", "", "API `token` (default SUODI_TOKEN, else the admin token of a control plane on this machine)")
	flags.StringVar(&c.Key, "idempotency-key", "", "`key` that makes it safe to repeat the command within 24 hours: with the same key, no change is made twice")
	_ = cmd.RegisterFlagCompletionFunc("idempotency-key", cobra.NoFileCompletions)
	_ = cmd.RegisterFlagCompletionFunc("addr", cobra.NoFileCompletions) // fails only for a flag that is not there
	_ = cmd.RegisterFlagCompletionFunc("token", cobra.NoFileCompletions)
	return cmd
}

// Session is a client and where its token came from.
type Session struct {
	*client.Client
	source string // where the token came from, for messages; empty: no token
	// Describe explains a problem.
	Describe func(*client.Problem) string
	// Again says how to repeat the command safely when its outcome is unknown.
	Again func() string
}

// Addr returns the control plane's address from flag, environment or default.
func (c *Line) Addr() (*url.URL, error) {
	return ParseAddr(cmp.Or(c.addr, c.Getenv("SUODI_ADDR"), DefaultAddr))
}

// Connect creates a client from flags, environment and data folder. It sends
// nothing.
func (c *Line) Connect() (*Session, error) {
	base, err := c.Addr()
	if err != nil {
		return nil, err
	}
	s := &Session{Describe: c.Describe}
	token := ""
	switch {
	case c.token != "":
		token, s.source = c.token, "--token"
	case c.Getenv("SUODI_TOKEN") != "":
		token, s.source = c.Getenv("SUODI_TOKEN"), "SUODI_TOKEN"
	case IsLoopback(base.Hostname()):
		// Never send this machine's admin token to another.
		token, s.source = c.machineToken()
	}
	if strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r == 0x7f }) {
		return nil, usage.New("the token from " + s.source + " contains a space or line break; copy it again")
	}
	config := client.Config{URL: base.Scheme + "://" + base.Host, Token: token, Language: c.Language, UserAgent: "suodi/" + Version(), IdempotencyKey: c.nextKey}
	var slow sync.Once
	config.Throttled = func(time.Duration) {
		slow.Do(func() {
			c.Say("the control plane is limiting requests; waiting until it accepts more")
		})
	}
	if path := cmp.Or(c.ca, c.Getenv("SUODI_CA")); path != "" && base.Scheme == "https" {
		if config.TLS, err = identity.TrustFile(path); err != nil {
			return nil, err
		}
	}
	if s.Client, err = client.New(config); err != nil {
		return nil, err
	}
	s.Again = func() string {
		return "run the same command again with --idempotency-key " + output.ShellQuote(c.Key) + ", which prevents the change from being made twice"
	}
	return s, nil
}

// nextKey returns the idempotency key of the next change. Each change of a
// command has its own, derived from the first.
func (c *Line) nextKey() string {
	c.keys.Lock()
	defer c.keys.Unlock()
	if c.Key == "" {
		c.Key = rand.Text()
	}
	c.changes++
	if c.changes == 1 {
		return c.Key
	}
	return c.Key + "+" + strconv.Itoa(c.changes)
}

// ParseAddr parses a control plane's address: a URL, or host:port.
func ParseAddr(text string) (*url.URL, error) {
	full := text
	if !strings.Contains(full, "://") {
		full = "http://" + full
	}
	u, err := url.Parse(full)
	switch {
	case err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https" ||
		u.User != nil || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "":
		return nil, usage.New(fmt.Sprintf("%q is not the address of a control plane; set --addr or SUODI_ADDR to a URL such as %s", text, DefaultAddr))
	case InClear(u):
		return nil, usage.New(fmt.Sprintf("%q would send the token over the network unencrypted; use https:// instead", text))
	}
	return u, nil
}

// InClear reports whether requests to a URL would cross the network unencrypted.
func InClear(u *url.URL) bool { return u.Scheme == "http" && !IsLoopback(u.Hostname()) }

// IsLoopback reports whether only this machine can reach a host.
func IsLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}

// Explain turns the error of a request into one that names the control plane
// and the way out.
func (s *Session) Explain(err error) error {
	var p *client.Problem
	var said *Refusal
	var untrusted *tls.CertificateVerificationError
	var maybe *client.UnknownOutcomeError
	switch {
	case err == nil, errors.As(err, &said), errors.Is(err, errDeclined):
		return err
	case errors.As(err, &maybe):
		return s.explainUnknownOutcome(maybe)
	case errors.As(err, &p) && errors.Is(err, client.ErrUnauthorized):
		return Refuse(p, s.unauthorized(p))
	case errors.As(err, &p):
		return Refuse(p, s.Describe(p))
	case errors.Is(err, context.Canceled):
		return errors.New("interrupted")
	case errors.Is(err, client.ErrNotRunning):
		return fmt.Errorf("no control plane is running at %s; start one with `suodi dev` or `make run`, or set a different address with --addr or SUODI_ADDR", s.URL())
	case errors.As(err, &untrusted):
		return fmt.Errorf("the certificate of %s is not trusted (%w); pass its CA certificate with --ca: for a cluster's own CA, that is identity/ca.pem in a node's data folder", s.URL(), untrusted.Err)
	case errors.Is(err, identity.ErrUntrusted), errors.Is(err, identity.ErrWrongCluster):
		return fmt.Errorf("the certificate of %s was not issued by the CA in --ca or SUODI_CA; if the operator has installed a different certificate, pass its CA certificate, or leave --ca out if it is publicly trusted (%w)", s.URL(), err)
	case errors.Is(err, client.ErrWantsTLS):
		return fmt.Errorf("%s only accepts TLS connections; use https:// in --addr or SUODI_ADDR", s.URL())
	case errors.Is(err, client.ErrNotControlPlane):
		return fmt.Errorf("the server at %s is not a Suodi control plane (%w); set the address of one with --addr or SUODI_ADDR", s.URL(), err)
	case errors.Is(err, client.ErrAnswerTooLong):
		return fmt.Errorf("the control plane at %s handled the request, but %w", s.URL(), err)
	case errors.Is(err, client.ErrLost):
		return fmt.Errorf("the control plane at %s closed the connection; try again", s.URL())
	default:
		return fmt.Errorf("cannot reach the control plane at %s: %w", s.URL(), err)
	}
}

// explainUnknownOutcome says that a change may have been made, and what to do about it.
func (s *Session) explainUnknownOutcome(u *client.UnknownOutcomeError) error {
	why := fmt.Sprintf("the control plane at %s closed the connection", s.URL())
	var p *client.Problem
	switch {
	case errors.Is(u, context.Canceled):
		why = "interrupted"
	case errors.As(u, &p), u.Refusal != nil:
		why = fmt.Sprintf("the control plane at %s did not confirm the change", s.URL())
	}
	next := "check before you try again"
	if u.IdempotencyKey != "" {
		next = s.Again()
	}
	text := why + ", so the change may or may not have been made; " + next
	if p != nil {
		return Refuse(p, text)
	}
	return errors.New(text)
}

// unauthorized explains why the token is refused and where to get one.
func (s *Session) unauthorized(p *client.Problem) string {
	const where = "`suodi dev` prints the admin token and stores it in " + TokenFile + " in its data folder (`suodi token show --data DIR`); pass it as --token or SUODI_TOKEN"
	if s.source == "" {
		return fmt.Sprintf("the control plane at %s requires a token, and there is none in --token, SUODI_TOKEN or %s; %s",
			s.URL(), filepath.Join(DefaultData, TokenFile), where)
	}
	return fmt.Sprintf("the control plane at %s rejected the token from %s: %s; %s", s.URL(), s.source, p.Error(), where)
}
