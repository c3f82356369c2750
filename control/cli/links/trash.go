package links

import (
	"context"
	"errors"
	"fmt"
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

// TrashPath is the path of the API for links in the trash.
const TrashPath = "/v1/trash"

func restoreCommand(c *command.Line) *cobra.Command {
	w := &command.Waiting{}
	cmd := &cobra.Command{
		Use: "restore LINK", Short: "Restore a deleted link from the trash", Args: usage.Args("the link"),
		Long:              "Restore a deleted link from the trash, unchanged. `suodi link list --trashed` lists the trash.",
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeLink(cmd.Context(), c, args[0], func(ctx context.Context, api *client.Client, key link.Key) (*client.Link, *client.Response, error) {
				return api.RestoreLink(ctx, client.RestoreLinkRequest{Domain: key.Domain, Slug: key.Slug, Change: w.Change()})
			})
		},
	}
	w.Register(cmd)
	return cmd
}

// purging holds the options of link purge.
type purging struct {
	*command.Line
	confirm             command.Confirmation
	older, domain, keep string
	release             bool
}

func purgeCommand(c *command.Line) *cobra.Command {
	p := &purging{Line: c, confirm: command.Confirmation{Line: c}}
	cmd := &cobra.Command{
		Use: "purge [LINK]", Short: "Purge deleted links from the trash", Args: usage.ArgsAtMost("LINK"),
		Long: `Delete a link in the trash for good, or all links that were deleted some time ago. They cannot be restored. Their slugs
stay reserved, so that nobody can take over printed links, unless --release frees them.

With --keep, deleted links on all domains are purged automatically from then on; "--keep never" stops this. Without
arguments, the command shows the current setting.`,
		Example: `  suodi link purge hello
  suodi link purge --older-than 30d
  suodi link purge --keep 90d`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              p.run,
	}
	flags := cmd.Flags()
	flags.StringVar(&p.older, "older-than", "", "purge all links that were deleted at least this `time` ago, such as 30d; 0s purges them all")
	flags.StringVar(&p.domain, "domain", "", "with --older-than: only links on this `host`")
	flags.StringVar(&p.keep, "keep", "", "purge links automatically this `time` after they were deleted: whole days, such as 90d, or never")
	flags.BoolVar(&p.release, "release", false, "also free the slugs")
	p.confirm.Register(cmd)
	usage.Complete(cmd, "domain", c.CompleteDomains)
	for _, name := range []string{"older-than", "keep"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	return cmd
}

func (p *purging) run(cmd *cobra.Command, args []string) error {
	switch flags := cmd.Flags(); {
	case len(args) > 0:
		if err := usage.OnlyWith(cmd, "with a link; use DOMAIN/SLUG for a link on another domain", "release", "yes", "dry-run"); err != nil {
			return err
		}
		return p.purgeOne(cmd.Context(), args[0])
	case flags.Changed("older-than"):
		if err := usage.OnlyWith(cmd, "with --older-than", "older-than", "domain", "release", "yes", "dry-run"); err != nil {
			return err
		}
		return p.purgeOld(cmd)
	case flags.Changed("keep"):
		if err := usage.OnlyWith(cmd, "with --keep, which is for all domains", "keep", "yes", "dry-run"); err != nil {
			return err
		}
		return p.setRetention(cmd)
	}
	if err := usage.OnlyWith(cmd, "without a link, --older-than or --keep"); err != nil {
		return err
	}
	return printRetention(cmd.Context(), p.Line)
}

// purgeOne purges one link from the trash.
func (p *purging) purgeOne(ctx context.Context, name string) error {
	s, key, err := p.FindLink(ctx, name)
	if err != nil {
		return err
	}
	_, _, err = getLink(ctx, s.Client, key)
	var gone *client.Problem
	switch {
	case err == nil:
		return fmt.Errorf("%s is not deleted, and purging cannot be undone; run `suodi link delete %s` first", key, output.ShellQuote(name))
	case !errors.As(err, &gone) || gone.Status != http.StatusNotFound:
		return s.Explain(err)
	}
	p.Say("%s", output.Printable(strings.TrimPrefix(gone.Detail, "there is no link "))) // the rest says when it was deleted
	if yes, err := p.confirm.Confirmed(1, "Delete "+key.String()+" for good?"); !yes || err != nil {
		return err
	}
	// This fails if somebody has restored the link meanwhile, unlike DeleteLink
	// with Release.
	if _, err := s.PurgeLink(ctx, client.PurgeLinkRequest{Domain: key.Domain, Slug: key.Slug, Release: p.release}); err != nil {
		return s.Explain(err)
	}
	switch {
	case p.JSON:
	case p.release:
		p.Say("purged %s and freed its slug", key)
	default:
		p.Say("purged %s; its slug stays reserved until `suodi link purge --release %s`", key, output.ShellQuote(name))
	}
	return nil
}

// purgeOld purges all links that were deleted some time ago.
func (p *purging) purgeOld(cmd *cobra.Command) error {
	age, err := usage.ParseDuration(p.older)
	if err != nil {
		return usage.Wrong(cmd, "--older-than %q is not a duration; use one like 30d", p.older)
	}
	query := deletedBefore(age)
	if cmd.Flags().Changed("domain") {
		if p.domain == "" {
			return usage.Wrong(cmd, "--domain is empty; leave it out for all domains")
		}
		query.Domain = p.domain
	}
	due, got, err := p.count(cmd.Context(), query)
	if err != nil {
		return err
	}
	slugs := "their slugs would stay reserved"
	if p.release {
		slugs = "their slugs would become free"
		query.Release = true
	}
	if due == 0 {
		p.Say("no link in the trash is that old")
	} else {
		p.Say("%s in the trash would be deleted for good; %s", output.Count(due, "link"), slugs)
	}
	if p.confirm.Yes { // there is no pause for an answer, and a repeated request stays the same
		query.Before, query.OlderThan = time.Time{}, strconv.Itoa(int((age+time.Second-1)/time.Second))
	}
	if yes, err := p.confirm.Confirmed(due, "Purge them?"); !yes || err != nil {
		if p.JSON && err == nil { // a dry run, or no link is that old
			return p.WriteAnswer(got)
		}
		return err
	}
	done, got, err := command.Ask(cmd.Context(), p.Line, (*client.Client).PurgeTrash, query)
	if err != nil {
		return err
	}
	if p.JSON {
		return p.WriteAnswer(got)
	}
	p.Say("purged %s", output.Count(done.Purged, "link"))
	return nil
}

// deletedBefore returns the request to purge links that were deleted at least
// this long ago.
func deletedBefore(age time.Duration) client.PurgeTrashRequest {
	return client.PurgeTrashRequest{Before: time.Now().Add(-age).UTC()}
}

// count returns how many links a purge would delete.
func (p *purging) count(ctx context.Context, query client.PurgeTrashRequest) (int, *client.Response, error) {
	query.DryRun = true
	found, got, err := command.Ask(ctx, p.Line, (*client.Client).PurgeTrash, query)
	if err != nil {
		return 0, got, err
	}
	return found.Purged, got, nil
}

// setRetention sets how long links stay in the trash.
func (p *purging) setRetention(cmd *cobra.Command) error {
	days, question := 0, "Keep deleted links until somebody purges them?"
	if p.keep != "never" {
		age, err := usage.ParseDuration(p.keep)
		if err != nil || age < usage.Day || age%usage.Day != 0 {
			return usage.Wrong(cmd, "--keep %q: must be whole days, such as 90d, or never", p.keep)
		}
		due, _, err := p.count(cmd.Context(), deletedBefore(age))
		if err != nil {
			return err
		}
		days, question = int(age/usage.Day), "Purge deleted links automatically from now on?"
		p.Say("%s in the trash would be deleted for good immediately, and the rest %s after they were deleted", output.Count(due, "link"), output.Count(days, "day"))
	}
	if days > 0 || p.confirm.DryRun { // nothing is lost by keeping them
		if yes, err := p.confirm.Confirmed(1, question); !yes || err != nil {
			return err
		}
	}
	if _, _, err := command.Ask(cmd.Context(), p.Line, (*client.Client).PutTrashRetention, client.PutTrashRetentionRequest{Body: client.TrashRetention{Days: days}}); err != nil {
		return err
	}
	return printRetention(cmd.Context(), p.Line)
}

func printRetention(ctx context.Context, c *command.Line) error {
	kept, got, err := command.Get(ctx, c, (*client.Client).GetTrashRetention)
	switch {
	case err != nil:
		return err
	case c.JSON:
		return c.WriteAnswer(got)
	case kept.Days == 0:
		c.Say("links stay in the trash until somebody purges them; --keep 90d purges them automatically")
	default:
		c.Say("links are purged %s after they were deleted; --keep changes that", output.Count(kept.Days, "day"))
	}
	return nil
}

// trashedRow returns the row of a link in the trash.
func trashedRow(l *client.TrashedLink) []string {
	purged := "-"
	if l.PurgedAt != nil {
		purged = output.Time(*l.PurgedAt)
	}
	return []string{l.ShortURL, output.Shorten(l.URL, output.URLWidth), output.Time(l.DeletedAt), output.Who(l.DeletedBy, l.DeletedByName), purged, output.Shorten(l.Title, maxShownTitle)}
}
