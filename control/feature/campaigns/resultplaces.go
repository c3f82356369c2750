package campaigns

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/search"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// LinksOf returns only the links of the results for a filter, with their clicks.
func (s *Service) LinksOf(ctx context.Context, who endpoint.Viewer, f stats.ClickFilter) (links []campaign.Place, err error) {
	return links, s.stats.AskClicks(ctx, who, f, func(r raftstore.Reader, asked *stats.ClicksAsked) error {
		j := &judging{Service: s, viewer: who, r: r, asked: asked, filter: f, out: &campaign.Results{}, places: map[link.Key]*place{}}
		err := cmp.Or(j.listLinks(ctx), j.findBroken(ctx))
		j.finish(f)
		links = j.out.Links
		return err
	})
}

// link returns a link, nil if there is none. Several goroutines may use it.
func (j *judging) link(key link.Key) (*link.Link, error) {
	if l, known := j.links.Load(key); known {
		return l.(*link.Link), nil
	}
	l, err := state.GetLink(j.r, key)
	j.links.Store(key, l)
	return l, err
}

// readLinks reads those of many links at once that are not known yet, which takes a fraction of the time.
func (j *judging) readLinks(keys []link.Key) error {
	keys = slices.DeleteFunc(slices.Clone(keys), func(key link.Key) bool {
		_, known := j.links.Load(key)
		return known
	})
	return state.GetLinks(j.r, keys, func(i int, l *link.Link) { j.links.Store(keys[i], l) })
}

// printedWords are the tags, and the values of utm_medium, of links on paper.
func printedWords() []string { return []string{"qr", "poster", "print", "海报", "印刷"} }

// place returns the place of a link, nil if there are too many.
func (j *judging) place(key link.Key) (*place, error) {
	if p := j.places[key]; p != nil || len(j.places) >= maxPlaces {
		return p, nil
	}
	l, err := j.link(key)
	if err != nil {
		return nil, err
	}
	p := &place{link: l, Place: campaign.Place{Domain: string(key.Domain), Slug: string(key.Slug), Title: string(key.Slug), Kind: "link", State: "ended"}}
	if l != nil {
		if p.id, err = state.ParseID(l.ID); err != nil {
			return nil, err
		}
		p.Title, p.State, p.Unlinked = cmp.Or(l.Title, string(l.Slug)), "live", l.ClickParameter == "" && l.Live == nil
		printed := func(word string) bool { return slices.Contains(printedWords(), strings.ToLower(word)) }
		switch {
		case l.Live != nil:
			p.Kind = "group"
		case printed(l.UTM.Medium) || slices.ContainsFunc(l.Tags, printed):
			p.Kind = "poster"
		}
		switch {
		case l.State == link.StatePaused:
			p.State = "paused"
		case l.State != link.StateActive || l.NotAfter != nil && !j.asked.At.Before(*l.NotAfter):
			p.State = "ended"
		case l.NotBefore != nil && j.asked.At.Before(*l.NotBefore):
			p.State, p.Opens = "soon", l.NotBefore
		}
	}
	j.places[key] = p
	return p, nil
}

// findBroken marks the places whose destinations no longer work.
func (j *judging) findBroken(context.Context) error {
	var places []*place
	var links []*link.Link
	for _, p := range j.places {
		if p.State == "live" {
			places, links = append(places, p), append(links, p.link)
		}
	}
	return state.EachHealth(j.r, links, func(i int, health *statepb.Health) {
		if p := places[i]; health.GetFailures() >= state.DeadAfter {
			p.State = "broken"
			j.out.Steps = append(j.out.Steps, campaign.Step{Kind: "dead", Domain: p.Domain, Slug: p.Slug, Title: p.Title, Kept: p.Kind, Since: time.Unix(0, health.GetSince()).In(j.asked.Zone).Format(time.DateOnly)})
		}
	})
}

// listLinks lists the links that were clicked. It adds the others of a choice, and of everything the posters and live codes.
func (j *judging) listLinks(ctx context.Context) error {
	var top *report.Top
	var err error
	if j.asked.Filter == nil {
		top, err = j.stats.TopLinks(ctx, j.r, j.asked, maxPlaces, func(l *link.Link) { j.links.Store(l.Key(), l) })
	}
	if top == nil && err == nil {
		top, err = j.asked.Most(ctx, j.r, clicks.Slug, maxPlaces)
	}
	if err != nil {
		return err
	}
	clicked := make([]link.Key, len(top.Rows))
	for i, row := range top.Rows {
		clicked[i] = link.Key{Domain: row.Domain, Slug: link.Slug(row.Value)}
	}
	if err := j.readLinks(clicked); err != nil {
		return err
	}
	for i, row := range top.Rows {
		p, err := j.place(clicked[i])
		if err != nil {
			return err
		}
		if p != nil {
			p.People, p.Bots = row.People, row.Bots
		}
	}
	keys := j.asked.Named
	if j.asked.Query != nil {
		q, links := *j.asked.Query, []*link.Link(nil)
		if q.Tag+q.Space == "" {
			q.Tags = printedWords()
			if links, err = state.LiveCodes(j.r); err != nil {
				return err
			}
			links = slices.DeleteFunc(links, func(l *link.Link) bool { return !j.asked.Query.Admits(l) })
		}
		page, err := j.Search.Find(q, search.Newest, nil, maxPlaces)
		if err != nil {
			return err
		}
		found, err := state.LinksByID(j.r, page.IDs, q)
		if err != nil {
			return err
		}
		for _, l := range append(links, found...) {
			keys = append(keys, l.Key())
		}
	}
	for _, key := range keys {
		if _, err := j.place(key); err != nil {
			return err
		}
	}
	return nil
}

// listOthers adds all other links to the results of everything, unless there are too many. So nothing is to be done about them.
func (j *judging) listOthers(ctx context.Context) error {
	if j.saved != nil || j.asked.Query == nil || j.asked.Query.Tag+j.asked.Query.Space != "" || j.asked.Filter.Selects() {
		return nil
	}
	page, err := j.Search.Find(*j.asked.Query, search.Newest, nil, maxPlaces)
	if err != nil || page.Next != nil {
		return err
	}
	links, err := state.LinksByID(j.r, page.IDs, *j.asked.Query)
	for _, l := range links {
		j.links.Store(l.Key(), l)
		_, failed := j.place(l.Key())
		err = errors.Join(err, failed)
	}
	steps := j.out.Steps
	err = errors.Join(err, j.findBroken(ctx))
	j.out.Steps = steps
	return err
}

// routeNames returns the titles of the entries of links' weeks, by the routes as which clicks count them. A route that was
// several things in these days has no name.
func (j *judging) routeNames() (map[string]string, error) {
	names := map[string]string{}
	add := func(route int, title string) {
		name := "route-" + strconv.Itoa(route)
		if before, known := names[name]; known && before != title {
			title = ""
		}
		names[name] = title
	}
	for _, p := range j.places {
		if p.link == nil || p.link.Week == nil && len(p.link.Routes) == 0 {
			continue
		}
		versions, err := state.LinkVersions(j.r, p.link.Key(), state.MaxVersions)
		if err != nil {
			return nil, err
		}
		for _, v := range slices.Insert(versions, 0, state.LinkVersion{Link: p.link}) {
			for i := range v.Link.Routes {
				add(i+1, "")
			}
			for i, entry := range v.Link.Week.Routes() {
				add(len(v.Link.Routes)+i+1, v.Link.Week.Entries[entry].Title)
			}
			if v.Link.UpdatedAt.Before(j.asked.From.Begin(j.asked.Zone)) {
				break
			}
		}
	}
	return names, nil
}
