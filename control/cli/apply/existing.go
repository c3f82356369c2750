package apply

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"suodi/control/client"
	"suodi/control/feature/transfer/exchange"
)

// manyLinks is the number of declared links from which all links of their domain are
// read at once: for fewer, asking for each is faster.
const manyLinks = 500

// worthReading is how many links a domain may have per declared one for reading them all
// at once: with more, asking for each is faster.
const worthReading = 100

// existing holds the existing links of domains that were read at once, as far as they
// are declared. Names are domain/slug, the slug in lower case where the domain folds
// case.
type existing struct {
	domains map[string]bool
	folds   map[string]bool
	links   map[string]map[string]any // as the API gives them, also by their aliases
	trash   map[string]bool
}

// nameOf returns the name that a declared link has here.
func (e *existing) nameOf(d *declared) string {
	if key := keyOf(d.name); e != nil && e.folds[string(key.Domain)] {
		return string(key.Domain) + "/" + string(key.Slug.Fold())
	}
	return d.name
}

// readExisting reads the links of domains on which many links are declared.
func (a *applying) readExisting(ctx context.Context) (*existing, error) {
	found := &existing{map[string]bool{}, map[string]bool{}, map[string]map[string]any{}, map[string]bool{}}
	for i := range a.domains.All {
		found.folds[a.domains.All[i].Name] = a.domains.All[i].FoldCase
	}
	declared, count := map[string]bool{}, map[string]int{}
	for _, d := range a.things {
		if d.kind.name == "link" {
			domain, _, _ := strings.Cut(d.name, "/")
			declared[found.nameOf(d)] = true
			if d.formerly != "" {
				declared[found.nameOf(d.former())] = true
			}
			count[domain]++
		}
	}
	for domain, n := range count {
		if n < manyLinks {
			continue
		}
		if all, _, err := a.ListLinks(ctx, client.ListLinksRequest{Domain: domain, Limit: 1}); err != nil {
			return nil, a.Explain(err)
		} else if all.Total > worthReading*n {
			continue
		}
		found.domains[domain] = true
		if err := a.readDomain(ctx, domain, func(name string, line []byte) error {
			if !declared[name] {
				return nil
			}
			var l map[string]any
			err := json.Unmarshal(line, &l)
			found.links[name] = l
			return err
		}); err != nil {
			return nil, err
		}
		for l, err := range a.AllTrash(ctx, client.ListTrashRequest{Domain: domain, Limit: 1000}) {
			if err != nil {
				return nil, a.Explain(err)
			}
			found.trash[domain+"/"+string(l.Slug)] = true
		}
	}
	return found, nil
}

// readDomain calls yield with the JSON of every link of a domain, once for its slug and once
// for each alias.
func (a *applying) readDomain(ctx context.Context, domain string, yield func(name string, line []byte) error) error {
	body, _, _, err := a.ExportLinks(ctx, client.ExportLinksRequest{Format: string(exchange.NDJSON), Domain: domain})
	if err != nil {
		return a.Explain(err)
	}
	defer func() { _ = body.Close() }() // it was only read
	lines := bufio.NewScanner(body)
	lines.Buffer(nil, exchange.MaxRecord)
	for lines.Scan() {
		var key struct {
			Slug    string
			Aliases []string
		}
		err := json.Unmarshal(lines.Bytes(), &key)
		for _, slug := range append([]string{key.Slug}, key.Aliases...) {
			if err == nil {
				err = yield(domain+"/"+slug, lines.Bytes())
			}
		}
		if err != nil {
			return fmt.Errorf("read the links of %s: %w", domain, err)
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("read the links of %s: %w", domain, err)
	}
	return nil
}

// knows reports whether a declared thing that is missing here does not exist:
// the links of its domain were read at once.
func (e *existing) knows(d *declared) bool {
	domain, _, _ := strings.Cut(d.name, "/")
	return e != nil && d.kind.name == "link" && e.domains[domain]
}

// get returns a thing's current fields and its ETag.
func (a *applying) get(ctx context.Context, d *declared) (is map[string]any, etag string, err error) {
	if a.existing.knows(d) {
		l := a.existing.links[a.existing.nameOf(d)]
		if l == nil {
			return nil, "", client.ErrNotFound
		}
		revision, _ := l["revision"].(string)
		return l, strconv.Quote(revision), nil
	}
	is = map[string]any{}
	got, err := a.Session.Do(ctx, client.Call{Method: http.MethodGet, Path: d.path()}, &is)
	if err != nil {
		return nil, "", err
	}
	return is, got.ETag(), nil
}
