// Package people implements the commands user and space.
package people

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

const naming = "the user's name, address or id"

var roles = []string{"owner", "editor", "member", "viewer", "creator"}

// role has the flags that say what somebody may do.
type role struct {
	client.RoleFields
}

func (r *role) flags(cmd *cobra.Command, c *command.Line) {
	flags := cmd.Flags()
	flags.StringVar(&r.Role, "role", "", "`role`: owner (can do everything), editor (can change all links), member (can change their own links and those in their spaces), viewer (can only look), creator (can only create links)")
	flags.StringVar(&r.Domain, "domain", "", "limit the role to links on this `domain`")
	flags.StringVar(&r.Space, "space", "", "limit the role to links in this `space`; with --domain, to those of the space on that domain")
	flags.StringSliceVar(&r.Tags, "tag", nil, "for a creator: `tags` added to all their links")
	flags.StringVar(&r.Template, "template", "", "for a creator: `template` that all their links are created from")
	usage.Complete(cmd, "role", cobra.FixedCompletions(roles, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "domain", c.CompleteDomains)
	usage.Complete(cmd, "template", c.CompleteTemplates)
	for _, name := range []string{"space", "tag"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
}

// change returns a user's roles, with the one for the flags' place as the flags say. A creator keeps the tags and the
// template that are not given.
func (r *role) change(cmd *cobra.Command, roles []client.RoleFields) ([]client.RoleFields, error) {
	all := []client.RoleFields{}
	var had client.RoleFields
	for _, has := range roles {
		if has.Domain == r.Domain && has.Space == r.Space {
			had = has
		} else {
			all = append(all, has)
		}
	}
	changed := r.RoleFields
	changed.Role = cmp.Or(r.Role, had.Role)
	switch changed.Role {
	case "":
		return nil, usage.Wrong(cmd, "the user has no role for this place; add --role creator, or name the place with --domain or --space")
	case "none":
		return all, nil
	}
	if changed.Role == had.Role && !cmd.Flags().Changed("tag") {
		changed.Tags = had.Tags
	}
	if changed.Role == had.Role && !cmd.Flags().Changed("template") {
		changed.Template = had.Template
	}
	return append(all, changed), nil
}

// describe returns roles as people read them.
func describe(roles []client.RoleFields) string {
	var all []string
	for _, r := range roles {
		text := r.Role
		if r.Domain != "" {
			text += " of " + r.Domain
		}
		if r.Space != "" {
			text += " in " + r.Space
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

// UserCommand returns the command user.
func UserCommand(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("user", "Invite colleagues, and set what they can do", "Invite colleagues, and set what they can do. They sign in to the console with their name."))
	cmd.AddCommand(inviteCommand(c), linkCommand(c), listCommand(c), showCommand(c), setCommand(c), removeCommand(c))
	return cmd
}

// invite makes an invitation and prints its URL.
func invite(cmd *cobra.Command, c *command.Line, body client.InvitationFields, said string) error {
	made, got, err := command.Ask(cmd.Context(), c, (*client.Client).CreateInvitation, client.CreateInvitationRequest{Body: body})
	if err != nil || c.JSON {
		return c.WriteUnless(err, got)
	}
	if _, err := fmt.Fprintln(c.Stdout, made.URL); err != nil {
		return err
	}
	c.Say("%s; it works once, and only until %s", said, output.Time(made.ExpiresAt))
	if u, err := url.Parse(made.URL); err == nil && command.IsLoopback(u.Hostname()) {
		c.Say("it only opens on this machine; to invite people elsewhere, set --console-url for `suodi serve`, then run this again")
	}
	if made.MailProblem != "" {
		c.Say("the e-mail could not be sent: %s", made.MailProblem)
	}
	return nil
}

func inviteCommand(c *command.Line) *cobra.Command {
	r, address := &role{}, ""
	cmd := &cobra.Command{
		Use: "invite NAME", Short: "Invite somebody and print the link to send them", Args: usage.Args("the person's name"),
		Long: "Invite somebody, and print a link that you can send them in any chat. They can change the name and choose a password.",
		Example: `  suodi user invite Anna --role editor
  suodi user invite Li --role member --space brand`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if r.Role == "" {
				return usage.Wrong(cmd, "--role is missing; it sets what %s can do: %s", args[0], strings.Join(roles, ", "))
			}
			body := client.InvitationFields{Name: &args[0], Role: &r.Role, Tags: r.Tags}
			for _, f := range []struct {
				given string
				to    **string
			}{{r.Domain, &body.Domain}, {r.Space, &body.Space}, {r.Template, &body.Template}, {address, &body.Address}} {
				if f.given != "" {
					*f.to = &f.given
				}
			}
			return invite(cmd, c, body, "send "+args[0]+" this link")
		},
	}
	r.flags(cmd, c)
	cmd.Flags().StringVar(&address, "address", "", "their e-mail `address`; the invitation is sent there if a mail server is set up")
	return cmd
}

func linkCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "link NAME", Short: "Print a link that lets somebody choose a new password", Args: usage.Args(naming), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			return invite(cmd, c, client.InvitationFields{User: &args[0]}, "send "+args[0]+" this link to choose a new password")
		},
	}
}

func listCommand(c *command.Line) *cobra.Command {
	query := url.Values{}
	cmd := command.Objects[client.User]{Many: "users", Query: query}.List(c, "List the users", func(u *client.User) []string {
		return []string{u.Name, describe(u.Roles), u.Address, output.Time(u.CreatedAt), u.ID}
	}, "NAME", "ROLES", "ADDRESS", "SINCE", "ID")
	cmd.Flags().Func("space", "only users with a role in this `space`", func(name string) error { query.Set("space", name); return nil })
	cmd.Flags().BoolFunc("left", "only users who have left", func(string) error { query.Set("left", "true"); return nil })
	usage.Complete(cmd, "space", cobra.NoFileCompletions)
	return cmd
}

func showCommand(c *command.Line) *cobra.Command {
	return command.Objects[client.User]{One: "user", Many: "users"}.Show(c, "Show a user", func(u *client.User) [][2]string {
		left := ""
		if u.LeftAt != nil {
			left = output.Time(*u.LeftAt)
		}
		return [][2]string{{"id", u.ID}, {"name", u.Name}, {"address", u.Address}, {"roles", describe(u.Roles)}, {"since", output.Time(u.CreatedAt)}, {"left", left}}
	})
}

func setCommand(c *command.Line) *cobra.Command {
	r, name, address := &role{}, "", ""
	cmd := &cobra.Command{
		Use: "set NAME", Short: "Change what a user can do, or their name or address", Args: usage.Args(naming),
		Long: "Change what a user can do, or their name or address. --role replaces their role everywhere or, with --domain, --space or both, only the role for exactly that place; --role none removes it. For a space on several domains, set a role for each.",
		Example: `  suodi user set anna --role viewer
  suodi user set anna --role member --space brand
  suodi user set anna --role editor --space brand --domain go.example.com
  suodi user set anna --role none --space brand`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			request := client.UpdateUserRequest{ID: args[0]}
			if cmd.Flags().Changed("name") {
				request.Body.Name = client.Set(name)
			}
			if cmd.Flags().Changed("address") {
				request.Body.Address = client.Set(address)
			}
			if r.Role != "" || cmd.Flags().Changed("tag") || cmd.Flags().Changed("template") {
				u, got, err := command.Ask(cmd.Context(), c, (*client.Client).GetUser, client.GetUserRequest{ID: args[0]})
				if err != nil {
					return err
				}
				all, err := r.change(cmd, u.Roles)
				if err != nil {
					return err
				}
				request.Body.Roles, request.IfMatch = client.Set(all), got.ETag()
			}
			u, got, err := command.Ask(cmd.Context(), c, (*client.Client).UpdateUser, request)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			c.Say("%s: %s", u.Name, describe(u.Roles))
			return nil
		},
	}
	r.flags(cmd, c)
	cmd.Flags().StringVar(&name, "name", "", "new `name`")
	cmd.Flags().StringVar(&address, "address", "", "e-mail `address`")
	for _, flag := range []string{"name", "address"} {
		usage.Complete(cmd, flag, cobra.NoFileCompletions)
	}
	return cmd
}

func removeCommand(c *command.Line) *cobra.Command {
	request := client.RemoveUserRequest{}
	cmd := &cobra.Command{
		Use: "remove NAME", Short: "Remove a user", Args: usage.Args(naming),
		Long: `Remove a user. Their sessions and tokens stop working immediately. Their links stay as they
are; --to gives them to a colleague. Histories keep the name unless --forget erases
it, which you can also do later.`,
		Example:           "  suodi user remove anna --to li",
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			request.ID = args[0]
			_, err := command.Send(cmd.Context(), c, (*client.Client).RemoveUser, request)
			if err == nil && !c.JSON {
				c.Say("removed %s", args[0])
			}
			return err
		},
	}
	cmd.Flags().StringVar(&request.To, "to", "", "`user` to give the links to")
	cmd.Flags().BoolVar(&request.Forget, "forget", false, "also erase their name and address")
	usage.Complete(cmd, "to", cobra.NoFileCompletions)
	return cmd
}
