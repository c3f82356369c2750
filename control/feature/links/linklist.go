package links

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links/listing"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

type listLinksInput struct {
	LinkFilter
	LinkPage
	Sort       string `query:"sort" enum:"newest,slug,clicks" default:"newest" doc:"Order of the links; clicks: links with the most clicks by people in the last 30 days first. A link that is clicked between requests for two pages may be missing from both or appear on both."`
	Dead       bool   `query:"dead" doc:"Only links whose destinations no longer exist."`
	Chained    bool   `query:"chained" doc:"Only links whose destination is another link, newest first. A page may be empty without being the last."`
	ExternalID string `query:"external_id" doc:"Only links with this external id: at most one on each domain."`
	Stale      string `query:"stale" enum:"ok" doc:"ok: accept this node's copy, which may be stale."`
}

// linkList is a page of links.
type linkList struct {
	Links      []LinkBody `json:"links" doc:"In the requested order. A page may be short without being the last; an empty one is the last, unless preparing is true."`
	NextCursor string     `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	Total      *int       `json:"total,omitempty" doc:"Number of links on all pages; absent with \"dead\" or \"chained\", and while a new node builds its search index."`
	Estimate   bool       `json:"total_estimated,omitempty" doc:"Whether total is an estimate, because many links match the text."`
	Preparing  bool       `json:"preparing,omitempty" doc:"Whether the node's search index is still incomplete. Until it is complete, recent changes may be missing; on a new node, pages may be short or empty, and there is no total."`
	Indexed    *int       `json:"indexed_percent,omitempty" doc:"How much of its search index a new node has built, in percent; absent once the index is complete."`
}

type listLinksOutput struct{ Body linkList }

func (s *Service) listLinks(ctx context.Context, in *listLinksInput) (*listLinksOutput, error) {
	request, err := s.listRequest(ctx, in)
	if err != nil {
		return nil, err
	}
	var waiting []clicks.Waiting
	if in.Stale == "" && s.Waiting.AreOld(ctx) {
		// Edges are asked for the clicks that they have not sent yet, on the links that the page will probably have.
		preview, err := s.readList(ctx, s.Backend.ReadLocal, request, nil)
		if err != nil {
			return nil, err
		}
		waiting = s.Waiting.Of(ctx, preview.subjects(), endpoint.LongWait)
	}
	list, err := s.readList(ctx, s.ReadAsAsked(in.Stale), request, waiting)
	if err != nil {
		return nil, err
	}
	return &listLinksOutput{Body: list}, nil
}

// listRequest checks the parameters of a list.
func (s *Service) listRequest(ctx context.Context, in *listLinksInput) (listing.Request, error) {
	request := listing.Request{Order: listing.Order(in.Sort), Cursor: in.Cursor, Text: in.Text}
	page := in.LinkPage
	if request.Order.NeedsIndex() {
		page.Cursor = "" // These orders have cursors of their own, which the query does not know.
	}
	query, err := s.pageOf(ctx, page, in.LinkFilter)
	if err != nil {
		return request, err
	}
	request.Query = query
	request.Query.Dead = in.Dead
	if in.Dead && request.Order.NeedsIndex() {
		return request, endpoint.InvalidField("sort", in.Sort,
			"cannot be combined with dead: dead links are listed newest first")
	}
	request.Query.Chained = in.Chained
	if in.Chained && request.Order.NeedsIndex() {
		return request, endpoint.InvalidField("sort", in.Sort,
			"cannot be combined with chained: chains are listed newest first")
	}
	if request.Order == listing.ByClicks && !endpoint.CallerOf(ctx).SeesClicks() {
		return request, endpoint.ErrNoClicks
	}
	externalID, fieldErr := link.CleanText("external_id", in.ExternalID, link.MaxExternalID)
	if fieldErr != nil {
		return request, endpoint.InQuery(fieldErr)
	}
	request.ExternalID = externalID
	return request, nil
}

// readList returns a page of links. Their clicks include those that are waiting on edges.
func (s *Service) readList(
	ctx context.Context, read endpoint.ReadFunc, request listing.Request, waiting []clicks.Waiting,
) (list linkList, err error) {
	err = read(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		now := s.Now()
		request.Days = listing.Days(view, now)
		source := listing.Source{Reader: r, View: view, Index: s.Search}
		page, err := source.Find(ctx, request)
		if err != nil {
			return err
		}
		list, err = showPage(ctx, source, page)
		if err != nil || !endpoint.CallerOf(ctx).SeesClicks() {
			return err
		}
		return list.showClicks(source, waiting, now)
	})
	return list, err
}

func showPage(ctx context.Context, source listing.Source, page listing.Page) (linkList, error) {
	list := linkList{
		Links:      make([]LinkBody, len(page.Links)),
		NextCursor: page.NextCursor,
		Total:      page.Total,
		Estimate:   page.Estimate,
		Preparing:  page.Preparing,
		Indexed:    page.Indexed,
	}
	chains := chainsFor(ctx, source.Reader)
	for i, l := range page.Links {
		list.Links[i] = ShowLink(source.View, l)
		if err := list.Links[i].showChain(chains); err != nil {
			return linkList{}, err
		}
		if err := list.Links[i].showDead(source.Reader, source.View); err != nil {
			return linkList{}, err
		}
	}
	return list, nil
}

// showClicks gives each link its recent clicks, with those that are waiting on edges.
func (l *linkList) showClicks(source listing.Source, waiting []clicks.Waiting, now time.Time) error {
	r := source.Reader
	stored, err := state.NewClickDays(r)
	if err != nil {
		return err
	}
	uncounted, err := report.NewUncounted(r, waiting)
	if err != nil {
		return err
	}
	days := listing.Days(source.View, now)
	uncountedByLink, err := uncounted.Links(r, days.From, days.To)
	if err != nil {
		return err
	}
	zoneOf := source.View.TimeZones()
	for i := range l.Links {
		body := &l.Links[i]
		recent, err := listing.ClicksOf(r, stored, &body.Link, now.In(zoneOf(body.Domain)))
		if err != nil {
			return err
		}
		recent.AddToday(uncountedByLink[body.Key()])
		body.Clicks = (*linkClicks)(recent)
	}
	return nil
}

// subjects returns the subjects that count the clicks on the page's links at present.
func (l *linkList) subjects() []clicks.Subject {
	var subjects []clicks.Subject
	for i := range l.Links {
		subjects = append(subjects, l.Links[i].Subjects()...)
	}
	return subjects
}

// Unindexed returns the problem for requests that need the search index before there is one.
func (s *Service) Unindexed(what string) error {
	percent := s.Search.Read()
	return endpoint.Problem(http.StatusServiceUnavailable,
		fmt.Sprintf("this new node is still building its search index, and has read %d%% of the links; %s will be available soon", percent, what))
}
