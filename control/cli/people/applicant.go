package people

import (
	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// applicantCommand returns the command provider applicant.
func applicantCommand(c *command.Line) *cobra.Command {
	cmd := usage.Group("applicant", "List and approve those who wait to be let in",
		`List and approve those who have signed in at a provider and wait to be let in: new people at a
provider that the public shares, such as Google, and unknown accounts with a user's address.
Anybody can choose any name there, so go by the address.`)
	applicants := command.Objects[client.Applicant]{One: "applicant", Many: "applicants", Called: "id"}
	cmd.AddCommand(
		applicants.List(c, "List those who wait", applicantRow, "ID", "ADDRESS", "NAME", "BECOMES", "PROVIDER", "SINCE"),
		approveCommand(c),
		applicants.Delete(c, "Take somebody off the list"),
	)
	return cmd
}

func applicantRow(a *client.Applicant) []string {
	address, becomes := a.Address, "a new user"
	if address != "" && !a.AddressConfirmed {
		address += " (not confirmed)"
	}
	if a.User != "" {
		becomes = "the existing user " + a.UserName
	}
	return []string{a.ID, address, a.Name, becomes, a.Provider, output.Time(a.CreatedAt)}
}

func approveCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "approve ID", Short: "Let somebody in", ValidArgsFunction: cobra.NoFileCompletions,
		Args: usage.Args("the applicant's id (see `suodi provider applicant list`)"),
		RunE: func(cmd *cobra.Command, args []string) error {
			request := client.ApproveApplicantRequest{ID: args[0]}
			u, got, err := command.Ask(cmd.Context(), c, (*client.Client).ApproveApplicant, request)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			c.Say("%s can sign in now: %s", u.Name, describe(u.Roles))
			return nil
		},
	}
}
