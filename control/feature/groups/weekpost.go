package groups

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups/posting"
	"suodi/control/feature/links"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// groupPostBody is what was done with today's entry of a week in a group.
type groupPostBody struct {
	From    string    `json:"from" doc:"The group, as in groups."`
	At      time.Time `json:"at"`
	By      string    `json:"by" doc:"Id of the user or token that did it."`
	ByName  string    `json:"by_name" doc:"Name of the user or token that did it; empty: erased."`
	Skipped bool      `json:"skipped" doc:"true: the entry was skipped there today; false: it was posted."`
}

func showPosts(view *catalog.View, posts []posting.Post) []groupPostBody {
	bodies := make([]groupPostBody, len(posts))
	for i, post := range posts {
		bodies[i] = groupPostBody{
			From:    post.Source,
			At:      endpoint.Time(post.GetAt()),
			By:      post.GetBy(),
			ByName:  view.Actors[post.GetBy()],
			Skipped: post.GetSkipped(),
		}
	}
	return bodies
}

type recordPostInput struct {
	SlotPath
	endpoint.WriteInput
	Body struct {
		Week    link.Slug `json:"week" doc:"Slug of the link with the weekly schedule; it must be on the same domain."`
		Hours   string    `json:"hours,omitempty" doc:"Hours of the entry, as GET /v1/weeks shows them; empty: all day."`
		Skipped bool      `json:"skipped,omitempty" doc:"true: the entry is skipped in this group today; false: it was posted."`
	}
	RawBody []byte
}

// IsPosted reports whether a link's week is posted in the caller's groups today.
func (s *Service) IsPosted(ctx context.Context, key link.Key) (bool, error) {
	weeks, _, err := s.readWeeks(ctx)
	return posting.Find(weeks, key) != nil, err
}

// PostedLinkAt is LinkAt that also finds a link that the caller cannot see, if its week is posted in their groups:
// they need its pictures and its QR code.
func (s *Service) PostedLinkAt(ctx context.Context, path links.LinkPath) (*link.Link, *catalog.Checker, error) {
	grant := endpoint.CallerOf(ctx).Grant()
	l, checker, notFound := s.links.LinkAt(ctx, path)
	if notFound == nil || grant.See == nil {
		return l, checker, notFound
	}
	key, err := path.Key()
	if err != nil {
		return nil, nil, err
	}
	weeks, view, err := s.readWeeks(ctx)
	if err != nil {
		return nil, nil, err
	}
	week := posting.Find(weeks, key)
	if week == nil {
		return nil, nil, notFound
	}
	return week.Link, view.NewChecker(grant), nil
}

func (s *Service) recordPost(ctx context.Context, in *recordPostInput) (*endpoint.ChangeResult, error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	weeks, _, err := s.readWeeks(ctx)
	if err != nil {
		return nil, err
	}
	week := posting.Find(weeks, link.Key{Domain: key.Domain, Slug: in.Body.Week})
	if week == nil || week.Due(in.Body.Hours) == nil {
		return nil, endpoint.InvalidField("week", string(in.Body.Week),
			"has no entry with these hours today; fetch the weeks again")
	}
	post := &statepb.PostToGroup{
		Domain:  string(key.Domain),
		Slug:    string(key.Slug),
		Slot:    in.Slot,
		Week:    week.ID,
		Day:     week.Due(in.Body.Hours).Day,
		Hours:   in.Body.Hours,
		Skipped: in.Body.Skipped,
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent,
		"POST /v1/live-codes/slots/posts", in.Domain, in.Slug, fmt.Sprint(in.Slot), string(in.RawBody))
	op := &statepb.Operation{Operation: &statepb.Operation_PostToGroup{PostToGroup: post}}
	return s.ChangeWithoutBody(ctx, request, op)
}
