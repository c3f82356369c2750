package partners

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/sales"
)

// Command returns the command partner.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("partner", "Track the sales from partners' links, and the commissions you owe",
		`Track the sales from partners' links, and the commissions you owe. A partner's links are those with the tag partner:NAME; they
need --click-parameter, so that the shop can report orders. Only confirmed orders earn a commission. Suodi does not make payments.`))
	partners := command.Objects[client.Partner]{One: "partner", Many: "partners"}
	cmd.AddCommand(
		partners.List(c, "List the partners", func(p *client.Partner) []string {
			return []string{p.Name, p.Title, fmt.Sprintf("%g%%", p.Share), p.Domain, p.URL, command.OrphanState(p.Orphaned)}
		}, "NAME", "TITLE", "SHARE", "DOMAIN", "PAGE", "STATE"),
		partners.Show(c, "Show a partner", func(p *client.Partner) [][2]string {
			return [][2]string{
				{"name", p.Name},
				{"title", p.Title},
				partners.OrphanPair(p.Name, p.Orphaned, "orders still count, but the page is paused"),
				{"domain", p.Domain},
				{"space", p.Space},
				{"share", fmt.Sprintf("%g%%", p.Share)},
				{"window", output.Count(p.Window, "day")},
				{"hold", output.Count(p.Hold, "day")},
				{"customer id", p.Customer},
				{"paid to", p.Payout},
				{"links", "those with the tag " + p.Tag},
				{"page", p.URL},
			}
		}),
		setCommand(c, partners), owedCommand(c), payCommand(c),
		partners.Adopt(c, "Adopt a partner, so that their page opens again"),
		partners.Delete(c, "Delete a partner who is owed nothing"),
	)
	return cmd
}

func setCommand(c *command.Line, partners command.Objects[client.Partner]) *cobra.Command {
	cmd := partners.Set(c, &cobra.Command{
		Use: "set NAME", Short: "Save a partner", Args: usage.Args("the partner's name"),
		Long: "Create a partner or change them. Settings that are not given as flags stay the same; changed terms only apply to later orders.",
		Example: `  suodi partner set li --title "Li's Pottery" --share 10
  suodi link create https://shop.example/ --slug li --tag partner:li --click-parameter sclid`,
	}, func(cmd *cobra.Command, _ []string, fields command.Fields) (client.Change, error) {
		fields.Take(cmd, map[string]string{
			"title": "title", "domain": "domain", "space": "space", "customer": "customer", "payout": "payout",
			"share": "share", "window": "window", "hold": "hold", "paused": "paused", "new-page": "new_page",
		})
		return client.Change{}, nil
	}, func(p *client.Partner) string {
		if p.Paused {
			return "saved partner " + p.Name + ", who is paused until you set --paused=false; their page is " + p.URL
		}
		return "saved partner " + p.Name + "; their page is " + p.URL
	})
	flags := cmd.Flags()
	flags.String("title", "", "`text` to display")
	flags.String("domain", "", "`host` of the partner's links (default: the default domain)")
	flags.String("space", "", "count only links in this `space`, which is fixed when the partner is created (default: all links of the domain)")
	flags.String("customer", "", "the partner's customer `id` in your shop, so that commissions on their own orders are held")
	flags.String("payout", "", "payment `details`, shown in your monthly table")
	flags.Float64("share", 10, "`percentage` of each order's value that the partner earns")
	flags.Int("window", 30, "count orders up to this many `days` after a click")
	flags.Int("hold", 14, "wait this many `days` after an order before its commission can be paid")
	flags.Bool("paused", false, "pause the partner: new orders earn no commission")
	flags.Bool("new-page", false, "give the partner's page a new address; the old one stops working")
	for _, name := range []string{"title", "domain", "space", "customer", "payout", "share", "window", "hold"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	return cmd
}

func sums(values []client.Value) string {
	var all []string
	for _, v := range values {
		all = append(all, sales.FormatMoney(v.Amount, v.Currency))
	}
	return strings.Join(all, " + ")
}

func owedCommand(c *command.Line) *cobra.Command {
	r := client.ListCommissionsRequest{}
	cmd := &cobra.Command{
		Use: "owed", Short: "Show what you owe each partner for a month", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			all, got, err := command.Ask(cmd.Context(), c, (*client.Client).ListCommissions, r)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			var rows [][]string
			for _, p := range all.Partners {
				rows = append(rows, []string{p.Partner, p.Month, fmt.Sprint(p.Orders), sums(p.Due), sums(p.Held), sums(p.Paid), p.Payout})
			}
			return c.Table("PARTNER", "MONTH", "ORDERS", "PAYABLE", "HELD", "PAID", "PAID TO").Write(rows)
		},
	}
	cmd.Flags().StringVar(&r.Month, "month", "", "`month`, such as 2027-03 (default: the current one)")
	usage.Complete(cmd, "month", cobra.NoFileCompletions)
	return cmd
}

func payCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "pay NAME MONTH AMOUNT", Short: "Record that a partner has been paid the amount due at the end of a month",
		Long:    "Record that a partner has been paid the amount due at the end of a month. If a different amount is due, nothing is recorded.",
		Example: "  suodi partner owed --month 2027-03\n  suodi partner pay li 2027-03 44.20 CNY",
		Args: func(cmd *cobra.Command, args []string) error {
			return usage.Args("the partner's name", "the month, such as 2027-03", "the amount that you have paid, such as 44.20 CNY")(cmd, args[:min(len(args), 3)])
		},
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			r, now := client.PayPartnerRequest{Name: args[0]}, time.Now() // what a repeated request must not go beyond
			r.Body.Month, r.Body.AsOf = &args[1], &now
			for one := range strings.SplitSeq(strings.Join(args[2:], " "), "+") { // as sums writes them
				sum, currency, _ := strings.Cut(strings.TrimSpace(one), " ")
				amount, err := strconv.ParseFloat(sum, 64)
				if err != nil {
					return usage.Wrong(cmd, "%q is not an amount; write it like 44.20 CNY, or 44.20 CNY + 3.00 USD", one)
				}
				r.Body.Due = append(r.Body.Due, client.Value{Amount: amount, Currency: strings.ToUpper(strings.TrimSpace(currency))})
			}
			_, got, err := command.Ask(cmd.Context(), c, (*client.Client).PayPartner, r)
			switch {
			case err != nil:
				return err
			case c.JSON:
				return c.WriteAnswer(got)
			}
			c.Say("recorded that %s was paid %s", r.Name, sums(r.Body.Due))
			return nil
		},
	}
}
