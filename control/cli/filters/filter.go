package filters

import (
	"fmt"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// canaryVisits describes the visits that a canary gets.
func canaryVisits(edges []string, percent float64) string {
	if len(edges) > 0 {
		return output.Count(len(edges), "edge")
	}
	return output.Percent(percent) + " of visits"
}

// Command returns the command filter.
func Command(c *command.Line, readDeclared ReadDeclared) *cobra.Command {
	cmd := c.Remote(usage.Group("filter", "Manage filters, the rules that decide what visitors get",
		`Manage filters, the rules that decide what visitors get.

A filter is a rule set (YAML) or a WebAssembly module. The commands new, fmt, test
and run help you write one, and need no control plane. A pushed version is staged until
you promote it, either everywhere or as a canary for some of the visits. To undo that,
use rollback.

The first rule with a matching condition applies:

  name: campaign
  paths: all                    # also where no link is; default: only visits to links
  rules:
    - when: visit.referrer_host == "rival.example"
      then: deny                # or guide, route, allow, pass; log only counts
      status: 451               # or 403, 404, 410; 503 shows a maintenance page
      reason: {en: Not for you, zh: 不对外开放}
    - when: visit.os == "android" && !(visit.country in ["CN", "ZZ"])  # ZZ: unknown
      then: route
      to: https://play.google.com/store/apps/details?id=org.example&{query}   # or myapp://open
    - when: '"spring" in link.tags'
      then: deny
      limit: 500/hour           # only visits over the limit
      by: address               # or network; without it, all visitors share the limit
    - when: visit.path.matches("^/p/([0-9]+)-")
      then: route
      to: https://shop.example.org/product/{1}   # or {path.2-}: the path without /p/
      status: 301               # or 302, 303, 307, 308
    - when: visit.platform == "wechat"
      then: pass                # on to the link's own destination
      add: {utm_source: wechat}
      headers: {X-Robots-Tag: noindex}

More conditions:

  "miniprogram" in visit.platforms      visit.platform == "wechat" && visit.app_version < "8.0.30"
  "ai-training" in visit.platforms      visit.os == "ios" && visit.os_version <= "16.3"
  visit.hour >= 22 || visit.hour < 6    visit.weekday >= 6 && visit.minute < 30
  20261001 <= visit.date && visit.date <= 20261007
  weekday(visit.time, "Europe/Berlin") == 7 && hour(visit.time, "Europe/Berlin") == 2
  visit.browser_family == "Chrome" && visit.browser_version < "100"
  hash(visit.cookie("uid")) % 100 < 5   visit.device == "desktop"
  visit.language.startsWith("zh")       visit.query.value("utm_source") == "微信"
  int(visit.header("X-Score")) < 10     visit.cookie("variant") == "b"
  inCIDR(visit.ip, "203.0.113.0/24")    visit.asn == 64500
  visit.user_agent.contains("Scrapy")   visit.referrer_host in lists.competitors
  visit.user_agent in lists.crawlers    # a list of the kind parts finds names within a text

AI agents are the platforms ai-training, ai-search and ai-assistant. A crawler can be
refused, but otherwise gets what people get.`))
	cmd.AddCommand(
		newCommand(c),
		buildCommand(c),
		fmtCommand(c),
		testCommand(c, readDeclared),
		runCommand(c),
		tryCommand(c),
		pushCommand(c),
		promoteCommand(c),
		rollbackCommand(c),
		deleteCommand(c),
		listCommand(
			c,
		),
		showCommand(c),
		statusCommand(c),
		historyCommand(c),
		versionsCommand(c),
		diffCommand(c),
		sourceCommand(c),
		chainCommand(c),
		guardCommand(c),
	)
	return cmd
}

// printFilter prints the state of a filter after a change.
func printFilter(c *command.Line, got *client.Response, f *client.Filter) error {
	c.TellBehind(got)
	if c.JSON {
		return c.WriteAnswer(got)
	}
	in := "no version is active"
	if f.Current == 0 && f.Staged == 0 && f.Canary == nil && f.Halted == nil && f.Newest > 0 {
		in += fmt.Sprintf(", so the filter lets every visit through; `suodi filter history %s` shows what became of its versions", f.Name)
	}
	if f.Current > 0 {
		in = fmt.Sprintf("version %d is active", f.Current)
	}
	if f.Canary != nil {
		in += fmt.Sprintf(", version %d is a canary on %s; `suodi filter promote %s` activates it everywhere, `suodi filter rollback %s` ends it",
			f.Canary.Version, canaryVisits(f.Canary.Edges, f.Canary.Percent), f.Name, f.Name)
	} else if f.Staged > 0 && f.Staged != f.Current {
		in += fmt.Sprintf(", version %d is staged; `suodi filter promote %s` activates it", f.Staged, f.Name)
	}
	c.Say("%s: %s", f.Name, in)
	if note := canaryOnWorkers(f.Canary); note != "" {
		c.Say("%s: %s", f.Name, note)
	}
	if f.Halted != nil {
		c.Say("%s: %s", f.Name, output.Printable(describeHalt(f.Halted)))
	}
	if f.Current > 0 && f.Chain == 0 && f.Bound.Links == 0 && len(f.Bound.Domains) == 0 {
		c.Say("suodi: the filter does not run anywhere yet: it is not in the chain (`suodi filter chain`), and no link or domain uses it")
	}
	printRefusals(c, f)
	return nil
}

// printRefusals lists the edges that cannot run a version.
func printRefusals(c *command.Line, f *client.Filter) {
	for _, edge := range f.Edges {
		if edge.Error != "" {
			c.Say("suodi: edge %s rejected version %d of %s: %s", edge.Edge, edge.Version, f.Name, output.Printable(edge.Error))
		}
	}
}

func listCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the filters and their state on the edges", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, got, err := command.Get(cmd.Context(), c, (*client.Client).ListFilters)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			var rows [][]string
			for i := range list.Filters {
				f := &list.Filters[i]
				canary := "-"
				if f.Canary != nil {
					canary = fmt.Sprintf("%d on %s", f.Canary.Version, canaryVisits(f.Canary.Edges, f.Canary.Percent))
				}
				if f.Halted != nil {
					canary = fmt.Sprintf("%d halted", f.Halted.Version)
				}
				rows = append(rows, []string{f.Name, output.NumberOrDash(f.Current), output.NumberOrDash(f.Staged), canary, output.NumberOrDash(f.Chain), boundTo(f), onEdges(f)})
			}
			err = c.Table("NAME", "ACTIVE", "STAGED", "CANARY", "CHAIN", "USED BY", "EDGES").Write(rows)
			sayHalts(c, list.Filters)
			return err
		},
	}
}

func sayHalts(c *command.Line, filters []client.Filter) {
	for i := range filters {
		if halted := filters[i].Halted; halted != nil {
			c.Say("%s: %s", filters[i].Name, output.Printable(describeHalt(halted)))
		}
	}
}

func describeHalt(halted *client.Halted) string {
	if halted == nil {
		return ""
	}
	return fmt.Sprintf("version %d was halted %s: %s", halted.Version, output.Time(halted.At), halted.Reason)
}

// maxBound is where the API stops counting the links that bind a filter.
const maxBound = 1000

// boundTo counts the links and domains that bind a filter.
func boundTo(f *client.Filter) string {
	text := ""
	if n := f.Bound.Links; n >= maxBound {
		text = "at least " + output.Grouped(n) + " links"
	} else if n > 0 {
		text = output.Count(n, "link")
	}
	if n := len(f.Bound.Domains); n > 0 && text != "" {
		text += ", " + output.Count(n, "domain")
	} else if n > 0 {
		text = output.Count(n, "domain")
	}
	if text == "" {
		return "-"
	}
	return text
}

// onEdges says how many edges run all versions of the filter that they should.
func onEdges(f *client.Filter) string {
	all, bad, tripped := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, e := range f.Edges {
		all[e.Edge] = true
		if e.Error != "" {
			bad[e.Edge] = true
		}
		if e.Tripped {
			tripped[e.Edge] = true
		}
	}
	if len(all) == 0 && f.Current == 0 && f.Canary == nil {
		return "-"
	}
	if len(all) == 0 {
		return "none connected"
	}
	text := fmt.Sprintf("%d of %d run it", len(all)-len(bad), len(all))
	if len(tripped) > 0 {
		text += fmt.Sprintf(", tripped on %d", len(tripped))
	}
	return text
}
