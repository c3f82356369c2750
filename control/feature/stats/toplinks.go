package stats

import (
	"cmp"
	"context"
	"slices"

	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/search"
	"suodi/raftstore"
)

// TopLinks returns the most clicked links, adding up the clicks on all of their slugs. It returns nil
// if the question is not about links, is about days too long ago, or this node's index is not ready. It calls read with each
// link that it has read.
func (s *Service) TopLinks(ctx context.Context, r raftstore.Reader, asked *ClicksAsked, limit int, read func(*link.Link)) (*report.Top, error) {
	before := asked.Before()
	if !asked.inRecentDays() {
		return nil, nil // the caller counts slugs instead
	}
	status, err := s.Search.Update(r)
	if err != nil || status == search.Missing {
		return nil, err
	}
	days := asked.listedDays()
	page, err := s.Search.MostClicked(ctx, r, *asked.Query, days, nil, limit)
	if err != nil {
		return nil, err
	}
	var ids []uint64
	for _, one := range page.Links {
		if one.Count != (clicks.Count{}) {
			ids = append(ids, one.ID)
		}
	}
	links, err := state.LinksByID(r, ids, *asked.Query) // without those deleted or changed meanwhile
	if err != nil {
		return nil, err
	}
	rows := make([]report.Row, len(links))
	for i, l := range links {
		read(l)
		rows[i] = report.Row{Domain: l.Domain, Value: string(l.Slug)}
	}
	if err := state.EachRecentOf(r, links, func(i int, recent []byte) (err error) { // newer than those of the page
		rows[i].Count, err = clicks.CountRecent(recent, uint32(days.From), uint32(days.To))
		if err == nil {
			rows[i].Before, err = clicks.CountRecent(recent, uint32(before.From), uint32(before.To))
		}
		return err
	}); err != nil {
		return nil, err
	}
	all := page.Count
	if rows, err = asked.addUncounted(r, rows, limit, &all); err != nil {
		return nil, err
	}
	if asked.Query.Tag+asked.Query.Space != "" {
		return report.Among(rows, all), nil
	}
	return asked.Links(ctx, r, rows)
}

// listedDays returns the days that count, including tomorrow if the last day is today.
func (a *ClicksAsked) listedDays() search.Days {
	days := search.Days{From: a.From, To: a.To}
	if !a.Now.IsZero() {
		days.To++ // tomorrow has begun on some domains
	}
	return days
}

// addUncounted adds the clicks that edges have not sent yet to the most clicked links, and to the
// total of all links.
func (a *ClicksAsked) addUncounted(r raftstore.Reader, rows []report.Row, limit int, all *clicks.Count) ([]report.Row, error) {
	days := a.listedDays()
	more, err := a.Uncounted.Links(r, days.From, days.To)
	if err != nil || len(more) == 0 {
		return rows, err
	}
	for i := range rows {
		key := link.Key{Domain: rows[i].Domain, Slug: link.Slug(rows[i].Value)}
		rows[i].Add(more[key])
		all.Add(more[key])
		delete(more, key)
	}
	before := a.Before()
	for key, count := range more { // links that are not among the most clicked so far
		found, err := state.GetLink(r, key)
		if err != nil {
			return nil, err
		}
		if found == nil {
			continue
		}
		id, err := state.ParseID(found.ID)
		if err != nil {
			return nil, err
		}
		row := report.Row{Domain: key.Domain, Value: string(key.Slug), Count: count}
		all.Add(count)
		now, err := state.RecentClicks(r, id, days.From, days.To)
		if err != nil {
			return nil, err
		}
		row.Add(now)
		if row.Before, err = state.RecentClicks(r, id, before.From, before.To); err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	slices.SortStableFunc(rows, func(a, b report.Row) int {
		return cmp.Or(cmp.Compare(b.People, a.People), cmp.Compare(b.Bots, a.Bots), cmp.Compare(a.Value, b.Value))
	})
	return rows[:min(limit, len(rows))], nil
}
