package people

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// settings reads what is stored at a path, applies the flags that were given, by their names in the API, and
// saves it. derived are fields that follow from others unless they are given.
func settings(cmd *cobra.Command, c *command.Line, path string, flags map[string]string, extra map[string]any, derived ...string) error {
	fields := map[string]any{}
	_, err := c.Do(cmd.Context(), client.Call{Method: http.MethodGet, Path: path}, &fields)
	var missing *client.Problem
	if errors.As(err, &missing) && missing.Status == http.StatusNotFound {
		fields = map[string]any{}
	} else if err != nil {
		return err
	}
	for _, name := range derived {
		delete(fields, name)
	}
	for flag, field := range flags {
		if f := cmd.Flags().Lookup(flag); f.Changed {
			fields[field] = f.Value.String()
		}
	}
	for field, value := range extra {
		fields[field] = value
	}
	got, err := c.Do(cmd.Context(), client.Call{Method: http.MethodPut, Path: path, Body: fields}, nil)
	if err != nil || !c.JSON {
		return err
	}
	return c.WriteAnswer(got)
}

// ProviderCommand returns the command provider.
func ProviderCommand(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("provider", "Set up single sign-on", "Let people sign in with an OpenID Connect provider, or through a proxy that authenticates them."))
	providers := command.Objects[client.Provider]{One: "provider", Many: "providers"}
	var roles, networks []string
	var only, trust bool
	set := &cobra.Command{
		Use: "set NAME", Short: "Add a provider, or change the settings given as flags", Args: usage.Args("the provider's name"), ValidArgsFunction: cobra.NoFileCompletions,
		Example: `  suodi provider set company --issuer https://login.example.com/realms/company --client suodi --secret "$SECRET" \
    --groups groups --role marketing=editor --role '*@example.com=viewer'
  suodi provider set gate --header X-Forwarded-Email --network 10.1.2.3/32`,
		RunE: func(cmd *cobra.Command, args []string) error {
			extra := map[string]any{}
			if cmd.Flags().Changed("role") {
				all := []map[string]string{}
				for _, text := range roles {
					group, role, found := strings.Cut(text, "=")
					if !found {
						return usage.Wrong(cmd, "--role %s: write it like marketing=editor, or *@example.com=viewer for everybody with such an address", text)
					}
					role, space, _ := strings.Cut(role, "@")
					one := map[string]string{"role": role}
					if space != "" {
						one["space"] = space
					}
					if group != "*" {
						one["group"] = group
					}
					all = append(all, one)
				}
				extra["roles"] = all
			}
			for flag, value := range map[string]any{"network": networks, "only": only, "trust-addresses": trust} {
				if cmd.Flags().Changed(flag) {
					extra[map[string]string{"network": "networks", "only": "only", "trust-addresses": "trust_addresses"}[flag]] = value
				}
			}
			err := settings(cmd, c, "/v1/providers/"+url.PathEscape(args[0]), map[string]string{
				"title": "title", "issuer": "issuer", "client": "client_id", "secret": "client_secret", "groups": "groups", "header": "header",
			}, extra)
			if err != nil || c.JSON {
				return err
			}
			return sayApproval(cmd, c, args[0])
		},
	}
	flags := set.Flags()
	flags.String("title", "", "`text` on the sign-in button")
	flags.String("issuer", "", "`URL` of an OpenID Connect provider, exactly as the provider specifies it")
	flags.String("client", "", "client `id` from the provider")
	flags.String("secret", "", "client `secret` from the provider")
	flags.String("groups", "", "`claim`, or proxy header, that contains the user's groups")
	flags.StringArrayVar(&roles, "role", nil, "role for a group, as `GROUP=ROLE`, or GROUP=ROLE@SPACE for one space; *@DOMAIN means everybody with an address there, and * everybody; can be repeated. Give all roles at once, as they replace the old ones")
	flags.String("header", "", "`header` in which a proxy sends the e-mail address")
	flags.StringSliceVar(&networks, "network", nil, "`networks` that the proxy connects from")
	flags.BoolVar(&only, "only", false, "turn off passwords and passkeys; you can still sign in with the admin token")
	flags.BoolVar(&trust, "trust-addresses", false, "treat e-mail addresses as verified if the provider does not say whether they are")
	for _, name := range []string{"title", "issuer", "client", "secret", "groups", "role", "header", "network"} {
		usage.Complete(set, name, cobra.NoFileCompletions)
	}
	cmd.AddCommand(providers.List(c, "List the providers", func(p *client.Provider) []string { return []string{p.Name, p.Issuer + p.Header, p.RedirectURL} }, "NAME", "ISSUER OR HEADER", "REDIRECT URL"),
		set, providers.Delete(c, "Delete a provider, but keep its users"), applicantCommand(c))
	return cmd
}

// sayApproval says so if a provider's role for everybody does not let everybody in.
func sayApproval(cmd *cobra.Command, c *command.Line, name string) error {
	p, _, err := command.Ask(cmd.Context(), c, (*client.Client).GetProvider, client.GetProviderRequest{Name: name})
	if err == nil && p.NeedsApproval {
		c.Say("anybody can have an account at %s, so new people wait until you approve them with `suodi provider applicant`; to let colleagues in at once, write --role '*@example.com=viewer' with your domain", p.Issuer)
	}
	return err
}

// MailCommand returns the command mail.
func MailCommand(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("mail", "Set up the mail server", "Set up the server that sends invitations and password-reset links."))
	set := &cobra.Command{
		Use: "set", Short: "Change the settings given as flags", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Example: `  suodi mail set --host smtp.example.com --user links --password "$PASSWORD" --from 'Suodi <links@example.com>'`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return settings(cmd, c, "/v1/mail", map[string]string{"host": "host", "security": "security", "user": "user", "password": "password", "from": "from"}, nil, "port")
		},
	}
	for _, f := range [][2]string{
		{"host", "`name` of the SMTP server; empty to send no mail"},
		{"security", "`encryption`: starttls, tls or none"},
		{"user", "user `name` for the server"},
		{"password", "`password` for the server"},
		{"from", "sender's `address`"},
	} {
		set.Flags().String(f[0], "", f[1])
		usage.Complete(set, f[0], cobra.NoFileCompletions)
	}
	test := &cobra.Command{
		Use: "test ADDRESS", Short: "Send a message to test the settings", Args: usage.Args("an e-mail address"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			_, err := c.Do(cmd.Context(), client.Call{Method: http.MethodPost, Path: "/v1/mail/test", NoKey: true, Body: map[string]string{"to": args[0]}}, nil)
			return err
		},
	}
	cmd.AddCommand(set, test)
	return cmd
}
