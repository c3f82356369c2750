package links

import (
	"context"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

func renameCommand(c *command.Line) *cobra.Command {
	w, noAlias := &command.Waiting{}, false
	cmd := &cobra.Command{
		Use: "rename LINK SLUG", Short: "Give a link a new slug; the old one keeps working", Args: usage.Args("the link", "its new slug"),
		Long: `Give a link a new slug. The old one becomes an alias, so that printed links keep working; history, visits and
everything else stay with the link. ` + "`suodi link undo`" + ` reverts this, and ` + "`suodi link update LINK --alias ''`" + `
frees the old slugs later.`,
		Example: `  suodi link rename hello welcome
  suodi link rename go.example.com/hello welcome --no-alias`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			s, key, err := c.FindLink(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			slug, err := s.FindSlug(cmd.Context(), key.Domain, args[1])
			if err != nil {
				return err
			}
			return changeFound(cmd.Context(), c, s, key, func(ctx context.Context, api *client.Client, key link.Key) (*client.Link, *client.Response, error) {
				return api.RenameLink(ctx, client.RenameLinkRequest{
					Domain: key.Domain, Slug: key.Slug, Body: client.LinkRename{Slug: string(slug), NoAlias: &noAlias}, Change: w.Change(),
				})
			})
		},
	}
	cmd.Flags().BoolVar(&noAlias, "no-alias", false, "free the old slug instead, so that it stops working")
	w.Register(cmd)
	return cmd
}
