package sitemap

import (
	"cmp"
	"net"
	"strings"

	"suodi/control/protocol/link"
)

const (
	// MaxAddresses is how many different addresses a list may have.
	MaxAddresses = 500_000
	// MaxBytes is their length together.
	MaxBytes = 64 << 20
	// maxAddress is the length of the longest address in bytes.
	maxAddress = link.MaxURL
)

// List collects the different addresses of one or several files. The zero value is empty.
type List struct {
	known  map[address]bool
	byHost map[string][]string
	bytes  int
	// invalid is how many were no addresses.
	invalid int
}

type address struct{ host, target string }

// split returns the host of an address, which is empty for a path, and its path and query.
func split(text string) (host, target string, ok bool) {
	text, _, _ = strings.Cut(text, "#")
	if len(text) > maxAddress || strings.ContainsFunc(text, func(r rune) bool { return r < ' ' }) {
		return "", "", false
	}
	if strings.HasPrefix(text, "/") {
		return "", text, true
	}
	scheme, rest, found := strings.Cut(text, "://")
	if !found || !strings.EqualFold(scheme, "http") && !strings.EqualFold(scheme, "https") {
		return "", "", false
	}
	end := strings.IndexAny(rest+"/", "/?")
	return rest[:end], "/" + strings.TrimPrefix(rest[end:], "/"), end > 0
}

// Add adds a URL or a path. Its error is an Error.
func (l *List) Add(text string) error {
	host, target, ok := split(text)
	if !ok {
		l.invalid++
		return nil
	}
	one := address{host, target}
	if l.known[one] {
		return nil
	}
	l.bytes += len(text)
	if len(l.known) == MaxAddresses || l.bytes > MaxBytes {
		return refuse("there are more than %d addresses, or more than %d MiB of them", MaxAddresses, MaxBytes>>20)
	}
	if l.known == nil {
		l.known, l.byHost = map[address]bool{}, map[string][]string{}
	}
	l.known[one] = true
	l.byHost[host] = append(l.byHost[host], target)
	return nil
}

// Selection is the part of a list that is about one site.
type Selection struct {
	// Targets are the paths with their queries, each once.
	Targets []string
	// Host is the one that the list names in place of the site's, as that of a site in preparation does; or empty.
	Host string
	// Skipped is how many addresses are on other hosts, or invalid.
	Skipped int
}

func domainOf(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	domain, _ := link.ParseDomain(host) // One that is invalid is nobody's, and stays as it is.
	return cmp.Or(string(domain), host)
}

// Of returns the addresses of a site: those on its domain, or all if they are on one other host. Its error is an Error.
func (l *List) Of(domain string) (Selection, error) {
	byDomain := map[string][]string{}
	for host, targets := range l.byHost {
		name := cmp.Or(domainOf(host), domain)
		byDomain[name] = append(byDomain[name], targets...)
	}
	selection := Selection{Skipped: l.invalid}
	for name, targets := range byDomain {
		switch {
		case name == domain:
			selection.Targets = sortedOnce(targets)
		case len(byDomain) == 1:
			selection.Targets, selection.Host = sortedOnce(targets), name
		default:
			selection.Skipped += len(targets)
		}
	}
	if len(selection.Targets) == 0 {
		return Selection{}, refuse("the file has no address on %s", domain)
	}
	return selection, nil
}
