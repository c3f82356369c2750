package apply

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
)

// blocklistKind is the kind of block lists, whose entries are texts of their own.
var blocklistKind = kind{"blocklist", "blocklists", "name", nil, "put-blocklist", false}

// listKind is the kind of named lists, likewise.
var listKind = kind{"list", "lists", "name", nil, "put-list", false}

func (d *declared) hasEntries() bool {
	return d.kind.name == blocklistKind.name || d.kind.name == listKind.name
}

// readEntries reads the entries of a block list, which are in the list itself or in a file of the folder. The
// field entries then has what differs if they do.
func (d *declared) readEntries(folder string) error {
	known := []string{"action", "reason", "source", "entries", "file"}
	if d.kind.name == listKind.name {
		known = []string{"kind", "url", "minutes", "entries", "file"}
	}
	for _, field := range slices.Sorted(maps.Keys(d.fields)) {
		if !slices.Contains(known, field) {
			return fmt.Errorf("%s: %w", d, noField(field, known))
		}
	}
	entries, listed := d.fields["entries"].([]any)
	file, _ := d.fields["file"].(string)
	if address, _ := d.fields["url"].(string); address != "" && !listed && file == "" {
		return nil // it is fetched
	}
	if listed == (file != "") {
		return fmt.Errorf("the %s must have either entries or a file; `entries: []` declares an empty list", d)
	}
	for _, entry := range entries {
		d.source = fmt.Appendln(d.source, entry)
	}
	where := "entries"
	if !listed {
		if !filepath.IsAbs(file) {
			file = filepath.Join(folder, file)
		}
		where = file
		var err error
		if d.source, err = os.ReadFile(file); err != nil {
			return err
		}
	}
	parsed, wrong, more, err := d.parse()
	if err != nil {
		return fmt.Errorf("%s: %w", where, err)
	}
	var all []error
	for _, line := range wrong {
		all = append(all, fmt.Errorf("%s, %w", where, line))
	}
	if more > 0 {
		all = append(all, fmt.Errorf("%s has %d more lines that are not valid entries", where, more))
	}
	hosts, urls := parsed.Count()
	delete(d.fields, "file")
	d.fields["entries"] = entriesText(hosts, urls, parsed.Digest())
	return errors.Join(all...)
}

// parse reads the entries, as the API does.
func (d *declared) parse() (*safety.List, []*safety.LineError, int, error) {
	if d.kind.name == blocklistKind.name {
		return safety.ParseList(bytes.NewReader(d.source))
	}
	kind, _ := d.fields["kind"].(string)
	if kind == "" {
		kind = string(list.Guess(d.source))
	}
	if !list.Has(list.Kind(kind)) {
		return nil, nil, 0, fmt.Errorf("%q is not a kind of list; use hosts, networks, words, slugs or parts", kind)
	}
	return list.Kind(kind).Parse(d.source)
}

// entriesText sums up the entries of a list.
func entriesText(hosts, urls uint64, digest string) string {
	if urls == 0 {
		return fmt.Sprintf("%d in all, %.12s", hosts, digest)
	}
	return fmt.Sprintf("%d hosts and %d URLs, %.12s", hosts, urls, digest)
}

// listProperties returns a block list's fields as parameters.
func listProperties(fields map[string]any) url.Values {
	query := url.Values{}
	for _, name := range []string{"action", "reason", "source", "kind", "url", "minutes"} {
		if value := fields[name]; !isEmpty(value) {
			query.Set(name, fmt.Sprint(value))
		}
	}
	return query
}
