package links

import (
	"context"
	"slices"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// LinkFilter selects links. Fields that are left out exclude none.
type LinkFilter struct {
	Domain   string   `query:"domain" json:"domain,omitempty" doc:"Only links on this domain."`
	Tag      string   `query:"tag" json:"tag,omitempty" doc:"Only links with this tag."`
	Tags     []string `query:"tags,explode" json:"tags,omitempty" maxItems:"32" doc:"Only links with one of these tags."`
	Campaign string   `query:"campaign" json:"campaign,omitempty" doc:"Only links in this campaign."`
	State    string   `query:"state" json:"state,omitempty" enum:"active,paused,archived,banned" doc:"Only links in this state."`
	Guard    string   `query:"guard" json:"guard,omitempty" maxLength:"64" doc:"Only links that ask visitors on this platform to open them in a browser."`
	Host     string   `query:"host" json:"host,omitempty" maxLength:"255" doc:"Only links with a destination on this host or one of its subdomains."`
	Space    string   `query:"space" json:"space,omitempty" maxLength:"63" doc:"Only links in this space."`
	Person   string   `query:"person" json:"person,omitempty" maxLength:"800" doc:"Only links of this user or service, by id or name; me: your own, including links handed over by colleagues; guest: links created without signing in."`
	Text     string   `query:"q" json:"q,omitempty" maxLength:"200" doc:"Only links with this text in a slug, the URL, the title or another descriptive field, ignoring case and diacritics. Lists also accept a complete short URL."`
}

// query returns the filter as a query of the state, limited to the domains of a grant.
func (f LinkFilter) query(grant auth.Grant) (q state.LinkQuery, err error) {
	q = state.LinkQuery{Tag: f.Tag, Tags: f.Tags, Campaign: f.Campaign, Guard: f.Guard, Text: state.Searchable(strings.TrimSpace(f.Text)), Within: grant.Domains, See: grant.See, Space: f.Space}
	if f.State != "" {
		if err := q.State.UnmarshalText([]byte(f.State)); err != nil {
			return q, err
		}
	}
	if f.Host != "" {
		host, err := link.ParseDestination("https://"+strings.TrimPrefix(f.Host, "*."), link.DestinationPolicy{})
		if err != nil || strings.ContainsAny(f.Host, "/?#@") {
			return q, &link.FieldError{Field: "host", Value: f.Host, Reason: "is not a host", Hint: "use one like example.com"}
		}
		q.Host = string(host.Host)
	}
	if f.Domain == "" {
		return q, nil
	}
	if q.Domain, err = link.ParseDomain(f.Domain); err != nil {
		return q, err
	}
	return q, grant.Permit(string(q.Domain))
}

// LinkPage selects a page of a list.
type LinkPage struct {
	Cursor string `query:"cursor" doc:"next_cursor of the previous page."`
	Limit  int    `query:"limit" default:"50" minimum:"1" maximum:"1000" doc:"Maximum number of links per page."`
}

// QueryOf returns a filter as a query of the state, limited to the links that the caller may see.
func (s *Service) QueryOf(ctx context.Context, f LinkFilter) (state.LinkQuery, error) {
	c := endpoint.CallerOf(ctx)
	q, err := f.query(c.Grant())
	if err != nil || f.Person == "" {
		return q, err
	}
	if f.Person == endpoint.GuestID {
		q.People = []string{endpoint.GuestID}
		return q, nil
	}
	if f.Person == "me" {
		q.People = []string{c.ID()}
		if c.User() != nil {
			q.People = state.OwnIDs(c.User())
		}
		return q, nil
	}
	return q, s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		u, err := state.FindUser(r, f.Person)
		if err != nil {
			return err
		}
		if u != nil {
			q.People = state.OwnIDs(u.User)
			return nil
		}
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		for id, name := range view.Actors { // services, and those who have left
			if id == f.Person || name == f.Person {
				q.People = append(q.People, id)
			}
		}
		if len(q.People) == 0 {
			return &link.FieldError{Field: "person", Value: f.Person, Reason: "is not a user or service", Hint: "use an id or a name as shown in lists, or me"}
		}
		slices.Sort(q.People)
		return nil
	})
}

// pageOf returns the query for the page of the links that a filter selects, limited to those that the
// caller may see.
func (s *Service) pageOf(ctx context.Context, p LinkPage, f LinkFilter) (state.LinkQuery, error) {
	q, err := s.QueryOf(ctx, f)
	if err != nil {
		return q, err
	}
	q.Limit = p.Limit
	if p.Cursor == "" {
		return q, nil
	}
	if q.After, err = state.ParseID(p.Cursor); err != nil || q.After == 0 {
		return q, endpoint.InvalidCursor(p.Cursor)
	}
	return q, nil
}
