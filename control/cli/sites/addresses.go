package sites

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/feature/sites/sitemap"
	"suodi/control/lib/accesslog"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sitepath"
)

// downloadTimeout is how long one sitemap may take to arrive.
const downloadTimeout = 5 * time.Minute

// addressReader collects the addresses in sitemaps and access logs.
type addressReader struct {
	line *command.Line
	site link.Domain
	// takesLogs says that a file which is no sitemap may be an access log.
	takesLogs bool

	list sitemap.List
	read map[string]bool // the files and URLs so far
}

// readAll returns the site's addresses in some files or URLs.
func (a *addressReader) readAll(ctx context.Context, sources []string) (sitemap.Selection, error) {
	a.read = map[string]bool{}
	for _, source := range sources {
		if err := a.readOne(ctx, source); err != nil {
			return sitemap.Selection{}, err
		}
	}
	selection, err := a.list.Of(string(a.site))
	if selection.Host != "" {
		a.line.Say("The addresses are on %s; their paths are taken for %s.", output.Printable(selection.Host), a.site)
	}
	return selection, err
}

// readOne reads a file, and the sitemaps that it names.
func (a *addressReader) readOne(ctx context.Context, source string) error {
	if a.read[source] {
		return nil
	}
	a.read[source] = true
	if len(a.read) > sitemap.MaxSitemaps+1 {
		return fmt.Errorf("there are more than %d sitemaps", sitemap.MaxSitemaps)
	}
	listed, err := a.readFile(ctx, source)
	if err != nil {
		return fmt.Errorf("%s: %w", output.Printable(source), err)
	}
	for _, address := range listed {
		next, err := a.locate(source, address)
		if err != nil {
			return err
		}
		if err := a.readOne(ctx, next); err != nil {
			return err
		}
	}
	return nil
}

func isURL(source string) bool {
	return strings.HasPrefix(source, "http://") || strings.HasPrefix(source, "https://")
}

// locate returns where a sitemap is that an index names: beside the index, or else on the site. A file must not be able
// to make this machine request any address.
func (a *addressReader) locate(index, address string) (string, error) {
	named, err := url.Parse(address)
	if err != nil {
		return "", fmt.Errorf("%s names %q, which is not an address", output.Printable(index), address)
	}
	isOnSite := isURL(address) && strings.EqualFold(named.Hostname(), string(a.site))
	if from, err := url.Parse(index); err == nil && isURL(index) {
		// A site in preparation often names its later host already, where the old site still answers.
		if isOnSite || named.Host == from.Host {
			named.Scheme, named.Host, named.User = from.Scheme, from.Host, from.User
			return named.String(), nil
		}
	}
	// With a query, as in sitemap.xml?page=2, several sitemaps have the same name.
	beside := filepath.Join(filepath.Dir(index), path.Base(named.Path))
	if !isURL(index) && named.RawQuery == "" && beside != filepath.Clean(index) && isFile(beside) {
		return beside, nil
	}
	if !isOnSite {
		return "", fmt.Errorf("%s names %q, which is not on %s; download that file, and put it beside the index",
			output.Printable(index), address, a.site)
	}
	return address, nil
}

func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

func (a *addressReader) open(ctx context.Context, source string) (io.ReadCloser, error) {
	switch {
	case source == "-":
		return io.NopCloser(a.line.Stdin), nil
	case !isURL(source):
		return os.Open(source)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, source, nil)
	if err != nil {
		return nil, err
	}
	a.line.Say("Downloading %s …", output.Printable(request.URL.Redacted()))
	response, err := (&http.Client{Timeout: downloadTimeout, CheckRedirect: staysOnHost}).Do(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		return nil, errors.Join(fmt.Errorf("the server answers %d", response.StatusCode), response.Body.Close())
	}
	return response.Body, nil
}

func staysOnHost(next *http.Request, via []*http.Request) error {
	const maxRedirects = 5
	if len(via) > maxRedirects || next.URL.Hostname() != via[0].URL.Hostname() {
		return errors.New("it redirects to another host, or too often; give the address where it ends")
	}
	return nil
}

// readFile adds a file's addresses, and returns the sitemaps that it names.
func (a *addressReader) readFile(ctx context.Context, source string) (listed []string, err error) {
	file, err := a.open(ctx, source)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	var begun beginning
	contents, err := sitemap.Read(ctx, io.TeeReader(file, &begun), &a.list)
	if a.takesLogs && errors.Is(err, sitemap.ErrUnknown) && !begun.isCut {
		return nil, a.readLog(ctx, io.MultiReader(&begun.kept, file))
	}
	return contents.Listed, err
}

// maxBeginning is how many bytes of a file can be read once more. A log is known by its first line.
const maxBeginning = 1 << 20

// beginning keeps what is written to it, as long as that is little.
type beginning struct {
	kept  bytes.Buffer
	isCut bool
}

func (b *beginning) Write(data []byte) (int, error) {
	b.isCut = b.isCut || b.kept.Len()+len(data) > maxBeginning
	if b.isCut {
		return len(data), nil
	}
	return b.kept.Write(data)
}

// readLog adds the addresses that worked: those that were requested with GET, and not answered with an error.
func (a *addressReader) readLog(ctx context.Context, file io.Reader) error {
	log, err := accesslog.NewReader(ctx, file)
	for requests := 0; err == nil; requests++ {
		var line *accesslog.Line
		line, err = log.Next()
		switch {
		case errors.Is(err, io.EOF) && requests == 0:
			return errors.New("the file is neither a sitemap nor an access log")
		case errors.Is(err, io.EOF):
			if log.Skipped > 0 {
				a.line.Say("%s could not be read, first line %d.", output.Count(log.Skipped, "line"), log.FirstSkipped)
			}
			return nil
		case err == nil && string(line.Method) == http.MethodGet && line.Status < http.StatusBadRequest:
			err = a.list.Add(addressOf(line))
		}
	}
	return err
}

func addressOf(line *accesslog.Line) string {
	target := string(line.Target)
	if !sitepath.HasOwnQuery(target) { // Each click on an advertisement would be an address of its own.
		target, _, _ = strings.Cut(target, "?")
	}
	if len(line.Host) == 0 {
		return target
	}
	return "https://" + string(line.Host) + target
}
