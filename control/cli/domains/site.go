package domains

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

// siteFlags are the flags of domain set for an origin and for headers, beside those that are plain texts.
type siteFlags struct {
	poolFlags
	idle      time.Duration
	dropped   []string
	timeout   time.Duration
	habits    bool
	httpsOnly bool
	headers   []string
}

func (f *siteFlags) register(c *command.Line, cmd *cobra.Command) {
	f.poolFlags.register(c, cmd)
	flags := cmd.Flags()
	flags.BoolVar(&f.httpsOnly, "https-only", false, "redirect visits over HTTP to HTTPS, whoever made the certificate")
	flags.String("error-page", "",
		"HTML `file` that visitors get for 502 to 504 and maintenance, or - for standard input; empty: the edge's page")
	flags.StringSliceVar(&f.dropped, "drop-header", nil,
		"`name` of a header of the origin that visitors do not get; can be repeated, and replaces the list; empty: none")
	flags.DurationVar(&f.idle, "origin-idle", 0,
		"longest `time` that an unused connection to the origin is kept, such as 4s; 0: the default of 30s")
	flags.String("origin-ca", "",
		"PEM `file` with the authority that signed the origin's certificate, or - for standard input; empty: the usual authorities")
	flags.DurationVar(&f.timeout, "origin-timeout", 0,
		"longest `time` that the origin may be silent, such as 2m; 0: the default of 60s")
	flags.BoolVar(&f.habits, "short-link-habits", false,
		"on a domain with an origin, find links also with +, a slash or stray characters after them")
	flags.StringArrayVar(&f.headers, "header", nil,
		"`header` for all answers, as 'Name: value'; can be repeated; 'Name:' removes one, and '' all")
	c.Labels["body.origin_ca"] = "--origin-ca"
	c.Labels["body.origin_timeout_seconds"] = "--origin-timeout"
	c.Labels["body.short_link_habits"] = "--short-link-habits"
	c.Labels["body.headers"] = "--header"
	usage.Complete(cmd, "origin-timeout", cobra.NoFileCompletions)
	c.Labels["body.origin_idle_seconds"] = "--origin-idle"
	c.Labels["body.drop_headers"] = "--drop-header"
	c.Labels["body.error_page"] = "--error-page"
	usage.Complete(cmd, "origin-idle", cobra.NoFileCompletions)
	usage.Complete(cmd, "drop-header", cobra.NoFileCompletions)
	usage.Complete(cmd, "header", cobra.NoFileCompletions)
}

// read adds the flags that were given to the fields of a domain.
func (f *siteFlags) read(c *command.Line, cmd *cobra.Command, domain string, fields map[string]any) error {
	given := cmd.Flags().Changed
	if given("short-link-habits") {
		fields["short_link_habits"] = f.habits
	}
	if given("https-only") {
		fields["https_only"] = f.httpsOnly
	}
	if given("drop-header") {
		fields["drop_headers"] = usage.Words(f.dropped)
	}
	err := cmp.Or(
		readSeconds(cmd, "origin-timeout", f.timeout, fields),
		readSeconds(cmd, "origin-idle", f.idle, fields),
		readText(c, cmd, "origin-ca", fields),
		readText(c, cmd, "error-page", fields),
	)
	if err != nil || !given("header") && !f.areGiven() {
		return err
	}
	current, err := currentDomain(cmd.Context(), c, domain)
	if err != nil {
		return err
	}
	if err := f.poolFlags.read(current, fields); err != nil {
		return usage.Wrong(cmd, "%s", err)
	}
	if !given("header") {
		return nil
	}
	headers := map[string]string{}
	maps.Copy(headers, current.Headers)
	if err := changeHeaders(headers, f.headers); err != nil {
		return usage.Wrong(cmd, "--header: %s", err)
	}
	fields["headers"] = headers
	tellOfOriginHeaders(c, current, f.headers)
	return nil
}

// fieldOf returns the name of the field that a flag sets.
func fieldOf(flag string) string { return strings.ReplaceAll(flag, "-", "_") }

func readSeconds(cmd *cobra.Command, flag string, value time.Duration, fields map[string]any) error {
	if value%time.Second != 0 {
		return usage.Wrong(cmd, "--%s: must be whole seconds, such as 90s", flag)
	}
	if cmd.Flags().Changed(flag) {
		fields[fieldOf(flag)+"_seconds"] = int(value / time.Second)
	}
	return nil
}

// readText reads the file that a flag names.
func readText(c *command.Line, cmd *cobra.Command, flag string, fields map[string]any) error {
	given := cmd.Flags().Lookup(flag)
	if !given.Changed {
		return nil
	}
	fields[fieldOf(flag)] = ""
	if given.Value.String() == "" {
		return nil
	}
	text, err := readFile(c, given.Value.String())
	if err != nil {
		return usage.Wrong(cmd, "--%s: %s", flag, err)
	}
	fields[fieldOf(flag)] = string(text)
	return nil
}

// currentDomain returns a domain, which is empty if it does not exist yet.
func currentDomain(ctx context.Context, c *command.Line, name string) (*client.Domain, error) {
	session, err := c.Connect()
	if err != nil {
		return nil, err
	}
	domain, _, err := session.GetDomain(ctx, client.GetDomainRequest{Domain: link.Domain(name)})
	if errors.Is(err, client.ErrNotFound) {
		return &client.Domain{}, nil
	}
	return domain, session.Explain(err)
}

// tellOfOriginHeaders speaks up if a value of --header removes a header that a site does not add: it is the origin's.
func tellOfOriginHeaders(c *command.Line, site *client.Domain, lines []string) {
	for _, line := range lines {
		name, isRemoved := strings.CutSuffix(strings.TrimSpace(line), ":")
		isSame := func(other string) bool { return strings.EqualFold(other, name) }
		isAdded := slices.ContainsFunc(slices.Collect(maps.Keys(site.Headers)), isSame)
		if isRemoved && !isAdded && site.Origin != "" && !strings.Contains(name, ":") {
			c.Say("the domain adds no header %s; to keep the origin's from visitors, use --drop-header", name)
		}
	}
}

// changeHeaders applies the values of --header. Headers that they do not name stay, so that setting one does not
// silently take another, such as HSTS, away.
func changeHeaders(headers map[string]string, lines []string) error {
	named := map[string]bool{}
	for _, line := range lines {
		if line == "" {
			clear(headers)
			continue
		}
		name, value, found := strings.Cut(line, ":")
		if !found {
			return fmt.Errorf("%q has no colon; write it as 'Name: value'", line)
		}
		name, value = strings.TrimSpace(name), strings.TrimSpace(value)
		if named[strings.ToLower(name)] {
			return fmt.Errorf("%q is given twice; write its values in one, separated by commas", name)
		}
		named[strings.ToLower(name)] = true
		maps.DeleteFunc(headers, func(other, _ string) bool { return strings.EqualFold(other, name) })
		if value != "" {
			headers[name] = value
		}
	}
	return nil
}

// sitePairs returns what domain show says about a domain's origin and headers.
func sitePairs(d *client.Domain) [][2]string {
	pairs := append(poolPairs(d), [2]string{"origin name", d.OriginName})
	if count := strings.Count(d.OriginCa, "BEGIN CERTIFICATE"); count > 0 {
		pairs = append(pairs, [2]string{"origin CA", output.Count(count, "certificate")})
	}
	if d.OriginTimeoutSeconds > 0 {
		pairs = append(pairs, [2]string{"origin timeout", fmt.Sprintf("%ds", d.OriginTimeoutSeconds)})
	}
	if d.OriginIdleSeconds > 0 {
		pairs = append(pairs, [2]string{"origin idle", fmt.Sprintf("%ds", d.OriginIdleSeconds)})
	}
	if d.ErrorPage != "" {
		pairs = append(pairs, [2]string{"error page", output.Count(len(d.ErrorPage), "byte")})
	}
	if d.HttpsOnly {
		pairs = append(pairs, [2]string{"HTTPS only", "yes"})
	}
	pairs = append(pairs, [2]string{"redirects to", d.RedirectTo})
	pairs = append(pairs, [2]string{"dropped headers", strings.Join(d.DropHeaders, ", ")})
	if d.ShortLinkHabits {
		pairs = append(pairs, [2]string{"short link habits", "yes"})
	}
	for _, name := range slices.Sorted(maps.Keys(d.Headers)) {
		pairs = append(pairs, [2]string{"header", name + ": " + d.Headers[name]})
	}
	return pairs
}
