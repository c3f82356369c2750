package groups

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// groupPostBody is what was done with today's entry of a week in a group.
type groupPostBody struct {
	From    string    `json:"from" doc:"The group, as in groups."`
	At      time.Time `json:"at"`
	By      string    `json:"by" doc:"Id of the user or token that did it."`
	ByName  string    `json:"by_name" doc:"Name of the user or token that did it; empty: erased."`
	Skipped bool      `json:"skipped" doc:"true: the entry was skipped there today; false: it was posted."`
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

// postedGroup is a group that entries of weeks are posted in.
type postedGroup struct {
	code *link.Link
	live uint64 // the live code's id
	slot uint32
	from string // its value of from= in links
}

// postedGroups returns a live code's groups that have members.
func postedGroups(r raftstore.Reader, v *catalog.View, l *link.Link, now time.Time) (groups []postedGroup, err error) {
	if !showsPage(l, now) {
		return nil, nil
	}
	live, _ := state.ParseID(l.ID) // which the state made
	slots, err := showSlots(r, v, l, now)
	for _, s := range slots {
		// Without a size, nobody is counted. A group behind the current one may have nobody in it yet.
		if s.URL != "" && s.Daily == 0 && (s.Size == 0 || s.Current || s.Members > 0 || s.Joined != nil || *s.Shown > 0) {
			groups = append(groups, postedGroup{l, live, s.ID, question.GroupSources(l, s.ID)[0]})
		}
	}
	return groups, err
}

// weeksFor returns the weeks that the caller may see, and of others the entries of today if they are posted in the
// caller's groups: those that whoever made the week may change.
func (s *Service) weeksFor(ctx context.Context) ([]weekBody, error) {
	weeks := []weekBody{}
	grant, now := endpoint.CallerOf(ctx).Grant(), time.Now()
	sees := func(l *link.Link) bool { return grant.See.Has(string(l.Domain), l.Space, l.CreatedBy) }
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		zones := view.TimeZones()
		posts, err := state.GroupPosts(r, link.DayOf(now)-2) // yesterday's may continue, and zones differ
		if err != nil {
			return err
		}
		links, err := state.AllStaffLinks(r)
		links = slices.DeleteFunc(links, func(l *link.Link) bool { return !grant.Reaches(string(l.Domain)) })
		var groups []postedGroup
		for _, l := range links {
			if err == nil && l.Live != nil && sees(l) {
				var more []postedGroup
				more, err = postedGroups(r, view, l, now)
				groups = append(groups, more...)
			}
		}
		for _, l := range links {
			if err != nil {
				return err
			}
			if l.Week == nil {
				continue
			}
			body := weekOf(view, l, zones(l.Domain), now)
			var maker auth.Grant // everything
			if body.Whole = sees(l); !body.Whole {
				maker, err = state.GrantOfMaker(r, l.CreatedBy)
				body.Entries = slices.DeleteFunc(body.Entries, func(e weekEntryBody) bool { return !e.Today })
			}
			postedIn := func(c *link.Link) bool {
				return c.Domain == l.Domain && (l.Space == "" || l.Space == c.Space) && maker.Reaches(string(c.Domain)) && maker.Change.Has(string(c.Domain), c.Space, c.CreatedBy)
			}
			isFor := func(c *link.Link) bool {
				return slices.ContainsFunc(c.Tags, func(tag string) bool { return slices.Contains(l.Tags, tag) })
			}
			for _, g := range groups {
				if postedIn(g.code) {
					body.Groups = append(body.Groups, g.from)
					if isFor(g.code) {
						body.For = append(body.For, g.from)
					}
					body.addPosts(g, posts, view.Actors)
				}
			}
			// It may be for groups that the caller cannot see.
			if !slices.ContainsFunc(links, func(c *link.Link) bool { return c.Live != nil && showsPage(c, now) && postedIn(c) && isFor(c) }) {
				body.For = body.Groups
			}
			if body.Whole || body.Open && len(body.Groups) > 0 {
				weeks = append(weeks, body)
			}
		}
		return err
	})
	return weeks, err
}

// IsPosted reports whether a link's week is posted in the caller's groups today.
func (s *Service) IsPosted(ctx context.Context, key link.Key) (bool, error) {
	weeks, err := s.weeksFor(ctx)
	return slices.ContainsFunc(weeks, func(w weekBody) bool { return w.Domain == key.Domain && w.Slug == key.Slug }), err
}

// PostedLinkAt is LinkAt that also finds a link that the caller cannot see, if its week is posted in their groups:
// they need its pictures and its QR code.
func (s *Service) PostedLinkAt(ctx context.Context, path links.LinkPath) (*link.Link, *catalog.Checker, error) {
	l, checker, unseen := s.links.LinkAt(ctx, path)
	if unseen == nil || endpoint.CallerOf(ctx).Grant().See == nil {
		return l, checker, unseen
	}
	key, err := path.Key()
	if err != nil {
		return nil, nil, err
	}
	posted, err := s.IsPosted(ctx, key)
	if err != nil {
		return nil, nil, err
	}
	if !posted {
		return nil, nil, unseen
	}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		l, err = state.GetLink(state.Seen(r, nil), key)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	if l == nil {
		return nil, nil, unseen
	}
	checker, err = s.LocalChecker(ctx)
	return l, checker, err
}

// addPosts adds what was done with a week's entries in a group.
func (w *weekBody) addPosts(g postedGroup, posts []*statepb.PostToGroup, names map[string]string) {
	for _, p := range posts {
		for i := range w.Entries {
			if e := &w.Entries[i]; p.GetWeek() == w.id && p.GetLive() == g.live && p.GetSlot() == g.slot && e.Today && e.day == p.GetDay() && e.Hours == p.GetHours() {
				e.Posts = append(e.Posts, groupPostBody{From: g.from, At: endpoint.Time(p.GetAt()), By: p.GetBy(), ByName: names[p.GetBy()], Skipped: p.GetSkipped()})
			}
		}
	}
}

func (s *Service) recordPost(ctx context.Context, in *recordPostInput) (*endpoint.ChangeResult, error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	weeks, err := s.weeksFor(ctx)
	if err != nil {
		return nil, err
	}
	for _, w := range weeks {
		for _, e := range w.Entries {
			if w.Domain != key.Domain || w.Slug != in.Body.Week || !e.Today || e.Hours != in.Body.Hours {
				continue
			}
			_, done, err := s.Change(ctx, endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "POST /v1/live-codes/slots/posts", in.Domain, in.Slug, fmt.Sprint(in.Slot), string(in.RawBody)),
				&statepb.Operation{Operation: &statepb.Operation_PostToGroup{PostToGroup: &statepb.PostToGroup{
					Domain: string(key.Domain), Slug: string(key.Slug), Slot: in.Slot, Week: w.id, Day: e.day, Hours: e.Hours, Skipped: in.Body.Skipped,
				}}})
			done.ETag = ""
			return &done, err
		}
	}
	return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "week", string(in.Body.Week), "has no entry with these hours today; fetch the weeks again")
}
