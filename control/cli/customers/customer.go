package customers

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/sales"
)

// Command returns the command customer.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("customer", "See which customers come back",
		"See which customers come back, grouped into tiers from key to lost. A customer is anybody you have given an id, in an order or with a personal link. Anonymous visitors are not in any tier."))
	domain, limits := "", client.PutTierLimitsRequest{}
	cmd.PersistentFlags().StringVar(&domain, "domain", "", "`host` that the customers belong to (default: the default domain)")
	usage.Complete(cmd, "domain", c.CompleteDomains)
	set := changeCommand(c, "limits", "Change how customers are grouped into tiers", func(ctx context.Context, api *client.Client, _ []string) (*client.Response, error) {
		limits.Body.Domain = &domain
		return api.PutTierLimits(ctx, limits)
	})
	set.Flags().IntVar(&limits.Body.Key, "key", 5, "`percent` of customers who are key customers")
	set.Flags().IntVar(&limits.Body.High, "high", 15, "`percent` of customers, ranked after the key customers, who are high-value customers")
	set.Flags().IntVar(&limits.Body.LostAfter, "lost-after", 90, "`days` without a visit or an order after which a customer counts as lost")
	for _, name := range []string{"key", "high", "lost-after"} {
		usage.Complete(set, name, cobra.NoFileCompletions)
	}
	cmd.AddCommand(
		tiersCommand(c, &domain), listCommand(c, &domain), set,
		changeCommand(c, "merge ID ID...", "Record that several ids belong to the same person", func(ctx context.Context, api *client.Client, ids []string) (*client.Response, error) {
			return api.MergeCustomers(ctx, client.MergeCustomersRequest{Body: client.CustomersInput{Domain: &domain, Customers: ids}})
		}),
		changeCommand(c, "forget ID...", "Forget customers; their orders still count, but can no longer be linked to them", func(ctx context.Context, api *client.Client, ids []string) (*client.Response, error) {
			return api.ForgetCustomers(ctx, client.ForgetCustomersRequest{Body: client.CustomersInput{Domain: &domain, Customers: ids}})
		}),
	)
	return cmd
}

func changeCommand(c *command.Line, use, short string, change func(context.Context, *client.Client, []string) (*client.Response, error)) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, ValidArgsFunction: cobra.NoFileCompletions,
		Args: func(cmd *cobra.Command, args []string) error {
			ids := strings.Count(use, " ID")
			if ids == 0 {
				return usage.Args()(cmd, args)
			}
			if len(args) < ids {
				return usage.Wrong(cmd, "specify at least %s", output.Count(ids, "customer id"))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			_, err := command.Send(cmd.Context(), c, func(api *client.Client, ctx context.Context, _ struct{}) (*client.Response, error) {
				return change(ctx, api, args)
			}, struct{}{})
			return err
		},
	}
}

func tiersCommand(c *command.Line, domain *string) *cobra.Command {
	return &cobra.Command{
		Use: "tiers", Short: "Show how many customers are in each tier", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			all, got, err := command.Ask(cmd.Context(), c, (*client.Client).GetTiers, client.GetTiersRequest{Domain: *domain})
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			c.Say("%s of %s in the last 60 days were by known customers; the rest were anonymous.", output.Grouped(all.KnownVisits), output.Count(all.Visits, "visit"))
			var rows [][]string
			for _, t := range all.Tiers {
				rows = append(
					rows,
					[]string{
						t.Tier,
						output.Grouped(t.Customers),
						sales.FormatMoney(t.Value, all.Currency),
						fmt.Sprintf("+%d -%d", t.Came, t.Went),
					},
				)
			}
			return c.Table("TIER", "CUSTOMERS", "12-MONTH VALUE", "THIS MONTH").Write(rows)
		},
	}
}

func listCommand(c *command.Line, domain *string) *cobra.Command {
	r := client.ListCustomersRequest{Limit: 10_000}
	cmd := &cobra.Command{
		Use: "list", Short: "List the customers in a tier", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Example: "  suodi customer list --tier lost --link go.example.com/hello --json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			session, err := c.Connect()
			if err != nil {
				return err
			}
			r.Domain = *domain
			list, rows := []client.Customer{}, [][]string{}
			for p, err := range session.AllCustomers(cmd.Context(), r) {
				if err != nil {
					return session.Explain(err)
				}
				list = append(list, p)
				rows = append(rows, []string{p.Customer, p.Tier, fmt.Sprint(p.Orders), fmt.Sprintf("%.2f", p.Value), fmt.Sprint(p.Brought), p.Last, strings.Join(p.Likes, " "), p.URL})
			}
			if c.JSON {
				return c.WriteJSON(map[string]any{"customers": list})
			}
			return c.Table("CUSTOMER", "TIER", "ORDERS", "VALUE", "REFERRALS", "LAST SEEN", "INTERESTS", "LINK").Write(rows)
		},
	}
	cmd.Flags().StringVar(&r.Tier, "tier", "", "only this `tier`: key, high, potential or lost")
	cmd.Flags().StringVar(&r.Moved, "moved", "", "only customers with this `change`: risen (moved to a better tier this month) or leaving (lost within a week unless they come back)")
	cmd.Flags().StringVar(&r.Link, "link", "", "also print each customer's personal version of this short `link`")
	usage.Complete(cmd, "tier", cobra.FixedCompletions([]string{"key", "high", "potential", "lost"}, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "moved", cobra.FixedCompletions([]string{"risen", "leaving"}, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "link", cobra.NoFileCompletions)
	return cmd
}
