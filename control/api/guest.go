package api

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

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/lib/dial"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// guest is in records who made a link, or reported one, without signing in.
	guest = "guest"
	// guestLife is how long the links of guests work.
	guestLife = "+180d"
)

// guestRate limits what an address, with IPv6 a network, may do without signing in: ten links, ten reports and ten
// forgotten passwords at once, and as many an hour.
var guestRate = auth.Rate{PerSecond: 10.0 / 3600, Burst: 10}

// limitGuest refuses a request that was sent too often from an address.
func (s *service) limitGuest(c caller) error {
	a := s.guestLimits.Take(c.operation+" "+auth.Network(c.address).String(), guestRate, time.Now())
	if a.OK {
		return nil
	}
	return huma.ErrorWithHeaders(problem(http.StatusTooManyRequests, "too many requests from your address; wait "+seconds(a.Retry)+" s"),
		http.Header{"Retry-After": {seconds(a.Retry)}})
}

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
	WriteInput
}

func (s *service) guests(to *operations) {
	register(to, operation("list-guest-domains", http.MethodGet, "/v1/guests/domains", "List the domains on which anybody can create links", "links"), s.listGuestDomains)
	create := operation("create-guest-link", http.MethodPost, "/v1/guests/links", "Create a link without signing in", "links")
	create.Description = "Only on domains with guest_url. The link ends after 180 days. Each IP address can create ten links an hour."
	create.DefaultStatus = http.StatusCreated
	register(to, create, s.createGuestLink)
	report := operation("create-report", http.MethodPost, "/v1/reports", "Report a link, as a visitor", "links")
	report.DefaultStatus = http.StatusNoContent
	register(to, report, s.createReport)
	register(to, operation("list-reports", http.MethodGet, "/v1/reports", "List the links that visitors have reported", "links"), s.listReports)
	remove := operation("delete-report", http.MethodDelete, "/v1/reports/{domain}/{slug}", "Delete the reports about a link once they have been dealt with", "links")
	remove.DefaultStatus = http.StatusNoContent
	register(to, remove, s.deleteReport)
}

// asGuest returns a context in which a link can be made on a domain that is open to guests, the first one if
// name is empty.
func (s *service) asGuest(ctx context.Context, name string) (context.Context, *catalog.Checker, error) {
	d, err := s.latestChecker(ctx)
	if err != nil {
		return nil, nil, err
	}
	open := openDomains(d.View)
	i := slices.IndexFunc(open, func(g guestDomain) bool { return name == "" || g.Name == name })
	if i < 0 {
		return nil, nil, problem(http.StatusForbidden, "guests cannot do this here; sign in first")
	}
	c := callerOf(ctx)
	if err := s.limitGuest(c); err != nil {
		return nil, nil, err
	}
	visitor := guestPrincipal(open[i].Name)
	return withPrincipal(ctx, visitor), d.NewChecker(visitor.grant), nil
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

func (s *service) listGuestDomains(ctx context.Context, _ *struct{}) (*listGuestDomainsOutput, error) {
	d, err := s.localChecker(ctx)
	if err != nil {
		return nil, err
	}
	out := &listGuestDomainsOutput{}
	out.Body.Domains = openDomains(d.View)
	return out, nil
}

func (s *service) createGuestLink(ctx context.Context, in *createGuestLinkInput) (*output[guestLink], error) {
	if !isPublic(in.Body.URL) {
		return nil, fieldProblem(http.StatusUnprocessableEntity, "url", in.Body.URL, "is not on the public internet")
	}
	ctx, d, err := s.asGuest(ctx, in.Body.Domain)
	if err != nil {
		return nil, err
	}
	if blocked, err := s.checkBlocked(ctx, &checkBlockedInput{URL: in.Body.URL}); err != nil {
		return nil, err
	} else if blocked.Body.Blocked {
		return nil, fieldProblem(http.StatusUnprocessableEntity, "url", in.Body.URL, "is on a block list; links cannot point to it")
	}
	fields := &NewLink{}
	fields.URL, fields.Domain, fields.NotAfter = in.Body.URL, d.Grant.Domains[0], guestLife
	made, err := s.create(ctx, newRequest(WriteInput{}, http.StatusCreated), d, fields)
	if err != nil {
		return nil, err
	}
	l := showLink(d.View, state.ToLink(made.GetLink(), feed.ToRevision(made.GetRevision())))
	return answer(changeResult{Status: http.StatusCreated}, guestLink{l.ShortURL, l.URL, *l.NotAfter}), nil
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

func (s *service) createReport(ctx context.Context, in *createReportInput) (*struct{}, error) {
	key, err := LinkPath{in.Body.Domain, in.Body.Slug}.key()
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
	l, _, err := s.readLink(ctx, key)
	if err != nil {
		return nil, err
	}
	_, _, err = s.change(ctx, newRequest(WriteInput{}, http.StatusNoContent), &statepb.Operation{Operation: &statepb.Operation_PutReport{PutReport: &statepb.PutReport{
		Report: &statepb.Report{Name: l.Key().String(), Domain: string(l.Domain), Slug: string(l.Slug), Reason: in.Body.Reason, Text: text},
	}}})
	return nil, err
}

func (s *service) listReports(ctx context.Context, _ *struct{}) (*listReportsOutput, error) {
	out := &listReportsOutput{}
	out.Body.Reports = []reportBody{}
	grant := callerOf(ctx).grant
	err := s.backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.catalog.Read(r)
		if err != nil {
			return err
		}
		return state.EachReport(r, func(one *statepb.Report, l *link.Link) {
			if grant.Reaches(string(l.Domain)) && grant.Change.Has(string(l.Domain), l.Space, l.CreatedBy) {
				out.Body.Reports = append(out.Body.Reports, reportBody{
					showLink(view, l), one.GetSlug(), one.GetReason(), one.GetText(), one.GetCount(), instant(one.GetCreatedAt()), instant(one.GetUpdatedAt()),
				})
			}
		})
	})
	slices.SortStableFunc(out.Body.Reports, func(a, b reportBody) int { return cmp.Compare(b.Count, a.Count) })
	return out, err
}

func (s *service) deleteReport(ctx context.Context, in *deleteReportInput) (*changeResult, error) {
	key, err := in.key()
	if err != nil {
		return nil, err
	}
	_, w, err := s.change(ctx, newRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/reports", key.String()), &statepb.Operation{
		Operation: &statepb.Operation_DeleteReport{DeleteReport: &statepb.DeleteReport{Name: key.String()}},
	})
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	return &w, nil
}
