package bulk

import (
	"cmp"
	"slices"

	"suodi/control/protocol/link"
)

// maxTwins is how many links of a domain elsewhere a dry run names, and maxElsewhere how many
// such domains.
const (
	maxTwins     = 50
	maxElsewhere = 20
)

// Elsewhere is a domain of links in a file that is not registered here, such as another service's.
// Its short links cannot be moved here, but each can get a twin on a domain of ours.
type Elsewhere struct {
	Domain string
	Links  uint64
	Clicks uint64 // according to the file
	Most   []Twin // the most clicked links, which should be replaced first
}

// Twin is a link on such a domain.
type Twin struct {
	Slug   string
	Title  string
	Clicks uint64
}

// meetElsewhere records the rows of a dry run whose links are on domains that are not registered
// here.
func (m *importRun) meetElsewhere(rows []*row) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, row := range rows {
		l := &row.Link
		domain, err := link.ParseDomain(string(l.Domain))
		if _, ours := m.links.Domains[domain]; err == nil && ours || l.Domain == "" || l.Slug == "" {
			continue
		}
		at := slices.IndexFunc(m.elsewhere, func(e Elsewhere) bool { return e.Domain == string(l.Domain) })
		if at < 0 {
			if len(m.elsewhere) == maxElsewhere {
				continue
			}
			at, m.elsewhere = len(m.elsewhere), append(m.elsewhere, Elsewhere{Domain: shortened(string(l.Domain))})
		}
		m.elsewhere[at].add(Twin{Slug: shortened(string(l.Slug)), Title: shortened(l.Title), Clicks: l.ImportedClicks})
	}
}

func (e *Elsewhere) add(t Twin) {
	e.Links++
	e.Clicks += t.Clicks
	if slices.ContainsFunc(e.Most, func(other Twin) bool { return other.Slug == t.Slug }) { // a file may list a link twice
		return
	}
	at, _ := slices.BinarySearchFunc(e.Most, t, func(a, b Twin) int { return cmp.Or(cmp.Compare(b.Clicks, a.Clicks), cmp.Compare(a.Slug, b.Slug)) })
	if at < maxTwins {
		e.Most = slices.Insert(e.Most, at, t)
		e.Most = e.Most[:min(len(e.Most), maxTwins)]
	}
}

// elsewhereNow returns a copy of elsewhere, sorted by clicks, most first.
func (r *run) elsewhereNow() []Elsewhere {
	all := slices.Clone(r.elsewhere)
	for i := range all {
		all[i].Most = slices.Clone(all[i].Most)
	}
	slices.SortStableFunc(all, func(a, b Elsewhere) int {
		return cmp.Or(cmp.Compare(b.Clicks, a.Clicks), cmp.Compare(b.Links, a.Links))
	})
	return all
}
