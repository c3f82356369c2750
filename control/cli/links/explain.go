package links

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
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
	"suodi/wasm/abi"
)

// explainFlags are the flags of link explain.
type explainFlags struct {
	usage.Visit
	edge    string
	visit   uint64
	header  bool
	seconds int
}

func explainCommand(c *command.Line) *cobra.Command {
	f := &explainFlags{}
	cmd := &cobra.Command{
		Use: "explain LINK", Short: "Ask an edge what a visit would get, and why", Args: usage.Args("the link"),
		Long: `Ask an edge what a visit to a link would get, and why: which filter,
version and rule decided, and how long each step took. The edge goes through
the same steps as for a visit, but nothing is counted.

With --header, the command prints a signed header instead, and a curl command that
uses it. Until the header expires, any edge that receives it returns an explanation
instead of the link's usual response.`,
		Example: `  suodi link explain hello --ua 'Mozilla/5.0 … MicroMessenger/8.0.49' --country CN
  suodi link explain hello --time 2026-12-31T23:59 --edge edge-1
  suodi link explain hello --visit 101
  suodi link explain hello --header`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.header {
				return signExplain(c, cmd, args[0], f)
			}
			return explainLink(c, cmd, args[0], f)
		},
	}
	f.Register(cmd)
	cmd.Flags().StringVar(&f.edge, "edge", "", "`id` of the edge to ask (default any)")
	cmd.Flags().Uint64Var(&f.visit, "visit", 0, "`number` of the visit, counted from 1, if the link has routes that depend on it (default: the next visit)")
	cmd.Flags().BoolVar(&f.header, "header", false, "print a signed header that makes any edge explain a request")
	cmd.Flags().IntVar(&f.seconds, "seconds", 600, "`seconds` until the header expires")
	usage.Complete(cmd, "edge", c.CompleteEdges)
	usage.Complete(cmd, "visit", cobra.NoFileCompletions)
	usage.Complete(cmd, "seconds", cobra.NoFileCompletions)
	return cmd
}

// fields returns the visit in the API's form.
func (f *explainFlags) fields(cmd *cobra.Command) (fields client.ExplainFields, err error) {
	country, err := f.CheckCountry(cmd)
	if err != nil {
		return fields, err
	}
	if _, err := f.CheckIP(cmd); err != nil {
		return fields, err
	}
	fields = client.ExplainFields{
		UserAgent: optional(f.UserAgent), RequestedWith: optional(f.RequestedWith), Country: optional(country), IP: optional(f.IP),
		Language: optional(f.Language), Referrer: optional(f.Referrer), Query: optional(f.Query), Visit: optional(int(f.visit)),
	}
	if f.Time != "" {
		at, err := f.CheckTime(cmd, time.Now())
		if err != nil {
			return fields, err
		}
		fields.Time = &at
	}
	return fields, nil
}

// optional returns a pointer to a value, nil for the zero value, which is not
// sent.
func optional[T comparable](value T) *T {
	if value == *new(T) {
		return nil
	}
	return &value
}

func explainLink(c *command.Line, cmd *cobra.Command, name string, f *explainFlags) error {
	fields, err := f.fields(cmd)
	if err != nil {
		return err
	}
	s, key, err := c.FindLink(cmd.Context(), name)
	if err != nil {
		return err
	}
	e, got, err := s.ExplainLink(cmd.Context(), client.ExplainLinkRequest{Domain: key.Domain, Slug: key.Slug, Edge: f.edge, Body: fields})
	if p := (*client.Problem)(nil); errors.As(err, &p) && p.Status == http.StatusServiceUnavailable && f.edge != "" {
		what, _, _ := strings.Cut(p.Error(), "; ")
		return command.Refuse(p, "edge "+f.edge+" does not respond: "+output.Printable(what)+"; `suodi fleet` lists the edges")
	}
	if err != nil || c.JSON {
		return c.WriteUnless(s.Explain(err), got)
	}
	target := targetOrigin(e.Target)
	if t := e.Target; t != nil && (t.From == "route" || t.From == "destination") {
		if l, _, err := getLink(cmd.Context(), s.Client, key); err == nil {
			target = explainRoute(&l.Link, t.Route)
		}
	}
	if e.Target != nil && len(e.Target.Skipped) > 0 {
		skipped := "past the links at " + strings.Join(e.Target.Skipped, ", ")
		target = strings.TrimPrefix(target+"; "+skipped, "; ")
	}
	return printExplanation(c, e, target)
}

// explainRoute describes the route that was taken, counted from 1; 0 is none.
func explainRoute(l *link.Link, taken int) string {
	routes := l.Routes
	if entries := l.Week.Routes(); taken > len(routes) && taken <= len(routes)+len(entries) {
		return "the weekly schedule: " + l.Week.Entries[entries[taken-len(routes)-1]].Title
	}
	if taken == 0 && l.Week != nil {
		return "the link's own destination; the weekly schedule has no entry for this time"
	} else if taken == 0 && len(routes) > 0 {
		return "the link's own destination; no route matches"
	} else if taken == 0 {
		return ""
	}
	text := fmt.Sprintf("route %d", taken)
	if taken <= len(routes) { // else the link was changed meanwhile
		text += ": " + showRoute(routes[taken-1])
	}
	if taken > 1 {
		text += "; no earlier route matches"
	}
	return text
}

func printExplanation(c *command.Line, e *client.Explanation, target string) error {
	visitor := e.Platform
	if len(e.Platforms) > 0 {
		visitor = strings.TrimSpace(visitor + " (" + strings.Join(e.Platforms, ", ") + ")")
	}
	answer := fmt.Sprintf("%s, status %d", e.Answer, e.Status)
	if e.Answer == "passed" {
		answer = "passed to the origin"
	}
	condition := ""
	if slices.Contains(e.Asks, "missing") {
		condition = "the origin answers 404 or 410"
	}
	if err := c.Pairs([][2]string{
		{"link", e.Domain + "/" + e.Slug},
		{"answer", answer},
		{"leads to", e.Location},
		{"only if", condition},
		{"because", decidedBy(e)},
		{"target", target},
		{"visit", visitNumber(e.Number)},
		{"visitor", visitor},
		{"facts", describeFacts(e.Facts)},
		{"edge", e.Edge + " at revision " + e.Revision},
	}...); err != nil {
		return err
	}
	var rows [][]string
	for _, f := range e.Filters {
		version := output.NumberOrDash(f.Version)
		if f.Canary {
			version += " canary"
		}
		rows = append(rows, []string{f.Name, version, f.Action, output.OrDash(f.Rule), output.Duration(time.Duration(f.Nanoseconds)), verdictDetails(&f)})
	}
	if len(rows) > 0 {
		if err := c.Section("FILTER", "VERSION", "VERDICT", "RULE", "TIME", "").Write(rows); err != nil {
			return err
		}
	}
	if rows = nil; len(e.Steps) > 0 {
		for _, step := range e.Steps {
			rows = append(rows, []string{step.Name, output.Duration(time.Duration(step.Nanoseconds))})
		}
		return c.Section("STEP", "TIME").Write(rows)
	}
	return nil
}

// decidedBy names the filter that decided, if any.
func decidedBy(e *client.Explanation) string {
	if len(e.Filters) == 0 {
		return ""
	}
	last := &e.Filters[len(e.Filters)-1]
	if last.Action == abi.Pass.String() {
		return "every filter passed"
	}
	text := fmt.Sprintf("filter %s version %d returned %s", last.Name, last.Version, last.Action)
	if last.Rule != "" {
		text += " (rule " + last.Rule + ")"
	}
	return text
}

// targetOrigin describes a target that the split chose.
func targetOrigin(t *client.ExplainedTarget) string {
	switch {
	case t == nil:
		return ""
	case t.From == "split":
		return fmt.Sprintf("target %d of the split, which gets %d of %d visits", t.Share, t.Weight, t.Weights)
	}
	return ""
}

// visitNumber describes the number of the visit.
func visitNumber(n *client.ExplainedNumber) string {
	switch {
	case n == nil:
		return ""
	case n.From == "assumed":
		return "number " + output.Grouped(n.Number) + ", as given"
	case n.From == "next":
		return "number " + output.Grouped(n.Number) + ", the next visit"
	}
	return "number unknown, so routes that depend on it do not match"
}

// verdictDetails returns the error, reason and code of a filter's verdict.
func verdictDetails(f *client.ExplainedFilter) string {
	var texts []string
	if f.Error != "" {
		texts = append(texts, "the filter failed, so its fail mode applied: "+f.Error)
	}
	if f.Reason != nil {
		texts = append(texts, output.BothLanguages(f.Reason.Zh, f.Reason.En))
	} else if f.Code > 0 {
		texts = append(texts, "code "+strconv.Itoa(f.Code))
	}
	if f.Erred {
		texts = append(texts, "a condition could not be evaluated")
	}
	return strings.Join(texts, "; ")
}

// describeFacts lists the known facts, except for long ones and those shown
// elsewhere.
func describeFacts(facts map[string]json.RawMessage) string {
	var texts []string
	for name, value := range facts {
		switch text := plainValue(value); {
		case name == "user_agent" || name == "host" || name == "path":
		case text == "" || text == "0" || text == "false":
		default:
			texts = append(texts, name+" "+text)
		}
	}
	slices.Sort(texts)
	return strings.Join(texts, ", ")
}

// signExplain prints a header and a command that uses it.
func signExplain(c *command.Line, cmd *cobra.Command, name string, f *explainFlags) error {
	for _, flag := range []string{"country", "ip", "time", "edge", "visit"} {
		if cmd.Flags().Changed(flag) {
			return usage.Wrong(cmd, "--%s cannot be combined with --header: the edge explains the request that it receives; leave one of them out", flag)
		}
	}
	s, key, err := c.FindLink(cmd.Context(), name)
	if err != nil {
		return err
	}
	l, _, err := getLink(cmd.Context(), s.Client, key)
	if err != nil {
		return s.Explain(err)
	}
	signed, got, err := s.SignExplainHeader(cmd.Context(), client.SignExplainHeaderRequest{Seconds: f.seconds})
	if err != nil || c.JSON {
		return c.WriteUnless(s.Explain(err), got)
	}
	header := signed.Header + ": " + signed.Value
	if _, err := fmt.Fprintf(c.Stdout, "%s\n%s\n", header, f.curl(header, l.ShortURL)); err != nil {
		return err
	}
	c.Say("the header is valid until %s; anyone who has it can see how filters decide", output.Time(signed.ExpiresAt))
	return nil
}

// curl returns a curl command that makes the visit with a header.
func (f *explainFlags) curl(header, short string) string {
	words := []string{"curl", "-H", output.ShellQuote(header)}
	if f.UserAgent != "" {
		words = append(words, "-A", output.ShellQuote(f.UserAgent))
	}
	if f.Referrer != "" {
		words = append(words, "-e", output.ShellQuote(f.Referrer))
	}
	for _, h := range [][2]string{{"X-Requested-With", f.RequestedWith}, {"Accept-Language", f.Language}} {
		if h[1] != "" {
			words = append(words, "-H", output.ShellQuote(h[0]+": "+h[1]))
		}
	}
	if f.Query != "" {
		short = link.WithQuery(short, f.Query)
	}
	return strings.Join(append(words, output.ShellQuote(short)), " ")
}
