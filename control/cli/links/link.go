package links

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

// suspicion describes what is suspicious about the destination's host; "" for
// nothing.
func suspicion(l *client.Link) string {
	switch {
	case l.LooksLike != "":
		return "looks like " + l.LooksLike + " but is a different host"
	case l.MixedScript:
		return "mixes scripts and may imitate another host"
	}
	return ""
}

// Command returns the command link.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("link", "Create, show and change links",
		"Create, show and change links. Identify a link by its SLUG (on the default domain), by DOMAIN/SLUG or by its short URL."))
	cmd.AddCommand(createCommand(c), getCommand(c), listCommand(c), updateCommand(c), renameCommand(c), deleteCommand(c), drawCommand(c), explainCommand(c),
		historyCommand(c), diffCommand(c), undoCommand(c), restoreCommand(c), purgeCommand(c),
		editCommand(c), editsCommand(c))
	return cmd
}

// linkFlags are the flags of create and update for a link's fields.
type linkFlags struct {
	cli        *command.Line
	slug       string
	domain     string
	url        string
	state      string
	notAfter   string
	status     int
	allow      []string
	guard      []string
	tags       []string
	filters    []string
	findOrMake bool
	template   string
	extraFlags
	command.Waiting
}

func (f *linkFlags) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringSliceVar(&f.allow, "allow", nil, "only redirect visitors on these `platforms`, separated by commas, such as ios,wechat; suodi platform list shows them all")
	flags.StringSliceVar(&f.guard, "guard", nil, "show visitors on these `platforms` how to open the link in a browser, such as wechat,qq")
	flags.StringArrayVar(&f.tags, "tag", nil, "`word` to find the link by; can be repeated")
	flags.IntVar(&f.status, "status", 0, "status `code` of the redirect: 301, 302, 307 or 308 (default 302)")
	flags.StringVar(&f.state, "state", "", "`state` of the link: active, paused, archived or banned (default active)")
	flags.StringVar(&f.notAfter, "not-after", "", "`time` when the link expires, such as 2026-12-31T20:00:00+08:00, a date (the end of that day) or +72h, +30d")
	f.extraFlags.register(cmd, f.cli.Labels)
	flags.StringArrayVar(&f.filters, "filter", nil, "filter to run on visits to the link, as `NAME` or, with parameters, NAME={…}; can be repeated")
	c := f.cli
	usage.Complete(cmd, "filter", c.CompleteBindings)
	usage.Complete(cmd, "allow", c.CompletePlatforms)
	usage.Complete(cmd, "guard", c.CompletePlatforms)
	usage.Complete(cmd, "status", cobra.FixedCompletions([]string{"301", "302", "307", "308"}, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "state", cobra.FixedCompletions([]string{"active", "paused", "archived", "banned"}, cobra.ShellCompDirectiveNoFileComp))
	for _, name := range []string{"tag", "not-after"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	f.Register(cmd)
}

// fields returns the fields that are given as flags.
func (f *linkFlags) fields(cmd *cobra.Command) (map[string]any, error) {
	fields := map[string]any{}
	for flag, field := range map[string]struct {
		name  string
		value any
	}{
		"slug": {"slug", f.slug}, "domain": {"domain", f.domain}, "url": {"url", f.url},
		"allow": {"allow", usage.Words(f.allow)}, "guard": {"guard", usage.Words(f.guard)}, "tag": {"tags", usage.Words(f.tags)},
		"status": {"status", f.status}, "state": {"state", f.state},
	} {
		if cmd.Flags().Changed(flag) {
			fields[field.name] = field.value
		}
	}
	if cmd.Flags().Changed("filter") {
		bindings, err := usage.ParseBindings(cmd, "filter", f.filters)
		if err != nil {
			return nil, err
		}
		fields["filters"] = bindings
	}
	if cmd.Flags().Changed("not-after") {
		if err := fillTime(cmd, "not-after", f.notAfter, []string{"never"}, fields); err != nil {
			return nil, err
		}
	}
	return fields, f.fill(cmd, f.cli.Stdin, fields)
}

func createCommand(c *command.Line) *cobra.Command {
	f := &linkFlags{cli: c}
	cmd := &cobra.Command{
		Use: "create URL", Short: "Create a link and print its short URL", Args: usage.Args("the URL"),
		Long: `Create a link and print its short URL. When the command returns, the link works on every connected edge. Only the URL is
required; ` + "`suodi link update`" + ` can change everything else later, and ` + "`suodi link explain`" + ` shows what a
visitor would get and why.`,
		Example: `  suodi link create https://example.org/
  suodi link create https://example.org/ --slug hello --guard wechat
  suodi link create https://example.org/ --allow ios,android --not-after +72h --fallback https://example.org/over
  suodi link create https://example.org/ --slug launch --not-before 2026-12-31T20:00:00+08:00 --quota 5000 --fallback https://example.org/over
  suodi link create https://example.org/ --route 'os=ios -> https://apps.example.org/ios' --route 'country=CN|HK,weekday=sat|sun -> https://example.org/zh'
  suodi link create https://example.org/ --route 'visit=1-100 -> https://example.org/gift'
  suodi link create https://example.org/ --split https://example.org/a=3 --split https://example.org/b=1 --sticky cookie
  suodi link create https://docs.example.org/ --slug 'docs/*' --forward-query visitor_wins --utm-source poster
  suodi link create /new --slug 'p.php?id=5' --domain shop.example.com --status 301
  suodi link create 'https://jira.example.org/browse/%s' --slug 'jira/*' --default HOME
  suodi link create https://example.org/ --ios-link https://app.example.org/x --android-app com.example.app
  suodi link create https://example.org/ --password - <secret.txt
  suodi link create https://example.org/ --filter 'signed-link={"key":"…"}'`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.findOrMake {
				f.steadyTimes(time.Now())
			}
			fields, err := f.fields(cmd)
			if err != nil {
				return err
			}
			setDestination(c, fields, args[0])
			if f.findOrMake {
				fields["find_or_create"] = true
			}
			if f.template != "" {
				fields["template"] = f.template
			}
			return createLink(cmd.Context(), c, fields, f.Change())
		},
	}
	f.register(cmd)
	usage.GroupFlags(cmd, flagGroups())
	cmd.Flags().StringVar(&f.slug, "slug", "", "`path` of the link, such as sale or 中文; docs/* matches everything below docs/; an old address may have a query, as in p.php?id=5; generated if left out")
	cmd.Flags().StringVar(&f.domain, "domain", "", "`host` for the link (default: the token's domain if it has only one, otherwise the default domain)")
	cmd.Flags().BoolVar(&f.findOrMake, "find-or-create", false, "reuse an existing link with the same --external-id, or with the same settings and any slug; relative times such as +3d are rounded up by at most a tenth, so that running the command again finds the link")
	cmd.Flags().StringVar(&f.template, "template", "", "`name` of a template for all fields that you do not set with flags")
	usage.Complete(cmd, "template", c.CompleteTemplates)
	usage.Complete(cmd, "slug", cobra.NoFileCompletions)
	usage.Complete(cmd, "domain", c.CompleteDomains)
	return cmd
}

// setDestination sets the URL of a new link. Of a text from an app's share button it takes the address, and the words
// as the title unless there is one.
func setDestination(c *command.Line, fields map[string]any, text string) {
	address, title, isShared := link.CutShareText(text)
	if !isShared {
		fields["url"] = text
		return
	}
	fields["url"] = address
	if _, hasTitle := fields["title"]; !hasTitle {
		fields["title"] = title
	}
	c.Say("suodi: took the address %s from the text", output.Printable(address))
}

func createLink(ctx context.Context, c *command.Line, fields map[string]any, change client.Change) error {
	s, err := c.Connect()
	if err != nil {
		return err
	}
	on, _ := fields["domain"].(string)
	domain, err := link.ParseDomain(on)
	if on != "" && err != nil {
		return err
	}
	if err := placeTimes(ctx, c, s.Client, domain, fields); err != nil {
		return err
	}
	var made client.Link
	got, err := s.Do(ctx, client.Call{Method: http.MethodPost, Path: "/v1/links", Change: change, Body: fields}, &made)
	if err != nil {
		var p *client.Problem
		if errors.Is(err, client.ErrConflict) && errors.As(err, &p) && p.Field("body.slug") != nil {
			return SlugTaken(ctx, s, p, fields)
		}
		return s.Explain(err)
	}
	c.TellBehind(got)
	if c.JSON {
		return c.WriteAnswer(got)
	}
	if _, err := c.Stdout.Write([]byte(made.ShortURL + "\n")); err != nil {
		return err
	}
	if made.NotAfter != nil && made.NotAfter.Before(made.CreatedAt) {
		c.Say("suodi: note that the link already expired on %s", output.Time(*made.NotAfter))
	}
	if isIdle(fields, made.Link) {
		c.Say("suodi: note that %%s is only replaced by what follows the slug if the slug ends in /*, for example --slug '%s/*'; here it is left unchanged", output.Printable(string(made.Slug)))
	}
	if why := suspicion(&made); why != "" {
		c.Say("suodi: note that the link redirects to %s, which %s", output.Printable(made.URLHost), why)
	}
	return nil
}

// isIdle reports whether the given destination has a placeholder that is never replaced.
// The created link does not show it, as its path then has %25s.
func isIdle(given map[string]any, made link.Link) bool {
	made.URL, _ = given["url"].(string)
	return made.HasIdlePlaceholder()
}

func getCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "get LINK", Short: "Show a link", Args: usage.Args("the link"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeLink(cmd.Context(), c, args[0], getLink)
		},
	}
}

// getLink fetches a link.
func getLink(ctx context.Context, api *client.Client, key link.Key) (*client.Link, *client.Response, error) {
	return api.GetLink(ctx, client.GetLinkRequest{Domain: key.Domain, Slug: key.Slug})
}

// changeLink finds a link, makes a request for it and shows the result.
func changeLink(
	ctx context.Context, c *command.Line, name string, request func(context.Context, *client.Client, link.Key) (*client.Link, *client.Response, error),
) error {
	s, key, err := c.FindLink(ctx, name)
	if err != nil {
		return err
	}
	return changeFound(ctx, c, s, key, request)
}

// changeFound is changeLink for a link whose key is known.
func changeFound(
	ctx context.Context, c *command.Line, s *command.Session, key link.Key,
	request func(context.Context, *client.Client, link.Key) (*client.Link, *client.Response, error),
) error {
	l, got, err := request(ctx, s.Client, key)
	if err != nil {
		return s.Explain(err)
	}
	c.TellBehind(got)
	if c.JSON {
		return c.WriteAnswer(got)
	}
	return showLink(c, l)
}

func showLink(c *command.Line, l *client.Link) error {
	expires := ""
	if l.NotAfter != nil {
		expires = output.Time(*l.NotAfter)
	}
	host := ""
	if why := suspicion(l); why != "" {
		host = l.URLHost + " (" + why + ")"
	}
	dead := ""
	if l.Dead != nil {
		dead = "since " + output.Time(l.Dead.Since) + ": " + l.Dead.Reason
	}
	pairs := [][2]string{
		{"short URL", shownAddress(l)},
		{"leads to", l.URL},
		{"chain", shownChain(l)},
		{"dead", dead},
		{"host", host},
		{"domain", l.Domain.Unicode()},
		{"slug", string(l.Slug)},
		{"aliases", strings.Join(l.Aliases, ", ")},
		{"title", l.Title},
		{"tags", strings.Join(l.Tags, ", ")},
		{"campaign", l.Campaign},
		{"state", l.State.String()},
		{"status", strconv.Itoa(l.Status)},
		{"allow", strings.Join(l.Allow, ", ")},
		{"guard", strings.Join(l.Guard, ", ")},
		{"filters", usage.ShowBindings(l.Filters)},
		{"expires", expires},
		{"fallback", l.FallbackURL},
	}
	pairs = append(pairs, showExtra(l)...)
	return c.Pairs(append(pairs, [][2]string{
		{"created", output.Time(l.CreatedAt) + " by " + output.Who(l.CreatedBy, l.CreatedByName)},
		{"updated", output.Time(l.UpdatedAt)},
		{"revision", l.Revision.String()},
		{"id", l.ID},
	}...)...)
}

func updateCommand(c *command.Line) *cobra.Command {
	f := &linkFlags{cli: c}
	confirm := &command.Confirmation{Line: c}
	cmd := &cobra.Command{
		Use: "update LINK", Short: "Change a link", Args: usage.Args("the link"),
		Long: "Change the fields given as flags; the others stay the same. An empty value clears a field: --guard '' removes all guarded platforms, and --filter '' all filters. --not-after never removes the expiry.",
		Example: `  suodi link update hello --url https://example.org/new
  suodi link update hello --state paused
  suodi link update hello --state banned --ban-reason 'reported as phishing'
  suodi link update hello --quota 0 --password '' --route ''
  suodi link update go.example.com/hello --guard '' --tag spring --tag sale`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			fields, err := f.fields(cmd)
			if err != nil {
				return err
			}
			if len(fields) == 0 {
				return usage.Wrong(cmd, "there is nothing to change")
			}
			return changeLink(cmd.Context(), c, args[0], func(ctx context.Context, api *client.Client, key link.Key) (*client.Link, *client.Response, error) {
				if err := placeTimes(ctx, c, api, key.Domain, fields); err != nil {
					return nil, nil, err
				}
				call := client.Call{
					Method: http.MethodPatch, Path: command.LinkPath(key), Change: f.Change(), Body: fields,
				}
				if err := confirmReach(ctx, confirm, api, call); err != nil {
					return nil, nil, err
				}
				l := &client.Link{}
				got, err := api.Do(ctx, call, l)
				if err == nil && l.Reach != nil {
					c.Say("suodi: warning: %s %s", l.Reach.Field, output.Printable(l.Reach.Text))
				}
				return l, got, err
			})
		},
	}
	f.register(cmd)
	usage.GroupFlags(cmd, flagGroups())
	cmd.Flags().StringVar(&f.url, "url", "", "the link's new destination `URL`")
	cmd.Flags().BoolVarP(&confirm.Yes, "yes", "y", false, "do not ask if some visitors would not get the change")
	usage.Complete(cmd, "url", cobra.NoFileCompletions)
	return cmd
}

func deleteCommand(c *command.Line) *cobra.Command {
	w, release := &command.Waiting{}, false
	cmd := &cobra.Command{
		Use: "delete LINK", Short: "Move a link to the trash; its slug stays reserved", Args: usage.Args("the link"),
		Long:              "Move a link to the trash; `suodi link restore` brings it back. Its slug stays reserved until you free it, so that nobody can take over printed links.",
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			return deleteLink(cmd.Context(), c, args[0], w.Change(), release)
		},
	}
	cmd.Flags().BoolVar(&release, "release", false, "delete the link for good and free its slug, even if it is already in the trash")
	w.Register(cmd)
	return cmd
}

func deleteLink(ctx context.Context, c *command.Line, name string, change client.Change, release bool) error {
	s, key, err := c.FindLink(ctx, name)
	if err != nil {
		return err
	}
	got, err := s.DeleteLink(ctx, client.DeleteLinkRequest{Domain: key.Domain, Slug: key.Slug, Release: release, Change: change})
	if err != nil {
		return s.Explain(err)
	}
	c.TellBehind(got)
	switch {
	case c.JSON:
	case release:
		c.Say("deleted %s and freed its slug", key)
	default:
		c.Say("deleted %s; `suodi link restore %s` restores it, and its slug stays reserved", key, output.ShellQuote(name))
	}
	return nil
}
