package search

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"sort"
	"sync"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/state"
	"suodi/raftstore"
)

// Clicked is a link with its clicks.
type Clicked struct {
	ID uint64
	clicks.Count
}

// compare orders links by the clicks of people, most first, and then like Newest.
func (c *Clicked) compare(other *Clicked) int {
	return cmp.Or(cmp.Compare(other.People, c.People), cmp.Compare(other.ID, c.ID))
}

// ClickedPage is a page of results, most clicked first.
type ClickedPage struct {
	Links []Clicked
	More  bool         // there are further links
	Total int          // number of links on all pages
	Exact bool         // false: Total is an estimate
	Count clicks.Count // clicks of the links on all pages
}

// Days is a range of days, inclusive.
type Days struct{ From, To clicks.Day }

// MostClicked returns a page of the links that match a query, ordered by their clicks in a range of
// days, most clicked first. It begins after the given link, nil for the first page. The clicks are
// those of EachClicked.
func (x *Index) MostClicked(ctx context.Context, r raftstore.Reader, asked state.LinkQuery, in Days, after *Clicked, limit int) (page ClickedPage, err error) {
	defer x.guard(&err)()
	recent, err := x.recent.get(ctx, r) // before the index is locked
	if err != nil {
		return page, err
	}
	x.mu.RLock()
	defer x.mu.RUnlock()
	q, possible := x.query(asked)
	if !possible {
		return ClickedPage{Exact: true}, nil
	}
	page.Total, page.Exact = x.total(q)
	err = x.eachClicked(q, recent, func(id uint64, encoded []byte) error {
		count, err := clicks.CountRecent(encoded, uint32(in.From), uint32(in.To))
		page.Count.Add(count)
		if count.People > 0 {
			page.put(&Clicked{id, count}, after, limit)
		}
		return err
	})
	if page.cut(limit); err == nil && !page.More {
		err = x.addUnclicked(&page, q, recent, in, after, limit)
	}
	page.Total = max(page.Total, len(page.Links))
	return page, err
}

// addUnclicked adds the newest links that people did not click to the page.
func (x *Index) addUnclicked(page *ClickedPage, q *query, recent *recentClicks, in Days, after *Clicked, limit int) error {
	last := len(recent.ids) - 1
	for _, b := range slices.Backward(x.blocks) {
		if after != nil && after.People == 0 && b.ids[0] >= after.ID {
			continue
		}
		found := b.match(q)
		for i := int(b.Rows) - 1; i >= 0; i-- {
			one := Clicked{ID: b.ids[i]}
			if !found.has(i) || after != nil && after.People == 0 && one.ID >= after.ID {
				continue
			}
			for last >= 0 && recent.ids[last] > one.ID {
				last--
			}
			if last >= 0 && recent.ids[last] == one.ID {
				var err error
				if one.Count, err = clicks.CountRecent(recent.of(last), uint32(in.From), uint32(in.To)); err != nil {
					return err
				}
			}
			if one.People > 0 {
				continue
			}
			if len(page.Links) == limit {
				page.More = true
				return nil
			}
			page.Links = append(page.Links, one)
		}
	}
	return nil
}

// put adds a link to the page, unless it belongs behind it.
func (p *ClickedPage) put(one, after *Clicked, limit int) {
	if after != nil && one.compare(after) <= 0 || p.More && p.Links[limit-1].compare(one) < 0 {
		return
	}
	if p.Links = append(p.Links, *one); len(p.Links) > 2*limit {
		p.cut(limit)
	}
}

// cut sorts the page, and leaves out what belongs behind it.
func (p *ClickedPage) cut(limit int) {
	slices.SortFunc(p.Links, func(a, b Clicked) int { return a.compare(&b) })
	if len(p.Links) > limit {
		p.Links, p.More = p.Links[:limit], true
	}
}

// EachClicked calls yield with each link that matches a query and was clicked in the last
// clicks.RecentDays, until it returns an error. recent is an encoded clicks.Recent. If many links were
// clicked, their clicks may be some seconds old.
func (x *Index) EachClicked(ctx context.Context, r raftstore.Reader, asked state.LinkQuery, yield func(id uint64, recent []byte) error) (err error) {
	defer x.guard(&err)()
	recent, err := x.recent.get(ctx, r)
	if err != nil {
		return err
	}
	x.mu.RLock()
	defer x.mu.RUnlock()
	if q, possible := x.query(asked); possible {
		err = x.eachClicked(q, recent, yield)
	}
	return err
}

func (x *Index) eachClicked(q *query, recent *recentClicks, yield func(id uint64, recent []byte) error) error {
	at := 0 // in recent
	for _, b := range x.blocks {
		end := at + sort.Search(len(recent.ids)-at, func(i int) bool { return recent.ids[at+i] > b.ids[b.Rows-1] })
		if at == end {
			continue
		}
		some := b.narrow(q)
		for i := 0; some != (places{}) && at < end; at++ {
			for b.ids[i] < recent.ids[at] {
				i++
			}
			if b.ids[i] != recent.ids[at] || !some.has(i) || !bytes.Contains(b.textOf(i), q.text) {
				continue
			}
			if err := yield(recent.ids[at], recent.of(at)); err != nil {
				return err
			}
		}
		at = end
	}
	return nil
}

// recentClicks has the clicks of all links that were clicked in the last days.
type recentClicks struct {
	ids  []uint64 // ascending
	ends []int    // in data
	data []byte   // encoded clicks.Recent
	sums uint64   // number of sums that had been added to the state
	took time.Duration
	at   time.Time
}

func (c *recentClicks) of(i int) []byte {
	if i == 0 {
		return c.data[:c.ends[0]]
	}
	return c.data[c.ends[i-1]:c.ends[i]]
}

const (
	// soonRead is how long reading recent clicks may take for a search to do it. Otherwise Run does it
	// every refreshFactor times that, as long as somebody has asked in the last recentAsked.
	soonRead      = 20 * time.Millisecond
	refreshFactor = 5
	recentAsked   = time.Minute
)

// recentKeeper keeps the recent clicks in memory: reading those of a million links takes half a second.
type recentKeeper struct {
	mu    sync.Mutex // held while a search reads them: others would read the same
	last  *recentClicks
	asked time.Time
}

// get returns the clicks.
func (k *recentKeeper) get(ctx context.Context, r raftstore.Reader) (_ *recentClicks, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	kept := time.Since(k.asked) < recentAsked
	k.asked = time.Now()
	if k.last == nil || !kept || k.last.took < soonRead {
		k.last, err = readRecent(ctx, r, k.last)
	}
	return k.last, err
}

// refresh reads the clicks for later searches if they want them.
func (k *recentKeeper) refresh(ctx context.Context, r raftstore.Reader) error {
	k.mu.Lock()
	last, wanted := k.last, time.Since(k.asked) < recentAsked
	k.mu.Unlock()
	if !wanted || last == nil || last.took < soonRead || time.Since(last.at) < refreshFactor*last.took {
		return nil
	}
	now, err := readRecent(ctx, r, last)
	k.mu.Lock()
	defer k.mu.Unlock()
	if err == nil && k.last == last {
		k.last = now
	}
	return err
}

// readRecent reads the clicks, unless there are none since last, which may be nil.
func readRecent(ctx context.Context, r raftstore.Reader, last *recentClicks) (*recentClicks, error) {
	sums, _, err := state.AddedClickSums(r)
	if err != nil || last != nil && last.sums == sums {
		return last, err
	}
	now := &recentClicks{sums: sums, at: time.Now()}
	err = state.EachRecent(r, func(id uint64, recent []byte) error {
		now.ids, now.data = append(now.ids, id), append(now.data, recent...)
		now.ends = append(now.ends, len(now.data))
		return ctx.Err()
	})
	now.took = time.Since(now.at)
	if err != nil {
		return last, err
	}
	return now, nil
}
