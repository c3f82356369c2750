package command

import (
	"net/http"

	"github.com/spf13/cobra"

	"suodi/control/cli/usage"
	"suodi/control/client"
)

// Adopt returns the command adopt, for objects that act later with their authors' rights.
func (k Objects[T]) Adopt(c *Line, short string) *cobra.Command {
	return &cobra.Command{
		Use:   "adopt NAME",
		Short: short,
		Long: short + ". A " + k.One + " is orphaned when whoever created or last changed it has lost the right to it, " +
			"or their token has ended. You take the place of both, so use a token that lasts.",
		Args:              usage.Args("the " + k.One + "'s name"),
		ValidArgsFunction: k.complete(),
		RunE: func(cmd *cobra.Command, args []string) error {
			got, err := c.Do(cmd.Context(), client.Call{Method: http.MethodPost, Path: k.path(args[0]) + "/adopt"}, new(T))
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			c.Say("adopted %s %s; it acts with your rights", k.One, args[0])
			return nil
		},
	}
}

// OrphanState returns what a list says about an object that is orphaned, and nothing for others.
func OrphanState(orphaned bool) string {
	if !orphaned {
		return ""
	}
	return "paused until adopted"
}

// OrphanPair returns the line of show that says what is paused, why, and how it goes on. It has no value, and so
// is not shown, unless the object is orphaned.
func (k Objects[T]) OrphanPair(name string, orphaned bool, paused string) [2]string {
	if !orphaned {
		return [2]string{}
	}
	why := ", because whoever created or last changed this " + k.One + " has lost the right to it, or their token has ended"
	return [2]string{"orphaned", paused + why + "; run `suodi " + k.One + " adopt " + name + "`"}
}
