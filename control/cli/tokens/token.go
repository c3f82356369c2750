package tokens

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/access/auth"
	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// timeOrNever formats an optional time.
func timeOrNever(at *time.Time) string {
	if at == nil {
		return "never"
	}
	return output.Time(*at)
}

// Command returns the command token.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("token", "Create, list and revoke API tokens", "Create, list and revoke API tokens, or show the admin token from a data folder."))
	cmd.AddCommand(createCommand(c), listCommand(c), getCommand(c), rotateCommand(c), revokeCommand(c), showCommand(c))
	return cmd
}

func createCommand(c *command.Line) *cobra.Command {
	var body client.TokenFields
	var rate float64
	var burst int
	expires, space := "", ""
	cmd := &cobra.Command{
		Use: "create NAME", Short: "Create a token, and print it once", Args: usage.Args("the token's name"),
		Long: `Create a token and print it. NAME describes its purpose. The token is shown only
once, as only its hash is stored. Without --scope, it can read and write links.

Scopes: ` + scopeNames() + `. admin allows everything. A token with --domain can only read and change links on
those domains; one with --space, only links in that space. The numbers of the orders that a token with --space reports
count separately from those of other spaces.`,
		Example:           "  suodi token create shop --scope links:write --domain go.example.com --expires +90d --rate 20",
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			body.Name = args[0]
			if expires != "" {
				at, err := usage.ParseTime(expires, time.Now(), false)
				if err != nil {
					return usage.Wrong(cmd, "--expires: %s", err)
				}
				body.ExpiresAt = &at
			}
			if space != "" {
				body.Space = &space
			}
			if rate != 0 {
				body.Rate = &rate
			}
			if burst != 0 {
				body.Burst = &burst
			}
			made, got, err := command.Ask(cmd.Context(), c, (*client.Client).CreateToken, client.CreateTokenRequest{Body: body})
			if err != nil {
				return err
			}
			return showOnce(c, "created", made, got)
		},
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&body.Scopes, "scope", nil, "`scopes` of the token, separated by commas (default links:read,links:write)")
	flags.StringSliceVar(&body.Domains, "domain", nil, "`domains` that the token is limited to, separated by commas (default all)")
	flags.StringVar(&space, "space", "", "`space` that the token is limited to; only with the scopes links:read, links:write, clicks:read and sales:write")
	flags.StringVar(&expires, "expires", "", "`time` when the token expires, such as +90d or 2027-01-01 (default never)")
	flags.Float64Var(&rate, "rate", 0, "`requests` per second that each node accepts (default: no limit)")
	flags.IntVar(&burst, "burst", 0, "`requests` allowed at once before the rate applies (default: twice the rate)")
	usage.Complete(cmd, "domain", c.CompleteDomains)
	usage.Complete(cmd, "space", cobra.NoFileCompletions)
	usage.Complete(cmd, "scope", func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return strings.Split(scopeNames(), ", "), cobra.ShellCompDirectiveNoFileComp
	})
	return cmd
}

func scopeNames() string {
	var names []string
	for _, s := range auth.Scopes() {
		names = append(names, string(s))
	}
	return strings.Join(names, ", ")
}

// showOnce prints a new token.
func showOnce(c *command.Line, done string, made *client.NewToken, got *client.Response) error {
	if c.JSON {
		return c.WriteAnswer(got)
	}
	if _, err := fmt.Fprintln(c.Stdout, made.Token); err != nil {
		return err
	}
	c.Say("%s token %s; save it now, as it will not be shown again; `suodi token revoke %s` revokes it", done, made.ID, made.ID)
	return nil
}

func rotateCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "rotate ID", Short: "Replace a token's secret; the old one stops working immediately", Args: usage.Args("the token's id (`suodi token list`)"),
		Long:              "Replace a token's secret and print the new one, which is shown only once. The old one stops working immediately; everything else about the token stays the same.",
		ValidArgsFunction: c.CompleteTokens,
		RunE: func(cmd *cobra.Command, args []string) error {
			made, got, err := command.Ask(cmd.Context(), c, (*client.Client).RotateToken, client.RotateTokenRequest{ID: args[0]})
			if err != nil {
				return err
			}
			return showOnce(c, "rotated", made, got)
		},
	}
}

func getCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "get ID", Short: "Show a token's permissions, and when it was last used", Args: usage.Args("the token's id (`suodi token list`)"), ValidArgsFunction: c.CompleteTokens,
		RunE: func(cmd *cobra.Command, args []string) error {
			t, got, err := command.Ask(cmd.Context(), c, (*client.Client).GetToken, client.GetTokenRequest{ID: args[0]})
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			rate := ""
			if t.Rate > 0 {
				rate = fmt.Sprintf("%g requests per second, %d at once", t.Rate, t.Burst)
			}
			return c.Pairs([2]string{"id", t.ID}, [2]string{"name", t.Name}, [2]string{"scopes", strings.Join(t.Scopes, ", ")},
				[2]string{"domains", cmp.Or(strings.Join(t.Domains, ", "), "all")},
				[2]string{"space", t.Space}, [2]string{"rate", rate},
				[2]string{"created", output.Time(t.CreatedAt)}, [2]string{"by", output.Who(t.CreatedBy, t.CreatedByName)}, [2]string{"user", t.UserName},
				[2]string{"expires", timeOrNever(t.ExpiresAt)}, [2]string{"last used", timeOrNever(t.LastUsedAt)})
		},
	}
}

func listCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the tokens", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, got, err := command.Get(cmd.Context(), c, (*client.Client).ListTokens)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			return writeTokens(c, list.Tokens)
		},
	}
}

// writeTokens writes a table, which has a column for spaces only if a token is limited to one.
func writeTokens(c *command.Line, tokens []client.Token) error {
	head := []string{"ID", "NAME", "SCOPES", "DOMAINS", "CREATED", "EXPIRES", "LAST USED"}
	hasSpaces := slices.ContainsFunc(tokens, func(t client.Token) bool { return t.Space != "" })
	if hasSpaces {
		head = append(head, "SPACE")
	}
	var rows [][]string
	for _, t := range tokens {
		row := []string{
			t.ID, t.Name, strings.Join(t.Scopes, ","), cmp.Or(strings.Join(t.Domains, ","), "all"),
			output.Time(t.CreatedAt), timeOrNever(t.ExpiresAt), timeOrNever(t.LastUsedAt),
		}
		if hasSpaces {
			row = append(row, cmp.Or(t.Space, "all"))
		}
		rows = append(rows, row)
	}
	return c.Table(head...).Write(rows)
}

func revokeCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "revoke ID", Short: "Revoke a token", Args: usage.Args("the token's id (`suodi token list`)"), ValidArgsFunction: c.CompleteTokens,
		RunE: func(cmd *cobra.Command, args []string) error {
			_, err := command.Send(cmd.Context(), c, (*client.Client).RevokeToken, client.RevokeTokenRequest{ID: args[0]})
			if err == nil && !c.JSON {
				c.Say("revoked token %s", args[0])
			}
			if errors.Is(err, client.ErrNotFound) {
				err = fmt.Errorf("%w; use the id that `suodi token list` shows", err)
			}
			return err
		},
	}
}

func showCommand(c *command.Line) *cobra.Command {
	data := ""
	cmd := &cobra.Command{
		Use: "show", Short: "Print the admin token from a control plane's data folder", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(*cobra.Command, []string) error {
			path := filepath.Join(data, command.TokenFile)
			text, err := os.ReadFile(path)
			switch {
			case errors.Is(err, fs.ErrNotExist):
				return fmt.Errorf("there is no admin token in %s; set the control plane's data folder with --data, or start a control plane with `suodi dev`", data)
			case err != nil:
				return fmt.Errorf("admin token: %w; only the user that runs the control plane can read it", err)
			}
			token := strings.TrimSpace(string(text))
			if c.JSON {
				return c.WriteJSON(map[string]string{"token": token})
			}
			_, err = fmt.Fprintln(c.Stdout, token)
			return err
		},
	}
	cmd.Flags().StringVar(&data, "data", command.DefaultData, "data `folder` of the control plane")
	_ = cmd.MarkFlagDirname("data") // fails only for a flag that is not there
	return cmd
}
