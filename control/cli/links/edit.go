package links

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// editing is an edit of many links as the command line describes it.
type editing struct {
	*command.Line
	confirm command.Confirmation
	filters filterFlags
	all     bool
	set     []string
	add     []string
	remove  []string
	move    string
	delete  bool
	undo    string
	command.Waiting
}

const (
	editsPath = "/v1/edits"
	// editPoll is how often the progress of an edit is polled.
	editPoll = 500 * time.Millisecond
	// shownProblems is how many links that were not changed are listed.
	shownProblems = 20
)

func editCommand(c *command.Line) *cobra.Command {
	e := &editing{Line: c, confirm: command.Confirmation{Line: c}}
	cmd := &cobra.Command{
		Use: "edit", Short: "Change many links at once, with a preview", Args: usage.Args(),
		Long: `Change all links that match the filters, or every link with --all. The command first shows how many links would change,
with some examples, and asks you to confirm; without a terminal, it changes nothing unless --yes is given. Links that somebody
else changes in the meantime are left alone.

Each change is recorded in the link's history, and --undo reverts a whole edit; ` + "`suodi link edits`" + ` lists
earlier edits.

--set uses the API's field names, with a dot before the name of a nested field. Separate list entries with commas, and
write times as for --not-after. An empty value clears the field.`,
		Example: `  suodi link edit --tag spring --set state=archived --set fallback_url=https://example.org/over
  suodi link edit --domain go.example.com --add guard=wechat,qq --remove tags=draft
  suodi link edit --host old.example --move 'https://old.example/ -> https://new.example/'
  suodi link edit --campaign test --delete
  suodi link edit --undo ID`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			path, body := editsPath, map[string]any{}
			if cmd.Flags().Changed("undo") {
				if err := usage.OnlyWith(cmd, "with --undo, which reverts a whole edit", "undo", "yes", "dry-run", "wait", "no-wait"); err != nil {
					return err
				}
				if e.undo == "" {
					return usage.Wrong(cmd, "--undo needs the edit's id; `suodi link edits` lists them")
				}
				path += "/" + url.PathEscape(e.undo) + "/undo"
			} else if err := e.fill(cmd, body); err != nil {
				return err
			}
			return e.run(cmd.Context(), path, body)
		},
	}
	e.filters.register(cmd, c)
	flags := cmd.Flags()
	flags.BoolVar(&e.all, "all", false, "change every link")
	flags.StringArrayVar(&e.set, "set", nil, "`FIELD=VALUE` sets a field; can be repeated")
	flags.StringArrayVar(&e.add, "add", nil, "`LIST=WORDS` adds words to tags, allow or guard")
	flags.StringArrayVar(&e.remove, "remove", nil, "`LIST=WORDS` removes words from tags, allow or guard")
	flags.StringVar(&e.move, "move", "", "'`OLD -> NEW`' replaces OLD at the start of destinations with NEW")
	flags.BoolVar(&e.delete, "delete", false, "move the links to the trash")
	flags.StringVar(&e.undo, "undo", "", "revert the edit of this `id`")
	for _, name := range []string{"move", "undo"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	usage.Complete(cmd, "set", completeNames(editableFields()))
	usage.Complete(cmd, "add", completeNames(wordLists))
	usage.Complete(cmd, "remove", completeNames(wordLists))
	e.confirm.Register(cmd)
	e.Register(cmd)
	return cmd
}

// completeNames completes names that a value follows.
func completeNames(names []string) cobra.CompletionFunc {
	offered := make([]string, len(names))
	for i, name := range names {
		offered[i] = name + "="
	}
	return cobra.FixedCompletions(offered, cobra.ShellCompDirectiveNoFileComp|cobra.ShellCompDirectiveNoSpace)
}

var wordLists = []string{"tags", "allow", "guard"}

// fill adds the flags' values to the body of a request.
func (e *editing) fill(cmd *cobra.Command, body map[string]any) error {
	if name := e.filters.empty(cmd); name != "" {
		return usage.Wrong(cmd, "--%s is empty; leave it out for all links", name)
	}
	links := map[string]any{}
	for name, values := range e.filters.given() {
		if links[name] = values; name != "tags" {
			links[name] = values[0]
		}
	}
	if len(links) == 0 && !e.all {
		return usage.Wrong(cmd, "no links are selected; use a filter, or --all for every link")
	}
	if len(links) > 0 {
		body["links"] = links
	}
	if e.all {
		body["all"] = true
	}
	if e.delete {
		body["delete"] = true
	}
	if e.move != "" {
		from, to, found := strings.Cut(e.move, "->")
		if !found {
			return usage.Wrong(cmd, "--move %q: must be 'OLD -> NEW'", e.move)
		}
		body["move"] = map[string]string{"from": strings.TrimSpace(from), "to": strings.TrimSpace(to)}
	}
	for _, text := range e.set {
		if err := setField(objectIn(body, "set"), text, time.Now()); err != nil {
			return usage.Wrong(cmd, "--set %s", err)
		}
	}
	for verb, texts := range map[string][]string{"add": e.add, "remove": e.remove} {
		for _, text := range texts {
			name, words, found := strings.Cut(text, "=")
			if !found || !slices.Contains(wordLists, name) {
				return usage.Wrong(cmd, "--%s %q: must set words for tags, allow or guard, such as tags=a,b", verb, text)
			}
			objectIn(body, verb)[name] = usage.Words(strings.Split(words, ","))
		}
	}
	if body["set"] == nil && body["add"] == nil && body["remove"] == nil && e.move == "" && !e.delete {
		return usage.Wrong(cmd, "there is nothing to change")
	}
	return nil
}

// run shows the effect of an edit, asks for confirmation, and makes it.
func (e *editing) run(ctx context.Context, path string, body map[string]any) error {
	s, err := e.Connect()
	if err != nil {
		return err
	}
	// Neither request is retried: the edit has an id, and repeating the command does
	// the rest.
	edit := client.Call{Method: http.MethodPost, Path: path, Query: url.Values{"dry_run": {"true"}}, Body: body, Once: true, Endless: true}
	var would, did client.EditJob
	got, err := s.Do(ctx, edit, &would)
	if err != nil {
		return s.Explain(err)
	}
	if !e.JSON {
		if err := e.show(&would); err != nil {
			return err
		}
	}
	yes, err := e.confirm.Confirmed(would.Changed, fmt.Sprintf("Change %s?", output.Count(would.Changed, "link")))
	if err != nil {
		return err
	}
	if !yes {
		return e.end(got, &would)
	}
	edit.Query, edit.Change = url.Values{}, e.Change()
	if e.undo == "" {
		body["as_of"] = would.AsOf
		edit.Query.Set("id", strings.ToLower(rand.Text()))
		defer e.watch(ctx, s, edit.Query.Get("id"), would.Changed+would.Unchanged)()
	}
	if got, err = s.Do(ctx, edit, &did); err != nil {
		return fmt.Errorf("%w; changes made so far are kept; run the same command again to finish", s.Explain(err))
	}
	e.TellBehind(got)
	if !e.JSON {
		e.Say("changed %s; `suodi link edit --undo %s` reverts this", output.Count(did.Changed, "link"), did.ID)
		e.printProblems(&did)
	}
	return e.end(got, &did)
}

// end writes the answer as JSON if asked to, and returns an error if links
// failed.
func (e *editing) end(got *client.Response, job *client.EditJob) error {
	if e.JSON {
		if err := e.WriteAnswer(got); err != nil {
			return err
		}
	}
	if job.Failed > 0 {
		return fmt.Errorf("%s failed and were not changed", output.Count(job.Failed, "link"))
	}
	return nil
}

// show prints the planned changes.
func (e *editing) show(would *client.EditJob) error {
	style := e.Style(e.Stdout)
	var b strings.Builder
	sign := map[string]string{"change": "~ ", "delete": "- ", "restore": "+ "}
	for _, one := range would.Changes {
		b.WriteString(sign[one.Action] + style.Bold(output.Printable(one.Link)) + "  " + style.Dim(output.Printable(output.Shorten(one.URL, output.URLWidth))) + "\n")
		for i := range one.Changes {
			b.WriteString("    " + changeLine(&one.Changes[i], style) + "\n")
		}
	}
	if more := would.Changed - len(would.Changes); more > 0 {
		fmt.Fprintf(&b, "… and %s more\n", output.Grouped(more))
	}
	if _, err := e.Stdout.Write([]byte(b.String())); err != nil {
		return err
	}
	e.Say("%s: %s would be changed, %s need no change", output.Printable(would.What), output.Count(would.Changed, "link"), output.Grouped(would.Unchanged))
	e.printUnreached(would)
	e.printProblems(would)
	return nil
}

// printProblems lists the links that an edit does not change, and why.
func (e *editing) printProblems(job *client.EditJob) {
	if job.Failed+job.Skipped == 0 {
		return
	}
	e.Say("%s cannot be changed, %s skipped:", output.Count(job.Failed, "link"), output.Grouped(job.Skipped))
	for i, p := range job.Problems {
		if i == shownProblems {
			e.Say("  … GET %s/%s/problems lists them all", editsPath, job.ID)
			return
		}
		e.Say("  %s", output.Printable(strings.Join(usage.Words([]string{p.Link + ":", p.Field, p.Text}), " ")))
	}
}

// watch shows the progress of an edit until the returned function is called.
func (e *editing) watch(ctx context.Context, s *command.Session, id string, total int) (stop func()) {
	bar := e.Progress("edit", max(total, output.MinProgress))
	bar.Total = total
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		ticks := time.NewTicker(editPoll)
		defer ticks.Stop()
		for bar.Out != nil {
			select {
			case <-ctx.Done():
				return
			case <-ticks.C:
			}
			if job, _, err := s.GetEdit(ctx, client.GetEditRequest{ID: id}); err == nil {
				bar.Show(job.Changed + job.Unchanged + job.Skipped + job.Failed)
			}
		}
	}()
	return func() {
		cancel()
		<-done
		bar.End()
	}
}

func editsCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "edits", Short: "List bulk edits", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: "List bulk edits, newest first. `suodi link edit --undo ID` reverts one.",
		RunE: func(cmd *cobra.Command, _ []string) error {
			found, got, err := command.Get(cmd.Context(), c, (*client.Client).ListEdits)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			var rows [][]string
			for _, job := range found.Edits {
				rows = append(rows, []string{job.ID, output.Time(job.StartedAt), job.StartedBy, job.Status, output.Grouped(job.Changed), output.Grouped(job.Failed + job.Skipped), job.What})
			}
			return c.Table("ID", "AT", "BY", "STATUS", "CHANGED", "UNCHANGED", "WHAT").Write(rows)
		},
	}
}
