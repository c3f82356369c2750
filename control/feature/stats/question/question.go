package question

import (
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/details"
	"suodi/control/state/search"
	"suodi/raftstore"
)

// Question is the clicks that a filter selects for a viewer. Those of its methods that count them are package report's.
type Question struct {
	report.Question
	// At is when it was asked, by the cluster's clock.
	At time.Time
	// Zone is the time zone of its days. Zones has those of single domains.
	Zone *time.Location
	// Imported is the number of clicks on the links before they were imported; 0 if the question is not about
	// particular links.
	Imported uint64
	// Query selects the links that the question is about; nil: it is about named links, a utm_campaign or missing
	// slugs.
	Query *state.LinkQuery
	// Named are those links in the filter's list that exist and count.
	Named []link.Key
	// Limited says that the viewer sees only some links.
	Limited bool

	index *search.Index
}

// Asker makes the questions of one node.
type Asker struct {
	Catalog *catalog.Cache
	Index   *search.Index
	Details *details.Store
	// Now is the cluster's clock.
	Now func() time.Time
}

// Ask returns the question for a filter. The reader must be the state as the viewer sees it.
func (a *Asker) Ask(r raftstore.Reader, viewer Viewer, filter Filter) (*Question, error) {
	view, err := a.Catalog.Read(r)
	if err != nil {
		return nil, err
	}
	q, err := filter.Ask(a.Now(), r, view, viewer)
	if err != nil {
		return nil, err
	}
	q.Details = a.Details
	q.index = a.Index
	return q, nil
}

// Ask returns the question for a filter, without a node's index and details. That is enough to count the clicks of
// a slug; other questions come from an Asker.
func (f Filter) Ask(now time.Time, r raftstore.Reader, view *catalog.View, viewer Viewer) (*Question, error) {
	if f.selections() > 1 {
		return nil, ErrSeveralSelections
	}
	if f.Saved == "" {
		return f.askWithin(now, r, view, viewer.Grant)
	}
	campaign, err := viewer.campaign(r, f.Saved)
	if err != nil {
		return nil, err
	}
	ofCampaign, err := f.ofCampaign(r, now, view, campaign)
	if err != nil {
		return nil, err
	}
	return ofCampaign.askWithin(now, r, view, viewer.Grant.Within(campaign.Reach))
}

// askWithin returns the question for a filter that names no saved campaign, limited to what a grant sees.
func (f Filter) askWithin(now time.Time, r raftstore.Reader, view *catalog.View, grant auth.Grant) (*Question, error) {
	properties, err := f.parse()
	if err != nil {
		return nil, err
	}
	if properties != nil && f.Missing {
		return nil, ErrMissingFiltered
	}
	domain, err := f.namedDomain(view, grant)
	if err != nil {
		return nil, err
	}
	domains := []link.Domain{domain}
	if domain == "" {
		domains = permittedDomains(view, grant)
	}
	if grant.See != nil && f.Missing {
		return nil, ErrMissingForbidden
	}
	q := &Question{At: now, Zone: view.TimeZones()(domain), Limited: grant.See != nil}
	q.Zones = view.TimeZones()
	q.Filter = properties
	if err := q.setDays(f, domains); err != nil {
		return nil, err
	}

	query := state.LinkQuery{Tag: f.Tag, Space: f.Space, Domain: domain, See: grant.See}
	utmCampaign := f.onlyCampaign(properties, grant)
	switch {
	case f.Slug != "":
		return q, q.addSlug(r, view, domains[0], f.Slug)
	case len(f.Links) > 0:
		return q, q.addNamed(r, f.Links, query, grant)
	case utmCampaign != "":
		q.Filter = nil
		q.addOnDomains(clicks.Subject{Kind: clicks.OfCampaign, Name: clicks.CleanValue(utmCampaign)}, domains)
	case f.Missing:
		q.addOnDomains(clicks.Subject{Kind: clicks.OfMissing}, domains)
	default:
		query.Within = grant.Domains
		q.Query = &query
		if q.isAboutWholeDomains() {
			q.addOnDomains(clicks.Subject{Kind: clicks.OfDomain}, domains)
		}
	}
	return q, nil
}

// setDays sets the days of a filter on some domains.
func (q *Question) setDays(f Filter, domains []link.Domain) (err error) {
	q.From, q.To, err = f.days(q.At.In(q.Zone))
	if err != nil {
		return err
	}
	q.Since = f.From != ""
	hasOtherDay := func(domain link.Domain) bool { return DayIn(q.At, q.Zones(domain)) != q.To }
	if f.To == "" || !slices.ContainsFunc(domains, hasOtherDay) {
		q.Now = q.At // The last day is today on every domain.
	}
	return nil
}

// Today returns the day on which the question was asked, in its time zone.
func (q *Question) Today() clicks.Day { return DayIn(q.At, q.Zone) }

// HasTagOrSpace reports whether the question is about the links of a tag or a space.
func (q *Question) HasTagOrSpace() bool {
	return q.Query != nil && (q.Query.Tag != "" || q.Query.Space != "")
}

// isAboutWholeDomains reports whether the question is about all links of its domains.
func (q *Question) isAboutWholeDomains() bool {
	return q.Query != nil && !q.HasTagOrSpace() && q.Query.See == nil
}

// Credit says what becomes of the orders that came through a link.
type Credit struct {
	// Key is the link's current name.
	Key link.Key
	// Counts says that its orders belong to the question.
	Counts bool
}

// CreditFor returns the credit for the name that a link had when it was clicked. GetLink returns nil for a deleted one.
func (q *Question) CreditFor(clicked link.Key, getLink func(link.Key) (*link.Link, error)) (Credit, error) {
	credit := Credit{Key: clicked}
	var found *link.Link
	if clicked.Slug != "" {
		var err error
		found, err = getLink(clicked)
		if err != nil {
			return Credit{}, err
		}
	}
	if found != nil {
		credit.Key = found.Key()
	}
	switch {
	case q.Query == nil:
		credit.Counts = q.hasSlug(clicked.Domain, clicked.Slug) || q.hasSlug(clicked.Domain, credit.Key.Slug)
	case found != nil:
		credit.Counts = q.Query.Admits(found)
	default: // Without a link, only the domain is known.
		credit.Counts = q.isAboutWholeDomains() && q.hasDomain(clicked.Domain)
	}
	return credit, nil
}

func (q *Question) hasSlug(domain link.Domain, slug link.Slug) bool {
	return slices.ContainsFunc(q.Subjects, func(subject report.Subject) bool {
		return subject.Kind == clicks.OfLink && subject.Domain == domain && subject.Name == string(slug)
	})
}

func (q *Question) hasDomain(domain link.Domain) bool {
	named := q.Query.Domain == "" || q.Query.Domain == domain
	return named && (len(q.Query.Within) == 0 || slices.Contains(q.Query.Within, string(domain)))
}
