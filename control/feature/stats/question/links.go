package question

import (
	"context"
	"errors"
	"math"
	"time"

	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/search"
	"suodi/raftstore"
)

const (
	// maxUnindexedTime is for about how long links are read one by one while there is no index.
	maxUnindexedTime = time.Second
	// unindexedPage is how many of them are read at once.
	unindexedPage = 1000
)

// AddLinks adds the links of the question's tag or space, or those that a limited viewer sees. If there are too many,
// the question is Large: it is answered from the links' recent counts, which have only the clicks of whole days.
func (q *Question) AddLinks(ctx context.Context, r raftstore.Reader) error {
	return q.addLinks(ctx, r, q.Filter == nil)
}

// AddEachLink is AddLinks for answers that need more than the clicks of whole days. If there are too many links, it
// adds the most clicked ones.
func (q *Question) AddEachLink(ctx context.Context, r raftstore.Reader) error {
	return q.addLinks(ctx, r, false)
}

// Refine does after AddLinks what AddEachLink would have done.
func (q *Question) Refine(ctx context.Context, r raftstore.Reader) error {
	if !q.Large {
		return nil
	}
	return q.AddEachLink(ctx, r)
}

func (q *Question) addLinks(ctx context.Context, r raftstore.Reader, daysSuffice bool) error {
	if q.Query == nil || q.isAboutWholeDomains() {
		return q.Bound(ctx, r)
	}
	status, err := q.index.Update(r)
	if err != nil {
		return err
	}
	if status == search.Missing {
		err = q.addUnindexed(ctx, r)
	} else {
		err = q.addIndexed(ctx, r, daysSuffice)
	}
	if err != nil {
		return err
	}
	q.Subjects = report.Once(q.Subjects)
	return q.Bound(ctx, r)
}

func (q *Question) addIndexed(ctx context.Context, r raftstore.Reader, daysSuffice bool) error {
	ids, err := q.findLinks(ctx, r)
	if err != nil {
		return err
	}
	days := int(q.To - q.From + 1)
	tooMany := len(ids)*days > report.MaxReads || len(ids) > report.MaxSubjects
	q.Large = tooMany && daysSuffice && q.EachRecent != nil
	if !q.Large {
		if err := q.addByID(ctx, r, ids); err != nil {
			return err
		}
	}
	q.Imported, err = q.index.Imported(*q.Query)
	return err
}

// findLinks returns the ids of the question's links. Where recent counts cover its days, it lets the question use
// these, and leaves out the links without clicks.
func (q *Question) findLinks(ctx context.Context, r raftstore.Reader) ([]uint64, error) {
	if !q.inRecentDays() {
		page, err := q.index.Find(*q.Query, search.Newest, nil, report.MaxReads+1)
		return page.IDs, err
	}
	q.EachRecent = func(ctx context.Context, r raftstore.Reader, yield func([]byte) error) error {
		return q.index.EachClicked(ctx, r, *q.Query, func(_ uint64, recent []byte) error { return yield(recent) })
	}
	firstDay := uint32(q.Before().From)
	var ids []uint64
	err := q.index.EachClicked(ctx, r, *q.Query, func(id uint64, recent []byte) error {
		count, err := clicks.CountRecent(recent, firstDay, math.MaxUint16)
		if count != (clicks.Count{}) {
			ids = append(ids, id)
		}
		return err
	})
	return ids, err
}

// addByID adds some links, or the question's most clicked ones if these are more than can be read.
func (q *Question) addByID(ctx context.Context, r raftstore.Reader, ids []uint64) (err error) {
	if len(ids) > report.MaxReads {
		ids, q.Part, err = q.mostClicked(ctx, r)
		if err != nil {
			return err
		}
	}
	links, err := state.LinksByID(r, ids, *q.Query)
	if err != nil {
		return err
	}
	return q.addAll(ctx, r, links)
}

// mostClicked returns as many links as can be read, and their share of all clicks.
func (q *Question) mostClicked(ctx context.Context, r raftstore.Reader) (ids []uint64, share float64, err error) {
	days := search.Days{From: q.From, To: q.To + 1}
	page, err := q.index.MostClicked(ctx, r, *q.Query, days, nil, report.MaxReads)
	if err != nil {
		return nil, 0, err
	}
	people := uint64(0)
	for _, clicked := range page.Links {
		ids = append(ids, clicked.ID)
		people += clicked.People
	}
	if page.Count.People == 0 { // The index has no counts for days long ago.
		return ids, float64(len(ids)) / float64(page.Total), nil
	}
	return ids, float64(people) / float64(page.Count.People), nil
}

// addUnindexed reads all links to find those of the question. It gives up when that takes long.
func (q *Question) addUnindexed(ctx context.Context, r raftstore.Reader) error {
	begun := time.Now()
	query := *q.Query
	query.Limit = unindexedPage
	for {
		links, next, err := state.ListLinks(r, query)
		if err != nil {
			return err
		}
		if err := q.addAll(ctx, r, links); err != nil || next == 0 {
			return err
		}
		if time.Since(begun) > maxUnindexedTime {
			return &UnindexedError{}
		}
		query.After = next
	}
}

func (q *Question) addAll(ctx context.Context, r raftstore.Reader, links []*link.Link) error {
	for _, l := range links {
		if err := errors.Join(q.AddLink(r, l), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// inRecentDays reports whether each link has its own counts for all days of the question, and for as many days before.
func (q *Question) inRecentDays() bool {
	tomorrow := DayIn(q.At, time.UTC) + 1
	return q.Query != nil && tomorrow < q.Before().From+clicks.RecentDays
}
