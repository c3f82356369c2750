package links

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

const (
	defaultLimit  = 50
	maxPage       = 1000 // links that the API gives in one answer
	maxShownTitle = 30   // columns
)

// listing is a list of links being printed.
type listing struct {
	*command.Line
	*command.Session
	path  string
	query url.Values
	limit int // links at most; 0: all
	shown int
	table *output.Table
	row   func(data []byte) ([]string, error) // of a link

	opened bool // the beginning of the JSON is written
}

func listCommand(c *command.Line) *cobra.Command {
	var filters filterFlags
	cursor := ""
	var limit int
	var all, trashed, dead, chained bool
	order, externalID := "", ""
	cmd := &cobra.Command{
		Use: "list", Short: "List links, newest first", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case limit < 1:
				return usage.Wrong(cmd, "--limit %d: must be at least 1; use --all for all links", limit)
			case trashed && dead:
				return usage.Wrong(cmd, "--trashed and --dead cannot be used together, because destinations of deleted links are not checked")
			case chained && (trashed || order != ""):
				return usage.Wrong(cmd, "--chains cannot be used with --trashed or --sort")
			case externalID != "" && trashed:
				return usage.Wrong(cmd, "--external-id cannot be used with --trashed, because links in the trash no longer have one; use --q to find them")
			case order != "" && (trashed || dead):
				return usage.Wrong(cmd, "--sort cannot be used with --trashed or --dead")
			}
			s, err := c.Connect()
			if err != nil {
				return err
			}
			l := &listing{Line: c, Session: s, query: filters.given(), limit: limit}
			if all {
				l.limit = 0
			}
			if cursor != "" {
				l.query.Set("cursor", cursor)
			}
			l.path, l.row, l.table = "/v1/links", rowOf(linkRow), c.Table("SHORT URL", "LEADS TO", "ALLOW", "GUARD", "STATE", "TITLE")
			if order != "" {
				l.query.Set("sort", order)
			}
			if externalID != "" {
				l.query.Set("external_id", externalID)
			}
			if order == "clicks" {
				l.row, l.table = rowOf(clickedRow), c.Table("SHORT URL", "CLICKS", "BOTS", "LEADS TO", "TITLE")
			}
			if dead {
				l.query.Set("dead", "true")
				l.row, l.table = rowOf(deadRow), c.Table("SHORT URL", "DESTINATION", "GONE SINCE", "WHY", "TITLE")
			}
			if chained {
				l.query.Set("chained", "true")
				l.row, l.table = rowOf(chainRow), c.Table("SHORT URL", "LEADS THROUGH")
			}
			if trashed {
				l.path, l.row, l.table = TrashPath, rowOf(trashedRow), c.Table("SHORT URL", "DESTINATION", "DELETED", "BY", "PURGED", "TITLE")
			}
			return l.print(cmd.Context())
		},
	}
	flags := cmd.Flags()
	filters.register(cmd, c)
	flags.BoolVar(&trashed, "trashed", false, "list the links in the trash, most recently deleted first")
	flags.BoolVar(&dead, "dead", false, "only links whose destinations no longer exist; suodi domain set --check-destinations enables the checks")
	flags.BoolVar(&chained, "chains", false, "only links whose destination is another link, with the whole way")
	flags.StringVar(&order, "sort", "", "`order` of the list: newest (default), slug, or clicks for the most clicked in the last 30 days first")
	usage.Complete(cmd, "sort", cobra.FixedCompletions([]string{"newest", "slug", "clicks"}, cobra.ShellCompDirectiveNoFileComp))
	flags.StringVar(&externalID, "external-id", "", "only links with this external `id`, at most one per domain")
	flags.IntVar(&limit, "limit", defaultLimit, "maximum `number` of links")
	flags.BoolVar(&all, "all", false, "list all links")
	flags.StringVar(&cursor, "cursor", "", "continue from the `next_cursor` of an earlier list")
	for _, name := range []string{"external-id", "limit", "cursor"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	return cmd
}

// page is one answer of the API. Links stay raw for JSON output.
type page struct {
	Links      []json.RawMessage `json:"links"`
	NextCursor string            `json:"next_cursor"`
}

// print fetches and prints one page after another, as a list may not fit into
// memory.
func (l *listing) print(ctx context.Context) error {
	for {
		want := maxPage
		if l.limit > 0 {
			want = min(l.limit-l.shown, maxPage)
		}
		l.query.Set("limit", strconv.Itoa(want))
		var p page
		if _, err := l.Session.Do(ctx, client.Call{Method: http.MethodGet, Path: l.path, Query: l.query}, &p); err != nil {
			return l.Explain(err)
		}
		if err := l.printPage(p.Links); err != nil {
			return err
		}
		l.shown += len(p.Links)
		if p.NextCursor == "" || l.shown == l.limit {
			return l.end(p.NextCursor)
		}
		l.query.Set("cursor", p.NextCursor)
	}
}

func (l *listing) printPage(links []json.RawMessage) error {
	if l.JSON {
		var b bytes.Buffer
		if !l.opened {
			b.WriteString("{\n  \"links\": [")
			l.opened = true
		}
		for i, link := range links {
			if l.shown+i > 0 {
				b.WriteByte(',')
			}
			b.WriteString("\n    ")
			if err := json.Indent(&b, link, "    ", "  "); err != nil {
				return err
			}
		}
		_, err := l.Stdout.Write(b.Bytes())
		return err
	}
	var rows [][]string
	for _, data := range links {
		row, err := l.row(data)
		if err != nil {
			return fmt.Errorf("read link: %w", err)
		}
		rows = append(rows, row)
	}
	if len(rows) == 0 {
		return nil
	}
	return l.table.Write(rows)
}

// rowOf returns a function that decodes a link and returns its row.
func rowOf[T any](show func(*T) []string) func(data []byte) ([]string, error) {
	return func(data []byte) ([]string, error) {
		var one T
		err := json.Unmarshal(data, &one)
		return show(&one), err
	}
}

// shownAddress returns a link's short URL with its host in Unicode.
func shownAddress(l *client.Link) string {
	return strings.Replace(l.ShortURL, string(l.Domain), l.Domain.Unicode(), 1)
}

// linkRow returns the row of a link.
func linkRow(l *client.Link) []string {
	return []string{
		shownAddress(l), output.Shorten(l.URL, output.URLWidth), strings.Join(l.Allow, ","), strings.Join(l.Guard, ","), l.State.String(), output.Shorten(l.Title, maxShownTitle),
	}
}

// deadRow returns the row of a link whose destination is gone.
func deadRow(l *client.Link) []string {
	since, why := "", ""
	if l.Dead != nil { // it may work again by now
		since, why = output.Time(l.Dead.Since), l.Dead.Reason
	}
	return []string{shownAddress(l), output.Shorten(l.URL, output.URLWidth), since, why, output.Shorten(l.Title, maxShownTitle)}
}

// chainRow returns the row of a link whose destination is another link.
func chainRow(l *client.Link) []string { return []string{shownAddress(l), shownChain(l)} }

// shownChain returns the way from a link's destination through other links; "" if it leads through none.
func shownChain(l *client.Link) string {
	if l.Chain == nil {
		return ""
	}
	way := strings.Join(l.Chain.Addresses, " → ")
	if l.Chain.Loop {
		return way + " (a loop)"
	}
	return way
}

// clickedRow returns the row of a link with its clicks.
func clickedRow(l *client.Link) []string {
	people, bots := 0, 0
	if l.Clicks != nil { // older nodes do not send it
		people, bots = l.Clicks.People, l.Clicks.Bots
	}
	return []string{shownAddress(l), output.Grouped(people), output.Grouped(bots), output.Shorten(l.URL, output.URLWidth), output.Shorten(l.Title, maxShownTitle)}
}

func (l *listing) end(cursor string) error {
	switch {
	case l.JSON && cursor == "":
		_, err := fmt.Fprint(l.Stdout, "\n  ]\n}\n")
		return err
	case l.JSON:
		_, err := fmt.Fprintf(l.Stdout, "\n  ],\n  \"next_cursor\": %q\n}\n", cursor)
		return err
	case cursor != "":
		l.Say("there are more links; --all lists them all, and --cursor %s continues from here", cursor)
	case l.shown == 0 && l.path == TrashPath:
		l.Say("no matching links in the trash")
	case l.shown == 0 && l.query.Get("dead") != "":
		l.Say("no missing destinations have been found; `suodi domain set DOMAIN --check-destinations` enables the checks")
	case l.shown == 0 && l.query.Get("chained") != "":
		l.Say("no matching link leads to another link")
	case l.shown == 0:
		l.Say("no matching links; `suodi link create URL` creates one")
	}
	return nil
}
