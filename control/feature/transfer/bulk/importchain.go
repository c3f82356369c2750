package bulk

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	// maxHops is how many short links are followed to the end of a chain.
	maxHops = 5
	// maxLater is how many chunks are left for the end of an import. The state allows few gaps in its rows: after
	// maxGaps chunks, all that follow are left, too.
	maxLater = 200
	maxGaps  = 40
)

// postpone leaves a chunk for the end of the import, if there is room. Early says that its rows depend on some further
// down in the file.
func (m *importRun) postpone(c chunk, early bool) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !early && len(m.later) < maxGaps || len(m.later) == maxLater {
		return false
	}
	c.turn.late = true
	m.later = append(m.later, c)
	return true
}

// sendLater imports the chunks that were left for the end, in the order of the file.
func (m *importRun) sendLater(ctx context.Context) error {
	slices.SortFunc(m.later, func(a, b chunk) int { return cmp.Compare(a.first, b.first) })
	m.ahead = map[link.Key]string{}
	for _, c := range m.later {
		for _, record := range c.records {
			if one := (&row{record: record}); m.parse(one) {
				maps.Copy(m.ahead, m.destinations([]*row{one}))
			}
		}
	}
	for _, c := range m.later {
		c.turn = nil
		if err := m.sendChunk(ctx, c); err != nil {
			return err
		}
	}
	return nil
}

// destinations returns where the links of valid rows lead; "" for those that do more than that.
func (m *importRun) destinations(rows []*row) map[link.Key]string {
	to := make(map[link.Key]string, len(rows))
	for _, row := range rows {
		if key, err := keyOf(&row.Link); err == nil && row.Err == nil {
			if key = m.folded(key); onlyLeads(&row.Link) {
				to[key] = row.Link.URL
			} else {
				to[key] = ""
			}
		}
	}
	return to
}

// onlyLeads reports whether a link leads everybody to its URL, at any time, and does nothing else.
func onlyLeads(l *link.Link) bool {
	return l.State <= link.StateActive && l.NotBefore == nil && l.NotAfter == nil && l.Quota == nil && !l.HasPassword && l.PasswordHash == "" &&
		len(l.Allow)+len(l.Guard)+len(l.Routes)+len(l.Filters) == 0 && l.Split == nil && l.Live == nil && l.Week == nil && l.Page == nil &&
		l.UTM == link.UTM{} && l.ClickParameter == "" && !l.IfMissing && !link.IsPath(l.URL)
}

// followShortLinks lets rows that lead to another short link lead to that one's destination: of the same chunk,
// or of the cluster if whoever imports may see it. A short link that leads to short links would cost visitors a second redirect, or never end.
func (m *importRun) followShortLinks(ctx context.Context, rows []*row) error {
	here := m.ahead
	for _, row := range rows {
		key, short := m.shortLink(row.Link.URL)
		if row.Err != nil || !short {
			continue
		}
		if here == nil {
			here = m.destinations(rows)
		}
		to := ""
		for hops := 0; short && hops < maxHops; hops++ {
			var known bool // from this file, which changes what is stored
			if to, known = here[key]; !known && m.dry {
				to, known = m.tried.destination(key)
			}
			if !known {
				if err := m.store.ReadLocal(ctx, func(r raftstore.Reader) error {
					old, err := state.GetLink(r, key)
					if grant := m.links.Grant; old != nil && onlyLeads(old) && grant.Reaches(string(key.Domain)) &&
						grant.See.Has(string(key.Domain), old.Space, old.CreatedBy) {
						to = old.URL
					}
					return err
				}); err != nil {
					return err
				}
			}
			key, short = m.shortLink(to)
		}
		if to != "" && !short {
			row.Lost = append(row.Lost, exchange.Loss{Field: "url", Text: "is itself a short link, so this link redirects straight to the final destination"})
			row.Link.URL = to
		}
		row.awaits = to == ""
	}
	return nil
}

// shortLink returns the key of the link that a URL opens on a domain of this cluster.
func (m *importRun) shortLink(address string) (link.Key, bool) {
	if host := safety.Host(address); host != "" && !strings.ContainsFunc(host, unusualInHost) {
		if _, ours := m.links.Domains[link.Domain(host)]; !ours { // as with nearly all rows
			return link.Key{}, false
		}
	}
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.RawQuery != "" {
		return link.Key{}, false
	}
	key, err := keyOf(&link.Link{Domain: link.Domain(u.Hostname()), Slug: link.Slug(strings.Trim(u.Path, "/"))})
	if err != nil || !m.links.Serves(key.Domain, u.Port()) {
		return link.Key{}, false
	}
	return m.folded(key), true
}

// unusualInHost reports whether a character may stand for others in a host.
func unusualInHost(c rune) bool {
	return (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' && c != '.'
}

// folded returns the key under which a link is stored.
func (m *importRun) folded(key link.Key) link.Key {
	if m.links.Domains[key.Domain].GetFoldCase() {
		key.Slug = key.Slug.Fold()
	}
	return key
}
