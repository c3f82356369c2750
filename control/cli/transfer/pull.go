package transfer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/feature/transfer/exchange/pull"
	"suodi/control/protocol/link"
)

// pulling is an import from another service. The service's pages are stored in a
// file, which is imported when it is complete; a mark file beside it records the
// progress.
type pulling struct {
	*importing
	service, url, key, file string
}

func (p *pulling) flags(flags *pflag.FlagSet) {
	flags.StringVar(&p.service, "from", "", "read from a `service` instead of a file: "+strings.Join(pull.Services(), ", "))
	flags.StringVar(&p.url, "from-url", "", "`URL` of the service (default: its public one)")
	flags.StringVar(&p.key, "from-token", "", "the service's `key` (default SUODI_FROM_TOKEN)")
	flags.StringVar(&p.file, "from-file", "", "`file` to store the service's data in (default suodi-SERVICE.pull)")
}

// pullMark records the progress of a pull.
type pullMark struct {
	Service string `json:"service"`
	URL     string `json:"url"`
	Next    string `json:"next"`
	Done    bool   `json:"done"`
	Size    int64  `json:"size"`  // of the stored pages, in bytes
	Pages   int    `json:"pages"` // number of stored pages
	// Totals are how many links the service says it has, by part.
	Totals map[string]int `json:"totals,omitempty"`
}

func (p *pulling) run(ctx context.Context) error {
	source, err := pull.New(pull.Config{Service: p.service, URL: p.url, Token: cmp.Or(p.key, p.Getenv("SUODI_FROM_TOKEN"))})
	if err != nil {
		return usage.New(err.Error() + "; check --from, --from-url and --from-token")
	}
	if u, err := url.Parse(p.url); err == nil && command.InClear(u) {
		return usage.New(fmt.Sprintf("%q would send the key over the network unencrypted; use https:// instead", p.url))
	}
	if p.file = cmp.Or(p.file, "suodi-"+p.service+".pull"); p.request.Format == "" {
		p.request.Format = string(source.Format())
	}
	for try := 1; ; try++ {
		if err := p.pull(ctx, source); err != nil {
			return err
		}
		if whole, err := p.isWhole(try); err != nil {
			return err
		} else if whole {
			break
		}
		p.resume = false
	}
	err = p.importing.run(ctx, p.file)
	if p.resume && err != nil && errors.Is(err, errNoImport) {
		p.resume = false // the pull was interrupted, not the import
		err = p.importing.run(ctx, p.file)
	}
	return err
}

// isWhole compares the number of links that were read with what the service says it has. Links that were made or deleted
// meanwhile may have moved others from one page to another; so the service is read twice at most.
func (p *pulling) isWhole(try int) (bool, error) {
	mark, err := p.readMark()
	said := 0
	for _, total := range mark.Totals {
		said += total
	}
	if err != nil || said == 0 {
		return true, err
	}
	file, err := os.Open(p.file)
	if err != nil {
		return false, err
	}
	defer func() { _ = file.Close() }() // it was only read
	r, err := exchange.NewReader(file, exchange.Options{Format: exchange.Format(p.request.Format)})
	if err != nil {
		return true, nil //nolint:nilerr // the import says what is wrong
	}
	had := map[link.Key]bool{}
	for row, err := r.Read(); err == nil; row, err = r.Read() {
		had[link.Key{Domain: row.Link.Domain, Slug: cmp.Or(row.Link.Slug, link.Slug(fmt.Sprint(row.Number)))}] = true
	}
	switch {
	case len(had) >= said:
		p.Say("%s has %d links, and all were read", p.service, said)
		return true, nil
	case try == 1:
		p.Say("%s reports %d links, but %d were read; trying once more", p.service, said, len(had))
		return false, nil
	}
	p.Say("%s still reports %d links, but %d were read: some links, such as those of other users, may be missing", p.service, said, len(had))
	return true, nil
}

// pull stores the service's pages, and says how to continue after an error.
func (p *pulling) pull(ctx context.Context, source *pull.Source) error {
	pages, err := p.fetch(ctx, source)
	if errors.Is(err, context.Canceled) {
		err = errors.New("interrupted")
	}
	if err != nil && pages > 0 {
		return fmt.Errorf("%w; the data read so far is in %s: add --resume to the command to continue", err, p.file)
	}
	return err
}

// fetch appends the service's pages to the file, and returns how many it holds of this pull. The
// data of an earlier one is only replaced when the service has sent the first page.
func (p *pulling) fetch(ctx context.Context, source *pull.Source) (pages int, err error) {
	mark := pullMark{Service: p.service, URL: p.url}
	if p.resume {
		if mark, err = p.readMark(); err != nil {
			return 0, err
		}
	}
	if mark.Done {
		return mark.Pages, nil
	}
	page, next, err := source.Next(ctx, mark.Next)
	if err != nil {
		return mark.Pages, err
	}
	out, err := p.openPages(mark)
	if err != nil {
		return mark.Pages, fmt.Errorf("store data from %s: %w", p.service, err)
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	for {
		if len(page) > 0 && page[len(page)-1] != '\n' {
			page = append(page, '\n')
		}
		if _, err := out.Write(page); err != nil {
			return mark.Pages, err
		}
		if err := out.Sync(); err != nil {
			return mark.Pages, err
		}
		mark.Next, mark.Done = next, next == ""
		if mark.Totals == nil {
			mark.Totals = map[string]int{}
		}
		maps.Copy(mark.Totals, source.Totals())
		mark.Size += int64(len(page))
		mark.Pages++
		if err := p.writeMark(mark); err != nil {
			return mark.Pages, err
		}
		if mark.Pages%20 == 0 || mark.Done {
			p.Say("read %d pages from %s", mark.Pages, p.service)
		}
		if mark.Done {
			return mark.Pages, nil
		}
		if page, next, err = source.Next(ctx, mark.Next); err != nil {
			return mark.Pages, err
		}
	}
}

// openPages opens the file to append to the marked pages; whatever follows them is dropped.
func (p *pulling) openPages(mark pullMark) (*os.File, error) {
	if err := p.writeMark(mark); err != nil { // that of an earlier pull does not fit the file any more
		return nil, err
	}
	out, err := os.OpenFile(p.file, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	err = out.Truncate(mark.Size)
	if err == nil {
		_, err = out.Seek(mark.Size, io.SeekStart)
	}
	if err != nil {
		return nil, errors.Join(err, out.Close())
	}
	return out, nil
}

func (p *pulling) markFile() string { return p.file + ".mark" }

func (p *pulling) readMark() (mark pullMark, err error) {
	data, err := os.ReadFile(p.markFile())
	if errors.Is(err, os.ErrNotExist) {
		return pullMark{Service: p.service, URL: p.url}, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &mark)
	}
	if err == nil && (mark.Service != p.service || mark.URL != p.url) {
		err = fmt.Errorf("%s contains data from %s %s; choose another file with --from-file", p.file, mark.Service, mark.URL)
	}
	if err == nil {
		var info os.FileInfo
		if info, err = os.Stat(p.file); err == nil && info.Size() < mark.Size {
			err = fmt.Errorf("%s is shorter than before; run the command without --resume to start over", p.file)
		}
	}
	return mark, err
}

func (p *pulling) writeMark(mark pullMark) error {
	data, err := json.Marshal(mark)
	if err != nil {
		return err
	}
	return output.WriteFile(p.markFile(), true, func(to io.Writer) error {
		_, err := to.Write(append(data, '\n'))
		return err
	})
}
