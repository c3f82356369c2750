package links

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/lib/dial"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// guestLife is how long the links of guests work.
	guestLife = "+180d"
)

// guestDomain is a domain on which everybody may make links.
type guestDomain struct {
	Name    string `json:"name"`
	BaseURL string `json:"base_url" doc:"Beginning of its short links."`
}

type listGuestDomainsOutput struct {
	Body struct {
		Domains []guestDomain `json:"domains" doc:"Sorted by name; empty: no domain is open to everybody."`
	}
}

type createGuestLinkInput struct {
	Body struct {
		URL    string `json:"url" maxLength:"8192" doc:"The link's destination."`
		Domain string `json:"domain,omitempty" maxLength:"253" doc:"Default: the first domain that is open to everybody."`
	}
}

// guestLink is a link that a guest has made.
type guestLink struct {
	ShortURL string    `json:"short_url" doc:"URL that visitors open."`
	URL      string    `json:"url" doc:"Destination URL."`
	EndsAt   time.Time `json:"ends_at" doc:"When it stops working."`
}

type createReportInput struct {
	Body struct {
		Domain string `json:"domain" maxLength:"253"`
		Slug   string `json:"slug" maxLength:"1024"`
		Reason string `json:"reason" enum:"fraud,spam,illegal,other" doc:"What is wrong with the link."`
		Text   string `json:"text,omitempty" maxLength:"1000" doc:"More details."`
	}
}

// reportBody is what visitors have reported about a link.
type reportBody struct {
	Link      LinkBody  `json:"link"`
	Slug      string    `json:"slug" doc:"Slug under which the link was reported; pass it to DELETE /v1/reports."`
	Reason    string    `json:"reason" enum:"fraud,spam,illegal,other" doc:"Reason given in the last report."`
	Text      string    `json:"text"`
	Count     uint32    `json:"count" doc:"Number of reports."`
	CreatedAt time.Time `json:"created_at" doc:"Time of the first report."`
	UpdatedAt time.Time `json:"updated_at" doc:"Time of the last report."`
}

type listReportsOutput struct {
	Body struct {
		Reports []reportBody `json:"reports" doc:"The link with the most reports first."`
	}
}

type deleteReportInput struct {
	LinkPath
	endpoint.WriteInput
}

func (s *Service) registerGuests(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-guest-domains", "GET /v1/guests/domains", "links",
		"List the domains on which anybody can create links",
	), s.listGuestDomains)
	create := endpoint.Operation(
		"create-guest-link", "POST /v1/guests/links", "links",
		"Create a link without signing in",
	)
	create.Description = "Only on domains with guest_url. The link ends after 180 days. Each IP address can create ten links an hour."
	create.DefaultStatus = http.StatusCreated
	endpoint.Register(to, create, s.createGuestLink)
	report := endpoint.Operation(
		"create-report", "POST /v1/reports", "links",
		"Report a link, as a visitor",
	)
	report.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, report, s.createReport)
	endpoint.Register(to, endpoint.Operation(
		"list-reports", "GET /v1/reports", "links",
		"List the links that visitors have reported",
	), s.listReports)
	remove := endpoint.Operation(
		"delete-report", "DELETE /v1/reports/{domain}/{slug}", "links",
		"Delete the reports about a link once they have been dealt with",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteReport)
}

// asGuest returns a context in which a link can be made on a domain that is open to guests, the first one if
// name is empty.
func (s *Service) asGuest(ctx context.Context, name string) (context.Context, *catalog.Checker, error) {
	d, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, nil, err
	}
	open := openDomains(d.View)
	i := slices.IndexFunc(open, func(g guestDomain) bool { return name == "" || g.Name == name })
	if i < 0 {
		return nil, nil, endpoint.Problem(http.StatusForbidden, "guests cannot do this here; sign in first")
	}
	c := endpoint.CallerOf(ctx)
	if err := s.LimitGuest(c); err != nil {
		return nil, nil, err
	}
	visitor := c.AsGuest(open[i].Name)
	return endpoint.WithCaller(ctx, visitor), d.NewChecker(visitor.Grant()), nil
}

func openDomains(v *catalog.View) []guestDomain {
	open := []guestDomain{}
	for _, name := range slices.Sorted(maps.Keys(v.Domains)) {
		if v.Domains[name].GetGuestUrl() != "" {
			open = append(open, guestDomain{string(name), v.BaseURL(name)})
		}
	}
	return open
}

func (s *Service) listGuestDomains(ctx context.Context, _ *struct{}) (*listGuestDomainsOutput, error) {
	d, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	out := &listGuestDomainsOutput{}
	out.Body.Domains = openDomains(d.View)
	return out, nil
}

func (s *Service) createGuestLink(ctx context.Context, in *createGuestLinkInput) (*endpoint.Output[guestLink], error) {
	if !isPublic(in.Body.URL) {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "url", in.Body.URL, "is not on the public internet")
	}
	ctx, d, err := s.asGuest(ctx, in.Body.Domain)
	if err != nil {
		return nil, err
	}
	blocked, err := s.isBlocked(ctx, in.Body.URL)
	if err != nil {
		return nil, err
	}
	if blocked {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "url", in.Body.URL, "is on a block list; links cannot point to it")
	}
	fields := &NewLink{}
	fields.URL, fields.Domain, fields.NotAfter = in.Body.URL, d.Grant.Domains[0], guestLife
	made, err := s.create(ctx, endpoint.NewRequest(endpoint.WriteInput{}, http.StatusCreated), d, fields)
	if err != nil {
		return nil, err
	}
	l := ShowLink(d.View, state.ToLink(made.GetLink(), feed.ToRevision(made.GetRevision())))
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusCreated}, guestLink{l.ShortURL, l.URL, *l.NotAfter}), nil
}

// isPublic reports whether the host of a URL can be one of the public internet: neither a private address nor
// a name without a dot. What a name stands for is not looked up.
func isPublic(text string) bool {
	at, err := url.Parse(strings.TrimSpace(text))
	if err != nil || at.Host == "" {
		return true // says the check of destinations
	}
	if address, err := netip.ParseAddr(at.Hostname()); err == nil {
		return dial.Public(address)
	}
	return strings.Contains(at.Hostname(), ".")
}

func (s *Service) createReport(ctx context.Context, in *createReportInput) (*struct{}, error) {
	key, err := LinkPath{in.Body.Domain, in.Body.Slug}.Key()
	if err != nil {
		return nil, err
	}
	text, wrong := link.CleanText("text", in.Body.Text, 1000)
	if wrong != nil {
		return nil, wrong
	}
	if ctx, _, err = s.asGuest(ctx, string(key.Domain)); err != nil {
		return nil, err
	}
	l, _, err := s.ReadLink(ctx, key)
	if err != nil {
		return nil, err
	}
	_, _, err = s.Change(ctx, endpoint.NewRequest(endpoint.WriteInput{}, http.StatusNoContent), &statepb.Operation{Operation: &statepb.Operation_PutReport{PutReport: &statepb.PutReport{
		Report: &statepb.Report{Name: l.Key().String(), Domain: string(l.Domain), Slug: string(l.Slug), Reason: in.Body.Reason, Text: text},
	}}})
	return nil, err
}

func (s *Service) listReports(ctx context.Context, _ *struct{}) (*listReportsOutput, error) {
	out := &listReportsOutput{}
	out.Body.Reports = []reportBody{}
	grant := endpoint.CallerOf(ctx).Grant()
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		return state.EachReport(r, func(one *statepb.Report, l *link.Link) {
			if grant.Reaches(string(l.Domain)) && grant.Change.Has(string(l.Domain), l.Space, l.CreatedBy) {
				out.Body.Reports = append(out.Body.Reports, reportBody{
					ShowLink(view, l), one.GetSlug(), one.GetReason(), one.GetText(), one.GetCount(), endpoint.Time(one.GetCreatedAt()), endpoint.Time(one.GetUpdatedAt()),
				})
			}
		})
	})
	slices.SortStableFunc(out.Body.Reports, func(a, b reportBody) int { return cmp.Compare(b.Count, a.Count) })
	return out, err
}

func (s *Service) deleteReport(ctx context.Context, in *deleteReportInput) (*endpoint.ChangeResult, error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	_, w, err := s.Change(ctx, endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/reports", key.String()), &statepb.Operation{
		Operation: &statepb.Operation_DeleteReport{DeleteReport: &statepb.DeleteReport{Name: key.String()}},
	})
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	return &w, nil
}

// isBlocked reports whether a destination is on a block list, whatever its scheme.
func (s *Service) isBlocked(ctx context.Context, url string) (bool, error) {
	scheme, _, _ := strings.Cut(url, ":")
	destination, err := link.ParseDestination(url, link.DestinationPolicy{Schemes: []string{scheme}})
	if err != nil {
		return false, err
	}
	blocked := false
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		set, err := s.Catalog.Blocked(r)
		if err != nil {
			return err
		}
		rule, _, _ := set.Match([]byte(destination.URL))
		blocked = rule != nil
		return nil
	})
	return blocked, err
}
