package groups

import (
	"context"
	"net/http"
	"strings"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups/calendar"
	"suodi/control/feature/groups/posting"
	"suodi/control/feature/links"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// weekBody is a link that has a week, with what is needed to post it.
type weekBody struct {
	Domain   link.Domain     `json:"domain"`
	Slug     link.Slug       `json:"slug"`
	ShortURL string          `json:"short_url"`
	Revision link.Revision   `json:"revision" doc:"Revision of the link. Send it as If-Match when you change an entry, because entries may be renumbered."`
	Title    string          `json:"title"`
	URL      string          `json:"url" doc:"Where the link goes between entries."`
	Open     bool            `json:"open" doc:"Whether the link is active: not paused, and not past its end."`
	TimeZone string          `json:"time_zone" doc:"Time zone of the domain, in which days and hours are given."`
	Whole    bool            `json:"whole" doc:"Whether you can see the link itself. Otherwise, you only get today's entries, because they are posted in your groups."`
	Groups   []string        `json:"groups" doc:"Groups that its entries are posted in, each as the value of the from= parameter in its links: all groups with members on the link's domain and, if the link is in a space, in that space."`
	For      []string        `json:"for" doc:"Those of the groups that it is for: groups whose live code has one of the link's tags. If there is no such live code, not even one that you cannot see, all of them."`
	Entries  []weekEntryBody `json:"entries" doc:"Next entry first, past ones last."`
}

// weekEntryBody is an entry of a week with its next time.
type weekEntryBody struct {
	link.Entry
	Number int             `json:"entry" doc:"Number of the entry in the link's week field, from 0."`
	Post   string          `json:"post" doc:"The text to post, with the short link in it."`
	Begins *time.Time      `json:"begins" doc:"When it next begins, or when it began if it is active now; null: it is over, or replaced by an entry with a date."`
	Ends   *time.Time      `json:"ends" doc:"When that occurrence ends."`
	Today  bool            `json:"today" doc:"Whether it is today in the domain's time zone, or continues from yesterday."`
	Posts  []groupPostBody `json:"posts" doc:"Groups in which it has been posted or skipped today."`
}

type listWeeksOutput struct {
	Body struct {
		Weeks []weekBody `json:"weeks"`
	}
}

type calendarOutput struct {
	ContentType string `header:"Content-Type"`
	Disposition string `header:"Content-Disposition"`
	Body        []byte
}

func (s *Service) registerWeeks(to *endpoint.Operations) {
	list := endpoint.Operation(
		"list-weeks", "GET /v1/weeks", "weeks",
		"List weeks with their entries",
	)
	list.Description = "A week is a link's schedule, in its week field. Use /v1/links to create, change or undo it."
	endpoint.Register(to, list, s.listWeeks)
	post := endpoint.Operation(
		"record-week-post", "POST /v1/live-codes/{domain}/{slug}/slots/{slot}/posts", "weeks",
		"Record that a week's entry for today was posted in a group",
	)
	post.Description = "GET /v1/weeks then shows this for today, so that colleagues do not post it again."
	post.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, post, s.recordPost)
	get := endpoint.Operation(
		"get-week-calendar", "GET /v1/weeks/{domain}/{slug}/calendar", "weeks",
		"Export a link's week as a calendar file (.ics)",
	)
	get.Responses = endpoint.TextOf("The calendar.", "text/calendar")
	endpoint.Register(to, get, s.getCalendar)
}

func (s *Service) listWeeks(ctx context.Context, _ *struct{}) (*listWeeksOutput, error) {
	weeks, view, err := s.readWeeks(ctx)
	if err != nil {
		return nil, err
	}
	out := &listWeeksOutput{}
	out.Body.Weeks = make([]weekBody, len(weeks))
	for i, week := range weeks {
		out.Body.Weeks[i] = showWeek(view, week)
	}
	return out, nil
}

// readWeeks returns the caller's weeks, and the catalog that they were read with.
func (s *Service) readWeeks(ctx context.Context) (weeks []posting.Week, view *catalog.View, err error) {
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err = s.Catalog.Read(r)
		if err != nil {
			return err
		}
		weeks, err = posting.WeeksFor(r, view, endpoint.CallerOf(ctx).Grant(), s.Now())
		return err
	})
	return weeks, view, err
}

func showWeek(view *catalog.View, week posting.Week) weekBody {
	l := week.Link
	body := weekBody{
		Domain:   l.Domain,
		Slug:     l.Slug,
		ShortURL: shortURL(view, l),
		Revision: l.Revision,
		Title:    l.Title,
		URL:      l.URL,
		Open:     week.Open,
		TimeZone: view.TimeZones()(l.Domain).String(),
		Whole:    week.Whole,
		Groups:   append([]string{}, week.Groups...),
		For:      append([]string{}, week.For...),
		Entries:  make([]weekEntryBody, len(week.Entries)),
	}
	for i, entry := range week.Entries {
		body.Entries[i] = weekEntryBody{
			Entry:  entry.Entry,
			Number: entry.Number,
			Post:   entry.Post(body.ShortURL),
			Begins: entry.Begins,
			Ends:   entry.Ends,
			Today:  entry.Today,
			Posts:  showPosts(view, entry.Posts),
		}
	}
	return body
}

func (s *Service) getCalendar(ctx context.Context, in *links.LinkPath) (*calendarOutput, error) {
	l, checker, err := s.links.LinkAt(ctx, *in)
	if err != nil {
		return nil, err
	}
	if l.Week == nil {
		return nil, endpoint.Problem(http.StatusNotFound,
			l.Key().String()+" has no weekly schedule; to add one, set week with PATCH /v1/links")
	}
	return &calendarOutput{
		ContentType: "text/calendar; charset=utf-8",
		Disposition: `attachment; filename="` + fileName(l.Slug) + `.ics"`,
		Body:        calendar.Write(l, shortURL(checker.View, l), checker.TimeZones()(l.Domain), s.Now()),
	}, nil
}

// fileName returns a slug with a hyphen for everything but ASCII letters and digits, so that it is safe in a header.
func fileName(slug link.Slug) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return '-'
	}, string(slug))
}
