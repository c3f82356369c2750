package domains

import (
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
	caFile  string
	timeout time.Duration
	habits  bool
	headers []string
}

func (f *siteFlags) register(c *command.Line, cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.caFile, "origin-ca", "",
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
	usage.Complete(cmd, "header", cobra.NoFileCompletions)
}

// read adds the flags that were given to the fields of a domain.
func (f *siteFlags) read(c *command.Line, cmd *cobra.Command, domain string, fields map[string]any) error {
	given := cmd.Flags().Changed
	if given("short-link-habits") {
		fields["short_link_habits"] = f.habits
	}
	if given("origin-timeout") {
		if f.timeout%time.Second != 0 {
			return usage.Wrong(cmd, "--origin-timeout: must be whole seconds, such as 90s")
		}
		fields["origin_timeout_seconds"] = int(f.timeout / time.Second)
	}
	if given("origin-ca") {
		fields["origin_ca"] = ""
	}
	if f.caFile != "" {
		text, err := readFile(c, f.caFile)
		if err != nil {
			return usage.Wrong(cmd, "--origin-ca: %s", err)
		}
		fields["origin_ca"] = string(text)
	}
	if !given("header") {
		return nil
	}
	headers, err := currentHeaders(cmd.Context(), c, domain)
	if err != nil {
		return err
	}
	if err := changeHeaders(headers, f.headers); err != nil {
		return usage.Wrong(cmd, "--header: %s", err)
	}
	fields["headers"] = headers
	return nil
}

// currentHeaders returns a domain's headers, which are none if it does not exist yet.
func currentHeaders(ctx context.Context, c *command.Line, name string) (map[string]string, error) {
	session, err := c.Connect()
	if err != nil {
		return nil, err
	}
	headers := map[string]string{}
	domain, _, err := session.GetDomain(ctx, client.GetDomainRequest{Domain: link.Domain(name)})
	switch {
	case errors.Is(err, client.ErrNotFound):
	case err != nil:
		return nil, session.Explain(err)
	default:
		maps.Copy(headers, domain.Headers)
	}
	return headers, nil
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
	pairs := [][2]string{{"origin", d.Origin}, {"origin name", d.OriginName}}
	if count := strings.Count(d.OriginCa, "BEGIN CERTIFICATE"); count > 0 {
		pairs = append(pairs, [2]string{"origin CA", output.Count(count, "certificate")})
	}
	if d.OriginTimeoutSeconds > 0 {
		pairs = append(pairs, [2]string{"origin timeout", fmt.Sprintf("%ds", d.OriginTimeoutSeconds)})
	}
	if d.ShortLinkHabits {
		pairs = append(pairs, [2]string{"short link habits", "yes"})
	}
	for _, name := range slices.Sorted(maps.Keys(d.Headers)) {
		pairs = append(pairs, [2]string{"header", name + ": " + d.Headers[name]})
	}
	return pairs
}
