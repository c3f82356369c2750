package links

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/search"
	"suodi/raftstore"
)

type listLinksInput struct {
	LinkFilter
	LinkPage
	Sort       string `query:"sort" enum:"newest,slug,clicks" default:"newest" doc:"Order of the links; clicks: links with the most clicks by people in the last 30 days first. A link that is clicked between requests for two pages may be missing from both or appear on both."`
	Dead       bool   `query:"dead" doc:"Only links whose destinations no longer exist."`
	ExternalID string `query:"external_id" doc:"Only links with this external id: at most one on each domain."`
	Stale      string `query:"stale" enum:"ok" doc:"ok: accept this node's copy, which may be stale."`
}

// linkList is a page of links.
type linkList struct {
	Links      []LinkBody `json:"links" doc:"In the requested order. A page may be short without being the last; an empty one is the last, unless preparing is true."`
	NextCursor string     `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	Total      *int       `json:"total,omitempty" doc:"Number of links on all pages; absent with \"dead\", and while a new node builds its search index."`
	Estimate   bool       `json:"total_estimated,omitempty" doc:"Whether total is an estimate, because many links match the text."`
	Preparing  bool       `json:"preparing,omitempty" doc:"Whether the node's search index is still incomplete. Until it is complete, recent changes may be missing; on a new node, pages may be short or empty, and there is no total."`
	Indexed    *int       `json:"indexed_percent,omitempty" doc:"How much of its search index a new node has built, in percent; absent once the index is complete."`

	days      search.Days // whose clicks are shown, on any domain
	read      state.ClickDays
	now       func(link.Domain) time.Time
	uncounted map[link.Key]clicks.Count // that edges have not sent yet
	counted   bool                      // clicks are shown
}

type listLinksOutput struct{ Body linkList }

const (
	sortBySlug   = "slug"
	SortByClicks = "clicks"
	// listedDays is for how many days lists show clicks.
	listedDays = 30
)

func (s *Service) listLinks(ctx context.Context, in *listLinksInput) (*listLinksOutput, error) {
	cursor := in.Cursor
	searched := in.Sort == sortBySlug || in.Sort == SortByClicks
	if searched {
		in.Cursor = "" // its format differs by order
	}
	query, err := s.pageOf(ctx, in.LinkPage, in.LinkFilter)
	if err != nil {
		return nil, err
	}
	query.Dead = in.Dead
	if in.Dead && searched {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "sort", in.Sort, "cannot be combined with dead: dead links are listed newest first")
	}
	counted := endpoint.CallerOf(ctx).SeesClicks()
	if in.Sort == SortByClicks && !counted {
		return nil, endpoint.ErrNoClicks
	}
	id, wrong := link.CleanText("external_id", in.ExternalID, link.MaxExternalID)
	if wrong != nil {
		return nil, endpoint.InQuery(wrong)
	}
	in.ExternalID = id
	out := &listLinksOutput{}
	list := func(read endpoint.ReadFunc, waiting []clicks.Waiting) error {
		return read(ctx, func(r raftstore.Reader) error {
			view, err := s.Catalog.Read(r)
			if err != nil {
				return err
			}
			now, zones := s.Now(), view.TimeZones()
			out.Body = linkList{Links: []LinkBody{}, days: s.ListedClicks(view), now: func(d link.Domain) time.Time { return now.In(zones(d)) }, counted: counted}
			if out.Body.read, err = state.NewClickDays(r); err != nil {
				return err
			}
			uncounted, err := report.NewUncounted(r, waiting)
			if err != nil {
				return err
			}
			if out.Body.uncounted, err = uncounted.Links(r, out.Body.days.From, out.Body.days.To); err != nil {
				return err
			}
			return out.Body.fill(ctx, s, r, query, in, cursor)
		})
	}
	var waiting []clicks.Waiting
	if in.Stale == "" && s.Waiting.AreOld(ctx) {
		if err := list(s.Backend.ReadLocal, nil); err != nil {
			return nil, err
		}
		waiting = s.Waiting.Of(ctx, out.Body.subjects(), endpoint.LongWait)
	}
	if err := list(s.ReadAsAsked(in.Stale), waiting); err != nil {
		return nil, err
	}
	return out, nil
}

// subjects returns the subjects that count the clicks on the page's links at present.
func (l *linkList) subjects() (subjects []clicks.Subject) {
	for i := range l.Links {
		subjects = append(subjects, l.Links[i].Subjects()...)
	}
	return subjects
}

// fill fills the page.
func (l *linkList) fill(ctx context.Context, s *Service, r raftstore.Reader, query state.LinkQuery, in *listLinksInput, cursor string) error {
	view, err := s.Catalog.Read(r)
	if err != nil {
		return err
	}
	if in.ExternalID != "" {
		links, err := state.WithExternalID(r, in.ExternalID, query)
		total := len(links)
		l.Total = &total
		return errors.Join(err, l.add(r, view, links, query.Dead))
	}
	if found, err := l.addPasted(r, view, in.Text, query); found || err != nil {
		return err
	}
	if !query.Dead {
		status, err := s.Search.Update(r)
		if err != nil {
			return err
		}
		l.Preparing = status != search.Ready
		if status != search.Missing {
			if in.Sort == SortByClicks {
				return l.mostClicked(ctx, s.Search, r, view, query, cursor)
			}
			return l.search(s.Search, r, view, query, in.Sort, cursor)
		}
		l.Indexed = new(s.Search.Read())
	}
	if in.Sort == sortBySlug || in.Sort == SortByClicks {
		return s.Unindexed("lists sorted by " + in.Sort)
	}
	return l.scan(ctx, r, view, query)
}

// add adds links to the page; with dead, only those that are still dead.
func (l *linkList) add(r raftstore.Reader, view *catalog.View, links []*link.Link, dead bool) (err error) {
	for _, one := range links {
		body := ShowLink(view, one)
		if l.counted {
			err = errors.Join(err, body.ShowClicks(r, l.read, l.now(one.Domain)))
		}
		err = errors.Join(err, body.showDead(r, view))
		if more := l.uncounted[one.Key()]; body.Clicks != nil {
			body.Clicks.People, body.Clicks.Bots = body.Clicks.People+more.People, body.Clicks.Bots+more.Bots
			body.Clicks.Days[listedDays-1] += more.People
		}
		if !dead || body.Dead != nil {
			l.Links = append(l.Links, body)
		}
	}
	return err
}

// search fills the page from the index.
func (l *linkList) search(index *search.Index, r raftstore.Reader, view *catalog.View, query state.LinkQuery, sort, cursor string) error {
	order, after := search.Newest, (*search.Position)(nil)
	switch {
	case sort == sortBySlug:
		order = search.BySlug
		if cursor != "" {
			if after = slugPosition(cursor); after == nil {
				return endpoint.InvalidCursor(cursor)
			}
		}
	case query.After != 0:
		after = &search.Position{ID: query.After}
	}
	for {
		page, err := index.Find(query, order, after, query.Limit)
		if err != nil {
			return err
		}
		links, err := state.LinksByID(r, page.IDs, query)
		if err != nil {
			return err
		}
		l.Total, l.Estimate = &page.Total, !page.Exact
		if err := l.add(r, view, links, false); err != nil || page.Next == nil {
			return err
		}
		if after = page.Next; len(l.Links) > 0 { // otherwise all of them were deleted or changed meanwhile
			break
		}
	}
	l.NextCursor = state.FormatID(after.ID)
	if order == search.BySlug {
		l.NextCursor += base64.RawURLEncoding.EncodeToString([]byte(after.Slug))
	}
	return nil
}

// ListedClicks returns the days whose clicks lists show. They include tomorrow, which has begun on
// some domains.
func (s *Service) ListedClicks(view *catalog.View) search.Days {
	today, _ := clicks.DayOf(s.Now().In(view.TimeZones()(view.Default)))
	return search.Days{From: today - listedDays + 1, To: today + 1}
}

// mostClicked fills the page with links ordered by clicks.
func (l *linkList) mostClicked(ctx context.Context, index *search.Index, r raftstore.Reader, view *catalog.View, query state.LinkQuery, cursor string) error {
	var after *search.Clicked
	if cursor != "" {
		if after = clickedPosition(cursor); after == nil {
			return endpoint.InvalidCursor(cursor)
		}
	}
	for {
		page, err := index.MostClicked(ctx, r, query, l.days, after, query.Limit)
		if err != nil {
			return err
		}
		ids := make([]uint64, len(page.Links))
		for i := range page.Links {
			ids[i] = page.Links[i].ID
		}
		links, err := state.LinksByID(r, ids, query)
		if err != nil {
			return err
		}
		l.Total, l.Estimate = &page.Total, !page.Exact
		if err := l.add(r, view, links, false); err != nil || !page.More {
			return err
		}
		if after = &page.Links[len(page.Links)-1]; len(l.Links) > 0 { // otherwise all of them were deleted or changed meanwhile
			l.NextCursor = state.FormatID(after.ID) + strconv.FormatUint(after.People, 10)
			return nil
		}
	}
}

// clickedPosition parses the cursor of a list by clicks; nil: it is invalid.
func clickedPosition(cursor string) *search.Clicked {
	if len(cursor) < idLength {
		return nil
	}
	id, err := state.ParseID(cursor[:idLength])
	people, err2 := strconv.ParseUint(cursor[idLength:], 10, 64)
	if err != nil || err2 != nil {
		return nil
	}
	return &search.Clicked{ID: id, Count: clicks.Count{People: people}}
}

// idLength is the length of a formatted id.
var idLength = len(state.FormatID(0))

// slugPosition parses the cursor of a list by slug; nil: it is invalid.
func slugPosition(cursor string) *search.Position {
	if len(cursor) < idLength {
		return nil
	}
	id, err := state.ParseID(cursor[:idLength])
	slug, err2 := base64.RawURLEncoding.DecodeString(cursor[idLength:])
	if err != nil || err2 != nil {
		return nil
	}
	return &search.Position{ID: id, Slug: string(slug)}
}

// Unindexed returns the problem for requests that need the search index before there is one.
func (s *Service) Unindexed(what string) error {
	return endpoint.Problem(http.StatusServiceUnavailable, fmt.Sprintf("this new node is still building its search index, and has read %d%% of the links; %s will be available soon", s.Search.Read(), what))
}

// MaxUnindexed is for how long links are read one by one for a request, about.
const MaxUnindexed = time.Second

// scan fills the page without the index, by reading links until some match, there are no more or
// MaxUnindexed is over.
func (l *linkList) scan(ctx context.Context, r raftstore.Reader, view *catalog.View, query state.LinkQuery) error {
	for begun := time.Now(); ; {
		links, next, err := state.ListLinks(r, query)
		if err := errors.Join(err, l.add(r, view, links, query.Dead), ctx.Err()); err != nil || next == 0 {
			return err
		}
		if query.After = next; len(l.Links) > 0 || !query.Dead && time.Since(begun) > MaxUnindexed {
			l.NextCursor = state.FormatID(next)
			return nil
		}
	}
}

// addPasted fills the page with the one link whose short URL is the text, if there is one.
func (l *linkList) addPasted(r raftstore.Reader, view *catalog.View, text string, query state.LinkQuery) (found bool, err error) {
	if query.After != 0 || query.Dead {
		return false, nil
	}
	for _, address := range []string{text, strings.Trim(text, aroundURLs)} {
		key, is := shortURLKey(view, address)
		if !is {
			continue
		}
		one, err := state.GetLink(r, key)
		if err != nil {
			return false, err
		}
		if one != nil && query.Admits(one) {
			total := 1
			l.Total = &total
			return true, l.add(r, view, []*link.Link{one}, false)
		}
	}
	return false, nil
}

// aroundURLs are characters that are often copied along with a URL.
const aroundURLs = " <>()[]\"'.,;:!?“”‘’«»「」『』《》【】（）。，、；：！？"

// shortURLKey returns the key of the link whose short URL a text is, with or without a scheme.
func shortURLKey(view *catalog.View, text string) (key link.Key, is bool) {
	text = strings.TrimSpace(text)
	if _, address, found := strings.Cut(text, "://"); found {
		text = address
	}
	text, _, _ = strings.Cut(text, "#")
	text, _, _ = strings.Cut(text, "?")
	host, path, found := strings.Cut(text, "/")
	if path = strings.TrimRight(path, "/+"); !found || path == "" {
		return key, false
	}
	for name := range view.Domains {
		_, base, _ := strings.Cut(view.BaseURL(name), "://")
		if strings.EqualFold(base, host) {
			key.Domain = name
		}
	}
	if key.Domain == "" {
		name, err := link.ParseDomain(host)
		if _, ours := view.Domains[name]; err != nil || !ours {
			return key, false
		}
		key.Domain = name
	}
	if decoded, err := url.PathUnescape(path); err == nil {
		path = decoded
	}
	slug, err := link.ParseSlug(path)
	key.Slug = slug
	return key, err == nil
}
