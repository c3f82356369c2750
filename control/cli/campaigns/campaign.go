package campaigns

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// Command returns the command campaign.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("campaign", "Group links into campaigns, each with a goal",
		"Group links into campaigns, each with dates and a goal. `suodi stats --saved NAME` shows a campaign's clicks."))
	campaigns := command.Objects[client.Campaign]{One: "campaign", Many: "campaigns"}
	cmd.AddCommand(
		campaigns.List(c, "List the campaigns", func(a *client.Campaign) []string {
			return []string{a.Name, a.Title, links(a), days(a), goal(a), command.OrphanState(a.Orphaned)}
		}, "NAME", "TITLE", "LINKS", "DAYS", "GOAL", "STATE"),
		campaigns.Show(c, "Show a campaign", func(a *client.Campaign) [][2]string {
			return [][2]string{
				{"name", a.Name},
				{"title", a.Title},
				campaigns.OrphanPair(a.Name, a.Orphaned, "its reports, alarms and shared pages are paused"),
				{"place", place(a)},
				{"links", links(a)},
				{"days", days(a)},
				{"goal", goal(a)},
				{"compared with", a.Compare},
				{"updated", output.Time(a.UpdatedAt) + " by " + output.Who(a.UpdatedBy, a.UpdatedByName)},
			}
		}),
		setCommand(c, campaigns), reportCommand(c), recipientsCommand(c),
		campaigns.Adopt(c, "Adopt a campaign, so that its reports, alarms and shared pages go on"),
		campaigns.Delete(c, "Delete a campaign, but keep its links and their statistics"),
	)
	return cmd
}

func links(a *client.Campaign) string {
	chosen := "all"
	switch {
	case a.Tag != "":
		chosen = "tag " + a.Tag
	case a.UTMCampaign != "":
		chosen = "utm_campaign " + a.UTMCampaign
	case a.Space != "":
		chosen = "space " + a.Space
	case len(a.Links) > 0:
		chosen = strings.Join(a.Links, ", ")
	}
	if a.Domain != "" {
		chosen += " on " + a.Domain
	}
	return output.Shorten(chosen, output.URLWidth)
}

// place says where a campaign belongs, which limits its figures.
func place(a *client.Campaign) string {
	var where string
	switch {
	case a.Place.Space != "" && a.Place.Domain != "":
		where = "space " + a.Place.Space + " on " + a.Place.Domain
	case a.Place.Space != "":
		where = "space " + a.Place.Space
	case a.Place.Domain != "":
		where = "domain " + a.Place.Domain
	default:
		where = "the whole installation"
	}
	if a.Place.Partial {
		where += ", but only the links that its creator could change"
	}
	return where
}

func days(a *client.Campaign) string {
	if a.Start+a.End == "" {
		return ""
	}
	return a.Start + " to " + a.End
}

func goal(a *client.Campaign) string {
	if a.Goal == "" {
		return ""
	}
	return output.Grouped(a.Target) + " " + a.Goal
}

func reportCommand(c *command.Line) *cobra.Command {
	send := false
	cmd := &cobra.Command{
		Use: "report NAME", Short: "Summarize a campaign's results in a few sentences", Args: usage.Args("the campaign's name"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if send {
				return sendReport(cmd.Context(), c, args[0])
			}
			var results struct{ Report string }
			got, err := c.Do(cmd.Context(), client.Call{Method: http.MethodGet, Path: "/v1/results", Query: url.Values{"saved": args}}, &results)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			_, err = fmt.Fprintln(c.Stdout, results.Report)
			return err
		},
	}
	cmd.Flags().BoolVar(&send, "send", false, "send it now to those who get it on Mondays")
	return cmd
}

func setCommand(c *command.Line, campaigns command.Objects[client.Campaign]) *cobra.Command {
	body := client.CampaignFields{}
	target := 0
	cmd := campaigns.Set(c, &cobra.Command{
		Use: "set NAME", Short: "Save a campaign", Args: usage.Args("the campaign's name"),
		Long: "Save a campaign. An existing campaign with the same name is replaced.",
		Example: `  suodi campaign set spring --tag spring --start 2027-03-01 --end 2027-03-31 --goal orders --target 1500
  suodi campaign set fair --link go.example.com/stand --link go.example.com/flyer --compare spring`,
	}, func(*cobra.Command, []string) (any, client.Change, error) {
		if target > 0 {
			body.Target = &target
		}
		if *body.Goal == "" {
			body.Goal = nil // the API takes only the names of metrics
		}
		return body, client.Change{}, nil
	}, func(a *client.Campaign) string { return "saved campaign " + a.Name })
	flags := cmd.Flags()
	for _, f := range []struct {
		to          **string
		name, usage string
	}{
		{&body.Title, "title", "`title` to display"},
		{&body.Tag, "tag", "include links with this `tag`"},
		{&body.UTMCampaign, "utm-campaign", "include clicks with this utm_campaign `value`"},
		{&body.Space, "space", "include links in this `space`"},
		{&body.Domain, "domain", "include only links on this `host`"},
		{&body.Start, "start", "first `day` of the campaign, such as 2026-12-01"},
		{&body.End, "end", "last `day` of the campaign"},
		{&body.Goal, "goal", "`metric` for the goal: clicks, orders or members"},
		{&body.Compare, "compare", "`name` of the campaign to compare it with"},
	} {
		*f.to = new("")
		flags.StringVar(*f.to, f.name, "", f.usage)
		usage.Complete(cmd, f.name, cobra.NoFileCompletions)
	}
	flags.StringArrayVar(&body.Links, "link", nil, "include this `link`; can be repeated")
	flags.IntVar(&target, "target", 0, "target `number` for the goal")
	for _, name := range []string{"link", "target"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	cmd.MarkFlagsMutuallyExclusive("tag", "utm-campaign", "space", "link")
	return cmd
}
