package stats

import (
	"cmp"
	"context"
	"errors"
	"math"
	"net/http"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/search"
	"suodi/raftstore"
)

// ClickFilter selects clicks.
type ClickFilter struct {
	Domain  string   `query:"domain" doc:"Only clicks on this domain; default: all domains, or the default domain if slug is given."`
	Slug    string   `query:"slug" maxLength:"512" doc:"Only clicks on this link."`
	Tag     string   `query:"tag" maxLength:"64" doc:"Only clicks on links that currently have this tag."`
	Space   string   `query:"space" maxLength:"63" doc:"Only clicks on links in this space."`
	Links   []string `query:"link,explode" maxItems:"1000" doc:"Only clicks on these links, such as go.example.com/poster. With \"saved\", they must be links of that campaign."`
	Saved   string   `query:"saved" maxLength:"63" doc:"Only clicks on the links of this saved campaign, during its period unless you specify another."`
	Missing bool     `query:"missing" doc:"Only visits to slugs that do not exist. Other figures do not include these."`
	From    string   `query:"from" maxLength:"40" doc:"First day, such as 2026-12-01, in the domain's time zone; default: calculated from days."`
	To      string   `query:"to" maxLength:"40" doc:"Last day; default: today."`
	Days    int      `query:"days" minimum:"1" maximum:"3660" doc:"Number of days up to and including the last one, if \"from\" is left out; default: 30, or all days of the saved campaign."`
	ClickProperties
}

// ClicksAsked is a question about clicks, with its time zone.
type ClicksAsked struct {
	report.Question
	At     time.Time // of the request, by the cluster's clock
	Zone   *time.Location
	ZoneOf func(link.Domain) *time.Location
	// Imported is the number of clicks on the links before they were imported; 0 if the question
	// is not about particular links.
	Imported uint64
	// Query selects the links that the question is about; nil: it is about a single link, a
	// campaign or missing slugs.
	Query   *state.LinkQuery
	Limited bool // the caller sees only some links
	// Named are the links that the question names.
	Named []link.Key
	// closely asks for more than days of clicks, which is all that the recent counts of many links say.
	closely bool
}

// Ask returns the question for a filter, limited to the domains of a grant. now is by the cluster's
// clock.
func (f ClickFilter) Ask(now time.Time, r raftstore.Reader, view *catalog.View, who endpoint.Viewer) (*ClicksAsked, error) {
	grant := who.Grant
	given := 0
	for _, is := range []bool{f.Slug != "", f.Tag != "", f.Space != "", len(f.Links) > 0 && f.Saved == "", f.Saved != "", f.Missing} {
		if is {
			given++
		}
	}
	if given > 1 {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "slug, tag, space, link, saved and missing cannot be used together; choose one")
	}
	if f.Saved != "" {
		saved, err := who.Campaign(r, f.Saved)
		if err != nil {
			return nil, err
		}
		if f, err = f.ofCampaign(r, now, view, saved); err != nil {
			return nil, err
		}
		grant = grant.Within(saved.Reach)
	}
	filter, err := f.filter()
	if err != nil {
		return nil, err
	}
	campaign := f.onlyCampaign(filter, grant)
	if campaign != "" {
		filter = nil
	}
	if filter != nil && f.Missing {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "visits to missing slugs have no properties to filter by: leave out the other parameters")
	}
	domains, err := f.domains(view, grant)
	if err != nil {
		return nil, err
	}
	if grant.See != nil && f.Missing {
		return nil, endpoint.Problem(http.StatusForbidden, "missing=true covers all links of a domain, and you can see only some of them; use slug or tag")
	}
	asked := &ClicksAsked{At: now, ZoneOf: view.TimeZones(), Limited: grant.See != nil}
	asked.Filter = filter
	asked.Zone = asked.ZoneOf(link.Domain(f.Domain))
	if asked.From, asked.To, err = f.days(now.In(asked.Zone)); err != nil {
		return nil, err
	}
	asked.Zones, asked.Since = asked.ZoneOf, f.From != ""
	if f.To == "" || !slices.ContainsFunc(domains, func(d link.Domain) bool { return DayIn(now, asked.ZoneOf(d)) != asked.To }) {
		asked.Now = now // the last day is today, everywhere
	}
	switch {
	case f.Slug != "":
		slug, err := link.ParseSlug(f.Slug)
		if err != nil {
			return nil, endpoint.InQuery(err)
		}
		if view.Domains[domains[0]].GetFoldCase() {
			slug = slug.Fold()
		}
		asked.Aliases = true
		return asked, asked.addLink(r, link.Key{Domain: domains[0], Slug: slug}, grant)
	case len(f.Links) > 0:
		err = asked.addNamed(r, f.Links, state.LinkQuery{Tag: f.Tag, Space: f.Space, Domain: link.Domain(f.Domain), See: grant.See}, grant)
	case f.Tag != "", f.Space != "", grant.See != nil:
		asked.Query = &state.LinkQuery{Tag: f.Tag, Space: f.Space, Domain: link.Domain(f.Domain), Within: grant.Domains, See: grant.See}
	default:
		subject := clicks.Subject{Kind: clicks.OfDomain}
		switch {
		case campaign != "":
			subject = clicks.Subject{Kind: clicks.OfCampaign, Name: clicks.CleanValue(campaign)}
		case f.Missing:
			subject.Kind = clicks.OfMissing
		default:
			asked.Query = &state.LinkQuery{Domain: link.Domain(f.Domain), Within: grant.Domains}
		}
		for _, subject.Domain = range domains {
			asked.Subjects = append(asked.Subjects, report.Always(subject))
		}
	}
	return asked, err
}

// domains returns the selected domains, at least one.
func (f *ClickFilter) domains(view *catalog.View, grant auth.Grant) ([]link.Domain, error) {
	if f.Domain == "" && f.Slug != "" {
		f.Domain = string(view.Default)
	}
	if f.Domain != "" {
		domain, err := link.ParseDomain(f.Domain)
		if err != nil {
			return nil, endpoint.InQuery(err)
		}
		if _, known := view.Domains[domain]; !known {
			return nil, endpoint.QueryProblem("domain", f.Domain, "is not registered; GET /v1/domains lists the registered domains")
		}
		f.Domain = string(domain)
		return []link.Domain{domain}, grant.Permit(f.Domain)
	}
	var all []link.Domain
	for domain := range view.Domains {
		if !grant.Limited() || grant.Permit(string(domain)) == nil {
			all = append(all, domain)
		}
	}
	return all, nil
}

// days returns the first and the last day. A time selects its day.
func (f ClickFilter) days(now time.Time) (from, to clicks.Day, err error) {
	to, _ = clicks.DayOf(now)
	if f.To != "" {
		if to, err = ParseDay("to", f.To, now.Location()); err != nil {
			return 0, 0, err
		}
	}
	from = to - min(to, clicks.Day(cmp.Or(f.Days, 30)-1))
	if f.From != "" {
		if from, err = ParseDay("from", f.From, now.Location()); err != nil {
			return 0, 0, err
		}
	}
	if from > to {
		return 0, 0, endpoint.QueryProblem("from", f.From, "is after the last day, "+to.String())
	}
	return from, to, nil
}

func DayIn(at time.Time, zone *time.Location) clicks.Day {
	day, _ := clicks.DayOf(at.In(zone))
	return day
}

func ParseDay(name, value string, zone *time.Location) (clicks.Day, error) {
	at, err := time.Parse(time.DateOnly, value)
	if err == nil {
		at = clicks.BeginOfDay(at.Year(), at.Month(), at.Day(), zone)
	} else {
		at, err = time.Parse(time.RFC3339, value)
	}
	if err != nil || at.Year() < 1970 || at.Year() > 2100 {
		return 0, endpoint.QueryProblem(name, value, "is not a date like 2026-12-01")
	}
	return DayIn(at, zone), nil
}

// addLink adds a link to the question. It refuses one that does not exist, unless it once did and
// was clicked, and the caller sees all links.
func (a *ClicksAsked) addLink(r raftstore.Reader, key link.Key, grant auth.Grant) error {
	found, err := state.GetLink(r, key)
	if err != nil {
		return err
	}
	if found != nil {
		err = a.Add(r, found)
		a.Subjects = report.Once(a.Subjects)
		return err
	}
	if grant.See != nil {
		return endpoint.Problem(http.StatusNotFound, "there is no link "+key.String()+", or you do not have access to it")
	}
	subject := clicks.Subject{Kind: clicks.OfLink, Domain: key.Domain, Name: string(key.Slug)}
	a.Subjects = append(a.Subjects, report.Always(subject))
	today, _ := clicks.DayOf(a.At.UTC())
	total, err := state.ClickTotal(r, subject, today)
	if err == nil && total == (clicks.Count{}) {
		return endpoint.Problem(http.StatusNotFound, "there is no link "+key.String())
	}
	return err
}

// Add adds a link to the question, with all slugs that it has or had, for the days on which it had
// them: before and after, they may have belonged to other links.
func (a *ClicksAsked) Add(r raftstore.Reader, l *link.Link) error {
	held, err := state.HeldSlugs(r, l)
	if err != nil {
		return err
	}
	for _, h := range held {
		subject := report.Always(clicks.Subject{Kind: clicks.OfLink, Domain: l.Domain, Name: h.Slug})
		subject.From, subject.Link = a.dayOf(l.Domain, h.Since), string(l.Slug)
		if !h.Until.IsZero() {
			subject.To = a.dayOf(l.Domain, h.Until)
		}
		a.Subjects = append(a.Subjects, subject)
	}
	a.Imported += l.ImportedClicks
	return nil
}

// dayOf returns the day of a time on a domain; day 0 for times before 1971.
func (a *ClicksAsked) dayOf(domain link.Domain, at time.Time) clicks.Day {
	if at.Year() <= 1970 {
		return 0
	}
	day, _ := clicks.DayOf(at.In(a.ZoneOf(domain)))
	return day
}

// AddTagged adds each link to the question if it is about those of a tag, or those that the caller
// sees. Links without clicks are left out if they are known. Details answer what would take too many reads.
func (s *Service) AddTagged(ctx context.Context, r raftstore.Reader, a *ClicksAsked) error {
	if a.Query == nil || a.Query.Tag+a.Query.Space == "" && a.Query.See == nil {
		return a.Bound(ctx, r)
	}
	status, err := s.Search.Update(r)
	if err != nil {
		return err
	}
	if status == search.Missing {
		return s.addUnindexed(ctx, r, a)
	}
	var ids []uint64
	if a.inRecentDays() {
		first := a.Before().From
		a.EachRecent = func(ctx context.Context, r raftstore.Reader, yield func([]byte) error) error {
			return s.Search.EachClicked(ctx, r, *a.Query, func(_ uint64, recent []byte) error { return yield(recent) })
		}
		err = s.Search.EachClicked(ctx, r, *a.Query, func(id uint64, recent []byte) error {
			count, err := clicks.CountRecent(recent, uint32(first), math.MaxUint16)
			if count != (clicks.Count{}) {
				ids = append(ids, id)
			}
			return err
		})
	} else {
		var page search.Page
		page, err = s.Search.Find(*a.Query, search.Newest, nil, report.MaxReads+1)
		ids = page.IDs
	}
	a.Large = a.EachRecent != nil && a.Filter == nil && !a.closely && (len(ids)*int(a.To-a.From+1) > report.MaxReads || len(ids) > report.MaxSubjects)
	if !a.Large && err == nil && len(ids) > report.MaxReads {
		var page search.ClickedPage
		page, err = s.Search.MostClicked(ctx, r, *a.Query, search.Days{From: a.From, To: a.To + 1}, nil, report.MaxReads)
		sum := uint64(0)
		for i, one := range page.Links {
			ids[i], sum = one.ID, sum+one.People
		}
		ids = ids[:len(page.Links)]
		if a.Part = float64(sum) / float64(page.Count.People); page.Count.People == 0 { // long ago
			a.Part = float64(len(ids)) / float64(page.Total)
		}
	}
	if !a.Large && err == nil {
		var links []*link.Link
		links, err = state.LinksByID(r, ids, *a.Query)
		for _, l := range links {
			err = errors.Join(err, a.Add(r, l), ctx.Err())
		}
	}
	a.Subjects = report.Once(a.Subjects)
	if err == nil {
		a.Imported, err = s.Search.Imported(*a.Query)
	}
	return cmp.Or(err, a.Bound(ctx, r))
}

// AddClosely is AddTagged for a question that days of clicks are not enough for, after AddTagged.
func (s *Service) AddClosely(ctx context.Context, r raftstore.Reader, a *ClicksAsked) error {
	if a.closely = true; !a.Large {
		return nil
	}
	return s.AddTagged(ctx, r, a)
}

// addUnindexed is AddTagged without the search index: it gives up when that takes long.
func (s *Service) addUnindexed(ctx context.Context, r raftstore.Reader, a *ClicksAsked) error {
	var failed error
	begun := time.Now()
	query := *a.Query
	query.Limit = 1000
	for next := uint64(1); next != 0 && failed == nil; query.After = next {
		var page []*link.Link
		page, next, failed = state.ListLinks(r, query)
		for _, l := range page {
			failed = errors.Join(failed, a.Add(r, l), ctx.Err())
		}
		if failed == nil && next != 0 && time.Since(begun) > links.MaxUnindexed {
			return s.links.Unindexed("figures for tags")
		}
	}
	a.Subjects = report.Once(a.Subjects)
	return cmp.Or(failed, a.Bound(ctx, r))
}

// inRecentDays reports whether each link has its own counts for all days of the question, and for as
// many days before.
func (a *ClicksAsked) inRecentDays() bool {
	today, _ := clicks.DayOf(a.At.UTC())
	return a.Query != nil && today+1 < a.Before().From+clicks.RecentDays
}

// ofCampaign returns the filter for the links and days of a campaign. What f says itself overrides that.
func (f ClickFilter) ofCampaign(r raftstore.Reader, now time.Time, view *catalog.View, c *state.Campaign) (ClickFilter, error) {
	chosen := f.Links
	f.Saved, f.Tag, f.Space, f.Links, f.Domain = "", c.GetTag(), c.GetSpace(), c.GetLinks(), c.OnDomain()
	for _, name := range chosen {
		if len(c.GetLinks()) > 0 && !slices.ContainsFunc(c.GetLinks(), func(saved string) bool { return saved == name || isNow(r, saved, name) }) {
			return f, endpoint.QueryProblem("link", name, "is not a link of this campaign")
		}
		f.Links = chosen
	}
	if c.GetUtmCampaign() != "" {
		f.Campaign = []string{c.GetUtmCampaign()}
	}
	zone := view.TimeZones()(link.Domain(f.Domain))
	today := DayIn(now, zone).String()
	if begin := FirstDay(c, zone); f.From == "" && f.Days == 0 && begin != "" {
		f.From = min(begin, today)
	}
	if f.To == "" && c.GetEnd() != "" && c.GetEnd() < today {
		f.To = max(c.GetEnd(), f.From)
	}
	return f, nil
}

// addNamed adds the links of the filter to the question, except for those that are gone and had no clicks, or that are not
// within a selection.
func (a *ClicksAsked) addNamed(r raftstore.Reader, names []string, within state.LinkQuery, grant auth.Grant) error {
	for _, name := range names {
		key, err := link.ParseName(name)
		if err != nil {
			return endpoint.QueryProblem("link", name, "is not a short link such as go.example.com/poster")
		}
		if grant.Permit(string(key.Domain)) != nil || within.Domain != "" && within.Domain != key.Domain {
			continue
		}
		found, err := state.GetLink(r, key)
		if err != nil {
			return err
		}
		if found != nil && within.Admits(found) {
			a.Named = append(a.Named, found.Key())
			err = a.Add(r, found)
		} else if found == nil && grant.See == nil && within.Tag+within.Space == "" {
			a.Subjects = append(a.Subjects, report.Always(clicks.Subject{Kind: clicks.OfLink, Domain: key.Domain, Name: string(key.Slug)}))
		}
		if err != nil {
			return err
		}
	}
	a.Subjects = report.Once(a.Subjects)
	return nil
}
