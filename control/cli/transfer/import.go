package transfer

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/feature/transfer/exchange"
)

// importTries is how many times an import is sent when the connection is lost.
const importTries = 5

// importing is one import, as the command line asks for it.
type importing struct {
	*command.Line
	*command.Session
	name     string // of the file; - is standard input
	file     *os.File
	size     int64     // bytes; 0: unknown
	written  time.Time // modification time of the file when it was opened
	hash     string
	request  client.ImportLinksRequest
	resume   bool
	rowsFile string // where the notes on rows are saved; "": nowhere
	lost     bool   // the connection was lost at least once
	sent     atomic.Int64
	started  time.Time
}

// ImportCommand returns the command import.
func ImportCommand(c *command.Line) *cobra.Command {
	m := &importing{Line: c}
	from := &pulling{importing: m}
	cmd := &cobra.Command{
		Use: "import FILE|-", Short: "Import links from a file or from another service",
		Long: `Import links from a file of any size, or from another service.

The format is detected: our own NDJSON or CSV, any table with a column for the destination, including .xlsx and .ods, a
list of URLs, exports of Shlink, YOURLS, Kutt, Bitly, Dub, Short.io, Rebrandly and WordPress Redirection, Cloudflare
bulk redirects, an nginx map or configuration, an Apache RewriteMap or .htaccess, Netlify's _redirects or
netlify.toml, a Caddyfile, vercel.json or firebase.json. If a path has several rules, the first applies, as on the old
server. Regular expressions and conditions become a rule set, if your token may push filters.

Dates without a time zone are read in
the domain's. Rows that cannot be read are reported with their numbers, and the rest are imported. Importing a file
again changes nothing: rows that match their links count as unchanged. With --on-conflict update, links get the file's
values, and keep their own in fields without a column.

Try it first:      suodi import links.csv --dry-run
Columns by name:   suodi import links.csv --map Target=url --map Alias=slug
With a template:   suodi import links.csv --template poster
Another domain:    suodi import links.csv --domain old.example=go.example.com
Keep the report:   suodi import nginx.conf --dry-run --save-rows rows.csv
After Ctrl-C:      suodi import links.csv --resume
From a service:    suodi import --from shlink --from-url https://s.example --from-token KEY
Check the result:  suodi import verify links.csv --old https://s.example --edge 127.0.0.1:8080

Exit codes: 0 all rows were imported, 1 some failed or the import stopped, 2 the command line is
invalid.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if from.service != "" {
				if err := usage.Args()(cmd, args); err != nil {
					return err
				}
			} else if err := usage.Args("FILE (or - for standard input)")(cmd, args); err != nil {
				return err
			}
			var err error
			if m.Session, err = c.Connect(); err != nil {
				return err
			}
			m.started = time.Now()
			if from.service != "" {
				return from.run(cmd.Context())
			}
			return m.run(cmd.Context(), args[0])
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&m.request.Format, "format", "", "`name` of the file's format (default: detected)")
	flags.StringArrayVar(&m.request.Map, "map", nil, "`COLUMN=FIELD` maps a column to a field; COLUMN=- skips it")
	flags.StringArrayVar(&m.request.Domain, "domain", nil, "`host` for all links, or OLD=NEW to import the links of one domain into another")
	flags.StringVar(&m.request.OnConflict, "on-conflict", "fail", "`action` when a different link with that slug exists: fail, skip or update")
	flags.StringVar(&m.request.Delimiter, "delimiter", "", "`character` between columns, or tab (default: detected)")
	flags.StringVar(&m.request.Encoding, "encoding", "", "`name` of the encoding of a file that is not UTF-8, such as GB18030 or Windows-1252 (default: detected)")
	flags.StringVar(&m.request.Site, "site", "", "base `URL` for relative destinations, such as https://www.example.com")
	flags.StringVar(&m.request.Template, "template", "", "`name` of a template for fields that are missing or empty in a row")
	flags.BoolVar(&m.request.DryRun, "dry-run", false, "show what would be imported, without changing anything")
	flags.BoolVar(&m.resume, "resume", false, "resume an interrupted import of this file")
	flags.StringVar(&m.rowsFile, "save-rows", "", "`file` for all rows that failed or have a note, as CSV")
	from.flags(flags)
	usage.Complete(cmd, "format", cobra.FixedCompletions(formatNames(exchange.Formats()), cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "on-conflict", cobra.FixedCompletions([]string{"fail", "skip", "update"}, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "template", c.CompleteTemplates)
	cmd.AddCommand(verifyCommand(c))
	return c.Remote(cmd)
}

func formatNames(formats []exchange.Format) (names []string) {
	for _, f := range formats {
		names = append(names, string(f))
	}
	return names
}

// run imports one file.
func (m *importing) run(ctx context.Context, name string) (err error) {
	m.name = name
	if err := m.checkRowsFile(); err != nil {
		return err
	}
	m.request.Name = "standard input"
	if name != "-" {
		m.request.Name = strings.ToValidUTF8(filepath.Base(name), "\ufffd")
		if err := m.open(); err != nil {
			return err
		}
		defer func() { _ = m.file.Close() }() // it was only read
	}
	if m.resume && m.hash == "" {
		return usage.New("--resume requires a file, because an import from a pipe cannot be resumed")
	}
	m.request.ID = strings.ToLower(rand.Text())
	if m.resume {
		if err := m.find(ctx); err != nil {
			return err
		}
	}
	job, err := m.sendAll(ctx)
	return m.finish(ctx, job, err)
}

// open opens the file and hashes it, so that its import can be resumed.
func (m *importing) open() (err error) {
	if m.file, err = os.Open(m.name); err != nil {
		return fmt.Errorf("open file to import: %w", err)
	}
	info, err := m.file.Stat()
	if err == nil && info.IsDir() {
		err = errors.New("it is a folder; use `suodi apply -f` for folders")
	}
	if err != nil {
		_ = m.file.Close()
		return fmt.Errorf("open %s: %w", m.name, err)
	}
	if !info.Mode().IsRegular() {
		return nil
	}
	h := sha256.New()
	if m.size, err = io.Copy(h, m.file); err != nil {
		return fmt.Errorf("read %s: %w", m.name, err)
	}
	m.hash, m.written = hex.EncodeToString(h.Sum(nil)), info.ModTime()
	m.request.Hash = m.hash
	return nil
}

// hasChanged reports whether the file was written to since it was opened.
func (m *importing) hasChanged() bool {
	if m.hash == "" {
		return false
	}
	info, err := m.file.Stat()
	return err != nil || info.Size() != m.size || !info.ModTime().Equal(m.written)
}

// errNoImport means that there is no import to resume.
var errNoImport = errors.New("no import")

// find looks for the import to resume.
func (m *importing) find(ctx context.Context) error {
	list, _, err := m.ListImports(ctx, client.ListImportsRequest{Hash: m.hash})
	if err != nil {
		return m.Explain(err)
	}
	for _, job := range list.Imports {
		if job.Status != "done" {
			m.request.ID = job.ID
			m.Say("resuming after row %d", job.Rows)
			return nil
		}
	}
	return fmt.Errorf("%w of %s can be resumed (none was interrupted, or the file has changed); run the command without --resume to start one", errNoImport, m.name)
}

// sendAll sends the file, and again when the connection is lost: imported rows
// count once.
func (m *importing) sendAll(ctx context.Context) (*client.ImportJob, error) {
	for try := 1; ; try++ {
		job, err := m.send(ctx)
		lost := errors.Is(err, client.ErrLost) || try > 1 && errors.Is(err, client.ErrNotRunning)
		var p *client.Problem
		if errors.As(err, &p) && p.Status == http.StatusServiceUnavailable {
			lost = true
		}
		m.lost = m.lost || lost
		if !lost || m.hash == "" || try == importTries || m.hasChanged() {
			return job, err
		}
		m.Say("the connection was lost; resuming")
		select {
		case <-time.After(time.Duration(try) * time.Second):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// send sends the file once.
func (m *importing) send(ctx context.Context) (*client.ImportJob, error) {
	from := m.Stdin
	switch {
	case m.hash != "":
		from = io.NewSectionReader(m.file, 0, m.size) // without what is appended meanwhile
	case m.file != nil:
		from = m.file
	}
	m.sent.Store(0)
	watching, stop := context.WithCancel(ctx)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		m.watch(watching)
	}()
	defer func() {
		stop()
		<-watched
	}()
	return m.post(ctx, &counting{from, &m.sent})
}

// counting counts what is read.
type counting struct {
	io.Reader
	n *atomic.Int64
}

func (c *counting) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.n.Add(int64(n))
	return n, err
}

// post sends the import request and waits for the result.
func (m *importing) post(ctx context.Context, body io.Reader) (*client.ImportJob, error) {
	request := m.request
	request.Body = client.Content{Reader: body, Size: m.size}
	job, _, err := m.ImportLinks(ctx, request)
	return job, err
}
