package links

import (
	"context"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/links/listing"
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

// query returns the filter as a query of the state, limited to what a grant sees. It leaves Person out.
func (f LinkFilter) query(grant auth.Grant) (query state.LinkQuery, err error) {
	query = state.LinkQuery{
		Tag:      f.Tag,
		Tags:     f.Tags,
		Campaign: f.Campaign,
		Guard:    f.Guard,
		Space:    f.Space,
		Text:     state.Searchable(strings.TrimSpace(f.Text)),
		Within:   grant.Domains,
		See:      grant.See,
	}
	if f.State != "" {
		if err := query.State.UnmarshalText([]byte(f.State)); err != nil {
			return query, err
		}
	}
	if f.Host != "" {
		query.Host, err = parseHost(f.Host)
		if err != nil {
			return query, err
		}
	}
	if f.Domain == "" {
		return query, nil
	}
	query.Domain, err = link.ParseDomain(f.Domain)
	if err != nil {
		return query, err
	}
	return query, grant.Permit(string(query.Domain))
}

// parseHost returns a host as destinations have it. A leading "*." is allowed, since subdomains match anyway.
func parseHost(text string) (string, error) {
	destination, err := link.ParseDestination("https://"+strings.TrimPrefix(text, "*."), link.DestinationPolicy{})
	if err != nil || strings.ContainsAny(text, "/?#@") {
		return "", &link.FieldError{
			Field: "host", Value: text, Reason: "is not a host", Hint: "use one like example.com",
		}
	}
	return string(destination.Host), nil
}

// LinkPage selects a page of a list.
type LinkPage struct {
	Cursor string `query:"cursor" doc:"next_cursor of the previous page."`
	Limit  int    `query:"limit" default:"50" minimum:"1" maximum:"1000" doc:"Maximum number of links per page."`
}

// QueryOf returns a filter as a query of the state, limited to the links that the caller may see.
func (s *Service) QueryOf(ctx context.Context, filter LinkFilter) (state.LinkQuery, error) {
	query, err := filter.query(endpoint.CallerOf(ctx).Grant())
	if err != nil || filter.Person == "" {
		return query, err
	}
	query.People, err = s.makersNamed(ctx, filter.Person)
	return query, err
}

// makersNamed returns the ids that the person of a filter stands for.
func (s *Service) makersNamed(ctx context.Context, person string) ([]string, error) {
	caller := endpoint.CallerOf(ctx)
	switch {
	case person == endpoint.GuestID:
		return []string{endpoint.GuestID}, nil
	case person == "me" && caller.User() != nil:
		return state.OwnIDs(caller.User()), nil
	case person == "me":
		return []string{caller.ID()}, nil
	}
	return endpoint.Local(ctx, s.Core, func(r raftstore.Reader) ([]string, error) {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return nil, err
		}
		return listing.MakersNamed(r, view, person)
	})
}

// pageOf returns the query for the page of the links that a filter selects, limited to those that the
// caller may see.
func (s *Service) pageOf(ctx context.Context, page LinkPage, filter LinkFilter) (state.LinkQuery, error) {
	query, err := s.QueryOf(ctx, filter)
	if err != nil {
		return query, err
	}
	query.Limit = page.Limit
	if page.Cursor == "" {
		return query, nil
	}
	query.After, err = state.ParseID(page.Cursor)
	if err != nil || query.After == 0 {
		return query, endpoint.InvalidCursor(page.Cursor)
	}
	return query, nil
}
