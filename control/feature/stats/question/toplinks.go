package question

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

// TopLinks returns the most clicked links, adding up the clicks on all of their slugs, and the links that it has read
// for that. It returns nil if the question has no Query, is filtered or about days too long ago, or if this node's
// index is not ready: the caller then counts slugs instead.
func (q *Question) TopLinks(ctx context.Context, r raftstore.Reader, limit int) (*report.Top, []*link.Link, error) {
	if q.Filter != nil || !q.inRecentDays() {
		return nil, nil, nil
	}
	status, err := q.index.Update(r)
	if err != nil || status == search.Missing {
		return nil, nil, err
	}
	page, err := q.index.MostClicked(ctx, r, *q.Query, q.listedDays(), nil, limit)
	if err != nil {
		return nil, nil, err
	}
	var ids []uint64
	for _, clicked := range page.Links {
		if clicked.Count != (clicks.Count{}) {
			ids = append(ids, clicked.ID)
		}
	}
	// This leaves out the links that were deleted or changed since they were indexed.
	links, err := state.LinksByID(r, ids, *q.Query)
	if err != nil {
		return nil, nil, err
	}
	rows, err := q.recentRows(r, links)
	if err != nil {
		return nil, nil, err
	}
	total := page.Count
	rows, err = q.addUncounted(r, rows, limit, &total)
	if err != nil {
		return nil, nil, err
	}
	if q.HasTagOrSpace() {
		return report.Among(rows, total), links, nil
	}
	top, err := q.Links(ctx, r, rows)
	return top, links, err
}

// listedDays returns the days that count. If the last one is today, tomorrow has begun on some domains.
func (q *Question) listedDays() search.Days {
	days := search.Days{From: q.From, To: q.To}
	if !q.Now.IsZero() {
		days.To++
	}
	return days
}

// recentRows returns the clicks of some links from the state, which is newer than the index.
func (q *Question) recentRows(r raftstore.Reader, links []*link.Link) ([]report.Row, error) {
	rows := make([]report.Row, len(links))
	for i, l := range links {
		rows[i] = report.Row{Domain: l.Domain, Value: string(l.Slug)}
	}
	days := q.listedDays()
	before := q.Before()
	err := state.EachRecentOf(r, links, func(i int, recent []byte) (err error) {
		rows[i].Count, err = clicks.CountRecent(recent, uint32(days.From), uint32(days.To))
		if err != nil {
			return err
		}
		rows[i].Before, err = clicks.CountRecent(recent, uint32(before.From), uint32(before.To))
		return err
	})
	return rows, err
}

// addUncounted adds the clicks that edges have not sent yet to the most clicked links, and to the total of all links.
func (q *Question) addUncounted(
	r raftstore.Reader, rows []report.Row, limit int, total *clicks.Count,
) ([]report.Row, error) {
	days := q.listedDays()
	uncounted, err := q.Uncounted.Links(r, days.From, days.To)
	if err != nil || len(uncounted) == 0 {
		return rows, err
	}
	for i := range rows {
		key := link.Key{Domain: rows[i].Domain, Slug: link.Slug(rows[i].Value)}
		rows[i].Add(uncounted[key])
		total.Add(uncounted[key])
		delete(uncounted, key)
	}
	// What is left are links that were not among the most clicked ones so far.
	for key, count := range uncounted {
		row, err := q.countedRow(r, key)
		if err != nil {
			return nil, err
		}
		if row != nil {
			row.Add(count)
			total.Add(count)
			rows = append(rows, *row)
		}
	}
	slices.SortStableFunc(rows, func(a, b report.Row) int {
		return cmp.Or(cmp.Compare(b.People, a.People), cmp.Compare(b.Bots, a.Bots), cmp.Compare(a.Value, b.Value))
	})
	return rows[:min(limit, len(rows))], nil
}

// countedRow returns the clicks that the state has of a link, or nil if there is no such link.
func (q *Question) countedRow(r raftstore.Reader, key link.Key) (*report.Row, error) {
	found, err := state.GetLink(r, key)
	if err != nil || found == nil {
		return nil, err
	}
	id, err := state.ParseID(found.ID)
	if err != nil {
		return nil, err
	}
	row := &report.Row{Domain: key.Domain, Value: string(key.Slug)}
	days := q.listedDays()
	row.Count, err = state.RecentClicks(r, id, days.From, days.To)
	if err != nil {
		return nil, err
	}
	before := q.Before()
	row.Before, err = state.RecentClicks(r, id, before.From, before.To)
	return row, err
}
