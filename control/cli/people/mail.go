package people

import (
	"net"
	"strconv"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/lib/mail"
)

// editMail changes the fields that flags give.
func editMail(cmd *cobra.Command, fields command.Fields) error {
	given := cmd.Flags().Changed
	oldSecurity, _ := fields["security"].(string)
	oldPort, _ := fields["port"].(float64)
	fields.Take(cmd, map[string]string{
		"host": "host", "security": "security", "user": "user", "password": "password", "from": "from",
	})
	fields.DropEmpty("security")
	portText := cmd.Flags().Lookup("port").Value.String()
	if host, port, err := net.SplitHostPort(cmd.Flags().Lookup("host").Value.String()); err == nil {
		if given("port") {
			return usage.Wrong(cmd, "give the port either in --host or as --port")
		}
		fields["host"], portText = host, port
	}
	if portText == "" {
		if given("port") || given("security") && int(oldPort) == mail.UsualPort(oldSecurity) {
			delete(fields, "port") // The server takes the usual one for the encryption.
		}
		return nil
	}
	port, err := strconv.ParseUint(portText, 10, 16)
	if err != nil {
		return usage.Wrong(cmd, "%q is not a port; write a number such as 587", portText)
	}
	fields["port"] = port
	if !given("security") && port != uint64(oldPort) && callsForOtherSecurity(int(port), oldSecurity) {
		fields["security"] = mail.UsualSecurity(int(port))
	}
	return nil
}

// callsForOtherSecurity reports whether a well-known port does not go with a kind of encryption.
func callsForOtherSecurity(port int, security string) bool {
	if port == mail.UsualPort(mail.None) {
		return security == mail.TLS
	}
	return port == mail.UsualPort(mail.TLS) || port == mail.UsualPort(mail.StartTLS)
}

// MailCommand returns the command mail.
func MailCommand(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("mail", "Set up the mail server",
		"Set up the server that sends invitations and password-reset links."))
	set := &cobra.Command{
		Use: "set", Short: "Change the settings given as flags", Args: usage.Args(),
		ValidArgsFunction: cobra.NoFileCompletions,
		Example: `  suodi mail set --host smtp.example.com --user links --password "$PASSWORD" \
    --from 'Suodi <links@example.com>'`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			edit := func(fields command.Fields) (client.Change, error) { return client.Change{}, editMail(cmd, fields) }
			saved := &client.Mail{}
			got, err := c.Amend(cmd.Context(), "/v1/mail", saved, edit)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			if saved.Host != "" {
				c.Say("mail goes to %s, port %d, encryption %s; try it with `suodi mail test ADDRESS`",
					saved.Host, saved.Port, saved.Security)
			}
			return nil
		},
	}
	for _, f := range [][2]string{
		{"host", "`name` of the SMTP server, perhaps with a port; empty to send no mail"},
		{"port", "`number` of the port; without --security, 465 also chooses tls and 587 starttls; empty: the usual one"},
		{"security", "`encryption`: starttls, tls or none; the port follows it, unless that is an unusual one"},
		{"user", "user `name` for the server"},
		{"password", "`password` for the server"},
		{"from", "sender's `address`"},
	} {
		set.Flags().String(f[0], "", f[1])
		usage.Complete(set, f[0], cobra.NoFileCompletions)
	}
	test := &cobra.Command{
		Use: "test ADDRESS", Short: "Send a message to test the settings", Args: usage.Args("an e-mail address"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			request := client.TestMailRequest{Body: client.TestMailInput{To: args[0]}}
			_, err := command.Send(cmd.Context(), c, (*client.Client).TestMail, request)
			return err
		},
	}
	cmd.AddCommand(set, test)
	return cmd
}
