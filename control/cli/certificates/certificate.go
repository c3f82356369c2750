package certificates

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// Command returns the command certificate.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("certificate", "Order and renew certificates automatically",
		`Have the cluster order certificates from an ACME server such as Let's Encrypt,
distribute them to the edges and renew them. To get started, configure the server with
suodi certificate setup, then order a certificate for each domain with suodi certificate
order.`))
	cmd.AddCommand(setupCommand(c), orderCommand(c), listCommand(c), showCommand(c), renewCommand(c), deleteCommand(c))
	return cmd
}

func setupCommand(c *command.Line) *cobra.Command {
	var directory, ca, email string
	var agree bool
	cmd := &cobra.Command{
		Use: "setup", Short: "Configure the ACME account, and agree to the terms of service", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Set the ACME server to order certificates from, and the e-mail address for its notices.
Settings that are not given as flags stay the same. Without any flags, the current
settings are shown.`,
		Example: `  suodi certificate setup --email ops@example.com --agree-tos
  suodi certificate setup --directory https://ca.internal/acme/directory --directory-ca ca.pem --agree-tos`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			settings, got, err := command.Get(cmd.Context(), c, (*client.Client).GetAcme)
			if err != nil {
				return err
			}
			given := cmd.Flags().Changed
			if !given("agree-tos") && !given("email") && !given("directory") && !given("directory-ca") {
				return showSettings(c, got, settings)
			}
			body := client.AcmeFields{TermsAgreed: settings.TermsAgreed, Directory: &settings.Directory, DirectoryCa: &settings.DirectoryCa, Email: &settings.Email}
			if given("directory") && directory != settings.Directory {
				body.Directory, body.TermsAgreed = &directory, false // nobody has agreed to this server's terms
				if directory == "" {
					body.DirectoryCa = nil // Let's Encrypt has a publicly trusted certificate
				}
			}
			if given("agree-tos") {
				body.TermsAgreed = agree
			} else if !body.TermsAgreed {
				return usage.Wrong(cmd, "add --agree-tos if you agree to the ACME server's terms of service; Let's Encrypt's are at https://letsencrypt.org/repository/")
			}
			if given("email") {
				body.Email = &email
			}
			if given("directory-ca") {
				roots := ""
				if ca != "" {
					text, err := os.ReadFile(ca)
					if err != nil {
						return usage.Wrong(cmd, "--directory-ca: %s", err)
					}
					roots = string(text)
				}
				body.DirectoryCa = &roots
			}
			settings, got, err = command.Ask(cmd.Context(), c, (*client.Client).PutAcme, client.PutAcmeRequest{Body: body, IfMatch: got.ETag()})
			if err != nil {
				return err
			}
			return showSettings(c, got, settings)
		},
	}
	cmd.Flags().StringVar(&directory, "directory", "", "`URL` of the ACME server's directory; '' for Let's Encrypt, the default")
	cmd.Flags().StringVar(&ca, "directory-ca", "", "PEM `file` with the CA certificates for checking the ACME server's own certificate; '' for the CAs that the control nodes trust, the default")
	cmd.Flags().StringVar(&email, "email", "", "e-mail `address` for notices from the ACME server")
	cmd.Flags().BoolVar(&agree, "agree-tos", false, "agree to the ACME server's terms of service; --agree-tos=false stops all orders")
	usage.Complete(cmd, "directory", cobra.NoFileCompletions)
	usage.Complete(cmd, "email", cobra.NoFileCompletions)
	return cmd
}

func showSettings(c *command.Line, got *client.Response, s *client.Acme) error {
	if c.JSON {
		return c.WriteAnswer(got)
	}
	agreed, checked := "not agreed to, so no certificates are ordered", "checked against the CAs that the control nodes trust"
	if s.TermsAgreed {
		agreed = "agreed to"
	}
	if s.DirectoryCa != "" {
		checked = fmt.Sprintf("checked against the CAs set here (%d)", strings.Count(s.DirectoryCa, "BEGIN CERTIFICATE"))
	}
	return c.Pairs([][2]string{{"ACME server", s.Directory}, {"its certificate", checked}, {"email", s.Email}, {"terms of service", agreed}}...)
}

func orderCommand(c *command.Line) *cobra.Command {
	var console bool
	var challenge string
	var wait time.Duration
	cmd := &cobra.Command{
		Use: "order NAME", Short: "Order a certificate and keep it renewed", Args: usage.Args("the domain, or the console's host name"),
		Long: `Have the cluster order a certificate and keep it renewed. NAME is a registered domain
or, with --console, the host name of the console and the API. It must point to the
edges, because the ACME server validates it there on port 80 or 443.`,
		Example: `  suodi certificate order s.example.com --wait 2m
  suodi certificate order links.example.com --console
  suodi certificate order s.example.com --challenge dns-01`,
		ValidArgsFunction: c.CompleteDomains,
		RunE: func(cmd *cobra.Command, args []string) error {
			body := client.PutCertificateInput{Console: &console}
			if challenge != "" {
				body.Challenge = &challenge
			}
			cert, got, err := command.Ask(cmd.Context(), c, (*client.Client).PutCertificate, client.PutCertificateRequest{Name: args[0], Body: body})
			if err != nil {
				return err
			}
			if wait > 0 {
				if cert, got, err = await(cmd.Context(), c, args[0], wait); err != nil {
					return err
				}
			}
			return showCertificate(c, got, cert)
		},
	}
	cmd.Flags().BoolVar(&console, "console", false, "order the certificate for the console and the API, not for links")
	cmd.Flags().StringVar(&challenge, "challenge", "", "ACME `challenge` to use: http-01, tls-alpn-01 or dns-01 (default: any suitable one)")
	cmd.Flags().DurationVar(&wait, "wait", 0, "`time` to wait for the certificate, such as 2m; the command fails if it takes longer")
	usage.Complete(cmd, "challenge", cobra.FixedCompletions([]string{"http-01", "tls-alpn-01", "dns-01"}, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "wait", cobra.NoFileCompletions)
	return cmd
}

// pollInterval is the pause between checks whether a certificate was issued.
const pollInterval = 500 * time.Millisecond

// await waits until a certificate is issued. It reports what holds the order up, which is
// also the error on a timeout.
func await(ctx context.Context, c *command.Line, name string, most time.Duration) (*client.ManagedCertificate, *client.Response, error) {
	end, said := time.Now().Add(most), ""
	for {
		cert, got, err := command.Ask(ctx, c, (*client.Client).GetCertificate, client.GetCertificateRequest{Name: name})
		if err != nil || cert.State == "valid" {
			return cert, got, err
		}
		why := "the ACME server has not responded yet"
		if cert.HeldUp != nil {
			why = cert.HeldUp.Detail + "; " + cert.HeldUp.Hint
			if why != said {
				c.Say("suodi: no certificate yet: %s", output.Printable(why))
			}
			said = why
		}
		if time.Now().After(end) {
			return nil, nil, fmt.Errorf("no certificate for %s after %s: %s", name, most, output.Printable(why))
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return nil, nil, ctx.Err()
		}
	}
}

func listCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the certificates that the cluster manages", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, got, err := command.Get(cmd.Context(), c, (*client.Client).ListCertificates)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			var rows [][]string
			for i := range list.Certificates {
				cert := &list.Certificates[i]
				use, why := "links", ""
				if cert.Console {
					use = "console"
				}
				if cert.HeldUp != nil {
					why = output.Shorten(cert.HeldUp.Detail, 80)
				}
				rows = append(rows, []string{cert.Name, use, cert.State, timeOf(cert.NotAfter), timeOf(cert.RenewAt), why})
			}
			return c.Table("NAME", "USED FOR", "STATE", "EXPIRES", "RENEWAL", "PROBLEM").Write(rows)
		},
	}
}

func timeOf(t *time.Time) string {
	if t == nil {
		return "-"
	}
	return output.Time(*t)
}

func showCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "show NAME", Short: "Show a certificate or, if it has not been issued, why and what to do", Args: usage.Args("the domain, or the console's host name"), ValidArgsFunction: c.CompleteDomains,
		RunE: func(cmd *cobra.Command, args []string) error {
			cert, got, err := command.Ask(cmd.Context(), c, (*client.Client).GetCertificate, client.GetCertificateRequest{Name: args[0]})
			if err != nil {
				return err
			}
			return showCertificate(c, got, cert)
		},
	}
}

func showCertificate(c *command.Line, got *client.Response, cert *client.ManagedCertificate) error {
	if c.JSON {
		return c.WriteAnswer(got)
	}
	pairs := [][2]string{{"name", cert.Name}, {"state", cert.State}, {"expires", timeOf(cert.NotAfter)}, {"renewal", timeOf(cert.RenewAt)}, {"challenge", cert.Challenge}}
	if up := cert.HeldUp; up != nil {
		pairs = append(pairs, [][2]string{{"problem", output.Printable(up.Detail)}, {"solution", up.Hint}, {"next attempt", timeOf(up.RetryAt)}}...)
	}
	return c.Pairs(pairs...)
}

func renewCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "renew NAME", Short: "Renew a certificate now, or retry its order", Args: usage.Args("the domain, or the console's host name"), ValidArgsFunction: c.CompleteDomains,
		Long: "Order a certificate now, even if the current one is far from expiring. If the ACME server has asked the cluster to wait, it may reject the order.",
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := command.Send(cmd.Context(), c, (*client.Client).RenewCertificate, client.RenewCertificateRequest{Name: args[0]}); err != nil {
				return err
			}
			c.Say("started the order; `suodi certificate show %s` shows its progress", output.ShellQuote(args[0]))
			return nil
		},
	}
}

func deleteCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "delete NAME", Short: "Delete a managed certificate", Args: usage.Args("the domain, or the console's host name"), ValidArgsFunction: c.CompleteDomains,
		RunE: func(cmd *cobra.Command, args []string) error {
			_, err := command.Send(cmd.Context(), c, (*client.Client).DeleteCertificate, client.DeleteCertificateRequest{Name: args[0]})
			return err
		},
	}
}
