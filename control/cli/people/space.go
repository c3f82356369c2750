package people

import (
	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// SpaceCommand returns the command space.
func SpaceCommand(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("space", "Share links among the members of a space",
		"Share links among the members of a space, for example for a brand or a client. `suodi link update LINK --space NAME` adds a link, and `suodi user set USER --role member --space NAME` adds a colleague."))
	spaces := command.Objects[client.Space]{One: "space", Many: "spaces"}
	set := spaces.Set(c, &cobra.Command{Use: "set NAME", Short: "Create a space, or change its title", Args: usage.Args("the space's name")},
		func(cmd *cobra.Command, _ []string, fields command.Fields) (client.Change, error) {
			fields.Take(cmd, map[string]string{"title": "title"})
			return client.Change{}, nil
		}, func(s *client.Space) string { return "saved space " + s.Name })
	set.Flags().String("title", "", "`text` to display")
	usage.Complete(set, "title", cobra.NoFileCompletions)
	cmd.AddCommand(
		spaces.List(c, "List the spaces", func(s *client.Space) []string { return []string{s.Name, s.Title, output.Time(s.UpdatedAt)} }, "NAME", "TITLE", "CHANGED"),
		set, spaces.Delete(c, "Delete a space; its links are kept, but no longer shared"),
	)
	return cmd
}
