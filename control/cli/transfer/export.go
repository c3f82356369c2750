package transfer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/feature/transfer/exchange"
)

// ExportCommand returns the command export.
func ExportCommand(c *command.Line) *cobra.Command {
	path := ""
	var request client.ExportLinksRequest
	cmd := &cobra.Command{
		Use: "export", Short: "Write all links to a file or to standard output",
		Long: `Write a consistent copy of all links to a file or to standard output.

NDJSON, the default, contains every field, so that importing it restores the same links. CSV and xlsx have columns for common
fields, with the rest in the last column. The other formats are for services that have no passwords, limits or pauses.
Links that would be open to everybody there are skipped and listed, as are fields that the format does not support.`,
		Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return export(cmd.Context(), c, request, path)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&request.Format, "format", string(exchange.NDJSON), "`format` to write")
	flags.StringVar(&request.Domain, "domain", "", "only links on this `host`")
	flags.StringVar(&request.Tag, "tag", "", "only links with this `tag`")
	flags.StringVarP(&request.Query, "query", "q", "", "only links with this `text` in the slug, URL or description")
	flags.StringVar(&request.Sort, "sort", "", "`order` of the links: clicks puts the most clicked in the last 30 days first")
	flags.StringVarP(&path, "output", "o", "", "`file` to write; an existing file is only replaced once the export is complete (default: standard output)")
	flags.BoolVar(&request.Spreadsheet, "excel", false, "write CSV with a byte order mark, so that Excel and other spreadsheets open it correctly")
	flags.BoolVar(&request.Passwords, "passwords", false, "also write password hashes, for importing the links elsewhere, and give the file mode 0600; only for admins")
	usage.Complete(cmd, "format", cobra.FixedCompletions(formatNames(exchange.Written()), cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "domain", c.CompleteDomains)
	usage.Complete(cmd, "sort", cobra.FixedCompletions([]string{"clicks"}, cobra.ShellCompDirectiveNoFileComp))
	return c.Remote(cmd)
}

// errCut reports an export that was cut off.
var errCut = errors.New("the export was cut off; the output is incomplete")

func export(ctx context.Context, c *command.Line, request client.ExportLinksRequest, path string) error {
	s, err := c.Connect()
	if err != nil {
		return err
	}
	links, _, got, err := s.ExportLinks(ctx, request)
	if err != nil {
		return s.Explain(err)
	}
	defer func() { _ = links.Close() }() // it was only read
	lines := &lineCount{}
	if path == "" {
		if err := copyLinks(c.Stdout, links); err != nil {
			return err
		}
		sayOmitted(c, request.Format, got.Trailer)
		return nil
	}
	err = output.WriteFile(path, request.Passwords, func(to io.Writer) error { return copyLinks(to, io.TeeReader(links, lines)) })
	if err != nil {
		return err
	}
	size := ""
	if exchange.Format(request.Format) != exchange.XLSX { // which has no lines
		size = output.Grouped(lines.n) + " lines to "
	}
	c.Say("wrote %s%s, as of revision %s", size, path, got.Header.Get("Suodi-Revision"))
	sayOmitted(c, request.Format, got.Trailer)
	return nil
}

func copyLinks(to io.Writer, links io.Reader) error {
	if _, err := io.Copy(to, links); err != nil {
		return fmt.Errorf("%w: %w", errCut, err)
	}
	return nil
}

// sayOmitted lists the links and fields that the format cannot hold.
func sayOmitted(c *command.Line, format string, trailer http.Header) {
	if fields := trailer.Values("Suodi-Omitted-Field"); len(fields) > 0 {
		for i, field := range fields {
			name, links, _ := strings.Cut(field, " ")
			n, _ := strconv.Atoi(links) // 0 if it is malformed
			fields[i] = output.Printable(name) + " on " + output.Count(n, "link")
		}
		c.Say("%s cannot represent %s", format, strings.Join(fields, ", "))
	}
	n, err := strconv.Atoi(trailer.Get("Suodi-Omitted"))
	if err != nil || n == 0 {
		return
	}
	c.Say("skipped %s that %s cannot represent:", output.Count(n, "link"), format)
	named := trailer.Values("Suodi-Omitted-Link")
	for _, link := range named {
		c.Say("  %s", output.Printable(link))
	}
	if n > len(named) {
		c.Say("  … and %s more; --format csv includes them all", output.Grouped(n-len(named)))
	}
}

// lineCount counts the lines that are written to it.
type lineCount struct{ n uint64 }

func (l *lineCount) Write(p []byte) (int, error) {
	l.n += uint64(bytes.Count(p, []byte("\n")))
	return len(p), nil
}
