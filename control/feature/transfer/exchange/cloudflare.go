package exchange

import (
	"errors"
	"net/url"
	"strings"

	"suodi/control/protocol/link"
)

// cloudflareColumns are the columns of a list of bulk redirects; there is no
// header.
var cloudflareColumns = []string{"SOURCE", "TARGET", "STATUS", "PRESERVE_QUERY", "SUBDOMAINS", "SUBPATH", "PRESERVE_SUFFIX"}

// cloudflareNames maps column names in headers to positions in cloudflareColumns.
var cloudflareNames = map[string]int{
	"source": 0, "sourceurl": 0, "target": 1, "targeturl": 1, "status": 2, "statuscode": 2, "preservequery": 3, "preservequerystring": 3,
	"subdomains": 4, "includesubdomains": 4, "subpath": 5, "subpathmatching": 5, "preservesuffix": 6, "preservepathsuffix": 6,
}

// inOrder returns the values of a bulk redirect in their usual order.
func inOrder(columns []column, values []string) []string {
	ordered := make([]string, len(cloudflareColumns))
	for i, value := range values {
		if i >= len(columns) {
			return values // too many, which is an error later
		}
		if at, known := cloudflareNames[normalName(columns[i].name)]; known {
			ordered[at] = value
		}
	}
	return ordered
}

func parseCloudflare(row *Row, values []string) error {
	switch values = withoutEmptyEnd(values); {
	case len(values) < 2 || strings.TrimSpace(values[0]) == "":
		return errNoRule
	case len(values) > len(cloudflareColumns):
		return errors.New("has more than the seven columns of a bulk redirect")
	}
	row.Link.URL, row.Link.Status = strings.TrimSpace(values[1]), 301
	domain, slug, wrong := splitAddress(strings.TrimSpace(values[0]))
	if wrong != nil {
		return wrong
	}
	row.Link.Domain, row.Link.Slug = domain, slug
	row.noteSlash(strings.TrimSpace(values[0]))
	flags := map[string]bool{}
	for i, value := range values[2:] {
		name, value := cloudflareColumns[i+2], strings.TrimSpace(value)
		if value == "" {
			continue
		}
		if name == "STATUS" {
			if err := setStatus(row, name, value); err != nil {
				return err
			}
			continue
		}
		yes, known := truth(value)
		if !known {
			return link.Refuse(name, value, "is neither true nor false", "use true or false")
		}
		flags[name] = yes
	}
	if flags["PRESERVE_QUERY"] {
		row.Link.Forward.Query = "append"
	}
	if flags["SUBDOMAINS"] {
		row.lose("SUBDOMAINS", "also applies to all subdomains, which is not carried over")
	}
	if !flags["SUBPATH"] {
		if slug == "" {
			return errRoot
		}
		return nil
	}
	row.Link.Forward.Fixed = !flags["PRESERVE_SUFFIX"]
	row.Link.Forward.Path = slug != "" // also matches the path itself
	if slug == "" {
		row.Link.Slug = "*"
	}
	return nil
}

// looksLikeCloudflare reports whether a row is a bulk redirect: a host or a URL,
// then a URL.
func looksLikeCloudflare(values []string) bool {
	if values = withoutEmptyEnd(values); len(values) < 2 || len(values) > len(cloudflareColumns) {
		return false
	}
	source := strings.TrimSpace(values[0])
	if host, _, found := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(source, "http://"), "https://"), "/"); !strings.Contains(host, ".") || !found {
		return false
	}
	target, err := url.Parse(strings.TrimSpace(values[1]))
	return err == nil && (target.Host != "" || target.Opaque != "") // as mailto: has it
}

// withoutEmptyEnd removes the trailing empty columns that spreadsheets write.
func withoutEmptyEnd(values []string) []string {
	for len(values) > 0 && strings.TrimSpace(values[len(values)-1]) == "" {
		values = values[:len(values)-1]
	}
	return values
}
