package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/feature/transfer/exchange/compare"
	"suodi/control/protocol/link"
)

const (
	verifyRate   = 20 // links a second
	verifyAtOnce = 8
)

// verifying compares the answers of an old service and an edge for the same
// links.
type verifying struct {
	*command.Line
	old, edge *compare.Service
	host      string      // for all requests to the edge; empty: each row's domain
	only      link.Domain // only links on this domain are compared, that of the old service; empty: all
	table     *output.Table

	mu      sync.Mutex
	links   int
	skipped int    // rows that are not valid links
	why     string // reason for the first of them
	differs int
	others  int // links on other domains
}

func verifyCommand(c *command.Line) *cobra.Command {
	var old, edge, host string
	var file exchange.Arguments
	var rate float64
	cmd := &cobra.Command{
		Use: "verify FILE", Short: "Check that an edge redirects a file's links as the old service does",
		Long: `Request every link in a file from the old service and from an edge, without following redirects, and list
differences in status code, Location, case sensitivity and whether the query is passed on. HEAD requests are
sent, so that neither side counts clicks.`,
		Args: usage.Args("FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			v := &verifying{Line: c, host: host}
			var err error
			if v.old, v.only, err = serviceAt(cmd, "old", old); err != nil {
				return err
			}
			if v.edge, _, err = serviceAt(cmd, "edge", edge); err != nil {
				return err
			}
			if rate <= 0 || rate > 10_000 {
				return usage.Wrong(cmd, "--rate %g: must be greater than 0, and at most 10000", rate)
			}
			file.Name = filepath.Base(args[0])
			options, err := file.Options()
			if err != nil {
				return usage.Wrong(cmd, "--%s", err)
			}
			return v.run(cmd.Context(), args[0], options, rate)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&file.Format, "format", "", "`name` of the file's format (default: detected)")
	flags.StringArrayVar(&file.Map, "map", nil, "`COLUMN=FIELD` maps a column to a field")
	flags.StringVar(&file.Delimiter, "delimiter", "", "`character` between columns, or tab (default: detected)")
	flags.StringVar(&file.Encoding, "encoding", "", "`name` of the encoding of a file that is not UTF-8 (default: detected)")
	flags.StringVar(&file.Site, "site", "", "base `URL` for relative destinations")
	flags.StringVar(&old, "old", "", "`URL` of the old service")
	flags.StringVar(&edge, "edge", "", "`address` of an edge")
	flags.StringVar(&host, "host", "", "`host` of requests to the edge (default: the row's domain, or else the edge's)")
	flags.Float64Var(&rate, "rate", verifyRate, "maximum `number` of links per second")
	return cmd
}

var errNoSlug = errors.New("has no slug")

// serviceAt returns the service at the address that a flag gives, and its host.
func serviceAt(cmd *cobra.Command, flag, text string) (*compare.Service, link.Domain, error) {
	if text == "" {
		return nil, "", usage.Wrong(cmd, "--%s is missing", flag)
	}
	whole := text
	if !strings.Contains(whole, "://") {
		whole = "http://" + whole
	}
	u, err := url.Parse(whole)
	if err != nil || u.Host == "" {
		return nil, "", usage.Wrong(cmd, "--%s %q is not an address", flag, text)
	}
	return compare.New(compare.Config{URL: u}), link.Domain(u.Hostname()), nil
}

func (v *verifying) run(ctx context.Context, name string, options exchange.Options, rate float64) error {
	file, err := os.Open(name)
	if err != nil {
		return fmt.Errorf("open file to verify: %w", err)
	}
	defer func() { _ = file.Close() }() // it was only read
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if !hasDomain(file, options, v.only) {
		v.only = ""
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return err
	}
	bar := v.Progress("verify", int(max(info.Size(), output.MinProgress)))
	read := &output.Reader{Reader: file, Tell: func(int) {}}
	rows, err := exchange.NewReader(read, options)
	if err != nil {
		return fmt.Errorf("read %s: %w", name, err)
	}
	v.table = v.Table("ROW", "SLUG", "DIFFERS IN", "OLD", "NEW")
	err = v.each(ctx, rows, rate, func() {
		bar.Tell(int(read.Count.Load()), fmt.Sprintf(" %s links, %s differ", output.Grouped(uint64(v.links)), output.Grouped(uint64(v.differs))))
	})
	bar.End()
	if err != nil {
		return err
	}
	v.Say("compared %s links, %s differ", output.Grouped(uint64(v.links)), output.Grouped(uint64(v.differs)))
	if v.others > 0 {
		v.Say("skipped %s on domains other than %s", output.Count(v.others, "link"), v.only)
	}
	if v.skipped > 0 {
		v.Say("skipped %s that cannot be imported as links: %s", output.Count(v.skipped, "row"), output.Printable(v.why))
	}
	if v.differs > 0 {
		return fmt.Errorf("%d links differ", v.differs)
	}
	return nil
}

// hasDomain reports whether a file has links on a domain: the old service then has the others at other addresses.
func hasDomain(file io.Reader, options exchange.Options, domain link.Domain) bool {
	rows, err := exchange.NewReader(file, options)
	if err != nil {
		return false // errors are reported when links are compared
	}
	defer func() { _ = rows.Close() }() // it was only read
	for {
		if row, err := rows.Read(); err != nil || row.Link.Domain == domain {
			return err == nil
		}
	}
}

// each compares the links of all rows, several at a time and at a limited rate.
func (v *verifying) each(ctx context.Context, rows *exchange.Reader, rate float64, tell func()) error {
	ticks := time.NewTicker(time.Duration(float64(time.Second) / rate))
	defer ticks.Stop()
	places := make(chan struct{}, verifyAtOnce)
	var asking sync.WaitGroup
	defer asking.Wait()
	for {
		row, err := rows.Read()
		if errors.Is(err, io.EOF) {
			asking.Wait()
			return ctx.Err()
		}
		if err != nil {
			return fmt.Errorf("the rest of the file cannot be read: %w", err)
		}
		if row.Err != nil || row.Link.Slug == "" {
			if v.skipped++; v.skipped == 1 {
				v.why = fmt.Sprintf("row %d %v", row.Number, cmp.Or(row.Err, errNoSlug))
			}
			continue
		}
		if v.only != "" && row.Link.Domain != "" && row.Link.Domain != v.only {
			v.others++
			continue
		}
		select {
		case <-ticks.C:
		case <-ctx.Done():
			return errors.New("interrupted")
		}
		places <- struct{}{}
		asking.Go(func() {
			defer func() { <-places }()
			v.compare(ctx, &row)
			v.mu.Lock()
			defer v.mu.Unlock()
			v.links++
			tell()
		})
	}
}

// compare requests a link from both, then the link in the other case, and then with a query.
func (v *verifying) compare(ctx context.Context, row *exchange.Row) {
	slug := row.Link.Slug
	if below, prefix := strings.CutSuffix(string(slug), "*"); prefix {
		slug = link.Slug(below + samplePath)
	}
	old, edge := v.askBoth(ctx, row, slug, "")
	what := compare.Differ(old, edge)
	if what == "status" && row.Link.Status == 0 && compare.Alike(old, edge) { // the file names no status, and visitors notice none
		what = ""
	}
	if what != "" {
		v.differ(row, what, old, edge)
		return
	}
	if other := link.Slug(swapCase(string(slug))); other != slug {
		if old, edge := v.askBoth(ctx, row, other, ""); old.Err == nil && edge.Err == nil && (old.Status < 400) != (edge.Status < 400) {
			v.differ(row, "case", old, edge)
			return
		}
	}
	if old.Location != "" {
		if old, edge = v.askBoth(ctx, row, slug, sampleQuery); old.Err == nil && edge.Err == nil && !old.LeadsTo(edge.Location) {
			v.differ(row, "query", old, edge)
		}
	}
}

const (
	samplePath  = "suodi/sample"      // is requested below prefix links
	sampleQuery = "utm_source=sample" // some services pass on nothing else
)

func (v *verifying) askBoth(ctx context.Context, row *exchange.Row, slug link.Slug, query string) (old, edge compare.Answer) {
	host := cmp.Or(v.host, string(row.Link.Domain))
	for range 3 { // a busy service says when to ask again
		if old = v.old.Ask(ctx, "", slug, query); old.Later == 0 {
			break
		}
		select {
		case <-time.After(old.Later):
		case <-ctx.Done():
		}
	}
	return old, v.edge.Ask(ctx, host, slug, query)
}

func swapCase(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsUpper(r) {
			return unicode.ToLower(r)
		}
		return unicode.ToUpper(r)
	}, s)
}

func (v *verifying) differ(row *exchange.Row, what string, old, edge compare.Answer) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.differs++
	if v.JSON {
		_ = v.WriteJSON(map[string]any{"row": row.Number, "slug": row.Link.Slug, "differs_in": what, "old": old.String(), "new": edge.String()}) // there is nowhere left to report it
		return
	}
	_ = v.table.Write([][]string{{fmt.Sprint(row.Number), string(row.Link.Slug), what, output.Shorten(old.String(), output.URLWidth), output.Shorten(edge.String(), output.URLWidth)}}) // as above
}
