package exchange

import (
	"fmt"
	"net/url"
	"strings"

	"suodi/control/protocol/link"
)

// Arguments are Options as texts, from a request or the command line.
type Arguments struct {
	Format    string
	Name      string   // of the file
	Map       []string // COLUMN=FIELD
	Domain    []string // a domain for all links, or OLD=NEW
	Delimiter string   // a character, or tab
	Encoding  string
	Site      string
}

// Options parses the arguments. The error is a *link.FieldError for an invalid
// domain.
func (a Arguments) Options() (Options, error) {
	o := Options{
		Format: Format(a.Format), Name: strings.ToValidUTF8(a.Name, "\ufffd"), Encoding: a.Encoding,
		Columns: map[string]string{}, Domains: map[link.Domain]link.Domain{},
	}
	for _, pair := range a.Map {
		at := strings.LastIndexByte(pair, '=') // column names may contain =, too
		if at < 1 {
			return o, fmt.Errorf("map %q must have the form COLUMN=FIELD, such as Target=url", pair)
		}
		o.Columns[pair[:at]] = strings.TrimSpace(pair[at+1:])
	}
	for _, text := range a.Domain {
		old, to, renamed := strings.Cut(text, "=")
		if !renamed {
			to = text
		}
		domain, err := link.ParseDomain(to)
		if err != nil {
			return o, err
		}
		if renamed {
			o.Domains[canonical(link.Domain(strings.ToLower(strings.TrimSpace(old))))] = domain
		} else {
			o.Domain = domain
		}
	}
	if a.Site != "" {
		site, err := url.Parse(a.Site)
		if err != nil || site.Host == "" || site.Scheme != "https" && site.Scheme != "http" {
			return o, fmt.Errorf("site %q is not an address; write it like https://www.example.com", a.Site)
		}
		o.Site = site
	}
	switch d := a.Delimiter; {
	case d == "tab":
		o.Delimiter = '\t'
	case len(d) > 1 || d == `"` || d == "\n" || d == "\r":
		return o, fmt.Errorf("delimiter %q must be one character, such as ; or tab", d)
	case d != "":
		o.Delimiter = d[0]
	}
	return o, nil
}
