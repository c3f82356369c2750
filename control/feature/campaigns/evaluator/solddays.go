package evaluator

import (
	"context"
	"fmt"
	"sync"

	"suodi/control/protocol/clicks"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	// maxOrdersRead is how many orders a question looks at one by one, the newest days first: more take longer than a
	// second.
	maxOrdersRead = 300_000
	// maxCachedDays is how many days are kept in memory.
	maxCachedDays = 1000
	// maxCachedSums is how many sums they may have together.
	maxCachedSums = 100_000
)

// soldDayCache keeps the sums of days whose orders were read one by one. So for a page that stays open, only days with
// new orders are read again.
type soldDayCache struct {
	mu   sync.Mutex // held while orders are read, so that they keep one processor busy at most
	days map[string]*state.SoldDay
	sums int // in all of days
}

// read returns the days with the orders of a query, and the share of these orders that it has looked at.
func (c *soldDayCache) read(
	ctx context.Context, r raftstore.Reader, query *orderQuery,
) (sold []*state.SoldDay, share float64, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	days, err := state.SaleDays(r, query.From, query.lastDay, query.mayCount)
	if err != nil {
		return nil, 0, err
	}
	total := int64(0)
	for _, day := range days {
		total += day.Orders
	}
	if total == 0 {
		return nil, 1, nil
	}
	if total > maxOrdersRead && !query.Filter.Selects() {
		return nil, 0, nil // With only some of them, tables would show rates that are too low.
	}
	selection := query.cacheKey()
	read := int64(0)
	for _, day := range days {
		if read >= maxOrdersRead {
			break
		}
		key := string(day.Name[:]) + selection
		if c.days[key] == nil {
			sums, err := day.Read(r, query.misses)
			if err != nil {
				return nil, 0, err
			}
			c.store(key, sums)
		}
		if err := ctx.Err(); err != nil {
			return nil, 0, err
		}
		sold = append(sold, c.days[key])
		read += day.Orders
	}
	return sold, float64(read) / float64(total), nil
}

// store keeps a day. A cache that is full begins anew.
func (c *soldDayCache) store(key string, day *state.SoldDay) {
	if c.days == nil || len(c.days) > maxCachedDays || c.sums > maxCachedSums {
		c.days = map[string]*state.SoldDay{}
		c.sums = 0
	}
	c.days[key] = day
	c.sums += len(day.By)
}

// cacheKey says by what the query selects orders, apart from their links: those are in the name of each day.
func (q *orderQuery) cacheKey() string {
	key := ""
	if q.Filter.Selects() {
		key = fmt.Sprintf("%#v", []any{q.Filter.Filter, q.Filter.Hours, q.Filter.Weekdays})
	}
	if len(q.Subjects) > 0 && q.Subjects[0].Kind == clicks.OfCampaign {
		key += fmt.Sprintf("%#v", q.Subjects)
	}
	return key
}
