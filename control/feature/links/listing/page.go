// Package listing finds the links on a page of a list, and the figures that lists show with them. It uses the node's
// search index where it can, and reads links one by one while a new node has none. It knows no HTTP.
package listing

import (
	"context"
	"errors"
	"strconv"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/search"
	"suodi/raftstore"
)

// Order is that of the links in a list.
type Order string

// The orders of lists.
const (
	Newest   Order = "newest"
	BySlug   Order = "slug"
	ByClicks Order = "clicks"
)

// NeedsIndex reports whether only the search index can list links in an order.
func (o Order) NeedsIndex() bool { return o == BySlug || o == ByClicks }

// maxScan is for about how long links are read one by one for a page.
const maxScan = time.Second

// CursorError refuses a cursor that no page has given.
type CursorError struct{ Cursor string }

func (e *CursorError) Error() string { return "invalid cursor " + strconv.Quote(e.Cursor) }

// UnindexedError means that a new node cannot list links in an order yet.
type UnindexedError struct{ Order Order }

func (e *UnindexedError) Error() string { return "no index for lists sorted by " + string(e.Order) }

// Request asks for a page.
type Request struct {
	// Query selects the links. Its After is the cursor of a list of the newest.
	Query state.LinkQuery
	Order Order
	// Cursor is the NextCursor of the previous page, in the other orders.
	Cursor string
	// Text is what was searched for as it was typed, which may be a short URL.
	Text string
	// ExternalID selects only the links that have it, unless it is empty.
	ExternalID string
	// Days are those whose clicks decide the order ByClicks.
	Days search.Days
}

// Page is a part of a list. It may be short without being the last.
type Page struct {
	Links      []*link.Link
	NextCursor string // empty: it is the last
	Total      *int   // of all pages; nil: it is not known
	Estimate   bool   // Total is not exact
	Preparing  bool   // the index is incomplete
	Indexed    *int   // how much of its first index the node has built, in percent; nil: all
}

// Source is one view of the state, with what a node has built from it.
type Source struct {
	Reader raftstore.Reader
	View   *catalog.View
	Index  *search.Index
}

// Find returns the page that a request asks for.
func (s Source) Find(ctx context.Context, request Request) (Page, error) {
	query := request.Query
	if request.ExternalID != "" {
		return s.withExternalID(request.ExternalID, query)
	}
	pasted, err := s.pastedLink(request.Text, query)
	if err != nil {
		return Page{}, err
	}
	if pasted != nil {
		return Page{Links: []*link.Link{pasted}, Total: new(1)}, nil
	}
	if query.Dead || query.Chained { // The index knows neither.
		return s.scan(ctx, query)
	}
	status, err := s.Index.Update(s.Reader)
	if err != nil {
		return Page{}, err
	}
	var page Page
	switch {
	case status == search.Missing:
		page, err = s.withoutIndex(ctx, request)
	case request.Order == ByClicks:
		page, err = s.mostClicked(ctx, request)
	default:
		page, err = s.fromIndex(request)
	}
	page.Preparing = status != search.Ready
	return page, err
}

func (s Source) withExternalID(id string, query state.LinkQuery) (Page, error) {
	found, err := state.WithExternalID(s.Reader, id, query)
	if err != nil {
		return Page{}, err
	}
	page := Page{Links: found, Total: new(len(found))}
	if query.Dead {
		page.Links, err = s.stillDead(found)
	}
	return page, err
}

func (s Source) withoutIndex(ctx context.Context, request Request) (Page, error) {
	if request.Order.NeedsIndex() {
		return Page{}, &UnindexedError{Order: request.Order}
	}
	percent := s.Index.Read()
	page, err := s.scan(ctx, request.Query)
	page.Indexed = &percent
	return page, err
}

// scan reads links one by one until some match, there are no more, or maxScan is over.
func (s Source) scan(ctx context.Context, query state.LinkQuery) (Page, error) {
	begun := time.Now()
	for {
		found, next, err := state.ListLinks(s.Reader, query)
		if err == nil && query.Dead {
			found, err = s.stillDead(found)
		}
		if err := errors.Join(err, ctx.Err()); err != nil || next == 0 {
			return Page{Links: found}, err
		}
		if len(found) > 0 || !query.Dead && time.Since(begun) > maxScan {
			return Page{Links: found, NextCursor: state.FormatID(next)}, nil
		}
		query.After = next
	}
}

// fromIndex returns a page of the newest links, or in the order of slugs.
func (s Source) fromIndex(request Request) (Page, error) {
	order := search.Newest
	if request.Order == BySlug {
		order = search.BySlug
	}
	after, err := request.position()
	if err != nil {
		return Page{}, err
	}
	for {
		hits, err := s.Index.Find(request.Query, order, after, request.Query.Limit)
		if err != nil {
			return Page{}, err
		}
		page := Page{Total: &hits.Total, Estimate: !hits.Exact}
		page.Links, err = state.LinksByID(s.Reader, hits.IDs, request.Query)
		if err != nil || hits.Next == nil {
			return page, err
		}
		if len(page.Links) > 0 {
			page.NextCursor = cursorAt(hits.Next, request.Order)
			return page, nil
		}
		after = hits.Next // All of them were deleted or changed since they were indexed.
	}
}

// mostClicked returns a page in the order of clicks.
func (s Source) mostClicked(ctx context.Context, request Request) (Page, error) {
	after, err := parseClickCursor(request.Cursor)
	if err != nil {
		return Page{}, err
	}
	for {
		hits, err := s.Index.MostClicked(ctx, s.Reader, request.Query, request.Days, after, request.Query.Limit)
		if err != nil {
			return Page{}, err
		}
		ids := make([]uint64, len(hits.Links))
		for i := range hits.Links {
			ids[i] = hits.Links[i].ID
		}
		page := Page{Total: &hits.Total, Estimate: !hits.Exact}
		page.Links, err = state.LinksByID(s.Reader, ids, request.Query)
		if err != nil || !hits.More {
			return page, err
		}
		after = &hits.Links[len(hits.Links)-1]
		if len(page.Links) > 0 { // Otherwise all of them were deleted or changed since they were indexed.
			page.NextCursor = clickCursorAt(after)
			return page, nil
		}
	}
}
