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

// selectors are the fields of the flags that choose a campaign's links. A campaign has at most one of them.
var selectors = map[string]string{"tag": "tag", "utm-campaign": "utm_campaign", "space": "space", "link": "links"}

// editCampaign changes the fields that flags give.
func editCampaign(cmd *cobra.Command, _ []string, fields command.Fields) (client.Change, error) {
	chosen := command.Fields{}
	chosen.Take(cmd, selectors)
	if len(chosen) > 0 {
		for _, field := range selectors {
			delete(fields, field)
		}
	}
	fields.Merge(chosen)
	fields.Take(cmd, map[string]string{"title": "title", "domain": "domain", "start": "start", "end": "end"})
	dropContradictedDay(cmd, fields)
	fields.Take(cmd, map[string]string{"goal": "goal", "compare": "compare"})
	if fields["goal"] == "" {
		delete(fields, "goal")
		delete(fields, "target")
	}
	fields.Take(cmd, map[string]string{"target": "target"})
	return client.Change{}, nil
}

// dropContradictedDay removes a kept first or last day that the new other one lies beyond.
func dropContradictedDay(cmd *cobra.Command, fields command.Fields) {
	start, _ := fields["start"].(string)
	end, _ := fields["end"].(string)
	if end == "" || start <= end { // Days are written so that they sort as texts.
		return
	}
	for _, day := range []string{"start", "end"} {
		if !cmd.Flags().Changed(day) {
			delete(fields, day)
		}
	}
}

func setCommand(c *command.Line, campaigns command.Objects[client.Campaign]) *cobra.Command {
	cmd := campaigns.Set(c, &cobra.Command{
		Use: "set NAME", Short: "Save a campaign", Args: usage.Args("the campaign's name"),
		Long: "Create a campaign or change it. Settings that are not given as flags stay the same, and an empty value removes a setting. Each of --tag, --utm-campaign, --space and --link replaces the others.",
		Example: `  suodi campaign set spring --tag spring --start 2027-03-01 --end 2027-03-31 --goal orders --target 1500
  suodi campaign set fair --link go.example.com/stand --link go.example.com/flyer --compare spring`,
	}, editCampaign, func(a *client.Campaign) string { return "saved campaign " + a.Name })
	flags := cmd.Flags()
	for _, f := range []struct{ name, usage string }{
		{"title", "`title` to display"},
		{"tag", "include links with this `tag`"},
		{"utm-campaign", "include clicks with this utm_campaign `value`"},
		{"space", "include links in this `space`"},
		{"domain", "include only links on this `host`"},
		{"start", "first `day` of the campaign, such as 2026-12-01"},
		{"end", "last `day` of the campaign"},
		{"goal", "`metric` for the goal: clicks, orders or members"},
		{"compare", "`name` of the campaign to compare it with"},
	} {
		flags.String(f.name, "", f.usage)
		usage.Complete(cmd, f.name, cobra.NoFileCompletions)
	}
	flags.StringArray("link", nil, "include this `link`; can be repeated")
	flags.Int("target", 0, "target `number` for the goal")
	for _, name := range []string{"link", "target"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	cmd.MarkFlagsMutuallyExclusive("tag", "utm-campaign", "space", "link")
	return cmd
}
