package people

import (
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// providerFields are the fields of a provider by their flags.
var providerFields = map[string]string{
	"title": "title", "issuer": "issuer", "client": "client_id", "secret": "client_secret", "scope": "scopes",
	"groups": "groups", "header": "header", "network": "networks", "only": "only",
	"trust-addresses": "trust_addresses",
}

// editProvider changes the fields that flags give.
func editProvider(cmd *cobra.Command, fields command.Fields) (client.Change, error) {
	fields.Take(cmd, providerFields)
	if !cmd.Flags().Changed("role") {
		return client.Change{}, nil
	}
	texts, err := cmd.Flags().GetStringArray("role")
	roles := []map[string]string{}
	for _, text := range usage.Words(texts) {
		i := strings.LastIndexByte(text, '=') // Groups from LDAP have such signs in their names.
		if i < 0 {
			return client.Change{}, usage.Wrong(cmd, "--role %s: write it like marketing=editor, or *@example.com=viewer for everybody with such an address", text)
		}
		role, space, _ := strings.Cut(text[i+1:], "@")
		entry := map[string]string{"role": role, "space": space}
		if group := text[:i]; group != "*" {
			entry["group"] = group
		}
		roles = append(roles, entry)
	}
	fields["roles"] = roles
	return client.Change{}, err
}

// ProviderCommand returns the command provider.
func ProviderCommand(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("provider", "Set up single sign-on", "Let people sign in with an OpenID Connect provider, or through a proxy that authenticates them."))
	providers := command.Objects[client.Provider]{One: "provider", Many: "providers"}
	set := &cobra.Command{
		Use: "set NAME", Short: "Add a provider, or change the settings given as flags", Args: usage.Args("the provider's name"), ValidArgsFunction: cobra.NoFileCompletions,
		Example: `  suodi provider set company --issuer https://login.example.com/realms/company --client suodi --secret "$SECRET" \
    --groups groups --role marketing=editor --role '*@example.com=viewer'
  suodi provider set gate --header X-Forwarded-Email --network 10.1.2.3/32`,
		RunE: func(cmd *cobra.Command, args []string) error {
			for flag, field := range providerFields {
				c.Labels["body."+field] = "--" + flag
			}
			saved := &client.Provider{}
			edit := func(fields command.Fields) (client.Change, error) { return editProvider(cmd, fields) }
			got, err := c.Amend(cmd.Context(), "/v1/providers/"+url.PathEscape(args[0]), saved, edit)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			if saved.NeedsApproval {
				c.Say("anybody can have an account at %s, so new people wait until you approve them with `suodi provider applicant`; to let colleagues in at once, write --role '*@example.com=viewer' with your domain", saved.Issuer)
			}
			return nil
		},
	}
	flags := set.Flags()
	flags.String("title", "", "`text` on the sign-in button")
	flags.String("issuer", "", "`URL` of an OpenID Connect provider, exactly as the provider specifies it")
	flags.String("client", "", "client `id` from the provider")
	flags.String("secret", "", "client `secret` from the provider")
	flags.StringSlice("scope", nil, "`scopes` to ask for besides openid; can be repeated; empty: profile, email, and the one that is called like --groups if the provider offers it")
	flags.String("groups", "", "`claim`, or proxy header, that contains the user's groups")
	flags.StringArray("role", nil, "role for a group, as `GROUP=ROLE`, or GROUP=ROLE@SPACE for one space; *@DOMAIN means everybody with an address there, and * everybody; can be repeated. Give all roles at once, as they replace the old ones")
	flags.String("header", "", "`header` in which a proxy sends the e-mail address")
	flags.StringSlice("network", nil, "`networks` that the proxy connects from")
	flags.Bool("only", false, "turn off passwords and passkeys; you can still sign in with the admin token")
	flags.Bool("trust-addresses", false, "treat e-mail addresses as verified if the provider does not say whether they are")
	for name := range strings.FieldsSeq("title issuer client secret scope groups role header network") {
		usage.Complete(set, name, cobra.NoFileCompletions)
	}
	cmd.AddCommand(providers.List(c, "List the providers", func(p *client.Provider) []string { return []string{p.Name, p.Issuer + p.Header, p.RedirectURL} }, "NAME", "ISSUER OR HEADER", "REDIRECT URL"),
		set, testProviderCommand(c), providers.Delete(c, "Delete a provider, but keep its users"), applicantCommand(c))
	return cmd
}
