package sites

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sitepath"
)

const (
	// firstAtOnce is how many addresses the first request has, so that a dead origin is noticed soon.
	firstAtOnce = 24
	// shownOfEach is how many addresses are printed for each verdict.
	shownOfEach = 20
	// sayEvery is how often progress is said where no bar can be drawn.
	sayEvery = 10 * time.Second
)

// faults are the verdicts that make a check fail, in the order in which they are printed.
var faults = []string{"missing", "loop", "chain", "failed"}

// checkReport is the result of site check.
type checkReport struct {
	Site      link.Domain `json:"site"`
	Addresses int         `json:"addresses"`
	// Checked is less than Addresses if the check was stopped.
	Checked  int            `json:"checked"`
	Skipped  int            `json:"skipped"`
	Verdicts map[string]int `json:"verdicts"`
	// Faults are all addresses with such a verdict.
	Faults []client.CheckedAddress `json:"faults"`
}

func checkCommand(c *command.Line) *cobra.Command {
	cmd := &cobra.Command{
		Use: "check HOST --from FILE", Short: "Say which old addresses would end in a 404, a chain or a loop",
		Long: "Follow the old addresses of a site through an edge and the origin, whether or not DNS points to the edge yet. No click is counted, and the 404s are added to site missing. FILE is a sitemap or an index of sitemaps, as for site sitemap, or an access log, of which the GET requests that worked are taken. Exits with 1 if any address ends in a 404, a chain, a loop or an error.",
		Example: "  suodi site check shop.example --from old-sitemap.xml\n" +
			"  suodi site check shop.example --from access.log --from access.log.2.gz --json",
		Args: usage.Args("HOST"),
	}
	from := cmd.Flags().StringArray("from", nil, "`file` or URL with the old addresses; may be repeated")
	return onSite(c, cmd, func(site link.Domain, _ []string) error {
		if len(*from) == 0 {
			return usage.Wrong(cmd, "--from is missing: give the old sitemap or an access log")
		}
		selection, err := (&addressReader{line: c, site: site, takesLogs: true}).readAll(cmd.Context(), *from)
		if err != nil {
			return err
		}
		report := &checkReport{
			Site:      site,
			Addresses: len(selection.Targets),
			Skipped:   selection.Skipped,
			Faults:    []client.CheckedAddress{},
			Verdicts:  map[string]int{"ok": 0, "gone": 0, "missing": 0, "chain": 0, "loop": 0, "failed": 0},
		}
		err = report.check(cmd.Context(), c, selection.Targets)
		if report.Checked > 0 {
			err = errors.Join(err, report.write(c))
		}
		if err == nil && len(report.Faults) > 0 {
			err = fmt.Errorf("%s of %s addresses do not arrive, or not directly",
				output.Grouped(len(report.Faults)), output.Grouped(report.Addresses))
		}
		return err
	})
}

func (r *checkReport) check(ctx context.Context, c *command.Line, addresses []string) error {
	bar := c.Progress("Checking", output.MinProgress) // That size makes it show on a terminal.
	bar.Total = len(addresses)
	defer bar.End()
	said := time.Now()
	for size := firstAtOnce; len(addresses) > 0; size = sitepath.MaxBatch {
		request := client.CheckSiteAddressesRequest{Domain: r.Site}
		request.Body.Addresses = firstOf(addresses, size)
		addresses = addresses[len(request.Body.Addresses):]
		answer, _, err := command.Ask(ctx, c, (*client.Client).CheckSiteAddresses, request)
		if err != nil {
			return err
		}
		r.add(answer.Addresses)
		isAnswered := func(one client.CheckedAddress) bool { return one.Error == "" }
		if len(addresses) > 0 && !slices.ContainsFunc(answer.Addresses, isAnswered) {
			return fmt.Errorf("stopped, because the origin does not answer: %s", output.Printable(answer.Addresses[0].Error))
		}
		progress := fmt.Sprintf("%s of %s checked, %s with a fault",
			output.Grouped(r.Checked), output.Grouped(r.Addresses), output.Grouped(len(r.Faults)))
		bar.Tell(r.Checked, " "+progress)
		if bar.Out == nil && !c.JSON && time.Since(said) > sayEvery {
			c.Say("%s …", progress)
			said = time.Now()
		}
	}
	return nil
}

// firstOf returns as many of the first addresses as fit into a request, and at most a number.
func firstOf(addresses []string, most int) []string {
	const maxBytes = 128 << 10
	count := 0
	for size := 0; count < min(len(addresses), most) && size < maxBytes; count++ {
		size += len(addresses[count])
	}
	return addresses[:count]
}

func (r *checkReport) add(checked []client.CheckedAddress) {
	r.Checked += len(checked)
	for _, one := range checked {
		r.Verdicts[one.Verdict]++
		if slices.Contains(faults, one.Verdict) {
			r.Faults = append(r.Faults, one)
		}
	}
}

func (r *checkReport) write(c *command.Line) error {
	if c.JSON {
		return c.WriteJSON(r)
	}
	var lines []string
	for _, verdict := range faults {
		lines = append(lines, r.linesOf(verdict)...)
	}
	count := func(verdict string) string { return output.Grouped(r.Verdicts[verdict]) }
	lines = append(lines, fmt.Sprintf("%s of %s checked: %s ok, %s gone (410), %s missing, %s in a chain, %s in a loop, %s failed.",
		output.Grouped(r.Checked), output.Grouped(r.Addresses),
		count("ok"), count("gone"), count("missing"), count("chain"), count("loop"), count("failed")))
	if r.Skipped > 0 {
		lines = append(lines, output.Grouped(r.Skipped)+" more are on other hosts or invalid, and were not checked.")
	}
	if r.Verdicts["missing"] > 0 {
		lines = append(lines, "For suggestions: suodi site missing "+string(r.Site))
	}
	return writeLines(c, lines)
}

// linesOf returns the first addresses with a verdict, each with its way.
func (r *checkReport) linesOf(verdict string) (lines []string) {
	for _, one := range r.Faults {
		if one.Verdict != verdict || len(lines) == shownOfEach {
			continue
		}
		line := fmt.Sprintf("%-8s %s", verdict, strings.Join(append([]string{one.Address}, one.Via...), " → "))
		switch {
		case one.Error != "":
			line += ": " + one.Error
		case verdict == "failed":
			line += ": " + strconv.Itoa(one.Status)
		}
		lines = append(lines, line)
	}
	if more := r.Verdicts[verdict] - len(lines); more > 0 {
		lines = append(lines, fmt.Sprintf("%-8s … and %s more; --json has all", verdict, output.Grouped(more)))
	}
	return lines
}
