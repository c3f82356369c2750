package platforms

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
	"suodi/wasm/visit"
	"suodi/wasm/visit/samples"
)

func confusionCommand(c *command.Line) *cobra.Command {
	cluster := false
	cmd := &cobra.Command{
		Use: "confusion [FILE]", Short: "Show how well user agents are recognised",
		Long: `Show how well the platform catalog recognises real user agents: how many
there are of each platform, how many are recognised correctly, and which
platforms are confused with each other.

Without FILE, the built-in samples are used. FILE, or - for standard input, has
one line per user agent, with four columns separated by tabs: a name, the most
specific platform, all platforms (separated by commas) and the user agent:

  phone-1	wechat	android,mobile,wechat	Mozilla/5.0 (Linux; Android 14; …

By default, the catalog built into this program is used, and no control plane is
needed. --cluster uses the cluster's catalog, with platforms that admins have added.`,
		Args: usage.ArgsAtMost("FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			agents := samples.All()
			if len(args) > 0 {
				var err error
				if agents, err = readAgents(c, args[0]); err != nil {
					return err
				}
			}
			catalog := visit.Shipped()
			if cluster {
				var err error
				if catalog, err = Catalog(cmd.Context(), c); err != nil {
					return err
				}
			}
			if err := knownPlatforms(catalog, agents); err != nil {
				return err
			}
			table := samples.Compare(agents, catalog.Judge)
			if c.JSON {
				return c.WriteJSON(table)
			}
			return printConfusion(c, &table)
		},
	}
	cmd.Flags().BoolVar(&cluster, "cluster", false, "use the cluster's catalog instead of the built-in one")
	return cmd
}

func readAgents(c *command.Line, file string) ([]samples.Agent, error) {
	in := c.Stdin
	if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return nil, err
		}
		defer func() { _ = f.Close() }() // only read
		in = f
	}
	agents, err := samples.Read(in)
	if err == nil && len(agents) == 0 {
		err = fmt.Errorf("%s contains no user agents", file)
	}
	return agents, err
}

// Catalog returns the cluster's catalog.
func Catalog(ctx context.Context, c *command.Line) (*visit.Catalog, error) {
	var reply struct {
		Platforms []visit.Entry `json:"platforms"`
	}
	if _, err := c.Do(ctx, client.Call{Method: http.MethodGet, Path: "/v1/platforms"}, &reply); err != nil {
		return nil, err
	}
	return visit.NewCatalog(reply.Platforms)
}

// knownPlatforms returns an error for a platform that the catalog does not
// have.
func knownPlatforms(catalog *visit.Catalog, agents []samples.Agent) error {
	for _, agent := range agents {
		for _, id := range agent.Platforms {
			if _, ok := catalog.ByID(id); ok {
				continue
			}
			var ids []string
			for _, e := range catalog.Entries() {
				ids = append(ids, e.ID)
			}
			hint := ""
			if near := link.Nearest(id, ids); near != "" {
				hint = fmt.Sprintf("; did you mean %s?", near)
			}
			return fmt.Errorf("user agent %s: %q is not a platform%s", agent.Name, id, hint)
		}
	}
	return nil
}

func printConfusion(c *command.Line, t *samples.Table) error {
	var rows [][]string
	for _, r := range t.Platforms {
		rows = append(rows, []string{
			r.Platform, strconv.Itoa(r.Expected), strconv.Itoa(r.Found), strconv.Itoa(r.Right), output.Share(r.Right, r.Found), output.Share(r.Right, r.Expected),
		})
	}
	if err := c.Table("PLATFORM", "EXPECTED", "FOUND", "RIGHT", "PRECISION", "RECALL").Write(rows); err != nil {
		return err
	}
	if rows = nil; len(t.Confusions) > 0 {
		for _, confusion := range t.Confusions {
			rows = append(rows, []string{confusion.Expected, confusion.Got, strconv.Itoa(confusion.Agents)})
		}
		_, _ = fmt.Fprintln(c.Stdout) // the next write fails as well
		if err := c.Table("EXPECTED", "GOT", "USER AGENTS").Write(rows); err != nil {
			return err
		}
	}
	if rows = nil; len(t.Wrong) > 0 {
		for _, w := range t.Wrong {
			rows = append(rows, []string{w.Agent.Name, missingFrom(w.Agent.Platforms, w.Got), missingFrom(w.Got, w.Agent.Platforms), output.Shorten(w.Agent.UserAgent, 60)})
		}
		_, _ = fmt.Fprintln(c.Stdout)
		if err := c.Table("NAME", "MISSING", "EXTRA", "USER AGENT").Write(rows); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintf(c.Stdout, "\n%d of %d user agents are recognised correctly\n", t.Right, t.Agents)
	return err
}

// missingFrom returns the ids that others does not have.
func missingFrom(ids, others []string) string {
	rest := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return slices.Contains(others, id) })
	if len(rest) == 0 {
		return "-"
	}
	return strings.Join(rest, ",")
}
